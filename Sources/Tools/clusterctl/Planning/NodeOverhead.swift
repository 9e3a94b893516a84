import AdminWire

/// What each node spends on keeping track of all nodes, groups and sessions of its cluster.
/// Further nodes do not share this work: each of them repeats it.
struct NodeOverhead {
    /// `clusterctl plan` says that a workload does not fit if the overhead takes more than this
    /// share of a node's memory, or of the time of its event loop (its first thread).
    static let shareMaximum = 0.5

    /// A session that has lost its connection can be resumed for this long, and stays in the tables
    /// of sessions meanwhile.
    private static let suspendedSeconds = 120.0
    /// A session takes 4 bytes in a hash table. The plan assumes the worst case, a table that has
    /// just doubled and is only three eighths full.
    private static let sessionBytes = 11.0
    /// After a user's last socket on some node has closed, each node keeps a record of 32 bytes for
    /// up to 11 seconds, during which the user still counts as online.
    private static let closingByteSeconds = 32.0 * 11

    let connections: Double
    let connectsPerSecond: Double

    /// The memory of the tables that say which users are connected to which node.
    var memoryBytes: Double {
        (connections + connectsPerSecond * Self.suspendedSeconds) * Self.sessionBytes
            + connectsPerSecond * Self.closingByteSeconds
    }

    /// The share of its event loop's time that each node spends on the overhead. It can exceed 1.
    func firstThreadShare(nodes: Double, groups: Double) -> Double {
        let microseconds =
            nodes * PlanCosts.Overhead.node + groups * PlanCosts.Overhead.group
            + connectsPerSecond * PlanCosts.Overhead.session
        return microseconds / 1e6
    }
}
