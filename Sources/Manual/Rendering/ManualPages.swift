public import Base

/// The manual as a node serves it: each file `NAME.md` as HTML at `/docs/NAME` and as plain text at
/// `/docs/NAME.md`, and the pictures beside them. A build plugin has compiled the files into the
/// dictionary `embeddedTexts`.
///
/// All links are relative, because a proxy may serve the node below a path.
public struct ManualPages {
    private let index: MarkdownPage

    public init() { index = MarkdownPage(Self.source(of: "index")) }

    /// The files, by the paths under which nodes serve them.
    public var files: [String: Bytes] {
        var files = ["/docs/": page("index"), "/docs": page("index", base: "docs/")]
        for (file, text) in embeddedTexts.sorted(by: { $0.key < $1.key }) {
            if file.hasSuffix(".png") { files["/docs/\(file)"] = Self.picture(file) }
            if file.hasSuffix(".svg") { files["/docs/\(file)"] = Bytes(text) }
            guard file.hasSuffix(".md") else { continue }
            let name = String(file.dropLast(".md".count))
            files["/docs/\(name)"] = page(name)
            files["/docs/\(file)"] = Bytes(Self.source(of: name))
        }
        return files
    }

    static func source(of name: String) -> [UInt8] {
        guard let text = embeddedTexts["\(name).md"] else {
            unreachable("\(name).md is not compiled in")
        }
        return Array(text.utf8)
    }

    private static func picture(_ file: String) -> Bytes {
        guard let text = embeddedTexts[file], let bytes = Base64.decode(text) else {
            unreachable("\(file) is not compiled in as Base64")
        }
        return bytes
    }

    /// - Parameter base: the relative path from the page's URL to the folder `/docs/`.
    private func page(_ name: String, base: String = "./") -> Bytes {
        let page = MarkdownPage(Self.source(of: name), base: base)
        let html = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(page.title) · Rookery</title>
            <link rel="icon" href="\(base)../icon.svg">
            <link rel="stylesheet" href="\(base)manual.css">
            <script type="module" src="\(base)manual.js"></script>
            <header>
            <a href="\(base)"><img src="\(base)../icon.svg" alt="">Rookery \(Release.version)</a>
            <search hidden>
            <label>Search <input type="search" maxlength="200" autocomplete="off"></label>
            <div hidden><p role="status"></p><ol></ol></div>
            </search>
            <a href="#all.pages">Pages</a>
            <a href="\(base)\(name).md">Plain text</a>
            </header>
            <main>
            \(page.html)</main>
            <nav id="all.pages" aria-label="Pages">\(navigation(from: name, page, base: base))</nav>
            </html>

            """
        return Bytes(html)
    }

    /// The menu: the headings of the index with the pages under each, and the sections of the
    /// current page.
    private func navigation(from name: String, _ page: MarkdownPage, base: String) -> String {
        index.sections.flatMap { section in
            let links = section.pages.map { link in
                let opening = "<a href=\"\(base)\(link.target)\""
                guard link.target == name else { return "\(opening)>\(link.label)</a>" }
                let sections = page.sections.map { Self.navigation(to: $0.headings) }
                return "\(opening) aria-current=\"page\">\(link.label)</a>"
                    + "<div>\(sections.joined())</div>"
            }
            return ["<h2>\(section.headings[0].label)</h2>"] + links
        }.joined(separator: "\n")
    }

    /// The menu's links to one section.
    ///
    /// - Parameter headings: the section's own heading, followed by those within it.
    private static func navigation(to headings: [MarkdownPage.Link]) -> String {
        let links = headings.map { "<a href=\"#\($0.target)\">\($0.label)</a>" }.joined()
        guard headings.count > 1 else { return links }
        return "<details><summary>\(headings[0].label)</summary>\(links)</details>"
    }
}
