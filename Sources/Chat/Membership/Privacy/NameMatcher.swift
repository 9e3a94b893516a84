internal import Base
internal import ChatTypes

/// What somebody has typed of a name, without case and accents. Only queries use this, because
/// Unicode's tables differ between toolchains.
protocol NameMatcher {
    init(_ text: String)
    /// What to ask `NameIndex`; nil if that folds names in another way.
    var indexRanges: [ClosedRange<NameIndex.Row>]? { get }
    /// - Parameter steps: rises by the work that was done, by 1 for two short names in ASCII.
    mutating func matches(name: String, displayName: String, steps: inout Int) -> Bool
}

/// Each word of the text begins a word of either name, in any order. As in the search of messages,
/// what is typed without a space stays together, such as "anna-le" or two Chinese characters.
struct NameWords: NameMatcher {
    /// So many bytes of ASCII are folded or compared in one step.
    static let stepBytes = 64

    /// Each begins with a space, so it fits only the start of a word.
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

    var indexRanges: [ClosedRange<NameIndex.Row>]? {
        NameIndex.ranges(of: words.flatMap { $0 } + [FoldedText.space])
    }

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

    /// Returns the work in bytes of ASCII. Other text takes much longer to fold.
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

/// The rule of format 3: the whole text begins a name, or a word of it. Nodes of the previous
/// release answer the same query, so the result must not depend on which node leads.
struct NameStart: NameMatcher {
    /// What a name counts that is not plain ASCII.
    private static let foldingSteps = 32

    private let bytes: [UInt8]

    init(_ text: String) { bytes = Self.folded(text) }

    var indexRanges: [ClosedRange<NameIndex.Row>]? { nil }

    func matches(name: String, displayName: String, steps: inout Int) -> Bool {
        steps += displayName.utf8.allSatisfy { $0 < 0x80 } ? 1 : Self.foldingSteps
        return begins(name) || begins(displayName)
    }

    /// Whether the name, or one of its words, begins with it.
    private func begins(_ name: String) -> Bool {
        guard name.utf8.allSatisfy({ $0 < 0x80 }) else { return begins(bytes: Self.folded(name)) }
        return begins(bytes: name.utf8)
    }

    private func begins(bytes name: some Collection<UInt8>) -> Bool {
        var rest = name[...]
        while !rest.starts(with: bytes, by: { Self.lowercased($0) == $1 }) {
            guard let space = rest.firstIndex(of: UInt8(ascii: " ")) else { return false }
            rest = rest[rest.index(after: space)...]
        }
        return !bytes.isEmpty
    }

    private static func lowercased(_ byte: UInt8) -> UInt8 {
        byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte
    }

    private static func folded(_ text: String) -> [UInt8] {
        // Accents and the vowel points of Hebrew and Arabic are the marks below U+0700.
        text.uppercased().unicodeScalars.flatMap(CanonicalComposition.parts)
            .filter { $0.value >= 0x700 || $0.properties.generalCategory != .nonspacingMark }
            .flatMap(\.utf8).map(lowercased)
    }
}
