import Coordination
import Credentials
public import Base
import Settings
import ZooKeeperWire

// Authentication. Identities belong to the connection, not to the session. A `slot` is a
// connection's index in `table`.
extension CoordinationServiceInstance {
    /// Returns the credentials that a program with the cluster's secret sends in an auth packet of
    /// scheme `rookery`. They are valid once, on the connection that got the challenge.
    ///
    /// - Parameter challenge: the reply to the SASL token `rookery`.
    public static func clusterProof(secret: Bytes, challenge: Bytes) -> Bytes {
        SessionPasswords(secret: secret).clusterProof(for: challenge)
    }

    /// Handles an auth packet. As in ZooKeeper, an unknown scheme or refused credentials close the
    /// connection.
    mutating func authenticate(
        _ request: AuthenticationRequest, _ xid: Xid, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        var isAccepted = true
        switch request.scheme {
        case "digest": isAccepted = addDigest(of: request.credentials, slot)
        // Each connection has the identity of its address already.
        case "ip": break
        case "rookery":
            let proof = table[slot].challenge.take().map { passwords.clusterProof(for: $0) }
            isAccepted = proof.map { ConstantTime.equal(request.credentials, $0) } ?? false
            if isAccepted {
                isAccepted = add(AccessIdentity(scheme: "rookery", id: "cluster"), slot)
            }
        // This scheme proves nothing. It lets a client choose reads from the local replica, which
        // may be outdated, instead of linearizable ones.
        case "rookery-reads":
            isAccepted = request.credentials == "local" || request.credentials == "linearizable"
            table[slot].readsLocally = request.credentials == "local"
        default: isAccepted = false
        }
        let header = ReplyHeader(
            xid: xid, zxid: .zero, error: isAccepted ? nil : .authFailed)
        reply(header, .nothing, slot)
        if !isAccepted { drop(slot, into: &directives) }
    }

    /// Adds a `digest` identity. There is no table of users: the hash of name and password is the
    /// identity. Returns false if the name is too long.
    private mutating func addDigest(of credentials: Bytes, _ slot: Int) -> Bool {
        let array = credentials.array
        let colon = array.firstIndex(of: UInt8(ascii: ":")) ?? array.count
        var id = ByteWriter(reserving: array.count + 32)
        id.writeRaw(Bytes(Array(array[..<colon])))
        id.write(UInt8(ascii: ":"))
        id.writeRaw(Base64.encode(SHA1.digest(of: credentials)))
        let digest = id.take()
        guard add(AccessIdentity(scheme: "digest", id: digest), slot) else { return false }
        guard let superDigest = settings.superDigest, ConstantTime.equal(superDigest, digest) else {
            return true
        }
        return add(AccessIdentity(scheme: "super", id: Bytes()), slot)
    }

    /// Adds an identity to the connection. Identities are limited, because each of the connection's
    /// commands carries them all into the log. Identities beyond `identitiesMaximum` are ignored.
    /// Returns false if the identities would take too many bytes.
    private mutating func add(_ identity: AccessIdentity, _ slot: Int) -> Bool {
        let known = table[slot].identities
        guard !known.contains(identity), known.count < Self.identitiesMaximum else { return true }
        let bytes = known.reduce(identity.id.count) { $0 + $1.id.count }
        guard bytes <= Self.identityBytesMaximum else { return false }
        table[slot].identities.append(identity.detached())
        return true
    }

    private static let identitiesMaximum = 32
    private static let identityBytesMaximum = 64 << 10

    /// Handles one step of a SASL DIGEST-MD5 exchange, or sends the challenge for `clusterProof`.
    mutating func exchange(
        _ token: Bytes?, _ xid: Xid, _ slot: Int,
        into directives: inout [CoordinationServiceDirective]
    ) {
        nonces += 1
        let nonce = passwords.nonce(nonces, of: node, incarnation)
        let header = ReplyHeader(xid: xid, zxid: zxid)
        if token == "rookery" {
            table[slot].challenge = nonce
            return reply(header, .token(nonce), slot)
        }
        var exchange = table[slot].sasl ?? DigestExchange(nonce: nonce)
        let step = exchange.receive(token, users: settings.users)
        table[slot].sasl = exchange
        switch step {
        case .challenge(let challenge): reply(header, .token(challenge), slot)
        case .proved(let user, let proof) where add(AccessIdentity(scheme: "sasl", id: user), slot):
            table[slot].sasl = nil
            reply(header, .token(proof), slot)
        case .proved, .failed:
            write(slot) { $0.write(failedExchange: xid, zxid: header.zxid) }
            drop(slot, into: &directives)
        }
    }
}
