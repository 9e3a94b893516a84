public import Base

/// The nodes from which this node has heard lately that have the same cluster name and secret, but
/// another cluster id. They are reported as the problem `other_cluster`.
public struct OtherClusters: Sendable {
    /// Says that this node is also on the other cluster's node list, and that the other cluster is
    /// not known to be younger. That happens if nodes have lost their disks and have created a new
    /// cluster.
    public enum Claim: Hashable, Sendable {
        case ofOlderCluster
        /// The other node has not said when its cluster was created.
        case ofUnknownAge
    }

    public struct Sighting: Hashable, Sendable, CustomStringConvertible {
        /// The peer address of that node.
        let address: String
        let id: ClusterID
        let ownID: ClusterID
        package let claim: Claim?

        public init(address: String, id: ClusterID, ownID: ClusterID, claim: Claim? = nil) {
            (self.address, self.id, self.ownID, self.claim) = (address, id, ownID, claim)
        }

        public var description: String {
            let ids =
                "the node at \(LogLine.foreign(address)) has the cluster id \(id), and this cluster"
                + " has \(ownID)"
            guard let claim else { return ids }
            return ids + ". That node's cluster is \(claim == .ofUnknownAge ? "probably " : "")"
                + "older, and lists nodes of this one as its own. If they have lost their disks, it"
                + " may have the only copy of the earlier data"
        }
    }

    /// How long a sighting is kept. A running node is heard every few seconds.
    private static let memory: Duration = .seconds(30)
    private static let sightingsMaximum = 16

    private var sightings: [(sighting: Sighting, at: Instant)] = []

    mutating func record(_ sighting: Sighting, at now: Instant) {
        // The other node also connects to its seeds, the addresses that it has for joining a
        // cluster. A sighting from such a connection has no `Claim`, and must not replace a
        // sighting that has one.
        let isClaimed = recent(at: now).contains {
            $0.address == sighting.address && $0.claim != nil
        }
        guard sighting.claim != nil || !isClaimed else { return }
        sightings.removeAll { $0.sighting.address == sighting.address }
        sightings = sightings.suffix(Self.sightingsMaximum - 1) + [(sighting, now)]
    }

    package func recent(at now: Instant) -> [Sighting] {
        sightings.filter { now - $0.at < Self.memory }.map(\.sighting)
    }
}
