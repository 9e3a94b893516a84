import Base
import Gateway
import HTTPWire
import Testing

@Suite("Sealed chats before the upgrade to format 4 is finished")
struct SealedUpgradeTests {
    private static let post = #""client_id":"018bcfe5-6801-7000-8000-00000000002a","sealed":"AAAA"#

    /// Nil if the gateway passes the request on.
    private func refusal(
        _ method: HTTPMethod, _ target: String, _ body: String, in format: ClusterFormat
    ) throws -> String? {
        var rig = Rig()
        rig.gateway.format = format
        let client = rig.connect()
        try rig.request(method, target, body: body, token: Rig.token(Rig.user(0)), on: client)
        return rig.asked.isEmpty ? try rig.response(on: client)?.body.text ?? "" : nil
    }

    @Test(arguments: [
        (#"","in_epoch":0"#, "in_epoch"), (#"","in_epoch":0,"proposal":true"#, "proposal"),
        (#"","epoch":0,"group_info":"AAAA""#, "group_info"),
        (#"","epoch":0,"attachments":["tree"]"#, "attachments"),
        (#"","epoch":0"#, "sealed"),
    ])
    func `a new field of a message is refused with the reason`(rest: String, field: String) throws {
        let excess = String(repeating: "AAAA", count: field == "sealed" ? 32 << 10 : 0)
        let (target, body) = ("/v1/chats/4/messages", "{\(Self.post)\(excess)\(rest)}")
        let text = try #require(try refusal(.post, target, body, in: .third))
        #expect(text.contains(#""field":"\#(field)""#) && text.contains("upgrade is finished"))
        #expect(try refusal(.post, target, body, in: .fourth) == nil)
    }

    @Test func `suites, ends of key packages and the call for GroupInfos are refused`() throws {
        for (method, target, body, expected): (HTTPMethod, String, String, String) in [
            (.post, "/v1/keys", #"{"users":["2"],"suite":1}"#, "upgrade is finished"),
            (.put, "/v1/devices/5/keys", #"{"suite":1}"#, "upgrade is finished"),
            (.put, "/v1/devices/5/keys", #"{"expires":1}"#, "upgrade is finished"),
            (.get, "/v1/chats/4/group-infos", "", "unknown_op"),
        ] {
            #expect(try refusal(method, target, body, in: .third)?.contains(expected) == true)
            #expect(try refusal(method, target, body, in: .fourth) == nil)
        }
    }
}
