internal import Base
internal import ChatTypes

/// Matches a search text against the names of accounts, ignoring case and accents. Only queries may
/// use this: Unicode's tables differ between toolchains, so replicas could disagree.
///
/// Each word of the text must begin a word of the name or the display name, in any order. As in the
/// search of messages, what is typed without a space stays together, such as "anna-le" or two
/// Chinese characters.
struct NameWords {
    /// A search has a budget of steps. Folding (removing case and accents) or comparing this many
    /// bytes of ASCII counts as one step.
    static let stepBytes = 64

    /// The words of the search text. `FoldedText` puts a space around each word. Only the leading
    /// one is kept, so that "ann" matches "Anna" but not "Joanna".
    private var words: [[UInt8]] = []
    private var foldedName = FoldedText()
    private var foldedDisplayName = FoldedText()

    init(_ text: String) {
        var folded = FoldedText()
        for part in text.split(whereSeparator: \.isWhitespace) {
            Bytes(String(part)).withUnsafeBytes { folded.replace(with: $0) }
            let word = Array(folded.bytes.dropLast())
            if !word.isEmpty, !words.contains(word) { words.append(word) }
        }
    }

    /// The ranges to search in `NameIndex`, the index of words in names, for accounts that may
    /// match.
    var indexRanges: [ClosedRange<NameIndex.Row>] {
        NameIndex.ranges(of: words.flatMap { $0 } + [FoldedText.space])
    }

    /// - Parameter steps: rises by the work that was done, by 1 for two short names in ASCII.
    mutating func matches(name: String, displayName: String, steps: inout Int) -> Bool {
        var bytesCount = Self.fold(name, into: &foldedName)
        bytesCount += Self.fold(displayName, into: &foldedDisplayName)
        let isMatch = words.allSatisfy { word in
            Self.finds(word, in: foldedDisplayName.bytes, counting: &bytesCount)
                || Self.finds(word, in: foldedName.bytes, counting: &bytesCount)
        }
        steps += 1 + bytesCount / Self.stepBytes
        return isMatch && !words.isEmpty
    }

    /// Removes case and accents. Returns the cost in bytes of ASCII; other text takes much longer
    /// to fold, and counts 32 times.
    static func fold(_ text: String, into folded: inout FoldedText) -> Int {
        var text = text
        return text.withUTF8 { bytes in
            folded.replace(with: UnsafeRawBufferPointer(bytes))
            return bytes.allSatisfy { $0 < 0x80 } ? bytes.count : 32 * bytes.count
        }
    }

    private static func finds(
        _ word: [UInt8], in text: ArraySlice<UInt8>, counting compared: inout Int
    ) -> Bool {
        for start in text.indices.dropLast(word.count - 1) {
            var count = 0
            while count < word.count, text[start + count] == word[count] { count += 1 }
            compared += 1 + count
            if count == word.count { return true }
        }
        return false
    }
}
