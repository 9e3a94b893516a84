import AdminWire
import Base
import ClusterNode
import FaultTesting
import Settings

/// Injects faults into a cluster one after the other, and ends those that last.
struct Nemesis: Sendable {
    /// A fault that lasts for a time.
    enum ActiveFault: Sendable {
        case paused(node: Int)
        case heldLink
        case links
        case slowDisk(node: Int)
        case fullDisk(node: Int)
        case lostReplies(node: Int)
        case image(node: Int)
        case drift(node: Int)
        case wall(node: Int)
        case waiting(NemesisKind, node: Int)
        case promotion(ReplicaGroupID, node: Int)
        case secondProcess
        case move(ReplicaGroupID, orderedAt: Int)
    }

    /// Values for `chats.textScalarsMaximum`. Some are so low that messages are refused.
    static let textLimits = [500, 2_000, 20_000, 100_000]

    private static let memberChanges: [GroupChange.Action] = [
        .addLearner, .promote, .promote, .demote, .remove,
    ]

    let kinds: [NemesisKind]
    private let meanInterval: Int64
    /// When the next random fault is due, by the plan's clock. The first one comes at once.
    private var nextNanoseconds: Int64 = 0
    private(set) var lastRandomFault: WorldTime?
    var random: SeededRandom
    private var activeFaults: [ActiveFault] = []
    /// The offset that all wall clocks share.
    var weekOffset: Int64 = 0
    var nodesLosingReplies: [Int] = []
    /// The node whose clock `oneClockAhead` moves.
    var wrongClockNode: Int?
    var ownSettings: OwnSettings
    /// All faults so far, for the report. A random fault is recorded as a step without keys.
    var faults: [(at: WorldTime, step: PlanStep)] = []
    /// The step of the plan that is being taken.
    var step: PlanStep?

    init(plan: FaultPlan, random: SeededRandom) {
        self.random = random
        ownSettings = OwnSettings(plan: plan)
        wrongClockNode = plan.wrongClockMinutes != 0 ? 0 : nil
        meanInterval = plan.faultIntervalMilliseconds * Nanoseconds.millisecond
        var kinds = plan.nemeses ?? (plan.steps.isEmpty ? NemesisKind.ordinary : [])
        kinds.removeAll(where: NemesisKind.endings.contains)
        if plan.isSwarm, kinds.count > 1 {
            kinds = Array(self.random.shuffled(kinds).prefix((kinds.count + 1) / 2))
        }
        self.kinds = kinds
    }

    /// In one seed of four, random faults also strike while the cluster is founded.
    mutating func scheduleFoundingFaults(_ cluster: inout SimulatedCluster) {
        guard !kinds.isEmpty, random.chance(0.25) else { return }
        cluster.planClock.allowFoundingFaults()
        nextNanoseconds = random.within(1...Nanoseconds.second)
        scheduleFaults(in: 0..<PlanClock.foundingFaultsLength, &cluster)
        nextNanoseconds = 0
    }

    /// Schedules the random faults of one burst.
    ///
    /// - Parameter burst: the range of the plan's clock, in nanoseconds, that begins now.
    mutating func scheduleFaults(in burst: Range<Int64>, _ cluster: inout SimulatedCluster) {
        while !kinds.isEmpty, nextNanoseconds < burst.upperBound {
            let time: WorldTime = cluster.now.advanced(by: nextNanoseconds - burst.lowerBound)
            cluster.events.schedule(.nemesis, at: time)
            nextNanoseconds += 1 + random.delay(around: meanInterval)
        }
    }

    /// Injects a random fault and returns its kind; nil if no fault may begin now.
    mutating func injectFault(_ cluster: inout SimulatedCluster) -> NemesisKind? {
        guard cluster.quietUntil <= cluster.now else { return nil }
        let kind = random.choice(of: kinds)
        faults.append((cluster.now, PlanStep(kind, atMilliseconds: 0)))
        lastRandomFault = cluster.now
        if cluster.planClock.began == nil { cluster.count(.faultsInFounding) }
        cluster.raft.electionRate.faultBegan(at: cluster.now)
        cluster.transcript.record(cluster.now, "nemesis: \(kind.rawValue)")
        cluster.transcript.mix(0x4E4D, UInt64(kinds.firstIndex(of: kind) ?? 0))
        inject(kind, on: random.below(cluster.nodes.count), &cluster)
        return kind
    }

    mutating func inject(
        _ kind: NemesisKind, on node: Int, _ cluster: inout SimulatedCluster
    ) {
        if kind != .slowReader { cluster.coordination.harms.recordNemesis(at: cluster.now) }
        switch kind {
        case .killOne: cluster.end(node, by: .kill)
        case .killLeader: cluster.end(someLeader(cluster) ?? node, by: .kill)
        case .killSeveral: killSeveral(&cluster)
        case .killAll: for victim in cluster.nodes.indices { cluster.end(victim, by: .kill) }
        case .powerOffOne: cutPower(of: node, &cluster)
        case .powerOffAll: cutPower(of: nil, &cluster)
        case .killMidWrite where !cluster.nodes[node].isUp: break
        case .killMidWrite:
            cluster.nodes[node].killAfterDirectives = earlierCalls ?? random.below(6)
        case .killVoter: killNextVoter(&cluster)
        case .killInRecovery: killInRecovery(node, &cluster)
        case .crashTwice: cluster.triggeredFaults.append(.snapshotRecord)
        case .secondProcess: startSecondProcess(&cluster)
        case .backUp: cluster.nodes[node].backup = cluster.nodes[node].disk
        case .gracefulRestart: cluster.notify(node, .shutdownRequested)
        case .stayAway: stayAway([node], &cluster)
        case .loseQuorum, .logInWithoutQuorum: loseQuorum(&cluster)
        case .pause: pause(node, &cluster)
        case .suspend: suspend(someLeader(cluster) ?? node, &cluster)
        case .damage: damage(node, &cluster)
        case .harmRun: cluster.harmRun(on: node, as: step?.value, random: &random)
        case .wipe: if cluster.canLoseDisk(node) { cluster.wipe(node) }
        case .rollBack: rollBackLater(node, &cluster)
        case .changeMembers: requestChange(random.choice(of: Self.memberChanges), &cluster)
        case .transferLeader: requestChange(.transfer, &cluster)
        case .partition, .isolate, .laggingLink, .isolateLeader, .isolateNextLeader,
            .refusingPartition, .oneWay, .holdLink, .partialPartition, .noise, .slowLinks,
            .breakConnections, .stallConnections, .loseReplies:
            harmLinks(by: kind, around: node, &cluster)
        case .clockDrift: drift(node, &cluster)
        case .wallJump: jump(node, &cluster)
        case .weekPasses: passWeek(&cluster)
        case .clocksAhead: moveClocksAhead(&cluster)
        case .oneClockAhead: moveOneClockAhead(&cluster)
        case .overload: orderOverload(at: nil, &cluster)
        case .setLimit: setLimit(node, &cluster)
        case .otherLimits: restartWithOtherLimits(node, &cluster)
        case .otherTimeouts: restartWithOwnSettings(node, by: kind, &cluster)
        case .otherShards: cluster.startWithOtherShards(node)
        case .otherSettings: restartWithOwnSettings(node, by: kind, &cluster)
        case .diskStall: stallDisk(node, &cluster)
        case .logStall: stallLog(node, &cluster)
        case .slowDisk: slowDisk(node, &cluster)
        case .slowDiskReads: slowDiskReads(on: node, &cluster)
        case .failSync: failSync(node, &cluster)
        case .diskFull: fillDisk(node, &cluster)
        case .slowReader: cluster.slowReaders.insert(random.below(cluster.plan.coordinationClients))
        case .readsHang, .filesHang, .logHangs, .filesRefused, .linksStick, .largeFramesLost,
            .fallBehind:
            beginBadDay(kind, on: someLeader(cluster) ?? node, &cluster)
        case .loseDomain: loseDomain(around: node, &cluster)
        case .smallDisk: shrinkDisk(node, &cluster)
        case .setReplicas: setReplicas(node, &cluster)
        case .cancelMove: moveAndCancel(node, &cluster)
        case .addresses: changeAddresses(of: node, &cluster)
        // These lose data, so `Simulation` injects them only at the end of a run.
        case .otherLife, .wipeGroup: break
        case .blockedLog, .flap, .narrowLinks, .flippedByte, .readStall, .readError, .lyingSync,
            .badClients, .addNode, .removeNode, .upgrade, .downgrade, .finishUpgrade,
            .backup, .restore, .recover, .erase, .rotateSecrets, .renewCertificate, .command,
            .joinNodes, .splitGroups, .splitAccounts, .dismissNodes:
            unreachable("the simulator refuses plans with \(kind)")
        }
    }

    private mutating func harmLinks(
        by kind: NemesisKind, around node: Int, _ cluster: inout SimulatedCluster
    ) {
        switch kind {
        case .partition: partition(&cluster)
        case .isolate: isolate(node, &cluster)
        case .laggingLink: lagLink(node, &cluster)
        case .isolateLeader: isolate(someLeader(cluster) ?? node, &cluster)
        case .isolateNextLeader: cluster.triggeredFaults.append(.newLeader)
        case .refusingPartition: refuseConnections(of: someLeader(cluster) ?? node, &cluster)
        case .oneWay: cutOneWay(node, &cluster)
        case .holdLink: holdLink(&cluster)
        case .partialPartition: cut(node, random.below(cluster.nodes.count), &cluster)
        case .noise: makeNoise(&cluster)
        case .slowLinks: slowLinks(node, &cluster)
        case .breakConnections: disturbStreams(&cluster, breaks: true)
        case .stallConnections: disturbStreams(&cluster, breaks: false)
        case .loseReplies: loseReplies(to: node, &cluster)
        default: unreachable("\(kind) harms no link")
        }
    }

    /// Isolates a new leader for which `isolateNextLeader` has waited.
    mutating func isolateNewLeader(_ cluster: inout SimulatedCluster) {
        guard let node = cluster.leaderToIsolate else { return }
        cluster.leaderToIsolate = nil
        cluster.transcript.record(cluster.now, "n\(node + 1) is cut off")
        isolate(node, &cluster)
    }

    /// Ends a lasting fault.
    mutating func endFault(_ index: Int, _ cluster: inout SimulatedCluster) {
        switch activeFaults[index] {
        case .paused(let node): cluster.resume(node)
        case .waiting(let kind, let node): stopWaiting(of: kind, on: node, &cluster)
        case .promotion(let group, let node): cluster.request(.promote, of: node, in: group)
        case .heldLink: cluster.recordLine("the held link delivers")
        case .links: clearLinks(&cluster)
        case .secondProcess: cluster.endSecondProcess()
        case .lostReplies(let node): resetConnections(of: node, &cluster)
        case .move(let group, let node):
            cluster.transcript.record(cluster.now, "n\(node + 1): operator cancels \(group)")
            cluster.sendAdminRequest(AdminRoutes.cancelMove(group), to: node)
        case .slowDisk(let node):
            cluster.nodes[node].syncMean = cluster.syncMean
        case .fullDisk(let node):
            (cluster.nodes[node].capacityBytes, cluster.nodes[node].capacityFiles) = (nil, nil)
            cluster.measureDisk(node)
        case .image(let node):
            guard cluster.canPutBackImage(of: node) else { return }
            clearLinks(&cluster)
            cluster.putBackImage(of: node)
        case .drift(let node):
            cluster.nodes[node].clock.setDrift(partsPerMillion: 0, at: cluster.now)
        case .wall(let node):
            cluster.nodes[node].clock.setWall(offsetMilliseconds: wallOffset(of: node, cluster))
        }
    }

    /// Ends all faults, and starts the stopped ones among the first `nodesCount` nodes.
    mutating func heal(nodesCount: Int, _ cluster: inout SimulatedCluster) {
        cluster.transcript.record(cluster.now, "all faults end")
        clearLinks(&cluster)
        cluster.badDay = nil
        cluster.triggeredFaults = []
        for node in nodesLosingReplies { resetConnections(of: node, &cluster) }
        for node in cluster.nodes.indices {
            cluster.nodes[node].awayUntil = cluster.now
            cluster.nodes[node].killAfterDirectives = nil
            cluster.nodes[node].failsNextSync = false
            cluster.nodes[node].logStalledUntil = cluster.now
            (cluster.nodes[node].capacityBytes, cluster.nodes[node].capacityFiles) = (nil, nil)
            cluster.nodes[node].syncMean = cluster.syncMean
            cluster.nodes[node].clock.setDrift(partsPerMillion: 0, at: cluster.now)
            cluster.nodes[node].clock.setWall(offsetMilliseconds: wallOffset(of: node, cluster))
            for lane in cluster.nodes[node].lanes.indices {
                cluster.nodes[node].lanes[lane].stalledUntil = cluster.now
            }
            cluster.resume(node)
            if node < nodesCount, cluster.nodes[node].status == .down {
                cluster.scheduleStart(node, after: 1)
            }
        }
    }

    /// The offset of the node's wall clock without a fault.
    private func wallOffset(of node: Int, _ cluster: SimulatedCluster) -> Int64 {
        weekOffset + (node == 0 ? cluster.plan.wrongClockMinutes * 60_000 : 0)
    }

    /// Schedules the end of a fault, and returns its time. A step's `seconds` replace the range.
    @discardableResult
    mutating func endLater(
        _ fault: ActiveFault, milliseconds: ClosedRange<Int64>, _ cluster: inout SimulatedCluster
    ) -> WorldTime {
        activeFaults.append(fault)
        let usual = random.within(milliseconds) * Nanoseconds.millisecond
        let span = stepLength ?? usual / 100 * cluster.plan.faultLengthPercent
        cluster.events.schedule(
            .faultEnds(activeFaults.count - 1), at: cluster.now.advanced(by: span))
        return cluster.now.advanced(by: span)
    }

    // MARK: Processes

    /// How many disk calls succeed before the fault: the step's `value` counts them from 1.
    private var earlierCalls: Int? { step?.value.map { Int($0) - 1 } }

    private func failSync(_ node: Int, _ cluster: inout SimulatedCluster) {
        cluster.nodes[node].failsNextSync = true
        cluster.nodes[node].syncsBeforeFailure = earlierCalls ?? 0
    }

    /// Cuts the power. A cut at a random moment seldom meets a write, so half of the cuts wait for
    /// a write to the log.
    ///
    /// - Parameter node: nil for all nodes.
    private mutating func cutPower(of node: Int?, _ cluster: inout SimulatedCluster) {
        guard !random.chance(0.5) else {
            return cluster.triggeredFaults.append(.logWrite(cutsAll: node == nil))
        }
        for victim in cluster.nodes.indices where node == nil || victim == node {
            cluster.end(victim, by: .powerLoss)
        }
    }

    private mutating func killNextVoter(_ cluster: inout SimulatedCluster) {
        cluster.triggeredFaults.append(.voter(random.chance(0.5) ? .kill : .powerLoss))
    }

    private mutating func killInRecovery(_ node: Int, _ cluster: inout SimulatedCluster) {
        cluster.end(node, by: random.chance(0.5) ? .kill : .powerLoss)
        cluster.nodes[node].killAfterDirectives = random.below(8)
        guard let stepLength else { return }
        cluster.nodes[node].startsFailUntil = min(
            cluster.earliestEndOfFaults, cluster.now.advanced(by: stepLength))
    }

    private mutating func pause(_ node: Int, _ cluster: inout SimulatedCluster) {
        cluster.pause(node)
        endLater(.paused(node: node), milliseconds: 300...4_000, &cluster)
    }

    private mutating func rollBackLater(_ node: Int, _ cluster: inout SimulatedCluster) {
        cluster.takeImage(node)
        endLater(.image(node: node), milliseconds: 500...10_000, &cluster)
    }

    private mutating func killSeveral(_ cluster: inout SimulatedCluster) {
        let count = random.within(2...max(2, cluster.nodes.count))
        for victim in random.shuffled(Array(cluster.nodes.indices)).prefix(count) {
            cluster.end(victim, by: .kill)
        }
    }

    /// Keeps the nodes down for 10 to 25 s, unless another node is down already. Other nodes take
    /// over their replicas meanwhile, if the plan's `replicaGraceSeconds` is short enough.
    private mutating func stayAway(_ nodes: [Int], _ cluster: inout SimulatedCluster) {
        guard cluster.nodes.allSatisfy({ $0.awayUntil <= cluster.now && $0.isUp }) else { return }
        let seconds = random.within(10...25 as ClosedRange<Int64>)
        for node in nodes {
            cluster.nodes[node].awayUntil = cluster.now.advanced(by: seconds * Nanoseconds.second)
            cluster.end(node, by: .kill)
        }
    }

    private mutating func loseQuorum(_ cluster: inout SimulatedCluster) {
        let groups = cluster.growth.groups
        for group in random.shuffled(groups) where group.kind == .messages {
            let victims = random.shuffled(group.voters).prefix(2)
            let sparesOthers = groups.allSatisfy {
                $0.kind == .messages || !victims.allSatisfy($0.voters.contains)
            }
            if sparesOthers { return stayAway(victims.map { Int($0.rawValue) - 1 }, &cluster) }
        }
    }

    private mutating func startSecondProcess(_ cluster: inout SimulatedCluster) {
        guard cluster.canStartSecondProcess else { return }
        // Nodes dial only peers with higher ids, so a copy of the last node would meet nobody.
        let node = random.below(cluster.nodes.count - 1)
        cluster.startSecondProcess(
            of: node, on: random.chance(0.8) ? cluster.nodes[node].disk : VirtualDisk())
        let other = random.below(cluster.nodes.count)
        if other != node { cluster.end(other, by: .kill) }
        cluster.quietUntil = cluster.now.advanced(by: 7 * Nanoseconds.second)
        endLater(.secondProcess, milliseconds: 7_000...7_000, &cluster)
    }

    private mutating func someLeader(_ cluster: SimulatedCluster) -> Int? {
        guard step?.on == nil else { return nil }
        let leaders = cluster.leaders
        return leaders.isEmpty ? nil : random.choice(of: leaders)
    }

    /// Damages the disk of `node`, but only if a quorum of intact disks remains.
    private mutating func damage(_ node: Int, _ cluster: inout SimulatedCluster) {
        guard cluster.nodes.count >= 3, cluster.canLoseDisk(node) else {
            return
        }
        cluster.end(node, by: .kill)
        guard cluster.nodes[node].status == .down else { return }
        // No voters may change until the node has started, and the others know of the damage.
        cluster.noChangesBefore = cluster.now.advanced(by: 8 * Nanoseconds.second)
        let named: DiskDamage? = step?.value.map { $0 == 0 ? .flippedBit : .zeroedSector }
        let kind = named ?? random.choice(of: DiskDamage.allCases)
        let place = cluster.nodes[node].disk.damage(
            kind, lastFileStartingWith: "wal-", sparing: 2, random: &random)
        cluster.nodes[node].damage = place
        if let place {
            cluster.transcript.record(
                cluster.now, "n\(node + 1): \(kind) in \(place.file) at \(place.offset)")
        }
    }
}
