import Base
import Testing

@Suite("Text for a terminal")
struct ControlEscapeTests {
    @Test func `has escapes for controls, and keeps lines, tabs and joiners`() {
        #expect("a\u{1B}\r\u{9B}\u{202E}".escapingControls == #"a\u001b\u000d\u009b\u202e"#)
        #expect("a\n\tب\u{200C}👩‍🌾".escapingControls == "a\n\tب\u{200C}👩‍🌾")
    }

    @Test func `keeps the meaning of JSON`() throws {
        let scalars = (UInt32(0)..<0x2100).compactMap { Unicode.Scalar($0) }
        let value = JSONValue.text(scalars.map { "\\\($0)" }.joined())
        let printed = try #require(value.encoded().text).escapingControls
        #expect(try JSONValue.parse(Bytes(printed)) == value)
        #expect(!printed.unicodeScalars.contains { $0.properties.isBidiControl })
    }
}
