import Base
import Gateway
import Messages

/// Queries that go to all message groups. The first failure is the answer.
struct MergedQueries: Sendable {
    private var pending = HashTable<RequestID, (missing: Int, merged: MessageAnswer?)>()

    mutating func begin(_ request: RequestID, groupsCount: Int) {
        pending[request] = (groupsCount, nil)
    }

    /// Returns the whole answer, once.
    mutating func received(_ part: ClusterResponse, for request: RequestID) -> ClusterResponse? {
        guard let (missing, before) = pending.removeValue(forKey: request) else { return nil }
        let merged: MessageAnswer
        switch (before, part) {
        case (_, .page(.refused)): return part
        case (nil, .page(let first)): merged = first
        case (.found(let one), .page(.found(let other))): merged = .found(one.merged(with: other))
        case (.totals(let one), .page(.totals(let other))): merged = .totals(zip(one, other).map(+))
        default: return part
        }
        guard missing > 1 else { return .page(merged) }
        pending[request] = (missing - 1, merged)
        return nil
    }
}
