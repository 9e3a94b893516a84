import Base
import Testing

@Suite("Display names and titles")
struct BlankTextTests {
    @Test(arguments: [
        "", " \t\n", "\u{0}\u{85}", "\u{A0}\u{2028}\u{3000}", "\u{301}\u{903}\u{20E3}",
        "\u{AD}\u{200B}\u{200D}\u{202E}\u{FE0F}\u{FEFF}\u{E0041}", "\u{115F}\u{3164}", "\u{2800}",
    ])
    func `a text that shows nothing is blank, and counts as empty`(text: String) {
        #expect(text.isBlank)
        #expect(text.asShownName.isEmpty)
    }

    @Test(arguments: [
        ".", " Anna ", "\u{2801}", "1\u{FE0F}\u{20E3}", "e\u{301}", "\u{645}\u{6CC}\u{200C}\u{631}",
        "\u{1F469}\u{200D}\u{1F680}", "\u{E000}", "\u{1FAFF}",
    ])
    func `other texts keep their bytes, also joiners and unknown characters`(text: String) {
        #expect(Array(text.asShownName.utf8) == Array(text.utf8))
    }

    @Test func `each control becomes a space`() {
        #expect("A\r\nB\u{0}C\u{7F}D\u{9B}".asShownName == "A  B C D ")
    }
}
