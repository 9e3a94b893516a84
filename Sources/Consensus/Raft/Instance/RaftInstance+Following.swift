import Base
import Settings

// A follower makes its log equal to the leader's (Raft §5.3, Fig. 2 "AppendEntries RPC").
//
// The leader sends its heartbeats in numbered *rounds*. By repeating the round's number in its
// response, a follower confirms that the sender still leads. Reads rely on that.
extension RaftInstance {
    mutating func receiveAppend(
        _ request: RaftMessage.AppendRequest, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard request.term == term else {
            // The rejection carries this replica's higher term, so a deposed leader steps down. If
            // this replica's term rose in elections that it lost, the group thus moves on to that
            // term, and the replica can follow again.
            reject(request, to: sender, into: &directives)
            return
        }
        guard acceptLeader(sender, at: now, into: &directives) else { return }

        if let index = divergence(of: request) {
            directives.append(.observe(.diverged(from: sender.node, at: index)))
            return
        }
        let committed = committedPrefixCount(of: request)
        let entries = request.entries[committed...]
        let end = max(
            commitIndex, request.previousIndex.advanced(by: request.entries.count))
        if request.previousIndex >= commitIndex {
            guard log.term(at: request.previousIndex) == request.previousTerm else {
                reject(request, to: sender, into: &directives)
                return
            }
        }
        leaderRound = max(leaderRound, request.round)
        let isAtEnd = request.previousIndex == log.lastIndex && !entries.isEmpty
        guard take(entries, at: now, into: &directives) else {
            directives.append(.observe(.nonsense(from: sender.node)))
            return
        }
        // If all entries are new, the write reuses the request's array instead of copying it.
        if isAtEnd, committed == 0 { recentEntries = (request.previousIndex.next, request.entries) }
        if isPlanted(.commitBeyondVerifiedMatch) {
            commit(through: min(request.commit, log.lastIndex))
        }
        commit(through: min(request.commit, end))
        respond(.matched(end), to: request, from: sender, into: &directives)
    }

    mutating func receiveHeartbeat(
        _ heartbeat: RaftMessage.Heartbeat, from sender: RaftMember, at now: Instant,
        into directives: inout [RaftDirective]
    ) {
        guard heartbeat.term == term else {
            // Confirm no round, because rounds are numbered anew in each term. The sender may lead
            // the present term when the response arrives. It would then mistake the old number for
            // the confirmation of a new round that this replica never received.
            let response = RaftMessage.HeartbeatResponse(term: term, round: 0)
            sendWhenDurable(.heartbeatResponse(response), to: sender, into: &directives)
            return
        }
        guard acceptLeader(sender, at: now, into: &directives) else { return }
        leaderRound = max(leaderRound, heartbeat.round)
        // The leader sends no index beyond what it knows to match this log.
        commit(through: min(heartbeat.commit, log.lastIndex))
        // Round 0 only carries a new commit index, and asks for no response.
        guard heartbeat.round > 0 else { return }
        // The response only confirms that this node knows no higher term, which needs no disk
        // write.
        let response = RaftMessage.HeartbeatResponse(term: term, round: heartbeat.round)
        directives.append(.send(.heartbeatResponse(response), to: sender))
    }

    /// The number of entries in the request that are already committed here. They need no
    /// comparison, because every later leader has them.
    private func committedPrefixCount(of request: RaftMessage.AppendRequest) -> Int {
        guard request.previousIndex < commitIndex else { return 0 }
        return min(request.entries.count, request.previousIndex.distance(to: commitIndex))
    }

    /// The index at which the request first differs from an entry that is committed here. Every
    /// later leader has all committed entries, so the result is nil unless a disk forgot what it
    /// had acknowledged.
    private func divergence(of request: RaftMessage.AppendRequest) -> LogIndex? {
        guard request.previousIndex <= commitIndex else { return nil }
        if differs(request.previousTerm, at: request.previousIndex) { return request.previousIndex }
        for entry in request.entries {
            guard entry.index <= commitIndex else { return nil }
            if differs(entry.term, at: entry.index) { return entry.index }
        }
        return nil
    }

    /// Whether this log's entry at `index` has another term. For a compacted entry, this is certain
    /// only if `term` is above the term of the last compacted entry (`log.base`), since terms never
    /// fall along a log.
    private func differs(_ term: Term, at index: LogIndex) -> Bool {
        log.term(at: index).map { $0 != term } ?? (index < log.base.index && term > log.base.term)
    }

    /// Appends the missing entries. Only a conflict truncates the log: a delayed append must not
    /// shorten a log that has grown since. Returns false if a configuration entry is malformed.
    private mutating func take(
        _ entries: ArraySlice<LogEntry>, at now: Instant, into directives: inout [RaftDirective]
    ) -> Bool {
        guard let first = entries.first else { return true }
        var firstNew = entries.startIndex
        if first.index <= log.lastIndex {
            while firstNew < entries.endIndex,
                log.term(at: entries[firstNew].index) == entries[firstNew].term
            {
                firstNew += 1
            }
        }
        if isPlanted(.matchingPrefixTruncated) { firstNew = entries.startIndex }
        guard firstNew < entries.endIndex else { return true }
        guard let places = Self.configurations(in: entries[firstNew...]) else { return false }
        let index = entries[firstNew].index
        var isChanged = !places.isEmpty
        if index <= log.lastIndex {
            log.truncate(from: index)
            barrier.entriesWereTruncated(from: index)
            directives.append(.observe(.truncated(from: index)))
            if isPlanted(.truncatedConfigurationKept) {
                configurations.forgetToTruncate(from: index)
            }
            if configurations.truncate(from: index) { isChanged = true }
        }
        log.append(entries[firstNew...])
        for place in places { configurations.append(place.configuration, at: place.index) }
        if isChanged { configurationDidChange(at: now, into: &directives) }
        return true
    }

    private mutating func commit(through index: LogIndex) {
        commitIndex = max(commitIndex, index)
    }

    private mutating func reject(
        _ request: RaftMessage.AppendRequest, to sender: RaftMember,
        into directives: inout [RaftDirective]
    ) {
        // The hint skips all entries with a term above `previousTerm`. The leader has no such entry
        // up to `previousIndex`, so they cannot match.
        let hint = log.lastPosition(
            upTo: request.previousIndex, termAtMost: request.previousTerm)
        respond(
            .rejected(previous: request.previousIndex, hint: hint), to: request, from: sender,
            into: &directives)
    }

    private mutating func respond(
        _ outcome: RaftMessage.AppendResponse.Outcome, to request: RaftMessage.AppendRequest,
        from sender: RaftMember, into directives: inout [RaftDirective]
    ) {
        // As with heartbeats, a round of an earlier term is not confirmed.
        let round = request.term == term ? request.round : 0
        let response = RaftMessage.AppendResponse(term: term, round: round, outcome: outcome)
        sendWhenDurable(.appendResponse(response), to: sender, into: &directives)
    }
}
