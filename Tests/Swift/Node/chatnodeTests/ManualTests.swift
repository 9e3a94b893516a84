import ChatWire
import Configuration
import Foundation
import TestSupport
import Testing

/// Compares the manual with the code's tables. `Tests/Manual` follows its links and runs its
/// programs.
@Suite struct ManualTests {
    private func file(_ name: String) -> URL {
        URL(filePath: Repository.path("Sources/Manual/\(name).md"))
    }

    private func page(_ name: String) throws -> String {
        try String(contentsOf: file(name), encoding: .utf8)
    }

    @Test func `the protocol has each error code with its status and its advice`() throws {
        let rows = try page("errors").matches(of: /\n\| (`[^|]+) \| (\d+) \| `(\w+)` \|/)
        let listed = rows.flatMap { row in
            row.1.matches(of: /\w+/).map { "\($0.0) \(row.2) \(row.3)" }
        }
        let codes = ErrorCode.allCases.map { "\($0.rawValue) \($0.status) \($0.retry)" }
        #expect(listed.sorted() == codes.sorted())
    }

    @Test func `the protocol has each close code`() throws {
        let listed = try page("errors").matches(of: /\n\| (4\d{3}) \|/).map { UInt16($0.1) }
        #expect(listed == (4_000..<5_000).filter { ClientCloseCode(rawValue: $0) != nil })
    }

    @Test(arguments: RetryAdvice.allCases)
    func `writers of clients learn what to do`(advice: RetryAdvice) throws {
        #expect(try page("clients").contains("| `retry: \"\(advice)\"` |"))
    }

    @Test func `the settings are those of the code; REWRITE=1 updates their tables`() throws {
        let text = try page("settings")
        let start = try #require(text.firstRange(of: "## \(SettingTable.sections[0])\n"))
        let tables = SettingTable.sections.map { section in
            "## \(section)\n\n| Key | Meaning | Default |\n| --- | --- | ---: |\n"
                + SettingTable.keys(of: section).map(Self.row).joined()
        }
        let expected = String(text[..<start.lowerBound]) + tables.joined(separator: "\n")
        if getenv("REWRITE") != nil { try Data(expected.utf8).write(to: file("settings")) }
        #expect(try page("settings").split(separator: "\n") == expected.split(separator: "\n"))

        let keys = ReferenceText.text().matches(of: /\n +(?:\/\/ +)?(\w+): ["\[\d]/).map(\.1)
        #expect(keys.count > SettingTable.keys.count)
        #expect(keys.filter { !expected.contains("`\($0)`") } == [])
    }

    private static func row(_ key: SettingKey) -> String {
        let range = "\(key.range.lowerBound) to \(key.range.upperBound) \(key.unit)"
        return "| `\(key.name)` | \(key.effect) Range: \(range). | \(key.defaultValue) |\n"
    }
}
