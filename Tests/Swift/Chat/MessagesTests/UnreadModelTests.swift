import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("Unread counts against a model")
struct UnreadModelTests {
    /// Three replicas get the same commands, and must give the same answers.
    private struct Story {
        /// This replica never flushes and keeps no list.
        var plain: TestGroup
        /// This replica decodes every message.
        var decoding: TestGroup
        /// This replica flushes, restarts and keeps lists.
        var busy: TestGroup
        var model = UnreadModel()
        var random: SeededRandom
        var timerSeconds: UInt32 = 0
        var exactCount = 0

        init(seed: UInt64, format: ClusterFormat) throws {
            plain = try TestGroup.counting(
                recentCount: 2 + Int(seed % 3), positionsMaximum: seed % 2 == 0 ? 2 : 64)
            try plain.lengthenLists(of: [1, 2, 3])
            plain.rules.version = MachineRules.newestVersion(in: format)
            plain.machine.follow(plain.rules)
            model.isFifthFormat = format != .fourth
            (decoding, busy, random) = (plain, plain, SeededRandom(seed: seed))
        }

        mutating func number(_ range: ClosedRange<UInt64>) -> UInt64 {
            range.lowerBound + UInt64(random.below(range.count) as Int)
        }

        mutating func names() -> [UInt64]? {
            random.chance(0.7) ? [] : random.chance(0.3) ? nil : [number(1...3)]
        }

        mutating func thread() -> UInt64? {
            let firsts = model.messages.filter { $0.thread == nil }.map(\.seq)
            guard !firsts.isEmpty else { return nil }
            // Few threads get most replies.
            let step = random.chance(0.9) ? 8 : 1
            return firsts[(firsts.count - 1 - random.below(min(firsts.count, 6))) / step * step]
        }

        mutating func pass(milliseconds: Int64) {
            let now = plain.now + milliseconds
            (plain.now, decoding.now, busy.now) = (now, now, now)
            plain.wait(seconds: 0)
            decoding.wait(seconds: 0)
            busy.wait(seconds: 0)
        }

        mutating func apply(_ command: MessageCommand) throws -> MessageReply {
            let reply = try plain.apply(command)
            try #require(try busy.apply(command) == reply)
            if case .post(let post) = command, post.extras == nil {
                let bytes = Bytes(PlainPostTests.noFindings + command.encoded().array)
                try #require(decoding.apply(bytes: bytes) == reply.encoded())
            } else {
                try #require(try decoding.apply(command) == reply)
            }
            try #require(decoding.effects == plain.effects && busy.effects == plain.effects)
            return reply
        }

        mutating func act() throws {
            let user = number(1...3)
            switch random.below(24) as Int {
            case 0..<10: try write(by: user)
            case 10..<16:
                let readScopes = random.chance(0.5) ? thread().map(ThreadFilter.thread) : nil
                let seq = random.chance(0.7) ? model.head : number(1...model.head)
                let mark = Mark(
                    chat: TestGroup.chat, user: UserID(user), read: SequenceNumber(seq),
                    in: readScopes ?? (random.chance(0.6) ? .everything : .withoutReplies))
                _ = try apply(.mark([mark]))
                model.record(mark)
            case 16..<19: try amend()
            case 19, 20:
                let following = Following(
                    chat: TestGroup.chat, user: UserID(user), thread: SequenceNumber(thread() ?? 0),
                    isOn: random.chance(0.5))
                if try apply(.follow(following)) == .marked { model.record(following) }
            case 21:
                timerSeconds = random.chance(0.5) ? 0 : 60
                try change(.settings(GroupSettings(expireSeconds: timerSeconds)))
            case 22 where model.members[3] == nil:
                try change(.join([ChatMember(user: UserID(3), role: .member)]))
                model.members[3] = UnreadModel.Member(joined: model.head)
            case 22 where random.chance(0.5):
                try change(.leave(UserID(3)))
                model.members[3] = nil
            default: pass(milliseconds: 40_000)
            }
            if random.chance(0.1) { busy.flush() }
            if random.chance(0.05) { try busy.restart(isFlushed: random.chance(0.5)) }
            pass(milliseconds: 1)
        }

        private mutating func write(by user: UInt64) throws {
            let (first, named) = (random.chance(0.5) ? thread() : nil, names())
            var post = plain.draft(by: user, in: first, naming: named)
            if random.chance(0.3) { post.seen = SequenceNumber(number(1...model.head)) }
            if first != nil { post.extras?.limitsSeenToColumn = random.chance(0.5) }
            guard let seq = try apply(.post(post)).posted?.seq.rawValue else { return }
            let isLimited = post.extras?.limitsSeenToColumn == true
            model.record(
                Mark(
                    chat: post.chat, user: post.sender, read: post.seen,
                    in: isLimited ? .thread(first ?? 0) : .everything))
            let end = timerSeconds == 0 ? .max : plain.now + 1_000 * Int64(timerSeconds)
            model.add(.init(seq: seq, author: user, thread: first, end: end, named: named))
        }

        private mutating func amend() throws {
            guard !model.messages.isEmpty else { return }
            let place = model.messages.count - 1 - random.below(min(model.messages.count, 10))
            let (target, named, isEdit) = (model.messages[place], names(), random.chance(0.6))
            var post = plain.draft(editing: target.seq, by: target.author, naming: named)
            if !isEdit {
                post.body = MessageBody(text: "")
                post.extras = MessageExtras(
                    amendment: Amendment(.delete, of: SequenceNumber(target.seq)))
            }
            let seq = try apply(.post(post)).seq
            guard seq > model.head else { return }
            (model.head, model.messages[place].named) = (seq, isEdit ? named : [])
            model.messages[place].isDeleted = !isEdit
            model.recordMentions(in: model.messages[place])
        }

        private mutating func change(_ action: MembershipChange.Action) throws {
            let version = plain.machine.membersVersion(of: TestGroup.chat) + 1
            let change = MembershipChange(
                chat: TestGroup.chat, version: version, actor: UserID(1), action: action)
            model.head = max(model.head, try apply(.change(change)).seq)
        }

        mutating func check(step: Int) throws {
            let user = number(1...3)
            guard let member = model.members[user] else { return }
            // Blocks last for a while, so that kept lists are used.
            let blocking = step % 40 < 25 ? [] : [user % 3 + 1]
            let cleared = random.chance(0.2) ? number(1...model.head) : 0
            let shown = TestGroup.shown(to: user, blocking: blocking, cleared: cleared)
            let row = try plain.listed(for: user, blocking: blocking, cleared: cleared)
            try compareReplicas(shown)

            let unread = model.unread(for: user, without: shown[TestGroup.chat], at: plain.now)
            let (counts, limits) = (row.counts, plain.rules.limits)
            try #require(row.read.rawValue == member.read)
            try #require(counts.total <= model.messages.count { $0.author != user })
            let hasAllThreads = member.touched.count <= limits.threadPositionsMaximum
            let least = unread.count { hasAllThreads || $0.thread == nil }
            try #require(counts.total >= (counts.hasMore ? 1 : least), "step \(step)")
            guard hasAllThreads else { return }
            let mentions = unread.filter { $0.mentions(user) }
            try #require(counts.mentions == mentions.count { $0.seq > member.read }, "step \(step)")
            try #require(counts.mentions + counts.repliesMentions == mentions.count, "step \(step)")
            guard model.isCaughtUp(member, but: limits.recentMessagesCount) else { return }
            try #require(counts.messages == unread.count { $0.seq > member.read }, "step \(step)")
            try #require(counts.total == unread.count && !counts.hasMore, "step \(step)")
            exactCount += 1
        }

        private mutating func compareReplicas(_ shown: ShownChats) throws {
            let list = MessageQuery.shownList(shown, since: .zero, before: nil, limit: 9)
            var loads = 0
            let response = busy.machine.serve(list.encoded())
            let served = busy.resolve(response, counting: &loads).0
            if case .reading(let reading) = response { busy.machine.keep(served, of: reading) }
            try #require(
                try MessageAnswer(decoding: served).listedRows == plain.ask(list).listedRows)
            for query in [
                MessageQuery.shownTotals([shown]), .threads(ThreadQuery(shown, limit: 9)),
            ] {
                try #require(try busy.ask(query) == plain.ask(query))
            }
            plain.machine.checkInvariants()
            busy.machine.checkInvariants()
        }
    }

    @Test(arguments: Workload.seeds(1...6), [ClusterFormat.fourth, .fifth, .eighth])
    func `are right, whatever a replica flushes, restores, decodes or keeps`(
        seed: UInt64, format: ClusterFormat
    ) throws {
        var story = try Story(seed: seed, format: format)
        for step in 0..<150 {
            try story.act()
            try story.check(step: step)
        }
        #expect(story.exactCount > 3)
        #expect(story.plain.machine.snapshot.encode() == story.decoding.machine.snapshot.encode())
    }
}
