import Base
import ClusterNode
import Configuration
import Monitoring
public import Settings

extension NodeSecrets {
    /// The fingerprints of these secrets, ascending by name. Nodes compare them to find secrets
    /// that differ.
    public var fingerprints: [SecretInUse] {
        var keys = [(Secrets.clusterFile, cluster), (Secrets.adminFile, admin)]
        if let metrics { keys.append((Secrets.metricsFile, metrics)) }
        for (name, key) in hooks { keys.append((Secrets.file(ofHook: name), key)) }
        for (name, key) in appKeys { keys.append((Secrets.file(ofApp: name), key)) }
        // Of the push secrets, only the Web Push key must be the same on all nodes. FCM and APNs
        // may accept several keys.
        if let key = push[PushProvider.webPush.rawValue] {
            keys.append((Secrets.file(of: .webPush), key))
        }
        var all = keys.map { SecretInUse(name: $0, signing: Self.fingerprint(keyedWith: $1)) }
        all.append(
            SecretInUse(
                name: Secrets.tokensFile, signing: Self.fingerprint(keyedWith: tokens),
                alsoAccepted: otherTokens.map { Self.fingerprint(keyedWith: $0) }))
        // A plain hash of a password could be cracked, so these fingerprints are keyed with the
        // cluster's secret.
        for (name, lines) in passwordLines where !lines.isEmpty {
            let text = lines.sorted().flatMap { $0.array + [UInt8(ascii: "\n")] }
            all.append(
                SecretInUse(name: name, signing: Self.fingerprint(of: text, keyedWith: cluster)))
        }
        return all.sorted { $0.name < $1.name }
    }

    private var passwordLines: [(file: String, lines: [Bytes])] {
        let users = coordinationUsers.map {
            Bytes($0.name.array + [UInt8(ascii: ":")] + $0.password.array)
        }
        return [
            (Secrets.coordinationSuperFile, coordinationSuper.map { [$0] } ?? []),
            (Secrets.coordinationUsersFile, users),
        ]
    }

    private static func fingerprint(of text: [UInt8] = [], keyedWith key: Bytes) -> UInt64 {
        let code = HMAC(key: key).code(for: Bytes(Array("rookery fingerprint\n".utf8) + text))
        return code.array.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }
}
