import Base
import ChatTypes
import ChatWire
import ClusterNode
import PushWire
import Settings
import TestSupport
import Testing

extension PushNotice {
    fileprivate var message: Message? {
        if case .message(let message) = content { message } else { nil }
    }
}

@Suite("Notifications through push services")
struct PushServiceTests {
    private static func scene(
        nodes: Int = 1, showsTexts: Bool = true, sandboxKeyID: String? = nil
    ) throws -> HookScene {
        var push = PushSettings()
        push.webPush = PushSettings.WebPush(contact: "mailto:ops@example.org")
        push.apns = PushSettings.APNs(keyID: "K", team: "T", topic: "org.example")
        push.apns?.sandboxKeyID = sandboxKeyID
        push.hostsAllowed = ["one.example", "two.example"]
        push.showsTexts = showsTexts
        return try HookScene(nodes: nodes, push: push, "notify", "unread")
    }

    private static func subscription(at host: String) -> String {
        let key = Base64URL.encode(Bytes([UInt8](repeating: 4, count: 65)))
        let secret = Base64URL.encode(Bytes([UInt8](repeating: 1, count: 16)))
        return #"{"endpoint":"https://\#(host)/7","keys":{"p256dh":"\#(key)","auth":"\#(secret)"}}"#
    }

    @Test(arguments: [true, false])
    func `a group without a title is told from a direct chat`(isGroup: Bool) throws {
        var scene = try Self.scene()
        let chat = isGroup ? try scene.group(of: [scene.ben]) : scene.chat
        try scene.write("hello", to: chat)
        scene.cluster.pass(.seconds(3))
        let message = try #require(scene.cluster.hook.notices.last?.message)
        #expect(message.chatTitle.isEmpty && message.isUntitledGroup == isGroup)
    }

    @Test func `a hook gets the options of a token`() throws {
        var scene = try Self.scene()
        let body = #"{"provider":"fcm","token":"x","data_only":true,"channel":"chats"}"#
        try scene.cluster.perform("PUT /v1/devices/2/push", body, by: scene.ben)
        try scene.write("hello", to: scene.group(of: [scene.ben]))
        #expect(scene.texts(after: 3) == ["hello"])
        let event = try #require(scene.cluster.hook.accepted.first)
        #expect(event["data_only"] == true && event["channel"] == "chats")
        #expect(event["untitled_group"] == true)
    }

    @Test(arguments: [true, false])
    func `a notice has name, title, text and total, and hooks get the other tokens`(
        showsTexts: Bool
    ) throws {
        var scene = try Self.scene(showsTexts: showsTexts)
        let other = try scene.person(token: "x", provider: "fcm")
        let group = try scene.group(of: [scene.ben, other])
        try scene.cluster.perform(
            "PATCH /v1/chats/\(group.digits)", #"{"title":"Team"}"#, by: scene.anna)
        try scene.cluster.perform(
            "PATCH /v1/users/me", #"{"display_name":"Anna K"}"#, by: scene.anna)
        try scene.write("hello", to: group)
        #expect(scene.texts(after: 3) == ["hello"])
        let event = try #require(scene.cluster.hook.accepted.first)
        #expect(event["token"] == "x" && event["name"] == "Anna K" && event["title"] == "Team")
        let notice = try #require(scene.cluster.hook.notices.first)
        #expect(scene.cluster.hook.notices.count == 1)
        #expect(notice.token == "740f" && notice.user == scene.ben.user && notice.unreadTotal == 1)
        #expect(notice.message?.senderName == "Anna K" && notice.message?.chatTitle == "Team")
        #expect(notice.message?.text == (showsTexts ? "hello" : nil))
    }

    @Test(arguments: [2_048, 2_049])
    func `a sealed reply has its thread, its end and a short ciphertext`(bytesCount: Int) throws {
        var scene = try Self.scene()
        let members = [scene.ben, try scene.person(token: "x", provider: "fcm")].map(\.user)
        var group = GroupRequest(members: members)
        group.isSealed = true
        let created: ConversationAnswer = try scene.cluster.get(
            .createChat, ConversationRequest.group(group).encoded(), by: scene.anna, at: 0)
        try scene.accept(created.chat, by: [scene.ben])
        try scene.cluster.expire(created.chat, afterSeconds: 60, by: scene.anna)
        let bytes = LargestSamples.bytes(bytesCount)
        var receipts: [SendReceipt] = []
        for number: UInt64 in [1, 2] {
            var draft = try MessageDraft(decoding: scene.cluster.draft(number, ""))
            (draft.mentions, draft.extras) = (members, MessageExtras())
            draft.extras?.ciphertext = Ciphertext(bytes)
            draft.extras?.thread = receipts.first?.seq
            receipts.append(
                try scene.cluster.get(
                    .postMessage(created.chat), draft.encoded(), by: scene.anna, at: 0))
        }
        scene.cluster.pass(.seconds(6))
        let message = try #require(scene.cluster.hook.notices.last?.message)
        let entry = try #require(scene.cluster.hook.accepted.last?["entry"])
        let end = receipts[1].time.milliseconds + 60_000
        #expect(message.isSealed && message.ciphertext == (bytesCount == 2_048 ? bytes : nil))
        #expect(entry["sealed"]?.string == message.ciphertext.map { Base64.text(of: $0) })
        #expect(message.thread == receipts[0].seq && entry["thread"] != nil)
        #expect(message.expires?.milliseconds == end && entry["expires"]?.integer == end)
    }

    @Test func `no retry outlasts its message`() throws {
        var scene = try Self.scene()
        try scene.cluster.expire(scene.chat, afterSeconds: 8, by: scene.anna)
        scene.cluster.hook.outcome = { _ in .serviceFailed(retryAfter: .zero) }
        try scene.write("brief")
        scene.cluster.pass(.seconds(8))
        let tried = scene.cluster.hook.notices.count
        scene.cluster.pass(.seconds(20))
        #expect(tried > 1 && scene.cluster.hook.notices.count == tried)
    }

    @Test func `reading elsewhere brings the new total once, and never by Web Push`() throws {
        var scene = try Self.scene()
        let browser = try scene.person(
            token: Self.subscription(at: "one.example"), provider: "webpush")
        let other = try scene.person(token: "x", provider: "fcm")
        let group = try scene.group(of: [scene.ben, browser, other])
        try scene.write("direct")
        // The second message is read in time, so nothing has rung.
        for seconds in [3, 0] {
            try scene.write("to all", to: group)
            scene.cluster.pass(.seconds(seconds))
            for person in [scene.ben, browser, other] {
                try scene.cluster.perform(
                    "PUT /v1/chats/\(group.digits)/marks", #"{"read":99}"#, by: person)
            }
            scene.cluster.pass(.seconds(5))
        }
        let silent = scene.cluster.hook.notices.filter { $0.message == nil }
        #expect(silent.map(\.content) == [.read(group, through: SequenceNumber(2))])
        #expect(silent.map(\.token) == ["740f"] && silent.map(\.unreadTotal) == [1])
        #expect(scene.cluster.hook.accepted.map { $0["kind"] } == ["notify", "unread"])
        #expect(scene.cluster.hook.accepted.map { $0["unread_total"] } == [1, 0])
    }

    @Test func `silent events after threads have the same position, but different ids`() throws {
        var scene = try HookScene("notify", "unread")
        try scene.write("first", "second")
        for first: UInt64 in 2...3 { try scene.write("reply", thread: first) }
        for readScope in [#""threads":false"#, #""thread":2"#, #""thread":3"#] {
            scene.cluster.pass(.seconds(3))
            try scene.change("marks", #"{"read":5,\#(readScope)}"#)
        }
        scene.cluster.pass(.seconds(3))
        let events = scene.cluster.hook.accepted.filter { $0["kind"] == "unread" }
        #expect(events.map { $0["read"] } == [5, 5, 5])
        #expect(events.map { $0["unread_total"] } == [2, 1, 0])
        let ids = events.compactMap { $0["event"]?.string }
        #expect(Set(ids).count == 3)
        // Even the first has a time, because a restore can bring its position back.
        let times: [Int64?] = ids.map { Int64($0.split(separator: "-")[3]) }
        #expect(times.allSatisfy { $0 ?? 0 >= Cluster.wallStart })
    }

    @Test func `a host that fails costs only its own notifications, and they follow`() throws {
        var scene = try Self.scene()
        let tokens = ["one.example", "two.example"].map(Self.subscription)
        let group = try scene.group(tokens: tokens, provider: "webpush")
        scene.cluster.hook.outcome = {
            $0.token == tokens[0] ? .serviceFailed(retryAfter: .seconds(60)) : .delivered
        }
        for text in ["one", "two"] {
            try scene.write(text, to: group)
            scene.cluster.pass(.seconds(3))
            #expect(scene.cluster.hook.delivered.last?.message?.text == text)
        }
        #expect(scene.cluster.hook.notices.count { $0.token == tokens[0] } == 1)
        scene.cluster.hook = TestHook()
        scene.cluster.pass(.seconds(60))
        #expect(scene.cluster.hook.notices.map(\.token) == [tokens[0]])
        #expect(scene.cluster.hook.notices.map(\.message?.text) == ["two"])
    }

    @Test func `a refused key for the sandbox delays no store build`() throws {
        var scene = try Self.scene(sandboxKeyID: "S")
        let body = #"{"provider":"apns","token":"740f","environment":"sandbox"}"#
        try scene.cluster.perform("PUT /v1/devices/2/push", body, by: scene.ben)
        let other = try scene.person(token: "good")
        let group = try scene.group(of: [scene.ben, other])
        scene.cluster.hook.outcome = {
            $0.options.environment == .sandbox
                ? .serviceFailed(retryAfter: .seconds(60)) : .delivered
        }
        for text in ["one", "two"] {
            try scene.write(text, to: group)
            scene.cluster.pass(.seconds(3))
            #expect(scene.cluster.hook.delivered.last?.message?.text == text)
        }
        #expect(scene.cluster.hook.notices.count { $0.token == "740f" } == 1)
    }

    @Test func `a request that hangs delays no other device of its chat`() throws {
        var scene = try Self.scene()
        let group = try scene.group(tokens: ["hangs", "good"])
        scene.cluster.hook.outcome = { $0.token == "hangs" ? nil : .delivered }
        for text in ["one", "two", "three"] {
            try scene.write(text, to: group)
            scene.cluster.pass(.seconds(3))
            #expect(scene.cluster.hook.delivered.last?.message?.text == text)
        }
        #expect(scene.cluster.hook.notices.count == 4)
    }

    @Test func `the failing devices of a few users never pause a service`() throws {
        var scene = try Self.scene()
        let group = try scene.group(tokens: (1...8).map(String.init))
        scene.cluster.hook.outcome = {
            $0.token == "740f" ? .delivered : .deviceFailed(retryAfter: .zero)
        }
        try scene.write("to all", to: group)
        scene.cluster.pass(.seconds(40))
        // Each device is tried after 2, 3, 5, 9, 17 and 33 seconds.
        #expect(scene.cluster.hook.notices.count == 8 * 6)
    }

    @Test func `failures of one device in several chats at once count as one`() throws {
        var scene = try Self.scene()
        let groups = try (1...8).map { _ in
            try scene.group(of: [scene.ben])
        }
        scene.cluster.pass(.seconds(5))
        scene.cluster.hook.outcome = { _ in .deviceFailed(retryAfter: .zero) }
        for group in groups { try scene.write("hello", to: group) }
        scene.cluster.pass(.milliseconds(2_500))
        scene.cluster.hook = TestHook()
        scene.cluster.pass(.seconds(4))
        #expect(scene.cluster.hook.delivered.count == 8)
    }

    @Test(arguments: [(PushAnswer.Outcome.dead, 1), (.rejected, 2), (.tokenRefused, 1)])
    func `a dead or refused token is not tried again at once`(
        outcome: PushAnswer.Outcome, count: Int
    ) throws {
        var scene = try Self.scene()
        scene.cluster.hook.outcome = { _ in outcome }
        for text in ["one", "two"] {
            try scene.write(text)
            scene.cluster.pass(.seconds(20))
        }
        #expect(scene.cluster.hook.notices.count == count)
    }

    @Test(.needsOptimizer) func `a refused token stays, and is tried again after an hour`() throws {
        var scene = try Self.scene()
        let group = try scene.group(tokens: ["bad", "good"])
        scene.cluster.hook.outcome = { $0.token == "bad" ? .tokenRefused : .delivered }
        for text in ["one", "two"] {
            try scene.write(text, to: group)
            scene.cluster.pass(.seconds(4))
        }
        #expect(scene.cluster.hook.notices.map(\.token).sorted() == ["bad", "good", "good"])
        scene.cluster.pass(.seconds(3_600))
        scene.cluster.hook = TestHook()
        try scene.write("three", to: group)
        scene.cluster.pass(.seconds(4))
        #expect(scene.cluster.hook.delivered.map(\.token).sorted() == ["bad", "good"])
    }

    @Test(.needsOptimizer, arguments: [23, 25])
    func `a notification is dropped once its message is a day old`(hours: Int) throws {
        var scene = try Self.scene()
        scene.cluster.hook.outcome = { _ in .serviceFailed(retryAfter: .seconds(20)) }
        try scene.write("old")
        scene.cluster.pass(.seconds(5))
        scene.cluster.nodes[0].wallOffset = Int64(hours) * 3_600_000
        scene.cluster.hook = TestHook()
        scene.cluster.pass(.seconds(40))
        let texts: [String] = scene.cluster.hook.delivered.compactMap { $0.message?.text }
        #expect(texts.count == (hours < 24 ? 1 : 0))
    }

    @Test func `a notice that must wait for 15 minutes silences neither its chat nor others`()
        throws
    {
        var scene = try Self.scene()
        let group = try scene.group(of: [scene.ben])
        scene.cluster.hook.outcome = {
            $0.message?.text == "fails" ? .noticeFailed(retryAfter: .seconds(900)) : .delivered
        }
        for (text, chat) in [("fails", scene.chat), ("other", group), ("later", scene.chat)] {
            try scene.write(text, to: chat)
            scene.cluster.pass(.seconds(3))
        }
        #expect(scene.cluster.hook.notices.map(\.message?.text) == ["fails", "other", "later"])
    }

    @Test func `a notification outlives the leader that could not send it`() throws {
        var scene = try Self.scene(nodes: 3)
        scene.cluster.hook.outcome = { _ in nil }
        try scene.write("one")
        scene.cluster.pass(.seconds(5))
        scene.cluster.kill(
            try #require(scene.cluster.leader(of: scene.cluster.group(of: scene.chat))))
        scene.cluster.hook = TestHook()
        scene.cluster.pass(.seconds(15))
        #expect(scene.cluster.hook.delivered.map(\.message?.text) == ["one"])
    }

    @Test func `a direct chat has its turn before a large group is through`() throws {
        var scene = try Self.scene()
        let group = try scene.group(tokens: (1...90).map(String.init))
        scene.cluster.hook.outcome = { _ in .serviceFailed(retryAfter: .seconds(10)) }
        try scene.write("to all", to: group)
        try scene.write("direct")
        scene.cluster.pass(.seconds(5))
        scene.cluster.hook = TestHook()
        scene.cluster.pass(.seconds(10))
        let texts = scene.cluster.hook.delivered.map(\.message?.text)
        #expect(texts.count == 91 && texts.prefix(24).contains("direct"))
    }
}
