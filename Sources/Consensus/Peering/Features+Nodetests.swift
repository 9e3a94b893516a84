public import Base

extension Feature {
    // MARK: Format 4

    /// A call between nodes tells both cluster ids, and its answer may say that they do not fit.
    /// Before, a program knew no cluster id.
    public static let clusterIDsInCalls: Feature = Feature(since: .fourth)

    // MARK: Format 3

    /// A node can join through seeds, and gets a record in the roster. Before, only the
    /// configuration files named the nodes.
    public static let joiningThroughSeeds: Feature = Feature(since: .third)
}
