public import Base

/// The files that nodes give to browsers, by the paths under which they serve them.
public enum WebFiles {
    /// The files for the clients' port: the web client, the JavaScript library, and the script and
    /// style sheet of the manual.
    public static func forClients() -> [String: Bytes] {
        let page = EmbeddedFolder("Page")
        func joined(_ name: String, with folder: String) -> Bytes {
            PageJoiner(parts: EmbeddedFolder("Page/\(folder)").files).join(page[name])
        }
        // Browsers load `screens.js` and `embed.js` only when they need them. `laterParts` are the
        // source files that are bundled into these two scripts.
        let laterParts = EmbeddedFolder("Page/screens").files.merging(
            EmbeddedFolder("Page/embed").files
        ) { _, _ in unreachable("screens/ and embed/ have files of the same name") }
        let scripts = PageJoiner(parts: EmbeddedFolder("Page/page").files).join(
            page["app.js"], at: "./app.js", additions: [page["screens.js"], page["embed.js"]],
            additionParts: laterParts)
        var files: [String: Bytes] = [
            "/": Bytes(page["index.html"]),
            "/style.css": Minifier.styleSheet(joined("style.css", with: "styles")),
            "/screens.css": Minifier.styleSheet(joined("screens.css", with: "styles")),
            "/embed.css": Minifier.styleSheet(Bytes(page["embed.css"])),
            "/app.js": Minifier.script(scripts.file),
            "/screens.js": Minifier.script(scripts.additions[0]),
            "/embed.js": Minifier.script(scripts.additions[1]),
            "/client.js": Minifier.script(joined("client.js", with: "client")),
            "/worker.js": Minifier.script(joined("worker.js", with: "worker")),
            "/emoji.json": Bytes(page["emoji.json"]),
            "/icon.svg": Bytes(page["icon.svg"]),
            "/manifest.json": Bytes(page["manifest.json"]),
            "/docs/manual.css": joined("manual.css", with: "styles"),
            "/docs/manual.js": joined("manual.js", with: "manual"),
        ]
        for (name, table) in EmbeddedFolder("Page/languages").files.sorted(by: { $0.key < $1.key })
        {
            files["/languages/" + name] = Bytes(table)
        }
        return files
    }

    /// For the admin port: the operator's page.
    public static func forOperators() -> [String: Bytes] {
        var files = ["/icon.svg": Bytes(EmbeddedFolder("Page")["icon.svg"])]
        for (name, body) in EmbeddedFolder("OperatorPage").files.sorted(by: { $0.key < $1.key }) {
            files[name == "ops.html" ? "/" : "/" + name] = Bytes(body)
        }
        return files
    }
}
