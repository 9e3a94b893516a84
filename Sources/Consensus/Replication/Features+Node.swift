import Base

extension Feature {
    /// A new, recovered or restored group begins a timeline. Before, clients could not notice a
    /// loss.
    static let timelines: Feature = Feature(since: .third)
    /// An assignment names its partitions, and a group can end in two successors. Before, the
    /// groups were fixed.
    static let splits: Feature = Feature(since: .third)
}
