import AdminWire
import Base
import NodeReplicas
import Placement
import Raft
import Replication
import Settings

// Reports of the cluster's tables for operators. A node answers at once, from what it read last.
// That may be outdated while the node is cut off, so each report says whether the node is fenced.

extension RingStatus {
    /// - Parameter withRuns: whether to list the whole ring, as runs of adjacent arcs that have the
    ///   same owner.
    init(
        _ plan: NodePlan, tables: ClusterTables, replicas: ReplicaSet, isFenced: Bool,
        withRuns: Bool
    ) {
        let shares = tables.ring.shares
        let registrations = replicas.registrations
        let ids = Set(shares.keys + tables.nodes.map(\.id) + (registrations?.keys ?? [])).sorted()
        self.init(
            node: plan.node, isFenced: isFenced, epoch: tables.ring.epoch,
            nodes: ids.map { RingNodeStatus($0, arcs: shares[$0] ?? 0, tables, registrations) },
            undecodable: tables.undecodable)
        guard withRuns else { return }
        runs = tables.ring.runs.map { run in
            RingRun(
                first: ArcID(run.arcs.lowerBound), count: UInt16(run.arcs.count), owner: run.owner)
        }
    }
}

extension RingNodeStatus {
    fileprivate init(
        _ id: NodeID, arcs: Int, _ tables: ClusterTables,
        _ registrations: SortedMap<NodeID, NodeRegistration>?
    ) {
        let planned = tables.nodes.first { $0.id == id }
        self.init(
            node: id, arcs: UInt16(clamping: arcs), host: planned?.host ?? "",
            zone: planned?.zone ?? "", url: planned?.clientURL ?? "")
        guard let registrations else { return }
        isRegistered = registrations[id] != nil
        guard let registered = registrations[id] else { return }
        weight = registered.has(.gateway) ? registered.weight : 0
        host = registered.host
        zone = registered.zone
        url = registered.clientURL
        isDraining = registered.isDraining
    }
}

extension RingOwnerStatus {
    init(
        of user: UserID, _ plan: NodePlan, tables: ClusterTables, replicas: ReplicaSet,
        isFenced: Bool
    ) {
        let arc = Ring.arc(of: user)
        let owner = tables.ring.owner(of: arc)
        let url =
            replicas.registration(of: owner)?.clientURL
            ?? tables.nodes.first { $0.id == owner }?.clientURL ?? ""
        self.init(
            user: user, arc: arc, owner: owner, url: url, epoch: tables.ring.epoch,
            node: plan.node, isFenced: isFenced)
    }
}

extension PlacementStatus {
    init<Purpose>(
        _ plan: NodePlan, tables: ClusterTables, replicas: ReplicaSet,
        router: RequestRouter<Purpose>, isFenced: Bool
    ) {
        // Prefer the partition map that the controller has written (published) to the one by which
        // this node routes, which may switch to a split's successors earlier or later.
        self.init(
            node: plan.node, isFenced: isFenced,
            partitionsEpoch: (tables.publishedPartitions ?? tables.partitions).epoch,
            groups: tables.groups.map {
                GroupPlacement($0, tables: tables, replicas: replicas, router: router)
            }, undecodable: tables.undecodable)
    }
}

extension GroupPlacement {
    fileprivate init<Purpose>(
        _ group: GroupPlan, tables: ClusterTables, replicas: ReplicaSet,
        router: RequestRouter<Purpose>
    ) {
        let votersInForce =
            if let configuration = replicas.raft(of: group.id)?.configuration,
                !configuration.isEmpty
            {
                configuration.voterNodes
            } else {
                tables.voters[group.id] ?? router.voters(of: group.id)
            }
        // Only message groups report partitions here, because clients of this route expect the
        // counts to add up to the partitions of chats.
        let share = group.kind == .messages ? tables.share(of: group.id) : nil
        self.init(
            group: group.id, kind: GroupStatus.Kind(group.kind), shard: group.shard,
            partitions: UInt64(share?.partitions.count ?? 0),
            assignment: tables.assignments[group.id].map {
                Assignment(epoch: $0.epoch, voters: $0.voters, preferred: $0.preferredLeader)
            },
            voters: votersInForce, leader: router.leader(of: group.id))
    }
}

extension UpgradeStatus {
    init(_ plan: NodePlan, tables: ClusterTables, replicas: ReplicaSet, isFenced: Bool) {
        let registrations = replicas.registrations
        self.init(
            node: plan.node, isFenced: isFenced, format: tables.format,
            nodes: tables.nodes.map(\.id).sorted().map { id in
                let found = registrations?[id]
                return Node(node: id, formats: found?.formats, version: found?.version)
            })
    }
}

extension SettingsStatus {
    init(_ plan: NodePlan, tables: ClusterTables, isFenced: Bool) {
        var table = tables.settings ?? SettingsTable(revision: 0, limits: plan.settings.limits)
        table.limits = table.limits.known(in: tables.format)
        self.init(table, node: plan.node, isFenced: isFenced)
    }
}
