import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("Threads")
struct ThreadTests {
    /// Does one random thing, which depends only on the arguments.
    private func step(_ group: inout TestGroup, seed: UInt64, head: UInt64) throws -> MessageReply {
        var random = SeededRandom(seed: seed)
        let (user, target) = (1 + random.below(UInt64(3)), 1 + random.below(head))
        let text = Bytes("text \(head + 1).")
        switch random.below(40) {
        case 0..<5: return try group.post(text, by: user)
        case 5..<20: return try group.reply(text, to: 2, by: user)
        case 20..<27: return try group.reply(text, to: target, by: user)
        case 27..<31: return try group.amend(target, .delete, by: 1)
        case 31..<36: return try group.amend(target, .edit, by: user, text: text)
        case 36: return try group.amend(target, .react(emoji: "x", isOn: true), by: user)
        case 37 where head > 130: return try group.apply(.erase(UserID(3)))
        default:
            try group.setExpiry(seconds: random.chance(0.5) ? 0 : 40)
            return .marked
        }
    }

    /// Compares counts and filtered pages with the whole log.
    private func check(_ group: TestGroup, _ log: [ChatEntry], _ random: inout SeededRandom) throws
    {
        let main = log.filter { $0.shownThread == nil }
        var wanted = [
            (PageFilter(threads: .withoutReplies), main),
            (
                PageFilter(isOnlyMessages: true, threads: .withoutReplies),
                main.filter { $0.kind == .message }
            ),
        ]
        for entry in log {
            let plain = EncodedEntry(entry).plainReply
            #expect((plain != nil) == (entry.shownThread != nil && entry.details.count == 2))
            guard let plain else { continue }
            #expect(plain.text == entry.body?.text && plain.thread == entry.shownThread)
        }
        let byThread = Dictionary(grouping: log.filter { $0.body != nil }, by: \.shownThread)
        for first in main {
            let replies = byThread[first.seq] ?? []
            #expect(Int(first.shownReplies?.count ?? 0) == replies.count)
            #expect(first.shownReplies?.last == replies.last?.seq)
            #expect(Set(first.shownReplies?.users ?? []) == Set(replies.map(\.from)))
            if !replies.isEmpty {
                wanted.append((PageFilter(threads: .replies(to: first.seq)), replies))
            }
        }
        for (filter, all) in wanted {
            let (seq, limit) = (log[random.below(log.count)].seq, 1 + random.below(45))
            func page(_ anchor: PageAnchor) throws -> ArraySlice<ChatEntry>? {
                try group.entries(of: TestGroup.query(filter, anchor, limit: UInt16(limit)))?[...]
            }
            #expect(try page(.newest) == all.suffix(limit))
            #expect(try page(.after(seq)) == all.filter { $0.seq > seq }.prefix(limit))
            #expect(try page(.before(seq)) == all.filter { $0.seq < seq }.suffix(limit))
            #expect(try page(.at(seq))?.count == min(limit, all.count))
        }
    }

    @Test(arguments: Workload.seeds(1...8))
    func `agree with the log, whatever flushes, restores and purges come between`(seed: UInt64)
        throws
    {
        var (random, memory) = (SeededRandom(seed: seed), try TestGroup.current())
        _ = try memory.post(by: 1)
        if seed.isMultiple(of: 4) { memory.setRetention(seconds: 90) }
        var (flushed, head, unpurged) = (memory, UInt64(2), [EntryChunk]())
        for round in 1...190 {
            memory.wait(seconds: 1)
            flushed.now = memory.now
            let choice = random.next()
            let reply = try step(&memory, seed: choice, head: head)
            #expect(try step(&flushed, seed: choice, head: head) == reply)
            head = max(head, reply.seq)
            if random.chance(0.04) { flushed.flush() }
            if random.chance(0.04) { try flushed.restart(isFlushed: false) }
            guard round.isMultiple(of: 38) else { continue }
            if round.isMultiple(of: 76) || round == 190 {
                try flushed.restart(isFlushed: true)
                unpurged += flushed.chunks[unpurged.count...]
                try flushed.purge(through: memory.now)
            }
            flushed.machine.setQueryTime(WallTime(milliseconds: memory.now))
            let log = try #require(try memory.page(of: 1))
            #expect(try flushed.page(of: 1)?.map(\.sortedDetails) == log.map(\.sortedDetails))
            try check(flushed, try #require(try flushed.page(of: 1)), &random)
        }
        var last = try #require(flushed.machine.flushedContents.purge)
        #expect(try unpurged.map { try last.purged($0, cleanThrough: 0) } == flushed.chunks)
        let shown = Set(try #require(try memory.page(of: 1)).compactMap(\.body?.text.text))
        let runs = String(decoding: flushed.chunks.flatMap(\.bytes.array), as: UTF8.self)
        #expect(
            Set(
                runs.matches(of: /text \d+\./.matchingSemantics(.unicodeScalar)).map {
                    String($0.output)
                }) == shown.subtracting(["hello"]))
    }

    @Test(arguments: [false, true])
    func `take replies only to a readable message outside threads`(isFlushed: Bool) throws {
        var group = try TestGroup.current(history: .joined)
        _ = try [group.post(by: 1), group.post(by: 1), group.amend(3, .delete, by: 1)]
        let id = group.freshID()
        #expect(try group.reply(to: 2, by: 2, id: id).seq == 5)
        try group.decide(.join([ChatMember(user: UserID(4), role: .member)]))
        try group.restart(isFlushed: isFlushed)
        for (first, user) in [(0, 1), (1, 1), (3, 1), (4, 1), (5, 1), (7, 1), (2, 4)]
            as [(UInt64, UInt64)]
        {
            #expect(try group.reply(to: first, by: user) == .refused(.invalidField("thread")))
        }
        let query = TestGroup.query(PageFilter(threads: .replies(to: SequenceNumber(2))), of: 4)
        #expect(try group.ask(query) == .refused(.invalidField("thread")))
        #expect(try group.shownEntry(5).body?.replyTo == SequenceNumber(2))
        #expect(try group.reply(to: 2, by: 2, id: id).posted?.isDuplicate == true)
        #expect(try group.post("reply", by: 2, id: id) == .refused(.clientIDConflict))
    }

    @Test(.needsOptimizer) func `have room again when expired replies are purged`() throws {
        var group = try TestGroup.current()
        _ = try group.post(by: 1)
        try group.setExpiry(seconds: 60)
        _ = try group.reply(to: 2, by: 3)
        try group.setExpiry(seconds: 0)
        for _ in 1..<Replies.countMaximum { _ = try group.reply(to: 2, by: 2) }
        #expect(try group.reply(to: 2, by: 1) == .refused(.tooManyReplies))
        group.wait(seconds: 60)
        try group.purge()
        let last = SequenceNumber(try group.reply(to: 2, by: 1).seq)
        #expect(try group.reply(to: 2, by: 1) == .refused(.tooManyReplies))
        let all = Replies(count: 50_000, last: last, users: [UserID(2), UserID(1)])
        var shown: Replies? = try group.shownEntry(2).shownReplies
        shown?.state = nil
        #expect(shown == all)
    }

    @Test func `ring for their authors and for those who are mentioned`() throws {
        var group = try TestGroup.current(users: [1, 2, 3, 4, 5])
        _ = try [group.post(by: 1), group.reply(to: 2, by: 2)]
        var extras = MessageExtras()
        extras.thread = SequenceNumber(2)
        _ = try group.send(MessageBody(text: "look", mentions: [UserID(4)]), extras, by: 3)
        #expect(try [1, 2, 4, 5].map(group.ringing) == [4, 4, 4, 2])
    }

    @Test func `cost few blocks, however far apart or many the replies are`() throws {
        var group = try TestGroup.current()
        let long = Bytes(String(repeating: "a", count: 2_100))
        _ = try [group.post(by: 1), group.post(by: 1)]
        for _ in 1...200 { _ = try [group.reply(to: 2, by: 2), group.reply(long, to: 3, by: 2)] }
        _ = try group.post(by: 1)
        try group.restart(isFlushed: true)
        let thread = TestGroup.query(
            PageFilter(threads: .replies(to: SequenceNumber(2))), limit: 50)
        #expect(try group.entries(of: thread)?.count == 50 && group.loadsCount(of: thread) <= 6)
        let main = PageFilter(threads: .withoutReplies)
        #expect(group.loadsCount(of: TestGroup.query(main)) <= 6)
        #expect(group.loadsCount(of: TestGroup.query(main, .after(.zero))) <= 20)
    }
}

extension ChatEntry {
    /// Clients do not see the order of details.
    fileprivate var sortedDetails: ChatEntry {
        var entry = self
        entry.details.sort { $0.encoded()[0] < $1.encoded()[0] }
        return entry
    }
}
