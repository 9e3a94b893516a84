import Base
import EntryDelivery
import MessageWire
import Testing

@Suite("The connected readers of a large chat")
struct ConnectedReadersTests {
    private let all: [UserID] = (UInt64(1)...3_000).map { UserID($0) }
    private let here: [UserID] = [UserID(7), UserID(8), UserID(2_000), UserID(3_000)]

    private func entry(
        _ seq: UInt64, in chat: UInt64 = 1, for readers: [UserID], removing removed: UserID? = nil
    ) -> AppliedChange {
        .appended(chat: ChatID(chat), seq: SequenceNumber(seq), readers: readers, removed: removed)
    }

    private func reply(_ seq: UInt64, in chat: UInt64 = 1, for users: [UserID]) -> AppliedChange {
        let followers = users.map {
            ChangedReplies.Follower(user: $0, read: .zero, threadRead: .zero)
        }
        return .repliesChanged(
            ChangedReplies(
                chat: ChatID(chat), thread: SequenceNumber(1), seq: SequenceNumber(seq),
                index: LogIndex(seq), followers: followers))
    }

    @Test func `are looked up once for all replies in each chat`() {
        var readers = ConnectedReaders()
        var lookupsCount = 0
        func narrowed(_ change: AppliedChange) -> AppliedChange? {
            readers.narrowed(change) { user in
                lookupsCount += 1
                return here.contains(user)
            }
        }
        let followers = all.filter { $0 != UserID(8) && $0 != UserID(3_000) }
        for seq: UInt64 in 2...49 {
            for chat: UInt64 in 1...2 {
                let first = narrowed(entry(seq, in: chat, for: all))
                let second = narrowed(reply(seq, in: chat, for: followers))
                #expect(first == entry(seq, in: chat, for: here))
                #expect(second == reply(seq, in: chat, for: [UserID(7), UserID(2_000)]))
            }
        }
        #expect(lookupsCount == 2 * 3_000)
    }

    @Test func `follow a change of the members`() {
        var readers = ConnectedReaders()
        _ = readers.narrowed(entry(2, for: all), where: here.contains)
        let (rest, leaver) = (Array(all.dropLast()), UserID(3_000))
        let left = readers.narrowed(entry(3, for: rest, removing: leaver), where: here.contains)
        #expect(left == entry(3, for: Array(here.dropLast()), removing: leaver))
        // The readers of entry 3 say nothing about the followers of entry 4.
        let later = readers.narrowed(reply(4, for: all), where: here.contains)
        #expect(later == nil)
    }
}
