import Base
import Gateway

/// Each file `Manual/NAME.md` as HTML at `/docs/NAME`, and as plain text at `/docs/NAME.md`.
///
/// All links are relative, because a proxy may serve the node below a path.
struct Manual {
    private let folder = EmbeddedFolder("Manual")
    private let index: MarkdownPage

    init() { index = MarkdownPage(folder["index.md"]) }

    var files: [StaticPage] {
        folder.files.flatMap { file, source in
            let name = String(file.dropLast(".md".count))
            return [
                page(name, at: "/docs/\(name)"),
                ChatPage.text("/docs/\(file)", type: "plain", Bytes(source)),
            ]
        } + [page("index", at: "/docs/"), page("index", at: "/docs", base: "docs/")]
    }

    private func page(_ name: String, at path: String, base: String = "./") -> StaticPage {
        let page = MarkdownPage(folder["\(name).md"], base: base)
        let html = """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>\(page.title) · Rookery</title>
            <link rel="icon" href="\(base)../icon.svg">
            <link rel="stylesheet" href="\(base)manual.css">
            <header>
            <a href="\(base)"><img src="\(base)../icon.svg" alt="">Rookery \(Release.version)</a>
            <a href="#all.pages">Pages</a>
            <a href="\(base)\(name).md">Plain text</a>
            </header>
            <main>
            \(page.html)</main>
            <nav id="all.pages" aria-label="Pages">\(navigation(from: name, page, base: base))</nav>
            </html>

            """
        return ChatPage.text(path, type: "html", Bytes(html))
    }

    /// The pages in the order of the index, and the sections of the current one.
    private func navigation(from name: String, _ page: MarkdownPage, base: String) -> String {
        index.links.map { link in
            let opening = "<a href=\"\(base)\(link.target)\""
            guard link.target == name else { return "\(opening)>\(link.label)</a>" }
            let sections = page.sections.map { "<a href=\"#\($0.target)\">\($0.label)</a>" }
            return "\(opening) aria-current=\"page\">\(link.label)</a>"
                + "<div>\(sections.joined())</div>"
        }.joined(separator: "\n")
    }
}
