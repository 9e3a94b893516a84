public import Base

// An operator's halt of a replica whose log has an entry that crashes the program.
//
// A starting replica applies nothing until it learns what is committed. So a halted one neither
// campaigns, votes nor takes entries, and its log stays as it is. The next start without the halt
// goes on with that log. Or a recovery gives up the entry and all later ones. Like a superseded
// replica, a halted one still announces itself, and so learns that another has recovered the group.
extension RaftInstance {
    /// Halts the replica, unless it cannot be the one that the operator means: it is empty or in a
    /// later era, its snapshot covers the index, or the entry is not for the state machine.
    /// A recovery reuses indexes and begins an era, so the same order does nothing afterwards.
    ///
    /// - Precondition: the replica has just started, and has taken no part in its group yet.
    public mutating func halt(at index: LogIndex, in era: Era) {
        guard !isPassive, index > commitIndex, self.era <= era else { return }
        if index <= lastIndex {
            let kind: LogEntry.Kind = log.entries(from: index, through: index)[0].kind
            guard kind == .command || kind == .rules else { return }
        }
        haltIndex = index
    }

    /// Ends a halt, and drops the entries from its index on. They may be committed, so only a
    /// recovery may call it, which appends a configuration next.
    mutating func dropHaltedEntries(into directives: inout [RaftDirective]) {
        guard let index = haltIndex else { return }
        haltIndex = nil
        guard index <= lastIndex else { return }
        log.truncate(from: index)
        barrier.entriesWereTruncated(from: index)
        _ = configurations.truncate(from: index)
        directives.append(.observe(.truncated(from: index)))
    }
}
