/// Reads the tokens of JSON5: white space, comments, strings, identifiers. Counts lines.
struct JSON5Scanner {
    private let bytes: [UInt8]
    private var offset = 0
    /// The line of the next byte, counted from 1.
    private(set) var line = 1

    /// - Precondition: `bytes` are valid UTF-8.
    init(_ bytes: [UInt8]) { self.bytes = bytes }

    var isAtEnd: Bool { offset == bytes.count }

    /// The next byte; zero at the end, since no value starts with it.
    var peek: UInt8 { offset < bytes.count ? bytes[offset] : 0 }

    /// Deviates: JSON5 — U+2028 and U+2029 end a line in the standard, but not here, because few
    /// editors break lines there.
    private var isAtLineEnd: Bool { peek == UInt8(ascii: "\n") || peek == UInt8(ascii: "\r") }

    mutating func advance() {
        guard offset < bytes.count else { return }
        if isAtLineEnd, !starts(with: "\r\n") { line += 1 }
        offset += 1
    }

    /// Reads the next byte if it is `character`, and returns whether it was.
    mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard !isAtEnd, Unicode.Scalar(bytes[offset]) == character else { return false }
        advance()
        return true
    }

    func unexpected(_ expected: String) -> JSON5Failure {
        guard !isAtEnd else {
            return JSON5Failure(line: line, message: "the file ends where \(expected) was expected")
        }
        let rest = String(decoding: bytes[offset..<min(offset + 4, bytes.count)], as: UTF8.self)
        let found = rest.first.map { $0.isNewline ? "the end of the line" : "\"\($0)\"" } ?? ""
        return JSON5Failure(line: line, message: "found \(found) where \(expected) was expected")
    }

    // MARK: White space and comments

    mutating func skipSpace() throws(JSON5Failure) {
        while !isAtEnd {
            if starts(with: "//") {
                while !isAtEnd, !isAtLineEnd { offset += 1 }
            } else if starts(with: "/*") {
                try skipBlockComment()
            } else if let length = spaceLength {
                if length == 1 { advance() } else { offset += length }
            } else {
                return
            }
        }
    }

    private mutating func skipBlockComment() throws(JSON5Failure) {
        let start = line
        offset += 2
        while !starts(with: "*/") {
            guard !isAtEnd else {
                throw JSON5Failure(line: start, message: "unterminated comment")
            }
            advance()
        }
        offset += 2
    }

    /// The length of the white space character at this position; nil if there is none.
    private var spaceLength: Int? {
        switch peek {
        case 0x09, 0x0A, 0x0B, 0x0C, 0x0D, 0x20: return 1
        case ..<0x80: return nil
        default: break
        }
        // No-break space, byte order mark, line and paragraph separator.
        for space in ["\u{A0}", "\u{FEFF}", "\u{2028}", "\u{2029}"] where starts(with: space) {
            return space.utf8.count
        }
        return nil
    }

    private func starts(with text: String) -> Bool {
        bytes[offset...].starts(with: text.utf8)
    }

    // MARK: Tokens

    /// A key without quotes, or a word such as `true`; nil if there is none at this position.
    mutating func identifier() throws(JSON5Failure) -> String? {
        let start = offset
        while !isAtEnd, Self.isIdentifier(peek, isFirst: offset == start) { offset += 1 }
        return start == offset ? nil : String(decoding: bytes[start..<offset], as: UTF8.self)
    }

    /// ASCII letters, digits, `$` and `_`, and everything beyond ASCII. This is lenient, since
    /// unknown keys are rejected later.
    private static func isIdentifier(_ byte: UInt8, isFirst: Bool) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "_"), UInt8(ascii: "$"), 0x80...:
            true
        case UInt8(ascii: "0")...UInt8(ascii: "9"): !isFirst
        default: false
        }
    }

    /// All characters that could belong to a number. The caller checks them.
    mutating func numberWord() -> String {
        let start = offset
        while !isAtEnd {
            let isSign = peek == UInt8(ascii: "+") || peek == UInt8(ascii: "-")
            // Setting the bit 0x20 makes an ASCII letter lower case.
            let followsExponent = offset > start && bytes[offset - 1] | 0x20 == UInt8(ascii: "e")
            guard
                Self.isIdentifier(peek, isFirst: false) || peek == UInt8(ascii: ".")
                    || isSign && followsExponent
            else { break }
            offset += 1
        }
        return String(decoding: bytes[start..<offset], as: UTF8.self)
    }

    /// A string in single or double quotes.
    mutating func text() throws(JSON5Failure) -> String {
        let quote = peek
        let start = line
        var text: [UInt8] = []
        advance()
        while peek != quote || isAtEnd {
            guard !isAtEnd, !isAtLineEnd else {
                throw JSON5Failure(line: start, message: "unterminated string")
            }
            if peek == UInt8(ascii: "\\") {
                advance()
                try appendEscape(to: &text)
            } else {
                text.append(peek)
                advance()
            }
        }
        advance()
        return String(decoding: text, as: UTF8.self)
    }

    private mutating func appendEscape(to text: inout [UInt8]) throws(JSON5Failure) {
        let escape = peek
        guard !isAtEnd else { return }
        advance()
        switch escape {
        case UInt8(ascii: "n"): text.append(0x0A)
        case UInt8(ascii: "t"): text.append(0x09)
        case UInt8(ascii: "r"): text.append(0x0D)
        case UInt8(ascii: "b"): text.append(0x08)
        case UInt8(ascii: "f"): text.append(0x0C)
        case UInt8(ascii: "v"): text.append(0x0B)
        case UInt8(ascii: "x"): try appendScalar(digits: 2, to: &text)
        case UInt8(ascii: "u"): try appendScalar(digits: 4, to: &text)
        case UInt8(ascii: "\r"): _ = take("\n")
        case UInt8(ascii: "\n"): break
        case UInt8(ascii: "0")...UInt8(ascii: "9"):
            throw JSON5Failure(line: line, message: "a digit after \"\\\" is not allowed")
        default: text.append(escape)
        }
    }

    /// Source: JSON5 §5.1 — a character beyond U+FFFF is two escapes, a surrogate pair.
    private mutating func appendScalar(digits: Int, to text: inout [UInt8]) throws(JSON5Failure) {
        var value = try codeUnit(digits: digits)
        if (0xD800..<0xDC00).contains(value), starts(with: "\\u") {
            offset += 2
            let low = try codeUnit(digits: 4)
            if (0xDC00..<0xE000).contains(low) {
                value = 0x10000 + ((value & 0x3FF) << 10 | low & 0x3FF)
            }
        }
        guard let scalar = Unicode.Scalar(value) else {
            let word = String(value, radix: 16)
            throw JSON5Failure(line: line, message: "\"\\u\(word)\" is only half of a character")
        }
        text.append(contentsOf: String(scalar).utf8)
    }

    private mutating func codeUnit(digits: Int) throws(JSON5Failure) -> UInt32 {
        let word = String(decoding: bytes[offset...].prefix(digits), as: UTF8.self)
        guard word.utf8.count == digits, word.allSatisfy(\.isHexDigit),
            let value = UInt32(word, radix: 16)
        else { throw JSON5Failure(line: line, message: "\"\\u\(word)\" is not a character") }
        offset += digits
        return value
    }
}
