import Base

/// A text in the form in which the searches for messages and for users compare it: its words
/// without case and accents, each between single spaces.
///
/// A symbol, and a character of a script that does not separate words, counts as a word. So any
/// part of such a text can be found. Only queries and each node's own indexes may use this type. A
/// state machine must not use it when it applies a command, because Unicode's tables differ between
/// toolchains. After changing the folding, raise the version number `WordIndexer.rules`, so that
/// old indexes are not used.
public struct FoldedText: Sendable {
    public static let space = UInt8(ascii: " ")

    /// The buffer is longer than the text, and is reused for the next text.
    private var buffer: [UInt8] = []
    private var count = 0

    public init() {}

    public var bytes: ArraySlice<UInt8> { buffer[..<count] }

    public mutating func replace(with text: UnsafeRawBufferPointer) {
        // No character becomes more than five times as long.
        if buffer.count < 5 * text.count + 2 {
            buffer = Array(repeating: Self.space, count: 10 * text.count + 2)
        }
        count = buffer.withUnsafeMutableBufferPointer { output in
            // The first byte stays the space with which the buffer was filled.
            var end = 1
            func append(_ byte: UInt8) {
                guard end < output.count, byte != Self.space || output[end - 1] != Self.space else {
                    return
                }
                output[end] = byte
                end += 1
            }
            if text.allSatisfy({ $0 < 0x80 }) {
                for byte in text { append(Self.folded(ascii: byte)) }
            } else {
                var isInSyllable = false
                for scalar in String(decoding: text, as: UTF8.self).unicodeScalars {
                    let isKorean = Self.isKorean(scalar)
                    if isKorean != isInSyllable { append(Self.space) }
                    isInSyllable = isKorean
                    Self.fold(scalar, append)
                }
            }
            append(Self.space)
            return end
        }
    }

    /// Whether the character is a Korean letter or syllable. Each syllable counts as one word of
    /// two or three letters, whether it is written as one character or as its letters.
    private static func isKorean(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0x1100...0x11FF, 0x3131...0x318E, 0xAC00...0xD7A3, 0xFFA0...0xFFDC: true
        default: false
        }
    }

    private static func folded(ascii byte: UInt8) -> UInt8 {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"): byte
        case UInt8(ascii: "A")...UInt8(ascii: "Z"): byte | 0x20
        default: space
        }
    }

    private static func fold(_ scalar: Unicode.Scalar, _ append: (UInt8) -> Void) {
        switch scalar.value {
        case ..<0x80: append(folded(ascii: UInt8(scalar.value)))
        case ..<tableEnd: table[Int(scalar.value)].forEach(append)
        // The wide forms of ASCII.
        case 0xFF01...0xFF5E: append(folded(ascii: UInt8(scalar.value - 0xFEE0)))
        // A Korean syllable is decomposed into its letters.
        case 0xAC00...0xD7A3:
            for part in CanonicalComposition.parts(of: scalar) { fold(part, append) }
        // Chinese characters and emoji have neither case nor accents.
        case 0x3400...0x9FFF, 0x1F300...0x3FFFF:
            append(space)
            scalar.utf8.forEach(append)
            append(space)
        default: replacement(of: scalar).forEach(append)
        }
    }

    /// The table of replacements ends here. It covers the alphabets and the Japanese syllables.
    private static let tableEnd: UInt32 = 0x3100
    private static let table: [[UInt8]] = (0..<tableEnd).compactMap(Unicode.Scalar.init).map(
        replacement)

    private static func replacement(of scalar: Unicode.Scalar) -> [UInt8] {
        CompatibilityForms.plain(scalar).flatMap { withoutCase($0).unicodeScalars }
            .flatMap(CanonicalComposition.parts).flatMap { spelling(of: $0).utf8 }
    }

    /// Goes through upper case, so that both forms of sigma become the same, and "ß" becomes "ss".
    private static func withoutCase(_ scalar: Unicode.Scalar) -> String {
        scalar.properties.isCased
            ? String(scalar).lowercased().uppercased().lowercased() : String(scalar)
    }

    /// The folded form of one character of a decomposed text. It is empty if the character is
    /// ignored, and has spaces where a word ends.
    private static func spelling(of part: Unicode.Scalar) -> String {
        switch (part.properties.generalCategory, part.value) {
        // A space without a width still separates words.
        case (_, 0x200B): " "
        // Accents, the vowel points of Hebrew and Arabic, and invisible characters.
        case (.nonspacingMark, ..<0x700), (.nonspacingMark, 0xFE00...0xFE0F), (.format, _): ""
        // Unicode does not decompose letters with a stroke, so they are listed here.
        case (_, 0xF8): "o"
        case (_, 0x111): "d"
        case (_, 0x142): "l"
        // Arabic's stroke that stretches a word, and the kaf and yeh of Persian keyboards.
        case (_, 0x640): ""
        case (_, 0x6A9): "\u{643}"
        case (_, 0x649), (_, 0x6CC): "\u{64A}"
        // The consonants that begin a Korean syllable.
        case (_, 0x1100...0x115F): " " + String(part)
        // Symbols, and scripts without spaces: Thai, Lao, Tibetan, Burmese, Khmer, Japanese.
        // Chinese characters get here only as the plain forms of others, such as radicals.
        case (.otherSymbol, _), (_, 0xE00...0x109F), (_, 0x1780...0x17FF), (_, 0x3040...0x9FFF):
            " " + String(part) + " "
        case (.decimalNumber, _): String(Int(part.properties.numericValue ?? 0))
        case (.nonspacingMark, _), (.spacingMark, _): String(part)
        default: part.properties.isAlphabetic ? String(part) : " "
        }
    }
}
