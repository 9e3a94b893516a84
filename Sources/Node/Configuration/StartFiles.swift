import Base
public import PushSender
public import Settings
public import SystemIO

/// The secrets and certificates that a node reads at its start, and all that is wrong with them.
///
/// It is used at a node's start, by `clusterctl config check`, and by a running node that checks
/// whether it could start again.
public struct StartFiles: Sendable {
    /// One reason why a node does not start.
    public struct Failure: Error, Hashable, Sendable {
        public let text: String
        /// A file does not exist, perhaps because this machine runs no node.
        public let isMissing: Bool
    }

    /// The secrets that were read. They are complete only if `failures` is empty.
    public private(set) var secrets: NodeSecrets
    public private(set) var certificates: Certificates?
    /// Nil if it cannot be loaded, which is one of the `failures`.
    public private(set) var openSSL: OpenSSL?
    /// libcurl; nil unless a hook has the event `check`.
    public private(set) var checkLibrary: Curl?
    /// One for each push service that is on.
    public private(set) var push: [PushCredentials] = []
    /// Nil without the section `mail`.
    public private(set) var mail: MailServer?
    /// Nil without the section `proxy`.
    public private(set) var proxy: HTTPProxy?
    /// One for each identity provider through which users log in.
    public private(set) var issuers: [IssuerKeySource] = []
    public private(set) var failures: [Failure]
    /// Warnings about probable mistakes that do not prevent a start.
    public let warnings: [String]
    /// The paths of all files that were read or looked for.
    public let paths: [String]

    public init(of configuration: ClusterConfiguration) {
        let node = configuration.settings.node
        let reading = SecretsReading(
            configuration.secretDirectory, for: node, proxyUser: configuration.proxy?.user)
        secrets = reading.secrets
        proxy = configuration.proxy
        proxy?.password = reading.proxyPassword ?? ""
        warnings = reading.warnings
        let keyFiles: [String] = node.issuers.compactMap {
            if case .file(let path) = $0.keys { path } else { nil }
        }
        paths = reading.paths + keyFiles + (configuration.tls?.paths ?? [])
        failures = reading.failures.map { Failure(text: "\($0)", isMissing: $0.isMissing) }
        do throws(TLSFailure) {
            openSSL = try OpenSSL()
            if let files = configuration.tls { certificates = try Certificates(files) }
        } catch {
            failures.append(Failure(text: "\(error)", isMissing: error.isMissing))
        }
        loadZlib()
        if node.hooks.contains(where: { $0.check != nil }) { loadCheckLibrary() }
        for provider in node.push.providers {
            addCredentials(of: provider, in: configuration, sandboxKey: reading.sandboxKey)
        }
        if let settings = node.mail { addMailServer(settings, password: reading.mailPassword) }
        for issuer in node.issuers {
            do throws(Failure) {
                issuers.append(try IssuerKeySource(issuer, secrets: secrets))
            } catch {
                failures.append(error)
            }
        }
    }

    /// Every node compresses the pages that it serves.
    private mutating func loadZlib() {
        do throws(SystemCallFailure) {
            _ = try Gzip()
        } catch {
            let text: String = "a node needs zlib: \(error): install zlib1g (Debian) or zlib"
            failures.append(Failure(text: text, isMissing: false))
        }
    }

    private mutating func loadCheckLibrary() {
        do throws(CurlFailure) {
            checkLibrary = try Curl()
        } catch {
            let text = "the event \"check\" in \"hooks\" needs libcurl: \(error)"
            failures.append(Failure(text: text, isMissing: false))
        }
    }

    private mutating func addMailServer(_ settings: MailSettings, password: String?) {
        // A password that could not be read has its failure already.
        let logIn = settings.user.map { MailServer.LogIn(user: $0, password: password ?? "") }
        do throws(CurlFailure) {
            mail = try MailServer(Curl(), url: settings.url, sender: settings.from, logIn: logIn)
            mail?.isLoopback = settings.isLoopback
        } catch {
            failures.append(Failure(text: "\"mail\" needs libcurl: \(error)", isMissing: false))
        }
    }

    private mutating func addCredentials(
        of provider: PushProvider, in configuration: ClusterConfiguration, sandboxKey: Bytes?
    ) {
        // A secret that could not be read has its failure already.
        guard let secret = secrets.push[provider.rawValue] else { return }
        let path = Path.join(configuration.secretDirectory, Secrets.file(of: provider))
        do throws(PushCredentials.Failure) {
            var credentials = try PushCredentials(
                provider, settings: configuration.settings.node.push, secret: secret, path: path)
            if provider == .apns, let sandboxKey {
                let path = Path.join(configuration.secretDirectory, Secrets.sandboxKeyFile)
                try credentials.add(sandboxKey: sandboxKey, path: path)
            }
            if let key = credentials.webPushPublicKey { secrets.webPushPublicKey = key }
            push.append(credentials)
        } catch {
            failures.append(Failure(text: "\(error)", isMissing: false))
        }
    }

    /// Makes this process the user who runs the nodes, for good: the owner of the secret directory,
    /// unless that is root. Only root can change its user.
    public static func becomeReader(of configuration: ClusterConfiguration) throws(SecretsFailure) {
        let directory = configuration.secretDirectory
        try SecretsFailure.naming(directory) { () throws(FileAccess.Failure) in
            try FileAccess.becomeOwner(of: directory)
        }
    }
}
