import Base
import ChatTypes
import ChatWire
import Gateway
import MembershipWire
import Settings
import TestSupport
import Testing

@Suite("Receipts in groups")
struct ReceiptTests {
    private let chat = ChatID(4)
    private let users = ReceiptRig.users(1...40)
    private let author = UserID(1)

    /// All members but the author mark a message as delivered, and then read it in the course of
    /// three seconds. Returns the largest number of receipts that one session gets.
    private func readByAll(_ count: Int, in group: inout ReceiptRig) throws -> Int {
        let users = ReceiptRig.users(1...count)
        group.create(chat, of: users)
        let connections = try users.map { try group.connect($0, .summary) }
        group.mark(chat, by: Array(users.dropFirst()), delivered: 4)
        for tenth in 0..<10 {
            group.pass(milliseconds: 300)
            let readers = users.dropFirst().filter { $0.rawValue % 10 == tenth }
            group.mark(chat, by: readers, read: 4)
        }
        group.pass(milliseconds: 1_100)
        let received = try connections.map { try group.receipts(on: $0) }
        for (user, receipts) in zip(users, received) {
            #expect(receipts.contains { $0.delivered == SequenceNumber(4) }, "\(user)")
            #expect(receipts.contains { $0.read == SequenceNumber(4) }, "\(user)")
            #expect(!receipts.contains { $0.user == user })
        }
        return received.map(\.count).max() ?? 0
    }

    @Test(arguments: [10, 32, 33, 100])
    func `a message causes two receipts for a session, or two of each member in a small group`(
        count: Int
    ) throws {
        var group = ReceiptRig()
        #expect(try readByAll(count, in: &group) == (count > 32 ? 2 : 2 * (count - 1)))
    }

    @Test(.needsOptimizer)
    func `frames, events and questions grow with the members, not with their square`() throws {
        var group = ReceiptRig()
        #expect(try readByAll(1_000, in: &group) == 2)
        // Each of the 11 commands names the readers once, and each mark appears twice at most.
        #expect(group.streamedCount <= (11 + 4) * 1_000)
        #expect(group.askedCount <= 8 * 1_000)
    }

    @Test func `a new receipt is asked about once, and needs no timer`() throws {
        var group = ReceiptRig()
        group.create(chat, of: ReceiptRig.users(1...2))
        let connection = try group.connect(author, .summary)
        group.pass(milliseconds: 10)
        group.mark(chat, by: [UserID(2)], delivered: 4)
        for _ in 0..<2 { group.rig.act { $0.askForReceipts(at: $1, into: &$2) } }
        #expect(group.rig.asked.count == 1)
        group.answer()
        let receipts = try group.receipts(on: connection)
        #expect(receipts.count == 1 && receipts.first?.delivered == SequenceNumber(4))
    }

    @Test func `a session that has missed a summary gets the position again`() throws {
        var group = ReceiptRig()
        group.create(chat, of: users)
        let connection = try group.connect(author, .summary)
        group.rig.backlog(GatewaySettings().sessionQueueBytesMaximum, on: connection)
        group.mark(chat, by: [users[1]], read: 4)
        group.pass(milliseconds: 1_100)
        #expect(try group.receipts(on: connection).isEmpty)
        group.rig.backlog(0, on: connection)
        group.mark(chat, by: [users[2]], read: 4)
        group.pass(milliseconds: 1_100)
        #expect(try group.receipts(on: connection).contains { $0.read == SequenceNumber(4) })
    }

    @Test func `a session that has not asked for summaries gets each member's receipt`() throws {
        var group = ReceiptRig()
        group.create(chat, of: users)
        let (each, summary) = (
            try group.connect(author, .each), try group.connect(author, .summary)
        )
        group.mark(chat, by: Array(users.dropFirst()), read: 4)
        group.pass(milliseconds: 5)
        let receipts = try group.receipts(on: each)
        #expect(receipts.map(\.user) == Array(users.dropFirst()))
        #expect(receipts.allSatisfy { $0.read == SequenceNumber(4) })
        #expect(try group.receipts(on: summary).map(\.user) == [users[1], users[1]])
    }

    @Test func `a summary comes at once, and then at most once a second`() throws {
        var group = ReceiptRig()
        group.create(chat, of: users)
        let connection = try group.connect(author, .summary)
        for (seq, expected) in [(UInt64(2), [UInt64(2)]), (3, []), (4, [])] {
            group.mark(chat, by: [users[Int(seq)]], delivered: seq)
            group.pass(milliseconds: 5)
            #expect(try group.receipts(on: connection).map(\.delivered?.rawValue) == expected)
            group.pass(milliseconds: 400)
        }
        #expect(
            try group.receipts(on: connection) == [
                Receipt(chat: chat, user: users[4], delivered: SequenceNumber(4))
            ])
    }

    @Test func `a summary has the highest position in each thread`() throws {
        var group = ReceiptRig()
        group.create(chat, of: users)
        let connection = try group.connect(author, .summary)
        for (reader, thread, seq) in [(1, 2, 3), (2, 2, 4), (3, 3, 4), (4, 3, 4)] {
            let readScopes = ThreadFilter.replies(to: SequenceNumber(UInt64(thread)))
            group.mark(chat, by: [users[reader]], read: UInt64(seq), in: readScopes)
        }
        group.pass(milliseconds: 5)
        let receipts = try group.receipts(on: connection).filter { $0.thread != nil }
        #expect(receipts.map(\.user) == [users[2], users[3]])
        #expect(receipts.map(\.thread?.rawValue) == [2, 3])
        #expect(receipts.map(\.threadRead?.rawValue) == [4, 4])
    }

    @Test func `above 1,024 members, only those who have written get summaries`() throws {
        var group = ReceiptRig()
        group.create(chat, of: ReceiptRig.users(1...1_025))
        let connections = [
            try group.connect(author, .summary), try group.connect(author, .each),
            try group.connect(users[1], .summary),
        ]
        group.mark(chat, by: [users[2], users[3]], delivered: 4)
        group.pass(milliseconds: 5)
        #expect(try connections.map { try group.receipts(on: $0).count } == [1, 0, 0])
    }

    @Test(arguments: [ClusterFormat.seventh, .eighth])
    func `from format 8, only writers get summaries`(format: ClusterFormat) throws {
        var group = ReceiptRig(format: format)
        group.create(chat, of: users)
        let connections = [
            try group.connect(author, .summary), try group.connect(users[1], .summary),
            try group.connect(users[1], .each),
        ]
        group.mark(chat, by: [users[2], users[3]], delivered: 4)
        group.pass(milliseconds: 1_100)
        let counts = try connections.map { try group.receipts(on: $0).count }
        #expect(counts == [1, format == .eighth ? 0 : 1, 2])

        group.post(in: chat, by: users[1])
        group.mark(chat, by: [users[2]], delivered: 5)
        group.pass(milliseconds: 1_100)
        let later = try group.receipts(on: connections[1])
        #expect(later == [Receipt(chat: chat, user: users[2], delivered: SequenceNumber(5))])
    }

    @Test func `in a small chat, members who have not written get receipts too`() throws {
        var group = ReceiptRig(format: .eighth)
        group.create(chat, of: ReceiptRig.users(1...32))
        let connection = try group.connect(users[1], .summary)
        group.mark(chat, by: [users[2], users[3]], delivered: 4)
        group.pass(milliseconds: 5)
        #expect(try group.receipts(on: connection).map(\.user) == [users[2], users[3]])
    }

    // MARK: Privacy

    @Test func `a summary passes over members who hide their reads`() throws {
        var group = ReceiptRig()
        group.create(chat, of: users)
        group.privateReaders = Array(users[1...30])
        let (open, hidden) = (
            try group.connect(author, .summary), try group.connect(users[1], .summary)
        )
        group.mark(chat, by: [users[32]], delivered: 4)
        group.mark(chat, by: Array(users[2...30]), read: 4)
        group.mark(chat, by: [users[31]], read: 3)
        group.pass(milliseconds: 5)
        let delivered = Receipt(chat: chat, user: users[32], delivered: SequenceNumber(4))
        var read = Receipt(chat: chat, user: users[31], read: SequenceNumber(3))
        read.threadRead = read.read
        #expect(try group.receipts(on: open) == [delivered, read])
        #expect(try group.receipts(on: hidden) == [delivered])
    }

    @Test func `a summary passes over members who have blocked the receiver`() throws {
        var group = ReceiptRig()
        group.create(chat, of: users)
        group.blocks = users[2...10].map { UserBlock(by: $0, user: author) }
        let (blocked, other) = (
            try group.connect(author, .summary), try group.connect(users[1], .summary)
        )
        group.mark(chat, by: Array(users[2...10]), read: 4)
        group.mark(chat, by: [users[11]], read: 3)
        group.pass(milliseconds: 5)
        let receipts = try group.receipts(on: blocked)
        #expect(receipts.map(\.user) == [users[11], users[11]])
        #expect(receipts.map { ($0.read ?? $0.delivered)?.rawValue } == [3, 3])
        #expect(try group.receipts(on: other).map(\.user) == [users[2], users[2]])
    }

    // MARK: Order

    @Test func `chats take turns`() throws {
        var group = ReceiptRig()
        let (crowd, small) = (ReceiptRig.users(1...100), ChatID(5))
        group.create(chat, of: crowd)
        group.create(small, of: [UserID(101), UserID(102)])
        let connections = try (crowd + [UserID(101)]).map { try group.connect($0, .each) }
        group.mark(chat, by: Array(crowd.dropFirst()), delivered: 4)
        group.rig.pass(.milliseconds(5))
        group.mark(small, by: [UserID(102)], delivered: 4)
        group.rig.pass(.milliseconds(25))
        group.answer()
        group.answer()
        #expect(try group.receipts(on: connections[100]).count == 1)
        let earlyCount = try group.receipts(on: connections[0]).count
        #expect(earlyCount < 30)
        group.pass(milliseconds: 5)
        #expect(try earlyCount + group.receipts(on: connections[0]).count == 99)
    }

    @Test func `a node asks about its first receipt at once, and then once in each deferral`()
        throws
    {
        var group = ReceiptRig()
        group.rig.gateway.setReceiptDeferral(.milliseconds(10))
        let chats = (1...100).map { ChatID($0) }
        for chat in chats { group.create(chat, of: [author, users[1]]) }
        _ = try group.connect(author, .each)
        var questions: [Int] = []
        for (millisecond, chat) in chats.enumerated() {
            group.mark(chat, by: [users[1]], delivered: 4)
            group.rig.pass(.milliseconds(1))
            if !group.rig.asked.isEmpty { questions.append(millisecond + 1) }
            group.answer()
        }
        #expect(questions == Array([1] + stride(from: 10, through: 100, by: 10)))
    }

    @Test func `four batches can be under way, and end in any order`() throws {
        var group = ReceiptRig()
        let chats = (1...5).map { ChatID($0) }
        for chat in chats { group.create(chat, of: [author, users[1]]) }
        let connection = try group.connect(author, .each)
        for chat in chats {
            group.mark(chat, by: [users[1]], delivered: 4)
            group.rig.pass(.milliseconds(10))
        }
        #expect(group.rig.asked.count == 4)
        group.rig.asked.reverse()
        group.pass(milliseconds: 5)
        #expect(try group.receipts(on: connection).map(\.chat.rawValue) == [4, 3, 2, 1, 5])
    }

    @Test func `a chat is in only one batch at a time`() throws {
        var group = ReceiptRig()
        group.create(chat, of: [author, users[1]])
        let connection = try group.connect(author, .each)
        for seq: UInt64 in 3...4 {
            group.mark(chat, by: [users[1]], delivered: seq)
            group.rig.pass(.milliseconds(10))
        }
        #expect(group.rig.asked.count == 1)
        group.pass(milliseconds: 10)
        #expect(try group.receipts(on: connection).map(\.delivered?.rawValue) == [3, 4])
    }

    @Test func `delivered does not decrease from a receipt about a thread to the next`() throws {
        var group = ReceiptRig()
        group.create(chat, of: [author, users[1]])
        let connection = try group.connect(author, .each)
        group.mark(chat, by: [users[1]], delivered: 2)
        group.mark(chat, by: [users[1]], delivered: 3, read: 3, in: .replies(to: SequenceNumber(2)))
        group.mark(chat, by: [users[1]], delivered: 4)
        group.pass(milliseconds: 5)
        #expect(try group.receipts(on: connection).map(\.delivered?.rawValue) == [4, 4])
    }
}
