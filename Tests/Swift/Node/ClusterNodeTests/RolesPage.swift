import Foundation
import TestSupport
import Testing

/// The tables of `roles.md`. `REWRITE=1` updates them. Read the difference before you commit it,
/// because each changed cell is a changed permission.
enum RolesPage {
    /// Several tests rewrite the one file, and run in parallel.
    private static let lock = NSLock()

    /// Compares `rows` with the lines of the page that begin with `prefix`.
    static func expect(_ rows: [String], beginningWith prefix: String) throws {
        lock.lock()
        defer { lock.unlock() }
        let file = URL(filePath: Repository.path("Sources/Manual/roles.md"))
        var lines = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "\n")
        if ProcessInfo.processInfo.environment["REWRITE"] == "1" {
            let first = lines.firstIndex { $0.hasPrefix(prefix) }
            let start = try #require(first)
            lines.removeAll { $0.hasPrefix(prefix) }
            lines.insert(contentsOf: rows, at: start)
            try Data(lines.joined(separator: "\n").utf8).write(to: file)
        }
        let listed = lines.filter { $0.hasPrefix(prefix) }
        for row in rows where !listed.contains(row) { Issue.record("roles.md lacks \(row)") }
        let isUpToDate = listed == rows
        #expect(isUpToDate, "REWRITE=1 updates roles.md")
    }
}
