import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Testing

@Suite("Mentions and moderators")
struct AmendmentTests {
    private static let chat = ChatID(7)
    private static let id = #""client_id":"018bcfe5-6801-7000-8000-00000000002a""#
    private static let posted = ClusterResponse.message(
        .posted(
            Posted(
                seq: SequenceNumber(9), ord: 1, time: WallTime(milliseconds: 0), isDuplicate: false,
                recipients: [])))

    private func posts(in rig: Rig) -> [Post] {
        rig.asked.compactMap {
            if case .command(.post(let post), _) = $0.question { post } else { nil }
        }
    }

    private func send(_ members: String, on client: ConnectionID, in rig: inout Rig) {
        rig.text(#"{"id":2,"chat":"7",\#(Self.id),\#(members)}"#, on: client)
    }

    @Test(arguments: [false, true])
    func `a mention waits for the blocks, and later sends wait for it`(fails: Bool) throws {
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        send(#""op":"send","text":"first","mentions":["3","4"]"#, on: client, in: &rig)
        send(#""op":"send","text":"second""#, on: client, in: &rig)
        let pairs = [3, 4].map { UserBlock(by: UserID($0), user: Rig.user(0)) }
        #expect(rig.asked.map(\.question) == [.lookUp(.blocks(among: pairs))])
        rig.answer(fails ? .failed(.noQuorum) : .found(.blocks([pairs[1]])))
        #expect(posts(in: rig).map(\.extras?.blockers) == [fails ? nil : [UserID(4)]])
        rig.answer(Self.posted)
        #expect(posts(in: rig).map(\.body.text) == ["second"])
    }

    @Test(arguments: [false, true])
    func `a key moderates only with the right to write, and is audited`(mayWrite: Bool) throws {
        var rig = Rig()
        let key = ServerKey(
            id: DeviceID(5), bot: Rig.user(0), name: "guard", rights: mayWrite ? [.write] : [.read],
            created: WallTime(milliseconds: 0))
        try rig.request(
            .post, "/v1/chats/7/messages", body: #"{"op":"delete","seq":4,\#(Self.id)}"#,
            token: ServerKeyToken(secret: SHA256.hash("secret")).text.text, on: rig.connect())
        rig.answer(.found(.app(.key(key, .active))))
        #expect(posts(in: rig).map(\.extras?.key) == [mayWrite ? "guard" : nil])
        rig.answer(Self.posted)
        rig.answer(.failed(.timeout))
        // Nothing tells whose message it was, and a key may have acted on behalf of a moderator.
        #expect(rig.audited.map(\.key) == ["guard"])
    }

    @Test(arguments: [false, true])
    func `the removal of a user's messages ends early in a slow or failing group`(fails: Bool)
        throws
    {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(
            .delete, "/v1/chats/7/messages?from=3", token: Rig.token(Rig.user(0)), on: client)
        let found = (4...6).map { Amendment(.delete, of: SequenceNumber($0)) }
        rig.answer(.page(.removals(FoundRemovals(found, reached: nil))))
        for (seq, seconds): (UInt64, Int64) in [(10, 0), (11, 4)] {
            let posted = Posted(
                seq: SequenceNumber(seq), ord: 6, time: WallTime(milliseconds: seconds * 1_000),
                isDuplicate: false, recipients: [])
            rig.answer(fails && seq == 11 ? .failed(.timeout) : .message(.posted(posted)))
        }
        let response = try #require(try rig.response(on: client))
        #expect(fails ? response.status == 504 : response.body == #"{"removed":2,"before":10}"#)
        #expect(rig.asked.isEmpty)
        #expect(rig.audited.map(\.result) == [fails ? "unknown: removed 1 or more" : "removed 2"])
    }

    @Test(arguments: ["👍", "#️⃣", "🇳🇴", "👩‍🚀", ":parrot:"])
    func `a reaction without words needs no look-up`(emoji: String) throws {
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        send(#""op":"react","seq":4,"emoji":"\#(emoji)","on":true"#, on: client, in: &rig)
        #expect(posts(in: rig).count == 1)
    }

    @Test(arguments: [false, true])
    func `a reaction with words waits for the chat's rules, in order`(fails: Bool) throws {
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        send(#""op":"react","seq":4,"emoji":"well done","on":true"#, on: client, in: &rig)
        send(#""op":"send","text":"next""#, on: client, in: &rig)
        let query = MessageQuery.row(chat: Self.chat, user: Rig.user(0))
        #expect(rig.asked.map(\.question) == [.query(query, chat: Self.chat)])
        if fails {
            rig.answer(.failed(.noQuorum))
        } else {
            rig.answer(.page(.list(index: .zero, [], isDone: true)))
            #expect(posts(in: rig).map(\.extras?.amendment?.target) == [SequenceNumber(4)])
            rig.answer(Self.posted)
        }
        #expect(posts(in: rig).map(\.body.text) == ["next"])
    }

    @Test func `a deletion that times out is audited as unknown`() throws {
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        send(#""op":"delete","seq":4"#, on: client, in: &rig)
        rig.answer(.failed(.timeout))
        // The look-up of the author fails too.
        rig.answer(.failed(.timeout))
        #expect(rig.audited.map(\.action) == ["delete c7:4"])
        #expect(rig.audited.map(\.result) == ["unknown: no answer in time"])
    }

    @Test func `an admin's removal of a reaction is audited`() throws {
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        send(#""op":"react","seq":4,"emoji":"+","on":false,"user":"9999""#, on: client, in: &rig)
        rig.answer(Self.posted)
        #expect(rig.audited.map(\.action) == ["remove a reaction of u9999 to c7:4"])
        #expect(rig.audited.map(\.actor) == [.moderator])
    }
}
