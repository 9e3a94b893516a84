import Foundation
import Manual
import TestSupport
import Testing

/// Follows links as a reader of the checkout does. Moved anchors are not forwarded there.
@Suite struct RepositoryLinkTests {
    /// The renderer puts this before pictures, and before links from which it has removed `.md`.
    private static let base = "beside:"

    /// The HTML of each Markdown file, by its absolute path.
    private func renderAll() throws -> [String: String] {
        let nested = try ["Sources", "Tests", "ChaosTests", "cluster-configs"].flatMap { folder in
            try FileManager.default.subpathsOfDirectory(atPath: Repository.path(folder))
                .filter { $0.hasSuffix(".md") }.map { "\(folder)/\($0)" }
        }
        return try (nested + ["README.md", "CHANGELOG.md"]).reduce(into: [:]) { pages, path in
            let file = URL(filePath: Repository.path(path)).standardized
            pages[file.path] = MarkdownPage(Array(try Data(contentsOf: file)), base: Self.base).html
        }
    }

    private func targets(in html: String) -> [(file: String, anchor: String?)] {
        let links = html.values(of: "href").filter { !$0.hasPrefix("http") }.map { link in
            let parts = link.components(separatedBy: "#")
            return (parts[0] + (link.hasPrefix(Self.base) ? ".md" : ""), parts.dropFirst().first)
        }
        return (links + html.values(of: "src").map { ($0, nil) }).map { file, anchor in
            (String(file.trimmingPrefix(Self.base)), anchor)
        }
    }

    @Test func `each link in a Markdown file leads to a file and its heading`() throws {
        let pages = try renderAll()
        let anchors = pages.mapValues { $0.values(of: "id") }
        var count = 0
        for (path, html) in pages {
            let folder = URL(filePath: path).deletingLastPathComponent()
            for (file, anchor) in targets(in: html) {
                count += 1
                let target = file.isEmpty ? path : folder.appending(path: file).standardized.path
                if !FileManager.default.fileExists(atPath: target) {
                    Issue.record("\(path): there is no file \(file)")
                } else if let anchor, anchors[target]?.contains(anchor) != true {
                    Issue.record("\(path): there is no heading \(file)#\(anchor)")
                }
            }
        }
        #expect(pages.count > 100 && count > 500)
    }
}
