// These rules depend on the version of Unicode, so a state machine must not use them in `apply`.
extension String {
    /// Whether the text shows nothing. It then has only spaces, controls, combining marks,
    /// default-ignorable characters and the empty Braille pattern.
    public var isBlank: Bool {
        unicodeScalars.allSatisfy { scalar in
            let properties = scalar.properties
            return switch properties.generalCategory {
            case .control, .nonspacingMark, .spacingMark, .enclosingMark: true
            default:
                properties.isWhitespace || properties.isDefaultIgnorableCodePoint
                    || scalar == "\u{2800}"
            }
        }
    }

    /// The text as a display name or a title: empty if it is blank, and with a space for each
    /// control. The result is never longer than the text. Zero-width joiners stay, because Persian
    /// and emoji need them.
    public var asShownName: String {
        guard !isBlank else { return "" }
        let scalars = unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
        return String(UnicodeScalarView(scalars))
    }
}
