import Base
import ChatExports
import Testing

@Suite("An import stores what people typed")
struct TypedTextTests {
    /// The guessed address, the typed words, and the text that earlier releases stored.
    private static let guesses: [(String, String, String)] = [
        ("http://log.info", "log.info", "http://log.info"),
        ("http://logging.INFO/a?b=1", "logging.INFO/a?b=1", "http://logging.INFO/a?b=1"),
        ("mailto:git@a.test", "git@a.test", "mailto:git@a.test"),
        ("tel:5550100123", "5550100123", "tel:5550100123"),
        ("tel:+15550100123", "+1 (555) 010-0123", "+1 (555) 010-0123 (tel:+15550100123)"),
    ]

    @Test(arguments: guesses)
    func `without the addresses that Slack guesses`(address: String, typed: String, old: String)
        throws
    {
        let link = "<\(address)|\(typed)>"
        let element = #"{"type":"link","url":"\#(address)","text":"\#(typed)"}"#
        let messages: [String] = [
            #""user":"U1","text":"see \#(link).""#, #""user":"U1","text":"```\#(link)(x)```""#,
            #""user":"U1","blocks":[{"type":"rich_text","elements":[\#(element)]}]"#,
        ]
        let expected: [String] = ["see \(typed).", "```\(typed)(x)```", typed]
        #expect(try Sample(ExportText.slack(messages)).texts == expected)
        #expect(GuessedLink.removingAll(from: "(\(old)) or \(old)") == "(\(typed)) or \(typed)")
    }

    @Test(arguments: [
        ("<http://a.test>", "http://a.test"), ("<tel:112>", "tel:112"),
        ("<http://a.test|http://a.test>", "http://a.test"),
        ("<http://b.test|a.test>", "a.test (http://b.test)"),
        ("<http://ba.test|a.test>", "http://ba.test"),
        ("<mailto:al@a.test|Al>", "Al (mailto:al@a.test)"), ("<tel:112|110>", "110 (tel:112)"),
    ])
    func `with each address that says more than its label`(link: String, text: String) throws {
        let message = #""user":"U1","text":"\#(link)""#
        #expect(try Sample(ExportText.slack([message])).texts == [text])
    }

    @Test(arguments: [#""type":"link""#, #""type":"text_link","href":"http://log.info""#])
    func `also in a link of Telegram`(kind: String) throws {
        let message = ExportText.telegram(1, more: #""text":[{\#(kind),"text":"log.info"},"(x)"]"#)
        #expect(try Sample(ExportText.telegram([message])).texts == ["log.info(x)"])
    }
}
