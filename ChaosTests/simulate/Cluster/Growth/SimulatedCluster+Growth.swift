import LogStorage
import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import NodeRoster
import Placement
import Raft

/// Follows nodes and groups that come and go, and checks the rules of these changes.
///
/// - *SuccessorsContinue*: a successor's log goes on from its parent's end.
/// - *ParentsStay*: a voter keeps its replica of a parent as long as the tree assigns it.
/// - *GoneStaysOut*: a removed node never serves again, and no other node is turned away.
/// - *NeededVoterStays*: a node's removal does not finish while a group needs its replica for a
///   majority.
/// - *ShardsStay*: a node that serves clients routes by the cluster's groups, not by those in its
///   configuration file.
/// - *WorkCompletes*: after the faults no node is leaving, each parent is retired, each group has
///   its assigned voters, and no node keeps a `leftover`.
extension SimulatedCluster {
    /// Follows the changes that the node knows of. Call it after each turn, before the checks of
    /// Raft.
    mutating func followGrowth(on node: Int) {
        guard plan.grows else { return }
        followTree(on: node)
        guard !isRestored else { return }
        for end in ends(on: node) where growth.ends[end.parent.group] == nil {
            growth.ends[end.parent.group] = end
            count(.ofSplit(of: end.parent.group))
            for successor in end.successors { raft.begin(successor.group, after: end.index) }
        }
        checkSuccessors(on: node)
        tryRevokedTokens(on: node)
        if nodes[node].startedGone { comparisons.turnsOfGoneNodes += 1 }
        if nodes[node].startedGone, nodes[node].process.readFirst({ $0.isReadyForClients }) == true
        {
            violations.append(Violation("GoneStaysOut", "n\(node + 1) is gone, and serves again"))
        }
    }

    /// The ends of split groups that the node's replicas have applied.
    mutating func ends(on node: Int) -> [GroupEnd] {
        nodes[node].process.readFirst { process in
            process.groups.compactMap { process.rules(of: $0)?.end }
        } ?? []
    }

    /// The node's membership groups that have cross-partition commands queued.
    func groupsWithQueuedCommands(on node: Int) -> [ReplicaGroupID] {
        guard nodes[node].isUp else { return [] }
        return nodes[node].process.read(at: 0) { process in
            process.groups.filter { process.queuedCommandsCount(of: $0) > 0 }
        }
    }

    /// Reads the node's coordination tree if it is the newest one. After a loss of data a lower
    /// index can be the newer one, so then only the leader's tree is read.
    private mutating func followTree(on node: Int) {
        let group = GroupNumbers.coordination
        guard let applied = nodes[node].process.readFirst({ $0.applied(of: group) }),
            isRestored ? applied != growth.index && leads(node, group) : applied > growth.index
        else { return }
        let (before, voters) = (growth.roster, growth.assignments.values.map(\.voters))
        nodes[node].process.first?.withCoordination { _, tree in
            growth.read(tree, at: applied, into: &violations)
        }
        if growth.assignments.values.map(\.voters) != voters { growth.votersChangedAt = now }
        comparisons.tables += 1
        for (id, state) in growth.roster where state != before[id] {
            switch state {
            case .active:
                if before[id] == nil, !plans[id.index].seeds.isEmpty { recordJoin(of: id) }
            case .draining: count(.nodesDrained)
            case .leaving: break
            case .gone:
                count(nodes[id.index].status == .outside ? .lostNodesRemoved : .nodesRemoved)
                if !isRestored { checkDeparture(of: id) }
            }
        }
    }

    /// Checks *NeededVoterStays* for a node that has become `gone`. That step cannot be undone,
    /// because the cluster refuses such a node's disk. The voters are taken from the replicas,
    /// because the tree may lag behind them.
    private mutating func checkDeparture(of id: NodeID) {
        tally.count("NeededVoterStays")
        for group in growth.assignments.keys {
            guard let configuration = configurations[group]?.configuration else { continue }
            let isNeeded = [configuration.voters, configuration.outgoing].contains { voters in
                let able = voters.count { isInCluster($0.node.index) && nodes[$0.node.index].isUp }
                return voters.contains { $0.node == id } && 2 * able <= voters.count
            }
            guard isNeeded else { continue }
            violations.append(
                Violation(
                    "NeededVoterStays", "\(id) is gone, and \(group) (\(configuration)) needs it"))
        }
    }

    private mutating func recordJoin(of id: NodeID) {
        tally.count("NodesJoinOrEnd")
        count(.nodesJoined)
        aim.joiner = id.index
    }

    private mutating func checkSuccessors(on node: Int) {
        var wrong: [String] = []
        var successorsCount: Int = 0
        let raft = raft
        nodes[node].forEachReplica { replica in
            guard GroupNumbers.isSuccessor(replica.group), replica.lastIndex > .zero else { return }
            successorsCount += 1
            guard
                replica.firstIndex <= raft.committedLog(of: replica.group)?.base
                    ?? replica.lastIndex
            else { return }
            wrong.append("the log of \(replica.group) begins at \(replica.firstIndex)")
        }
        comparisons.successors += successorsCount
        violations += wrong.map { Violation("SuccessorsContinue", "on n\(node + 1) \($0)") }
    }

    mutating func checkRemoval(of replica: ReplicaID, in group: ReplicaGroupID, on node: Int) {
        let member = RaftMember(node: NodeID(index: node), replica: replica)
        guard !isRestored, growth.ends[group] != nil else { return }
        tally.count("ParentsStay")
        guard growth.assignments[group]?.voters.contains(member.node) == true,
            configurations[group]?.configuration.isVoter(member) == true
        else { return }
        violations.append(
            Violation("ParentsStay", "n\(node + 1) removes \(group), which is not retired"))
    }

    /// Checks *ShardsStay*. Call it once a second.
    mutating func checkShards(on node: Int) {
        guard !plan.grows, let process = nodes[node].process.first, process.isReadyForClients else {
            return
        }
        tally.count("ShardsStay")
        guard process.partitions.shardsCount != plan.shards else { return }
        violations.append(
            Violation(
                "ShardsStay", "n\(node + 1) serves with \(process.partitions.shardsCount) shards"))
    }

    // MARK: Nodes

    /// Whether the cluster's node list has the node, or will have it soon.
    func isInCluster(_ node: Int) -> Bool {
        growth.state(of: node).map { $0 != .gone } ?? (nodes[node].status != .outside)
    }

    /// The nodes that are in the cluster now. Others have been removed, or join later.
    var members: [Int] { nodes.indices.filter(isInCluster) }

    /// Ends the node's process, and keeps the node down until `admit` is called.
    mutating func lose(_ node: Int, by end: ProcessEnd = .kill) {
        self.end(node, by: end)
        nodes[node].status = .outside
    }

    /// Starts a node that is new, was lost or was removed, on the disk that it has.
    mutating func admit(_ node: Int) {
        transcript.record(now, "n\(node + 1) is switched on")
        nodes[node].status = .down
        scheduleStart(node, after: 1)
    }

    mutating func turnedAway(_ node: Int, _ refusal: NodeRefusal) {
        transcript.record(now, "n\(node + 1) is turned away: \(refusal)")
        tally.count("GoneStaysOut")
        if growth.state(of: node) != .gone {
            violations.append(Violation("GoneStaysOut", "n\(node + 1) is not gone: \(refusal)"))
        }
        if nodes[node].startedGone { count(.oldDisksRefused) }
        nodes[node].refusal = refusal
        lose(node, by: .exit)
    }

    // MARK: The end of all changes

    /// Names a change that is not finished; nil if there is none.
    var unfinishedChange: String? {
        guard plan.grows else { return nil }
        for (id, state) in growth.roster where state != .active {
            guard state == .gone else { return "\(id) is \(state)" }
            if nodes[id.index].status != .outside { return "\(id) is gone, and runs" }
        }
        for (group, assignment) in growth.assignments {
            if !assignment.successors.isEmpty { return "\(group) is not retired" }
            if assignment.parent != nil { return "\(group) has a parent" }
            let voters = configurations[group]?.configuration.voters.map(\.node).sorted()
            if !isRestored, voters != assignment.voters {
                return "\(group) has the voters \(voters ?? []), not \(assignment.voters)"
            }
        }
        return nodes.indices.lazy.compactMap(leftover).first
    }

    /// Names a replica, a history file or a cross-partition command that the node should no longer
    /// have.
    private func leftover(on node: Int) -> String? {
        guard let process = nodes[node].process.first else { return nil }
        var needed: Set<FileName> = []
        for group in process.groups {
            guard let assignment = growth.assignments[group] else {
                return "n\(node + 1) keeps \(group)"
            }
            for name in process.runs(of: group).map(\.name) {
                guard name.group == group || name.partitions == assignment.partitions else {
                    return "n\(node + 1) has not trimmed \(name.file) for \(group)"
                }
                needed.insert(name.file)
            }
        }
        let stray = nodes[node].disk.contents.keys.first { file in
            RunName(file).map { growth.assignments[$0.group] == nil } == true
                && !needed.contains(file)
        }
        return stray.map { "n\(node + 1) keeps \($0)" }
            ?? groupsWithQueuedCommands(on: node).first.map {
                "notes of \($0) wait on n\(node + 1)"
            }
    }
}

extension CheckedCase {
    fileprivate static func ofSplit(of group: ReplicaGroupID) -> CheckedCase {
        let isRepeated: Bool = GroupNumbers.isSuccessor(group)
        guard GroupNumbers.storesMessages(group) else {
            return isRepeated ? .repeatedAccountSplits : .accountSplits
        }
        return isRepeated ? .repeatedMessageSplits : .messageSplits
    }
}
