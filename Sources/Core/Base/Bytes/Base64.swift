/// Base 64 (RFC 4648).
///
/// Decoding is strict: each byte sequence has exactly one text that decodes to it. White space,
/// missing or superfluous padding, and bits set after the last byte are refused.
public enum Base64 {
    /// The characters for 62 and 63, and whether the text is padded.
    public enum Alphabet: Sendable {
        /// `+` and `/`, padded with `=` to a multiple of four (RFC 4648 §4).
        case standard
        /// `-` and `_`, never padded (RFC 4648 §5): for URLs and tokens.
        case urlSafe
    }

    /// Returns the encoded text as ASCII bytes.
    public static func encode(_ bytes: Bytes, as alphabet: Alphabet = .standard) -> Bytes {
        let characters = Table.of(alphabet).characters
        var text: [UInt8] = []
        text.reserveCapacity((bytes.count + 2) / 3 * 4)
        bytes.withUnsafeBytes { bytes in
            // The lowest `heldBits` bits of `held` have been read, but not written yet.
            var (held, heldBits): (UInt32, UInt32) = (0, 0)
            for byte in bytes {
                (held, heldBits) = (held << 8 | UInt32(byte), heldBits + 8)
                while heldBits >= 6 {
                    heldBits -= 6
                    text.append(characters[Int(held >> heldBits & 63)])
                }
            }
            if heldBits > 0 { text.append(characters[Int(held << (6 - heldBits) & 63)]) }
        }
        while alphabet == .standard, text.count % 4 != 0 { text.append(UInt8(ascii: "=")) }
        return Bytes(text)
    }

    /// Returns the encoded text.
    public static func text(of bytes: Bytes, as alphabet: Alphabet = .standard) -> String {
        encode(bytes, as: alphabet).withUnsafeBytes { String(decoding: $0, as: UTF8.self) }
    }

    /// Returns the decoded bytes, or nil for text that `encode` never returns.
    public static func decode(_ text: Bytes, as alphabet: Alphabet = .standard) -> Bytes? {
        text.withUnsafeBytes { decode(ascii: $0, as: alphabet) }
    }

    /// Returns the decoded bytes, or nil for text that `encode` never returns.
    public static func decode(_ text: String, as alphabet: Alphabet = .standard) -> Bytes? {
        var text = text
        return text.withUTF8 { decode(ascii: UnsafeRawBufferPointer($0), as: alphabet) }
    }

    private static func decode(ascii text: UnsafeRawBufferPointer, as alphabet: Alphabet) -> Bytes?
    {
        var end = text.count
        if alphabet == .standard {
            guard text.count % 4 == 0 else { return nil }
            while end > max(0, text.count - 2), text[end - 1] == UInt8(ascii: "=") { end -= 1 }
        }
        var writer = ByteWriter()
        // `held` collects bits until they fill a byte. `seen` is the OR of all values, so it
        // reaches 64 if any character is not in the alphabet.
        var (held, heldBits, seen): (UInt32, UInt32, UInt8) = (0, 0, 0)
        let values = Table.of(alphabet).values
        writer.write(atMost: end * 3 / 4) { out in
            for index in 0..<end {
                let value = values[Int(text[index])]
                (held, heldBits, seen) = (held << 6 | UInt32(value), heldBits + 6, seen | value)
                if heldBits >= 8 {
                    heldBits -= 8
                    out.write(UInt8(truncatingIfNeeded: held &>> heldBits))
                }
            }
        }
        // The last character must carry a byte, and have no bits after the last byte.
        guard seen < 64, heldBits < 6, held & ((1 << heldBits) - 1) == 0 else { return nil }
        return writer.take()
    }

    private struct Table {
        private static let standard = Table(lastCharacters: "+/")
        private static let urlSafe = Table(lastCharacters: "-_")

        /// The character for each value.
        let characters: [UInt8]
        /// The value of each byte, or 64 if the byte is not in the alphabet.
        let values: [UInt8]

        private init(lastCharacters: String) {
            let common = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
            let characters = Array((common + lastCharacters).utf8)
            self.characters = characters
            values = (0...255).map { UInt8(characters.firstIndex(of: $0) ?? 64) }
        }

        static func of(_ alphabet: Alphabet) -> Table { alphabet == .standard ? standard : urlSafe }
    }
}

/// Shorthand for `Base64` with the URL-safe alphabet, which all tokens use.
public enum Base64URL {
    public static func encode(_ bytes: Bytes) -> String { Base64.text(of: bytes, as: .urlSafe) }

    public static func decode(_ text: some StringProtocol) -> Bytes? {
        Base64.decode(String(text), as: .urlSafe)
    }
}
