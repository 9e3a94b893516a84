public import Base
public import ClusterRequests
public import MessageWire
public import Placement

/// Queries that go to all message groups. The first failure is the answer. If a group has ended,
/// the query begins anew.
public struct MergedQueries<Purpose: Sendable>: Sendable {
    public enum Outcome: Sendable {
        case answer(ClusterResponse, for: Purpose)
        case again(MessageQuery, for: Purpose)
    }

    private struct Pending: Sendable {
        let query: MessageQuery
        let purpose: Purpose
        let groups: [ReplicaGroupID]
        var missing: Int
        var merged: MessageAnswer?
    }

    private var pending = HashTable<RequestID, Pending>()
    private var last: UInt64 = 0

    public init() {}

    /// Returns the number under which the partial answers arrive.
    public mutating func begin(
        _ query: MessageQuery, to groups: [ReplicaGroupID], for purpose: Purpose
    ) -> RequestID {
        last += 1
        pending[RequestID(last)] = Pending(
            query: query, purpose: purpose, groups: groups, missing: groups.count)
        return RequestID(last)
    }

    /// Returns the outcome of the whole query, once.
    public mutating func received(
        _ partial: ClusterResponse, _ partitions: PartitionMap, for request: RequestID
    ) -> Outcome? {
        guard var open = pending.removeValue(forKey: request) else { return nil }
        let merged: MessageAnswer
        switch (open.merged, partial) {
        // Only a new map leads to a new attempt, so the attempts come to an end.
        case (_, .failed(.groupEnded)) where open.groups != partitions.messageGroups:
            return .again(open.query, for: open.purpose)
        case (_, .page(.refused)): return .answer(partial, for: open.purpose)
        case (nil, .page(let first)): merged = first
        case (.found(let one), .page(.found(let other))): merged = .found(one.merged(with: other))
        case (.threads(let one), .page(.threads(let other))):
            merged = .threads(one.merged(with: other))
        case (.totals(let one), .page(.totals(let other))): merged = .totals(zip(one, other).map(+))
        default: return .answer(partial, for: open.purpose)
        }
        guard open.missing > 1 else { return .answer(.page(merged), for: open.purpose) }
        (open.missing, open.merged) = (open.missing - 1, merged)
        pending[request] = open
        return nil
    }
}
