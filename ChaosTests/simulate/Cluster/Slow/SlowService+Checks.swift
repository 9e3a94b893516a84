import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Placement
import Settings

/// What must hold once a constant delay has lasted for half a minute.
///
/// - *MajorityServes*: no send fails, lists are complete, and streams stay subscribed.
/// - *SickNodeStepsBack*: a single slow node leads nothing, delays no send at another node, and has
///   caused no other node to be fenced.
/// - *ElectionsAreRare*: leaderships stay where they are.
/// - *OperatorIsTold*: a problem names each slow node and the cause, and no sound node. Nobody is
///   told to recover a group.
extension SlowService {
    /// From this delay on, nodes must notice it. Below it, measurements may fall on either side of
    /// their threshold of 200 ms.
    private static let evidentMilliseconds: Int64 = 250
    private static let soundSendMaximum = 150 * Nanoseconds.millisecond

    var isEvident: Bool {
        spell.map { $0.isDelay && $0.value >= Self.evidentMilliseconds } ?? false
    }
    /// The only slow node, if it is evidently slow.
    private var loneNode: Int? { isEvident && spell?.nodes.count == 1 ? spell?.nodes.first : nil }

    mutating func checkSteadyState() throws(Violation) {
        let (elections, subscriptions) = (
            cluster.raft.elections.electionsCount, cluster.slow.subscriptionsCount
        )
        let (sound, end) = (
            servers.filter { $0 != loneNode }, cluster.now.advanced(by: 12 * Nanoseconds.second)
        )
        var times: [Int64] = []
        while cluster.now < end {
            let (failure, time) = try sendEverywhere(through: sound)
            if let failure { throw violation("MajorityServes", failure) }
            if loneNode != nil { cluster.tally.count("SickNodeStepsBack") }
            if let loneNode, cluster.leaders.contains(loneNode) {
                throw violation("SickNodeStepsBack", "it leads a group")
            }
            times.append(time)
        }
        let median = times.sorted()[times.count / 2]
        world.recordLine(
            "slow: the slowest send of a round takes \(median / Nanoseconds.millisecond) ms")
        // Each group's leadership may still move once: if the delay is near a threshold, or if the
        // slow node has lost its session and the controller spreads its leaderships over the
        // others.
        let ring = cluster.nodes[sound[0]].process[0].ring
        let isSettled = loneNode.map { ring.nodes.contains(NodeID(index: $0)) } ?? false
        let moves = cluster.raft.elections.electionsCount - elections
        cluster.tally.count("ElectionsAreRare")
        if moves > (isSettled ? 0 : cluster.growth.groups.count) {
            throw violation("ElectionsAreRare", "there were \(moves) elections in 12 s")
        }
        if isTolerated, moves == 0, cluster.slow.subscriptionsCount > subscriptions + 10 {
            throw violation("MajorityServes", "nodes keep subscribing to streams")
        }
        if loneNode != nil {
            if median > Self.soundSendMaximum {
                throw violation("SickNodeStepsBack", "sends take \(median) ns")
            }
            if let onset { try expectNoFence(of: sound, since: onset) }
            cluster.count(.loneSlowNodes)
        }
        try checkList(at: random.choice(of: sound))
        try checkProblems(at: random.choice(of: sound))
    }

    /// The checks for slowness that comes and goes, under which an election may make a few sends
    /// fail.
    mutating func checkUnsteadyState(of spell: SlowSpell) throws(Violation) {
        let sound = cluster.nodes.indices.filter { !spell.nodes.contains($0) }
        let isEvidentlyLone = spell.nodes.count == 1 && spell.isIntermittent && spell.value >= 500
        var failures: [String] = []
        for _ in 0..<20 {
            if let failure = try sendEverywhere(through: servers).failure {
                failures.append(failure)
            }
            if isEvidentlyLone { cluster.tally.count("SickNodeStepsBack") }
            if isEvidentlyLone, cluster.leaders.contains(spell.nodes[0]) {
                throw violation("SickNodeStepsBack", "it leads a group")
            }
        }
        guard failures.count <= 1 else {
            throw violation("MajorityServes", "\(failures.count) of 20 rounds fail: \(failures[0])")
        }
        if spell.nodes.count == 1, spell.quantity == .pauseMilliseconds, spell.value >= 600 {
            try expectRareLeadership(of: spell.nodes[0])
        }
        if spell.nodes.count == 1, let onset { try expectNoFence(of: sound, since: onset) }
        if isEvidentlyLone, isTolerated {
            cluster.tally.count("OperatorIsTold")
            try expectProblem(on: spell.nodes[0], in: Standing(of: &cluster))
        }
    }

    /// The checks for one slow link between two nodes. All nodes must serve. If the link is slow
    /// enough to get one of the two fenced, a third node must lead the coordination group.
    mutating func checkOnePair() throws(Violation) {
        let began = cluster.now
        for _ in 0..<20 {
            guard let failure = try sendEverywhere(through: servers).failure else { continue }
            throw violation("MajorityServes", failure)
        }
        try expectNoFence(of: Array(cluster.nodes.indices), since: began)
        guard let spell, isEvident else { return }
        let standing = Standing(of: &cluster)
        // From 3 s on the link may close, and another node then relays between the two.
        guard spell.value < 3_000 || !standing.has(.linkBroken) else { return }
        if spell.value > 1_000 { cluster.tally.count("SickNodeStepsBack") }
        if spell.value > 1_000, spell.nodes.contains(leader(of: GroupNumbers.coordination) ?? -1) {
            throw violation("SickNodeStepsBack", "a node of the slow link still leads g0")
        }
        cluster.tally.count("OperatorIsTold")
        if !standing.problems.contains(where: { $0.code == code.rawValue && !$0.isPending }) {
            throw violation("OperatorIsTold", "no problem names the link: \(standing.summary)")
        }
    }

    /// A node that pauses every few seconds loses its leaderships each time, so it must not keep
    /// taking them back.
    private mutating func expectRareLeadership(of node: Int) throws(Violation) {
        var (led, gained) = (cluster.growth.groups.map(\.id), [ReplicaGroupID]())
        for _ in 0..<90 {
            pass(seconds: 1)
            let leads = cluster.growth.groups.map(\.id).filter { cluster.leads(node, $0) }
            gained += leads.filter { !led.contains($0) }
            led = leads
        }
        for group in gained where gained.count(where: { $0 == group }) > 3 {
            throw violation("ElectionsAreRare", "it takes \(group) back again and again")
        }
    }

    func expectNoFence(of nodes: [Int], since: WorldTime) throws(Violation) {
        for node in nodes {
            guard let time = cluster.slow.fencedAt[node], time > since else { continue }
            throw violation("MajorityServes", "n\(node + 1) was fenced at \(time)")
        }
    }

    private mutating func checkList(at node: Int) throws(Violation) {
        // Tries three times, because a leadership transfer may leave one list incomplete.
        for _ in 0..<3 {
            guard let answer = attempt([(Request("GET", "/v1/chats").with(token), node)])[0] else {
                continue
            }
            let rows = try decode(answer, ConversationPage.init(decoding:)).chats
            if chats.values.allSatisfy(rows.map(\.chat).contains) { return }
        }
        throw violation("MajorityServes", "the list of chats at n\(node + 1) stays incomplete")
    }

    /// The problem that names the spell's cause.
    private var code: ProblemCode { spell?.quantity == .syncMilliseconds ? .diskSlow : .linkSlow }

    private func expectProblem(on slow: Int, in standing: Standing) throws(Violation) {
        let id = NodeID(index: slow)
        let hasFailed =
            !isTolerated && (standing.has(.diskStalled, on: id) || standing.has(.linkBroken))
        guard !standing.has(code, on: id), !hasFailed else { return }
        throw violation("OperatorIsTold", "no problem names \(id): \(standing.summary)")
    }

    private mutating func checkProblems(at node: Int) throws(Violation) {
        let standing = Standing(of: &cluster)
        cluster.tally.count("OperatorIsTold")
        for slow in spell?.nodes ?? [] where isEvident { try expectProblem(on: slow, in: standing) }
        if isEvident, standing.has(.clockOff), !standing.has(.linkBroken) {
            throw violation("OperatorIsTold", "a sound clock is blamed: \(standing.summary)")
        }
        for problem in standing.problems where spell?.nodes.count ?? 0 <= 1 && !problem.isPending {
            guard let found = ProblemCode(rawValue: problem.code),
                [.diskSlow, .linkSlow].contains(found),
                found != code || problem.node?.index != spell?.nodes.first
            else { continue }
            throw violation("OperatorIsTold", "a sound part is blamed: \(problem.what)")
        }
        guard isTolerated else { return }
        if spell?.value ?? 0 < 900,
            standing.problems.contains(where: {
                $0.severity == "critical" && $0.code == code.rawValue
            })
        {
            throw violation("OperatorIsTold", "a mild delay is critical: \(standing.summary)")
        }
        let answer = attempt([(Request("GET", "/admin/v1/overview").toAdminPort(), node)])[0]
        do throws(AdminFailure) {
            if try Overview.decode(answer?.body ?? Bytes()).survey.silent.isEmpty { return }
        } catch {
            throw violation("AnswersAreWellFormed", "the overview: \(error)")
        }
        throw violation("OperatorIsTold", "n\(node + 1) takes a slow node for silent")
    }

    /// Checks that no problem advises a recovery. No disk is lost, so that could only discard data.
    mutating func checkAdvice() throws(Violation) {
        guard isEvident, cluster.growth.groups.contains(where: { leader(of: $0.id) == nil }) else {
            return
        }
        cluster.tally.count("OperatorIsTold")
        for problem in Standing(of: &cluster).problems where !problem.isPending {
            guard problem.todo.contains("recover") else { continue }
            throw violation("OperatorIsTold", "\(problem.what): \(problem.todo)")
        }
    }
}
