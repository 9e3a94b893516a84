import Base

extension Feature {
    /// An assignment names its partitions, and a group can end in two successors. Before, the
    /// groups were fixed.
    static let splits: Feature = Feature(since: .third)
}
