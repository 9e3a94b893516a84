internal import Base
internal import ChatTypes
internal import MessageWire

/// Tells whether a text contains all words of a search, in time that is linear in the text.
/// The last word may be the beginning of a longer one.
///
/// Source: Knuth, Morris and Pratt, "Fast pattern matching in strings", 1977.
struct WordMatcher {
    private struct Word {
        let bytes: [UInt8]
        /// The failure table: for each position, how many bytes still match if the next byte does
        /// not.
        private var fallback: [Int]

        init(_ bytes: [UInt8]) {
            self.bytes = bytes
            fallback = [Int](repeating: 0, count: bytes.count)
            for place in bytes.indices.dropFirst() {
                fallback[place] = step(from: fallback[place - 1], by: bytes[place])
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

    /// The most keys that are looked up in an index. More would take longer, and hardly narrow the
    /// search.
    private static let keysMaximum = 16

    private let words: [Word]
    /// A buffer for the text without case and accents. It has a space after each word.
    private var folded: FoldedText
    /// For each word, the range of keys under which a search index stores it. A text can match only
    /// if the index has it under a key from each range.
    let keys: [ClosedRange<IndexKey>]
    /// A quick test for the longest word, which every matching text contains.
    let probe: WordProbe

    /// Nil if the search has no words, or too many.
    init?(_ search: Bytes) {
        guard search.count <= Search.bytesMaximum, let text = search.text else { return nil }
        var (parts, folded) = ([[UInt8]](), FoldedText())
        // Most searches are one word of ASCII, for which Unicode's tables are not needed.
        let isOneWord = search.withUnsafeBytes { $0.allSatisfy { $0 > 0x20 && $0 < 0x80 } }
        let given = isOneWord ? [search] : text.split { $0.isWhitespace }.map { Bytes(String($0)) }
        for word in given {
            word.withUnsafeBytes { folded.replace(with: $0) }
            // If folding leaves nothing of the word, the result is a single space.
            if folded.bytes.count > 1 { parts.append(Array(folded.bytes)) }
        }
        guard (1...Search.wordsMaximum).contains(parts.count) else { return nil }
        let all = (parts.count == 1 ? parts[0] : parts.flatMap { $0 })[...]
        // Without its closing space, the last word also matches longer ones.
        parts[parts.count - 1].removeLast()
        var keys: [ClosedRange<IndexKey>] = []
        WordIndexer.forEachWord(in: all) { beginning in
            // Only the last word may be a prefix. So the previous word's range shrinks to its own
            // key.
            if let whole = keys.popLast()?.lowerBound, keys.count < Self.keysMaximum - 1 {
                keys.append(whole...whole)
            }
            keys.append(beginning)
        }
        (words, self.keys, self.folded) = (parts.map(Word.init), keys, folded)
        let longest = all.split(separator: FoldedText.space).max { $0.count < $1.count } ?? []
        probe = WordProbe(longest)
    }

    mutating func matches(_ text: UnsafeRawBufferPointer) -> Bool {
        guard probe.mayMatch(text) else { return false }
        folded.replace(with: text)
        return words.allSatisfy { $0.occurs(in: folded.bytes) }
    }
}
