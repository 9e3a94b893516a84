import Base
import ChatTypes
import MessageWire
import Messages
import Testing

@Suite("Mentions in the first message of a thread")
struct FirstMentionTests {
    /// In entry 2, user 1 names user 3, who has read it.
    private var group: TestGroup

    init() throws {
        group = try TestGroup.counting(users: [1, 2, 3, 4], recentCount: 2)
        try group.write(by: 1, naming: [3])
        for user: UInt64 in 1...4 { try group.read(by: user) }
    }

    @Test(arguments: [false, true])
    mutating func `make a member follow, without a further mention`(isFlushed: Bool) throws {
        group.beginFifthFormat()
        if isFlushed { group.flush() }
        try group.write(by: 1, in: 2)
        try group.restart(isFlushed: isFlushed)
        let last = try group.write(by: 2, in: 2)
        let state = try group.threadState(2, for: 3)
        #expect(state.isFollowing && state.unread == 2 && state.mentions == 0)
        #expect(try group.ringing(for: 3) == last && group.unread(for: 4) == 0)
    }

    @Test(arguments: [false, true], [false, true])
    mutating func `count as they are after edits`(flushesMessage: Bool, flushesEdit: Bool) throws {
        group.beginFifthFormat()
        if flushesMessage { group.flush() }
        try group.edit(2, by: 1, naming: [4])
        if flushesEdit { group.flush() }
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 3) == 0 && group.unread(for: 4) == 1)
    }

    @Test(arguments: [0, 1])
    mutating func `do not undo an unfollowing`(earlierReplies: Int) throws {
        group.beginFifthFormat()
        try group.write(earlierReplies, by: 2, in: 2)
        try group.setFollowing(false, of: 2, by: 3)
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 3) == 0 && !group.threadState(2, for: 3).isFollowing)
    }

    @Test mutating func `have no effect while their author is blocked`() throws {
        group.beginFifthFormat()
        let before = try group.listed(for: 3, blocking: [1])
        try group.write(9, by: 2, in: 2)
        let after = try group.listed(for: 3, blocking: [1])
        #expect(after.counts.total == 0 && after.place == before.place && after.previewed == nil)
        #expect(try group.unread(for: 3) == 9)
        try group.setFollowing(true, of: 2, by: 3)
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 3, blocking: [1]) == 1)
    }

    @Test mutating func `change no thread that had a reply before format 5`() throws {
        try group.write(by: 2, in: 2)
        group.beginFifthFormat()
        try group.write(by: 2, in: 2)
        #expect(try group.unread(for: 3) == 0)
    }

    @Test mutating func `of all members make nobody follow`() throws {
        group.beginFifthFormat()
        let first = try group.write(by: 1, naming: nil)
        try group.write(by: 2, in: first)
        #expect(try !group.threadState(first, for: 4).isFollowing)
    }
}
