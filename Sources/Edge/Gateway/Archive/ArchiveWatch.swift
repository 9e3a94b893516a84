import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire

/// Decides when the archived chats of this node's users need an `ArchiveReview`, so that open
/// sessions learn that a chat has returned.
///
/// It only guesses from the pushes. A needless review changes nothing.
struct ArchiveWatch: Sendable {
    private struct Watched: Sendable {
        /// For each chat that is archived until a message, the end of its muting. Nil until a list
        /// or a review has read the account.
        var archived: SortedMap<ChatID, WallTime>?
        /// The chats for the next review.
        var changed = SortedMap<ChatID, Bool>()
    }

    /// Messages that bring no chat back, such as a blocked user's, cause a review only so often.
    private static let delay: Duration = .milliseconds(250)
    private static let retryDelay: Duration = .seconds(2)
    /// Further reviews wait, because one message can concern all members of a large group.
    private static let runningMaximum = 64
    /// A timer for a longer muting is set again after a day.
    private static let timerMillisecondsMaximum: Int64 = 86_400_000

    /// The users with a session, except those who are known to have no such chat.
    private var users = HashTable<UserID, Watched>()
    private var running = HashTable<UserID, Bool>()
    private var reviews = DeadlineQueue<UserID>()
    private var muteEnds = DeadlineQueue<UserID>()

    var isEmpty: Bool { users.isEmpty }

    var nextDeadline: Instant? {
        let review = running.count < Self.runningMaximum ? reviews.earliestNanoseconds : nil
        return Instant.earliest(
            review.map(Instant.init(nanoseconds:)),
            muteEnds.earliestNanoseconds.map(Instant.init(nanoseconds:)))
    }

    mutating func add(_ user: UserID) {
        if users[user] == nil { users[user] = Watched() }
    }

    mutating func remove(_ user: UserID) {
        users[user] = nil
        reviews.cancel(user)
        muteEnds.cancel(user)
    }

    /// Corrects the settings of the returned chats in a list, and returns the commands that store
    /// the corrections.
    mutating func recordReturns(in list: inout ListedChats, at now: Moment) -> [ClusterRequest] {
        // A slow list can be older than the archiving for which a review is running.
        if lacksSettings(of: list.user), running[list.user] == nil {
            record(list.settings.sorted { $0.key < $1.key }, of: list.user, at: now)
        }
        guard !list.settings.isEmpty else { return [] }
        var commands: [ClusterRequest] = []
        for row in list.heads {
            guard var own = list.settings[row.chat],
                let command = own.recordReturn(in: row, of: list.user, at: now.wall)
            else { continue }
            commands.append(command)
            list.settings[row.chat] = own
            list.updates = list.updates.map {
                if case .settings(row.chat, _) = $0 { .settings(row.chat, own) } else { $0 }
            }
        }
        return commands
    }

    private func lacksSettings(of user: UserID) -> Bool {
        users[user].map { $0.archived == nil } ?? false
    }

    /// Takes the settings of the user's chats.
    private mutating func record(
        _ settings: [(ChatID, ChatSettings)], of user: UserID, at now: Moment
    ) {
        let isFirst = lacksSettings(of: user)
        var archived = SortedMap<ChatID, WallTime>()
        for (chat, own) in settings {
            guard let time = own.archivedAt?.time else { continue }
            archived[chat] = own.mutedUntil
            // The end of a muting changes no row, so `sync` does not show that chat.
            if isFirst, own.mutedUntil > time, own.mutedUntil <= now.wall {
                review(chat, of: user, at: now.monotonic + Self.delay)
            }
        }
        users.update(user) { $0.archived = archived }
        if archived.isEmpty, users[user]?.changed.isEmpty == true { return remove(user) }
        setMuteTimer(of: user, at: now)
    }

    // MARK: Pushes

    /// Notes something that may have moved the chat's `active`.
    mutating func recordActivity(in chat: ChatID, for user: UserID, at now: Moment) {
        let mayReturn = users.update(user) { watched in
            guard let archived = watched.archived else { return true }
            return archived[chat].map { $0 <= now.wall } ?? false
        }
        if mayReturn == true { review(chat, of: user, at: now.monotonic + Self.delay) }
    }

    /// Call it only for a user with a session.
    mutating func record(_ push: ClientSession.Push, to user: UserID, at now: Moment) {
        if case .gap(let chat, _) = push { return recordActivity(in: chat, for: user, at: now) }
        guard case .change(.chat(let news)) = push else { return }
        // A message can overtake the settings, since they come from different groups.
        let isArchived = news.settings?.isArchivedUntilMessage == true
        if isArchived { add(user) }
        if isArchived || news.change == .muted {
            review(news.chat, of: user, at: now.monotonic + Self.delay)
        } else if news.thread != nil {
            recordActivity(in: news.chat, for: user, at: now)
        }
    }

    // MARK: Reviews

    mutating func nextReview(at now: Moment) -> ArchiveReview? {
        while let user = muteEnds.popDue(atNanoseconds: now.monotonic.nanoseconds) {
            for (chat, end) in users[user]?.archived ?? SortedMap() where end.milliseconds > 0 {
                recordActivity(in: chat, for: user, at: now)
            }
            setMuteTimer(of: user, at: now)
        }
        while running.count < Self.runningMaximum,
            let user = reviews.popDue(atNanoseconds: now.monotonic.nanoseconds)
        {
            guard running[user] == nil else {
                reviews.set(user, atNanoseconds: (now.monotonic + Self.delay).nanoseconds)
                continue
            }
            running[user] = true
            let chats = users.update(user) { exchange(&$0.changed, with: SortedMap()).keys }
            return ArchiveReview(of: chats ?? [], for: user)
        }
        return nil
    }

    /// Returns the review's next request; nil if it has ended.
    mutating func advance(
        _ review: inout ArchiveReview, with answer: ClusterResponse, at now: Moment
    ) -> ClusterRequest? {
        if case .found(.chatList(let account)) = answer {
            record(Array(zip(account.settings, account.values)), of: review.user, at: now)
        }
        if let request = review.next(answer, at: now.wall) { return request }
        end(review, at: now.monotonic)
        return nil
    }

    private mutating func end(_ done: ArchiveReview, at now: Instant) {
        running[done.user] = nil
        for chat in done.skipped { review(chat, of: done.user, at: now + Self.retryDelay) }
    }

    private mutating func review(_ chat: ChatID, of user: UserID, at time: Instant) {
        guard users.update(user, { $0.changed[chat] = true }) != nil else { return }
        if !reviews.contains(user) { reviews.set(user, atNanoseconds: time.nanoseconds) }
    }

    private mutating func setMuteTimer(of user: UserID, at now: Moment) {
        guard let end = users[user]?.archived?.values.filter({ $0 > now.wall }).min() else {
            return
        }
        let left = min(end.milliseconds - now.wall.milliseconds, Self.timerMillisecondsMaximum)
        muteEnds.set(user, atNanoseconds: (now.monotonic + .milliseconds(left)).nanoseconds)
    }
}
