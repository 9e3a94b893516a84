public import Base

/// Lets its holder set the password of one account.
///
/// Its text is the base64url of `expires 8 | HMAC-SHA256 16`. The HMAC also covers the state of the
/// account, with the hash of its password. So a code works once, and nothing is stored.
public struct ResetCode: Sendable {
    private static let timeBytes = 8
    private static let proofBytes = 16
    private static let textBytes = 32
    /// Its first byte is no kind of token, so a proof signs none.
    private static let purpose: Bytes = "rookery password reset"

    public let expires: WallTime
    private let proof: Bytes

    public init(for state: Bytes, until expires: WallTime, by signer: TokenSigner) {
        self.expires = expires
        proof = Self.proofs(of: state, until: expires, by: signer)[0]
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

    public func isValid(for state: Bytes, by signer: TokenSigner, at now: WallTime) -> Bool {
        let proofs = Self.proofs(of: state, until: expires, by: signer)
        return proofs.contains { ConstantTime.equal($0, proof) } && now < expires
    }

    private static func proofs(
        of state: Bytes, until expires: WallTime, by signer: TokenSigner
    ) -> [Bytes] {
        var writer = ByteWriter()
        writer.writeRaw(purpose)
        writer.writeBigEndian(expires.milliseconds)
        writer.writeRaw(state)
        return signer.codes(for: writer.take()).map { $0.slice(0..<proofBytes) }
    }
}
