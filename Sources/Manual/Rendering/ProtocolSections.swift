/// What `calls.md` says about each HTTP call, for the OpenAPI description.
public enum ProtocolSections {
    /// For each endpoint, the `##` heading under which it stands, and the Markdown of its section.
    public static func ofCalls() -> [String: (topic: String, text: String)] {
        var lines = ManualPages.source(of: "calls")
            .split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)[...]
        var sections: [String: (topic: String, text: String)] = [:]
        var topic = ""
        while var line = lines.popFirst() {
            if line.begins("## ") { topic = line.dropFirst(3).string }
            guard let endpoint = line.take(between: "### `", and: "`") else { continue }
            let text = lines.take { !$0.begins("#") }.drop { $0.isEmpty }.map(withLinksFromRoot)
            sections[endpoint.string] = (topic, text.joined(separator: "\n"))
        }
        return sections
    }

    /// Rewrites the links of a line. `/openapi.json` is not below `/docs`, so they need that
    /// prefix.
    private static func withLinksFromRoot(_ line: MarkdownPage.Text) -> String {
        var rest = line
        var text = ""
        while !rest.isEmpty {
            text += rest.take { $0 != UInt8(ascii: "]") }.string
            guard !rest.begins("](http"), var target = rest.take(between: "](", and: ")") else {
                if rest.popFirst() != nil { text += "]" }
                continue
            }
            let page = target.take { $0 != UInt8(ascii: "#") }.dropLast(".md".count)
            text += "](docs/\(page.isEmpty ? "calls" : page.string)\(target.string))"
        }
        return text
    }
}
