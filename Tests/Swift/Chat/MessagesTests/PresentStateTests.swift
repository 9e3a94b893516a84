import Base
import ChatTypes
import MessageWire
import Messages
import Testing

extension ChatEntry {
    fileprivate var text: Bytes? { body?.text }
}

extension TestGroup {
    fileprivate mutating func leaveMemory(_ isFlushed: Bool) throws {
        guard isFlushed else { return }
        flush()
        writeRun()
        self = try restored()
    }

    fileprivate mutating func add(_ user: UInt64, version: UInt64) throws {
        _ = try change(version, .join([ChatMember(user: UserID(user), role: .member)]))
    }

    fileprivate func shownRow(of user: UInt64, cleared: UInt64 = 0) throws -> ChatHead? {
        let query = MessageQuery.shownRow(
            chat: Self.chat, user: UserID(user), cleared: SequenceNumber(cleared))
        guard case .listIn(_, _, let rows, _, _) = try ask(query) else { return nil }
        return rows.first
    }

    /// What a user gets if the leader streams all entries only now.
    fileprivate func latePushes(to user: UInt64) -> [ChatEntry] {
        var (events, writer) = ([DeliveryEvent](), ByteWriter())
        var count = 0
        for change in changes {
            machine.addEvents(of: change, where: { _ in true }, to: &events)
            count += machine.encodeEvents(of: change, where: { _ in true }, into: &writer)
        }
        #expect(count == events.count)
        #expect(writer.take().array == events.flatMap { $0.encoded().array })
        return events.compactMap { event in
            guard case .appended(_, let entry, let readers, _) = event else { return nil }
            return readers.contains(UserID(user)) ? entry : nil
        }
    }

    fileprivate func messages(
        of user: UInt64, _ anchor: PageAnchor, limit: UInt16
    ) throws -> [UInt64]? {
        let query = MessageQuery.filtered(
            chat: Self.chat, user: UserID(user), anchor: anchor, limit: limit,
            PageFilter(isOnlyMessages: true))
        guard case .page(let entries, _) = try ask(query) else { return nil }
        return entries.map(\.seq.rawValue)
    }

    fileprivate func notice(
        after seq: UInt64 = 0, blocked: [UInt64] = [], isMentionsOnly: Bool = false
    ) throws -> Bytes? {
        let wanted = WantedNotice(
            chat: Self.chat, user: UserID(1), after: SequenceNumber(seq),
            isMentionsOnly: isMentionsOnly, blocked: blocked.map { UserID($0) })
        guard case .notices(let found) = try ask(.notices([wanted])), found.count == 1 else {
            return "no answer"
        }
        return found[0]?.entry.text
    }
}

@Suite("The present state of a message")
struct PresentStateTests {
    private func expectChain(_ entries: [ChatEntry]) {
        for (before, entry) in zip(entries, entries.dropFirst()) {
            #expect(EntryDigest.digest(of: entry, after: before.digest) == entry.digest)
        }
    }

    @Test(
        "a newcomer gets an edit of an earlier message without content", arguments: [false, true])
    func newcomer(isFlushed: Bool) throws {
        var group = try TestGroup(users: [1], history: .joined)
        _ = try group.post("old", by: 1)
        _ = try group.amend(2, .pin(isOn: true), by: 1)
        try group.add(2, version: 2)
        try group.leaveMemory(isFlushed)
        _ = try group.amend(2, .edit, by: 1, text: "new", data: "1")
        var pushed: [[UserID]: Bytes] = [:]
        for case .appended(_, let entry, let readers, _) in group.effects {
            pushed[readers] = entry.text
        }
        #expect(pushed == [[UserID(1)]: "new", [UserID(2)]: ""])
        try group.leaveMemory(isFlushed)
        let page = try #require(try group.page(of: 2))
        #expect(page.map(\.text) == [nil, ""])
        #expect(!page[1].details.contains(.data("1")) && !page[1].details.contains(.deleted))
        expectChain(page)
        let row = try #require(try group.shownRow(of: 2))
        #expect(row.last == page.last)
        #expect(row.details?.lastMessage == nil)
        #expect(row.details?.pins == [])
        #expect(try group.head(of: 2)?.last == page.last)
        #expect(try group.shownRow(of: 1)?.details?.pins == [SequenceNumber(2)])
    }

    @Test("a replaced edit has the present text and data", arguments: [false, true])
    func replacedEdit(isFlushed: Bool) throws {
        var group = try TestGroup(users: [1])
        _ = try group.post("one", by: 1)
        _ = try group.amend(2, .edit, by: 1, text: "two", data: "2")
        _ = try group.amend(2, .edit, by: 1, text: "three", data: "3")
        _ = try group.amend(2, .edit, by: 1, text: "four")
        try group.leaveMemory(isFlushed)
        let page = try #require(try group.page(of: 1))
        #expect(page.map(\.text) == [nil, "four", "four", "four", "four"])
        #expect(page.map { $0.details.contains(.data("3")) } == [false, true, true, true, false])
        #expect(!page.contains { $0.details.contains(.deleted) })
        expectChain(page)
        let span = ChatSpan(chat: TestGroup.chat, after: .zero, through: SequenceNumber(5))
        let found = page.map { FoundEntry(chat: TestGroup.chat, entry: $0) }
        #expect(try group.ask(.entries([span])) == .entries(found))
    }

    @Test("late pushes have the present text, but not for a user who has left")
    func latePushes() throws {
        var group = try TestGroup(users: [1, 2, 3])
        _ = try group.post("first", by: 1)
        _ = try group.post("wrong", by: 1)
        _ = try group.post("erased", by: 3)
        _ = try group.amend(2, .edit, by: 1, text: "second")
        group.flush()
        _ = try group.change(2, .leave(UserID(2)))
        _ = try group.amend(2, .edit, by: 1, text: "third")
        _ = try group.amend(3, .delete, by: 1)
        _ = try group.apply(.erase(UserID(3)))
        let pushes = group.latePushes(to: 1)
        #expect(pushes.map(\.text) == [nil, "third", nil, nil, "third", nil, "third", nil])
        expectChain(pushes)
        #expect(group.latePushes(to: 2).map(\.text) == [nil, "", nil, nil, ""])
        expectChain(group.latePushes(to: 2))
    }

    @Test("a late push of an edit needs no run, also if its message is flushed")
    func latePushOfFlushedMessage() throws {
        var group = try TestGroup(users: [1])
        _ = try group.post("one", by: 1)
        _ = try group.amend(2, .edit, by: 1, text: "two", data: "2")
        try group.leaveMemory(true)
        _ = try group.amend(2, .edit, by: 1, text: "three")
        let change = try #require(group.changes.last)
        _ = try group.amend(2, .edit, by: 1, text: "four")
        var events: [DeliveryEvent] = []
        group.machine.addEvents(of: change, where: { _ in true }, to: &events)
        guard case .appended(_, let entry, _, _)? = events.first else {
            Issue.record("\(events)")
            return
        }
        #expect(entry.text == "four")
    }

    @Test("a row has the newest message if another entry is the last", arguments: [false, true])
    func lastMessage(isFlushed: Bool) throws {
        var group = try TestGroup(users: [1, 2])
        #expect(try group.shownRow(of: 2)?.details?.lastMessage == nil)
        _ = try group.post("old", by: 1)
        _ = try group.post("newest", by: 1)
        #expect(try group.shownRow(of: 2)?.details?.lastMessage == nil)
        _ = try group.amend(3, .edit, by: 1, text: "corrected")
        _ = try group.amend(2, .edit, by: 1, text: "older")
        try group.leaveMemory(isFlushed)
        let row = try #require(try group.shownRow(of: 2))
        #expect(row.last?.text == "older")
        #expect(row.details?.lastMessage?.text == "corrected")
        #expect(row.details?.hasAnswered == false)
        #expect(try group.shownRow(of: 1)?.details?.hasAnswered == true)
        _ = try group.amend(3, .delete, by: 1)
        let deleted = try #require(try group.shownRow(of: 2)?.details?.lastMessage)
        #expect(deleted.seq == SequenceNumber(3) && deleted.body == nil)
    }

    @Test("a page of messages is a page without the other entries", arguments: [false, true])
    func onlyMessages(isFlushed: Bool) throws {
        var group = try TestGroup(users: [1], history: .joined)
        for (round, others) in [0, 5, 1, 0, 0, 17, 2, 8].enumerated() {
            let seq = try group.post(by: 1).seq
            if round == 2 { try group.add(2, version: 2) }
            if round == 5 { try group.leaveMemory(isFlushed) }
            for _ in 0..<others { _ = try group.amend(seq, .edit, by: 1, text: "edited") }
        }
        for user: UInt64 in [1, 2] {
            let entries = try #require(try group.page(of: user))
            let all = entries.filter { $0.kind == .message }.map(\.seq.rawValue)
            #expect(try group.messages(of: user, .newest, limit: 3) == Array(all.suffix(3)))
            for seq in UInt64(0)...45 {
                let anchor = SequenceNumber(seq)
                let (above, below) = (all.filter { $0 > seq }, all.filter { $0 < seq })
                let after = try group.messages(of: user, .after(anchor), limit: 2)
                let before = try group.messages(of: user, .before(anchor), limit: 2)
                #expect(after == Array(above.prefix(2)) && before == Array(below.suffix(2)))
                // With room left, the page must not go on to the message after its end.
                #expect(try group.messages(of: user, .before(anchor), limit: 200) == below)
                #expect(try group.messages(of: user, .at(anchor), limit: 200) == all)
            }
        }
        #expect(try group.messages(of: 3, .newest, limit: 1) == nil)
    }

    @Test("ten times the edits cost a row and a page of messages at most twice the blocks")
    func costs() throws {
        var loads: [[Int]] = []
        for count in [200, 2_000] {
            var group = TestGroup(upgrading: try TestGroup(users: [1]))
            _ = try group.post(by: 1)
            for _ in 0..<count { _ = try group.amend(2, .edit, by: 1, text: "a status line") }
            try group.leaveMemory(true)
            let (chat, user) = (TestGroup.chat, UserID(1))
            let queries: [MessageQuery] = [
                .shownRow(chat: chat, user: user, cleared: .zero),
                .filtered(
                    chat: chat, user: user, anchor: .newest, limit: 50,
                    PageFilter(isOnlyMessages: true)),
            ]
            loads.append(queries.map(group.loadsCount))
        }
        for (few, many) in zip(loads[0], loads[1]) { #expect(many <= 2 * few, "\(loads)") }
    }

    @Test("cleared messages are not counted, and stay unread for others", arguments: [false, true])
    func cleared(isFlushed: Bool) throws {
        var group = try TestGroup(users: [1, 2])
        for sender: UInt64 in [1, 2, 1, 1] { _ = try group.post(by: sender) }
        _ = try group.amend(2, .edit, by: 1, text: "edited")
        try group.leaveMemory(isFlushed)
        for (through, unread): (UInt64, UInt64) in [(0, 3), (2, 2), (3, 2), (4, 1), (5, 0), (9, 0)]
        {
            let row = try #require(try group.shownRow(of: 2, cleared: through))
            #expect(row.unread == unread && row.read == SequenceNumber(1))
            let chats = ShownChats(
                CountedChats(user: UserID(2), except: []),
                cleared: [ClearedChat(chat: TestGroup.chat, through: SequenceNumber(through))])
            let totals = UnreadTotals(messages: unread, chats: min(unread, 1))
            #expect(try group.ask(.shownTotals([chats])) == .totals([totals]))
            let list = try group.ask(.shownList(chats, since: .zero, before: nil, limit: 9))
            guard case .listIn(_, _, let rows, _, totals) = list else {
                Issue.record("\(list)")
                return
            }
            #expect(rows.map(\.unread) == [unread])
        }
    }

    @Test("a notice passes over deleted, own and blocked messages", arguments: [false, true])
    func notices(isFlushed: Bool) throws {
        var group = try TestGroup(users: [1, 2, 3])
        for sender: UInt64 in [2, 3] {
            let body = MessageBody(text: Bytes("for you from \(sender)"), mentions: [UserID(1)])
            let id = group.freshID()
            _ = try group.apply(
                .post(Post(chat: TestGroup.chat, sender: UserID(sender), clientID: id, body: body)))
        }
        _ = try group.post("at nine", by: 2)
        _ = try group.post("troll", by: 3)
        _ = try group.post("wrong chat", by: 2)
        _ = try group.post("own", by: 1)
        _ = try group.amend(6, .delete, by: 2)
        _ = try group.amend(4, .edit, by: 2, text: "at ten")
        try group.leaveMemory(isFlushed)
        #expect(try group.notice() == "troll")
        #expect(try group.notice(blocked: [3]) == "at ten")
        #expect(try group.notice(blocked: [3], isMentionsOnly: true) == "for you from 2")
        #expect(try group.notice(after: 4, blocked: [3]) == nil)
        try group.mark(user: 1, read: 5)
        #expect(try group.notice() == nil)
    }
}
