import Base
import Gateway
import SystemIO

/// The web client, the JavaScript client library and the manual, as every node serves them.
enum ChatPage {
    /// Joins and compresses the files on a thread, while the node reads its log.
    final class Preparation: ThreadBody {
        func run() { _ = ChatPage.files }
    }

    static let files: [StaticPage] = {
        let page = EmbeddedFolder("Page")
        func joined(_ name: String, with folder: String) -> Bytes {
            PageJoiner(parts: EmbeddedFolder("Page/\(folder)").files).join(page[name])
        }
        return [
            text("/", type: "html", Bytes(page["index.html"])),
            text("/style.css", type: "css", joined("style.css", with: "styles")),
            text("/app.js", type: "javascript", joined("app.js", with: "page")),
            text("/client.js", type: "javascript", joined("client.js", with: "client")),
            text("/worker.js", type: "javascript", Bytes(page["worker.js"])),
            StaticPage(
                path: "/icon.svg", contentType: "image/svg+xml", body: Bytes(page["icon.svg"])),
            StaticPage(
                path: "/manifest.json", contentType: "application/manifest+json",
                body: Bytes(page["manifest.json"])),
            text("/docs/manual.css", type: "css", joined("manual.css", with: "styles")),
        ] + Manual().files
    }()

    static func text(_ path: String, type: String, _ body: Bytes) -> StaticPage {
        StaticPage(path: path, contentType: "text/\(type); charset=utf-8", body: body)
    }
}
