internal import Base
internal import ChatTypes
internal import MessageWire

/// One page of a user's threads.
///
/// A thread in which the user can read no reply is left out, with two exceptions. First, replies
/// that are gone, for example by expiry, may still count as unread, because the chat remembers only
/// how many old replies are unread, and not which. The user must be able to find such a thread and
/// mark it as read. Second, the user may have followed or unfollowed a message without replies, and
/// only this list shows that.
///
/// `load` reads from the history files. For an entry that cannot be read, its `FlushedPlace` is
/// thrown.
struct ThreadsReading: EntryReading {
    struct Source: Sendable {
        let place: EntryPlace
        let state: ThreadState
        /// Whether the user has followed or unfollowed the thread, and no reply has been relevant
        /// yet.
        let isOnlyChosen: Bool
        let chat: ReadableChat
        /// The user has hidden the chat's entries up to this one from their own view.
        let cleared: SequenceNumber
    }

    fileprivate static let threadsMaximum = 50
    /// A page ends once the threads' first messages reach this size.
    private static let bytesMaximum = 512 << 10

    /// The newest first.
    let sources: [Source]
    /// Whether more threads follow these.
    let hasMore: Bool

    /// Whether the event loop may answer this itself, if no history file is needed. Otherwise a
    /// worker thread does.
    var isQuick: Bool { true }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var (found, bytes) = ([FoundThread](), 0)
        for source in sources {
            guard bytes < Self.bytesMaximum else {
                return .threads(FoundThreads(found, reached: found.last?.place))
            }
            let (history, seq) = (source.chat.history, source.place.seq)
            let lowest = max(source.chat.first, min(source.cleared, history.head).next)
            // Shows each entry as it is now, after edits and deletions.
            var present = PresentEntries(history, from: source.chat.first)
            let shown = try present.amendments.thread(of: seq, load)?.shown(
                in: history, from: lowest)
            let hasReplies = shown != nil || source.state.unread > 0
            guard hasReplies || source.isOnlyChosen else { continue }
            var cursor = EntryCursor(history)
            let first = seq < lowest ? nil : try present.show(try cursor.entry(at: seq, load), load)
            guard hasReplies || first?.body != nil else { continue }
            let replies = shown ?? Replies(count: 0, last: seq, users: [])
            bytes += first?.encodedBytesEstimate ?? 0
            found.append(
                FoundThread(at: source.place, first: first, replies: replies, state: source.state))
        }
        return .threads(FoundThreads(found, reached: hasMore ? sources.last?.place : nil))
    }
}

extension MessageMachine {
    /// Nil if the query names a chat in which the user is not a member.
    func threads(_ query: ThreadQuery) -> ThreadsReading? {
        let user = query.shown.counted.user
        var found: [(place: EntryPlace, state: ThreadState, isOnlyChosen: Bool)] = []
        for chat in query.chat.map({ [$0] }) ?? chatsThatMayHaveThreads(of: query.shown) {
            // `concerns` decides which messages of the chat are relevant to the user.
            guard let concerns = chats.concerns(of: user, in: chat, without: query.shown[chat])
            else {
                return nil
            }
            for thread in concerns.member.threads where thread.mayHaveUnread || !query.isUnreadOnly
            {
                let state = concerns.state(of: thread.first, followsByDefault: false)
                // The time of the thread's last activity, without the replies of blocked users.
                let activeAt = thread.activity.time(without: concerns.hidden)
                guard state.unread > 0 || !query.isUnreadOnly && activeAt != nil,
                    let time = activeAt ?? thread.activity.newestTime
                else { continue }
                let place = EntryPlace(time: time, chat: chat, seq: thread.first)
                guard query.before.map({ place < $0 }) ?? true else { continue }
                found.append((place, state, thread.isOnlyChosen))
            }
        }
        let limit = min(max(Int(query.limit), 1), ThreadsReading.threadsMaximum)
        let sources = found.sorted { $1.place < $0.place }.prefix(limit).compactMap {
            place, state, isOnlyChosen in
            chats.readable(place.chat, by: user).map {
                ThreadsReading.Source(
                    place: place, state: state, isOnlyChosen: isOnlyChosen, chat: $0,
                    cleared: query.shown[place.chat].cleared)
            }
        }
        return ThreadsReading(sources: sources, hasMore: found.count > limit)
    }

    /// Without the chats that the user's unread totals leave out. A cached list knows which chats
    /// have no threads, which saves a look at each.
    private func chatsThatMayHaveThreads(of shown: ShownChats) -> [ChatID] {
        let user = shown.counted.user
        let kept = chats.lists[user, KeptLists.Basis(blocked: shown.blocked, chats.expiry)]
        let ids: [ChatID] =
            kept?.list.lines.compactMap { $0.hasThreads ? $0.place.chat : nil } ?? userChats[user]
        guard !ids.isEmpty else { return [] }
        // Used only for lookups, so the order does not matter.
        let leftOut = Set(shown.counted.except)
        return ids.filter { !leftOut.contains($0) }
    }
}
