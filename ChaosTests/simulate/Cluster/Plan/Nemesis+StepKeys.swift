import AdminWire
import Base
import FaultTesting
import Settings

/// Steps whose keys fix what a random fault of their kind would draw: the two ends of a link, the
/// strength of the fault, or a group. The keys mean the same as in `chaos`.
extension Nemesis {
    /// These faults wait for a trigger, and a step's `seconds` limit the wait.
    private static let waitingKinds: [NemesisKind] = [
        .killMidWrite, .failSync, .killVoter, .isolateNextLeader,
    ]

    /// These faults choose their own links, unless a step has keys that name the links.
    private static let linkKinds: [NemesisKind] = [
        .linksStick, .largeFramesLost, .noise, .breakConnections, .stallConnections,
    ]

    /// Injects the step's fault as its keys demand.
    ///
    /// - Returns: false if the keys need no special handling. The caller then injects the fault on
    ///   each of the step's nodes, as it would a random one.
    mutating func follow(
        _ step: PlanStep, on victims: [Int], to others: [Int]?, _ cluster: inout SimulatedCluster
    ) -> Bool {
        let (kind, hasKeys): (NemesisKind, Bool) = (step.kind, !step.keys.isEmpty)
        let all: [Int] = Array(cluster.nodes.indices)
        if Self.linkKinds.contains(kind) && hasKeys
            || [.oneWay, .slowLinks].contains(kind) && (others != nil || step.value != nil)
        {
            let near: [Int] = kind == .noise && step.on == nil ? all : victims
            harmLinks(as: step, between: near, and: others ?? all, &cluster)
        } else if kind == .laggingLink, let others {
            for node in victims { lagLink(node, to: others.first { $0 != node }, &cluster) }
        } else if kind == .clocksAhead, step.on != nil {
            moveClocksAhead(of: victims, &cluster)
        } else if kind == .addresses, step.value != nil || step.milliseconds != nil {
            move(step.on == nil ? all : victims, as: step, &cluster)
        } else if [.transferLeader, .changeMembers].contains(kind), hasKeys {
            changeGroup(as: step, node: others?.first, &cluster)
        } else {
            return false
        }
        cluster.coordination.harms.recordNemesis(at: cluster.now)
        return true
    }

    // MARK: Links

    private mutating func harmLinks(
        as step: PlanStep, between near: [Int], and far: [Int], _ cluster: inout SimulatedCluster
    ) {
        func change(_ body: (inout LinkCondition) -> Void, directions: Int64? = nil) {
            changeLinks(&cluster) { from, to, link in
                let isOutgoing: Bool = near.contains(from) && far.contains(to) && directions != 1
                let isIncoming: Bool = near.contains(to) && far.contains(from) && directions != 0
                if isOutgoing || isIncoming { body(&link) }
            }
        }
        if step.kind == .oneWay {
            change({ $0.isBlocked = true }, directions: step.value ?? random.within(0...1))
        } else if step.kind == .slowLinks {
            let half: Int64 = (step.value ?? random.within(5...100)) * Nanoseconds.millisecond / 2
            change { ($0.delayMinimum, $0.delayMean) = (half, half) }
        } else if step.kind == .noise {
            let loss: Double = Double(step.value ?? random.within(1...15)) / 100
            change { ($0.loss, $0.reordering) = (loss, 2 * loss) }
        } else if step.kind == .largeFramesLost {
            change { $0.frameBytesMaximum = step.value.map(Int.init) ?? Self.smallFrameBytes }
        } else {
            harmConnections(as: step, between: near, and: far, &cluster)
        }
    }

    private mutating func harmConnections(
        as step: PlanStep, between near: [Int], and far: [Int], _ cluster: inout SimulatedCluster
    ) {
        let open: [Int] = cluster.network.peerConnections(between: near, and: far)
        let percent: Int64 = step.kind == .linksStick ? 100 : step.value ?? random.within(25...100)
        let usual: ClosedRange<Int64> = step.kind == .linksStick ? 8_000...12_000 : 200...2_000
        let end: WorldTime = cluster.now.advanced(
            by: stepLength ?? random.within(usual) * Nanoseconds.millisecond)
        for number in random.shuffled(open).prefix((open.count * Int(percent) + 99) / 100) {
            if step.kind == .breakConnections {
                cluster.breakConnection(number)
            } else if step.kind == .stallConnections {
                cluster.network.stall(number, until: end)
            } else {
                cluster.network.connections[number].dialler.isStuck = true
                cluster.network.connections[number].acceptor.isStuck = true
            }
        }
        // Such a fault changes no `LinkCondition`, so `recordHarms` would not find it.
        for node in cluster.nodes.indices {
            cluster.coordination.harms.recordHarm(to: node, at: end)
        }
    }

    // MARK: Operators

    private mutating func move(
        _ movers: [Int], as step: PlanStep, _ cluster: inout SimulatedCluster
    ) {
        for node in movers {
            cluster.nodes[node].awayUntil = cluster.now.advanced(by: stepLength ?? 0)
        }
        guard step.value == 1 else { return changeAddresses(of: movers[0], with: movers, &cluster) }
        // The nodes take each other's addresses, so the addresses of the seeds' host name do not
        // change.
        let seeds: [String] = cluster.addresses.seeds
        let old: [String] = movers.map { cluster.plans[$0].own.peerAddress }
        for (node, address) in zip(movers, old.suffix(1) + old.dropLast()) {
            var moved = cluster.plans[node].own
            moved.peerAddress = address
            cluster.relocate(moved)
        }
        cluster.addresses.seeds = seeds
    }

    private mutating func changeGroup(
        as step: PlanStep, node named: Int?, _ cluster: inout SimulatedCluster
    ) {
        let group: ReplicaGroupID = step.on?.group ?? random.choice(of: cluster.growth.groups).id
        let voters: [Int] = cluster.voters(of: group)?.map(\.index) ?? []
        let order: [Int] = random.shuffled(Array(cluster.nodes.indices))
        if step.kind == .transferLeader {
            let follower: Int? = order.first { voters.contains($0) && !cluster.leads($0, group) }
            return cluster.request(.transfer, of: named ?? follower ?? order[0], in: group)
        }
        let node: Int = named ?? order[0]
        let value: Int64 = step.value ?? random.within(0...2)
        if value == 0 { return cluster.request(.remove, of: node, in: group) }
        let isDemoted: Bool = value == 1 && voters.contains(node)
        cluster.request(isDemoted ? .demote : .addLearner, of: node, in: group)
        // The promotion comes later, because only a learner that has caught up can become a voter.
        if value == 2 {
            endLater(.promotion(group, node: node), milliseconds: 1_000...1_000, &cluster)
        }
    }

    // MARK: Faults that wait

    mutating func limitWaiting(
        of kind: NemesisKind, on victims: [Int], _ cluster: inout SimulatedCluster
    ) {
        guard stepLength != nil, Self.waitingKinds.contains(kind) else { return }
        for node in victims { endLater(.waiting(kind, node: node), milliseconds: 0...0, &cluster) }
    }

    func stopWaiting(of kind: NemesisKind, on node: Int, _ cluster: inout SimulatedCluster) {
        if kind == .killMidWrite { cluster.nodes[node].killAfterDirectives = nil }
        if kind == .failSync { cluster.nodes[node].failsNextSync = false }
        cluster.triggeredFaults.removeAll {
            switch $0 {
            case .voter: kind == .killVoter
            case .newLeader: kind == .isolateNextLeader
            case .snapshotRecord, .logWrite: false
            }
        }
    }
}

extension VirtualNetwork {
    /// The open connections that have one end in each set of nodes, oldest first.
    fileprivate func peerConnections(between near: [Int], and far: [Int]) -> [Int] {
        openConnections().filter { number in
            guard connections[number].isBetweenNodes,
                case .node(let one) = connections[number].dialler.endpoint.place,
                case .node(let other) = connections[number].acceptor.endpoint.place
            else { return false }
            return near.contains(one) && far.contains(other)
                || near.contains(other) && far.contains(one)
        }
    }
}
