import Base
import MessageWire
import Messages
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

    @Test func `differs from one with a client's id, which repeats only itself`() throws {
        var group = try TestGroup(users: [1])
        #expect(try group.apply(.post(attempt(daysAgo: 1))).seq == 2)
        #expect(try group.post("shipped", by: 1, id: attempt(daysAgo: 0).clientID).seq == 3)
    }
}
