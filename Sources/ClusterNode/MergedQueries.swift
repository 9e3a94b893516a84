import Base
import Gateway
import Messages

/// Queries that go to all message groups. The first failure is the answer.
struct MergedQueries: Sendable {
    private struct Pending: Sendable {
        let purpose: RequestPurpose
        var missing: Int
        var merged: MessageAnswer?
    }

    private var pending = HashTable<RequestID, Pending>()
    private var last: UInt64 = 0

    /// Returns the number under which the parts arrive.
    mutating func begin(for purpose: RequestPurpose, groupsCount: Int) -> RequestID {
        last += 1
        pending[RequestID(last)] = Pending(purpose: purpose, missing: groupsCount)
        return RequestID(last)
    }

    /// Returns the whole answer, once.
    mutating func received(_ part: ClusterResponse, for request: RequestID) -> (
        RequestPurpose, ClusterResponse
    )? {
        guard let query = pending.removeValue(forKey: request) else { return nil }
        let merged: MessageAnswer
        switch (query.merged, part) {
        case (_, .page(.refused)): return (query.purpose, part)
        case (nil, .page(let first)): merged = first
        case (.found(let one), .page(.found(let other))): merged = .found(one.merged(with: other))
        case (.totals(let one), .page(.totals(let other))): merged = .totals(zip(one, other).map(+))
        default: return (query.purpose, part)
        }
        guard query.missing > 1 else { return (query.purpose, .page(merged)) }
        pending[request] = Pending(
            purpose: query.purpose, missing: query.missing - 1, merged: merged)
        return nil
    }
}
