public import Base
public import MessageWire

/// How far a member has received and read a chat, with the calls that wait until this is committed.
public struct CollectedMark: Hashable, Sendable {
    public fileprivate(set) var mark: Mark
    /// The API calls that wait for this mark. A `mark` frame on a WebSocket has no answer, and so
    /// adds nothing here.
    fileprivate(set) var calls: [RequestID]

    public init(_ mark: Mark, calls: [RequestID] = []) {
        self.mark = mark
        self.calls = calls
    }
}

/// Batches the marks of this node's users, by replica group. A mark says how far a member has
/// received or read a chat, and only the highest positions are kept.
///
/// Each log entry costs a sync on every replica, and a thousand members may read one message. So
/// the node proposes its marks once in each interval. A mark that finds no interval running leaves
/// at once, and begins one.
///
/// Somebody waits for two kinds of marks. These leave at once, and take the other marks of their
/// replica group along:
///
/// - a chat's first `delivered` in an interval, because the sender watches for the receipt;
/// - a call that holds up a query of its connection (`hurry`).
///
/// `MarkCollector` is a part of `ChatRequests` and no component of its own, because one queue of
/// directives keeps marks and the queries of lists in the order in which they arose.
struct MarkCollector: Sendable {
    /// Marks with the same reader are merged.
    private struct Reader: Hashable, Comparable {
        var chat: ChatID
        var user: UserID
        /// Zero unless the mark is about one thread.
        var thread: SequenceNumber

        static func < (left: Reader, right: Reader) -> Bool {
            (left.chat, left.user, left.thread) < (right.chat, right.user, right.thread)
        }
    }

    private struct Caller: Hashable {
        let user: UserID
        let group: ReplicaGroupID
    }

    /// A command must not grow with the number of readers.
    private static let commandMarksMaximum = 4_096

    private let interval: Duration
    private var marks: SortedMap<ReplicaGroupID, SortedMap<Reader, CollectedMark>> = SortedMap()
    private(set) var nextDeadline: Instant?
    private var intervalEnd = Instant(nanoseconds: .min)
    // These sets are only used for look-ups, so their order does not matter.
    /// The groups whose marks leave with the next `take`, although the interval has not ended.
    private var urgentGroups: Set<ReplicaGroupID> = []
    /// The chats for which a `delivered` has left in this interval.
    private var deliveredChats: Set<ChatID> = []
    /// The users whose calls wait here, each with the group of its mark.
    private var callers: Set<Caller> = []

    init(interval: Duration) { self.interval = interval }

    mutating func add(_ added: CollectedMark, to group: ReplicaGroupID, at now: Instant) {
        let mark = added.mark
        let reader = Reader(chat: mark.chat, user: mark.user, thread: mark.thread ?? .zero)
        let merged: Void? = marks[group, default: SortedMap()].update(reader) {
            $0.mark = mark.merged(with: $0.mark)
            $0.calls += added.calls
        }
        if merged == nil { marks[group, default: SortedMap()][reader] = added }
        if !added.calls.isEmpty { callers.insert(Caller(user: mark.user, group: group)) }
        let isUrgent: Bool = mark.delivered != nil && !deliveredChats.contains(mark.chat)
        if isUrgent { urgentGroups.insert(group) }
        nextDeadline = .earliest(nextDeadline, isUrgent ? now : max(now, intervalEnd))
    }

    /// Makes the marks due for which calls of this user wait.
    mutating func hurry(callsOf user: UserID, at now: Instant) {
        for group in marks.keys where callers.contains(Caller(user: user, group: group)) {
            urgentGroups.insert(group)
            nextDeadline = .earliest(nextDeadline, now)
        }
    }

    /// Returns the marks that are due, divided into commands of bounded size.
    mutating func take(at now: Instant) -> [(group: ReplicaGroupID, marks: [CollectedMark])] {
        guard let deadline = nextDeadline, deadline <= now else { return [] }
        let beginsInterval: Bool = intervalEnd <= now
        if beginsInterval {
            intervalEnd = now + interval
            deliveredChats.removeAll(keepingCapacity: true)
        }
        var commands: [(group: ReplicaGroupID, marks: [CollectedMark])] = []
        for group in marks.keys where beginsInterval || urgentGroups.contains(group) {
            let taken = marks.removeValue(forKey: group)?.values ?? []
            for collected in taken {
                if collected.mark.delivered != nil { deliveredChats.insert(collected.mark.chat) }
                callers.remove(Caller(user: collected.mark.user, group: group))
            }
            for start in stride(from: 0, to: taken.count, by: Self.commandMarksMaximum) {
                commands.append((group, Array(taken[start...].prefix(Self.commandMarksMaximum))))
            }
        }
        urgentGroups.removeAll(keepingCapacity: true)
        nextDeadline = marks.isEmpty ? nil : intervalEnd
        return commands
    }
}
