import Base
import MessageWire
import Messages
import TestSupport
import Testing

@Suite("A post whose id is derived from an Idempotency-Key")
struct DerivedIDTests {
    enum Place: CaseIterable { case open, held, inRun }

    /// An attempt of one post, whose derived id has a time `daysAgo` days before the test's start.
    private func attempt(daysAgo: Int64, _ text: Bytes = "shipped", by user: UInt64 = 1) -> Post {
        let time = TestGroup.start - daysAgo * Post.derivedIDPeriodMilliseconds
        var post = Post(
            chat: TestGroup.chat, sender: UserID(user),
            clientID: ClientMessageID(time: WallTime(milliseconds: time), random: (7, 7)),
            body: MessageBody(text: text))
        post.hasDerivedID = true
        return post
    }

    private func moveEntries(of group: inout TestGroup, to place: Place) throws {
        if place == .held { group.flush() }
        if place == .inRun { try group.restart(isFlushed: true) }
    }

    @Test(arguments: Place.allCases, [(1, 0), (0, 1), (0, 0)] as [(Int64, Int64)])
    func `is stored once, in whichever order attempts of two periods arrive`(
        place: Place, days: (Int64, Int64)
    ) throws {
        var group = try TestGroup(users: [1, 2])
        #expect(try group.apply(.post(attempt(daysAgo: days.0))).seq == 2)
        try moveEntries(of: &group, to: place)
        let second = attempt(daysAgo: days.1)
        let dryRun = try group.ask(.dryRun(second))
        let reply = try group.apply(.post(second))
        #expect(reply.seq == 2 && reply.posted?.isDuplicate == true && dryRun == .dryRun(reply))
        let other = attempt(daysAgo: days.1, "lost")
        #expect(try group.apply(.post(other)) == .refused(.clientIDConflict))
        #expect(try group.apply(.post(attempt(daysAgo: days.1, by: 2))).seq == 3)
    }

    @Test(arguments: Place.allCases, Place.allCases)
    func `is new after two periods, and one between them repeats the older entry`(
        first: Place, second: Place
    ) throws {
        for days: (Int64, Int64) in [(2, 0), (0, 2)] {
            var group = try TestGroup(users: [1])
            #expect(try group.apply(.post(attempt(daysAgo: days.0))).seq == 2)
            try moveEntries(of: &group, to: first)
            #expect(try group.apply(.post(attempt(daysAgo: days.1))).seq == 3)
            try moveEntries(of: &group, to: second)
            #expect(try group.apply(.post(attempt(daysAgo: 1))).seq == 2)
        }
    }

    @Test(arguments: Place.allCases)
    func `repeats no entry whose id has expired`(place: Place) throws {
        var group = try TestGroup(users: [1])
        #expect(try group.apply(.post(attempt(daysAgo: 7))).seq == 2)
        try moveEntries(of: &group, to: place)
        group.now += 1
        #expect(try group.apply(.post(attempt(daysAgo: 6))).seq == 3)
    }

    private func keyed(_ key: UInt64) -> MessageCommand {
        var post = attempt(daysAgo: 1)
        post.clientID = ClientMessageID(time: post.clientID.time, random: (key, key))
        return .post(post)
    }

    @Test(.needsOptimizer)
    func `reads the history files once, and then only for a retry`() throws {
        var group = try TestGroup(users: [1])
        for key: UInt64 in 1...9_000 { _ = try group.apply(keyed(key)) }
        try group.restart(isFlushed: true)
        #expect(try group.apply(keyed(9_001)).seq == 9_002)
        let first = group.loadsCount
        for key: UInt64 in 9_002...9_100 { #expect(try group.apply(keyed(key)).seq == key + 1) }
        #expect(first > 0 && group.loadsCount == first)
        for key: UInt64 in [1, 500, 4_500, 9_000, 9_050] {
            #expect(try group.apply(keyed(key)).seq == key + 1)
        }
    }

    @Test(.needsOptimizer, arguments: [3, 1_100] as [UInt64])
    func `finds the keys that were flushed after it has indexed the chat`(count: UInt64) throws {
        var group = try TestGroup(users: [1])
        for round: UInt64 in 0..<5 {
            let (first, last) = (round * count + 1, (round + 1) * count)
            for key in first...last { _ = try group.apply(keyed(key)) }
            group.flush()
            group.writeRun()
            for key: UInt64 in [1, last / 2, first, last] {
                #expect(try group.apply(keyed(key)).seq == key + 1)
            }
        }
    }

    @Test func `differs from one with a client's id, which repeats only itself`() throws {
        var group = try TestGroup(users: [1])
        #expect(try group.apply(.post(attempt(daysAgo: 1))).seq == 2)
        #expect(try group.post("shipped", by: 1, id: attempt(daysAgo: 0).clientID).seq == 3)
    }
}
