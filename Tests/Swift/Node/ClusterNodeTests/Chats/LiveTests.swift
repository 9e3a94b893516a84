import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import Settings
import TestSupport
import Testing

/// Anna and Ben have a direct chat; Cleo has none. Each has a phone on another node.
@Suite("Presence, receipts and signals on a cluster")
final class LiveTests {
    private var cluster: Cluster
    private let anna: Person
    private let ben: Person
    private let cleo: Person
    private let chat: ChatID
    private var phones: [Phone] = []

    init() throws {
        var cluster = try Cluster(3, shards: 1) { $0.gateway.goawayPerSecondMaximum = 0 }
        anna = try cluster.register("anna")
        ben = try cluster.register("ben")
        cleo = try cluster.register("cleo")
        chat = try cluster.createDirect(anna, ben, at: 0)
        try cluster.perform("POST /v1/chats/\(chat.digits)/accept", by: ben)
        for number in 1...3 {
            _ = try cluster.post(UInt64(number), "hi", to: chat, by: anna, at: 0)
        }
        for (node, person) in [anna, ben, cleo].enumerated() {
            phones.append(try Phone(person, at: node, in: &cluster))
        }
        self.cluster = cluster
    }

    /// The frames without a number that a phone gets, except `ok`.
    private func news(_ phone: Int, after time: Duration = .seconds(2)) throws -> [ServerFrame] {
        cluster.pass(time)
        let count = phones[phone].frames.count
        try phones[phone].read(&cluster)
        return phones[phone].frames[count...].filter {
            if case .ok = $0 { false } else { $0.push == nil }
        }
    }

    private func call(_ method: String, _ path: String, _ body: Bytes = "", by person: Person)
        throws
    {
        let response = try cluster.call(APIRoute(method, Bytes(path)), body, by: person, at: 2)
        try #require(response.status == 204)
    }

    /// Anna watches both others.
    private func watch() throws -> [ServerFrame] {
        let frame = WatchFrame(id: .number(2), users: [ben.user, cleo.user, UserID(99)])
        phones[0].say(.watch(frame), in: &cluster)
        return try news(0)
    }

    private var benLeavesNow: [ServerFrame] {
        let minute = WallTime(milliseconds: cluster.moment(0).wall.milliseconds / 60_000 * 60_000)
        return [.presence([Presence(ben.user, .offline, lastSeen: minute)])]
    }

    @Test(
        "a user is offline 10 s after the last socket, and a reconnect is no event", .needsOptimizer
    )
    func settling() throws {
        #expect(try watch() == [.presence([Presence(ben.user, .online)])])
        cluster.tell(1, .clientClosed(phones[1].socket.connection))
        cluster.pass(.seconds(9))
        phones[1] = try Phone(ben, at: 2, in: &cluster)
        #expect(try news(0, after: .seconds(3)).isEmpty)
        let offline = benLeavesNow
        cluster.tell(2, .clientClosed(phones[1].socket.connection))
        #expect(try news(0, after: .seconds(9)).isEmpty)
        #expect(try news(0, after: .seconds(3)) == offline)
        #expect(try watch() == offline)
        phones[1] = try Phone(ben, at: 0, in: &cluster)
        #expect(try news(0) == [.presence([Presence(ben.user, .online)])])
    }

    @Test("users of a dead node have time to come back", .needsOptimizer, arguments: [true, false])
    func deadNode(comesBack: Bool) throws {
        _ = try watch()
        let offline = benLeavesNow
        cluster.kill(1)
        #expect(try news(0, after: .seconds(30)).isEmpty)
        if comesBack { phones[1] = try Phone(ben, at: 2, in: &cluster) }
        #expect(try news(0, after: .seconds(8)) == (comesBack ? [] : offline))
        if !comesBack { #expect(try watch() == offline) }
    }

    @Test("friendships and blocks decide whom a user sees", .needsOptimizer)
    func access() throws {
        _ = try watch()
        func states() throws -> [Presence.State?] {
            try cluster.get(APIRoute("GET", "/v1/friends"), by: anna, at: 1, as: FriendsAnswer.self)
                .friends.map(\.state)
        }
        try call("POST", "/v1/friends", FriendRequest(user: cleo.user).encoded(), by: anna)
        #expect(try news(0).isEmpty && states() == [nil])
        try call("POST", "/v1/friends/\(anna.user.digits)/accept", by: cleo)
        #expect(try news(0) == [.presence([Presence(cleo.user, .online)])])
        #expect(try states() == [.online])
        let pushes = phones[0].frames.compactMap(\.push)
        try call("PUT", "/v1/blocks/\(anna.user.digits)", by: ben)
        #expect(try news(0) == [.presence([Presence(ben.user, .offline)])])
        #expect(phones[0].frames.compactMap(\.push) == pushes)
        try call("DELETE", "/v1/blocks/\(anna.user.digits)", by: ben)
        #expect(try news(0) == [.presence([Presence(ben.user, .online)])])
    }

    @Test("a request shows presence once it is answered, and as long as the user's choice allows")
    func consent() throws {
        let request = try cluster.createDirect(anna, cleo, at: 0)
        #expect(try watch() == [.presence([Presence(ben.user, .online)])])
        phones[2].say(.mark(MarkFrame(chat: request, read: SequenceNumber(1))), in: &cluster)
        let row = "GET /v1/chats/\(request.digits)"
        #expect(try cluster.perform(row, by: cleo)["request"] == true)
        _ = try cluster.post(4, "hello", to: request, by: cleo, at: 2)
        #expect(try cluster.perform(row, by: cleo)["request"] == nil)
        #expect(try news(0) == [.presence([Presence(cleo.user, .online)])])
        try call("PATCH", "/v1/users/me", #"{"presence":"friends"}"#, by: cleo)
        #expect(try news(0) == [.presence([Presence(cleo.user, .offline)])])
        #expect(try cluster.perform("GET /v1/users/me", by: cleo)["presence"] == "friends")
    }

    @Test("in a shared group, no receipt, typing or signal passes a block")
    func blockInAGroup() throws {
        let body = #"{"kind":"group","members":["\#(ben.user.digits)","\#(cleo.user.digits)"]}"#
        let created = try cluster.call(APIRoute("POST", "/v1/chats"), Bytes(body), by: anna, at: 0)
        let group = try ConversationAnswer(decoding: created.body).chat
        _ = try cluster.post(4, "hello", to: group, by: cleo, at: 2)
        try call("PUT", "/v1/blocks/\(ben.user.digits)", by: anna)
        phones[0].say(.mark(MarkFrame(chat: group, read: SequenceNumber(2))), in: &cluster)
        for phone in 0...1 {
            phones[phone].say(.typing(chat: group, isOn: true), in: &cluster)
            phones[phone].say(.signal(Signal(chat: group, name: "x"), to: nil), in: &cluster)
        }
        #expect(try news(2).count == 5)
        #expect(try news(0).isEmpty && news(1).isEmpty)
        let route = APIRoute("GET", Bytes("/v1/chats/\(group.digits)/receipts"))
        let answer: ReceiptsAnswer = try cluster.get(route, by: ben, at: 1)
        #expect(answer.receipts.map(\.user) == [cleo.user])
    }

    @Test(
        "receipts have `read` unless one of the two has turned it off", .needsOptimizer,
        arguments: [0, 1, 2])
    func receipts(privateReader: Int) throws {
        let person = [anna, ben, cleo][privateReader]
        try call("PATCH", "/v1/users/me", #"{"receipts":false}"#, by: person)
        #expect(try !cluster.get(.ownUser, by: person, at: 0, as: OwnUserAnswer.self).sharesReads)
        let (delivered, read) = (SequenceNumber(4), SequenceNumber(3))
        phones[1].say(.mark(MarkFrame(chat: chat, delivered: delivered, read: read)), in: &cluster)
        let shown = person == cleo ? read : nil
        var receipt = Receipt(chat: chat, user: ben.user, delivered: delivered, read: shown)
        receipt.threadRead = shown
        #expect(try news(0) == [.receipt(receipt)])
        #expect(try news(1).isEmpty && news(2).isEmpty)
        let route = APIRoute("GET", Bytes("/v1/chats/\(chat.digits)/receipts"))
        let answer: ReceiptsAnswer = try cluster.get(route, by: anna, at: 2)
        #expect(answer.receipts == [.init(user: ben.user, delivered: delivered, read: shown)])
    }

    @Test("typing and signals reach members only", .needsOptimizer)
    func signals() throws {
        phones.append(try Phone(anna, at: 0, in: &cluster))
        let signal = Signal(chat: chat, name: "call/offer", data: #"{"sdp":"v=0"}"#)
        let device = try #require(phones[0].welcome?.device)
        let frame = ServerFrame.signal(signal, from: anna.user, device: device)
        phones[0].say(.typing(chat: chat, isOn: true), in: &cluster)
        for users in [nil, [], [ben.user, cleo.user]] {
            phones[0].say(.signal(signal, to: users), in: &cluster)
        }
        #expect(try news(1) == [.typing(chat: chat, user: anna.user, isOn: true), frame, frame])
        #expect(try news(3) == [frame])
        #expect(try news(0).isEmpty && news(2).isEmpty)
    }

    private func signal(in chat: ChatID, _ fields: String = "", by sender: Person) throws -> Int {
        try cluster.status(
            "POST /v1/chats/\(chat.digits)/signals", #"{"name":"x"\#(fields)}"#, by: sender)
    }

    private func sendersOfSignals(to phone: Int) throws -> [UserID] {
        try news(phone).compactMap { frame -> UserID? in
            if case .signal(_, let user, _) = frame { user } else { nil }
        }
    }

    @Test("a key that manages chats signals in groups of others, but not past a block")
    func signalsOfAKey() throws {
        let key = try cluster.createKey("shop", may: [.chats, .write])
        let group = try cluster.createGroup(anna, [ben], at: 0)
        let body = #"{"kind":"group","sealed":true,"members":["\#(ben.user.digits)"]}"#
        let created = try cluster.call(APIRoute("POST", "/v1/chats"), Bytes(body), by: anna, at: 0)
        let sealed = try ConversationAnswer(decoding: created.body).chat
        let named = #","to":["\#(ben.user.digits)","\#(cleo.user.digits)"]"#
        #expect(try signal(in: group, named, by: key) == 204)
        #expect(try signal(in: chat, by: key) == 404)
        #expect(try signal(in: sealed, by: key) == 404)
        try call("PUT", "/v1/blocks/\(key.user.digits)", by: anna)
        #expect(try signal(in: group, by: key) == 204)
        #expect(try sendersOfSignals(to: 1) == [key.user, key.user])
        #expect(try sendersOfSignals(to: 0).isEmpty && sendersOfSignals(to: 2).isEmpty)
    }

    @Test("calls that send signals have a size limit, and for users a rate limit")
    func limitsOfSignalCalls() throws {
        let key = try cluster.createKey("shop", may: [.write]).acting(for: anna.user)
        let large = #","data":"\#(String(repeating: "a", count: Signal.dataBytesMaximum))""#
        #expect(try signal(in: chat, large, by: anna) == 413)
        #expect(try signal(in: chat, #","to":1"#, by: anna) == 400)
        let ofUser = try (0..<30).map { _ in try signal(in: chat, by: anna) }
        let ofKey = try (0..<30).map { _ in try signal(in: chat, by: key) }
        #expect(Set(ofUser.prefix(10)) == [204] && Set(ofUser) == [204, 429])
        #expect(Set(ofKey) == [204])
        let passed = (ofUser + ofKey).filter { $0 == 204 }.map { _ in anna.user }
        #expect(try sendersOfSignals(to: 1) == passed)
    }

    @Test("non-members and blocked users cannot type or signal")
    func refusals() throws {
        try call("PUT", "/v1/blocks/\(ben.user.digits)", by: anna)
        for (phone, code) in [(1, ErrorCode.notAllowed), (2, .notFound)] {
            phones[phone].say(.typing(chat: chat, isOn: true), in: &cluster)
            phones[phone].say(.signal(Signal(chat: chat, name: "x"), to: nil), in: &cluster)
            let codes = try news(phone).map { frame -> ErrorCode? in
                if case .error(nil, let report) = frame { report.code } else { nil }
            }
            #expect(codes == [code, code])
        }
        #expect(try news(0).isEmpty)
    }

    @Test("a message is refused until the one that it follows is there")
    func follows() throws {
        let first = try MessageDraft(decoding: cluster.draft(8, "first"))
        var second = try MessageDraft(decoding: cluster.draft(9, "second"))
        second.follows = first.clientID
        let responses = try [second, first, second].map {
            try cluster.call(.postMessage(chat), $0.encoded(), by: ben, at: 1)
        }
        #expect(responses.map(\.status) == [409, 201, 201])
        let error = try JSONValue.parse(responses[0].body)
        #expect(error["code"] == "out_of_order" && error["retry"] == "same")
    }
}
