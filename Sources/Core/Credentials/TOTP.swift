public import Base

/// Time-based one-time passwords with the parameters that all authenticator apps know: SHA-1, six
/// digits and steps of 30 seconds.
///
/// Source: RFC 6238, RFC 4226 §5.3.
public enum TOTP {
    public static let digitsCount = 6
    /// RFC 4226 §4 recommends 160 bits.
    public static let secretBytes = 20
    private static let stepMilliseconds: Int64 = 30_000
    private static let blockBytes = 64

    public static func step(at time: WallTime) -> UInt64 {
        UInt64(clamping: time.milliseconds / stepMilliseconds)
    }

    /// - Parameter secret: 64 bytes at most.
    public static func code(of secret: Bytes, in step: UInt64) -> UInt32 {
        var counter = ByteWriter()
        counter.writeBigEndian(step)
        let digest = hmac(of: counter.take(), key: secret).array
        let offset = Int(digest[SHA1.digestBytes - 1] & 0x0F)
        let number = digest[offset..<offset + 4].reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
        return (number & 0x7FFF_FFFF) % 1_000_000
    }

    /// The latest step that has this code. The user's clock may be one step ahead or behind.
    public static func step(of code: UInt32, for secret: Bytes, at time: WallTime) -> UInt64? {
        let present = step(at: time)
        return (max(present, 1) - 1...present + 1).last { self.code(of: secret, in: $0) == code }
    }

    /// HMAC-SHA-1 (RFC 2104 §2). The type `HMAC` supports only SHA-256.
    private static func hmac(of message: Bytes, key: Bytes) -> Bytes {
        invariant(key.count <= blockBytes, "a secret of \(key.count) bytes")
        let padded = key.array + repeatElement(0, count: blockBytes - key.count)
        let inner = SHA1.digest(of: Bytes(padded.map { $0 ^ 0x36 } + message.array))
        return SHA1.digest(of: Bytes(padded.map { $0 ^ 0x5C } + inner.array))
    }
}
