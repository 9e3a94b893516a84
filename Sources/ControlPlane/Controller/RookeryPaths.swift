public import Base
public import ZooKeeperWire

/// The paths of the cluster's own tables in the coordination tree. Each comment says what the znode
/// holds.
public enum RookeryPaths {
    public static let root: ZnodePath = "/rookery"
    /// Has an ephemeral child with a `NodeRegistration` for each running node.
    public static let nodes: ZnodePath = "/rookery/nodes"
    /// The node list. It has a child with a `NodeRecord` for each node, also for removed nodes.
    public static let roster: ZnodePath = "/rookery/roster"
    /// A `Ring`.
    public static let ring: ZnodePath = "/rookery/ring"
    /// Has a child with a `RingDelta` for each of the latest epochs.
    public static let deltas: ZnodePath = "/rookery/ring/deltas"
    /// A `PartitionMap` of the message groups.
    public static let partitions: ZnodePath = "/rookery/partitions"
    /// A `PartitionMap` of the membership groups; missing until `g1` has split.
    public static let accounts: ZnodePath = "/rookery/accounts"
    /// A `FormatTable`; missing in a cluster that has never written another format than the first.
    public static let format: ZnodePath = "/rookery/format"
    /// A `SettingsTable`; missing while the cluster writes the first format.
    public static let settings: ZnodePath = "/rookery/settings"
    /// When the last backup was completed; missing if none was.
    public static let backup: ZnodePath = "/rookery/backup"
    /// Empty. Its creation time is that of the first attempt at a backup.
    public static let backupAttempt: ZnodePath = "/rookery/backup-attempt"
    /// Has a child with a `GroupAssignment` for each replica group.
    public static let groups: ZnodePath = "/rookery/groups"

    public static func node(_ id: NodeID) -> ZnodePath { nodes.child(named: Bytes(id.digits)) }

    public static func record(of id: NodeID) -> ZnodePath { roster.child(named: Bytes(id.digits)) }

    public static func delta(_ epoch: RingEpoch) -> ZnodePath {
        deltas.child(named: Bytes(epoch.digits))
    }

    public static func group(_ id: ReplicaGroupID) -> ZnodePath {
        groups.child(named: Bytes(id.digits))
    }

    /// The group's present voters, as its leader has reported them.
    public static func voters(of group: ReplicaGroupID) -> ZnodePath {
        self.group(group).child(named: "voters")
    }

    /// A `GroupSize`; missing while the group is small.
    public static func size(of group: ReplicaGroupID) -> ZnodePath {
        self.group(group).child(named: "size")
    }

    /// A `GroupRecovery`; missing for a group that never lost its majority for good.
    public static func recovery(of group: ReplicaGroupID) -> ZnodePath {
        self.group(group).child(named: "recovered")
    }

    /// Exists while the group's leader reads history files that it shares with another group after
    /// a split.
    public static func sharedRuns(of group: ReplicaGroupID) -> ZnodePath {
        self.group(group).child(named: "shared-runs")
    }

    /// A `StalledMove`; missing unless the node to which a replica is moving has received nothing
    /// for a long time.
    public static func stalled(_ group: ReplicaGroupID) -> ZnodePath {
        self.group(group).child(named: "stalled")
    }

    /// A `NodeSpace`, which describes the space on the node's disk.
    public static func space(of node: NodeID) -> ZnodePath {
        record(of: node).child(named: "space")
    }

    /// Exists while the node has little space on its disk.
    public static func lowDisk(of node: NodeID) -> ZnodePath {
        record(of: node).child(named: "low-disk")
    }

    /// Exists while the node lacks history files or attachments of a group that should split.
    public static func lacksHistory(of node: NodeID) -> ZnodePath {
        record(of: node).child(named: "lacks-history")
    }

    /// Exists while the node has any history file or attachment part.
    public static func hasHistory(of node: NodeID) -> ZnodePath {
        record(of: node).child(named: "has-history")
    }

    /// Exists while the node needs a history file or an attachment part that no other node
    /// supplies.
    public static func lostHistory(of node: NodeID) -> ZnodePath {
        record(of: node).child(named: "lost-history")
    }

    /// Exists if an operator has let the node leave although it may have the last copy of some
    /// data.
    public static func lossAccepted(of node: NodeID) -> ZnodePath {
        record(of: node).child(named: "loss-accepted")
    }

    /// Parses the name of a child of `parent` as an id, such as 4 in `/rookery/nodes/4`. Nil for
    /// any other path.
    static func number<ID: Identifier>(_ path: ZnodePath, below parent: ZnodePath) -> ID? {
        guard path.parent == parent, let digits = path.name.text else { return nil }
        return ID(digits: digits)
    }
}
