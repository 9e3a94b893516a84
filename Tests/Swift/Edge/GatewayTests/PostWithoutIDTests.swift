import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Settings
import Testing

@Suite("A user's post without a client id")
struct PostWithoutIDTests {
    enum Way: CaseIterable { case http, callFrame }

    private static let keys: [String?] = [nil, "k"]

    /// Posts on a new connection. Returns the error, if there is one at once.
    @discardableResult
    private func post(
        _ way: Way = .http, _ body: String = #"{"text":"hi"}"#, key: String? = nil, user: Int = 0,
        chat: Int = 4, to rig: inout Rig
    ) throws -> ErrorReport? {
        let path = "/v1/chats/\(chat)/messages"
        guard way == .callFrame else {
            let client = rig.connect()
            try rig.request(
                .post, path, body: body, token: Rig.token(Rig.user(user)),
                headers: key.map { [("Idempotency-Key", $0)] } ?? [], on: client)
            return try rig.response(on: client).map { try ErrorReport(decoding: $0.body) }
        }
        let socket = try rig.session(Rig.user(user))
        rig.text(call(path, body, key: key), on: socket)
        for case .error(_, let report) in try rig.frames(on: socket) { return report }
        return nil
    }

    private func call(_ path: String, _ body: String, key: String?) -> String {
        let member = key.map { #","key":"\#($0)""# } ?? ""
        return #"{"op":"call","id":2,"method":"POST","path":"\#(path)","body":\#(body)\#(member)}"#
    }

    private func proposed(by rig: Rig) -> [Post] {
        rig.asked.compactMap {
            if case .command(.post(let post), _) = $0.question { post } else { nil }
        }
    }

    @Test(arguments: Way.allCases)
    func `gets a new id each time`(way: Way) throws {
        var rig = Rig()
        for _ in 1...2 { try post(way, to: &rig) }
        let posts = proposed(by: rig)
        #expect(Set(posts.map(\.clientID)).count == 2)
        for post in posts {
            #expect(ClientMessageID(post.clientID.description)?.time == rig.now.wall)
            #expect(post.body.text == "hi" && !post.hasDerivedID)
        }
    }

    @Test func `gets an id that follows from its key, its sender and its chat`() throws {
        var rig = Rig()
        try post(.http, key: "k", to: &rig)
        try post(.callFrame, #"{"text":"other"}"#, key: "k", to: &rig)
        try post(key: "l", to: &rig)
        try post(key: "k", user: 1, to: &rig)
        try post(key: "k", chat: 5, to: &rig)
        let posts = proposed(by: rig)
        #expect(posts.map { posts[0].repeats($0.clientID) } == [true, true, false, false, false])
        #expect(posts.allSatisfy { $0.hasDerivedID })
    }

    @Test func `keeps its key when its head is repeated`() throws {
        var rig = Rig()
        let client = rig.connect()
        var ids: [ClientMessageID] = []
        for key in ["k", "k", "l"] {
            try rig.request(
                .post, "/v1/chats/4/messages", body: #"{"text":"hi"}"#,
                token: Rig.token(Rig.user(0)), headers: [("Idempotency-Key", key)], on: client)
            ids += proposed(by: rig).map(\.clientID)
            rig.answer(.failed(.overloaded))
        }
        #expect(ids.map { $0 == ids[0] } == [true, true, false])
    }

    @Test func `repeats each attempt within a day before and after it`() throws {
        var rig = Rig()
        for key in 1...20 { try post(key: "\(key)", to: &rig) }
        rig.pass(.seconds(23 * 3_600))
        for key in 1...20 { try post(key: "\(key)", to: &rig) }
        let pairs = Array(zip(proposed(by: rig).prefix(20), proposed(by: rig).dropFirst(20)))
        #expect(pairs.count == 20 && pairs.contains { $0.clientID != $1.clientID })
        #expect(pairs.allSatisfy { $0.repeats($1.clientID) && $1.repeats($0.clientID) })
    }

    @Test(arguments: Way.allCases)
    func `is only one whose body has none`(way: Way) throws {
        var rig = Rig()
        try post(way, #"{"client_id":"\#(clientID)","text":"hi"}"#, key: "k", to: &rig)
        #expect(proposed(by: rig).map(\.clientID.description) == [clientID])
        #expect(proposed(by: rig).map(\.hasDerivedID) == [false])
        let other = #"{"client_id":"3f2504e0-4f89-41d3-9a0c-0305e82c3301","text":"hi"}"#
        let report = try #require(try post(way, other, to: &rig))
        #expect(report.field == "client_id" && report.message.contains("Idempotency-Key"))
    }

    @Test(arguments: Way.allCases)
    func `has a key of 64 bytes at most`(way: Way) throws {
        var rig = Rig()
        let longest = String(repeating: "k", count: 64)
        #expect(try post(way, key: longest + "k", to: &rig)?.code == .invalidField)
        #expect(try post(way, key: longest, to: &rig) == nil)
        #expect(proposed(by: rig).count == 1)
    }

    @Test(arguments: Way.allCases, keys)
    func `is shown to the app's check first`(way: Way, key: String?) throws {
        var rig = Rig()
        let address = try #require(HookAddress("http://app.invalid"))
        var hook = HookSettings(name: "gate", address: address, events: ["check"])
        hook.check = CheckSettings()
        rig.gateway.checkMessages(by: [hook])
        for answer: Bytes in [#"{"result":"refuse"}"#, #"{"result":"accept"}"#] {
            try post(way, key: key, to: &rig)
            try #require(rig.asked.count == 1 && proposed(by: rig).isEmpty)
            rig.answer(.page(.dryRun(nil)))
            try #require(rig.works.count == 1 && proposed(by: rig).isEmpty)
            rig.finishWork(.messageChecked(.status(200, body: answer)))
        }
        #expect(proposed(by: rig).map(\.hasDerivedID) == [key != nil])
    }

    @Test(arguments: Way.allCases, keys)
    func `is shed under overload`(way: Way, key: String?) throws {
        var rig = Rig()
        rig.gateway.refusesMessages = true
        #expect(try post(way, key: key, to: &rig)?.code == .overloaded)
        #expect(rig.asked.isEmpty && rig.gateway.traffic.messagesShed == 1)
    }

    @Test(arguments: Way.allCases, keys)
    func `counts for its user's rate`(way: Way, key: String?) throws {
        var rig = Rig { $0.requestsPerUserPerSecond = 1 }
        let codes = try (1...4).map { _ in try post(way, key: key, to: &rig)?.code }
        #expect(codes == [nil, nil, nil, .rateLimited])
        #expect(proposed(by: rig).count == 3)
    }

    @Test(arguments: Way.allCases, keys)
    func `mentions nobody who has blocked its sender`(way: Way, key: String?) throws {
        var rig = Rig()
        let block = UserBlock(by: UserID(9), user: Rig.user(0))
        try post(way, #"{"text":"hi","mentions":["9"]}"#, key: key, to: &rig)
        try #require(rig.asked.map(\.question) == [.lookUp(.blocks(among: [block]))])
        rig.answer(.found(.blocks([block])))
        #expect(proposed(by: rig).map(\.extras?.blockers) == [[block.by]])
    }

    @Test func `is refused as a frame send`() throws {
        var rig = Rig()
        let socket = try rig.session(Rig.user(0))
        rig.text(#"{"op":"send","id":2,"chat":"4","text":"hi"}"#, on: socket)
        var fields: [String?] = []
        for case .error(_, let report) in try rig.frames(on: socket) { fields.append(report.field) }
        #expect(fields == ["client_id"] && rig.asked.isEmpty)
    }
}
