import Base
import ChatWire
import ClientOperations
import Testing

@Suite("The first format of an endpoint")
struct FirstFormatTests {
    /// The calls that each format has added. The list of a released format never changes.
    private static let added: [(format: ClusterFormat, calls: [String])] = [
        (
            .third,
            [
                "DELETE /v1/attachments/{key}", "DELETE /v1/chats/{id}/bans/{id}",
                "DELETE /v1/requests/{id}", "GET /v1/attachments", "GET /v1/chats/{id}/bans",
                "GET /v1/chats/{id}/welcomes", "GET /v1/logins", "GET /v1/push", "GET /v1/users?q=",
                "POST /v1/chats/{id}/accept", "POST /v1/chats/{id}/decline", "POST /v1/keys",
                "POST /v1/passwords", "PUT /v1/devices/{id}/keys", "PUT /v1/passwords",
            ]
        ),
        (
            .fourth,
            [
                "DELETE /v1/chats/{id}", "DELETE /v1/chats/{id}/messages",
                "DELETE /v1/sessions/others", "DELETE /v1/sessions/{key}",
                "DELETE /v1/users/me/identities/{key}", "DELETE /v1/users/me/password",
                "DELETE /v1/users/me/totp", "GET /v1/chats/{id}/group-infos", "GET /v1/sessions",
                "GET /v1/threads", "GET /v1/users/me/identities", "POST /v1/users/me/email",
                "POST /v1/users/me/identities", "POST /v1/users/me/totp",
                "PUT /v1/chats/{id}/threads/{id}", "PUT /v1/users/me/email",
                "PUT /v1/users/me/totp",
            ]
        ),
    ]

    @Test(arguments: ClusterFormat.rules.rawValue...ClusterFormat.newest.rawValue)
    func `makes a call unknown before that format, whatever its path and body`(number: UInt8) throws
    {
        let format = ClusterFormat(rawValue: number)
        var unknown: [String] = []
        for endpoint in OperationTable.endpoints {
            do {
                _ = try operation(endpoint, body: "no JSON", in: format)
            } catch let report as ErrorReport {
                if report.code == .unknownOperation { unknown.append(endpoint) }
            }
        }
        let later: [String] = Self.added.filter { $0.format > format }.flatMap(\.calls)
        #expect(unknown.sorted() == later.sorted())
    }

    @Test(arguments: [ClusterFormat.third, .fourth])
    func `also holds for an operator's view`(format: ClusterFormat) {
        var view = UserView(of: caller, target: "/v1/threads", offsetBytes: 0)
        let progress = view.start(at: WallTime(milliseconds: 0), in: format)
        let isMissing = if case .missing = progress { true } else { false }
        #expect(isMissing == (format == .third))
    }
}
