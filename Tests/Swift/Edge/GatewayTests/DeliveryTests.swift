import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Testing

@Suite struct DeliveryTests {
    let ada = Rig.user(0)
    let bob = Rig.user(1)
    let chat = ChatID(4)

    private func appended(
        _ seq: UInt64, _ text: String, chat: UInt64 = 4, to readers: [UserID]
    ) -> DeliveryEvent {
        .appended(
            chat: ChatID(chat), entry: entry(seq, from: ada, text), readers: readers,
            removed: nil)
    }

    @Test func `entries that follow each other in a large chat share a write`() throws {
        var rig = Rig()
        let members = (0..<40).map { Rig.user($0) }
        let sockets = try members.map { try rig.session($0) }
        rig.pass(.milliseconds(25))
        func pushes(_ member: Int) throws -> [UInt64] {
            try rig.frames(on: sockets[member]).compactMap(\.push)
        }
        rig.deliver(appended(1, "at once", to: members))
        for seq in UInt64(2)...4 { rig.deliver(appended(seq, "collected", to: members)) }
        #expect(try pushes(0) == [1])
        // An answer leaves at once, and takes the entries along.
        rig.text(#"{"op":"ping"}"#, on: sockets[0])
        #expect(try pushes(0) == [2, 3, 4])
        rig.deliver(appended(1, "in a small chat", chat: 5, to: [members[0]]))
        #expect(try pushes(0) == [5])
        rig.pass(.milliseconds(24))
        #expect(try pushes(1) == [1])
        rig.pass(.milliseconds(1))
        #expect(try pushes(1) == [2, 3, 4])
        // Large output does not wait, and nothing is lost when a socket closes.
        let long = String(repeating: "x", count: 3_000)
        for seq in UInt64(5)...7 { rig.deliver(appended(seq, long, to: members)) }
        rig.deliver(appended(8, "collected", to: members))
        #expect(try pushes(1) == [5, 6, 7])
        rig.text("no frame", on: sockets[1])
        #expect(try pushes(1) == [8] && rig.closed.contains(sockets[1]))
    }

    @Test func `an entry reaches all sessions of its readers and no others`() throws {
        var rig = Rig()
        let phone = try rig.session(ada, device: 5)
        let laptop = try rig.session(ada, device: 6)
        let other = try rig.session(bob)
        for client in [phone, laptop, other] { _ = try rig.messages(on: client) }
        rig.deliver(appended(1, "one", to: [ada]))
        rig.deliver(appended(2, "two", to: [ada, bob]))
        for client in [phone, laptop] {
            let frames = try rig.frames(on: client)
            #expect(frames.map(\.push) == [1, 2])
            guard case .entry(_, let entry)? = frames.first else {
                Issue.record("\(frames)")
                return
            }
            #expect(entry.text == "one")
            #expect(entry.from == ada)
            #expect(entry.clientID != nil)
            #expect(entry.digest == 3)
        }
        #expect(try rig.frames(on: other).map(\.push) == [1])
        #expect(rig.gateway.counters.delivered == 5)
    }

    @Test func `a large entry is pushed as a preview without a hash of its content`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.deliver(appended(1, String(repeating: "é", count: 12_000), to: [ada]))
        rig.deliver(appended(2, String(repeating: "x", count: 10_000), to: [ada]))
        let frames = try rig.frames(on: client)
        guard case .entry(1, let preview) = frames[0], case .entry(2, let whole) = frames[1] else {
            Issue.record("\(frames)")
            return
        }
        #expect(preview.hasMore)
        #expect(preview.text == Bytes(String(repeating: "é", count: 1_024)))
        #expect(preview.bodyHash == nil)
        #expect(!whole.hasMore)
        #expect(whole.text?.count == 10_000)
    }

    @Test func `joining, leaving and reading are pushed to the devices of the user concerned`()
        throws
    {
        var rig = Rig()
        let (client, other) = (try rig.session(ada), try rig.session(bob))
        _ = try (rig.messages(on: client), rig.messages(on: other))
        rig.deliver(
            .appended(
                chat: chat, entry: entry(1, from: ada, "", kind: .join, users: [bob]),
                readers: [ada, bob], removed: nil))
        rig.deliver(.marked(Mark(chat: chat, user: bob, read: SequenceNumber(1))))
        rig.deliver(
            .appended(
                chat: chat, entry: entry(2, from: ada, "", kind: .leave, users: [bob]),
                readers: [ada], removed: bob))
        let frames = try rig.frames(on: other)
        #expect(frames.map(\.push) == [1, 2, 3, 4])
        #expect(
            frames[0] == .change(push: 1, .chat(ConversationChange(chat: chat, change: .added))))
        guard case .entry(2, let join) = frames[1] else {
            Issue.record("\(frames)")
            return
        }
        #expect(join.kind == .join)
        #expect(join.users == [bob])
        var read = ConversationChange(chat: chat, change: .read, read: SequenceNumber(1))
        (read.unread, read.mentions, read.threadRead) = (0, 0, read.read)
        #expect(frames[2] == .change(push: 3, .chat(read)))
        #expect(
            frames[3] == .change(push: 4, .chat(ConversationChange(chat: chat, change: .removed))))
        #expect(try rig.frames(on: client).count == 2)
    }

    @Test func `entries for a slow client collapse into one gap, and push numbers have no gaps`()
        throws
    {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.backlog(200 << 10, on: client)
        let text = String(repeating: "x", count: 8_000)
        rig.deliver(appended(1, "small", chat: 7, to: [ada]))
        for seq in 1...20 { rig.deliver(appended(UInt64(seq), text, to: [ada])) }
        #expect(rig.takeSent(on: client).isEmpty)
        #expect(rig.gateway.counters.collapsed > 0)
        rig.backlog(0, on: client)
        let frames = try rig.frames(on: client)
        #expect(frames.map(\.push) == [1, 2])
        guard case .entry(1, let small) = frames[0] else {
            Issue.record("\(frames)")
            return
        }
        #expect(small.chat == ChatID(7))
        #expect(frames[1] == .gap(push: 2, chat: chat, head: SequenceNumber(20)))
        rig.deliver(appended(21, "again", to: [ada]))
        guard case .entry(3, let next)? = try rig.frames(on: client).first else {
            Issue.record("no entry behind the gap")
            return
        }
        #expect(next.seq == SequenceNumber(21))
        #expect(rig.closed.isEmpty)
    }

    @Test func `pushes continue without a report if the socket had no backlog`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        let text = String(repeating: "x", count: 12_000)
        rig.act { gateway, now, directives in
            for seq in 1...12 {
                let delivery = Delivery(
                    group: ReplicaGroupID(1), event: appended(UInt64(seq), text, to: [ada]))
                gateway.delivered(delivery, at: now, into: &directives)
            }
        }
        let first = try rig.frames(on: client).count
        #expect(first < 12)
        rig.pass(.milliseconds(20))
        #expect(try rig.frames(on: client).count == 12 - first)
        #expect(rig.gateway.counters.collapsed == 0)
    }

    @Test func `a socket that accepts nothing for a minute is closed`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.deliver(appended(1, "x", to: [ada]))
        rig.backlog(50, on: client)
        for _ in 0..<5 {
            rig.pass(.seconds(10))
            rig.text(#"{"op":"ping"}"#, on: client)
        }
        #expect(rig.closed.isEmpty)
        rig.pass(.seconds(11))
        #expect(try rig.messages(on: client).last == .close(code: 4006, reason: ""))
        #expect(rig.gateway.counters.tooSlow == 1)
    }

    @Test func `a connection closes if too much waits that cannot collapse`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.backlog(500 << 10, on: client)
        for number in 0..<8_000 where rig.closed.isEmpty {
            let mark = Mark(chat: ChatID(UInt64(number)), user: ada, read: SequenceNumber(1))
            rig.deliver(.marked(mark))
        }
        #expect(rig.closed == [client])
        #expect(try rig.messages(on: client) == [.close(code: 4006, reason: "")])
    }

    @Test func `an interruption sends a gap for each chat that has changed`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.interrupt(since: 40)
        #expect(rig.asked.map(\.question) == [.updates(ada, since: 40)])
        rig.answer(.failed(.noQuorum))
        #expect(rig.asked.isEmpty)
        rig.pass(.seconds(2))
        #expect(rig.asked.map(\.question) == [.updates(ada, since: 40)])
        let read = SequenceNumber(3)
        rig.answer(
            .page(
                .updates(
                    [
                        .changed(ChatID(4), head: SequenceNumber(9), read: nil), .left(ChatID(5)),
                        .changed(ChatID(7), head: SequenceNumber(8), read: read),
                    ], isDone: false)))
        #expect(rig.asked.map(\.question) == [.updates(ada, since: 40, after: 7)])
        rig.answer(.page(.updates([], isDone: true)))
        #expect(rig.asked.isEmpty)
        #expect(
            try rig.frames(on: client) == [
                .gap(push: 1, chat: ChatID(4), head: SequenceNumber(9)),
                .change(push: 2, .chat(ConversationChange(chat: ChatID(5), change: .removed))),
                .gap(push: 3, chat: ChatID(7), head: SequenceNumber(8)),
                .change(
                    push: 4, .chat(ConversationChange(chat: ChatID(7), change: .read, read: read))),
            ])
    }

    @Test func `an interruption of the accounts' stream sends what concerns the user`() throws {
        var rig = Rig(ofAccounts: true)
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.interrupt(since: 40)
        let question = ClusterRequest.lookUp(.updates(of: ada, since: LogIndex(40)))
        #expect(rig.asked.map(\.question) == [question])
        rig.answer(.failed(.noQuorum))
        rig.pass(.seconds(2))
        #expect(rig.asked.map(\.question) == [question])
        let list = [UserUpdate.data(key: "theme", version: 3), .friend(Rig.user(1), .accepted)]
        rig.answer(.found(.updates(UserUpdateList(through: LogIndex(44), list))))
        #expect(
            try rig.frames(on: client) == [
                .change(push: 1, .data(key: "theme", version: 3)),
                .change(push: 2, .friend(Rig.user(1), .accepted)),
            ])
        #expect(rig.asked.isEmpty)
    }

    @Test func `after an interruption, a gap comes before the next entry of each chat`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.interrupt(since: 40)
        for seq in 7...8 { rig.deliver(appended(UInt64(seq), "x", to: [ada])) }
        let answer = ClusterResponse.page(
            .updates([.changed(chat, head: SequenceNumber(7), read: nil)], isDone: true))
        rig.answer(answer)
        rig.deliver(appended(9, "x", to: [ada]))
        let frames = try rig.frames(on: client)
        #expect(frames.first == .gap(push: 1, chat: chat, head: SequenceNumber(6)))
        // The answer is older than the entries, so it says nothing new.
        #expect(frames.map(\.push) == [1, 2, 3, 4])
        #expect(frames.dropFirst().allSatisfy { if case .entry = $0 { true } else { false } })
    }

    @Test func `what is missed while a group is asked is asked for again`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        rig.interrupt(since: 40)
        rig.interrupt(since: 60)
        #expect(rig.asked.count == 1)
        rig.answer(.page(.updates([], isDone: true)))
        #expect(rig.asked.map(\.question) == [.updates(ada, since: 40)])
        rig.answer(.page(.updates([], isDone: true)))
        #expect(rig.asked.isEmpty)
    }

    @Test func `a group that is missing in a list is asked until its chats can be told`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        let cursor = SyncCursor(groups: [.init(group: Rig.group, index: LogIndex(30))])
        rig.text(#"{"op":"sync","id":1,"cursor":"\#(cursor.encoded().text ?? "")"}"#, on: client)
        rig.answerList([], missing: [HeadsPosition(group: Rig.group, index: LogIndex(30))])
        guard case .ok(_, .conversations(let page))? = try rig.frames(on: client).first else {
            Issue.record("no page")
            return
        }
        let next = try #require(SyncCursor(decoding: page.cursor))
        #expect(next.index(of: Rig.group) == LogIndex(30))
        for _ in 0..<3 {
            #expect(rig.asked.map(\.question) == [.updates(ada, since: 30)])
            rig.answer(.failed(.noQuorum))
            rig.pass(.seconds(1))
        }
        let update = ChatUpdate.changed(chat, head: SequenceNumber(5), read: nil)
        rig.answer(.page(.updates([update], isDone: true)))
        #expect(
            try rig.frames(on: client) == [.gap(push: 1, chat: chat, head: SequenceNumber(5))])
    }

    @Test func `a missing group that owes all its rows goes back to zero in the cursor`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        _ = try rig.messages(on: client)
        let cursor = SyncCursor(groups: [.init(group: Rig.group, index: LogIndex(30))])
        rig.text(#"{"op":"sync","id":1,"cursor":"\#(cursor.encoded().text ?? "")"}"#, on: client)
        rig.answerList([], missing: [HeadsPosition(group: Rig.group, index: .zero)])
        guard case .ok(_, .conversations(let page))? = try rig.frames(on: client).first else {
            Issue.record("no page")
            return
        }
        #expect(
            SyncCursor(decoding: page.cursor)?.groups == [.init(group: Rig.group, index: .zero)])
    }

    @Test func `a closed connection gets nothing, and soon holds no state`() throws {
        var rig = Rig()
        let client = try rig.session(ada)
        rig.act { $0.clientClosed(client, at: $1, into: &$2) }
        _ = rig.takeSent(on: client)
        rig.deliver(appended(1, "x", to: [ada]))
        #expect(rig.takeSent(on: client).isEmpty)
        #expect(rig.gateway.counters.sessions == 0)
        rig.pass(.seconds(120))
        let before = rig.asked.map(\.question)
        rig.interrupt(since: 0)
        #expect(rig.asked.map(\.question) == before)
    }
}
