/// Base 64 with `-` and `_` and without padding, for URLs and headers.
///
/// Decoding is strict: each byte sequence has exactly one text that decodes to it.
///
/// Source: RFC 4648 §5.
public enum Base64URL {
    public static func encode(_ bytes: Bytes) -> String {
        var characters: [UInt8] = []
        characters.reserveCapacity((bytes.count * 4 + 2) / 3)
        bytes.withUnsafeBytes { bytes in
            var held: UInt32 = 0
            var heldBits: UInt32 = 0
            for byte in bytes {
                held = held << 8 | UInt32(byte)
                heldBits += 8
                while heldBits >= 6 {
                    heldBits -= 6
                    characters.append(alphabet[Int(held >> heldBits & 63)])
                }
            }
            if heldBits > 0 { characters.append(alphabet[Int(held << (6 - heldBits) & 63)]) }
        }
        return String(decoding: characters, as: UTF8.self)
    }

    /// Returns the decoded bytes, or nil for text that `encode` never returns.
    public static func decode(_ text: some StringProtocol) -> Bytes? {
        var text = String(text)
        return text.withUTF8(decode(utf8:))
    }

    /// Not generic, because it runs for the token of each request.
    private static func decode(utf8: UnsafeBufferPointer<UInt8>) -> Bytes? {
        var writer = ByteWriter()
        var (held, heldBits, seen): (UInt32, UInt32, UInt8) = (0, 0, 0)
        let values = values
        writer.write(atMost: utf8.count * 3 / 4) { pen in
            for character in utf8 {
                let value = values[Int(character)]
                (held, heldBits, seen) = (held << 6 | UInt32(value), heldBits + 6, seen | value)
                if heldBits >= 8 {
                    heldBits -= 8
                    pen.write(UInt8(truncatingIfNeeded: held &>> heldBits))
                }
            }
        }
        // The last character must carry a byte, and have no bits after the last byte.
        guard seen < 64, heldBits < 6, held & ((1 << heldBits) - 1) == 0 else { return nil }
        return writer.take()
    }

    /// Of each character; 64 outside the alphabet.
    private static let values: [UInt8] = (0...255).map { UInt8(alphabet.firstIndex(of: $0) ?? 64) }

    private static let alphabet = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_".utf8)
}
