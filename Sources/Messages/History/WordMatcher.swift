internal import Base

/// Tells whether a text contains all words of a search, in time that is linear in the text.
///
/// Source: Knuth, Morris and Pratt, "Fast pattern matching in strings", 1977.
struct WordMatcher {
    private struct Word {
        let bytes: [UInt8]
        /// How many bytes still match when the one after each position does not.
        private var fallback = [0]

        init(_ bytes: [UInt8]) {
            self.bytes = bytes
            for byte in bytes.dropFirst() {
                fallback.append(step(from: fallback[fallback.count - 1], by: byte))
            }
        }

        func occurs(in text: ArraySlice<UInt8>) -> Bool {
            var matched = 0
            for byte in text {
                matched = step(from: matched, by: byte)
                if matched == bytes.count { return true }
            }
            return false
        }

        private func step(from matched: Int, by byte: UInt8) -> Int {
            var matched = matched
            while matched > 0, bytes[matched] != byte { matched = fallback[matched - 1] }
            return bytes[matched] == byte ? matched + 1 : 0
        }
    }

    private var words: [Word] = []
    private var folded = FoldedText()

    /// Nil without words, or with too many.
    init?(_ search: Bytes) {
        guard search.count <= Search.bytesMaximum, let text = search.text else { return nil }
        for word in text.split(whereSeparator: \.isWhitespace) {
            Bytes(String(word)).withUnsafeBytes { folded.replace(with: $0) }
            if folded.bytes.count > 1 { words.append(Word(Array(folded.bytes))) }
        }
        guard (1...Search.wordsMaximum).contains(words.count) else { return nil }
    }

    mutating func matches(_ text: UnsafeRawBufferPointer) -> Bool {
        folded.replace(with: text)
        return words.allSatisfy { $0.occurs(in: folded.bytes) }
    }
}
