public import Base

/// The nodes from which this node has heard lately that have the same cluster name and secret, but
/// another cluster id. They are reported as the problem `other_cluster`.
public struct OtherClusters: Sendable {
    public struct Sighting: Hashable, Sendable, CustomStringConvertible {
        /// The peer address of that node.
        let address: String
        let id: ClusterID
        let ownID: ClusterID

        public init(address: String, id: ClusterID, ownID: ClusterID) {
            (self.address, self.id, self.ownID) = (address, id, ownID)
        }

        public var description: String {
            "the node at \(LogLine.foreign(address)) has the cluster id \(id), and this cluster"
                + " has \(ownID)"
        }
    }

    /// How long a sighting is kept. A running node is heard every few seconds.
    private static let memory: Duration = .seconds(30)
    private static let sightingsMaximum = 16

    private var sightings: [(sighting: Sighting, at: Instant)] = []

    mutating func record(_ sighting: Sighting, at now: Instant) {
        sightings.removeAll { $0.sighting.address == sighting.address }
        sightings = sightings.suffix(Self.sightingsMaximum - 1) + [(sighting, now)]
    }

    package func recent(at now: Instant) -> [Sighting] {
        sightings.filter { now - $0.at < Self.memory }.map(\.sighting)
    }
}
