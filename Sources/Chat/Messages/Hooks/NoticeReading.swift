internal import Base
internal import MessageWire

/// Finds the message that each wanted notification should show, for as many `WantedNotice`s as fit
/// one answer. `load` reads from the history files. For an entry that cannot be read, its
/// `FlushedPlace` is thrown.
struct NoticeReading: EntryReading {
    /// One wanted notification, and what is needed of its chat.
    struct Source: Sendable {
        /// What was asked for: the newest unread message after the entry `after`. Here `after` is
        /// raised to what the member has read in the main conversation and in all threads. It keeps
        /// `wantsJoin`, the wish to be notified of being added to a group chat, only if the join
        /// lies after the original `after`, and the member has neither read nor written there
        /// since.
        let wanted: WantedNotice
        /// Decides which messages are relevant to the member.
        let concerns: Concerns
        let isDirect: Bool
        let title: String
        let history: ChatHistory
        /// Set if the chat is a chat request to the member, which may notify only once.
        let request: UnansweredRequest?

        /// The newest unread message that may cause a notification.
        fileprivate func message(
            _ cursor: inout EntryCursor, _ load: ChunkLoader
        ) throws(FlushedPlace) -> ChatEntry? {
            if try request?.mayNotify(for: concerns, &cursor, load) == false { return nil }
            var present = PresentEntries(history)
            var index = AmendmentCursor(history)
            var end = history.head
            let mentions = concerns.mentions
            while end > wanted.after,
                let seq = wanted.isMentionsOnly
                    ? mentions.last(where: { $0 <= end }) : try cursor.lastMessage(upTo: end, load),
                seq > wanted.after
            {
                end = SequenceNumber(seq.rawValue - 1)
                let stored = try cursor.entry(at: seq, load)
                guard !stored.isImported, let message = concerns.message(in: stored),
                    concerns.isUnread(message)
                else { continue }
                // Threads have had their own read positions only since cluster format 4, so an
                // older reply counts as part of the main conversation. But in a group chat it
                // notifies only the members who are mentioned or have written in its thread.
                if let first = stored.thread, message.thread == nil, !isDirect,
                    !mentions.contains(seq),
                    try index.thread(of: first, load)?.hasMessage(of: wanted.user) != true
                {
                    continue
                }
                let shown = try present.show(stored, load)
                if shown.body != nil { return shown }
            }
            return nil
        }

        /// The entry that added the member to the chat, if that causes a notification.
        fileprivate func join(
            _ cursor: inout EntryCursor, _ load: ChunkLoader
        ) throws(FlushedPlace) -> ChatEntry? {
            guard wanted.wantsJoin else { return nil }
            var join = try cursor.entry(at: concerns.member.joined, load)
            // `hears` is false if the member has blocked that user, or that user's texts are
            // erased.
            guard join.from != wanted.user, concerns.hears(join.from) else { return nil }
            // A chat's first join lists all its members, and the notification needs only this one.
            join.users = [wanted.user]
            return join
        }

        fileprivate func notice(of entry: ChatEntry) -> NoticeMessage {
            var notice = NoticeMessage(entry, chatTitle: title, isRequest: request != nil)
            notice.isUntitledGroup = !isDirect && title.isEmpty
            return notice
        }
    }

    private static let bytesMaximum = 256 << 10

    /// One source for each wanted notice; nil if its user is not a member.
    let sources: [Source?]

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool {
        sources.allSatisfy { source in
            guard let source, source.wanted.after < source.history.head else { return true }
            let unread = source.history.head.rawValue - source.wanted.after.rawValue
            return unread <= PageReading.pageEntriesMaximum
        }
    }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var (found, bytes) = ([NoticeMessage?](), 0)
        // The members of one chat are adjacent in the query, so they share a cursor and the block
        // that it has loaded.
        var kept: EntryCursor?
        for source in sources where bytes < Self.bytesMaximum {
            guard let source else {
                found.append(nil)
                continue
            }
            if kept?.history.chat != source.history.chat { kept = nil }
            var cursor = kept ?? EntryCursor(source.history)
            var message = try source.message(&cursor, load)
            if message == nil { message = try source.join(&cursor, load) }
            kept = cursor
            bytes += message.map { $0.encodedBytesEstimate + source.title.utf8.count } ?? 0
            found.append(message.map { source.notice(of: $0) })
        }
        return .notices(found)
    }
}
