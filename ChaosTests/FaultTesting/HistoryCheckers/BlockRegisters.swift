import Base

/// Whether one user had blocked another, as far as the answers in a history tell.
struct BlockRegisters {
    /// The blocks and unblocks of each user, in the order of that user's calls. Only for lookups:
    /// its order is random.
    private let blocks: [UserID: [History.Block]]

    init(_ history: History) { blocks = Dictionary(grouping: history.blocks, by: \.by) }

    /// Whether `blocker` had blocked `user` at some moment from `start` to `end`. The result has
    /// both values if both are possible.
    ///
    /// - Parameter end: nil if the span has no end.
    func states(
        of blocker: UserID, toward user: UserID, from start: WorldTime, to end: WorldTime?
    ) -> Set<Bool> {
        var (current, late): (Set<Bool>, Set<Bool>) = ([false], [])
        for block in blocks[blocker] ?? [] where block.user == user {
            if let end, block.invoked > end { break }
            if let completed = block.completed, completed <= start { current = [] }
            current.insert(block.isBlocked)
            if block.isUncertain { late.insert(block.isBlocked) }
        }
        return current.union(late)
    }
}
