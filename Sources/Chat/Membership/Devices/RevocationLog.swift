internal import Base

/// The users whose tokens were revoked lately, in log order. It can be derived from their accounts,
/// so snapshots do not contain it.
struct RevocationLog: Sendable {
    private var entries: [(index: LogIndex, user: UserID)] = []
    /// The entries before this position count as removed. They are dropped in bulk, because each
    /// removal would shift the whole array.
    private var front = 0

    /// The log index of the last revocation; 0 if there is none.
    var lastIndex: LogIndex { entries[front...].last?.index ?? .zero }

    /// - Parameter index: must be above the indexes of all earlier entries.
    mutating func append(_ user: UserID, at index: LogIndex) { entries.append((index, user)) }

    /// Replaces everything while a snapshot is read.
    mutating func restore(_ all: [(index: LogIndex, user: UserID)]) {
        entries = all.sorted { ($0.index, $0.user) < ($1.index, $1.user) }
        front = 0
    }

    /// Removes entries from the first one on, while `isOver` holds for them.
    mutating func removeFirst(while isOver: (LogIndex, UserID) -> Bool) {
        while front < entries.count, isOver(entries[front].index, entries[front].user) {
            front += 1
        }
        guard front > 64, front * 2 > entries.count else { return }
        entries.removeFirst(front)
        front = 0
    }

    /// The entries after `index`.
    func after(_ index: LogIndex) -> ArraySlice<(index: LogIndex, user: UserID)> {
        entries[(front..<entries.count).lowerBound { entries[$0].index <= index }...]
    }
}
