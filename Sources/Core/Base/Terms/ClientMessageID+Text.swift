// Converts a message's `client_id`, a UUID, from and to its text of 36 characters. This runs for
// every message, so it works on bytes and creates no `String`.
extension ClientMessageID {
    /// The length of an id's text.
    @inlinable public static var textBytesCount: Int { 36 }

    /// Parses 36 characters in either case. Returns nil unless they are a UUID of version 7.
    public init?(text: Bytes) {
        let id = text.withUnsafeBytes { ClientMessageID(text: $0) }
        guard let id else { return nil }
        self = id
    }

    /// Parses bytes that are valid only during the call.
    public init?(text: UnsafeRawBufferPointer) {
        guard text.count == Self.textBytesCount else { return nil }
        for hyphen in 0..<4 where text[8 + 5 * hyphen] != UInt8(ascii: "-") { return nil }
        // Parse eight characters at a time, joining those before and after a hyphen.
        guard let first = Self.number(of: Self.word(at: 0, in: text)),
            let second = Self.number(
                of: Self.half(at: 9, in: text) << 32 | Self.half(at: 14, in: text)),
            let third = Self.number(
                of: Self.half(at: 19, in: text) << 32 | Self.half(at: 24, in: text)),
            let fourth = Self.number(of: Self.word(at: 28, in: text))
        else { return nil }
        let high = UInt64(first) << 32 | UInt64(second)
        let low = UInt64(third) << 32 | UInt64(fourth)
        // Check the version (7) and the variant (binary 10) of the UUID.
        guard (high >> 12) & 0xF == 7, low >> 62 == 2 else { return nil }
        self.init(high: high, low: low)
    }

    /// Eight characters as one number. `half` does the same for four.
    private static func word(at offset: Int, in text: UnsafeRawBufferPointer) -> UInt64 {
        text.loadUnaligned(fromByteOffset: offset, as: UInt64.self).bigEndian
    }

    private static func half(at offset: Int, in text: UnsafeRawBufferPointer) -> UInt64 {
        UInt64(text.loadUnaligned(fromByteOffset: offset, as: UInt32.self).bigEndian)
    }

    /// Returns the value of eight hexadecimal digits in either case, or nil for other characters.
    ///
    /// - Parameter characters: the first one is in the most significant byte.
    @inline(__always)
    private static func number(of characters: UInt64) -> UInt32? {
        // Only letters have bit 6 set. Their value is their lowest four bits plus 9.
        let letters = (characters >> 6) & 0x0101_0101_0101_0101
        var digits = (characters & 0x0F0F_0F0F_0F0F_0F0F) &+ letters &* 9
        digits = (digits | digits >> 4) & 0x00FF_00FF_00FF_00FF
        digits = (digits | digits >> 8) & 0x0000_FFFF_0000_FFFF
        let number = UInt32(truncatingIfNeeded: digits | digits >> 16)
        // This validates the input: an invalid character differs from the digit that the resulting
        // number has in its place.
        let lowered = characters | (characters & 0x4040_4040_4040_4040) >> 1
        return HexText.characters(of: number) == lowered ? number : nil
    }

    /// Calls `body` with the id's 36 characters in lower case.
    @inlinable
    public func withText<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        withUnsafeTemporaryAllocation(byteCount: Self.textBytesCount, alignment: 8) { text in
            writeText(into: text)
            return body(UnsafeRawBufferPointer(text))
        }
    }

    @usableFromInline
    func writeText(into text: UnsafeMutableRawBufferPointer) {
        /// Writes the eight characters of the lower half of `word`, four at each offset.
        @inline(__always) func put(_ word: UInt64, at first: Int, and second: Int) {
            let characters = HexText.characters(of: UInt32(truncatingIfNeeded: word))
            let (left, right) = (UInt32(characters >> 32), UInt32(truncatingIfNeeded: characters))
            text.storeBytes(of: left.bigEndian, toByteOffset: first, as: UInt32.self)
            text.storeBytes(of: right.bigEndian, toByteOffset: second, as: UInt32.self)
        }
        put(high >> 32, at: 0, and: 4)
        put(high, at: 9, and: 14)
        put(low >> 32, at: 19, and: 24)
        put(low, at: 28, and: 32)
        for hyphen in 0..<4 { text[8 + 5 * hyphen] = UInt8(ascii: "-") }
    }
}
