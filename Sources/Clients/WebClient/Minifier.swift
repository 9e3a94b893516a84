public import Base

/// Makes scripts and style sheets smaller without changing what they do.
///
/// A node runs it at each start, also in a debug build. It works on bytes to be fast there too.
///
/// It reads tokens and does not parse. It tells a division from a regular expression by the spaces
/// around the slash, so `Tests/Web/test_minifying.py` checks that each served script has the syntax
/// tree of its source. To debug with readable code, run `scripts/test web --sources`.
public enum Minifier {
    /// Removes comments and needless white space, and shortens private class members (`#name`).
    ///
    /// Other names stay, so stack traces still name functions and classes. Each line break that
    /// could end a statement stays too.
    public static func script(_ source: Bytes) -> Bytes {
        var scanner = ScriptScanner(source.array)
        var output: [UInt8] = []
        var shortNames: [[UInt8]: [UInt8]] = [:]
        var previous: ScriptScanner.Kind = .punctuation
        while let token = scanner.next() {
            let text: ArraySlice<UInt8> = scanner.source[token.range]
            // `gap` stands for the white space before the token. Keep it only if the two tokens
            // would otherwise merge, or if it is a line break that may end a statement.
            if let gap = token.gap, let last = output.last {
                let first: UInt8 = scanner.source[token.range.lowerBound]
                let wouldMerge: Bool =
                    (merging.contains(last) && merging.contains(first))
                    || (previous != .punctuation && (token.kind == .word || first == dot))
                let endsLine: Bool =
                    gap == newline && !opening.contains(last) && !closing.contains(first)
                if wouldMerge || endsLine { output.append(gap) }
            }
            if token.kind == .privateName {
                let name: [UInt8] = shortNames[Array(text)] ?? privateName(shortNames.count)
                shortNames[Array(text)] = name
                output += name
            } else {
                output += text
            }
            previous = token.kind
        }
        return Bytes(output)
    }

    /// Removes comments and needless white space. An address in `url()` must be in quotes, or its
    /// `//` would be taken for a comment.
    public static func styleSheet(_ source: Bytes) -> Bytes {
        var scanner = ScriptScanner(source.array)
        var output: [UInt8] = []
        while let token = scanner.nextOfStyleSheet() {
            let first: UInt8 = scanner.source[token.range.lowerBound]
            // The space in `a :hover` has a meaning, and the one after a colon has none.
            if token.gap != nil, let last = output.last, last != colon,
                !separating.contains(last), !separating.contains(first)
            {
                output.append(UInt8(ascii: " "))
            }
            output += scanner.source[token.range]
        }
        return Bytes(output)
    }

    private static let newline = UInt8(ascii: "\n")
    private static let dot = UInt8(ascii: ".")
    private static let colon = UInt8(ascii: ":")
    /// Two of these characters need a space between them. Otherwise they could form another token,
    /// as in `a - -b`, or begin a comment.
    private static let merging = ASCIISet("+-/*<!")
    /// A line break after one of these, or before one of `closing`, is never needed.
    private static let opening = ASCIISet(";,{([")
    private static let closing = ASCIISet("})]")
    /// In a style sheet, these need no space before or after them.
    private static let separating = ASCIISet("{};,")
    private static let letters = Array("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ".utf8)

    /// The short name with this number: `#a`, `#b`, and so on.
    private static func privateName(_ number: Int) -> [UInt8] {
        let (rest, digit) = number.quotientAndRemainder(dividingBy: letters.count)
        return (rest == 0 ? [UInt8(ascii: "#")] : privateName(rest - 1)) + [letters[digit]]
    }
}
