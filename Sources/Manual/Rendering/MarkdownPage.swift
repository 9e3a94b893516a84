/// The Markdown of the manual as HTML: headings, paragraphs, lists, tables, code, links, pictures
/// and bold text. All other markup and HTML stays text.
public struct MarkdownPage {
    typealias Text = ArraySlice<UInt8>

    struct Link {
        /// The link's text, as HTML.
        let label: String
        let target: String
    }

    struct Section {
        /// A heading of the second level, followed by the lower ones in its section.
        var headings: [Link] = []
        /// The links from this section to other pages of the manual.
        var pages: [Link] = []
    }

    public private(set) var html = ""
    private(set) var title = ""
    var sections: [Section] = []
    let base: String

    /// - Parameter base: the prefix of links to other pages. A link to `NAME.md` becomes `base`
    ///   followed by `NAME`.
    public init(_ source: [UInt8], base: String = "") {
        self.base = base
        let lines = source.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        html = blocks(lines[...])
    }

    private enum LineKind: Equatable {
        case blank, fence, indented, row, prose
        case heading(level: Int)
        /// `list` is the HTML tag of the item's list: `ul` or `ol`.
        case item(list: String)

        init(_ line: Text) {
            let hashes = line.prefix { $0 == UInt8(ascii: "#") }.count
            let digits = line.prefix { (0x30...0x39).contains($0) }.count
            self =
                switch line {
                case _ where line.trimmed.isEmpty: .blank
                case _ where line.begins("```"): .fence
                case _ where line.begins("    "): .indented
                case _ where line.begins("|"): .row
                case _ where line.begins("- "): .item(list: "ul")
                case _ where digits > 0 && line.dropFirst(digits).begins(". "): .item(list: "ol")
                case _ where (1...6).contains(hashes) && line.dropFirst(hashes).begins(" "):
                    .heading(level: hashes)
                default: .prose
                }
        }
    }

    private mutating func blocks(_ all: ArraySlice<Text>) -> String {
        var lines = all
        var html = ""
        while let line = lines.first {
            switch LineKind(line) {
            case .blank: lines.removeFirst()
            case .heading(let level): html += heading(lines.removeFirst(), level: level)
            case .fence:
                let language = lines.removeFirst().dropFirst("```".count).trimmed
                html += Self.code(lines.take { LineKind($0) != .fence }, language: language)
                lines = lines.dropFirst()
            case .indented:
                html += Self.code(lines.take { LineKind($0) == .indented }.map { $0.dropFirst(4) })
            case .row: html += table(lines.take { LineKind($0) == .row })
            case .item(let list):
                let number = line.prefix { $0 != UInt8(ascii: ".") }
                html += list == "ol" ? "<ol start=\"\(number.escaped)\">" : "<ul>"
                while lines.first.map(LineKind.init) == .item(list: list) { html += item(&lines) }
                html += "</\(list)>\n"
            case .prose:
                let text = lines.take { [.prose, .indented].contains(LineKind($0)) }
                html += "<p>\(spans(Text(text.joined(separator: [0x20]))))</p>\n"
            }
        }
        return html
    }

    /// The HTML of a code block. Code blocks and tables get a `tabindex`, so that the keyboard can
    /// scroll them sideways.
    private static func code(_ lines: some Sequence<Text>, language: Text = []) -> String {
        let text = lines.map(\.escaped).joined(separator: "\n")
        let attribute = language.isEmpty ? "" : " data-language=\"\(language.escaped)\""
        return "<pre tabindex=0\(attribute)><code>\(text)</code></pre>\n"
    }

    /// A heading's id is made as on GitHub, so that the same link works in the repository.
    private mutating func heading(_ line: Text, level: Int) -> String {
        let text = line.dropFirst(level).trimmed
        let id = String(
            text.string.lowercased().map { $0 == " " ? "-" : $0 }
                .filter { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" })
        let label = spans(text)
        if level == 1 { title = text.escaped }
        if level == 2 { sections.append(Section()) }
        if level >= 2, !sections.isEmpty {
            sections[sections.count - 1].headings.append(Link(label: label, target: id))
        }
        return "<h\(level) id=\"\(id)\">\(label)</h\(level)>\n"
    }

    /// Removes one item of a list from `lines`, and returns its HTML. The indented lines after its
    /// first line belong to it, and may be any blocks.
    private mutating func item(_ lines: inout ArraySlice<Text>) -> String {
        let first = lines.removeFirst()
        let width = first.prefix { $0 != 0x20 }.count + 1
        let rest = lines.take { $0.isEmpty || $0.begins(" ") }.map { line in
            line.dropFirst(min(width, line.prefix { $0 == 0x20 }.count))
        }
        return "<li>\(blocks([first.dropFirst(width)] + rest))</li>"
    }

    private mutating func table(_ lines: ArraySlice<Text>) -> String {
        let rows = lines.map(Self.cells)
        // The second row has only dashes. A colon at the end of its cell aligns the column right.
        let isRightAligned = rows.dropFirst().first?.map { $0.last == UInt8(ascii: ":") } ?? []
        var html = "<table>"
        for (index, row) in rows.enumerated() where index != 1 {
            let tag = index == 0 ? "th" : "td"
            html += "<tr>"
            for (column, cell) in row.enumerated() {
                let style = isRightAligned.dropFirst(column).first == true ? " class=\"end\"" : ""
                html += "<\(tag)\(style)>\(spans(cell))</\(tag)>"
            }
            html += "</tr>"
        }
        return "<figure tabindex=0>\(html)</table></figure>\n"
    }

    /// Splits a table's row at each `|` that has no backslash before it.
    private static func cells(of line: Text) -> [Text] {
        var cells: [Text] = []
        for part in line.trimmed.split(separator: UInt8(ascii: "|")) {
            let isContinued = cells.last?.last == UInt8(ascii: "\\")
            cells.append(isContinued ? cells.removeLast().dropLast() + "|".utf8 + part : part)
        }
        return cells.map(\.trimmed)
    }
}

extension ArraySlice {
    /// Removes the leading elements that pass the test, and returns them.
    mutating func take(while test: (Element) -> Bool) -> Self {
        let taken = prefix(while: test)
        self = self[taken.endIndex...]
        return taken
    }
}
