import Base
import Settings

/// What a secret directory holds, and everything that is wrong with it.
struct SecretsReading {
    private static let lineBytesMaximum = 1_024

    /// The secrets that were read. They are complete only if `failures` is empty.
    private(set) var secrets = NodeSecrets(cluster: Bytes(), tokens: Bytes(), admin: Bytes())
    private(set) var mailPassword: String?
    private(set) var proxyPassword: String?
    /// The key for the sandbox of APNs, which serves development builds of apps.
    private(set) var sandboxKey: Bytes?
    private(set) var failures: [SecretsFailure] = []
    private(set) var warnings: [String] = []
    /// The paths of all files that were read or looked for.
    private(set) var paths: [String]
    private let directory: String

    init(_ directory: String, for node: NodeSettings = NodeSettings(), proxyUser: String? = nil) {
        self.directory = directory
        paths =
            [directory]
            + [TokenKeys.nextFile, TokenKeys.previousFile, TokenKeys.pairsFile].map {
                Path.join(directory, $0)
            }
        do throws(SecretsFailure) {
            try SecretFile.expectPrivate(directory)
        } catch {
            failures = [error]
            return
        }
        secrets.cluster = read(Secrets.clusterFile, with: Self.key) ?? Bytes()
        readTokenKeys()
        secrets.admin = read(Secrets.adminFile, with: Self.digits) ?? Bytes()
        secrets.metrics = readIfAny(Secrets.metricsFile, with: Self.digits)
        secrets.coordinationSuper = readIfAny(Secrets.coordinationSuperFile, with: Self.superuser)
        if let found = readIfAny(Secrets.coordinationUsersFile, with: Self.users) {
            secrets.coordinationUsers = found.users
            warnings += found.warnings
        }
        for hook in node.hooks {
            secrets.hooks[hook.name] = read(Secrets.file(ofHook: hook.name), with: Self.digits)
            secrets.nextHooks[hook.name] = readIfAny(
                Secrets.nextFile(ofHook: hook.name), with: Self.digits)
        }
        for issuer in node.issuers where issuer.web != nil { readClientSecret(of: issuer) }
        for name in node.appKeys {
            secrets.appKeys[name] = read(Secrets.file(ofApp: name), with: Self.digits)
        }
        for provider in node.push.providers {
            let name = Secrets.file(of: provider)
            secrets.push[provider.rawValue] = read(name) { file throws(SecretsFailure) in
                try Self.pushSecret(file, of: provider)
            }
        }
        if node.push.apns?.sandboxKeyID != nil {
            sandboxKey = read(Secrets.sandboxKeyFile) { file throws(SecretsFailure) in
                try Self.pushSecret(file, of: .apns)
            }
        }
        if node.mail?.user != nil { mailPassword = readPassword(Secrets.mailFile) }
        if proxyUser != nil { proxyPassword = readPassword(Secrets.proxyFile) }
        do throws(SecretsFailure) {
            _ = try BucketSecret.variables(in: directory)
        } catch {
            // The secret of the S3 bucket is only checked here. Only old attachments depend on the
            // bucket, so the node must start without it.
            warnings.append("\(error)")
        }
    }

    private mutating func readClientSecret(of issuer: IssuerSettings) {
        let name = Secrets.file(ofIssuer: issuer.name)
        secrets.issuers[issuer.name] = readIfAny(name, with: Self.clientSecret)
        let file = SecretFile(name, in: directory)
        guard issuer.web?.hasSecretInBody == true, file.isMissing else { return }
        warnings.append("\(file.path) does not exist, so \"secretInBody\" has no secret to send")
    }

    private mutating func readPassword(_ name: String) -> String? {
        let password = read(name, with: Self.password)
        // Warn of quotation marks, which `echo` on Windows writes into the file. They are not
        // removed, because they may belong to the password.
        if let first = password?.first, "\"'".contains(first), password?.last == first {
            warnings.append(
                "\(Path.join(directory, name)) has quotation marks that count as part of the"
                    + " password")
        }
        return password
    }

    private mutating func readTokenKeys() {
        let keys = read(Secrets.tokensFile) { [directory] _ throws(SecretsFailure) in
            try TokenKeys(in: directory)
        }
        guard let keys else { return }
        secrets.tokens = keys.signing
        secrets.otherTokens = [keys.next, keys.previous].compactMap { $0 }
        warnings += keys.warnings
    }

    private mutating func read<Value>(
        _ name: String, with parse: (SecretFile) throws(SecretsFailure) -> Value
    ) -> Value? {
        let file = SecretFile(name, in: directory)
        paths.append(file.path)
        do throws(SecretsFailure) {
            return try parse(file)
        } catch {
            failures.append(error)
            return nil
        }
    }

    private mutating func readIfAny<Value>(
        _ name: String, with parse: (SecretFile) throws(SecretsFailure) -> Value
    ) -> Value? {
        read(name) { file throws(SecretsFailure) -> Value? in
            file.isMissing ? nil : try parse(file)
        } ?? nil
    }

    private static func key(_ file: SecretFile) throws(SecretsFailure) -> Bytes { try file.key() }

    /// Reads a key as hexadecimal text, for secrets that other programs hold as text.
    private static func digits(_ file: SecretFile) throws(SecretsFailure) -> Bytes {
        Bytes(HexDigits.encode(try file.key()))
    }

    /// Reads a push service's secret. That of Web Push is a plain key. The others are files from
    /// Apple or Google, and are converted to UTF-8 with line feeds, however they were saved.
    private static func pushSecret(_ file: SecretFile, of provider: PushProvider)
        throws(SecretsFailure) -> Bytes
    {
        if provider == .webPush { return try digits(file) }
        if let absence = file.absence(for: provider) { throw absence }
        let lines = try file.trimmedLines()
        guard !lines.isEmpty else { throw file.failure("is empty") }
        return Bytes(lines.map { $0 + "\n" }.joined())
    }

    /// Source: RFC 6749 appendix A.2 — a client secret is printable ASCII.
    private static func clientSecret(_ file: SecretFile) throws(SecretsFailure) -> Bytes {
        let line = try onlyLine(of: file, with: "client secret")
        guard line.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) else {
            throw file.failure("must contain only printable ASCII characters")
        }
        return Bytes(line)
    }

    static func password(_ file: SecretFile) throws(SecretsFailure) -> String {
        if let absence = file.absenceOfPassword { throw absence }
        return try onlyLine(of: file, with: "password")
    }

    /// The file's only line, without the blanks around it. `content` names it in failures.
    private static func onlyLine(of file: SecretFile, with content: String) throws(SecretsFailure)
        -> String
    {
        let lines = try file.trimmedLines()
        guard let line = lines.first else { throw file.failure("is empty") }
        guard lines.count == 1, line.utf8.count <= lineBytesMaximum else {
            throw file.failure(
                "must contain only the \(content): one line of up to \(lineBytesMaximum) bytes")
        }
        return line
    }

    /// Reads the superuser of the coordination service, as `user:digest`.
    private static func superuser(_ file: SecretFile) throws(SecretsFailure) -> Bytes {
        let lines = try file.lines().filter { !SecretFile.trimmed($0).isEmpty }
        guard lines.count == 1, lines[0].split(separator: ":").count == 2 else {
            throw file.failure("must contain one line user:digest, as setAcl takes it")
        }
        // Keep leading blanks, which may belong to the name. A digest never ends with one.
        return Bytes(String(lines[0].prefix { $0 == " " }) + SecretFile.trimmed(lines[0]))
    }

    /// Reads the SASL users. A blank can be part of a password, so it is kept, with a warning.
    private static func users(_ file: SecretFile) throws(SecretsFailure) -> (
        users: [CoordinationUser], warnings: [String]
    ) {
        var users: [CoordinationUser] = []
        var warnings: [String] = []
        for (number, line) in zip(1..., try file.lines()) where !SecretFile.trimmed(line).isEmpty {
            let parts = line.split(separator: ":", maxSplits: 1)
            guard parts.count == 2 else {
                throw file.failure("must contain user:password in line \(number)")
            }
            if parts.contains(where: { SecretFile.trimmed($0) != $0 }) {
                warnings.append(
                    "\(file.path) has a blank in line \(number) that counts as part of the name or"
                        + " the password")
            }
            users.append(
                CoordinationUser(name: Bytes(String(parts[0])), password: Bytes(String(parts[1]))))
        }
        return (users, warnings)
    }
}
