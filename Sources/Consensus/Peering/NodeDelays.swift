import Base

/// What one node has measured of its disk and of its links.
public struct NodeDelays: Sendable {
    /// Longer times count as this one.
    public static let timeMaximum: Duration = .seconds(60)
    /// Shorter round trips count as zero, so that a sound network changes no time-out.
    static let roundTripMinimum: Duration = .milliseconds(20)
    /// A report lists so many round trips, besides those to the sender's partners.
    private static let reportedRoundTripsMaximum = 32

    /// How long a sync of its log takes; zero on a sound disk.
    public var sync: Duration = .zero
    /// Those of at least `roundTripMinimum`, unless the list is `shortened`.
    public var roundTrips = SortedMap<NodeID, Duration>()
    /// No round trip that the list leaves out is longer.
    public var unlistedMaximum: Duration = .zero
    /// The peers without a measurement: they are silent, or run a version before 0.7.
    public var unmeasured: [NodeID] = []

    public init() {}

    /// Nil if it is not measured.
    public func roundTrip(to node: NodeID) -> Duration? {
        unmeasured.contains(node) ? nil : roundTrips[node] ?? unlistedMaximum
    }

    /// Keeps the longest round trips, and those to `partners`, by which voters compare each other.
    ///
    /// Each node gets the list of each peer every second. In a cluster that is overloaded or spans
    /// regions, whole lists would cost it the square of the nodes. The others count as long as the
    /// longest of them, so that no detour takes a slow link for a fast one.
    package func shortened(keeping partners: Set<NodeID>) -> NodeDelays {
        guard roundTrips.count > Self.reportedRoundTripsMaximum else { return self }
        var short = self
        short.unlistedMaximum = roundTrips.values.sorted(by: >)[Self.reportedRoundTripsMaximum]
        short.roundTrips = SortedMap()
        for (node, time) in roundTrips where time > short.unlistedMaximum {
            short.roundTrips[node] = time
        }
        for node in partners { short.roundTrips[node] = roundTrip(to: node) }
        return short
    }
}
