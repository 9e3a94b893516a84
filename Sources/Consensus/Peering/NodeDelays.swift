import Base

/// What one node has measured of its disk and of its links.
public struct NodeDelays: Sendable {
    /// A longer measured time is cut to this one.
    public static let timeMaximum: Duration = .seconds(60)
    /// Shorter round trips count as zero, so that a healthy network does not lengthen Raft's
    /// time-outs.
    static let roundTripMinimum: Duration = .milliseconds(20)

    /// How long a sync of the node's write-ahead log takes; zero on a healthy disk.
    public var sync: Duration = .zero
    /// The round trip to each peer, if it is at least `roundTripMinimum`.
    public var roundTrips = SortedMap<NodeID, Duration>()
    /// The peers without a measurement, because they are silent.
    public var unmeasured: [NodeID] = []

    public init() {}

    /// The round trip to `node`; nil if it is not measured.
    public func roundTrip(to node: NodeID) -> Duration? {
        unmeasured.contains(node) ? nil : roundTrips[node] ?? .zero
    }
}
