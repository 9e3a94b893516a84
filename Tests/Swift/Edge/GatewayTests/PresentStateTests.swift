import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Messages
import Testing

@Suite("The present state of a message at the gateway")
struct PresentStateTests {
    private let ada = Rig.user(0)
    private let chat = ChatID(4)
    private var rig = Rig()

    private func amendment(
        _ seq: UInt64, of target: UInt64, text: String? = nil
    ) -> ChatEntry {
        var added = entry(seq, from: ada, "", kind: text == nil ? .delete : .edit)
        added.body = text.map { MessageBody(text: Bytes($0)) }
        let action: Amendment.Action = text == nil ? .delete : .edit
        added.details = [.amendment(Amendment(action, of: SequenceNumber(target)))]
        return added
    }

    private mutating func deliver(_ entries: ChatEntry...) {
        for entry in entries {
            rig.deliver(.appended(chat: chat, entry: entry, readers: [ada], removed: nil))
        }
    }

    /// Two messages and an edit of the first. They stay pushes 1 to 3.
    private mutating func deliverTexts() {
        deliver(entry(1, from: ada, "one"), entry(2, from: ada, "two"))
        deliver(amendment(3, of: 1, text: "typo"))
    }

    private func summary(_ frames: [ServerFrame]) -> [String] {
        frames.compactMap { frame in
            if case .gap(let push, _, let head) = frame { return "\(push) gap \(head.rawValue)" }
            guard case .entry(let push, let entry) = frame else { return nil }
            return "\(push) \(entry.text?.text ?? entry.kind.rawValue)"
        }
    }

    private mutating func call(
        _ target: String, _ method: HTTPMethod = .get, body: String = ""
    ) throws -> ConnectionID {
        let client = rig.connect()
        try rig.request(method, target, body: body, token: Rig.token(ada), on: client)
        return client
    }

    private mutating func body(on client: ConnectionID) throws -> Bytes {
        let response = try rig.response(on: client)
        return try #require(response).body
    }

    private mutating func resumed(after work: (inout Self) -> Void) throws -> [String] {
        let first = try rig.session(ada)
        guard case .welcome(let welcome)? = try rig.frames(on: first).first else { return [] }
        deliverTexts()
        rig.act { $0.clientClosed(first, at: $1, into: &$2) }
        work(&self)
        let second = try rig.session(ada, resume: (welcome.session, 0))
        return summary(try rig.frames(on: second))
    }

    @Test mutating func `a resumed session gets gaps in place of outdated texts`() throws {
        let pushes = try resumed { $0.deliver($0.amendment(4, of: 1, text: "right")) }
        #expect(pushes == ["1 gap 1", "2 two", "3 gap 3", "4 right"])
    }

    @Test mutating func `a waiting message that is deleted collapses into a gap`() throws {
        let pushes = try resumed {
            $0.deliver(entry(4, from: $0.ada, "no"), $0.amendment(5, of: 4))
        }
        #expect(pushes == ["1 gap 1", "2 two", "3 typo", "4 gap 5"])
    }

    @Test mutating func `frames that wait for a poll lose outdated texts`() throws {
        let welcome = try body(on: try call("/v1/poll", .post, body: #"{"op":"hello"}"#))
        let path = "/v1/poll/" + (try #require(JSONValue.parse(welcome)["session"]?.string))
        deliverTexts()
        var answers: [[String]] = []
        for (ack, target): (Int, UInt64) in [(0, 1), (1, 2)] {
            deliver(amendment(3 + target, of: target))
            let polled = try PolledFrames(decoding: try body(on: try call("\(path)?ack=\(ack)")))
            answers.append(summary(try polled.frames.map { try ServerFrame.decode($0) }))
        }
        #expect(answers[0] == ["1 gap 1", "2 two", "3 gap 3", "4 delete"])
        #expect(answers[1] == ["2 gap 2", "3 gap 3", "4 delete", "5 delete"])
    }

    /// The first message lasts for two seconds, and the second one for an hour.
    private mutating func deliverExpiring(from seq: UInt64) {
        for (seq, seconds): (UInt64, Int64) in [(seq, 2), (seq + 1, 3_600)] {
            var message = entry(seq, from: ada, "lasts \(seconds)")
            let end = WallTime(milliseconds: rig.now.wall.milliseconds + seconds * 1_000)
            message.details = [.lifetime(Lifetime(start: rig.now.wall, end: end))]
            deliver(message)
        }
    }

    @Test(arguments: [(1, "4 lasts 2"), (2, "4 gap 4")])
    mutating func `a waiting push becomes a gap when it expires`(seconds: Int, push: String) throws
    {
        let pushes = try resumed {
            $0.deliverExpiring(from: 4)
            $0.rig.pass(.seconds(seconds))
        }
        #expect(pushes.suffix(2) == [push, "5 lasts 3600"])
    }

    @Test(arguments: [(2, -600_000), (0, 2_000)] as [(Int, Int64)])
    mutating func `a push expires by the later of two clocks`(seconds: Int, offset: Int64) throws {
        let pushes = try resumed {
            $0.deliverExpiring(from: 4)
            $0.rig.pass(.seconds(seconds))
            $0.rig.gateway.clockOffsetMilliseconds = offset
        }
        #expect(pushes.suffix(2) == ["4 gap 4", "5 lasts 3600"])
    }

    @Test mutating func `a repeated poll has a gap in place of an expired text`() throws {
        let welcome = try body(on: try call("/v1/poll", .post, body: #"{"op":"hello"}"#))
        let session = try #require(JSONValue.parse(welcome)["session"]?.string)
        deliverExpiring(from: 1)
        for first in ["1 lasts 2", "1 gap 1"] {
            let answer = try body(on: try call("/v1/poll/\(session)?ack=0"))
            let frames = try PolledFrames(decoding: answer).frames.map {
                try ServerFrame.decode($0)
            }
            #expect(summary(frames) == [first, "2 lasts 3600"])
            rig.pass(.seconds(2))
        }
    }

    @Test mutating func `an edit has the fields that it empties, and no hash`() throws {
        let client = try rig.session(ada)
        var edit = amendment(3, of: 1, text: "")
        edit.details += [.replaces([.mentions]), .edited(SequenceNumber(5)), .bodyHash(9)]
        deliver(edit)
        guard case .entry(_, let frame)? = try rig.frames(on: client).last else {
            throw RigFailure.noUpgrade
        }
        #expect(frame.text == "" && frame.bodyHash == nil && frame.edited == nil)
        #expect(frame.editedFields == [.mentions])
    }

    @Test mutating func `only messages can be asked for`() throws {
        _ = try call("/v1/chats/4/messages?only=messages&limit=7")
        let query = MessageQuery.filtered(
            chat: chat, user: ada, anchor: .newest, limit: 7, PageFilter(isOnlyMessages: true))
        #expect(rig.asked.map(\.question) == [.query(query, chat: chat)])
        let other = try body(on: try call("/v1/chats/4/messages?only=edits"))
        #expect(other.text?.contains("invalid_field") == true)
    }

    @Test mutating func `a search leaves out what the user has cleared`() throws {
        let client = try call("/v1/search?q=hi&chat=4")
        let hits = [3, 2].map { FoundEntry(chat: chat, entry: entry($0, from: ada, "hi")) }
        rig.answer(.page(.found(SearchPage(hits: hits, reached: nil))))
        var settings = ChatSettings()
        settings.hiddenThrough = SequenceNumber(2)
        rig.answer(.found(.settings(settings)))
        rig.answer(.found(.profiles([])))
        #expect(try SearchAnswer(decoding: try body(on: client)).entries.map(\.seq.rawValue) == [3])
    }

    @Test mutating func `a search that meets cleared hits is repeated past them`() throws {
        let client = try call("/v1/search?q=hi&chat=4")
        let hits = [3, 2].map { FoundEntry(chat: chat, entry: entry($0, from: ada, "hi")) }
        rig.answer(.page(.found(SearchPage(hits: hits, reached: hits[1].place))))
        var settings = ChatSettings()
        settings.hiddenThrough = SequenceNumber(2)
        rig.answer(.found(.settings(settings)))
        rig.answer(.page(.found(SearchPage(hits: [hits[0]], reached: nil))))
        rig.answer(.found(.profiles([])))
        let page = try SearchAnswer(decoding: try body(on: client))
        #expect(page.entries.map(\.seq.rawValue) == [3] && page.cursor == nil)
    }

    @Test mutating func `a search among few groups needs one look-up, after its hits`() throws {
        let groups = (100..<104).map { ReplicaGroupID(numericCast($0)) }
        rig.act { $0.streamingGroupsChanged(to: groups, at: $1, into: &$2) }
        let bob = Rig.user(1)
        let client = try call("/v1/search?q=hi&limit=5")
        let hits = [entry(3, from: ada, "hi"), entry(2, from: bob, "hi")].map {
            FoundEntry(chat: chat, entry: $0)
        }
        rig.answer(.page(.found(SearchPage(hits: hits, reached: nil))))
        let query = PrivacyQuery.hitContext(senders: [ada, bob].sorted(), for: ada)
        #expect(rig.asked.map(\.question) == [.lookUp(.privacy(query))])
        let profiles = [Profile(user: ada, name: "ada"), Profile(user: bob, name: "bob")]
        let cleared = [ClearedChat(chat: chat, through: SequenceNumber(2))]
        rig.answer(.found(.hitContext(senders: profiles, cleared: cleared)))
        let page = try SearchAnswer(decoding: try body(on: client))
        #expect(page.entries.map(\.seq.rawValue) == [3])
        #expect(page.people.map(\.name) == ["ada"])
    }

    @Test(arguments: [true, false])
    mutating func `a search does without profiles, but not without the cleared chats`(
        hasChatList: Bool
    ) throws {
        let groups = (100..<104).map { ReplicaGroupID(numericCast($0)) }
        rig.act { $0.streamingGroupsChanged(to: groups, at: $1, into: &$2) }
        let client = try call("/v1/search?q=hi")
        let hits = [3, 2].map { FoundEntry(chat: chat, entry: entry($0, from: ada, "hi")) }
        rig.answer(.page(.found(SearchPage(hits: hits, reached: nil))))
        rig.answer(.failed(.overloaded))
        #expect(rig.asked.map(\.question) == [.lookUp(.chatList(of: ada))])
        guard hasChatList else {
            rig.answer(.failed(.overloaded))
            #expect(try rig.response(on: client)?.status == 503)
            return
        }
        var settings = ChatSettings()
        settings.hiddenThrough = SequenceNumber(2)
        let list = UserChatList(
            position: 1, count: 1, partitions: [.of(chat: chat)], settings: [chat],
            values: [settings], updates: UserUpdateList(through: .zero))
        rig.answer(.found(.chatList(list)))
        let page = try SearchAnswer(decoding: try body(on: client))
        #expect(page.entries.map(\.seq.rawValue) == [3])
        #expect(page.people.isEmpty)
    }

    @Test mutating func `a search among many groups looks up the chat list first`() throws {
        let groups = (100..<356).map { ReplicaGroupID(numericCast($0)) }
        rig.act { $0.streamingGroupsChanged(to: groups, at: $1, into: &$2) }
        var settings = ChatSettings()
        settings.hiddenThrough = SequenceNumber(2)
        let list = UserChatList(
            position: 1, count: 1, partitions: [.of(chat: chat)], settings: [chat],
            values: [settings], updates: UserUpdateList(through: .zero))
        let search = Search(user: ada, words: "hi", chat: nil, before: nil, limit: 5)
        let hits = [3, 2].map { FoundEntry(chat: chat, entry: entry($0, from: ada, "hi")) }
        let found = SearchPage(hits: hits, reached: nil)
        let steps: [(ClusterRequest, ClusterResponse)] = [
            (.lookUp(.chatList(of: ada)), .found(.chatList(list))),
            (.merged(.search(search), partitions: [list.partitions]), .page(.found(found))),
            (.lookUp(.people([ada], for: ada)), .found(.profiles([]))),
        ]
        let client = try call("/v1/search?q=hi&limit=5")
        for (question, answer) in steps {
            #expect(rig.asked.map(\.question) == [question])
            rig.answer(answer)
        }
        #expect(try SearchAnswer(decoding: try body(on: client)).entries.map(\.seq.rawValue) == [3])
    }

    private func row(unread: UInt64, hasAnswered: Bool = false) -> ClusterResponse {
        var head = ChatHead(
            chat: chat, kind: .direct, title: "", head: SequenceNumber(3), ord: 1,
            read: SequenceNumber(1), unread: unread, last: amendment(3, of: 2, text: "new"),
            membersVersion: 5)
        head.details = RowDetails(mentions: 0, role: .member, membersCount: 2, others: [])
        head.details?.lastMessage = entry(2, from: ada, "new")
        head.details?.hasAnswered = hasAnswered
        return .page(.listIn(.unnamed, index: .zero, [head], isDone: true, totals: UnreadTotals()))
    }

    @Test mutating func `a cleared chat has no newest message and is counted again`() throws {
        let client = try call("/v1/chats/4")
        rig.answer(row(unread: 1))
        var settings = ChatSettings()
        settings.hiddenThrough = SequenceNumber(2)
        rig.answerSettings(settings)
        let query = MessageQuery.shownRow(chat: chat, user: ada, cleared: SequenceNumber(2))
        #expect(rig.asked.map(\.question) == [.query(query, chat: chat)])
        rig.answer(row(unread: 0))
        let shown = try ConversationHead(decoding: try body(on: client))
        #expect(shown.unread == 0 && shown.lastMessage == nil)
        #expect(shown.last?.text == "" && shown.last?.bodyHash == 0)
    }

    @Test mutating func `a chat's settings are not used without the user's blocks`() throws {
        let client = try call("/v1/chats/4")
        rig.answer(row(unread: 1))
        var settings = ChatSettings()
        settings.isPinned = true
        rig.answer(.found(.settings(settings)))
        #expect(rig.asked.map(\.question) == [.lookUp(.blocked(by: ada))])
        rig.answer(.found(.refused(.notFound)))
        let shown = try ConversationHead(decoding: try body(on: client))
        #expect(shown.unread == 1 && !shown.settings.isPinned)
    }

    @Test(arguments: [false, true])
    mutating func `a request that was answered is accepted again`(hasAnswered: Bool) throws {
        let client = try call("/v1/chats/4")
        rig.answer(row(unread: 1, hasAnswered: hasAnswered))
        var settings = ChatSettings()
        settings.request = ChatRequest(from: UserID(9))
        rig.answerSettings(settings)
        let shown = try ConversationHead(decoding: try body(on: client))
        #expect(shown.lastMessage?.text == "new")
        #expect(shown.settings.requestedBy == (hasAnswered ? nil : UserID(9)))
        let accepted = AnsweredChat(chat: chat, user: ada, membersVersion: 5)
        #expect(rig.asked.map(\.question) == (hasAnswered ? [.record(.answered([accepted]))] : []))
    }
}
