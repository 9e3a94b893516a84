import Configuration
import SystemIO

/// What a command needs to reach the admin ports: from the flags, else from the configuration file
/// or the environment.
struct ClusterAccess {
    /// The defaults, if there is no file.
    private(set) var configuration: ClusterConfiguration
    /// They replace the nodes of `configuration`.
    let addresses: AdminAddresses?
    /// Nil for plain text.
    let trust: TLSTrust?
    let hasFile: Bool
    let file: String
    private let tokenFile: String?
    private let tokenInEnvironment: String?

    init(_ options: GlobalOptions) throws(ControlFailure) {
        (hasFile, tokenFile) = (options.hasFile, options.tokenFile)
        file = options.config
        configuration = hasFile ? try Self.file(of: options) : .withoutFile
        addresses = try options.address.map { address throws(ControlFailure) in
            try AdminAddresses(address.text, from: address.source)
        }
        // A file names its own secrets. A variable that was set for another cluster must not
        // change them.
        tokenInEnvironment = hasFile ? nil : GlobalOptions.variable("ROOKERY_TOKEN")
        let authority =
            options.authority ?? (hasFile ? nil : GlobalOptions.variable("ROOKERY_AUTHORITY"))
        if authority != nil || addresses?.usesTLS == true {
            configuration.requireAdminTLS(trusting: authority)
        }
        guard configuration.requiresTLS(on: .admin) else {
            trust = nil
            return
        }
        guard addresses?.usesTLS != false else {
            throw .usage("the address has http://, but the authority or the file asks for TLS")
        }
        do throws(TLSFailure) {
            trust = try TLSTrust(OpenSSL(), file: configuration.tls?.authority)
        } catch { throw .usage("\(error)") }
    }

    private static func file(of options: GlobalOptions) throws(ControlFailure)
        -> ClusterConfiguration
    {
        do throws(ControlFailure) {
            return try options.configuration()
        } catch {
            guard options.config == GlobalOptions.defaultConfig else { throw error }
            throw .usage(
                "\(error.message)\nOr name a node with --address HOST, and the admin token with"
                    + " --token-file FILE.")
        }
    }

    /// Read only when it is needed, because probes need none.
    func token() throws(ControlFailure) -> String {
        // The message about a missing file would show the token.
        if let tokenFile, tokenFile.count == 64, tokenFile.allSatisfy(\.isHexDigit) {
            throw .usage("--token-file takes a path; put the token itself into ROOKERY_TOKEN")
        }
        if tokenFile == nil, hasFile, !Checkout.exists(configuration.secretDirectory),
            let sample = Checkout.sampleName(of: file)
        {
            throw .usage(
                "\(sample) has never been started: scripts/cluster up \(sample)"
            )
        }
        do throws(SecretsFailure) {
            if let tokenFile { return try Secrets.adminToken(file: tokenFile) }
            if hasFile { return try Secrets.adminToken(configuration.secretDirectory) }
            if let tokenInEnvironment {
                return try Secrets.adminToken(in: tokenInEnvironment, from: "ROOKERY_TOKEN")
            }
        } catch { throw .usage("\(error)") }
        throw .usage(
            "the admin token is missing: name the file \"admin\" of the cluster's secrets with"
                + " --token-file FILE, or put its content into ROOKERY_TOKEN")
    }
}
