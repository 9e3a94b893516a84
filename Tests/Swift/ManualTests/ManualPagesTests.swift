import Base
import Manual
import Testing

@Suite struct ManualPagesTests {
    private static let files = ManualPages().files

    private func html(of page: some StringProtocol) throws -> String {
        try #require(Self.files["/docs/\(page)"]?.text, "there is no page \(page)")
    }

    /// The text after each `opening`, up to the next `closing`.
    private func parts(of text: String, between opening: String, and closing: Character) -> [String]
    {
        text.split(separator: opening, omittingEmptySubsequences: false).dropFirst()
            .map { String($0.prefix { $0 != closing }) }
    }

    private func anchors(of page: some StringProtocol) throws -> [String] {
        parts(of: try html(of: page), between: " id=\"", and: "\"")
    }

    /// Until release 0.5 the calls were on the protocol page, and links to them must keep working.
    @Test func `the protocol page has an anchor for each section of the calls`() throws {
        let (kept, calls) = (try anchors(of: "protocol"), try anchors(of: "calls"))
        #expect(calls.count > 80)
        #expect((calls + ["errors", "limits", "digests"]).filter { !kept.contains($0) } == [])
        #expect(Set(kept).count == kept.count)
    }

    /// The manual's script follows the link that comes directly after an anchor.
    @Test func `each moved anchor stands before a link to its section`() throws {
        let moved = try html(of: "protocol").split(separator: "<a id=\"").dropFirst()
        #expect(moved.count > 80)
        for text in moved {
            let anchor = text.prefix { $0 != "\"" }
            let opening = "\(anchor)\"></a><a href=\"./"
            try #require(text.hasPrefix(opening), "\(anchor)")
            let target = text.dropFirst(opening.count).prefix { $0 != "\"" }
            let wholePages: [Substring: Substring] = ["http-calls": "calls", "digests": "digests"]
            #expect(target == wholePages[anchor] || target.hasSuffix("#\(anchor)"))
        }
    }

    @Test func `the links in the OpenAPI description lead to headings`() throws {
        let text = ProtocolSections.ofCalls().values.map(\.text).joined()
        let links = Set(
            parts(of: text, between: "](docs/", and: ")").map { $0.split(separator: "#") })
        #expect(links.count > 10)
        for (page, links) in Dictionary(grouping: links, by: { $0[0] }) {
            let known = try anchors(of: page)
            #expect(links.flatMap { $0.dropFirst() }.filter { !known.contains(String($0)) } == [])
        }
    }
}
