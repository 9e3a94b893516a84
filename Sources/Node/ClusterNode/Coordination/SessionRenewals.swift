import Base

/// Confirmations of the node's registration that do not wait in its session's queue.
///
/// A session's requests are answered in order, so a read waits for earlier writes and barriers. On
/// slow disks or links, that outlasts the fence delay. A renewal instead tells the leader that the
/// session is active, and then asks it for a read index over the same connection.
///
/// A renewal counts only if it was answered while the registration was still confirmed. The leader
/// cannot have begun to expire the session by then, and now waits a whole timeout again.
package struct SessionRenewals: Sendable {
    private struct Answer: Sendable {
        let sentAt: Instant
        let answeredAt: Instant
        let index: LogIndex
        /// The term of the leader that was told. A later one may have answered instead.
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

    /// Returns until when the registration is confirmed with the renewals.
    ///
    /// - Parameter applied: of the tree. A node serves only with tables as new as its confirmation.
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
