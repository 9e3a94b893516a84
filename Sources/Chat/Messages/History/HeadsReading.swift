internal import Base
internal import MessageWire

/// Reads the rows of a user's chat list. A row (`ChatHead`) has a chat's newest entry, its unread
/// counts, and the message that serves as its preview. It reads entries only for rows that the
/// chat's state cannot complete, such as those whose newest entry is not a message in memory.
///
/// `load` reads from the history files. For an entry that cannot be read, its `FlushedPlace` is
/// thrown.
struct HeadsReading: EntryReading {
    /// What a row needs of its chat.
    private struct Source: Sendable {
        let history: ChatHistory
        /// The first entry that the user may read.
        let first: SequenceNumber
        /// Decides which messages are relevant to the user.
        let concerns: Concerns
    }

    /// The search for a preview looks at this many of the newest messages. Then it looks at as many
    /// again, going back from the newest unread message.
    private static let previewMessagesMaximum = 64
    /// A page ends at this size, because its answer must fit one frame between nodes. The limit is
    /// high, because the answer may have whole messages, of which clients get only previews.
    static let listBytesMaximum = 8 << 20

    /// The log index at which the chats were read.
    let index: LogIndex
    /// For a page of a list: how many chats were found, which is one too many if another page
    /// follows, and the user's unread totals. Nil for the query `heads`, which names its chats, and
    /// whose answer is never cut.
    let list: (chatsCount: Int, totals: PendingTotals)?
    /// The timeline to which `index` belongs, for the client's cursor.
    var timeline = TimelineID.unnamed
    /// Whose list this is, and the state of expiry with which it was read. It is set only if the
    /// new rows should be added to `KeptLists`, the cache of chat lists.
    var keeper: (shown: ShownChats, expiry: Expiry)?
    /// The chats whose rows were not found in `KeptLists`.
    private var fresh: [ChatID] = []
    /// Whether the query asks for rows with all their `RowDetails`.
    private(set) var hasWholeRows = false
    /// Whether the answer has only the beginning of long texts.
    var cutsTexts = false
    /// Whether whole rows are answered with `rows`, and not with `listIn`.
    var encodesRows: Bool = false
    /// All rows in their order: a row from `KeptLists`, or nil for the next one of `heads`.
    private var order: [EncodedRow?] = []
    /// The size of the rows from `KeptLists`.
    private var keptBytes: Int = 0
    /// The rows of the `fresh` chats.
    private var heads: [ChatHead] = []
    /// One source for each row of `heads` that is not complete yet, in the same order.
    private var sources: [Source] = []

    init(of machine: borrowing MessageMachine, list: (chatsCount: Int, totals: PendingTotals)?) {
        index = machine.applied.index
        self.list = list
        order.reserveCapacity(list?.chatsCount ?? 0)
    }

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { true }

    /// A copy with `hasWholeRows`. It answers with `rows` or `listIn`, the forms of a list whose
    /// rows have all their details.
    var withWholeRows: HeadsReading {
        var reading = self
        reading.hasWholeRows = true
        return reading
    }

    /// Adds a complete row from the cache `KeptLists`.
    mutating func add(kept row: EncodedRow) {
        keptBytes += row.bytes.count
        order.append(row)
    }

    func isFresh(_ chat: ChatID) -> Bool { fresh.contains(chat) }

    /// - Parameter row: the row without its unread counts, which this function adds.
    mutating func add(
        _ row: ChatHead, of state: borrowing ChatState, for member: Int,
        in chats: borrowing ChatTable, without hidden: HiddenMessages = HiddenMessages()
    ) {
        let concerns = chats.concerns(of: state.summary(for: member), without: hidden)
        var head = row
        head.details?.news = RowNews(active: concerns.active)
        head.show(concerns.unread)
        order.append(nil)
        heads.append(head)
        fresh.append(head.chat)
        // Whether the chat has messages (`ord` counts them), but ends with another kind of entry.
        let endsWithOther = head.ord > 0 && state.entries.end.lastOther == head.head
        guard
            head.encodedLast == nil || endsWithOther || concerns.needsHistory
                || mayBeErased(head, chats.erasures) || mayHaveExpired(head, chats.expiry)
                || mayNeedPreview(head, concerns)
        else { return }
        sources.append(
            Source(
                history: chats.history(of: state), first: state.lowestReadable(by: member),
                concerns: concerns))
    }

    /// Whether the preview may be another message than the newest entry. It is not if that entry is
    /// a message with only a text, which the user has not cleared, from a sender who is neither
    /// blocked nor erased.
    private func mayNeedPreview(_ head: ChatHead, _ concerns: Concerns) -> Bool {
        guard head.details?.news != nil, let last = head.encodedLast else { return false }
        return last.plainText == nil || head.head <= concerns.hidden.cleared
            || !concerns.hears(last.from)
    }

    private func mayHaveExpired(_ head: ChatHead, _ expiry: Expiry) -> Bool {
        guard expiry.isUsed else { return false }
        return head.encodedLast.map { expiry.mayChange($0) } == true
            || head.details.map {
                $0.mentions > 0 || $0.news?.repliesMentions ?? 0 > 0 || !$0.pins.isEmpty
            } == true
    }

    private func mayBeErased(_ head: ChatHead, _ erasures: borrowing Erasures) -> Bool {
        guard !erasures.users.isEmpty, let sender = head.encodedLast?.from else { return false }
        return erasures.users[sender] != nil || head.details?.pins.isEmpty == false
    }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        let completed: [ChatHead] = try completedHeads(load)
        guard let list else { return .heads(index: index, completed) }
        let totals: UnreadTotals = try list.totals.sum(load)
        if hasWholeRows, encodesRows {
            let rows: [EncodedRow] = merged(completed.map { EncodedRow($0) }, kept: { $0 })
            let isDone: Bool = rows.count == list.chatsCount
            return .rows(timeline, index: index, rows, isDone: isDone, totals: totals)
        }
        let rows: [ChatHead] = merged(completed, kept: { $0.ownHead })
        let isDone: Bool = rows.count == list.chatsCount
        return timeline == .unnamed && !hasWholeRows
            ? .list(index: index, rows, isDone: isDone, totals: totals)
            : .listIn(timeline, index: index, rows, isDone: isDone, totals: totals)
    }

    /// The new rows and the cached ones in their order, up to the first new row that did not fit.
    private func merged<Row>(_ new: [Row], kept convert: (EncodedRow) -> Row) -> [Row] {
        var rest: ArraySlice<Row> = new[...]
        var rows: [Row] = []
        rows.reserveCapacity(order.count)
        for kept in order {
            if let kept {
                rows.append(convert(kept))
            } else {
                guard let row: Row = rest.popFirst() else { break }
                rows.append(row)
            }
        }
        return rows
    }

    /// As many of `heads` as fit the answer, with what they lacked from the chats' entries.
    private func completedHeads(_ load: ChunkLoader) throws(FlushedPlace) -> [ChatHead] {
        var (heads, sources) = (heads, sources[...])
        var bytes: Int = keptBytes
        for row in heads.indices {
            if !sources.isEmpty, sources[sources.startIndex].history.chat == heads[row].chat {
                try complete(&heads[row], from: sources.removeFirst(), load)
            }
            var rowBytes: Int = heads[row].bytesEstimate
            // The first change of a row copies all rows, and a small row has nothing to cut.
            if cutsTexts, rowBytes > ChatHead.cutTextBytes {
                heads[row].cutTexts()
                rowBytes = heads[row].bytesEstimate
            }
            bytes += rowBytes
            if list != nil, bytes > Self.listBytesMaximum, row > 0 {
                heads.removeSubrange(row...)
                break
            }
        }
        return heads
    }

    private func complete(
        _ row: inout ChatHead, from source: Source, _ load: ChunkLoader
    ) throws(FlushedPlace) {
        var cursor = EntryCursor(source.history)
        var present = PresentEntries(source.history, from: source.first)
        let last = try present.show(try cursor.encoded(at: row.head, load), load)
        row.encodedLast = last
        if hasWholeRows, last.kind != .message, source.first < row.head,
            let seq = try cursor.lastMessage(upTo: row.head, load), seq >= source.first
        {
            let stored = try cursor.entry(at: seq, load)
            row.details?.lastMessage = try present.show(stored, load)
        }
        row.show(try unread(in: source, &cursor, load))
        if row.details?.news != nil {
            let preview = try preview(in: source, &cursor, &present, load)
            let newest = last.kind == .message ? row.head : row.details?.lastMessage?.seq
            let showsNewest = preview != nil && preview?.seq == newest
            row.details?.news?.showsNewest = showsNewest
            row.details?.news?.preview = showsNewest ? nil : preview
        }
        guard !source.history.erased.isEmpty || source.history.expiry.isUsed else { return }
        // The chat's state still has the pins of expired messages, and of messages that were erased
        // before format 3.
        for seq in row.details?.pins ?? [] where try cursor.entry(at: seq, load).body == nil {
            row.details?.pins.removeAll { $0 == seq }
        }
    }

    /// The unread counts, corrected by reading entries: for messages that the user has cleared from
    /// their own view, and for old mentions that may have expired.
    private func unread(
        in source: Source, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> Concerns.Tally {
        var concerns = source.concerns
        try concerns.lookUpCleared(in: &cursor, load)
        var tally = concerns.unreadMessages
        for seq in concerns.mentions {
            if source.history.expiry.isUsed, seq <= concerns.recent.completeAfter.seq {
                let entry = try cursor.entry(at: seq, load)
                if entry.isExpired { continue }
                tally.recordEnd(entry.storedLifetime?.end)
            }
            tally.addMention(isAfterRead: seq > concerns.member.read)
        }
        return tally
    }

    private func preview(
        in source: Source, _ cursor: inout EntryCursor, _ present: inout PresentEntries,
        _ load: ChunkLoader
    ) throws(FlushedPlace) -> ChatEntry? {
        var end = source.history.head
        for step in 0..<2 * Self.previewMessagesMaximum {
            if step == Self.previewMessagesMaximum {
                // Jump to the newest unread message. A blocked user's flood, or a busy thread that
                // the user does not follow, must not hide it.
                guard let unread = source.concerns.newestUnread else { return nil }
                end = min(end, unread)
            }
            guard end > source.concerns.hidden.cleared, end >= source.first,
                let seq = try cursor.lastMessage(upTo: end, load), seq >= source.first
            else { return nil }
            let shown = try present.show(try cursor.entry(at: seq, load), load)
            if source.concerns.mayPreview(shown) { return shown }
            end = SequenceNumber(seq.rawValue - 1)
        }
        return nil
    }
}

extension EncodedRow {
    /// - Precondition: this replica has encoded the row.
    var ownHead: ChatHead {
        do throws(DecodeFailure) {
            return try decoded()
        } catch {
            unreachable("the row of \(chat) does not decode: \(error)")
        }
    }
}

extension ChatHead {
    /// Roughly the row's size in an answer.
    var bytesEstimate: Int {
        128 + title.utf8.count + (encodedLast?.bytesCount ?? 0)
            + (details?.lastMessage?.encodedBytesEstimate ?? 0)
            + (details?.news?.preview?.encodedBytesEstimate ?? 0)
    }

    fileprivate mutating func show(_ tally: Concerns.Tally) {
        unread = UInt64(tally.counts.messages)
        details?.mentions = tally.counts.mentions
        details?.news?.replies = tally.counts.replies
        details?.news?.repliesMentions = tally.counts.repliesMentions
        details?.news?.hasMore = tally.counts.hasMore
        details?.news?.recount = tally.recount
    }
}
