public import Base
import Settings

// Proposals: the leader appends new commands to its log, and starts to replicate them.
extension RaftInstance {
    /// Appends one entry for each payload, if this node leads and the uncommitted entries are
    /// within their limits.
    ///
    /// Accepts all payloads or none. They go to the disk and to the followers at the same time. An
    /// accepted entry is not committed yet: a later leader may replace it.
    public mutating func propose(
        _ payloads: [Bytes], as kind: LogEntry.Kind = .command, at now: Instant,
        into directives: inout [RaftDirective]
    ) -> ProposalOutcome {
        let bytes = payloads.reduce(0) { $0 + $1.count }
        if let refusal = refusal(ofEntries: payloads.count, bytes: bytes) {
            return .refused(refusal)
        }
        let first = log.lastIndex.next
        var entries: [LogEntry] = []
        entries.reserveCapacity(payloads.count)
        for payload in payloads {
            entries.append(
                LogEntry(
                    index: first.advanced(by: entries.count), term: term, kind: kind,
                    payload: payload))
        }
        log.append(entries)
        leadership?.uncommittedBytes += bytes
        // If the entries fit into one append, the write and all followers can share this array.
        if entries.count <= settings.appendEntriesMaximum, bytes <= settings.appendBytesMaximum,
            !entries.isEmpty
        {
            recentEntries = (first, entries)
        }
        sendAppendsToAll(into: &directives)
        finishStep(at: now, into: &directives)
        return .accepted(firstIndex: first, term: term)
    }

    private func refusal(ofEntries count: Int, bytes: Int) -> ProposalRefusal? {
        guard let leadership else { return .notLeader(leader: leader) }
        if let target = leadership.transfer?.target { return .transferring(to: target.node) }
        // The uncommitted entries that this leader has appended after the first entry of its term.
        let waiting = max(commitIndex, leadership.firstIndex).distance(to: log.lastIndex)
        let fits =
            leadership.uncommittedBytes + bytes <= settings.uncommittedBytesMaximum
            && waiting + count <= settings.uncommittedEntriesMaximum
        // A proposal above the limit must still pass when nothing else is uncommitted.
        return fits || waiting == 0 ? nil : .overloaded
    }
}
