/// Escapes texts from plans, logs and users, so that a terminal, a page or a shell cannot interpret
/// them.
extension String {
    /// At most `limit` scalars, of which none controls a terminal, changes the direction of
    /// writing, or is forbidden in XML.
    public func printable(limit: Int = 400) -> String {
        var result = ""
        for scalar in unicodeScalars.prefix(limit) {
            switch scalar.value {
            case 0..<0x20, 0x7F...0x9F, 0x61C, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069,
                0xFFFE, 0xFFFF:
                result += "\\u{\(String(scalar.value, radix: 16))}"
            default: result.unicodeScalars.append(scalar)
            }
        }
        return unicodeScalars.dropFirst(limit).isEmpty ? result : result + "..."
    }

    /// The text as one word of a shell.
    public var shellWord: String {
        if allSatisfy({ $0.isLetter || $0.isNumber || "/._-".contains($0) }) { return self }
        return "'" + replacing("'", with: "'\\''") + "'"
    }
}
