import ClientOperations
import Foundation
import TestSupport
import Testing

/// The protocol reference must list exactly the calls that the gateway serves.
@Suite struct ProtocolTests {
    static let reference: String = {
        let path = Repository.path("Sources/Manual/calls.md")
        guard let data = FileManager.default.contents(atPath: path) else { return "" }
        return String(decoding: data, as: UTF8.self)
    }()

    /// The headings of the calls.
    static let calls: [String] = reference.components(separatedBy: "\n").compactMap { line in
        guard line.hasPrefix("### `"), let call = line.split(separator: "`").dropFirst().first,
            call.contains(" /v1/")
        else { return nil }
        return String(call)
    }

    @Test func `the reference lists the endpoints of all operations`() {
        #expect(Self.calls.sorted() == OperationTable.endpoints.sorted())
    }

    @Test func `the section of each call has an example of it`() {
        let lines = Self.reference.components(separatedBy: "\n")
        for endpoint in OperationTable.endpoints {
            let examples = lines.drop { $0 != "### `\(endpoint)`" }.dropFirst()
                .prefix { !$0.hasPrefix("#") }.filter { $0.hasPrefix("> ") }
            let parts = endpoint.components(separatedBy: "?")
            let pattern = parts[0].components(separatedBy: "/")
            let isShown = examples.contains { example in
                let call = example.dropFirst(2).split(separator: " ").prefix(2)
                    .joined(separator: " ")
                let given = call.components(separatedBy: "?")
                let path = given[0].components(separatedBy: "/")
                let query = given.count > 1 ? given[1] : ""
                return path.count == pattern.count
                    && (parts.count == 1 || query.hasPrefix(parts[1]))
                    && zip(path, pattern).allSatisfy {
                        $0 == $1 || $1 == "{key}" || ($1 == "{id}" && UInt64($0) != nil)
                    }
            }
            #expect(isShown, "\(endpoint)")
        }
    }

    @Test func `the table names each endpoint once`() {
        let endpoints = OperationTable.endpoints
        #expect(Set(endpoints).count == endpoints.count)
        #expect(endpoints.contains("PUT /v1/chats/{id}/members/{id}"))
    }
}
