import AdminWire
import Base
import Controller
import Placement
import Settings

/// Says what drains, removals, moves and splits still need: the bytes left, or the obstacle.
///
/// The sentences are for operators, and change when the work advances. They are made from `facts`:
/// this node's tables and, if they were collected, the status reports of all nodes. Numbers of
/// bytes come only from those reports.
struct ChangeProgress: Sendable {
    private let facts: GrowthFacts
    private var tables: ClusterTables { facts.tables }

    init(_ facts: GrowthFacts) { self.facts = facts }

    // MARK: Nodes

    /// A sentence for each thing that still has to move to or from the node.
    func waitsFor(_ node: NodeID) -> [String] {
        let state = facts.state(of: node)
        guard state != .gone else { return [] }
        var sentences = state == .active ? [] : duties(of: node)
        for group in facts.groups(on: node) {
            let isAssigned = tables.assignments[group]?.voters.contains(node) ?? true
            if isAssigned, state == .leaving {
                let takers = facts.nodes(.active, with: NodeRole(votingIn: group))
                sentences.append("\(group) has not begun to move: \(obstacle(in: group, takers))")
            } else if isAssigned != facts.voters(of: group).contains(node) {
                sentences += move(of: group)
            } else if state == .leaving, !facts.has(RookeryPaths.lossAccepted(of: node)) {
                sentences.append(confirmation(by: group, of: node))
            }
        }
        return state == .leaving && sentences.isEmpty ? lastCopies(on: node) : sentences
    }

    /// The sentence for a node that the group's assignment lists as a former voter. The node may
    /// still vote until the group's leader has confirmed the new voters.
    private func confirmation(by group: ReplicaGroupID, of node: NodeID) -> String {
        let head = "it may still vote in \(group)"
        guard facts.leader(of: group) == nil else {
            return "\(head): its leader has yet to confirm the voters"
        }
        return "\(head), which has no leader: start it and the group's other nodes, or give up"
            + " its replica with \"clusterctl node remove \(node.digits) --accept-loss\""
    }

    /// The sentences that say why a leaving node still keeps its history files after its replicas
    /// have moved.
    private func lastCopies(on node: NodeID) -> [String] {
        guard facts.has(RookeryPaths.hasHistory(of: node)),
            !facts.has(RookeryPaths.lossAccepted(of: node))
        else { return [] }
        // Whether some node lacks a file that it could not get from any other node.
        let isLost = tables.nodes.contains { facts.has(RookeryPaths.lostHistory(of: $0.id)) }
        guard isLost else { return facts.answers(node) ? [handover(by: node)] : [] }
        let symptoms = (facts.reports ?? []).flatMap { $0.health?.symptoms ?? [] }
        let files = symptoms.filter { $0.code == ProblemCode.historyUnreadable.rawValue }.compactMap
        { symptom in
            symptom.group.map { "\(symptom.detail) of \($0)" }
        }
        let named = files.isEmpty ? "lost history" : Set(files).sorted().joined(separator: "; ")
        return [
            "it may have the last copy of \(named): let it run until the others have that, or"
                + " use \"clusterctl node remove \(node.digits) --accept-loss\""
        ]
    }

    /// The sentence for a running node that has yet to report that its history files are deleted.
    ///
    /// A fenced node cannot report that, because it writes no `BalanceMarks`. It may stay
    /// registered all the same, and the controller then goes on waiting for it. A full disk fences
    /// a node once the log's reserve is used up. Only a node's report shows that it is fenced. The
    /// text of `change_stuck` is made without reports, so it cannot name a fence.
    private func handover(by node: NodeID) -> String {
        if facts.isDiskHanging(on: node) {
            return "its disk hangs, so it cannot delete its history files: stop the node"
        }
        if facts.isDiskFull(on: node) {
            return "its disk is full, so it may be unable to finish handing its history files over:"
                + " make room on the disk"
        }
        if facts.hasSymptom(.nodeFenced, on: node) {
            return "it is fenced, so it cannot finish handing its history files over:"
                + " see \"clusterctl problems\""
        }
        return "the leaders verify their copies of its history"
    }

    /// The sentences about the arcs of the ring and the leaderships that the node still has to give
    /// away.
    private func duties(of node: NodeID) -> [String] {
        let arcs = tables.ring.shares[node] ?? 0
        let led = tables.groups.map(\.id).filter { facts.leader(of: $0) == node }
        return (arcs > 0 ? ["\(arcs) arcs have to move to other nodes"] : [])
            + led.map { group in
                let candidates = facts.voters(of: group).filter {
                    facts.state(of: $0) == .active && facts.answers($0)
                }
                return "\(group) needs another leader"
                    + (candidates.isEmpty ? ", and no other voter is active and answers" : "")
            }
    }

    /// Why the controller has not moved a voter of the group to one of `takers` yet.
    func obstacle(in group: ReplicaGroupID, _ takers: [NodeID]) -> String {
        if let lost = lackOfQuorum(in: group) { return lost }
        let assignment = tables.assignments[group]
        if assignment?.successors.isEmpty == false || assignment?.parent != nil {
            return "a split has to end first"
        }
        let voters = assignment?.voters ?? []
        let others = takers.filter { !voters.contains($0) }
        if others.isEmpty { return "every active node that could take it has it already" }
        let answering = others.filter(facts.answers)
        if answering.isEmpty { return "\(others.names) could take it, but did not answer" }
        if answering.allSatisfy(facts.isDiskLow) { return "the disk is low on \(answering.names)" }
        let reasons = answering.compactMap { obstacle(on: $0, for: group) }
        return reasons.count == answering.count
            ? reasons.prefix(3).joined(separator: "; ") : "it waits for its turn"
    }

    private func obstacle(on node: NodeID, for group: ReplicaGroupID) -> String? {
        if facts.state(of: node) != .active {
            return "\(node) is \(facts.state(of: node).rawValue)"
        }
        if facts.isDiskLow(on: node) { return "the disk of \(node) is low" }
        if facts.isDiskHanging(on: node) { return "the disk of \(node) hangs" }
        let isAvoided = tables.assignments[group]?.avoided.contains(node) == true
        return facts.lackOfRoom(on: node, for: group)
            ?? (isAvoided ? "a move to \(node) was taken back in the last ten minutes" : nil)
    }

    // MARK: Groups

    /// What the group's move or split still needs.
    func waitsFor(_ group: ReplicaGroupID) -> [String] {
        let successors = tables.assignments[group]?.successors ?? []
        return successors.isEmpty ? move(of: group) : split(of: group, into: successors)
    }

    /// One sentence about the group's move, or none if it already has the voters that the tables
    /// assign to it.
    private func move(of group: ReplicaGroupID) -> [String] {
        let voters = facts.voters(of: group)
        guard let assigned = tables.assignments[group]?.voters, !voters.isEmpty, voters != assigned
        else { return [] }
        let coming = assigned.filter { !voters.contains($0) }
        let going = voters.filter { !assigned.contains($0) }
        let what =
            coming.isEmpty
            ? "leaves \(going.names)"
            : "moves\(going.isEmpty ? "" : " from \(going.names)") to \(coming.names)"
        let left =
            lackOfQuorum(in: group).map { [$0] } ?? coming.compactMap { lack(of: group, on: $0) }
        let why = left.isEmpty ? "its voters are changing" : left.joined(separator: "; ")
        return ["\(group) \(what): \(why)"]
    }

    private func split(of group: ReplicaGroupID, into successors: [ReplicaGroupID]) -> [String] {
        let head = "\(group) splits into \(successors.names)"
        if let lost = lackOfQuorum(in: group) { return ["\(head): \(lost)"] }
        let left = successors.flatMap { successor in
            let voters = tables.assignments[successor]?.voters ?? []
            let late = voters.compactMap { lack(of: successor, on: $0) }
            let lacks = facts.leader(of: successor) == nil ? ["it has no leader yet"] + late : late
            return lacks.isEmpty
                ? [] : ["\(head): for \(successor), \(lacks.joined(separator: "; "))"]
        }
        // To retire the parent is to delete its assignment, the last step of a split.
        return left.isEmpty ? ["\(head): the controller has to retire it"] : left
    }

    private func lackOfQuorum(in group: ReplicaGroupID) -> String? {
        facts.missingMajority(of: group).map {
            "it has no quorum without \($0.names); see \"clusterctl group recover\""
        }
    }

    /// What the node's replica lacks; nil if it has caught up, or if nothing is known.
    private func lack(of group: ReplicaGroupID, on node: NodeID) -> String? {
        guard facts.answers(node) else { return "\(node) does not answer" }
        guard facts.reports != nil else { return nil }
        let leading = facts.leading(group)
        if leading?.members.first(where: { $0.node == node })?.isInStep == true,
            facts.report(of: node)?.health?.groupsLackingHistory.contains(group) != true
        {
            return nil
        }
        if facts.isDiskLow(on: node) { return "the disk of \(node) is low" }
        let own = facts.holding(of: group, on: node)
        guard let leading else { return own == nil ? "\(node) has no replica yet" : nil }
        let whole = facts.holding(of: group, on: leading.node)?.bytes ?? 0
        let commit = facts.replica(of: group, on: node)?.commit ?? .zero
        let entries = leading.commit.rawValue - min(leading.commit, commit).rawValue
        return "\(node) lacks \(whole - min(whole, own?.bytes ?? 0)) bytes"
            + (own.map { ", \($0.missingParts) files and \(entries) entries" } ?? "")
    }
}

extension RosterStatus {
    /// The node list and the groups, as operators see them. `waitsFor` is filled only if the facts
    /// have the nodes' reports.
    init(_ facts: GrowthFacts) {
        let tables = facts.tables
        self.init(node: facts.node, isFenced: facts.isFenced, format: tables.format)
        replicas = tables.settings?.replicas.map { UInt16($0) }
        let leaders = tables.groups.map { (group: $0.id, node: facts.leader(of: $0.id)) }
        let gone = tables.roster.filter { $0.value.state == .gone }
            .map { NodeDescription($0.key, $0.value) }
        let progress = facts.reports == nil ? nil : ChangeProgress(facts)
        let shares = tables.ring.shares
        nodes = (tables.nodes + gone).sorted { $0.id < $1.id }.map { node in
            var row = RosterNode(node, state: facts.state(of: node.id))
            row.isAlive = facts.alive.contains(node.id) && facts.answers(node.id)
            row.arcs = UInt16(clamping: shares[node.id] ?? 0)
            row.replicas = facts.groups(on: node.id)
            row.leads = leaders.filter { $0.node == node.id }.map(\.group)
            row.waitsFor = progress?.waitsFor(node.id) ?? []
            return row
        }
        groups = zip(tables.groups, leaders).map { plan, leader in
            var row = RosterGroup(group: plan.id, kind: GroupStatus.Kind(plan.kind))
            (row.voters, row.assigned) = (facts.voters(of: plan.id), plan.voters)
            (row.leader, row.partitions) = (leader.node, tables.share(of: plan.id)?.partitions)
            row.parent = tables.assignments[plan.id]?.parent
            row.successors = tables.assignments[plan.id]?.successors ?? []
            row.waitsFor = progress?.waitsFor(plan.id) ?? []
            return row
        }
    }
}

extension RosterNode {
    fileprivate init(_ node: NodeDescription, state: NodeRecord.State) {
        self.init(node: node.id, state: State(state))
        (adminAddress, clientURL) = (node.adminAddress, node.clientURL)
        (peerAddress, coordinationAddress) = (node.peerAddress, node.coordinationAddress ?? "")
        (host, zone, roles) = (node.host, node.zone, node.roles)
    }
}

extension RosterNode.State {
    init(_ state: NodeRecord.State) {
        switch state {
        case .active: self = .active
        case .draining: self = .draining
        case .leaving: self = .leaving
        case .gone: self = .gone
        }
    }
}
