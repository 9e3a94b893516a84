import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Raft
import Settings
import LogStorage

/// Operators' requests through the admin port, during all other faults.
extension Nemesis {
    mutating func requestChange(_ action: GroupChange.Action, _ cluster: inout SimulatedCluster) {
        guard cluster.allows(action) else { return }
        let group = random.choice(of: cluster.growth.groups).id
        cluster.request(action, of: random.below(cluster.nodes.count), in: group)
    }
}

extension SimulatedCluster {
    /// Whether the order may be given now. Voters must not change just after a node has lost its
    /// data, because the other nodes may not know of the loss yet.
    fileprivate func allows(_ action: GroupChange.Action) -> Bool {
        now >= noChangesBefore || action == .transfer
    }

    mutating func request(_ action: GroupChange.Action, of node: Int, in group: ReplicaGroupID) {
        guard allows(action) else { return }
        let leader = nodes.indices.first { leads($0, group) } ?? node
        let change = GroupChange(action, plans[node].node)
        transcript.record(now, "n\(leader + 1): operator requests \(change) for \(group)")
        sendAdminRequest(AdminRoutes.changeGroup(group, change), to: leader)
        if [.addLearner, .demote].contains(action), group != GroupNumbers.coordination {
            growth.orderedLearners.append((group, change.node))
        }
    }

    /// Removes the learners that the nemesis has asked for. Any learner that remains afterwards was
    /// left behind by a move.
    mutating func removeOrderedLearners() {
        for (group, node) in growth.orderedLearners
        where growth.assignments[group]?.voters.contains(node) == false {
            let learners: [RaftMember] = configurations[group]?.configuration.learners ?? []
            if learners.contains(where: { $0.node == node }) {
                request(.remove, of: node.index, in: group)
            }
        }
    }
}

extension Nemesis {
    mutating func restartWithOtherLimits(_ node: Int, _ cluster: inout SimulatedCluster) {
        cluster.plans[node].settings.limits.textScalarsMaximum = random.choice(of: Self.textLimits)
        cluster.plans[node].settings.limitsInFile = ["chats.textScalarsMaximum"]
        cluster.notify(node, .shutdownRequested)
    }

    /// Restarts the node with settings of its own. A node that is down gets them at its next start.
    mutating func restartWithOwnSettings(
        _ node: Int, by kind: NemesisKind, _ cluster: inout SimulatedCluster
    ) {
        let id: NodeID = cluster.plans[node].node
        let values: String = ownSettings.change(id, by: kind, &random)
        ClusterBlueprint.apply(ownSettings[id], to: &cluster.plans[node].settings)
        cluster.coordination.expiries.allow(tick: cluster.plans[node].settings.coordination.tick)
        cluster.recordLine("n\(node + 1) gets \(values)")
        cluster.notify(node, .shutdownRequested)
    }

    mutating func setLimit(_ node: Int, _ cluster: inout SimulatedCluster) {
        let value = step?.value.map(Int.init) ?? random.choice(of: Self.textLimits)
        let setting = SettingsStatus.Setting(
            key: "chats.textScalarsMaximum", value: Int64(value))
        cluster.transcript.record(
            cluster.now, "n\(node + 1): operator sets \(setting.key) to \(value)")
        cluster.sendAdminRequest(AdminRoutes.changeSetting(setting), to: node)
    }
}

extension SimulatedCluster {
    /// Restarts the node with a wrong number of shards in its configuration. It does so only if the
    /// node's log already has the right number, which the node must then follow.
    mutating func startWithOtherShards(_ node: Int) {
        guard nodes[node].isUp, nodes[node].damage == nil, nodes[node].rightPlan == nil,
            let log = recoverDurableLog(of: node)?[GroupNumbers.coordination],
            log.snapshot != nil || log.entries.contains(where: { $0.kind == .rules }),
            nodes[node].process.first?.rules(of: GroupNumbers.coordination) != nil
        else { return }
        nodes[node].rightPlan = plans[node]
        var other = plan
        other.shards += 1
        plans[node].partitions = .balanced(shardsCount: other.shards)
        plans[node].groups = ClusterBlueprint.groups(other, plans[node].nodes)
        end(node, by: .kill)
    }

    /// Gives the node's configuration the right number of shards again. Returns false if the number
    /// was right already.
    mutating func correctPlan(of node: Int) -> Bool {
        guard let right = nodes[node].rightPlan else { return false }
        plans[node] = right
        nodes[node].rightPlan = nil
        return true
    }

    func leads(_ node: Int, _ group: ReplicaGroupID) -> Bool {
        var isLeader = false
        nodes[node].process.first?.forEachReplica {
            if $0.group == group, $0.role == .leader { isLeader = true }
        }
        return isLeader
    }

    /// Replaces the disk with an empty one.
    mutating func wipe(_ node: Int) {
        end(node, by: .kill)
        guard nodes[node].status == .down else { return }
        transcript.record(now, "n\(node + 1) has an empty disk")
        transcript.mix(0x317E, UInt64(node))
        // A node with an empty disk has no log that could correct a wrong number of shards.
        _ = correctPlan(of: node)
        nodes[node].disk = VirtualDisk()
        nodes[node].damage = nil
        nodes[node].isRolledBack = true
        recordLostData(node)
    }

    /// Records that `node` has lost all or some of its disk's data.
    mutating func recordLostData(_ node: Int) {
        nodes[node].hasLostData = true
        raft.forget(node: node)
        noChangesBefore = max(noChangesBefore, now.advanced(by: 4 * Nanoseconds.second))
    }

    /// Whether every group can recover without `node`'s disk: no other node has lost data or a
    /// history file, and the other voters form a quorum. So recovery is always possible, and the
    /// run may require it.
    func canLoseDisk(_ node: Int) -> Bool {
        guard nodes.count >= 3, !growth.hasOrderedFewReplicas, growth.replicas ?? 3 >= 3,
            nodes.allSatisfy({
                $0.index == node || !isInCluster($0.index)
                    || $0.isUp && $0.damage == nil && !$0.hasLostData
            }), runs.victim.map({ $0 == node || hasAllRuns($0) }) ?? true
        else { return false }
        let own = plans[node].node
        // A group without a commit is still bootstrapping and cannot replace an initial voter.
        let commits = raft.commits
        var isEnough = growth.groups.allSatisfy {
            commits[$0.id] ?? .zero > raft.committedLog(of: $0.id)?.base ?? .zero
        }
        for other in nodes where isInCluster(other.index) {
            other.process.first?.forEachReplica { replica in
                let configuration = replica.configuration
                for voters in [configuration.voters, configuration.outgoing] {
                    let others = voters.count { $0.node != own }
                    if !voters.isEmpty, others <= voters.count / 2 { isEnough = false }
                }
            }
        }
        return isEnough
    }
}
