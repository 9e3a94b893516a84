import Admin
import AdminWire
import Base
import ClusterNode
import Testing

@Suite struct AdminOperationsTests {
    @Test("only probes need no token, and a page's token permits only the reads of the page")
    func access() {
        func patterns(for access: AdminPath.Access) -> [String] {
            AdminOperations.paths.filter { $0.access == access }.map(\.pattern)
        }
        #expect(patterns(for: .anybody) == ["/healthz", "/readyz"])
        #expect(
            patterns(for: .pages)
                == ["problems", "overview", "history", "events", "chats", "accounts", "keys"].map {
                    "/admin/v1/\($0)"
                })
        #expect(patterns(for: .pagesWithReports) == ["/admin/v1/reports"])
    }

    @Test("no two operations have the same method and path")
    func distinct() {
        let lines = AdminOperations.paths.map { "\($0.method) \($0.pattern)" }
        #expect(Set(lines).count == lines.count)
    }

    @Test(
        "refuses what it does not know",
        arguments: [
            ("GET", "/admin/v1/", 404, "unknown path"),
            ("GET", "/admin/v1/status/", 404, "unknown path"),
            ("GET", "/admin/v1/ring/", 404, "unknown path"),
            ("POST", "/healthz", 405, "accepts only GET"),
            ("DELETE", "/admin/v1/status", 405, "accepts only GET"),
            ("POST", "/admin/v1/sessions", 405, "accepts only GET"),
            ("POST", "/admin/v1/ring", 405, "accepts only GET"),
            ("POST", "/admin/v1/storage", 405, "accepts only GET"),
            ("GET", "/admin/v1/storage/scrub", 405, "accepts only POST"),
            ("GET", "/admin/v1/keys/revoke", 405, "accepts only POST"),
            ("POST", "/admin/v1/users", 400, "not valid JSON"),
            ("POST", "/admin/v1/groups/1/change", 400, "not valid JSON"),
            ("POST", "/admin/v1/groups/x/change", 400, #""group" must be decimal digits"#),
            ("GET", "/admin/v1/chats/x", 400, #""chat" must be decimal digits"#),
            ("GET", "/admin/v1/chats", 400, #""chat" must be decimal digits"#),
            ("GET", "/admin/v1/chats?external=%ff", 400, #""external" must be 1 to 512 bytes"#),
            ("GET", "/admin/v1/accounts?search=", 400, #""search" must be 1 to 512 bytes"#),
            ("GET", "/admin/v1/events?raft=1", 400, #""raft" must be true or false"#),
            ("POST", "/admin/v1/reports/x/close", 400, #""report" must be decimal digits"#),
            ("GET", "/admin/v1/users/%f", 400, #""user" must be an id or a name"#),
            ("GET", "/admin/v1/users", 400, #""name" must be in the query"#),
            ("GET", "/admin/v1/znodes?show=stat", 400, #""path" must be in the query"#),
            ("GET", "/admin/v1/znodes?path=%2f&show=all", 400, "one of stat, data, children"),
            ("GET", "/admin/v1/ring/owner", 400, #""name" must be in the query"#),
            ("GET", "/admin/v1/ring/owner?user=%", 400, #""user" must be an id or a name"#),
            ("GET", "/readyz?replicas=all", 400, #""replicas" must be "whole""#),
            ("GET", "/readyz?x=1&replicas", 400, #""replicas" must be "whole""#),
            ("GET", "/", 404, "unknown path"), ("", "", 404, "unknown path"),
        ])
    func refused(method: String, target: String, status: Int, words: String) throws {
        let refusal = try #require(throws: AdminAnswer.self) {
            _ = try AdminOperations.access(method: method, target: target)
        }
        #expect(refusal.status == status)
        #expect(try AdminError.decode(refusal.body).message.contains(words))
    }
}
