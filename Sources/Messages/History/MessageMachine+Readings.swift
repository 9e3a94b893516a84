public import Base

// Whatever reads old entries does so through an `EntryReading`. The rights of the user are checked
// when it is made.
extension MessageMachine {
    public func reading(for query: Bytes) -> (any HistoryReading)? {
        let decoded: MessageQuery
        do throws(DecodeFailure) {
            decoded = try MessageQuery(decoding: query)
        } catch {
            // `answer` refuses it.
            return nil
        }
        guard let reading = reading(for: decoded), (reading as? PageReading)?.isRecent != true
        else { return nil }
        return reading
    }

    /// Nil for other queries, and if the user is not in the chat.
    func reading(for query: MessageQuery) -> (any EntryReading)? {
        switch query {
        case .page(let chat, let user, let anchor, let limit):
            return source(chat, of: user).map {
                PageReading(entries: $0.entries, first: $0.first, anchor: anchor, limit: limit)
            }
        case .search(let search):
            let chats = search.chat.map { [$0] } ?? userChats[search.user]
            let sources = chats.compactMap { source($0, of: search.user) }
            guard search.chat == nil || !sources.isEmpty else { return nil }
            return SearchReading(search: search, sources: sources)
        case .entries(let spans):
            return SpanReading(
                sources: spans.compactMap { span in find(span.chat).map { (span, $0.entries) } })
        case .heads, .members, .positions, .describe, .counts, .list, .updates, .recipients, .row,
            .start, .totals, .backlog, .unread:
            return nil
        }
    }

    private func source(_ chat: ChatID, of user: UserID) -> SearchReading.Source? {
        withChat(chat, of: user) { state, member in
            SearchReading.Source(
                chat: chat, entries: state.entries, first: state.lowestReadable(by: member))
        }
    }
}
