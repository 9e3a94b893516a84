import Base

extension Feature {
    /// A write to the tree names the leader's term, and obeys quotas. Before, it did neither.
    static let checkedTreeWrites: Feature = Feature(since: .rules)
}
