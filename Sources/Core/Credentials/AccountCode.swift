public import Base

/// A code that reaches a user by mail: it resets the password, or confirms an address.
///
/// A code is the base64url of its expiry (8 bytes) and its proof, the first 16 bytes of an
/// HMAC-SHA256. The HMAC covers the expiry, the purpose, and `state`: those facts of the account
/// that change when the code is used. So a code works only once, although the cluster does not
/// store it.
///
/// Anybody can ask for a reset code, so such a request must write nothing to a log.
public struct AccountCode: Sendable {
    /// The raw value is the start of the message that the HMAC covers. No token begins with the
    /// same byte, so the HMAC of a code can never pass as the signature of a token.
    public enum Purpose: String, Sendable {
        case passwordReset = "rookery password reset"
        case emailConfirmation = "rookery email confirmation"
    }

    private static let timeBytes = 8
    private static let proofBytes = 16
    private static let textBytes = 32

    public let expires: WallTime
    private let proof: Bytes

    public init(
        _ purpose: Purpose, for state: Bytes, until expires: WallTime, by signer: TokenSigner
    ) {
        self.expires = expires
        proof = Self.proofs(purpose, of: state, until: expires, by: signer)[0]
    }

    public init?(text: String) {
        guard text.utf8.count == Self.textBytes, let bytes = Base64URL.decode(text),
            bytes.count == Self.timeBytes + Self.proofBytes
        else { return nil }
        let time = bytes.withUnsafeBytes { Int64(bigEndian: $0.loadUnaligned(as: Int64.self)) }
        expires = WallTime(milliseconds: time)
        proof = bytes.suffix(from: Self.timeBytes)
    }

    public var text: String {
        var writer = ByteWriter()
        writer.writeBigEndian(expires.milliseconds)
        writer.writeRaw(proof)
        return Base64URL.encode(writer.take())
    }

    public func isValid(
        as purpose: Purpose, for state: Bytes, by signer: TokenSigner, at now: WallTime
    ) -> Bool {
        let proofs = Self.proofs(purpose, of: state, until: expires, by: signer)
        return proofs.contains { ConstantTime.equal($0, proof) } && now < expires
    }

    /// The proof under each valid key of the signer, beginning with the key that signs.
    private static func proofs(
        _ purpose: Purpose, of state: Bytes, until expires: WallTime, by signer: TokenSigner
    ) -> [Bytes] {
        var writer = ByteWriter()
        writer.writeRaw(Bytes(purpose.rawValue))
        writer.writeBigEndian(expires.milliseconds)
        writer.writeRaw(state)
        return signer.codes(for: writer.take()).map { $0.slice(0..<proofBytes) }
    }
}
