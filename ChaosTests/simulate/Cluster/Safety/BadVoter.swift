import AdminWire
import Base
import ClusterNode
import FaultTesting
import HTTPWire
import LogStorage
import Placement
import Raft
import Settings

/// The end of a run with `badVoter`. One node's disk is full or hangs, and stays so while an
/// operator changes voters. The node still answers, so a group could take it for a sound voter.
///
/// The operator reads no answer: the cluster may refuse each order, or let it wait for the disk.
///
/// - *ChangeKeepsMajority*: the groups served with the bad disk before the orders, so they serve
///   after them.
/// - *OperatorIsTold*: if the node's removal waits although its replicas have moved, the stated
///   reason must not just be the verification of its history. The bad disk would hold that up for
///   ever, so the operator must learn of the disk.
/// - *ChangesEnd*: when the disk is well again, all accepted orders are carried out.
struct BadVoter: Caller {
    private enum Trouble: CaseIterable {
        /// The log has begun to use its spare segments, so the node takes no more messages.
        case full
        /// The disk has no space, but the log goes on in its segment until after the orders.
        case nearlyFull
        case logHangs
        case diskHangs

        var hangs: Bool { self == .logHangs || self == .diskHangs }
    }

    private enum Order: CaseIterable {
        case fewerReplicas, moreReplicas, removal, cancelledMove, demotion
    }

    /// How long the orders wait. The cluster cannot avoid a bad disk before it has noticed it.
    private static let noticeSeconds = Int64(DiskWork.log.timeoutSeconds) + 3

    var world: Simulation
    var random: SeededRandom
    private var bad = 0
    private var trouble = Trouble.full
    /// The nodes that the operator may still remove. A sound one stays for the clients.
    private var removable: [Int] = []

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 91)
        self.world = world
    }

    mutating func chooseNode() -> Int {
        let sound = cluster.members.filter { $0 != bad && world.serves($0) }
        return sound.isEmpty ? random.below(world.nodesCount) : random.choice(of: sound)
    }

    mutating func run() throws(Violation) {
        guard cluster.allowsEnding(needing: 3) else { return }
        try rest()
        let keepsake = try writeKeepsake()
        let group = cluster.growth.messageGroup(of: keepsake.messages[0].chat)
        bad = random.choice(of: assigned(group)).index
        trouble = random.choice(of: Trouble.allCases)
        let others = random.shuffled(cluster.members.filter { $0 != bad })
        removable = Array((random.chance(0.6) ? [bad] + others : others).prefix(others.count - 1))
        harmDisk()
        if trouble == .full { try fillLog(keepsake) }
        try expectService(keepsake, by: "MajorityServes")
        pass(seconds: Self.noticeSeconds)
        let applied = cluster.nodes[bad].process.first?.applied(of: group)
        if trouble == .full, applied == cluster.raft.commits[group] { trouble = .nearlyFull }
        try giveOrders()
        if trouble == .nearlyFull {
            pass(seconds: 5)
            try fillLog(keepsake, by: "ChangeKeepsMajority")
        }
        for _ in 0..<4 {
            pass(seconds: 4)
            try expectService(keepsake, by: "ChangeKeepsMajority")
        }
        try expectAdvice()
        heal(bad)
        try awaitChanges()
        try expect(keepsake)
    }

    // MARK: The disk

    private mutating func harmDisk() {
        let text = "the disk of n\(bad + 1): \(trouble)"
        cluster.recordLine(text)
        cluster.count(trouble.hangs ? .votersWithHangingDisks : .votersWithFullDisks)
        let never = cluster.now.advanced(by: 3_600 * Nanoseconds.second)
        switch trouble {
        case .full, .nearlyFull:
            cluster.nodes[bad].capacityBytes = cluster.nodes[bad].disk.usedBytes
            cluster.nodes[bad].staysFull = true
            cluster.measureDisk(bad)
        case .logHangs: cluster.nodes[bad].lanes[StorageLane.log.number].stalledUntil = never
        case .diskHangs:
            for lane in cluster.nodes[bad].lanes.indices {
                cluster.nodes[bad].lanes[lane].stalledUntil = never
            }
        }
    }

    /// Writes more than a segment of the log, if the limit on messages allows that.
    private mutating func fillLog(
        _ keepsake: Keepsake, by checker: String = "MajorityServes"
    ) throws(Violation) {
        let limits = cluster.nodes.compactMap { $0.process.first?.limits.textScalarsMaximum }
        let length = (limits + [cluster.plans[bad].settings.log.segmentBytes / 8]).min() ?? 1
        let text = Bytes(String(repeating: "x", count: length))
        for _ in 0..<10 {
            do throws(Violation) {
                _ = try call(post(text, to: keepsake.messages[0].chat), as: keepsake.person)
            } catch {
                throw stop(error, by: checker)
            }
        }
    }

    // MARK: Orders

    private mutating func giveOrders() throws(Violation) {
        let first = random.choice(of: [Order.fewerReplicas, .fewerReplicas, .removal, .demotion])
        let further = random.shuffled(Order.allCases).prefix(random.below(4))
        for order in [first] + further {
            give(order)
            cluster.count(.ordersBesideBadDisks)
            pass(nanoseconds: Int64(random.below(2_000)) * Nanoseconds.millisecond)
            if random.chance(0.25) { changeController(sparing: bad) }
            pass(nanoseconds: Int64(random.below(2_000)) * Nanoseconds.millisecond)
        }
    }

    private mutating func give(_ order: Order) {
        let group = random.choice(of: cluster.growth.servingGroups)
        let voter = random.choice(of: assigned(group))
        let node = chooseNode()
        switch order {
        case .moreReplicas: cluster.orderReplicas(random.within(2...4), at: node)
        case .removal:
            guard !removable.isEmpty else { return }
            orderRemoval(of: removable.removeFirst(), at: node)
        case .cancelledMove:
            guard let target = random.shuffled(outsiders(of: group)).first else { return }
            let move = ReplicaMove(from: voter, to: target)
            cluster.recordLine("n\(node + 1): operator orders \(move) of \(group)")
            cluster.sendAdminRequest(AdminRoutes.moveReplica(group, move), to: node)
            pass(nanoseconds: Int64(random.below(1_500)) * Nanoseconds.millisecond)
            orderCancellation(in: group, at: node)
        // With a nearly full disk, nothing is demoted. That order goes to the group's leader, which
        // cannot know of the disk while its voter still stores entries.
        case .demotion where trouble != .nearlyFull:
            let leader = cluster.nodes.indices.first { cluster.leads($0, group) } ?? node
            let change = GroupChange(.demote, voter, allowsFewerReplicas: true)
            cluster.recordLine("n\(leader + 1): operator requests \(change) for \(group)")
            cluster.sendAdminRequest(AdminRoutes.changeGroup(group, change), to: leader)
            cluster.growth.orderedLearners.append((group, voter))
        case .fewerReplicas, .demotion:
            cluster.orderReplicas(random.choice(of: [1, 2, 2]), at: node)
        }
    }

    // MARK: Checks

    private mutating func expectService(_ keepsake: Keepsake, by checker: String) throws(Violation)
    {
        cluster.tally.count(checker)
        do throws(Violation) { try expect(keepsake) } catch { throw stop(error, by: checker) }
    }

    /// Reports a call without an answer under `checker`. Other violations keep their names.
    private func stop(_ violation: Violation, by checker: String) -> Violation {
        guard violation.checker == "WorkCompletes" else { return violation }
        let groups = cluster.growth.groups.map(\.id).map { group in
            let replicas = cluster.nodes.compactMap { $0.process.first?.consensus(of: group) }
            let newest = replicas.max { ($0.term, $0.lastIndex) < ($1.term, $1.lastIndex) }
            return "\(group) has \(newest.map { "\($0.configuration)" } ?? "no replica")"
        }
        return Violation(
            checker,
            "only the disk of n\(bad + 1) is bad (\(trouble)), and"
                + " \(groups.joined(separator: "; ")); \(violation.detail)")
    }

    private mutating func expectAdvice() throws(Violation) {
        let id = NodeID(index: bad)
        guard cluster.growth.state(of: bad) == .leaving else { return }
        try wait(seconds: 30) { part in
            let votes = part.cluster.growth.groups.contains {
                $0.voters.contains(id) || part.cluster.voters(of: $0.id)?.contains(id) != false
            }
            guard !votes, part.cluster.growth.state(of: id.index) == .leaving else { return nil }
            part.cluster.tally.count("OperatorIsTold")
            let asked = part.chooseNode()
            let answer = part.attempt([(Request(AdminRoutes.progress()), asked)])[0]
            let text: String
            do throws(AdminFailure) {
                let row = try RosterStatus.decode(answer?.body ?? Bytes())[id]
                text = row?.waitsFor.joined(separator: "; ") ?? ""
            } catch {
                return Violation("AnswersAreWellFormed", "the nodes: \(error)")
            }
            // Only a missing reason, or a verification that does not mention the disk, is certain
            // to be wrong.
            let words = text.split { !$0.isLetter }
            let isEndless = words.isEmpty || words.contains("verify") && !words.contains("disk")
            return isEndless
                ? Violation("OperatorIsTold", "\(id) has a bad disk, and waits for: \(text)") : nil
        }
    }
}
