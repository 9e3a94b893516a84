extension String {
    /// The cells of a row of CSV (RFC 4180), without the spaces around them. Nil while a quote is
    /// open. A cell such as `"Big" Ida` keeps its quotes, since they enclose only a part of it.
    func cells(separatedBy separator: Unicode.Scalar) -> [String]? {
        var (cells, rest) = ([String](), unicodeScalars[...])
        repeat {
            rest = rest.drop { $0 != separator && $0.properties.isWhitespace }
            var quoted: String?
            if rest.first == "\"" {
                guard let text = Self.takeQuoted(from: &rest) else { return nil }
                quoted = text
            }
            let end = rest.firstIndex(of: separator) ?? rest.endIndex
            let plain = String(rest[..<end])
            let cell = quoted.map { plain.trimmed.isEmpty ? $0 : "\"\($0)\"\(plain)" } ?? plain
            cells.append(cell.trimmed)
            rest = rest[end...]
        } while rest.popFirst() != nil
        return cells
    }

    private static func takeQuoted(from rest: inout Substring.UnicodeScalarView) -> String? {
        var text = ""
        rest = rest.dropFirst()
        while let next = rest.popFirst() {
            if next == "\"" {
                guard rest.first == "\"" else { return text }
                rest = rest.dropFirst()
            }
            text.unicodeScalars.append(next)
        }
        return nil
    }
}
