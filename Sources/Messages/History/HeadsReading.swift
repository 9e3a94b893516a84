internal import Base

/// Rows of a chat list. It reads the last entries that are not in memory, for these rows only.
struct HeadsReading: EntryReading {
    /// Clients get previews of long messages, so a page of them has several chats. Its answer must
    /// fit one frame between nodes.
    static let listBytesMaximum = 8 << 20

    let index: LogIndex
    /// Nil for the answer `heads`, which is never cut.
    let list: (chatsCount: Int, totals: UnreadTotals)?
    /// Of `index`, where a cursor is made of it.
    var timeline = TimelineID.unnamed
    private let erased: SortedMap<UserID, UInt64>
    private var heads: [ChatHead] = []
    /// Of the heads without `last`, in their order.
    private var histories: [ChatHistory] = []

    init(of machine: borrowing MessageMachine, list: (chatsCount: Int, totals: UnreadTotals)?) {
        index = machine.applied.index
        erased = machine.chats.erasures.users
        self.list = list
        heads.reserveCapacity(min(list?.chatsCount ?? 0, MessageMachine.listChatsMaximum))
    }

    var isQuick: Bool { true }

    mutating func add(_ head: ChatHead, history: @autoclosure () -> ChatHistory) {
        if !head.hasLast { histories.append(history()) }
        heads.append(head)
        if !erased.isEmpty, let last = head.last, erased[last.from] != nil {
            heads[heads.count - 1].last = last.withoutContent
        }
    }

    func answer(_ load: ChunkLoader) throws(SealedPlace) -> MessageAnswer {
        var (heads, histories) = (heads, histories[...])
        var bytes = 0
        for row in heads.indices {
            if histories.first?.chat == heads[row].chat {
                var cursor = EntryCursor(histories.removeFirst())
                heads[row].last = try cursor.entry(at: heads[row].head, load)
            }
            bytes +=
                128 + heads[row].title.utf8.count + (heads[row].last?.encodedBytesEstimate ?? 0)
            if list != nil, bytes > Self.listBytesMaximum, row > 0 {
                heads.removeSubrange(row...)
                break
            }
        }
        guard let (count, totals) = list else { return .heads(index: index, heads) }
        let isDone = heads.count == count
        return timeline == .unnamed
            ? .list(index: index, heads, isDone: isDone, totals: totals)
            : .listIn(timeline, index: index, heads, isDone: isDone, totals: totals)
    }
}
