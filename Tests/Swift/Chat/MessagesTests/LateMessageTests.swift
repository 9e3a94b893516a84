import Base
import MessageWire
import Messages
import Testing

@Suite("Messages that newer ones have overtaken")
struct LateMessageTests {
    private var group: TestGroup

    init() throws { group = try TestGroup(users: [1, 2]) }

    /// Afterwards only history files have the entries.
    private mutating func moveToRuns() {
        for _ in 1...2 {
            group.flush()
            group.writeRun()
        }
    }

    @Test mutating func `most of them need no search of the runs`() throws {
        // An id from a fast clock must not turn the filters off.
        _ = try group.post(by: 2, id: group.freshID(at: group.now + 30_000))
        group.now += 5_000
        let ids = (1...200).map { group.freshID(at: TestGroup.start + $0) }
        for id in ids.suffix(100) { _ = try group.post(by: 1, id: id) }
        moveToRuns()
        for id in ids.prefix(100) { _ = try group.post(by: 1, id: id) }
        #expect(try group.head(of: 1)?.head == SequenceNumber(202))
        #expect(group.loadsCount <= 10)
    }

    @Test(arguments: [false, true])
    mutating func `a repeat is found after the filters have ended`(byRestart: Bool) throws {
        let id = group.freshID(at: group.now - 2_000)
        _ = try group.post(by: 1, id: id)
        if !byRestart { group.now += 61_000 }
        let last = group.freshID()
        _ = try group.post(by: 1, id: last)
        moveToRuns()
        if byRestart { group = try group.restored() }
        for repeated in [id, last] { _ = try group.post(by: 1, id: repeated) }
        #expect(try group.head(of: 1)?.head == SequenceNumber(3))
    }

    @Test mutating func `the filters also have posts that needed a lookup`() throws {
        let ids = [3_000, 2_000].map { group.freshID(at: group.now - $0) }
        _ = try group.post(by: 1, id: ids[0])
        var post = Post(
            chat: TestGroup.chat, sender: UserID(1), clientID: ids[1], body: MessageBody(text: "b"))
        post.follows = ids[0]
        for _ in 1...2 {
            moveToRuns()
            _ = try group.apply(.post(post))
            #expect(try group.head(of: 1)?.head == SequenceNumber(3))
        }
    }

    /// The first ids are stored before the Bloom filters begin. With the long interval, old filters
    /// are dropped for their age. With the short interval, the number of filters reaches its limit.
    @Test(arguments: [(1_000, 200), (1, 10_000)] as [(Int64, Int)])
    mutating func `a repeat is never stored`(intervalMilliseconds: Int64, count: Int) throws {
        var ids: [ClientMessageID] = []
        for number in 0..<count {
            group.now += intervalMilliseconds
            ids.append(group.freshID(at: group.now - (number < 10 ? 0 : 2_000)))
            _ = try group.post(by: 1, id: ids[number])
        }
        moveToRuns()
        for id in ids.prefix(20) + stride(from: 0, to: count, by: count / 20).map({ ids[$0] }) {
            _ = try group.post(by: 1, id: id)
        }
        #expect(try group.head(of: 1)?.head == SequenceNumber(UInt64(count) + 1))
    }
}
