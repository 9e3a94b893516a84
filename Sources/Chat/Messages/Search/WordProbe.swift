internal import MessageWire

/// Quickly rules out texts that cannot contain a word, without removing their case and accents
/// first. It uses SIMD to look for three letters of the word at sixteen offsets at once.
struct WordProbe {
    private typealias Lanes = SIMD16<UInt8>

    /// The first 16 bytes of the word, without case and accents.
    private var letters = Lanes()
    /// The index of the last byte in `letters` that is used.
    private let reach: Int

    /// - Precondition: `word` is not empty.
    init(_ word: ArraySlice<UInt8>) {
        reach = min(word.count, Lanes.scalarCount) - 1
        for place in 0...reach { letters[place] = word[word.startIndex + place] }
    }

    /// Whether an entry may have the word. `content` is its encoding in memory.
    @inline(__always)
    func mayMatch(entry content: UnsafeRawBufferPointer) -> Bool {
        guard let text = ChatEntry.text(in: content) else { return false }
        // Names of files are searched too. They are in a JSON object after the text.
        return mayMatch(text)
            || ChatEntry.plainMessage(in: content) == nil
                && content[(ChatEntry.textOffset + text.count)...].contains(UInt8(ascii: "{"))
    }

    /// False only if the text is all ASCII and lacks the letters.
    @inline(__always)
    func mayMatch(_ text: UnsafeRawBufferPointer) -> Bool {
        let (width, middle) = (Lanes.scalarCount, reach / 2)
        let lastStart = text.count &- reach &- width
        guard lastStart >= 0 else { return mayMatch(text, at: 0..<max(0, text.count - reach)) }
        func lanes(at offset: Int) -> Lanes {
            text.loadUnaligned(fromByteOffset: offset, as: Lanes.self)
        }
        // The first, the middle and the last letter.
        let (one, two, three) = (letters[0], letters[middle], letters[reach])
        var next = 0
        while next < lastStart &+ width {
            let start = min(next, lastStart)
            let (front, back) = (lanes(at: start), lanes(at: start &+ reach))
            // Setting the bit 0x20 turns an ASCII letter into lower case.
            let ends: Lanes = ((front | 0x20) ^ one) | ((back | 0x20) ^ three)
            let difference: Lanes = ends | ((lanes(at: start &+ middle) | 0x20) ^ two)
            // The highest bit marks a difference of zero, or a byte outside ASCII.
            let marks: Lanes = ((difference &- 1) & ~difference) | front | back
            let words = unsafeBitCast(marks & 0x80, to: SIMD2<UInt64>.self)
            if words.x | words.y != 0, mayMatch(text, at: start..<start &+ width) { return true }
            next &+= width
        }
        return false
    }

    /// Like `mayMatch(_:)`, but byte by byte, and only for a word that begins at one of `starts`.
    @inline(never)
    private func mayMatch(_ text: UnsafeRawBufferPointer, at starts: Range<Int>) -> Bool {
        text[starts.lowerBound..<min(starts.upperBound + reach, text.count)].contains { $0 >= 0x80 }
            || starts.contains { start in
                (0...reach).allSatisfy { text[start + $0] | 0x20 == letters[$0] }
            }
    }
}
