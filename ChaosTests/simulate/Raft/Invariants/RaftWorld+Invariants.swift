import FaultTesting
import Raft
import Base

/// Checks after every step of a replica and before every message that it sends.
extension RaftWorld {
    /// Checks a replica after a step. Returns at once if nothing relevant changed.
    @inline(__always)
    mutating func checkStep(_ host: Int) {
        let role = hosts[host].raft.role
        let term = hosts[host].raft.term
        let commit = hosts[host].raft.commitIndex
        if role == invariants.states[host].role, term == invariants.states[host].term,
            commit == invariants.states[host].commit,
            hosts[host].raft.lastIndex == invariants.states[host].last
        {
            return
        }
        checkChanges(host, role, term, commit)
    }

    @inline(never)
    private mutating func checkChanges(
        _ host: Int, _ role: RaftRole, _ term: Term, _ commit: LogIndex
    ) {
        checkOrder(host)
        let previous = (role: invariants.states[host].role, term: invariants.states[host].term)
        let isNewLeaderTerm = role == .leader && (previous.role != .leader || previous.term != term)
        invariants.states[host].role = role
        invariants.states[host].term = term
        if isNewLeaderTerm {
            invariants.recordLeader(
                hosts[host].member, in: term, hosts[host].raft.configuration, into: &violations)
            invariants.checkCompleteness(of: host, into: &violations)
            triggerLeaderFaults(host)
        }
        if commit > invariants.states[host].commit {
            recordCommit(host, commit, isNewLeaderTerm: isNewLeaderTerm)
        }
    }

    /// Within one process, terms and commit indexes never decrease. The indexes keep the order
    /// compacted <= applied <= commit <= last, and the log has exactly the entries that were
    /// written.
    private mutating func checkOrder(_ host: Int) {
        let raft = (
            term: hosts[host].raft.term, first: hosts[host].raft.firstIndex,
            applied: hosts[host].raft.appliedIndex, commit: hosts[host].raft.commitIndex,
            last: hosts[host].raft.lastIndex
        )
        let isOrdered =
            raft.first <= raft.applied.next && raft.applied <= raft.commit
            && raft.commit <= raft.last
        let isRising =
            raft.term >= invariants.states[host].term
            && raft.commit >= invariants.states[host].commit
        let configurationIndex = invariants.states[host].configurations.last?.index
        if configurationIndex != hosts[host].raft.configurationIndex {
            violations.append(
                Violation(
                    "LastConfigurationIsInForce",
                    "n\(host + 1) uses the one at \(hosts[host].raft.configurationIndex), its log"
                        + " has one at \(configurationIndex ?? .zero)"))
        }
        if isOrdered, isRising, raft.last == invariants.states[host].last { return }
        violations.append(
            Violation(
                "IndexesAreOrdered",
                "n\(host + 1): \(raft), before \(invariants.states[host].term) commit"
                    + " \(invariants.states[host].commit),"
                    + " written to \(invariants.states[host].last)"))
    }

    private mutating func recordCommit(_ host: Int, _ commit: LogIndex, isNewLeaderTerm: Bool) {
        if hosts[host].raft.role == .leader, !isNewLeaderTerm,
            let mark = invariants.states[host].mark(at: commit),
            mark.term != invariants.states[host].term
        {
            violations.append(
                Violation(
                    "OwnTermIsCounted",
                    "n\(host + 1), leader in \(invariants.states[host].term), committed"
                        + " \(commit)@\(mark.term) by counting"))
        }
        var index = invariants.states[host].commit.next
        var newest: RaftInvariants.Mark?
        while index <= commit {
            if let mark = invariants.states[host].mark(at: index) {
                if invariants.recordCommitted(mark, at: index, of: host, into: &violations) {
                    newest = mark
                }
            } else if index > invariants.states[host].base || index > invariants.lastCommitted {
                violations.append(
                    Violation("CommittedIsNeverLost", "n\(host + 1) commits an unknown \(index)"))
            }
            index = index.next
        }
        invariants.states[host].commit = commit
        if let newest, hosts[host].raft.role == .leader {
            checkDurable(commit, newest.term, in: hosts[host].raft.configuration)
        }
    }

    /// Committed entries are durable on a quorum.
    private mutating func checkDurable(
        _ index: LogIndex, _ term: Term, in configuration: RaftConfiguration
    ) {
        if isDurable(index, term, configuration.voters),
            configuration.outgoing.isEmpty || isDurable(index, term, configuration.outgoing)
        {
            return
        }
        violations.append(
            Violation(
                "CommittedIsDurable",
                "\(index)@\(term) is committed, and no quorum of \(configuration) has it durable"))
    }

    private func isDurable(_ index: LogIndex, _ term: Term, _ voters: [RaftMember]) -> Bool {
        var count = 0
        for member in voters {
            let host = Int(member.node.rawValue) - 1
            let isHere = hosts[host].replica == member.replica
            let durableState = isHere ? hosts[host].disk.durableState : lostDisks[member.replica]
            if let durableState, durableState.holds(index, term) { count += 1 }
        }
        return count > voters.count / 2
    }

    /// A follower commits only entries that the current message has shown to match the leader's
    /// log. This is number 6 in Raft's `Pitfalls.md`.
    mutating func checkVerified(_ message: RaftMessage, _ host: Int, before: LogIndex) {
        let bound: LogIndex
        if case .append(let request) = message {
            bound = min(request.commit, request.previousIndex.advanced(by: request.entries.count))
        } else if case .heartbeat(let heartbeat) = message {
            bound = heartbeat.commit
        } else {
            return
        }
        let commit = hosts[host].raft.commitIndex
        guard commit > before, commit > bound else { return }
        violations.append(
            Violation(
                "CommitIsVerified",
                "n\(host + 1) commits \(commit), and \(message) verifies \(bound) at most"))
    }

    /// Messages leave only after the state that they depend on is durable (persist, then send).
    mutating func recordSend(_ message: RaftMessage, from host: Int, to member: RaftMember) {
        switch message {
        case .preVoteRequest, .preVoteResponse, .heartbeatResponse, .announcement,
            .bootstrapProbe, .bootstrapProbeResponse:
            return
        case .append, .heartbeat, .timeoutNow, .removalNotice: break
        case .voteRequest(let request):
            let end = SnapshotPosition(index: request.lastIndex, term: request.lastTerm)
            if hosts[host].disk.durableState.lastPosition != end { reportEarlySend(message, host) }
            checkVote(of: host, for: hosts[host].member, in: request.term)
            triggerVoterFaults(host)
        case .voteResponse(let response) where response.isGranted:
            checkVote(of: host, for: member, in: response.term)
            triggerVoterFaults(host)
        case .voteResponse: break
        case .appendResponse(let response):
            guard case .matched(let index) = response.outcome, index > .zero else { break }
            let isDurable =
                invariants.states[host].mark(at: index).map {
                    hosts[host].disk.durableState.holds(index, $0.term)
                } ?? (hosts[host].disk.durableState.last >= index)
            if !isDurable { reportEarlySend(message, host) }
        }
        if message.term > invariants.states[host].sentTerm {
            invariants.states[host].sentTerm = message.term
        }
        if hosts[host].disk.durableState.hardState.term < message.term {
            reportEarlySend(message, host)
        }
    }

    private mutating func checkVote(of voter: Int, for candidate: RaftMember, in term: Term) {
        let state = hosts[voter].disk.durableState.hardState
        if state.term == term, state.vote != candidate.node {
            violations.append(
                Violation(
                    "SentIsDurable", "n\(voter + 1) votes in \(term) before its vote is durable"))
        }
        invariants.votes.recordVote(
            of: hosts[voter].member, for: candidate, in: term, of: group, into: &violations)
    }

    private mutating func reportEarlySend(_ message: RaftMessage, _ host: Int) {
        violations.append(
            Violation("SentIsDurable", "n\(host + 1) sends before it is durable: \(message)"))
    }

    // MARK: Periodic checks

    /// Checks that are too expensive after each step.
    mutating func sweep() {
        for host in hosts.indices where hosts[host].isUp {
            hosts[host].raft.checkInvariants()
            compareLog(host)
        }
        let configuration = invariants.committedConfiguration
        // The end of a joint phase is committed by one set of voters alone: by the incoming ones,
        // or by the outgoing ones if the change is reverted. Until it is known as committed, either
        // set counts.
        if let last = invariants.committed.last,
            !isDurable(invariants.lastCommitted, last.mark.term, configuration.voters),
            !isDurable(invariants.lastCommitted, last.mark.term, configuration.outgoing)
        {
            violations.append(
                Violation(
                    "CommittedIsDurable",
                    "\(invariants.lastCommitted) is on no majority of \(configuration)"))
        }
    }

    /// Compares samples of the log in memory with the entries that were written.
    private mutating func compareLog(_ host: Int) {
        let first = hosts[host].raft.firstIndex
        let last = hosts[host].raft.lastIndex
        guard last >= first else { return }
        let count = last.rawValue - first.rawValue + 1
        for _ in 0..<min(count, 8) {
            let index = LogIndex(first.rawValue + sweepRandom.below(count))
            guard let mark = invariants.states[host].mark(at: index) else { continue }
            if hosts[host].raft.term(at: index) != mark.term {
                violations.append(
                    Violation("LogIsWritten", "n\(host + 1) has another entry at \(index)"))
            }
        }
    }
}
