import Base
import MessageWire

/// The marks of all users of this node, by group. It keeps the highest positions until they are
/// proposed together.
///
/// A few marks are proposed soon, because receipts follow from them. The more there are, the longer
/// the next ones are collected, so that more of them merge.
struct MarkCollector: Sendable {
    private struct Reader: Hashable, Comparable {
        var chat: ChatID
        var user: UserID
        /// Zero unless the mark is about one thread.
        var thread: SequenceNumber

        static func < (left: Reader, right: Reader) -> Bool {
            (left.chat, left.user, left.thread) < (right.chat, right.user, right.thread)
        }
    }

    private var marks: SortedMap<ReplicaGroupID, SortedMap<Reader, Mark>> = SortedMap()
    private(set) var nextDeadline: Instant?
    private let intervalMaximum: Duration
    /// No marks are proposed before this time.
    private var pauseEnd = Instant(nanoseconds: .min)
    /// Since the last proposal, also those that were merged.
    private var addedCount = 0

    /// What each of them adds to the next interval. So the interval grows as long as a node
    /// gets more than 4,000 marks a second.
    private static let intervalPerMark: Duration = .microseconds(250)

    init(intervalMaximum: Duration) { self.intervalMaximum = intervalMaximum }

    mutating func add(_ mark: Mark, to group: ReplicaGroupID, at now: Instant) {
        let reader = Reader(chat: mark.chat, user: mark.user, thread: mark.thread ?? .zero)
        let merged = marks[group]?[reader].map(mark.merged) ?? mark
        marks[group, default: SortedMap()][reader] = merged
        addedCount += 1
        if nextDeadline == nil { nextDeadline = max(now, pauseEnd) }
    }

    /// Marks in one command, which must not grow with the number of readers.
    private static let commandMarksMaximum = 4_096

    /// All marks in the parts that commands may have, if it is time to propose them.
    mutating func take(at now: Instant) -> [(group: ReplicaGroupID, marks: [Mark])] {
        guard let deadline = nextDeadline, deadline <= now else { return [] }
        let taken = marks.flatMap { group, readers in
            let marks = readers.values
            return stride(from: 0, to: marks.count, by: Self.commandMarksMaximum).map { start in
                let end = min(start + Self.commandMarksMaximum, marks.count)
                return (group: group, marks: Array(marks[start..<end]))
            }
        }
        let wanted = max(intervalMaximum / 10, Self.intervalPerMark * addedCount)
        pauseEnd = now + min(wanted, intervalMaximum)
        addedCount = 0
        marks = SortedMap()
        nextDeadline = nil
        return taken
    }
}
