import Coordination
import Credentials
import Base
import ZooKeeperWire

/// Derives the password of each ZooKeeper session from the cluster's secret. All nodes derive the
/// same passwords, so none are stored.
struct SessionPasswords: Sendable {
    /// Signs with the cluster's secret.
    private let code: HMAC

    init(secret: Bytes) { code = HMAC(key: secret) }

    /// Returns the id for a new session: the byte 1 and 56 pseudorandom bits. (The ids of local,
    /// read-only sessions begin with 2.) An id derived from the zxid would be issued again after a
    /// restore, and its old client would know the password.
    func newSession(for owner: CoordinationOwner, at time: WallTime) -> CoordinationSessionID {
        var writer: ByteWriter = ByteWriter(reserving: 40)
        writer.writeRaw(Bytes("new id  "))
        writer.write(owner)
        writer.writeBigEndian(time.milliseconds)
        let bytes: [UInt8] = code.code(for: writer.take()).slice(0..<7).array
        return CoordinationSessionID(bytes.reduce(Int64(1)) { $0 << 8 | Int64($1) })
    }

    /// The session's password, which has 16 bytes.
    func password(of session: CoordinationSessionID) -> Bytes {
        var writer = ByteWriter(reserving: 24)
        writer.writeRaw(Bytes("session "))
        writer.writeBigEndian(session.rawValue)
        return code.code(for: writer.take()).slice(0..<ConnectResponse.passwordBytes)
    }

    /// Compares in constant time.
    func isPassword(_ bytes: Bytes, of session: CoordinationSessionID) -> Bool {
        ConstantTime.equal(bytes, password(of: session))
    }

    /// The credentials of scheme `rookery` with which a client proves that it has the cluster's
    /// secret, as hexadecimal digits.
    func clusterProof(for challenge: Bytes) -> Bytes {
        var writer = ByteWriter(reserving: 64)
        writer.writeRaw(Bytes("cluster proof "))
        writer.writeRaw(challenge)
        return Bytes(HexDigits.encode(code.code(for: writer.take())))
    }

    /// Returns unpredictable text that differs for every number, node and incarnation.
    func nonce(_ number: UInt64, of node: NodeID, _ incarnation: Incarnation) -> Bytes {
        var writer = ByteWriter(reserving: 32)
        writer.writeRaw(Bytes("nonce   "))
        writer.writeBigEndian(node.rawValue)
        writer.writeBigEndian(incarnation.rawValue)
        writer.writeBigEndian(number)
        return Bytes(HexDigits.encode(code.code(for: writer.take()).slice(0..<20)))
    }
}
