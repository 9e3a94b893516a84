extension String {
    /// The text for a terminal: each control character, except line feeds and tabs, becomes an
    /// escape such as `\u001b`. JSON has the same escapes, so a JSON text keeps its meaning.
    public var escapingControls: String {
        func needsEscape(_ scalar: Unicode.Scalar) -> Bool {
            scalar.isTerminalControl && scalar != "\n" && scalar != "\t"
        }
        guard unicodeScalars.contains(where: needsEscape) else { return self }
        var result = ""
        for scalar in unicodeScalars {
            if needsEscape(scalar) {
                let digits = String(scalar.value, radix: 16)
                result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
            } else {
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }
}

extension Unicode.Scalar {
    /// Whether it is a control character, separates lines, or changes the direction of writing.
    public var isTerminalControl: Bool {
        switch value {
        case 0..<0x20, 0x7F...0x9F, 0x61C, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069: true
        default: false
        }
    }
}
