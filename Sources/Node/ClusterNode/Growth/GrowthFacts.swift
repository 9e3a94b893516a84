import AdminWire
import Base
import Controller
import Coordination
import HistoryStorage
import NodeReplicas
internal import NodeRoster
import Placement
import Replication
import Settings
import ZooKeeperWire

/// The inputs for planning operators' orders that add or remove nodes, move replicas or split
/// groups, and for reporting their progress. They are one node's tables and the status reports of
/// all nodes.
struct GrowthFacts: Sendable {
    /// The node that decides.
    let node: NodeID
    let isFenced: Bool
    let tables: ClusterTables
    /// The node list: that of the tables, or what the node has learned before it can read them.
    let knownRoster: SortedMap<NodeID, NodeRecord>
    /// The nodes that are registered.
    let alive: [NodeID]
    /// The highest revision of the cluster's settings that is in force in a replica on this node.
    let latestRevision: UInt64
    /// Ascending by node. Nil if the nodes were not asked.
    var reports: [StatusReport]?
    private let tree: CoordinationMachine?
    /// The leaders to which this node sends its requests.
    private let routedLeaders: SortedMap<ReplicaGroupID, NodeID>
    /// The nodes, this one included, that report a stalled write to their log.
    private let hangingNodes: [NodeID]

    /// - Parameter reports: without them, nothing is known of replicas, and little of disks.
    init(of node: borrowing NodeInstance, reports: [StatusReport]? = nil) {
        self.node = node.plan.node
        isFenced = node.isFenced
        (tables, tree) = (node.tables, node.replicas.tree)
        knownRoster = node.roster.read { $0.known }
        alive = node.replicas.registrations?.keys ?? []
        latestRevision = node.replicas.latestRevision
        hangingNodes = node.peers.delays.table.hangingNodes
        self.reports = reports
        var leaders = SortedMap<ReplicaGroupID, NodeID>()
        for group in tables.groups { leaders[group.id] = node.router.leader(of: group.id) }
        routedLeaders = leaders
    }

    // MARK: Nodes

    /// A node without a record counts as active.
    func state(of node: NodeID) -> NodeRecord.State { tables.roster[node]?.state ?? .active }

    /// The nodes with this role whose state is one of `states`.
    func nodes(_ states: NodeRecord.State..., with role: NodeRole) -> [NodeID] {
        tables.nodes.filter { $0.roles.contains(role) && states.contains(state(of: $0.id)) }
            .map(\.id)
    }

    /// Whether the node is running. Reports are preferred, because a registration outlasts a crash
    /// for a while.
    func answers(_ node: NodeID) -> Bool {
        reports == nil ? alive.contains(node) : report(of: node) != nil
    }

    func report(of node: NodeID) -> StatusReport? { reports?.first { $0.node.node == node } }

    /// Whether the tree has this znode. Some znodes, such as that for a low disk, state a fact just
    /// by existing.
    func has(_ mark: ZnodePath) -> Bool { tree?.has(mark) == true }

    func isDiskLow(on node: NodeID) -> Bool {
        report(of: node)?.holdings?.isDiskLow ?? tree?.has(RookeryPaths.lowDisk(of: node)) ?? false
    }

    func isDiskFull(on node: NodeID) -> Bool {
        if let disk = report(of: node)?.node.disk { return disk == .full }
        return tree?.space(of: node)?.isFull == true
    }

    func isDiskHanging(on node: NodeID) -> Bool {
        guard report(of: node)?.health != nil else { return hangingNodes.contains(node) }
        return hasSymptom(.diskStalled, on: node)
    }

    /// False if the node has not reported.
    func hasSymptom(_ code: ProblemCode, on node: NodeID) -> Bool {
        report(of: node)?.health?.symptoms.contains { $0.code == code.rawValue } ?? false
    }

    /// A sentence if the node's disk has no room for a replica of the group, counting the replicas
    /// that are already on their way there. Otherwise nil.
    func lackOfRoom(on node: NodeID, for group: ReplicaGroupID) -> String? {
        guard group != GroupNumbers.coordination, let room = tree?.space(of: node)?.roomBytes else {
            return nil
        }
        let incoming = tables.assignments.filter { id, assignment in
            assignment.voters.contains(node) && tables.voters[id]?.contains(node) == false
        }.map(\.key)
        let needed = Set(incoming + [group]).reduce(0) {
            $0 + NodeSpace.bytesNeeded(for: tree?.size(of: $1))
        }
        guard needed > room else { return nil }
        return "\(node) has room for \(room >> 20) MiB and would need \((needed >> 20) + 1)"
    }

    /// The groups in which the node votes, shall vote, or may still vote.
    func groups(on node: NodeID) -> [ReplicaGroupID] {
        tables.groups.map(\.id).filter { tables.possibleVoters(of: $0).contains(node) }
    }

    // MARK: Groups

    /// The group's present voters. Empty until its leader has written them into the tables.
    func voters(of group: ReplicaGroupID) -> [NodeID] { tables.voters[group] ?? [] }

    func replica(of group: ReplicaGroupID, on node: NodeID) -> GroupStatus? {
        report(of: node)?.groups.first { $0.group == group }
    }

    /// What the node's replica of the group has on its disk, according to the node's report.
    func holding(of group: ReplicaGroupID, on node: NodeID) -> NodeHoldings.Replica? {
        report(of: node)?.holdings?.replicas.first { $0.group == group }
    }

    /// The group's status as its leader reports it. If several nodes claim to lead, the highest
    /// term counts.
    func leading(_ group: ReplicaGroupID) -> GroupStatus? {
        reports?.compactMap { $0.groups.first { $0.group == group && $0.role == .leader } }
            .max { $0.term < $1.term }
    }

    func leader(of group: ReplicaGroupID) -> NodeID? {
        reports == nil ? routedLeaders[group] : leading(group)?.node
    }

    /// The voters that do not answer, if the others are no majority.
    func missingMajority(of group: ReplicaGroupID) -> [NodeID]? {
        let written = voters(of: group)
        let voters = written.isEmpty ? tables.plan(of: group)?.voters ?? [] : written
        let silent = voters.filter { !answers($0) }
        return !silent.isEmpty && 2 * silent.count >= voters.count ? silent : nil
    }
}

extension NodeHoldings {
    /// Nil until the node has read the cluster format, and while that format is too old for it to
    /// serve clients.
    init?(of node: borrowing NodeInstance) {
        guard node.tables.isFormatServed else { return nil }
        var replicas: [Replica] = []
        for group in node.replicas.groups {
            let runBytes = node.history.runs(of: group).reduce(0) { $0 + $1.bytes }
            let ancestors = node.replicas.loggedRules(of: group)?.descent?.ancestors ?? []
            replicas.append(
                Replica(
                    group: group, bytes: UInt64(node.replicas.stateBytes(of: group) + runBytes),
                    missingParts: UInt64(node.history.missingPartsCount(of: group)),
                    ancestors: ancestors.map(\.share.group)))
        }
        self.init(isDiskLow: node.storage.level != .ample, replicas: replicas)
    }
}

extension Sequence where Element: Identifier {
    /// The ids as text for a sentence: `n1, n2`.
    var names: String { map { "\($0)" }.joined(separator: ", ") }
}
