public import Raft
public import Base

/// How fast a node may send snapshots, over all its groups and followers together.
///
/// This is a token bucket, stored as one time: `freeAt` is when all pieces permitted so far would
/// have been sent at the maximum rate. The next piece may leave while that time is at most `burst`
/// ahead. Pieces are served in order of arrival, so no follower waits for another one's whole
/// snapshot.
public struct SnapshotRateLimiter: Sendable {
    /// One piece that a replica would like to send.
    public struct Ticket: Hashable, Sendable {
        public var group: ReplicaGroupID
        public var member: RaftMember
        public var bytes: Int

        public init(group: ReplicaGroupID, member: RaftMember, bytes: Int) {
            self.group = group
            self.member = member
            self.bytes = bytes
        }
    }

    private static let burst = Duration.milliseconds(20)

    /// 0 means no limit.
    private let bytesPerSecondMaximum: Int
    private var waiting: [Ticket] = []
    private var freeAt = Instant(nanoseconds: 0)

    /// - Parameter bytesPerSecondMaximum: 0 for no limit.
    public init(bytesPerSecondMaximum: Int) {
        self.bytesPerSecondMaximum = bytesPerSecondMaximum
    }

    /// Puts a ticket at the end of the line. At most one waits for each group and member.
    public mutating func wait(_ ticket: Ticket) {
        waiting.removeAll { $0.group == ticket.group && $0.member == ticket.member }
        waiting.append(ticket)
    }

    /// The first in the line, if it may be sent now.
    public mutating func next(at now: Instant) -> Ticket? {
        guard let first = waiting.first, freeAt <= now + Self.burst else { return nil }
        waiting.removeFirst()
        guard bytesPerSecondMaximum > 0 else { return first }
        let cost = Int64(first.bytes) * 1_000_000_000 / Int64(bytesPerSecondMaximum)
        freeAt = max(freeAt, now) + Duration.nanoseconds(cost)
        return first
    }

    /// Drops the tickets for a node that is no longer connected.
    public mutating func forget(_ node: NodeID) { waiting.removeAll { $0.member.node == node } }

    /// When the first in the line may be sent; nil if none waits.
    public var nextDeadline: Instant? {
        waiting.isEmpty ? nil : freeAt + (Duration.zero - Self.burst)
    }
}
