import Base
import ChatTypes
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("Read positions in threads")
struct ThreadPositionTests {
    /// A chat whose entry 2 is a message of user 1, which all have read.
    private func begun(
        history: HistoryAccess = .all, recentCount: Int = 128, positionsMaximum: Int = 64
    ) throws -> TestGroup {
        var group = try TestGroup.counting(
            history: history, recentCount: recentCount, positionsMaximum: positionsMaximum)
        try group.write(by: 1)
        for user: UInt64 in 1...3 { try group.read(by: user) }
        return group
    }

    private func state(_ read: UInt64, unread: UInt64 = 0, mentions: UInt64 = 0, follows: Bool)
        -> ThreadState
    {
        ThreadState(
            read: SequenceNumber(read), unread: unread, mentions: mentions, isFollowing: follows)
    }

    private func updates(in group: TestGroup) -> [ThreadUpdate] {
        group.effects.compactMap { if case .threadChanged(let update) = $0 { update } else { nil } }
    }

    private func receipts(in thread: UInt64, of group: TestGroup) throws -> [UInt64] {
        let query = MessageQuery.threadPositions(
            chat: TestGroup.chat, user: UserID(3), thread: SequenceNumber(thread))
        guard case .positions(let all) = try group.ask(query) else { return [] }
        return all.map(\.read.rawValue)
    }

    @Test func `a newcomer has a receipt only for the positions that she has moved`() throws {
        var group = try begun()
        let join = MembershipChange(
            chat: TestGroup.chat, version: 2, actor: UserID(1),
            action: .join([ChatMember(user: UserID(4), role: .member)]))
        let joined = try group.apply(.change(join)).seq
        let reply = try group.write(by: 2, in: 2)
        func shown() throws -> [UInt64?] {
            let answer = try group.ask(.positions(chat: TestGroup.chat, user: UserID(3)))
            guard case .positions(let all) = answer, let own = all.last else { return [] }
            return [own.delivered.rawValue, own.read.rawValue, try receipts(in: 2, of: group).last]
        }
        #expect(try shown() == [0, 0, 0] && group.listed(for: 4).read.rawValue == joined)
        try group.mark(user: 4, delivered: reply)
        #expect(try shown() == [reply, 0, 0])
        try group.read(by: 4, in: .withoutReplies)
        #expect(try shown() == [reply, reply, 0])
        try group.read(by: 4, in: .thread(2))
        #expect(try shown() == [reply, reply, reply])
    }

    @Test func `a read mark at the head still reports unread replies`() throws {
        var group = try begun()
        try group.write(by: 2, in: 2)
        func unreadAfterReading(by user: UInt64) throws -> UInt32? {
            try group.read(by: user, in: .withoutReplies)
            guard case .marked(_, let left, _, _)? = group.effects.first else { return nil }
            return left.total
        }
        #expect(try unreadAfterReading(by: 1) == 1)
        #expect(try unreadAfterReading(by: 3) == 0)
    }

    // MARK: Following

    @Test func `a reply concerns the writers of its thread, and nobody else`() throws {
        var group = try begun()
        let before = try group.listed(for: 3)
        let reply = try group.write(by: 2, in: 2)
        let told = try #require(updates(in: group).first)
        #expect(told.members.map(\.user.rawValue) == [1, 2] && !told.isAfterReading)
        #expect(told.members.map(\.state.unread) == [1, 0])
        #expect(try group.threadState(2, for: 1) == state(2, unread: 1, follows: true))
        #expect(try group.threadState(2, for: 3) == state(2, follows: false))
        #expect(try group.listed(for: 1).previewed == reply && group.ringing(for: 1) == reply)
        let other = try group.listed(for: 3)
        #expect(other.unread == 0 && other.previewed == 2 && other.place == before.place)
        #expect(try group.ringing(for: 3) == nil && group.listedThreads(of: 3) == [])
    }

    @Test func `in a direct chat both follow every thread`() throws {
        var group = try TestGroup.counting(users: [1, 2], kind: .direct)
        try group.write(by: 1)
        try group.read(by: 2)
        let reply = try group.write(by: 1, in: 2)
        #expect(try group.unread(for: 2) == 1 && group.ringing(for: 2) == reply)
    }

    @Test func `a name makes her follow from there on, and a mention of all does not`() throws {
        var group = try begun()
        try group.write(by: 2, in: 2)
        try group.write(by: 1, in: 2, naming: nil)
        try group.write(by: 2, in: 2)
        #expect(
            try group.threadState(2, for: 3) == state(2, unread: 1, mentions: 1, follows: false))
        try group.write(by: 2, in: 2, naming: [3])
        try group.write(by: 2, in: 2)
        #expect(try group.threadState(2, for: 3) == state(2, unread: 3, mentions: 2, follows: true))
    }

    @Test func `a blocked sender cannot make her follow`() throws {
        var group = try begun()
        var post = group.draft(by: 2, in: 2, naming: [3])
        post.extras?.blockers = [UserID(3)]
        try group.add(post)
        try group.write(by: 1, in: 2)
        #expect(try group.threadState(2, for: 3) == state(2, follows: false))
    }

    @Test(arguments: [false, true])
    func `to stop following reads the thread, and holds until she writes or is named`(
        isNamed: Bool
    ) throws {
        var group = try begun()
        let reply = try group.write(by: 2, in: 2)
        try group.restart(isFlushed: true)
        #expect(try group.setFollowing(false, of: 2, by: 1) == .marked)
        try group.restart(isFlushed: true)
        try group.write(by: 2, in: 2)
        #expect(try group.threadState(2, for: 1) == state(reply, follows: false))
        try group.write(by: isNamed ? 2 : 1, in: 2, naming: isNamed ? [1] : [])
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 1) == (isNamed ? 2 : 1))
    }

    @Test func `a choice to follow counts from now on, and gives no receipt`() throws {
        var group = try begun()
        try group.write(by: 2, in: 2)
        try group.setFollowing(true, of: 2, by: 3)
        #expect(group.effects.count == 1)
        #expect(updates(in: group).first?.members.map(\.state) == [state(2, follows: true)])
        #expect(try group.listedThreads(of: 3) == [2])
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 3) == 1)
    }

    @Test(arguments: [false, true], [false, true])
    func `a choice about a message without replies is listed`(isOn: Bool, isFlushed: Bool) throws {
        var group = try begun()
        let time = group.now
        try group.write(by: 2)
        try group.restart(isFlushed: isFlushed)
        try group.setFollowing(isOn, of: 2, by: 3)
        let listed = try group.threadPage(ThreadQuery(TestGroup.shown(to: 3), limit: 9))
        let found = try #require(listed?.threads.first)
        #expect(found.state.isFollowing == isOn && found.replies.count == 0)
        #expect(found.place.time.milliseconds == time)
        #expect(try group.listedThreads(of: 3, isUnreadOnly: true) == [])
        try group.remove(2, by: 1)
        #expect(try group.listedThreads(of: 3) == [])
    }

    @Test func `a thread leaves the list with the reply that has named her`() throws {
        var group = try begun()
        try group.remove(try group.write(by: 2, in: 2, naming: [3]), by: 2)
        #expect(try group.listedThreads(of: 3) == [])
    }

    @Test func `the threads of an excepted chat are listed only if the query names it`() throws {
        var group = try begun()
        try group.write(by: 2, in: 2)
        let shown = ShownChats(CountedChats(user: UserID(1), except: [TestGroup.chat]))
        let counts = try [nil, TestGroup.chat].map {
            try group.threadPage(ThreadQuery(shown, chat: $0, limit: 9))?.threads.count
        }
        #expect(counts == [0, 1])
    }

    @Test func `only a member can follow, and only a first message`() throws {
        var group = try begun()
        let reply = try group.write(by: 2, in: 2)
        #expect(try group.setFollowing(true, of: 2, by: 9) == .refused(.notFound))
        for seq in [0, 1, reply, reply + 1, .max] {
            #expect(
                try group.setFollowing(true, of: seq, by: 3) == .refused(.invalidField("thread")))
        }
    }

    // MARK: Amendments

    @Test(arguments: [128, 2], [false, true])
    func `an edit that names her makes an earlier reply unread`(count: Int, isFlushed: Bool) throws
    {
        var group = try begun(recentCount: count)
        try group.write(6, by: 2, in: 2)
        try group.read(by: 1)
        try group.restart(isFlushed: isFlushed)
        try group.edit(3, by: 2, naming: [3])
        #expect(try group.threadState(2, for: 3) == state(2, unread: 1, mentions: 1, follows: true))
        try group.remove(3, by: 2)
        #expect(updates(in: group).flatMap(\.members).last?.state == state(2, follows: true))
    }

    @Test(arguments: [128, 2])
    func `a reply counts once, however often edits add and remove its mention`(count: Int) throws {
        var group = try begun(recentCount: count)
        try group.write(6, by: 2, in: 2)
        for _ in 0..<3 {
            try group.edit(3, by: 2, naming: [3])
            #expect(try group.unread(for: 3) == 1)
            try group.edit(3, by: 2, naming: [])
            #expect(try group.unread(for: 3) == 0 && group.unread(for: 1) == 6)
        }
    }

    // MARK: Marks

    @Test func `each read scope has its position, and a plain mark moves all`() throws {
        var group = try begun()
        let second = try group.write(by: 1)
        let reply = try group.write(by: 2, in: 2, naming: [1])
        let last = try group.write(by: 2, in: second)
        #expect(try group.listed(for: 1).counts == UnreadCounts(messages: 2, mentions: 1))
        try group.read(by: 1, in: .withoutReplies)
        var left = UnreadCounts()
        (left.replies, left.repliesMentions) = (2, 1)
        #expect(try group.listed(for: 1).counts == left)
        #expect(try receipts(in: 2, of: group) == [2, 2] && group.ringing(for: 1) == last)

        try group.read(through: reply, by: 1, in: .thread(2))
        #expect(updates(in: group).map(\.isAfterReading) == [true])
        #expect(try receipts(in: 2, of: group) == [reply, 2])
        #expect(try group.listedThreads(of: 1, isUnreadOnly: true) == [second])

        try group.read(by: 1)
        #expect(updates(in: group).map(\.thread) == [nil])
        #expect(try group.unread(for: 1) == 0 && receipts(in: second, of: group) == [last, 2])
        try group.read(by: 1)
        #expect(group.effects.isEmpty)
    }

    @Test(arguments: [nil, 2] as [UInt64?], [false, true])
    func `seen can be limited to the read scope of its message`(thread: UInt64?, isLimited: Bool)
        throws
    {
        var group = try begun()
        try group.write(2, by: 2, in: 2)
        var post = group.draft(by: 1, in: thread)
        post.seen = SequenceNumber(try group.write(by: 2))
        post.extras = post.extras ?? MessageExtras()
        post.extras?.limitsSeenToColumn = isLimited
        try group.add(post)
        #expect(try group.unread(for: 1) == (!isLimited ? 0 : thread == nil ? 2 : 1))
    }

    @Test func `older replies count in their thread`() throws {
        var group = try begun(recentCount: 2)
        try group.write(9, by: 2, in: 2)
        try group.read(by: 1, in: .withoutReplies)
        try group.restart(isFlushed: true)
        #expect(try group.listed(for: 1).counts.replies == 9 && group.unread(for: 3) == 0)
        try group.read(by: 1, in: .thread(2))
        #expect(try group.unread(for: 1) == 0)
    }

    @Test(arguments: [ClusterFormat.seventh, .eighth], [false, true])
    func `older replies count for followers who read none, read some or wrote some`(
        format: ClusterFormat, isFlushed: Bool
    ) throws {
        var group = try TestGroup.counting(users: [1, 2, 3, 4], recentCount: 4)
        group.rules.version = MachineRules.newestVersion(in: format)
        group.machine.follow(group.rules)
        try group.write(by: 1)
        for user: UInt64 in 1...4 { try group.read(by: user) }
        try group.setFollowing(true, of: 2, by: 3)
        try group.write(by: 4, in: 2)
        try group.write(3, by: 2, in: 2)
        try group.write(by: 4, in: 2)
        try group.read(through: 3, by: 1, in: .thread(2))
        try group.read(through: 4, by: 3, in: .thread(2))
        // A flush drops reply 3, so user 1 has read none of what is left of its batch.
        try group.restart(isFlushed: isFlushed)
        // Entries 2 to 5 leave the recent messages at entry 9, and 6 to 9 at entry 13.
        try group.write(6, by: 2, in: 2)
        var counts: [UInt32] = []
        for user: UInt64 in 1...4 { counts.append(try group.unread(for: user)) }
        #expect(counts == [10, 1, 9, 9])
        #expect(try group.unread(for: 1, blocking: [2]) == 1)
    }

    // MARK: Bounds

    @Test func `read threads go first, then the oldest unread one`() throws {
        var group = try begun(positionsMaximum: 2)
        try group.write(4, by: 1)
        try group.write(by: 2, in: 2)
        try group.write(by: 2, in: 3)
        try group.read(by: 1, in: .thread(3))
        try group.write(by: 2, in: 5)
        #expect(try group.listedThreads(of: 1) == [5, 2] && !group.listed(for: 1).counts.hasMore)
        // A mark in a further thread displaces no unread one.
        try group.read(by: 1, in: .thread(6))
        #expect(try group.listedThreads(of: 1) == [5, 2])
        try group.write(by: 2, in: 6)
        try group.restart(isFlushed: true)
        #expect(try group.listedThreads(of: 1) == [6, 5] && group.unread(for: 1) == 2)
        #expect(try group.listed(for: 1).counts.hasMore && receipts(in: 2, of: group) == [2, 2])
        try group.read(by: 1, in: .thread(6))
        #expect(try !group.listed(for: 1).counts.hasMore)
    }

    @Test func `busy threads undo no choice`() throws {
        var group = try begun(positionsMaximum: 2)
        try group.write(4, by: 1)
        try group.write(by: 2, in: 2)
        try group.setFollowing(false, of: 2, by: 1)
        for first: UInt64 in 3...6 { try group.write(by: 2, in: first) }
        try group.read(by: 1)
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 1) == 0)
    }

    @Test func `a sender who fills her positions displaces his own replies`() throws {
        var group = try begun(positionsMaximum: 2)
        try group.write(4, by: 1)
        try group.write(by: 3, in: 2)
        for first: UInt64 in 3...6 { try group.write(by: 2, in: first) }
        #expect(try group.listed(for: 1, blocking: [2]).counts == UnreadCounts(messages: 1))
    }

    @Test func `after a flood, another sender keeps several unread threads`() throws {
        var group = try begun(positionsMaximum: 12)
        try group.write(14, by: 1)
        for first: UInt64 in 2...13 { try group.write(by: 2, in: first) }
        for first: UInt64 in 14...16 { try group.write(by: 3, in: first) }
        #expect(try group.unread(for: 1, blocking: [2]) == 3)
    }

    @Test func `a choice drops no unread thread without one`() throws {
        var group = try begun(positionsMaximum: 2)
        try group.write(2, by: 1)
        for first: UInt64 in 2...3 { try group.write(by: 2, in: first) }
        try group.setFollowing(true, of: 4, by: 1)
        #expect(try group.unread(for: 1) == 2)
    }

    @Test func `an edit that repeats a mention undoes no unfollow`() throws {
        var group = try begun()
        let reply = try group.write(by: 2, in: 2, naming: [3])
        try group.setFollowing(false, of: 2, by: 3)
        try group.edit(reply, by: 2, naming: [3])
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 3) == 0)
    }

    @Test func `marks of messages without replies displace each other`() throws {
        var group = try begun(positionsMaximum: 2)
        try group.write(4, by: 1)
        try group.write(by: 2, in: 2)
        for first: UInt64 in 2...6 { try group.read(by: 1, in: .thread(first)) }
        #expect(try group.listedThreads(of: 1) == [2])
    }

    @Test func `a thread is listed as long as it counts`() throws {
        var group = try begun(recentCount: 2)
        try group.write(by: 2, in: 2)
        let second = try group.write(by: 2, in: 2)
        try group.write(6, by: 1)
        try group.remove(second, by: 2)
        // The sum cannot tell that the user has cleared the reply that is left.
        let shown = TestGroup.shown(to: 1, cleared: second - 1)
        let listed = try group.threadPage(ThreadQuery(shown, isUnreadOnly: true, limit: 9))?.threads
        #expect(try group.unread(for: 1, cleared: second - 1) == 1)
        #expect(listed?.map(\.replies.count) == [0] && listed?.first?.state.unread == 1)
    }

    @Test(.needsOptimizer) func `a chat has at most 32,768 positions`() throws {
        let users = Array(1...513 as ClosedRange<UInt64>)
        var group = try TestGroup.counting(users: users)
        try group.write(64, by: 1)
        func positionsCount() throws -> Int {
            try users.reduce(0) { count, user in
                let shown = TestGroup.shown(to: user)
                let first = try #require(try group.threadPage(ThreadQuery(shown, limit: 50)))
                let rest = try group.threadPage(
                    ThreadQuery(shown, before: first.reached, limit: 50))
                return count + first.threads.count + (rest?.threads.count ?? 0)
            }
        }
        for first: UInt64 in 2...64 { try group.write(by: 1, in: first, naming: nil) }
        #expect(try positionsCount() == 513 * 63)
        try group.write(by: 1, in: 65, naming: nil)
        try group.restart(isFlushed: true)
        // An eighth goes at once. The writer's positions have nothing unread, so they go first.
        #expect(try group.listedThreads(of: 1) == [] && positionsCount() == 28_672)
        #expect(try group.threadState(2, for: 2).unread == 0)
        #expect(try group.threadState(65, for: 2).unread == 1)
    }

    // MARK: Members

    @Test func `leaving drops her positions`() throws {
        var group = try begun()
        try group.write(by: 2, in: 2, naming: [3])
        try group.decide(.leave(UserID(3)))
        #expect(try group.listedThreads(of: 3) == [])
        try group.decide(.join([ChatMember(user: UserID(3), role: .member)]))
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 3) == 0 && group.listedThreads(of: 3) == [])
    }

    @Test(arguments: [false, true])
    func `a newcomer takes part in an earlier thread once she may read a reply`(isFlushed: Bool)
        throws
    {
        var group = try begun(history: .joined)
        try group.write(by: 2, in: 2)
        try group.decide(.join([ChatMember(user: UserID(4), role: .member)]))
        try group.restart(isFlushed: isFlushed)
        let page = TestGroup.query(PageFilter(threads: .thread(2)), of: 4)
        let refusal = MessageRefusal.invalidField("thread")
        #expect(try group.ask(page) == .refused(refusal))
        #expect(try group.reply(to: 2, by: 4) == .refused(refusal))
        #expect(try group.setFollowing(true, of: 2, by: 4) == .refused(refusal))

        let reply = try group.write(by: 2, in: 2, naming: [4])
        try group.restart(isFlushed: isFlushed)
        var post = group.draft(by: 4, in: 2)
        post.body.replyTo = SequenceNumber(2)
        let own = try group.add(post)
        #expect(try group.entries(of: page)?.map(\.seq.rawValue) == [reply, own])
        let listed = try group.threadPage(ThreadQuery(TestGroup.shown(to: 4), limit: 9))
        let found = try #require(listed?.threads.first)
        #expect(found.first == nil && found.replies.count == 2 && found.state.unread == 1)
        try group.read(by: 4, in: .thread(2))
        #expect(try group.unread(for: 4) == 0)
    }

    // MARK: The list of threads

    @Test func `threads come in pages, the newest reply first`() throws {
        var group = try begun()
        try group.write(2, by: 1)
        for first: UInt64 in [3, 2, 4, 3] { try group.write(by: 2, in: first) }
        var query = ThreadQuery(TestGroup.shown(to: 1), limit: 2)
        let page = try #require(try group.threadPage(query))
        #expect(page.threads.map(\.first?.seq.rawValue) == [3, 4])
        #expect(page.threads.map(\.state.unread) == [2, 1])
        query.before = page.reached
        let rest = try #require(try group.threadPage(query))
        #expect(rest.threads.map(\.place.seq.rawValue) == [2] && rest.reached == nil)
        let foreign = ThreadQuery(TestGroup.shown(to: 9), chat: TestGroup.chat, limit: 2)
        #expect(try group.ask(.threads(foreign)) == .refused(.notFound))
    }

    @Test func `lists and pages of threads know blocks and clearing`() throws {
        var group = try begun()
        try group.write(by: 3, in: 2)
        try group.write(by: 3, in: 2)
        try group.write(by: 2, in: 2, naming: [1])
        let shown = TestGroup.shown(to: 1, blocking: [2], cleared: 3)
        let found = try #require(try group.threadPage(ThreadQuery(shown, limit: 9))?.threads.first)
        #expect(found.first == nil && found.state == state(2, unread: 1, follows: true))
        #expect(found.place.time.milliseconds == group.now - 1)
        var filter = PageFilter(threads: .withoutReplies)
        filter.uncounted = shown[TestGroup.chat]
        #expect(
            try group.entries(of: TestGroup.query(filter))?.last?.shownReplies?.state == found.state
        )
    }
}
