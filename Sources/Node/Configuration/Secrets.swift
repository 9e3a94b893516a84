import Base
public import Settings
import SystemIO

/// Why secrets cannot be used or created, and what to do about it.
public struct SecretsFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public let path: String
    public let message: String

    /// Whether the failure is that `path` does not exist.
    public var isMissing = false

    public var description: String { "\(path) \(message)" }

    /// Runs `body`, and names `path` in its failure.
    static func naming<Value>(
        _ path: String, _ body: () throws(FileAccess.Failure) -> Value
    ) throws(SecretsFailure) -> Value {
        do throws(FileAccess.Failure) {
            return try body()
        } catch {
            throw SecretsFailure(path: path, message: error.message)
        }
    }
}

/// The secrets that all nodes of a cluster share: files in a directory.
///
/// Most of them hold 32 random bytes as 64 hexadecimal digits. Two optional files configure the
/// superuser and the SASL users of the coordination service. The operator supplies the secrets for
/// the push services FCM and APNs, for mail and for the proxy.
///
/// Files that other users could read or change are rejected, as `sshd` does.
public enum Secrets {
    public static let secretBytes = 32
    /// Proves to a node that a peer belongs to the same cluster.
    public static let clusterFile = "cluster"
    /// Signs tokens.
    public static let tokensFile = "tokens"
    /// Authenticates operators.
    public static let adminFile = "admin"
    /// Optional: a token that may read `/metrics`, and nothing else.
    public static let metricsFile = "metrics"

    /// Optional: the superuser of the coordination tree, as `user:digest`.
    public static let coordinationSuperFile = "coordination-super"
    /// Optional: the SASL users of the coordination service, a `user:password` on each line.
    public static let coordinationUsersFile = "coordination-users"

    /// The password of the mail server, if the configuration names a user.
    public static let mailFile = "mail"

    /// The password of the outgoing proxy, if the configuration names a user.
    static let proxyFile = "proxy"

    /// The second key for APNs, if the configuration has `sandboxKeyID`.
    public static let sandboxKeyFile = "push-apns-sandbox"

    /// The secret that signs the requests to a hook, which is an HTTP endpoint of the operator.
    public static func file(ofHook name: String) -> String { "hook-" + name }

    /// Optional: the secret that will replace a hook's present one. The name cannot clash, because
    /// no hook's name has a dot.
    static func nextFile(ofHook name: String) -> String { file(ofHook: name) + ".next" }

    /// The secret with which an app's server signs the assertions that log its users in.
    public static func file(ofApp name: String) -> String { "app-" + name }

    /// Optional: the client secret that an identity provider has issued.
    public static func file(ofIssuer name: String) -> String { "issuer-" + name }

    public static func file(of provider: PushProvider) -> String { "push-" + provider.rawValue }

    /// The secrets that only the operator can supply, and that the secret directory lacks.
    public static func toSupply(for configuration: ClusterConfiguration) -> [SecretsFailure] {
        let (directory, settings) = (configuration.secretDirectory, configuration.settings.node)
        var absences = settings.push.providers.map {
            SecretFile(file(of: $0), in: directory).absence(for: $0)
        }
        if settings.push.apns?.sandboxKeyID != nil {
            absences.append(SecretFile(sandboxKeyFile, in: directory).absence(for: .apns))
        }
        if settings.mail?.user != nil {
            absences.append(SecretFile(mailFile, in: directory).absenceOfPassword)
        }
        if configuration.proxy?.user != nil {
            absences.append(SecretFile(proxyFile, in: directory).absenceOfPassword)
        }
        return absences.compactMap { $0 }
    }

    /// Reads the secrets in `directory`, without those of hooks, apps and push services.
    public static func load(_ directory: String) throws(SecretsFailure) -> NodeSecrets {
        let reading = SecretsReading(directory)
        if let first = reading.failures.first { throw first }
        return reading.secrets
    }

    /// The admin token: 64 hexadecimal digits.
    public static func adminToken(_ directory: String) throws(SecretsFailure) -> String {
        try SecretFile.expectPrivate(directory)
        return HexDigits.encode(try SecretFile(adminFile, in: directory).key())
    }

    /// The admin token in a copy of its file. The mode is not checked, because the caller has named
    /// this file, and a container's mount may be readable by all.
    public static func adminToken(file path: String) throws(SecretsFailure) -> String {
        try adminToken(in: SecretFile(path: path).text(), from: path)
    }

    /// The admin token in `text`. Failures name `source`, and show nothing of the text.
    public static func adminToken(
        in text: String, from source: String
    ) throws(SecretsFailure) -> String {
        HexDigits.encode(try SecretFile(path: source).key(in: text))
    }

    /// Creates `directory` and the secrets that are missing in it. If it creates the file `tokens`,
    /// that ends any replacement of the key in progress (`rotateTokens`).
    ///
    /// - Returns: the names of the files created. Existing secrets stay unchanged.
    public static func create(
        _ directory: String, for hooks: [HookSettings] = [], appKeys: [String] = []
    ) throws(SecretsFailure) -> [String] {
        try SecretsFailure.naming(directory) { () throws(FileAccess.Failure) in
            try FileAccess.createFolder(directory)
            try FileAccess.expectPrivate(directory)
        }
        // The Web Push key is always made, because the configuration may not be known.
        let names =
            [clusterFile, tokensFile, adminFile, metricsFile, file(of: .webPush)]
            + hooks.map { file(ofHook: $0.name) } + appKeys.map(file(ofApp:))
        let missing = names.filter { !FileAccess.exists(Path.join(directory, $0)) }
        if missing.contains(tokensFile) { try TokenKeys.endRotation(in: directory) }
        for name in missing {
            let file = SecretFile(name, in: directory)
            try file.create(lines: [HexDigits.encode(file.newKey())])
        }
        return missing
    }

    /// What `rotateTokens` did.
    public enum Rotation: String, Sendable {
        /// There is a new key. Nodes that have it accept its tokens.
        case prepared
        /// The new key signs, and the old one is accepted.
        case switched
        /// The old key is gone.
        case finished
    }

    /// Takes the next step in replacing the key that signs tokens. Nobody is logged out, provided
    /// that all nodes are restarted with the new files between two steps.
    ///
    /// - Parameter lifetime: how many seconds a refresh token is valid.
    public static func rotateTokens(
        _ directory: String, lifetime: Int
    ) throws(SecretsFailure) -> Rotation {
        _ = try load(directory)
        return try TokenKeys(in: directory).rotate(lifetime: lifetime)
    }
}
