import Base

/// What one node has measured of its disk and of its links.
public struct NodeDelays: Sendable {
    /// Longer times count as this one.
    public static let timeMaximum: Duration = .seconds(60)
    /// Shorter round trips count as zero, so that a sound network changes no time-out.
    static let roundTripMinimum: Duration = .milliseconds(20)

    /// How long a sync of its log takes; zero on a sound disk.
    public var sync: Duration = .zero
    /// The round trip to each peer, if it is at least `roundTripMinimum`.
    public var roundTrips = SortedMap<NodeID, Duration>()
    /// The peers without a measurement: they are silent, or run a version before 0.7.
    public var unmeasured: [NodeID] = []

    public init() {}

    /// Nil if it is not measured.
    public func roundTrip(to node: NodeID) -> Duration? {
        unmeasured.contains(node) ? nil : roundTrips[node] ?? .zero
    }
}
