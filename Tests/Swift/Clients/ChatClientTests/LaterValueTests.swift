import ChatClient
import Testing

@Suite("Values that a later release may send")
struct LaterValueTests {
    private static func entry(_ rest: String) throws -> EntryFrame {
        let common = #""chat":"1","seq":2,"ord":0,"time":3,"from":"4","digest":"0000000000000005""#
        return try EntryPage(decoding: Bytes(#"{"head":2,"entries":[{\#(common),\#(rest)}]}"#))
            .entries[0]
    }

    @Test func `an entry keeps its place, whatever its kind and values are`() throws {
        let poll = try Self.entry(#""kind":"poll","text":["a"],"users":7"#)
        #expect(poll.hasUnknownKind && poll.seq.rawValue == 2 && ChatMessage(poll) == nil)
        #expect(try Self.entry(#""kind":"role","role":"chief""#).role == nil)
        let change = try Self.entry(#""kind":"settings","settings":{"post":"bots","about":"a"}"#)
        #expect(!change.hasUnknownKind && change.settings == GroupSettings(about: "a"))
    }

    @Test(arguments: [
        ("no", RetryAdvice.no), ("same", .same), ("elsewhere", .elsewhere),
        ("reconnect", .elsewhere), ("tomorrow", .no),
    ])
    func `an error acts as its retry says`(retry: String, advice: RetryAdvice) throws {
        let report = try ErrorReport(
            decoding: Bytes(#"{"code":"new","message":"","retry":"\#(retry)"}"#))
        #expect(report.unknownCode == "new" && report.code.retry == advice)
    }

    @Test func `answers and frames read them as defaults`() throws {
        let row: Bytes = """
            {"chat":"1","kind":"x","head":1,"ord":0,"read":0,"unread":0,"members_version":1,
             "role":"x","post":"x","notify":"x"}
            """
        let head = try ConversationHead(decoding: row)
        #expect(head.kind == .group && head.role == .member && head.groupSettings == nil)
        let own: Bytes = #"{"user":"1","name":"a","reach":"x","presence":"x"}"#
        #expect(try OwnUserAnswer(decoding: own).privacy == PrivacyChoices())
        let members: Bytes = #"{"members":[{"user":"1","role":"x"}],"members_version":1}"#
        #expect(try MembersAnswer(decoding: members).members.map(\.role) == [.member])
        let friends: Bytes = """
            {"friends":[{"user":"1","relation":"x"},{"user":"2","relation":"friend","state":"x"}],
             "people":[]}
            """
        #expect(try FriendsAnswer(decoding: friends).friends.map(\.state) == [.offline])
        let presence: Bytes = #"{"op":"presence","users":[{"user":"1","state":"x"}]}"#
        #expect(try ServerFrame.decode(presence) == .presence([Presence(UserID(1), .offline)]))
        let goaway = try ServerFrame.decode(#"{"op":"goaway","reason":"x","after_ms":5}"#)
        #expect(goaway == .goaway(Goaway(reason: .restart, afterMilliseconds: 5)))
    }

    @Test func `requests with such values are still refused`() {
        #expect(throws: FrameFailure.self) {
            try GroupEditRequest(decoding: Bytes(#"{"post":"x"}"#))
        }
        #expect(throws: FrameFailure.self) {
            try ProfileRequest(decoding: Bytes(#"{"reach":"x"}"#))
        }
    }
}
