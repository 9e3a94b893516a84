// Converts the markup within a line to HTML: code, bold text, links and pictures.
extension MarkdownPage {
    mutating func spans(_ text: Text) -> String {
        var rest = text
        var html = ""
        while !rest.isEmpty {
            if let code = rest.take(between: "`", and: "`") {
                html += "<code>\(code.escaped)</code>"
            } else if let bold = rest.take(between: "**", and: "**") {
                html += "<strong>\(spans(bold))</strong>"
            } else if rest.begins("<http"), let url = rest.take(between: "<", and: ">") {
                html += link(url.escaped, to: url)
            } else if let (label, file) = rest.takeLink(opening: "![") {
                html += "<img src=\"\(base)\(file.escaped)\" alt=\"\(label.escaped)\">"
            } else if let (label, target) = rest.takeLink(opening: "[") {
                html += link(spans(label), to: target)
            } else {
                let end = rest.dropFirst().firstIndex(where: Self.mayOpenSpan) ?? rest.endIndex
                html += rest[..<end].escaped
                rest = rest[end...]
            }
        }
        return html
    }

    private static func mayOpenSpan(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "`", "*", "<", "[", "!": true
        default: false
        }
    }

    /// The HTML of a link. A link to another page of the manual loses its `.md`, and is recorded in
    /// the current section for the menu.
    private mutating func link(_ label: String, to target: Text) -> String {
        var fragment = target
        let file = fragment.take { $0 != UInt8(ascii: "#") }.escaped
        guard file.hasSuffix(".md"), !file.contains("/") else {
            return "<a href=\"\(target.escaped)\">\(label)</a>"
        }
        let name = String(file.dropLast(".md".count))
        if let last = sections.indices.last {
            sections[last].pages.append(Link(label: label, target: name))
        }
        return "<a href=\"\(base)\(name)\(fragment.escaped)\">\(label)</a>"
    }
}

extension MarkdownPage.Text {
    func begins(_ text: String) -> Bool { starts(with: text.utf8) }

    var string: String { String(decoding: self, as: UTF8.self) }

    var trimmed: Self {
        var rest = drop { $0 == 0x20 }
        while rest.last == 0x20 { rest = rest.dropLast() }
        return rest
    }

    /// As text or as the value of an attribute in HTML.
    var escaped: String {
        var html: [UInt8] = []
        html.reserveCapacity(count)
        for byte in self {
            switch Unicode.Scalar(byte) {
            case "&": html += "&amp;".utf8
            case "<": html += "&lt;".utf8
            case "\"": html += "&quot;".utf8
            default: html.append(byte)
            }
        }
        return String(decoding: html, as: UTF8.self)
    }

    /// Removes a span from the beginning and returns its content; nil if none begins here.
    mutating func take(between opening: String, and closing: String) -> Self? {
        guard begins(opening) else { return nil }
        let rest = dropFirst(opening.utf8.count)
        guard let end = rest.indices.first(where: { rest[$0...].begins(closing) }) else {
            return nil
        }
        self = rest[end...].dropFirst(closing.utf8.count)
        return rest[..<end]
    }

    fileprivate mutating func takeLink(opening: String) -> (label: Self, target: Self)? {
        var rest = self
        guard let label = rest.take(between: opening, and: "]"),
            let target = rest.take(between: "(", and: ")")
        else { return nil }
        self = rest
        return (label, target)
    }
}
