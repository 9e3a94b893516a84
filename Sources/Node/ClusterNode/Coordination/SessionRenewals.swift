import Base

/// Confirms the node's registration without waiting in its ZooKeeper session's queue.
///
/// A node is registered in the coordination group for as long as that session lasts.
///
/// The node normally confirms its registration with a read. But a session's requests are answered
/// in order, so that read waits for earlier writes and reads. On slow disks or links this can take
/// so long that the node fences itself. A renewal instead tells the leader that the session is
/// active, and then asks it for a read index. Both travel over the same connection between the
/// nodes, so the answer shows that the leader has got the first message.
///
/// A renewal counts only if it was answered while the registration was still confirmed. The leader
/// cannot have begun to expire the session by then, and now waits a whole timeout again.
package struct SessionRenewals: Sendable {
    private struct Answer: Sendable {
        let sentAt: Instant
        let answeredAt: Instant
        /// The read index in the answer: the leader had committed the log up to here.
        let index: LogIndex
        /// The term of the leader to which the renewal was sent. A later leader may have answered
        /// instead, without having heard that the session is active. So the answer counts only if
        /// the applied log is still in this term.
        let term: Term
    }

    /// Answers are kept for a while, since the confirmation that they extend may arrive later.
    private var answers: [Answer] = []

    package init() {}

    var isEmpty: Bool { answers.isEmpty }

    package mutating func answered(sentAt: Instant, in term: Term, index: LogIndex, at now: Instant)
    {
        forgetOld(at: now)
        answers.append(Answer(sentAt: sentAt, answeredAt: now, index: index, term: term))
    }

    /// Returns the time until which the registration is confirmed, counting the renewals.
    ///
    /// - Parameter applied: how far this node has applied the coordination group's log. A renewal
    ///   counts only once its index is applied. Otherwise a node whose replica lags could go on
    ///   serving clients with outdated tables, such as an old ring or node list.
    package mutating func extend(
        _ confirmedUntil: Instant?, applied: (index: LogIndex, term: Term), at now: Instant
    ) -> Instant? {
        defer { forgetOld(at: now) }
        guard var until = confirmedUntil else { return nil }
        for answer in answers where answer.answeredAt < until {
            guard answer.index <= applied.index, answer.term == applied.term else { continue }
            until = max(until, answer.sentAt + ClusterSession.fenceDelay)
        }
        return until
    }

    private mutating func forgetOld(at now: Instant) {
        answers.removeAll { $0.sentAt + ClusterSession.timeout <= now }
    }
}
