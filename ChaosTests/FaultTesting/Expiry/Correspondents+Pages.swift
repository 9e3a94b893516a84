import Base
import ChatTypes
import ChatWire

/// A request for a page.
private struct PageQuery {
    var threads = ThreadFilter.everything
    var isOnlyMessages = false
    /// Whether the page has the entries after `anchor`, or those before it.
    var isForward = true
    var anchor = SequenceNumber.zero
    var limit = 200

    var text: String {
        let filter =
            switch threads {
            case .everything: ""
            case .withoutReplies: "&threads=false"
            case .replies(let first): "&thread=\(first.rawValue)"
            }
        return "/messages?\(isForward ? "after" : "before")=\(anchor.rawValue)&limit=\(limit)"
            + filter + (isOnlyMessages ? "&only=messages" : "")
    }

    /// Whether `seq` lies in the range of the log that the page covers.
    func covers(_ seq: SequenceNumber, with page: EntryPage) -> Bool {
        guard isForward ? seq > anchor : seq < anchor else { return false }
        guard page.entries.count >= limit else { return true }
        return isForward ? seq <= page.entries[limit - 1].seq : seq >= page.entries[0].seq
    }
}

/// Pages of chats and of threads.
extension Correspondents {
    /// Brings the model to the end of the chat's log.
    mutating func catchUp(with chat: Int) throws(Violation) {
        try read(PageQuery(anchor: chats[chat].head), of: chat)
    }

    mutating func readSomePage(of chat: Int) throws(Violation) {
        let head = chats[chat].head
        var query = PageQuery(
            isOnlyMessages: random.chance(0.3), isForward: false, anchor: head.next,
            limit: random.choice(of: [1, 3, 10, 30]))
        if random.chance(0.5) {
            query.isForward = random.chance(0.5)
            query.anchor = SequenceNumber(1 + random.below(head.rawValue))
        }
        let first = someMessage(of: chat) { $0.draft.thread != nil }?.draft.thread
        query.threads = random.choice(of: [
            .everything, .withoutReplies, first.map { .replies(to: $0) } ?? .everything,
        ])
        try read(query, of: chat)
    }

    mutating func readEverything() throws(Violation) {
        for chat in chats.indices {
            let messages = chats[chat].messages.values
            let threads = Set(messages.compactMap(\.draft.thread)).sorted()
            for filter in [.everything, .withoutReplies] + threads.map(ThreadFilter.replies) {
                var query = PageQuery(threads: filter)
                while case let entries = try read(query, of: chat), entries.count == query.limit {
                    query.anchor = entries[query.limit - 1].seq
                }
            }
            for message in messages { try download(message, from: chat, by: message.draft.author) }
        }
        try readList()
        try readPushes()
    }

    @discardableResult
    private mutating func read(_ query: PageQuery, of chat: Int) throws(Violation) -> [EntryFrame] {
        let answer = try ask(
            Request("GET", chats[chat].path + query.text), by: someMember(of: chat))
        let page: EntryPage = try decode(answer)
        let isWhole = query.threads == .everything && !query.isOnlyMessages
        if isWhole, query.isForward, query.anchor == chats[chat].head {
            for entry in page.entries { try chats[chat].append(entry) }
        }
        for entry in page.entries { try check(entry, of: chat, answer) }
        try checkMarkers(in: answer)
        try checkSelection(of: page, for: query, in: chats[chat], answer)
        let hasAllReplies = query.threads == .everything && query.covers(page.head, with: page)
        for entry in page.entries where entry.kind == .message {
            try checkReplies(of: entry, in: chats[chat], answer)
            if hasAllReplies { try compareReplies(of: entry, with: page) }
        }
        return page.entries
    }

    /// Checks that the page has exactly those entries of the log that pass its filter.
    private mutating func checkSelection(
        of page: EntryPage, for query: PageQuery, in chat: KnownChat, _ answer: Answer
    ) throws(Violation) {
        let shown = page.entries.map(\.seq)
        let covered = (1...page.head.rawValue).map { SequenceNumber($0) }.filter {
            query.covers($0, with: page)
        }
        var expected = covered.filter { !query.isOnlyMessages || chat.messages[$0] != nil }
        switch query.threads {
        case .everything: break
        case .withoutReplies:
            expected.removeAll { chat.messages[$0]?.draft.thread != nil }
            count(.pagesWithoutReplies)
        case .replies(let first):
            let replies = chat.replies(to: first).filter {
                !$0.isDeleted && covered.contains($0.seq)
            }
            let duties = replies.map { ($0.seq, chat.duty(for: $0, during: answer.times)) }
            expected = duties.filter { $1 == .show || $1 == .either && shown.contains($0) }.map(\.0)
            count(.threadPages)
            count(.expiredInThreads, duties.count { $1 == .hide })
        }
        guard shown != expected else { return }
        throw Violation("PagesMatchLog", "\(chat.path)\(query.text) has \(shown), not \(expected)")
    }

    /// Checks a message's count of replies. Only replies that expire about now may count or not.
    mutating func checkReplies(
        of entry: EntryFrame, in chat: KnownChat, _ answer: Answer
    ) throws(Violation) {
        let all = chat.replies(to: entry.seq)
        let duties = all.filter { !$0.isDeleted }.map { chat.duty(for: $0, during: answer.times) }
        let expected = duties.count { $0 == .show }...duties.count { $0 != .hide }
        let shown = Int(entry.replies?.count ?? 0)
        guard expected.contains(shown) else {
            throw Violation(
                "ThreadCountsAreExact",
                "\(chat.id):\(entry.seq) counts \(shown) replies, not \(expected)")
        }
        if !all.isEmpty { count(.threadCounts) }
        if duties.count < all.count { count(.threadCountsAfterDeletion) }
        if duties.contains(.hide) { count(.threadCountsAfterExpiry) }
    }

    /// Compares a message's summary of its thread with the replies in the same page. A page shows
    /// one moment, so they must agree exactly.
    private func compareReplies(of entry: EntryFrame, with page: EntryPage) throws(Violation) {
        let replies = page.entries.filter {
            $0.kind == .message && $0.thread == entry.seq && !$0.isDeleted
        }
        guard entry.replies?.count ?? 0 == replies.count, entry.replies?.last == replies.last?.seq,
            entry.replies?.users.sorted() ?? [] == Set(replies.map(\.from)).sorted()
        else {
            throw Violation(
                "ThreadCountsAreExact",
                "\(entry.chat):\(entry.seq) shows \(entry.replies.map { "\($0)" } ?? "no replies")"
                    + " in a page with the replies \(replies.map(\.seq))")
        }
    }
}
