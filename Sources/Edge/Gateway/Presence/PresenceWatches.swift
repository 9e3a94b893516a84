import Base
import ChatWire

/// Whose presence the sessions of this node watch, and what each has still to be told.
///
///     watch ──▶ unchecked ──due──▶ asked ──answer──▶ checked ──changes, due──▶ a frame
///                   ▲                │no answer         │a friendship or a block changes
///                   └────────────────┴──────────────────┘
///
/// A session is told nothing until the membership group has said whom its user may see. A session
/// is *due* when it has something to do and its `pausedUntil` has passed.
struct PresenceWatches: Sendable {
    enum Step: Sendable {
        /// Ask which of these users the session may see, and report to `checked`.
        case check([UserID])
        case tell([Presence])
    }

    private struct Watch: Sendable {
        /// The users whom the client has asked to watch, ascending.
        var wanted: [UserID] = []
        /// The wanted users whom the session may see.
        var visible: [UserID] = []
        var needsCheck = true
        /// Whether the membership group's answer is awaited.
        var isAsked = false
        /// What the client was told.
        var shown: SortedMap<UserID, Presence.State> = SortedMap()
        /// Whether the next frame is the first after `watch`, which lists everybody, changed or
        /// not.
        var isNew = true
        /// The latest presence of each user who may have changed since the last frame.
        var changes: SortedMap<UserID, Presence> = SortedMap()
        /// No frame is sent and no check begins before this time.
        var pausedUntil: Instant
    }

    /// The least time between two presence frames of a session, and before a failed check is
    /// retried.
    private static let interval: Duration = .seconds(1)

    /// What each session watches.
    private var watches = HashTable<ConnectionID, Watch>()
    /// The sessions that watch each user, and may see them.
    private var watchers = HashTable<UserID, [ConnectionID]>()
    private var deadlines = DeadlineQueue<ConnectionID>()

    var nextDeadline: Instant? { deadlines.earliestNanoseconds.map(Instant.init(nanoseconds:)) }

    mutating func replace(_ users: [UserID], of connection: ConnectionID, at now: Instant) {
        setVisible([], of: connection)
        var watch = Watch(pausedUntil: watches[connection]?.pausedUntil ?? now)
        watch.wanted = Set(users).sorted()
        let shown = watches[connection]?.shown
        // Remember whom the client shows as online, so that `checked` reports them as offline if
        // the session may no longer see them.
        for user in watch.wanted where shown?[user] == .online { watch.shown[user] = .online }
        watch.isAsked = watches[connection]?.isAsked ?? false
        watches[connection] = watch
        schedule(connection)
    }

    mutating func remove(_ connection: ConnectionID) {
        setVisible([], of: connection)
        if watches.removeValue(forKey: connection) != nil { _ = deadlines.cancel(connection) }
    }

    // MARK: Who may see whom

    /// The session's right to see `user` may have changed. A nil `user` means any user.
    mutating func checkAgain(_ connection: ConnectionID, for user: UserID? = nil) {
        guard let wanted = watches[connection]?.wanted, user.map(wanted.contains) ?? true else {
            return
        }
        watches.update(connection) { $0.needsCheck = true }
        schedule(connection)
    }

    mutating func checkAgain(_ connection: ConnectionID, forUsersIn partitions: PartitionRange) {
        let wanted = watches[connection]?.wanted ?? []
        if wanted.contains(where: { partitions.contains(.inAccounts($0)) }) {
            checkAgain(connection)
        }
    }

    /// - Parameter visible: nil if the membership group did not answer.
    mutating func checked(_ connection: ConnectionID, visible: [Presence]?, at now: Instant) {
        guard var watch = watches[connection] else { return }
        defer { schedule(connection) }
        watch.isAsked = false
        // With `needsCheck`, the watched users or the session's rights have changed since the
        // question, so the answer may be outdated.
        guard let visible, !watch.needsCheck else {
            watch.needsCheck = true
            watch.pausedUntil = now + Self.interval
            watches[connection] = watch
            return
        }
        watch.changes = SortedMap()
        // Report users who are no longer visible as offline, or they would stay online for ever.
        for user in watch.shown.keys { watch.changes[user] = Presence(user, .offline) }
        for presence in visible { watch.changes[presence.user] = presence }
        watches[connection] = watch
        setVisible(visible.map(\.user), of: connection)
    }

    private mutating func setVisible(_ users: [UserID], of connection: ConnectionID) {
        for user in watches[connection]?.visible ?? [] {
            watchers.update(user) { $0.removeAll { $0 == connection } }
            if watchers[user]?.isEmpty == true { watchers[user] = nil }
        }
        for user in users { watchers[user, default: []].append(connection) }
        watches.update(connection) { $0.visible = users }
    }

    // MARK: Changes

    mutating func changed(_ presence: Presence) {
        guard let connections = watchers[presence.user] else { return }
        for connection in connections {
            watches.update(connection) { $0.changes[presence.user] = presence }
            schedule(connection)
        }
    }

    private mutating func schedule(_ connection: ConnectionID) {
        guard !deadlines.contains(connection), let due = watches[connection]?.pausedUntil else {
            return
        }
        deadlines.set(connection, atNanoseconds: due.nanoseconds)
    }

    mutating func popDue(at now: Instant) -> ConnectionID? {
        deadlines.popDue(atNanoseconds: now.nanoseconds)
    }

    /// The session cannot be sent a frame now, as when its socket has too many unsent bytes. Its
    /// changes wait.
    mutating func postpone(_ connection: ConnectionID, at now: Instant) {
        watches.update(connection) { $0.pausedUntil = now + Self.interval }
        schedule(connection)
    }

    /// What to do for a session that is due.
    mutating func step(of connection: ConnectionID, at now: Instant) -> Step? {
        watches.update(connection) { watch -> Step? in
            guard !watch.isAsked else { return nil }
            if watch.needsCheck {
                (watch.needsCheck, watch.isAsked) = (false, true)
                return .check(watch.wanted)
            }
            let news = watch.changes.values.filter {
                watch.isNew || watch.shown[$0.user] != $0.state
            }
            watch.changes = SortedMap()
            guard watch.isNew || !news.isEmpty else { return nil }
            for presence in news { watch.shown[presence.user] = presence.state }
            watch.isNew = false
            watch.pausedUntil = now + Self.interval
            return .tell(news)
        } ?? nil
    }
}
