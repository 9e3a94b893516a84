import Base
import ClusterRequests
import MessageWire

/// How long push notifications wait for their users' unread totals, which the badge on the app's
/// icon shows. A total needs answers from many message groups.
///
/// A group without a quorum must not delay the notifications of other groups. And a total that
/// arrives late may be out of date, and must not replace a newer one on the badge. So the wait is
/// short. But on slow links every total would miss a fixed limit, so the limit is twice the time
/// that the last answer took, from 0.6 to 5 s.
struct TotalsTimeout: Sendable {
    private static let minimum: Duration = .milliseconds(600)
    private static let maximum: Duration = .seconds(5)

    private var limit = Self.minimum
    /// When each open query was sent, by its number.
    private var askedAt: [UInt64: Instant] = [:]

    /// Records that the query with the number `question` is sent now, and returns its deadline.
    ///
    /// - Parameter deferral: how long the nodes may delay the query, to send it together with other
    ///   traffic.
    mutating func begin(_ question: UInt64, deferral: Duration = .zero, at now: Instant) -> Instant
    {
        askedAt[question] = now
        return now + max(limit, Self.minimum + deferral)
    }

    /// Adjusts the limit to the time that the answer took. Call it also for an answer that has
    /// missed its deadline.
    mutating func end(_ question: UInt64, with answer: ClusterResponse, at now: Instant) {
        guard let start = askedAt.removeValue(forKey: question), case .page(.totals) = answer
        else { return }
        limit = min(max((now - start) * 2, Self.minimum), Self.maximum)
    }
}
