public import Base

/// Base32 without padding, in which people and authenticator apps read secrets.
///
/// Source: RFC 4648 §6.
public enum Base32 {
    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".utf8)

    public static func encode(_ bytes: Bytes) -> String {
        var digits: [UInt8] = []
        var (bits, bitsCount) = (0, 0)
        for byte in bytes.array {
            (bits, bitsCount) = ((bits & 0xFF) << 8 | Int(byte), bitsCount + 8)
            while bitsCount >= 5 {
                bitsCount -= 5
                digits.append(alphabet[(bits >> bitsCount) & 31])
            }
        }
        if bitsCount > 0 { digits.append(alphabet[(bits << (5 - bitsCount)) & 31]) }
        return String(decoding: digits, as: UTF8.self)
    }
}
