import Base

/// The commands that this node has proposed and whose requesters wait for the result, in log order.
///
/// If another leader replaces such an entry on this node, the entry may still be committed later,
/// because a third leader may have kept it (Raft §5.4.2, Figure 8). So a command is reported as
/// lost only when a committed entry rules it out.
struct PendingProposals: Sendable {
    struct Pending: Sendable {
        var index: LogIndex
        var term: Term
        var requester: Requester
        /// False if the requester wants a reply only when the command fails.
        var needsReply = true
    }

    private var items: [Pending] = []
    /// The elements before this index are removed. They are dropped in batches, which is cheaper.
    private var head = 0

    mutating func append(_ pending: Pending) { items.append(pending) }

    /// Removes the first command if the commit of an entry of `term` at `index` decides its fate.
    /// That is so for a command at or below `index`, which either is that entry or was replaced. It
    /// is also so for a command of an earlier term, because terms never fall along a log.
    mutating func removeFirst(decidedAt index: LogIndex, _ term: Term) -> Pending? {
        guard head < items.count else { return nil }
        let first = items[head]
        guard first.index <= index || first.term < term else { return nil }
        advance()
        return first
    }

    /// Removes the first command, whether its fate is decided or not.
    mutating func removeFirst() -> Pending? {
        guard head < items.count else { return nil }
        defer { advance() }
        return items[head]
    }

    private mutating func advance() {
        head += 1
        guard head == items.count || head >= 1_024 else { return }
        items.removeFirst(head)
        head = 0
    }
}
