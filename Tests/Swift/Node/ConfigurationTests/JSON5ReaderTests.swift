import Configuration
import Testing

@Suite("JSON5 as other programs write it")
struct JSON5ReaderTests {
    private func read(_ text: String) throws -> LocatedValue {
        try JSON5Reader.read(Array(text.utf8))
    }

    @Test func `has an emoji as two escapes`() throws {
        #expect(try read(#""\ud83d\uDC26""#).content == .text("🐦"))
    }

    @Test(
        "has no half characters", arguments: [#"\ud83d"#, #"\udc26"#, #"\ud83d\u0041"#, #"\x-0"#])
    func halves(escape: String) {
        #expect(throws: JSON5Failure.self) { try read("'\(escape)'") }
    }

    @Test("ends comments and counts lines at any line end", arguments: ["\n", "\r\n", "\r"])
    func lineEnds(end: String) throws {
        let value = try read("// a\(end)/*/\(end)*/ 7")
        #expect(value.content == .integer(7) && value.line == 3)
    }

    @Test func `gets a short refusal for many unknown keys`() {
        let text = "{" + (0..<2_000).map { "k\($0):1," }.joined() + "}"
        let failure = #expect(throws: ConfigurationFailure.self) {
            try ClusterConfiguration.read(Array(text.utf8), file: "f", folder: "/")
        }
        #expect(failure?.problems.contains { $0.message == "further unknown keys: 1980" } == true)
    }

    @Test func `reads a file as Windows saves it, or names its encoding and line`() throws {
        let text = "{\r\n  a: 'Zoë' }\r\n"
        let wide = ("\u{FEFF}" + text).utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] }
        #expect(try JSON5Reader.read(wide) == read(text))
        #expect(try read("\u{FEFF}" + text) == read(text))
        for (bytes, line, cause) in [
            (Array(wide.dropFirst(2)), 1, "UTF-16"), (text.utf16.map { UInt8($0) }, 2, "1252"),
        ] {
            let failure = #expect(throws: JSON5Failure.self) { try JSON5Reader.read(bytes) }
            #expect(failure?.line == line && failure?.message.contains(cause) == true)
        }
    }
}
