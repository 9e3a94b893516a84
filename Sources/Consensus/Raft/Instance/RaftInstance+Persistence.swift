public import Base
import Settings

// Holds back votes and acknowledgements until their state is on disk, and releases them when the
// write completes. Without this, a node could crash and forget what it has promised. Each write has
// a token, and `barrier` keeps each message until the write with its token is durable.
// `Pitfalls.md` lists the tests under "Persist before send".
extension RaftInstance {
    /// All writes up to `token` are durable. Tokens may be skipped but must be reported in order.
    public mutating func writeDidPersist(
        _ token: WriteToken, at now: Instant, into directives: inout [RaftDirective]
    ) {
        guard token > barrier.persisted else { return }
        invariant(token <= barrier.issued, "\(token) was not issued; \(barrier.issued) was last")
        log.entriesDidPersist(through: barrier.complete(token))
        while let held = barrier.takeReleased() { release(held, at: now, into: &directives) }
        advanceCommit()
        answerReads(at: now, into: &directives)
        finishStep(at: now, into: &directives)
    }

    /// Sends the message as soon as all state that it depends on is durable.
    mutating func sendWhenDurable(
        _ message: RaftMessage, to node: RaftMember, into directives: inout [RaftDirective]
    ) {
        if isPlanted(.acknowledgementBeforeSync), case .appendResponse = message {
            directives.append(.send(message, to: node))
            return
        }
        if isDurable {
            release(.message(message, to: node), at: nil, into: &directives)
        } else {
            barrier.hold(.message(message, to: node), until: tokenOfChanges)
        }
    }

    /// Makes this candidate wait with its vote requests until its own vote is durable.
    ///
    /// - Precondition: that vote is not written yet.
    mutating func holdCandidacy() {
        barrier.hold(.candidacy(term), until: tokenOfChanges)
    }

    /// Issues one write with the new entries and the new term or vote, if there are any.
    mutating func writeChanges(at now: Instant, into directives: inout [RaftDirective]) {
        guard hasChanges else { return }
        let isHardStateNew = hardState != hardStateIssued
        hardStateIssued = hardState
        let entries = takeUnwrittenEntries()
        let token = barrier.issue(last: entries.last?.index ?? .zero, at: now)
        directives.append(
            .persist(
                RaftWrite(
                    token: token, hardState: isHardStateNew ? hardStateToWrite : nil,
                    entries: entries)))
    }

    private var hardStateToWrite: HardState {
        if isPlanted(.voteNotPersisted) { return HardState(term: term, vote: nil) }
        return hardState
    }

    private var hasChanges: Bool { hardState != hardStateIssued || log.unwrittenFrom != nil }
    private var isDurable: Bool { !hasChanges && !barrier.hasWritesInFlight }
    /// The write that makes all changes so far durable.
    private var tokenOfChanges: WriteToken { hasChanges ? barrier.issued.next : barrier.issued }

    /// Reuses the array that was just sent or received if it holds the same entries.
    private mutating func takeUnwrittenEntries() -> [LogEntry] {
        if let recent = recentEntries, recent.first == log.unwrittenFrom,
            recent.entries.last?.index == log.lastIndex
        {
            log.didWriteAll()
            return recent.entries
        }
        return log.takeUnwritten()
    }

    /// Sends a message, or starts a candidacy, whose state is durable. `now` is nil if the message
    /// did not have to wait.
    private mutating func release(
        _ held: WriteBarrier.Held, at now: Instant?, into directives: inout [RaftDirective]
    ) {
        switch held {
        case .message(let message, let node):
            // Messages of an earlier term are useless now.
            guard message.term == term else { return }
            if case .voteResponse(let response) = message, response.isGranted, let now {
                voteDidPersist(at: now)
            }
            directives.append(.send(message, to: node))
        case .candidacy(let candidacyTerm):
            guard candidacyTerm == term, role == .candidate, let now else { return }
            candidacyDidPersist(at: now, into: &directives)
        }
    }
}
