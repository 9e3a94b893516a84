/// The messages that other users have sent to the user's chats, each once and in the order of its
/// chat. Deleted and expired ones are left out.
///
/// The sequence waits while the cluster is unreachable. It ends with `close`, or when its task is
/// cancelled. It throws `loggedOut` if the log-in ends.
public struct Inbox: AsyncSequence, Sendable {
    let client: RookeryClient
    let positions: InboxPositions

    public func makeAsyncIterator() -> AsyncIterator { AsyncIterator(self) }

    /// The iterator does not read messages from pushed frames, which only wake it. It works in
    /// rounds: it asks which chats have changed, and fetches one page of each. So lost pushes do
    /// not matter, and a slow reader holds only one page in memory.
    public struct AsyncIterator: AsyncIteratorProtocol {
        private static let retryInterval = Duration.milliseconds(500)
        /// The iterator also begins a round after this time without a push, because the chat list
        /// leaves out the chats of a message group while that group has no majority.
        private static let quietMaximum = Duration.seconds(5)

        private let client: RookeryClient
        private var positions: InboxPositions
        /// Yields when there may be new messages.
        private let alarm = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        private var hasBegun = false
        /// Says which changes of the chat list the iterator has seen.
        private var cursor: Bytes?
        /// The chats that may have further entries, with the user's read position in each.
        private var due: [ChatID: SequenceNumber] = [:]
        /// The chats that are left in this round. Each gets one page in a round, so that a long
        /// history does not hold up the others.
        private var chatsLeftInRound: [ChatID] = []
        private var fetched: ArraySlice<ChatMessage> = []

        fileprivate init(_ inbox: Inbox) { (client, positions) = (inbox.client, inbox.positions) }

        public mutating func next() async throws(ChatClientFailure) -> ChatMessage? {
            while !Task.isCancelled, await !client.isClosing {
                if let message = fetched.popFirst() {
                    if await client.hasExpired(message.entry) { continue }
                    return message
                }
                do {
                    if let chat = chatsLeftInRound.popLast() {
                        try await fetchPage(of: chat)
                    } else {
                        try await beginRound()
                    }
                } catch {
                    if error == .closed || error == .cancelled { break }
                    guard error.isTemporary else { throw error }
                    await pause(for: Self.retryInterval)
                    alarm.continuation.yield()
                }
            }
            return nil
        }

        private mutating func beginRound() async throws(ChatClientFailure) {
            if !hasBegun {
                hasBegun = true
                await client.addInboxAlarm(alarm.continuation)
            } else if due.isEmpty {
                await waitForAlarm()
            }
            var isDone = false
            while !isDone {
                let page = try await client.perform(
                    .chats(cursor: cursor, limit: Page.limitMaximum)
                )
                .value(ConversationPage.self)
                for row in page.chats {
                    // Skip the chat if its newest entry is the one at the iterator's position. A
                    // `digest` is an entry's hash.
                    if let last = row.last, last.digest == positions.chats[row.chat]?.digest {
                        continue
                    }
                    due[row.chat] = row.read
                }
                (cursor, isDone) = (page.cursor, page.isDone)
            }
            chatsLeftInRound = due.keys.sorted(by: >)
        }

        private func waitForAlarm() async {
            let timer = Task { [continuation = alarm.continuation] in
                if await pause(for: Self.quietMaximum) { continuation.yield() }
            }
            defer { timer.cancel() }
            for await _ in alarm.stream { return }
        }

        private mutating func fetchPage(of chat: ChatID) async throws(ChatClientFailure) {
            do {
                let page = try await nextPage(of: chat)
                if page.entries.last?.seq ?? page.head >= page.head { due[chat] = nil }
                if let last = page.entries.last { positions.advance(past: last) }
                let others = page.entries.filter { $0.from != client.user }
                fetched = others.compactMap(ChatMessage.init)[...]
            } catch {
                guard error.code == .notFound else { throw error }
                // The user has left the chat.
                due[chat] = nil
            }
        }

        /// The entries that follow the iterator's position in the chat.
        private func nextPage(of chat: ChatID) async throws(ChatClientFailure) -> EntryPage {
            guard let position = positions.chats[chat] else {
                // Begin after the user's join. Search backwards from the read position, which is
                // never before the join.
                return try await page(of: chat, searchingFrom: due[chat] ?? .zero) {
                    $0.kind == .join && $0.users.contains(client.user)
                }
            }
            // Fetch the entry at the position again. If it is gone or has another digest, the
            // cluster was restored from a backup. Then go on after the last entry whose time is not
            // after `position.time`.
            let before = SequenceNumber(Swift.max(position.seq.rawValue, 1) - 1)
            var found = try await client.entries(of: chat, .after(before))
            let isReplaced = found.entries.contains {
                $0.seq == position.seq && $0.digest != position.digest
            }
            if isReplaced || found.head < position.seq {
                return try await page(of: chat, searchingFrom: found.head) {
                    $0.time <= position.time
                }
            }
            found.entries.removeAll { $0.seq <= position.seq }
            guard found.entries.isEmpty, found.head > position.seq else { return found }
            // A long message can fill a page by itself.
            return try await client.entries(of: chat, .after(position.seq))
        }

        /// Searches backwards from `end` for an entry that matches, and returns the page after that
        /// entry. If none matches, it returns the chat's first page.
        private func page(
            of chat: ChatID, searchingFrom end: SequenceNumber, after matches: (EntryFrame) -> Bool
        ) async throws(ChatClientFailure) -> EntryPage {
            var before = end.next
            while before.rawValue > 1 {
                let entries = try await client.entries(of: chat, .before(before)).entries
                if let match = entries.last(where: matches) {
                    return try await client.entries(of: chat, .after(match.seq))
                }
                before = entries.first?.seq ?? .zero
            }
            return try await client.entries(of: chat, .after(.zero))
        }
    }
}
