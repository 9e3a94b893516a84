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
/// A sender waits for the delivery or read receipt, so a single mark should leave at once. But a
/// thousand members who read one message should not cause a thousand log entries. So a mark waits
/// at most for a short pause (the `deferral` of `take`), unless its replica group is busy.
///
/// Time is divided into intervals. An interval lasts a tenth of `intervalMaximum` (by default
/// 20 of 200 ms), and longer under load. A group that gets a command with several marks is busy,
/// and its further marks wait until the interval ends.
///
/// Above 4,000 marks a second the interval holds for all groups, and grows up to `markInterval`,
/// because the members of a busy chat mark each message and only their last mark counts.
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

    /// Each mark in an interval adds this much to the length of the next interval. So the interval
    /// grows, up to `intervalMaximum`, as long as a node gets more than 4,000 marks a second.
    private static let intervalPerMark: Duration = .microseconds(250)
    /// A command must not grow with the number of readers.
    private static let commandMarksMaximum = 4_096

    private let intervalMaximum: Duration
    private var marks: SortedMap<ReplicaGroupID, SortedMap<Reader, CollectedMark>> = SortedMap()
    private(set) var nextDeadline: Instant?
    /// No marks of `busyGroups` are proposed before this time.
    private var intervalEnd = Instant(nanoseconds: .min)
    /// No marks of the other groups are proposed before this time.
    private var pauseEnd = Instant(nanoseconds: .min)
    /// This set is only used for look-ups, so its order does not matter.
    private var busyGroups: Set<ReplicaGroupID> = []
    /// This counts the marks of the interval, including those that were merged.
    private var addedCount = 0

    init(intervalMaximum: Duration) { self.intervalMaximum = intervalMaximum }

    mutating func add(_ added: CollectedMark, to group: ReplicaGroupID, at now: Instant) {
        let mark = added.mark
        let reader = Reader(chat: mark.chat, user: mark.user, thread: mark.thread ?? .zero)
        let merged: Void? = marks[group, default: SortedMap()].update(reader) {
            $0.mark = mark.merged(with: $0.mark)
            $0.calls += added.calls
        }
        if merged == nil { marks[group, default: SortedMap()][reader] = added }
        addedCount += 1
        let due = max(now, busyGroups.contains(group) ? intervalEnd : pauseEnd)
        nextDeadline = .earliest(nextDeadline, due)
    }

    /// Returns the marks that are due, divided into commands of bounded size.
    ///
    /// - Parameter deferral: the pause before the next marks of groups that are not busy.
    mutating func take(
        at now: Instant, deferral: Duration
    ) -> [(group: ReplicaGroupID, marks: [CollectedMark])] {
        guard let deadline = nextDeadline, deadline <= now else { return [] }
        pauseEnd = now + min(deferral, intervalMaximum / 10)
        if intervalEnd <= now { beginInterval(at: now) }
        var commands: [(group: ReplicaGroupID, marks: [CollectedMark])] = []
        for group in marks.keys where !busyGroups.contains(group) {
            let taken = marks.removeValue(forKey: group)?.values ?? []
            if taken.count > 1 { busyGroups.insert(group) }
            for start in stride(from: 0, to: taken.count, by: Self.commandMarksMaximum) {
                commands.append((group, Array(taken[start...].prefix(Self.commandMarksMaximum))))
            }
        }
        nextDeadline = marks.isEmpty ? nil : intervalEnd
        return commands
    }

    private mutating func beginInterval(at now: Instant) {
        let (shortest, grown) = (intervalMaximum / 10, Self.intervalPerMark * addedCount)
        intervalEnd = now + min(max(shortest, grown), intervalMaximum)
        // If there were enough marks to lengthen the interval, all groups wait for its end.
        if grown > shortest { pauseEnd = intervalEnd }
        addedCount = 0
        busyGroups.removeAll(keepingCapacity: true)
    }
}
