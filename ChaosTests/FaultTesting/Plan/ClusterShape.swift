public import Base

/// The nodes and groups of a user's own cluster, which replace those of a plan.
public struct ClusterShape: Sendable {
    public struct Node: Sendable {
        /// Empty if the node has none.
        public let zone: String
        /// The host's number, counted from 0. A run never uses the real name of a host.
        public let host: Int
        public let roles: [NodeRole]

        public init(zone: String, host: Int, roles: [NodeRole]) {
            (self.zone, self.host, self.roles) = (zone, host, roles)
        }
    }

    public let nodes: [Node]
    public let shardsCount: Int
    public let replicas: Int

    public init(nodes: [Node], shardsCount: Int, replicas: Int) {
        (self.nodes, self.shardsCount, self.replicas) = (nodes, shardsCount, replicas)
    }

    /// The names of the zones, sorted. All nodes without a zone share the empty name.
    public var zones: [String] { Set(nodes.map(\.zone)).sorted() }
    public var hasZones: Bool { zones != [""] }
    public var hostsCount: Int { Set(nodes.map(\.host)).count }

    /// The fewest voters that any group has.
    public var votersMinimum: Int {
        min(
            replicas, nodes.count { $0.roles.contains(.storage) },
            nodes.count { $0.roles.contains(.coordination) })
    }

    var places: [NodePlace] {
        let zones: [String] = zones
        return nodes.map { NodePlace(zone: zones.firstIndex(of: $0.zone) ?? 0, host: $0.host) }
    }
}
