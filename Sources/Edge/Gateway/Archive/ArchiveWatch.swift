import Base
import ChatTypes
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire

/// Decides when the archived chats of this node's users need a *review* (`ArchiveReview`), which
/// finds those that new activity has brought back, and stores that in the user's account.
///
/// A user can archive a chat until its next message. The membership group stores the archiving, but
/// only the message group sees the message, so somebody must compare the two before open sessions
/// can be told. This type watches the frames that are pushed to a user, and starts a review when
/// one may have brought a chat back. A needless review changes nothing.
///
/// The first node that sees a return stores it in the account. The membership group then sends the
/// usual `settings` frame, so no library needs to know the rule, and a later block or muting does
/// not archive the chat again. The command carries `active`, and ends only an archiving that is
/// older. So it does no harm if it arrives twice or late. If it is lost, the next node that sees
/// the return sends it again.
///
/// Only for a session without a chat list does it read the account, once, after the first message.
/// It keeps nothing for users without an archived chat.
struct ArchiveWatch: Sendable {
    private struct Watched: Sendable {
        /// For each chat that is archived until a message, the time until which the user has muted
        /// it. No message brings the chat back before then. Nil until the user's settings are
        /// known, from a request for the chat list or from a review.
        var archived: SortedMap<ChatID, WallTime>?
        /// The chats for the next review.
        var changed = SortedMap<ChatID, Bool>()
    }

    /// How long a review waits to collect further messages. This limits the reviews for messages
    /// that bring no chat back, such as those of a blocked user.
    private static let delay: Duration = .milliseconds(250)
    private static let retryDelay: Duration = .seconds(2)
    /// The most reviews at a time. One message in a large group chat can need one for each member.
    private static let runningMaximum = 64
    /// The longest timer for the end of a muting. For a later end, the timer is set again.
    private static let timerMillisecondsMaximum: Int64 = 86_400_000

    /// The users with a session here, except those known to have no chat archived until a message.
    private var users = HashTable<UserID, Watched>()
    /// The users whose review is under way.
    private var running = HashTable<UserID, Bool>()
    /// When each user's next review is due.
    private var reviews = DeadlineQueue<UserID>()
    /// For each user, when the next muting of an archived chat ends. The chat may come back then.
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

    /// Finds the chats of a chat list that new activity has brought back from the archive, and
    /// unarchives them in the list. Returns the commands that store this in the user's account.
    mutating func recordReturns(
        in list: inout ListedChats, at now: Moment
    ) throws(DecodeFailure) -> [ClusterRequest] {
        // Do not take the archived chats from this list while a review runs. The list may have been
        // read before the archiving that caused the review.
        if lacksSettings(of: list.user), running[list.user] == nil {
            record(list.settings.map { ($0.key, $0.value) }, of: list.user, at: now)
        }
        guard !list.settings.isEmpty else { return [] }
        var commands: [ClusterRequest] = []
        for row in list.heads {
            guard var own = list.settings[row.chat], own.returnsAfter(at: now.wall) != nil else {
                continue
            }
            let head: ChatHead = try row.decoded()
            guard let command = own.recordReturn(in: head, of: list.user, at: now.wall) else {
                continue
            }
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

    /// Remembers which of the user's chats are archived until a message.
    private mutating func record(
        _ settings: [(ChatID, ChatSettings)], of user: UserID, at now: Moment
    ) {
        let isFirst = lacksSettings(of: user)
        var archived = SortedMap<ChatID, WallTime>()
        for (chat, own) in settings {
            guard let time = own.archivedAt?.time else { continue }
            archived[chat] = own.mutedUntil
            // A muting may have ended while the user was away. That can bring the chat back without
            // changing its row in the chat list, and a client's `sync` fetches only changed rows.
            if isFirst, own.mutedUntil > time, own.mutedUntil <= now.wall {
                review(chat, of: user, at: now.monotonic + Self.delay)
            }
        }
        users.update(user) { $0.archived = archived }
        if archived.isEmpty, users[user]?.changed.isEmpty == true { return remove(user) }
        setMuteTimer(of: user, at: now)
    }

    /// Remembers whether one chat is archived until a message.
    private mutating func recordSettings(
        _ own: ChatSettings, of chat: ChatID, for user: UserID, at now: Moment
    ) {
        let muteEnd: WallTime? = own.archivedAt == nil ? nil : own.mutedUntil
        users.update(user) { (watched: inout Watched) -> Void in
            watched.archived?[chat] = muteEnd
        }
        if let muteEnd, muteEnd > now.wall { setMuteTimer(of: user, at: now) }
    }

    // MARK: Pushes

    /// Schedules a review if this activity may have brought the chat back from the user's archive.
    mutating func recordActivity(in chat: ChatID, for user: UserID, at now: Moment) {
        let mayReturn = users.update(user) { watched in
            guard let archived = watched.archived else { return true }
            return archived[chat].map { $0 <= now.wall } ?? false
        }
        if mayReturn == true { review(chat, of: user, at: now.monotonic + Self.delay) }
    }

    /// Schedules a review if the push calls for one. Call it only for a user with a session.
    mutating func record(_ push: ClientSession.Push, to user: UserID, at now: Moment) {
        if case .gap(let chat, _) = push { return recordActivity(in: chat, for: user, at: now) }
        guard case .change(.chat(let news)) = push else { return }
        // Review a newly archived chat too. Its next message may have been pushed before these
        // settings, since the two come from different replica groups.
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
            return ArchiveReview(of: chats ?? [], for: user, readsAccount: lacksSettings(of: user))
        }
        return nil
    }

    /// Returns the review's next request; nil if it has ended.
    mutating func advance(
        _ review: inout ArchiveReview, with answer: ClusterResponse, at now: Moment
    ) -> ClusterRequest? {
        if case .found(.chatList(let account)) = answer {
            record(Array(zip(account.settings, account.values)), of: review.user, at: now)
        } else if case .found(.settings(let own)) = answer, let chat = review.chats.last {
            recordSettings(own, of: chat, for: review.user, at: now)
        }
        if let request = review.next(answer, at: now.wall) { return request }
        end(review, at: now.monotonic)
        return nil
    }

    private mutating func end(_ done: ArchiveReview, at now: Instant) {
        running[done.user] = nil
        for chat in done.skipped { review(chat, of: done.user, at: now + Self.retryDelay) }
        if let watched = users[done.user], watched.archived?.isEmpty == true,
            watched.changed.isEmpty
        {
            remove(done.user)
        }
    }

    /// Adds the chat to the user's next review, and schedules that review unless it is scheduled.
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
