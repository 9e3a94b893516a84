import Base
import ClusterNode
import FaultTesting
import LogStorage
import Placement
import Raft
import Settings

/// A group's last known commit index and the configuration that committed it.
struct CommittedConfiguration: Sendable {
    let commit: LogIndex
    let configuration: RaftConfiguration
}

/// Checks during the run.
///
/// A majority holds every committed entry durably, and replicas that have applied the same entries
/// have the same state.
///
/// Each node also runs `checkInvariants`, because the digests of states do not cover indexes and
/// counters, and a wrong one may not show in any answer for a long time.
extension SimulatedCluster {
    /// Checks the replicas that a node's turn has changed.
    mutating func observe(_ node: Int) {
        guard nodes[node].isUp else { return }
        if isFounding, nodes[node].leadsCoordination { isFounding = false }
        followGrowth(on: node)
        if isRestored, plan.returnsToCopies {
            _ = raft.observe(&nodes[node].process[0], on: node, at: now, into: &violations)
        }
        guard !isRestored else { return }
        BadDayChecks.checkInstalledSnapshots(on: node, &self)
        let clock = nodes[node].clock.monotonic(at: now)
        coordination.observe(
            &nodes[node].process[0], on: node, at: now, clock, into: &violations)
        ring.observe(&nodes[node].process[0], on: node, into: &violations)
        let isFirst = raft.observe(&nodes[node].process[0], on: node, at: now, into: &violations)
        guard isFirst else { return }
        hasNewCommits = true
        recordConfigurations(node)
    }

    /// Runs the checks that are too expensive after each turn.
    mutating func sweep() {
        freeFilledDisks()
        for node in nodes.indices {
            checkRuns(on: node)
            checkShards(on: node)
            guard let instance = nodes[node].process.first else { continue }
            instance.forEachReplica { $0.checkInvariants() }
            coordination.sweep(instance, on: node, into: &violations)
            for group in instance.groups {
                raft.record(
                    digest: instance.digest(of: group), of: group, at: instance.applied(of: group),
                    on: node, into: &violations)
            }
        }
        if hasNewCommits {
            hasNewCommits = false
            checkDurability()
        }
    }

    /// Checks at the end of a run that all groups follow the limits of the cluster's settings,
    /// whatever the configuration files say.
    mutating func checkLimits() {
        for node in nodes {
            guard let process = node.process.first else { continue }
            for group in process.groups {
                guard let rules = process.rules(of: group) else { continue }
                tally.count("SettingsAreFollowed")
                guard rules.limits != process.limits else { continue }
                violations.append(
                    Violation(
                        "SettingsAreFollowed",
                        "n\(node.index + 1) \(group) follows \(rules), not \(process.limits)"))
            }
        }
    }

    /// Checks at the end of a run that clients are told the right time, whatever one node's clock
    /// shows.
    mutating func checkClientTimes() {
        for node in nodes.indices { checkClientTime(of: node, errorMillisecondsMaximum: 1_000) }
    }

    /// Checks during the faults that the nodes that serve tell clients the right time. Slow links
    /// make the clocks of peers look late, so the check allows an error of one minute. A message's
    /// id may be ahead by that much.
    mutating func checkTimesOfServingNodes() {
        guard planClock.began != nil, !growth.hasOrderedFewReplicas else { return }
        for node in nodes.indices where nodes[node].isUp {
            let servesWithOthers = nodes[node].process.readFirst { process in
                // A sole voter serves even if it knows only its own clock, which may be wrong.
                let raft = process.consensus(of: GroupNumbers.coordination)
                return process.acceptsClients && raft?.configuration.voters.count ?? 0 > 1
            }
            guard servesWithOthers == true else { continue }
            checkClientTime(of: node, errorMillisecondsMaximum: 60_000)
        }
    }

    private mutating func checkClientTime(of node: Int, errorMillisecondsMaximum: Int64) {
        let moment = nodes[node].clock.moment(at: now)
        guard let told = nodes[node].process.readFirst({ $0.clientTime(at: moment) }) else {
            return
        }
        tally.count("TimeIsAgreed")
        let right = VirtualClock.wall(at: now).milliseconds + wallOffsetMilliseconds
        let error = told.milliseconds - right
        guard abs(error) > errorMillisecondsMaximum else { return }
        let text = "n\(node + 1) tells clients a time that is \(error) ms ahead"
        violations.append(Violation("TimeIsAgreed", text))
    }

    /// Checks that a majority holds every committed entry durably, not only in memory or in the
    /// kernel's cache.
    private mutating func checkDurability() {
        let recovered = nodes.indices.map { node in
            // A damaged disk counts as holding its former data, even after its node has reported
            // the damage: a quorum tolerates such failures.
            nodes[node].hasLostData || nodes[node].damage != nil ? nil : recoverDurableLog(of: node)
        }
        for (group, commit) in raft.commits where !growth.isRetired(group) {
            guard commit > raft.committedLog(of: group)?.base ?? .zero,
                let configuration = configurations[group]?.configuration
            else { continue }
            let sets = [configuration.voters, configuration.outgoing].filter { !$0.isEmpty }
            // Until a joint configuration is committed, entries may have been committed by one of
            // its two sets of voters alone. So a majority of either set is enough.
            let isHeld = sets.contains { voters in
                let replicas = voters.count { member in
                    guard let groups = recovered[Int(member.node.rawValue) - 1] else {
                        return true
                    }
                    return holds(groups[group] ?? RecoveredGroup(), group, commit)
                }
                return replicas > voters.count / 2
            }
            tally.count("CommittedIsDurable")
            if !isHeld {
                violations.append(
                    Violation(
                        "CommittedIsDurable",
                        "\(group) is committed to \(commit), but no majority of \(configuration)"
                            + " holds it durably"))
            }
        }
    }

    /// Records the configurations of a node that is the first to report a commit, because they say
    /// which voters must hold the committed entries.
    private mutating func recordConfigurations(_ node: Int) {
        var seen: [(ReplicaGroupID, CommittedConfiguration)] = []
        nodes[node].forEachReplica { replica in
            guard !replica.configuration.isEmpty else { return }
            seen.append(
                (
                    replica.group,
                    CommittedConfiguration(
                        commit: replica.commitIndex, configuration: replica.configuration)
                ))
        }
        for (group, members) in seen
        where members.commit > configurations[group]?.commit ?? .zero {
            configurations[group] = members
        }
    }

    func recoverDurableLog(of node: Int) -> SortedMap<ReplicaGroupID, RecoveredGroup>? {
        recoverLog(of: node, from: nodes[node].disk.durableContents)
    }

    func recoverLog(of node: Int, from files: SortedMap<FileName, Bytes>) -> SortedMap<
        ReplicaGroupID, RecoveredGroup
    >? {
        let plan = plans[node]
        let identity = LogIdentity(
            cluster: LogIdentity.hash(ofClusterName: plan.cluster), node: plan.node,
            incarnation: Incarnation(1))
        do throws(LogStorageFailure) {
            return try WriteAheadLog.recover(
                from: StoredFiles(files), identity: identity,
                settings: plan.settings.log, random: SeededRandom(seed: 0)
            ).groups
        } catch {
            return nil
        }
    }

    private func holds(
        _ recovered: RecoveredGroup, _ group: ReplicaGroupID, _ commit: LogIndex
    ) -> Bool {
        if let snapshot = recovered.snapshot, snapshot.index >= commit { return true }
        guard let entry = recovered.entries.first(where: { $0.index == commit }) else {
            return false
        }
        guard let prefix = raft.prefix(group, commit, entry.term) else { return false }
        return raft.committedLog(of: group)?.holds(prefix, at: commit) ?? false
    }

    /// Nodes that lead at least one group.
    var leaders: [Int] {
        nodes.indices.filter { node in
            var isLeader = false
            nodes[node].process.first?.forEachReplica { if $0.role == .leader { isLeader = true } }
            return isLeader
        }
    }

    /// Whether the cluster is stable: exactly the nodes that may run are running, registered and
    /// ready; all follow one ring, in which only registered nodes own arcs; all members of a group
    /// have applied the same entries and have their history files, and no node has a replica that
    /// its group does not contain.
    var hasConverged: Bool {
        var applied = SortedMap<ReplicaMember, LogIndex>()
        let registrable = nodes.filter(\.mayRun).map { NodeID(index: $0.index) }
        let epoch = nodes.first(where: \.mayRun)?.process.first?.ring.epoch
        for node in nodes where node.mayRun {
            guard node.status == .running, hasAllRuns(node.index) else { return false }
            guard let process = node.process.first, process.isRegistered,
                process.registeredNodes == registrable
            else { return false }
            guard process.isReadyForClients, process.acceptsClients,
                process.ring.epoch == epoch,
                process.ring.nodes.allSatisfy(registrable.contains)
            else { return false }
            var hasStray = false
            process.forEachReplica {
                let member = ReplicaMember(group: $0.group, member: $0.identity.member)
                applied[member] = $0.appliedIndex
                if $0.isOutside { hasStray = true }
            }
            guard !hasStray else { return false }
        }
        for group in growth.groups.map(\.id) {
            guard let configuration = configurations[group]?.configuration,
                !configuration.isJoint
            else {
                return false
            }
            let indexes = configuration.members
                .filter { nodes[Int($0.node.rawValue) - 1].status != .refused }
                .map { applied[ReplicaMember(group: group, member: $0)] }
            if indexes.contains(where: { $0 == nil || $0 != indexes[0] }) { return false }
        }
        return true
    }

    private struct ReplicaMember: Hashable, Comparable {
        let group: ReplicaGroupID
        let member: RaftMember

        static func < (left: ReplicaMember, right: ReplicaMember) -> Bool {
            (left.group, left.member) < (right.group, right.member)
        }
    }

    /// Describes the nodes' states for the report of a run that does not complete.
    var unfinished: String {
        (unfinishedChange.map { " \($0);" } ?? "")
            + nodes.map { node in
                var text = " n\(node.index + 1) \(node.status)"
                if let process = node.process.first {
                    text += process.isRegistered ? "" : " not registered"
                    text += process.isReadyForClients ? "" : " not ready"
                    text += hasAllRuns(node.index) ? "" : " lacks runs"
                    text += " \(process.registeredNodes ?? [])"
                }
                node.process.first?.forEachReplica {
                    text +=
                        " \($0.group) \($0.isOutside ? "outside" : "\($0.role)")@\($0.term)"
                        + " \($0.appliedIndex)/\($0.commitIndex)"
                        + "/\($0.lastIndex)"
                }
                return text
            }.joined(separator: ";")
    }

    mutating func sendFromClient(_ bytes: Bytes, _ endpoint: Endpoint) {
        network.send(bytes, from: endpoint, at: now, into: &events, deliveries: &deliveries)
        dispatchDeliveries()
    }
}
