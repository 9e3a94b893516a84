/// Unicode's normalization form C: the same text has the same bytes, whichever keyboard composed
/// its letters.
///
/// Source: UAX #15.
public enum CanonicalComposition {
    /// Returns `text` in form C. Bytes that are not UTF-8 stay as they are.
    public static func normalize(_ text: Bytes) -> Bytes {
        let isASCII = text.withUnsafeBytes { $0.allSatisfy { $0 < 0x80 } }
        guard !isASCII, let scalars = text.text?.unicodeScalars else { return text }
        var characters: [Unicode.Scalar] = []
        for scalar in scalars { appendDecomposed(scalar, to: &characters) }
        sortMarks(of: &characters)
        var result = String.UnicodeScalarView()
        result.append(contentsOf: composed(characters))
        return Bytes(String(result))
    }

    /// The letter and the marks that a character consists of.
    public static func parts(of scalar: Unicode.Scalar) -> [Unicode.Scalar] {
        var parts: [Unicode.Scalar] = []
        appendDecomposed(scalar, to: &parts)
        return parts
    }

    // MARK: Steps

    private static func appendDecomposed(
        _ scalar: Unicode.Scalar, to characters: inout [Unicode.Scalar]
    ) {
        if let syllable = Hangul(scalar) {
            characters.append(contentsOf: syllable.letters)
        } else if let parts = tables.decompositions[scalar] {
            for part in parts { appendDecomposed(part, to: &characters) }
        } else {
            characters.append(scalar)
        }
    }

    /// Sorts the marks after each letter by their classes. Marks of one class keep their order.
    private static func sortMarks(of characters: inout [Unicode.Scalar]) {
        var start = 0
        while start < characters.count {
            var end = start
            while end < characters.count, markClass(of: characters[end]) > 0 { end += 1 }
            if end - start > 1 {
                let marks = characters[start..<end].enumerated().map { place, scalar in
                    (markClass: markClass(of: scalar), place: place, scalar: scalar)
                }
                let sorted = marks.sorted {
                    ($0.markClass, $0.place) < ($1.markClass, $1.place)
                }
                characters.replaceSubrange(start..<end, with: sorted.map(\.scalar))
            }
            start = end + 1
        }
    }

    /// Joins each letter with the marks and letters after it for which Unicode has a combined
    /// character. A mark is not joined if another mark of the same or a higher class stands in
    /// between.
    private static func composed(_ characters: [Unicode.Scalar]) -> [Unicode.Scalar] {
        var result: [Unicode.Scalar] = []
        var letter: Int?
        var lastClass: UInt8 = 0
        for scalar in characters {
            let own = markClass(of: scalar)
            if let letter, letter == result.count - 1 || (lastClass > 0 && lastClass < own),
                let whole = composite(result[letter], scalar)
            {
                result[letter] = whole
                continue
            }
            if own == 0 { letter = result.count }
            lastClass = own
            result.append(scalar)
        }
        return result
    }

    private static func composite(
        _ first: Unicode.Scalar, _ second: Unicode.Scalar
    ) -> Unicode.Scalar? {
        Hangul.composite(first, second) ?? tables.composites[Pair(first: first, second: second)]
    }

    /// Unicode's canonical combining class, which is 0 for letters.
    private static func markClass(of scalar: Unicode.Scalar) -> UInt8 {
        scalar.properties.canonicalCombiningClass.rawValue
    }

    // MARK: Tables

    private struct Pair: Hashable {
        let first: Unicode.Scalar
        let second: Unicode.Scalar
    }

    private struct Tables: Sendable {
        var decompositions: [Unicode.Scalar: [Unicode.Scalar]] = [:]
        var composites: [Pair: Unicode.Scalar] = [:]
    }

    private static let tables: Tables = {
        var tables = Tables()
        for row in rows(of: CanonicalMappings.pairs) {
            for place in stride(from: 1, to: row.count, by: 2) {
                let pair = Pair(first: row[place], second: row[0])
                tables.composites[pair] = row[place + 1]
                tables.decompositions[row[place + 1]] = [pair.first, pair.second]
            }
        }
        for row in rows(of: CanonicalMappings.singletons) {
            for (offset, replacement) in row.dropFirst().enumerated() {
                guard let scalar = Unicode.Scalar(row[0].value + UInt32(offset)) else { continue }
                tables.decompositions[scalar] = [replacement]
            }
        }
        for row in rows(of: CanonicalMappings.exclusions) {
            tables.decompositions[row[0]] = Array(row.dropFirst())
        }
        return tables
    }()

    private static func rows(of text: String) -> [[Unicode.Scalar]] {
        text.split(separator: "\n").map { row in
            row.split(separator: " ").compactMap { UInt32($0, radix: 16) }
                .compactMap(Unicode.Scalar.init)
        }
    }
}

/// A Korean syllable. There are too many for a table, but their numbers follow from their letters.
private struct Hangul {
    /// The code points of the first syllable, the first leading consonant and the first vowel.
    private static let first: UInt32 = 0xAC00
    private static let leading: UInt32 = 0x1100
    private static let vowel: UInt32 = 0x1161
    /// One before the first trailing letter: 0 stands for none.
    private static let trailing: UInt32 = 0x11A7
    private static let leadingCount: UInt32 = 19
    private static let vowelCount: UInt32 = 21
    private static let trailingCount: UInt32 = 28

    private let index: UInt32

    /// Nil for everything else.
    init?(_ scalar: Unicode.Scalar) {
        let count = Self.leadingCount * Self.vowelCount * Self.trailingCount
        guard scalar.value >= Self.first, scalar.value < Self.first + count else { return nil }
        index = scalar.value - Self.first
    }

    var letters: [Unicode.Scalar] {
        let (block, last) = index.quotientAndRemainder(dividingBy: Self.trailingCount)
        let (lead, vowel) = block.quotientAndRemainder(dividingBy: Self.vowelCount)
        let numbers =
            [Self.leading + lead, Self.vowel + vowel] + (last > 0 ? [Self.trailing + last] : [])
        return numbers.compactMap(Unicode.Scalar.init)
    }

    static func composite(
        _ first: Unicode.Scalar, _ second: Unicode.Scalar
    ) -> Unicode.Scalar? {
        if (leading..<leading + leadingCount).contains(first.value),
            (vowel..<vowel + vowelCount).contains(second.value)
        {
            let block = (first.value - leading) * vowelCount + second.value - vowel
            return Unicode.Scalar(Self.first + block * trailingCount)
        }
        // A syllable without a trailing letter takes one.
        guard let syllable = Hangul(first), syllable.index.isMultiple(of: trailingCount),
            (trailing + 1..<trailing + trailingCount).contains(second.value)
        else { return nil }
        return Unicode.Scalar(first.value + second.value - trailing)
    }
}
