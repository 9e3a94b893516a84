import Configuration

/// What a command needs to reach the admin ports: from the flags, else from the configuration file
/// or the environment.
///
/// Without a file, the settings are defaults. A command that depends on them calls
/// `GlobalOptions.configuration()`, which refuses, or asks `hasFile`.
struct ClusterAccess {
    /// The configuration file's content, or the defaults if there is no file.
    let configuration: ClusterConfiguration
    /// The addresses of `--address`, which replace the nodes of `configuration`.
    let addresses: AdminAddresses?
    /// False if only an address is given, and no configuration file.
    let hasFile: Bool
    /// The path of the configuration file. It is not read unless `hasFile` is true.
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
        // Ignore the environment if there is a configuration file. The file names its own secrets,
        // and the variables may have been set for another cluster.
        tokenInEnvironment = hasFile ? nil : GlobalOptions.variable("ROOKERY_TOKEN")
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

    /// Reads the admin token. That happens only on demand, because health probes need no token.
    func token() throws(ControlFailure) -> String {
        // Refuse a value of `--token-file` that looks like the token itself, because the error
        // about a missing file would print it.
        if let tokenFile, tokenFile.count == 64, tokenFile.allSatisfy(\.isHexDigit) {
            throw .usage("--token-file takes a path; put the token itself into ROOKERY_TOKEN")
        }
        // A sample cluster of the repository has no secrets until its first start.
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
