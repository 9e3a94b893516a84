/// An e-mail address that can stand in a header or a command of SMTP as it is.
///
/// It has one `@` between two texts, and no space, control character or any of `<>()[],;:\"`. So it
/// cannot end a line or name a second recipient. Letters of all scripts are allowed (RFC 6531).
public struct EmailAddress: Hashable, Sendable {
    /// RFC 5321 §4.5.3.1.3, without the angle brackets.
    public static let bytesMaximum = 254
    /// The error message for an invalid address. It follows the field's name.
    public static let rule =
        #"must have one @ between two texts, and no space, control character or any of <>()[],;:\""#

    /// As it was entered. Mail goes to this spelling.
    public let text: String

    public init?(_ text: String) {
        let (bytes, at) = (text.utf8, UInt8(ascii: "@"))
        guard bytes.count <= Self.bytesMaximum, bytes.count(where: { $0 == at }) == 1,
            bytes.first != at, bytes.last != at, !Self.hasControlCharacter(text),
            !text.unicodeScalars.contains(where: Self.isSeparator)
        else { return nil }
        self.text = text
    }

    /// The bytes by which addresses are compared: ASCII letters in lower case, all else unchanged.
    /// If other letters were changed to lower case too, a look-alike address could pass for
    /// somebody else's.
    public var comparedBytes: [UInt8] {
        text.utf8.map { (0x41...0x5A).contains($0) ? $0 | 0x20 : $0 }
    }

    // State machines use the two checks below, so these list their characters and do not depend on
    // the version of Unicode.

    /// Includes Unicode's line and paragraph separators, and its controls of the writing direction.
    public static func hasControlCharacter(_ text: String) -> Bool {
        text.unicodeScalars.contains {
            switch $0.value {
            case 0..<0x20, 0x7F...0x9F, 0x2028...0x202E, 0x2066...0x2069: true
            default: false
            }
        }
    }

    private static func isSeparator(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar {
        case "<", ">", "(", ")", "[", "]", ",", ";", ":", "\\", "\"": true
        case " ", "\u{A0}", "\u{1680}", "\u{2000}"..."\u{200B}": true
        case "\u{202F}", "\u{205F}", "\u{3000}", "\u{FEFF}": true
        default: false
        }
    }
}
