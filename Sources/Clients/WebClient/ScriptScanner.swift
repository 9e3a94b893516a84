/// Divides JavaScript into tokens, as far as ``Minifier`` needs to tell code from literals.
///
/// Only a parser could always tell a division from a regular expression. After a word or a closing
/// bracket, the scanner goes by the spaces: a slash with a space before it and none after it begins
/// a regular expression, as in `if (a) /b/`. `a / b` and `a/b` are divisions.
struct ScriptScanner {
    enum Kind {
        /// A name, a keyword or digits.
        case word
        /// The name of a class's private member, such as `#socket`.
        case privateName
        /// A string, a regular expression, or the last text of a template.
        case literal
        /// One character, or the text of a template through its next `${`.
        case punctuation
    }

    struct Token {
        let kind: Kind
        let range: Range<Int>
        /// A line break or a space, which stands for the white space and comments before the token.
        let gap: UInt8?
    }

    private static let wordBytes = ASCIISet(
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_$")
    private static let blanks = ASCIISet(" \t\r\n")
    private static let closingBrackets = ASCIISet(")]}")

    let source: [UInt8]
    private var position = 0
    private var previous: Token?
    /// For each open brace, whether it is the `${` of a template, whose text goes on after the `}`.
    private var braces: [Bool] = []

    init(_ source: [UInt8]) {
        self.source = source
    }

    mutating func next() -> Token? {
        let gap = skipGap()
        guard position < source.count else { return nil }
        let start = position
        let kind = skipToken(after: gap)
        previous = Token(kind: kind, range: start..<position, gap: gap)
        return previous
    }

    /// CSS has the same strings and block comments, but no regular expressions.
    mutating func nextOfStyleSheet() -> Token? {
        let gap = skipGap()
        guard position < source.count else { return nil }
        let start = position
        guard peek() == "/" else {
            let kind = skipToken(after: gap)
            return Token(kind: kind, range: start..<position, gap: gap)
        }
        position += 1
        return Token(kind: .punctuation, range: start..<position, gap: gap)
    }

    private func peek(_ offset: Int = 0) -> Unicode.Scalar {
        Unicode.Scalar(position + offset < source.count ? source[position + offset] : 0)
    }

    private mutating func skipGap() -> UInt8? {
        let start = position
        var hasBreak = false
        var isInBlock = false
        while position < source.count {
            if Self.blanks.contains(source[position]) {
                hasBreak = hasBreak || peek() == "\n"
                position += 1
            } else if isInBlock {
                isInBlock = peek() != "*" || peek(1) != "/"
                position += isInBlock ? 1 : 2
            } else if peek() == "/", peek(1) == "*" {
                isInBlock = true
                position += 2
            } else if peek() == "/", peek(1) == "/" {
                while position < source.count, peek() != "\n" { position += 1 }
            } else {
                break
            }
        }
        return position == start ? nil : UInt8(ascii: hasBreak ? "\n" : " ")
    }

    private mutating func skipToken(after gap: UInt8?) -> Kind {
        if skipWord() { return .word }
        let first = peek()
        position += 1
        switch first {
        case "#": return skipWord() ? .privateName : .punctuation
        case "\"", "'", "`": return skipLiteral(through: first)
        case "/" where !isDivision(after: gap): return skipLiteral(through: first)
        case "{": braces.append(false)
        case "}": if braces.popLast() == true { return skipLiteral(through: "`") }
        default: break
        }
        return .punctuation
    }

    private mutating func skipWord() -> Bool {
        let start = position
        while position < source.count,
            source[position] > 127 || Self.wordBytes.contains(source[position])
        {
            position += 1
        }
        return position > start
    }

    /// Skips to the closing `end`. In a regular expression, a slash in a character class such as
    /// `[/]` does not close. In a template, it stops early after a `${`.
    private mutating func skipLiteral(through end: Unicode.Scalar) -> Kind {
        var isInClass = false
        while position < source.count {
            let character = peek()
            position = min(position + (character == "\\" ? 2 : 1), source.count)
            if character == end, !isInClass { break }
            if end == "/", character == "[" || character == "]" { isInClass = character == "[" }
            if end == "`", character == "$", peek() == "{" {
                position += 1
                braces.append(true)
                return .punctuation
            }
        }
        return .literal
    }

    /// Whether the slash that was just read is a division, and not a regular expression.
    private func isDivision(after gap: UInt8?) -> Bool {
        guard let previous else { return false }
        let ending = String(decoding: source[..<previous.range.upperBound].suffix(2), as: UTF8.self)
        let followsValue: Bool =
            previous.kind == .punctuation
            ? Self.closingBrackets.contains(source[previous.range.upperBound - 1])
                || ending == "++" || ending == "--"
            : !source[previous.range].elementsEqual("return".utf8)
        // `/=` after a value is the operator that divides and assigns.
        return followsValue && (gap == nil || peek() == " " || peek() == "\n" || peek() == "=")
    }
}

/// A set of ASCII characters. It is a table of all bytes, which in a debug build is faster than a
/// `Set`.
struct ASCIISet {
    private let isMember: [Bool]

    init(_ members: String) {
        isMember = (UInt8.min...UInt8.max).map(members.utf8.contains)
    }

    func contains(_ byte: UInt8) -> Bool {
        isMember[Int(byte)]
    }
}
