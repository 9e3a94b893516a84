import AdminWire

/// What each node spends on keeping track of all nodes, groups and sessions of its cluster.
/// Further nodes do not share this work: each of them repeats it.
struct NodeOverhead {
    /// A plan is refused if the overhead takes more of a node's first thread or memory.
    static let shareMaximum = 0.5

    /// A closed session can be resumed for so long, and stays in the tables meanwhile.
    private static let suspendedSeconds = 120.0
    /// The bytes of a session in a hash table that has just grown.
    private static let sessionBytes = 11.0
    /// The record of a closed session takes 32 bytes, and is kept for 11 seconds.
    private static let closingByteSeconds = 32.0 * 11

    let connections: Double
    let connectsPerSecond: Double

    /// The tables that say which users are connected to which node.
    var memoryBytes: Double {
        (connections + connectsPerSecond * Self.suspendedSeconds) * Self.sessionBytes
            + connectsPerSecond * Self.closingByteSeconds
    }

    func firstThreadShare(nodes: Double, groups: Double) -> Double {
        let microseconds =
            nodes * PlanCosts.Overhead.node + groups * PlanCosts.Overhead.group
            + connectsPerSecond * PlanCosts.Overhead.session
        return microseconds / 1e6
    }
}
