import Base
import ChatTypes
import ChatWire
import FaultTesting
import HTTPWire

/// Compares the rows of chat lists, totals, threads and read receipts with the model.
extension Readers {
    mutating func check(_ chat: Int, for reader: Int) throws(Violation) {
        switch random.below(10) {
        case 0..<5: try checkList(of: reader)
        case 5: try compareKeptWithCold(chat, for: reader)
        case 6: try checkReceipts(of: chat, for: reader)
        case 7: try checkFirstMessages(of: chat, for: reader)
        default: try checkThreads(of: reader)
        }
    }

    func wrong(_ problem: String, in chat: Int, for reader: Int) -> Violation {
        Violation(
            "CountsAreExact",
            "\(people[reader].user) in \(chats[chat].id) at \(chats[chat].head): \(problem)")
    }

    // MARK: Rows

    /// Checks the reader's chat list. Nodes cache the lists that they have served, so this mostly
    /// tests a cached one.
    @discardableResult
    mutating func checkList(of reader: Int) throws(Violation) -> [ConversationHead] {
        let answer = try ask(Request(.chats(cursor: nil, limit: 100)), by: reader)
        let page: ConversationPage = try read(answer)
        for row in page.chats {
            // An unanswered attempt may have created a further group chat, which the model does not
            // know.
            guard let chat = chats.firstIndex(where: { $0.id == row.chat }) else { continue }
            try check(row, of: chat, in: view(of: reader, during: answer.times))
        }
        let times = page.chats.compactMap(\.active)
        cluster.tally.count("ListsAreWhole")
        guard times == times.sorted(by: >) else {
            throw Violation("ListsAreWhole", "\(people[reader].user) gets the order \(times)")
        }
        // There are no totals if a group has not answered.
        guard let total = page.unreadTotal, page.isDone else { return page.chats }
        let counts = page.chats.map { $0.unread + $0.repliesUnread }
        guard total == counts.reduce(0, +), page.unreadChats == UInt64(counts.count { $0 > 0 })
        else {
            throw Violation(
                "CountsAreExact",
                "\(people[reader].user) has \(total) in \(page.unreadChats ?? 0) chats, and rows with \(counts)"
            )
        }
        cluster.count(.totals)
        return page.chats
    }

    /// Asks for a single row, which nodes compute afresh and never take from a cached list.
    mutating func row(of chat: Int, for reader: Int) throws(Violation) -> (
        row: ConversationHead, view: CountedChat.View
    ) {
        let answer = try ask(Request("GET", chats[chat].path), by: reader)
        return (try read(answer), view(of: reader, during: answer.times))
    }

    /// Checks that a cached list agrees with a fresh row, even where the model has only bounds.
    private mutating func compareKeptWithCold(_ chat: Int, for reader: Int) throws(Violation) {
        let began = world.wall
        let kept = try checkList(of: reader).first { $0.chat == chats[chat].id }
        let (cold, view) = try row(of: chat, for: reader)
        try check(cold, of: chat, in: view)
        let (known, times) = (chats[chat], began...world.wall)
        guard let kept, known.unsettled[reader].isEmpty,
            !known.messages.contains(where: { known.hasExpired($0, during: times) == .maybe })
        else { return }
        guard kept.counts == cold.counts, kept.active == cold.active, kept.recount == cold.recount
        else { throw wrong("the list has \(kept), and the row \(cold)", in: chat, for: reader) }
        cluster.count(.keptAndColdRows)
    }

    private mutating func check(
        _ row: ConversationHead, of chat: Int, in view: CountedChat.View
    ) throws(Violation) {
        if row.head > chats[chat].head { try catchUp(with: chat) }
        cluster.tally.count("CountsAreExact")
        let known = chats[chat]
        func require(_ holds: Bool, _ problem: @autoclosure () -> String) throws(Violation) {
            if !holds { throw wrong("\(row.counts), but \(problem())", in: chat, for: view.reader) }
        }
        guard let member = known.members[view.reader] else {
            return try require(false, "she has left")
        }
        try require(row.read == member.main.read, "she has read \(member.main.read)")
        let hasBlocks = view.blocks.contains { $0 != .no }
        let mayLackThread =
            member.threads.values.contains { $0.mayBeDropped }
            || !known.unsettled[view.reader].isEmpty
        let tally = known.tally(in: view, hasMore: row.hasMoreUnread && hasBlocks)
        try require(tally.unread.contains(row.unread + row.repliesUnread), "\(tally.unread) wait")
        try require(tally.afterRead.contains(row.unread), "\(tally.afterRead) follow `read`")
        try require(row.read < row.head || row.unread + row.mentions == 0, "`read` is the head")
        try require(
            tally.mentions.contains(row.mentions + row.repliesMentions),
            "\(tally.mentions) mention her")
        try require(
            !row.hasMoreUnread || tally.hasOlder && hasBlocks || mayLackThread,
            "no block and no dropped thread hides a count")
        let previews = known.previews(in: view)
        try require(
            previews.contains(row.previewed),
            "the preview is one of \(previews), not \(row.previewed ?? .zero)")
        if let times = known.activity(in: view) {
            try require(
                row.active.map(times.contains) == true,
                "\(row.active?.milliseconds ?? 0) is not in \(times)")
        }
        if tally.unread.isExact, !tally.hasOlder {
            let end = known.messages.filter { known.isUnread($0, in: view) == .yes }.compactMap(
                \.end
            ).min()
            try require(row.recount == end, "the first of them ends at \(end?.milliseconds ?? 0)")
        }
        countCases(of: row, tally, in: view)
    }

    private mutating func countCases(
        of row: ConversationHead, _ tally: CountedChat.Tally, in view: CountedChat.View
    ) {
        guard tally.unread.isExact else { return cluster.count(.boundedRows) }
        cluster.count(.exactRows)
        if tally.hasOlder { cluster.count(.exactRowsWithOlder) }
        if row.repliesUnread > 0 { cluster.count(.exactRowsWithReplies) }
        if row.recount != nil { cluster.count(.exactRowsWithTimers) }
        if view.blocks.contains(.yes) { cluster.count(.exactRowsWithBlocks) }
    }

    // MARK: Threads

    /// All pages of `GET /v1/threads`.
    mutating func threads(of reader: Int, filter: String = "") throws(Violation) -> (
        rows: [ThreadRow], view: CountedChat.View
    ) {
        let (began, limit) = (world.wall, random.choice(of: [2, 50]))
        var (rows, cursor): ([ThreadRow], String?) = ([], nil)
        repeat {
            let target =
                "/v1/threads?limit=\(limit)\(filter)" + (cursor.map { "&cursor=\($0)" } ?? "")
            let page: ThreadPage = try read(try ask(Request("GET", target), by: reader))
            (rows, cursor) = (rows + page.threads, page.cursor)
        } while cursor != nil
        return (rows, view(of: reader, during: began...world.wall))
    }

    private mutating func checkThreads(of reader: Int) throws(Violation) {
        let (rows, view) = try threads(of: reader)
        cluster.tally.count("ListsAreWhole")
        guard rows.map(\.active) == rows.map(\.active).sorted(by: >) else {
            throw Violation("ListsAreWhole", "\(people[reader].user) gets the threads \(rows)")
        }
        for chat in chats.indices {
            let (known, own) = (chats[chat], rows.filter { $0.chat == chats[chat].id })
            for row in own {
                try check(row.state, of: row.thread, in: chat, view)
                let member = known.members[reader]
                let isHidden = member.map { row.thread <= max($0.joined, $0.cleared) } ?? true
                guard isHidden == (row.first == nil),
                    own.count(where: { $0.thread == row.thread }) == 1
                else { throw wrong("the threads have \(row)", in: chat, for: reader) }
            }
            for first in known.members[reader]?.threads.keys ?? []
            where !own.contains(where: { $0.thread == first }) {
                let unread = known.tally(of: first, in: view, hasMore: false).unread
                guard unread.lowest > 0 else { continue }
                throw wrong("the threads lack \(first) with \(unread)", in: chat, for: reader)
            }
        }
    }

    /// Checks the state of each thread, as a page shows it at the thread's first message.
    private mutating func checkFirstMessages(of chat: Int, for reader: Int) throws(Violation) {
        let target = chats[chat].path + "/messages?threads=false&limit=12"
        let answer = try ask(Request("GET", target), by: reader)
        for entry in (try read(answer) as EntryPage).entries {
            guard let replies = entry.replies else { continue }
            guard let state = replies.state else {
                throw wrong("the thread \(entry.seq) has no state", in: chat, for: reader)
            }
            try check(state, of: entry.seq, in: chat, view(of: reader, during: answer.times))
        }
    }

    private mutating func check(
        _ state: ThreadState, of first: SequenceNumber, in chat: Int, _ view: CountedChat.View
    ) throws(Violation) {
        let known = chats[chat]
        let tally = known.tally(of: first, in: view, hasMore: view.blocks.contains { $0 != .no })
        // A page looks up the reader's blocks only if it has unread replies, so a block may be
        // ignored.
        let byMention = min(
            known.followsByFirstMention(first, view.reader),
            max(known.hearsAuthor(of: first, in: view), .maybe))
        let follows = max(known.follows(first, view.reader), byMention)
        guard tally.unread.contains(state.unread), tally.mentions.contains(state.mentions),
            follows.allows(state.isFollowing),
            isPosition(state.read, in: first, of: view.reader, known)
        else {
            throw wrong(
                "the thread \(first) has \(state), but \(tally), following: \(follows)", in: chat,
                for: view.reader)
        }
        cluster.count(.threadStates)
    }

    // MARK: Positions

    /// Whether `seq` may be the reader's position. If the chat has dropped a thread's own position,
    /// the position for all threads applies.
    private func isPosition(
        _ seq: SequenceNumber, in readScope: SequenceNumber?, of reader: Int, _ chat: CountedChat
    ) -> Bool {
        guard let member = chat.members[reader] else { return false }
        let read = chat.position(of: member, in: readScope).read
        guard let readScope else { return seq == read }
        let mayFall =
            member.threads[readScope]?.mayBeDropped == true || !chat.unsettled[reader].isEmpty
        return seq >= (mayFall ? member.allThreads.read : read)
            && (seq <= read || chat.unsettled[reader].contains(readScope))
    }

    private mutating func checkReceipts(of chat: Int, for reader: Int) throws(Violation) {
        let thread = random.chance(0.3) ? nil : someThread(in: chat, for: reader)
        let target =
            chats[chat].path + "/receipts" + (thread.map { "?thread=\($0.rawValue)" } ?? "")
        let answer: ReceiptsAnswer = try read(try ask(Request("GET", target), by: reader))
        for receipt in answer.receipts {
            guard let other = chats[chat].users.firstIndex(of: receipt.user), let seq = receipt.read
            else { continue }
            // A position that is still at the member's join is shown as 0, unless that join is the
            // chat's first entry.
            let joined = chats[chat].members[other]?.joined ?? .zero
            let start: SequenceNumber = joined.rawValue > 1 ? .zero : joined
            guard [seq, receipt.delivered].allSatisfy({ $0 == start || $0 > joined }),
                isPosition(max(seq, joined), in: thread, of: other, chats[chat])
            else {
                throw wrong("\(target) says that she has read \(seq)", in: chat, for: other)
            }
            cluster.count(.receipts)
        }
    }
}

extension ConversationHead {
    /// The read position and all counts, to compare and to report.
    var counts: String {
        "read \(read), unread \(unread) + \(repliesUnread)\(hasMoreUnread ? " or more" : ""),"
            + " mentions \(mentions) + \(repliesMentions)"
    }

    /// The message that a client shows in the row.
    fileprivate var previewed: SequenceNumber? {
        switch preview {
        case .newest: (lastMessage ?? (last?.kind == .message ? last : nil))?.seq
        case .nothing: nil
        case .message(let entry): entry.seq
        }
    }
}
