import Base
import Foundation
import Manual
import TestSupport
import Testing

@Suite struct ManualPagesTests {
    private static let files = ManualPages().files

    private func html(of page: some StringProtocol) throws -> String {
        try #require(Self.files["/docs/\(page)"]?.text, "there is no page \(page)")
    }

    private func anchors(of page: some StringProtocol) throws -> [String] {
        try html(of: page).values(of: "id")
    }

    private var pages: [String] {
        Self.files.keys.filter { $0.hasSuffix(".md") }
            .map { String($0.dropFirst("/docs/".count).dropLast(".md".count)) }
    }

    @Test func `the side bar has the headings of the index, and each page once`() throws {
        let bar = try #require(try html(of: "backup").components(separatedBy: "<nav ").last)
        let headings = [
            "Start", "Build an app", "Run a cluster", "Reference for apps",
            "Reference for operators",
        ]
        #expect(bar.parts(between: "<h2>", and: "<") == headings)
        let listed = bar.parts(between: "href=\"./", and: "\"")
        #expect((listed + ["index"]).sorted() == pages.sorted())
    }

    @Test(arguments: ["cluster.svg", "message.svg", "failover.svg", "web-client.png", "shop.png"])
    func `a picture is served as it is in the repository`(name: String) throws {
        let data = try Data(contentsOf: URL(filePath: Repository.path("Sources/Manual/\(name)")))
        #expect(Self.files["/docs/\(name)"] == Bytes(Array(data)))
    }

    /// Nodes and packages have only the manual, and not the rest of the repository.
    @Test func `no page links to a file outside the manual`() throws {
        for page in pages {
            let outside = try html(of: page).values(of: "href").filter { $0.hasPrefix("../") }
            #expect(outside == [], "\(page)")
        }
    }

    @Test func `the links in the OpenAPI description lead to headings`() throws {
        let text = ProtocolSections.ofCalls().values.map(\.text).joined()
        let links = Set(
            text.parts(between: "](docs/", and: ")").map { $0.split(separator: "#") })
        #expect(links.count > 10)
        for (page, links) in Dictionary(grouping: links, by: { $0[0] }) {
            let known = try anchors(of: page)
            #expect(links.flatMap { $0.dropFirst() }.filter { !known.contains(String($0)) } == [])
        }
    }
}
