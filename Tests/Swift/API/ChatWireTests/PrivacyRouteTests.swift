import Base
import ChatWire
import Testing

@Suite("Routes for consent and privacy")
struct PrivacyRouteTests {
    private static let routes: [(String, APIRoute)] = [
        ("PATCH /v1/users/me", .changeOwnUser),
        ("DELETE /v1/users/me", .deleteOwnUser),
        ("GET /v1/users?q=a%20%C3%A9%26", .findUsers(startingWith: "a é&")),
        ("GET /v1/users?q=a&cursor=20", .findUsers(matching: "a", cursor: "20")),
        ("PUT /v1/blocks/7", .block(UserID(7))),
        ("DELETE /v1/blocks/7", .unblock(UserID(7))),
        ("DELETE /v1/requests/7", .declineRequests(from: UserID(7))),
        ("POST /v1/chats/4/accept", .accept(ChatID(4))),
        ("POST /v1/chats/4/decline", .decline(ChatID(4))),
        ("GET /v1/chats/4/bans", .bans(ChatID(4))),
        ("DELETE /v1/chats/4/members/7?ban=true", .ban(ChatID(4), UserID(7))),
        ("DELETE /v1/chats/4/bans/7", .liftBan(ChatID(4), UserID(7))),
        ("GET /v1/attachments", .uploads(cursor: nil)),
        ("GET /v1/attachments?cursor=a%26", .uploads(cursor: "a&")),
        ("DELETE /v1/attachments/a-1", .deleteAttachment("a-1")),
        (
            "GET /v1/chats/4/messages?limit=9&before=3&only=messages",
            .onlyMessages(ChatID(4), .before(SequenceNumber(3)), limit: 9)
        ),
    ]

    @Test("each route has the method and the target of the protocol", arguments: routes)
    func names(line: String, route: APIRoute) {
        #expect("\(route.method) \(route.target.text ?? "")" == line)
    }
}
