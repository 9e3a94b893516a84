import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Placement
import Raft
import Settings

/// Checks a cluster while one `SlowSpell` lasts, or while its zones are far apart. "The limits" are
/// the slowness that the manual promises to tolerate.
///
/// - *MajorityServes*: within the limits, each node acknowledges sends to each message group. If
///   only one node is slow, the others do so however slow it is. In all other cases, a send at
///   least gets an error.
/// - *GreenSurvives*: the cluster also serves without any node that `status` does not list under
///   "must not fail".
/// - *ElectionsAreRare*: under an intermittent delay, the loss of a node causes few elections.
/// - *ChangesEnd*: within the limits, a leadership can be transferred and a disk replaced.
struct SlowService: Caller {
    /// Time for two elections in a row: that of the coordination group, and then those of the
    /// others.
    private static let outageSecondsMaximum: Int64 = 45
    private static let settlingSeconds: Int64 = 30
    /// The most elections in one failover, as an average over the groups. Sound runs have up to
    /// two.
    private static let electionsPerGroupMaximum = 3

    var world: Simulation
    var random: SeededRandom
    let answerTimeout = 20 * Nanoseconds.second
    /// Nil if the nodes are only far apart.
    let spell: SlowSpell?
    var token = Bytes()
    /// One chat of each message group.
    var chats = SortedMap<ReplicaGroupID, ChatID>()
    /// When the spell began in a cluster that served; nil if it began before the start.
    private(set) var onset: WorldTime?

    init(_ world: consuming Simulation) {
        var random: SeededRandom = Chance(seed: world.seed).stream(.nemesis, member: 41)
        spell = world.plan.hasWideRanges ? SlowSpell(plan: world.plan, &random) : nil
        self.random = random
        self.world = world
    }

    var isTolerated: Bool { spell?.isTolerated ?? true }
    /// Whether the slowness is constant. Lost packets, pauses and intermittent delays are not, and
    /// may cause an election at any time.
    var isSteady: Bool { spell.map { $0.isDelay || $0.quantity == .driftPartsPerMillion } ?? true }
    /// The running nodes that must serve.
    var servers: [Int] {
        cluster.nodes.indices.filter {
            world.isUp($0) && (isTolerated || spell?.nodes.contains($0) != true)
        }
    }

    mutating func run() throws(Violation) {
        try beginSpell()
        let settledAt = cluster.now.advanced(by: Self.settlingSeconds * Nanoseconds.second)
        while cluster.now < settledAt {
            try checkAdvice()
            _ = try sendEverywhere(through: Array(cluster.nodes.indices))
        }
        if spell?.isOnePair == true {
            try checkOnePair()
        } else if isTolerated || spell?.nodes.count == 1 {
            try awaitService("MajorityServes")
            if let spell, !isSteady {
                try checkUnsteadyState(of: spell)
            } else {
                try checkSteadyState()
            }
            cluster.count(.servedWhileSlow)
            if isTolerated, isSteady, random.chance(0.6) { try transferLeadership() }
            if isTolerated, spell?.quantity == .syncMilliseconds, random.chance(0.3) {
                try pauseDuringConfirmation()
            } else if isTolerated || isSteady {
                try loseNode()
            }
        } else {
            cluster.count(.tooSlowToServe)
        }
        try endSpell()
    }

    func violation(_ checker: String, _ what: String) -> Violation {
        Violation(
            checker,
            "\(cluster.slow.spells.first.map { "\($0)" } ?? "no spell"): at \(cluster.now) \(what)")
    }

    private mutating func beginSpell() throws(Violation) {
        // Only a spell within the limits may begin before the founding, which needs all nodes.
        let isEarly = isTolerated && random.chance(0.25)
        if isEarly, let spell { cluster.begin(spell) }
        try wait(seconds: 2 * Self.outageSecondsMaximum) {
            $0.cluster.isSound ? nil : $0.violation("MajorityServes", "the cluster has not started")
        }
        world.awaitUsers()
        token = try register("patient").session.token
        while chats.count < cluster.plan.shards {
            let created = try call(Request.createGroup(with: []).with(token))
            let chat = try decode(created, ConversationAnswer.init(decoding:)).chat
            chats[cluster.plans[0].partitions.group(of: chat)] = chat
        }
        guard !isEarly, let spell else { return }
        while cluster.planClock.began == nil, step() {}
        cluster.begin(spell)
        onset = cluster.now
    }

    /// Ends the spell. For a slow disk the clients stop first, because the problem `disk_slow` must
    /// end even if nobody writes.
    private mutating func endSpell() throws(Violation) {
        if spell?.quantity == .syncMilliseconds {
            world.workload.finishOperations()
            pass(seconds: 5)
            cluster.endSpells()
            cluster.tally.count("OperatorIsTold")
            try wait(seconds: 25) {
                Standing(of: &$0.cluster).has(.diskSlow)
                    ? Violation("OperatorIsTold", "a disk stays slow") : nil
            }
        }
        world.endFaults()
    }

    // MARK: Sends

    /// Sends to each group through each node, and then waits half a second.
    ///
    /// - Returns: the first failure, and the nanoseconds until the last answer.
    mutating func sendEverywhere(through nodes: [Int]) throws(Violation) -> (
        failure: String?, time: Int64
    ) {
        var requests: [(request: Request, node: Int)] = []
        for chat in chats.values {
            for node in nodes { requests.append((post("slow", to: chat).with(token), node)) }
        }
        let began = cluster.now
        let answers = Array(zip(requests.map(\.node), attempt(requests)))
        let time = cluster.now.nanoseconds - began.nanoseconds
        cluster.tally.count("MajorityServes", answers.count)
        // A paused process cannot answer.
        if let (node, _) = answers.first(where: { $1 == nil }),
            spell?.quantity != .pauseMilliseconds
        {
            throw violation("MajorityServes", "n\(node + 1) has not answered a send within 20 s")
        }
        pass(nanoseconds: 500 * Nanoseconds.millisecond)
        guard step() else { throw violation("WorkCompletes", "the run cannot go on") }
        let failure = answers.first { $1?.status ?? 500 >= 300 }
        return (failure.map { "a send at n\($0 + 1) gets \($1?.body.text ?? "no answer")" }, time)
    }

    private mutating func awaitService(_ checker: String) throws(Violation) {
        let began = cluster.now
        let deadline = began.advanced(by: Self.outageSecondsMaximum * Nanoseconds.second)
        while let failure = try sendEverywhere(through: servers).failure {
            if cluster.now > deadline {
                throw violation(checker, failure + ";" + cluster.unfinished)
            }
            try checkAdvice()
        }
        world.recordLine("slow: all sends succeed; waited since \(began)")
    }

    // MARK: Changes

    func leader(of group: ReplicaGroupID) -> Int? {
        cluster.nodes.indices.first { cluster.leads($0, group) }
    }

    private mutating func transferLeadership() throws(Violation) {
        let group = random.choice(of: chats.keys)
        guard spell?.nodes.count ?? cluster.nodes.count == cluster.nodes.count,
            let leader = leader(of: group),
            let target = cluster.voters(of: group)?.first(where: { $0.index != leader })
        else { return }
        let order = Request(AdminRoutes.changeGroup(group, GroupChange(.transfer, target)))
        let answer = attempt([(order, leader)])[0]
        cluster.tally.count("ChangesEnd")
        // With longer syncs, the transfer may outlast the answer's time-out.
        if answer?.status ?? 500 >= 300, spell?.value ?? 0 <= 1_000 {
            throw violation("ChangesEnd", "a transfer gets \(answer?.body.text ?? "no answer")")
        }
        guard answer?.status != 200 else { return try finishTransfer() }
        try wait(seconds: 15) {
            $0.cluster.leads(target.index, group)
                ? nil : $0.violation("ChangesEnd", "\(target) has not got \(group)")
        }
        try finishTransfer()
    }

    private mutating func finishTransfer() throws(Violation) {
        try awaitService("MajorityServes")
        cluster.count(.slowTransfers)
    }

    /// Pauses a node that is confirming its registration, and resumes it while a slow disk writes
    /// the expiry of its session. The node is then cut off, so that it does not learn of the
    /// expiry. `RingChecker` sees whether it serves without a registration.
    private mutating func pauseDuringConfirmation() throws(Violation) {
        cluster.slow.treeReader = nil
        while cluster.slow.treeReader == nil, step() {}
        guard let node = cluster.slow.treeReader else { return }
        cluster.pause(node)
        pass(
            nanoseconds: random.within(4_500...8_000 as ClosedRange<Int64>)
                * Nanoseconds.millisecond)
        cluster.resume(node)
        pass(nanoseconds: 200 * Nanoseconds.millisecond)
        cluster.network.changeLinks { $2.isBlocked = $1 == node }
        pass(seconds: 5)
        cluster.network.changeLinks { $2.isBlocked = false }
        try awaitService("MajorityServes")
    }

    /// Checks that the coordination group needs only one election. Nodes that have measured the
    /// delays must wait long enough not to abort each other's elections.
    private mutating func expectOneElection(after term: Term) throws(Violation) {
        let group = GroupNumbers.coordination
        try wait(seconds: Self.outageSecondsMaximum) {
            $0.leader(of: group) == nil ? $0.violation("MajorityServes", "g0 has no leader") : nil
        }
        guard let new = coordinationTerm, new > term.next else { return }
        throw violation("ElectionsAreRare", "g0 went from \(term) to \(new) to elect a leader")
    }

    /// A delay that comes and goes may depose a leader, but not each time that it returns. Only the
    /// count shows that, because many elections fit into `outageSecondsMaximum`.
    private func expectFewElections(since earlierCount: Int) throws(Violation) {
        let count = cluster.raft.elections.electionsCount - earlierCount
        guard count > Self.electionsPerGroupMaximum * cluster.growth.groups.count else { return }
        throw violation("ElectionsAreRare", "the loss of one node took \(count) elections")
    }

    private var coordinationTerm: Term? {
        let group = GroupNumbers.coordination
        return leader(of: group).flatMap { cluster.nodes[$0].process[0].consensus(of: group)?.term }
    }

    private mutating func loseNode() throws(Violation) {
        let leftOut = Standing(of: &cluster).leftOut.filter { $0.domain.kind == .node }.map {
            $0.nodes[0].index
        }
        let allowed = isTolerated ? Array(cluster.nodes.indices) : leftOut
        let leaders = allowed.filter(cluster.leaders.contains)
        guard !allowed.isEmpty else { return }
        let node = random.choice(of: leaders.isEmpty ? allowed : leaders)
        let (lostAt, ledTree) = (cluster.now, cluster.leads(node, GroupNumbers.coordination))
        let (term, elections) = (coordinationTerm, cluster.raft.elections.electionsCount)
        stop([node])
        // A single election is demanded only of three nodes. With more voters, two rivals can each
        // get a majority of pre-votes.
        if let term, ledTree, isEvident, cluster.nodes.count == 3, spell?.nodes.count == 3 {
            try expectOneElection(after: term)
        }
        try awaitService(leftOut.contains(node) ? "GreenSurvives" : "MajorityServes")
        cluster.tally.count("GreenSurvives")
        try wait(seconds: Self.outageSecondsMaximum) {
            let ring = $0.cluster.nodes[$0.servers[0]].process[0].ring
            guard ring.nodes.contains(NodeID(index: node)) else { return nil }
            return $0.violation("GreenSurvives", "clients are still sent to n\(node + 1)")
        }
        if isSteady, !ledTree { try expectNoFence(of: servers, since: lostAt) }
        if spell?.isIntermittent == true { try expectFewElections(since: elections) }
        cluster.count(.slowFailovers)
        if isTolerated, random.chance(0.5) { try bringBack(node) }
    }

    private mutating func bringBack(_ node: Int) throws(Violation) {
        let isEmpty = spell?.nodes.count != 1 && isSteady && random.chance(0.5)
        if isEmpty { replaceDisks(of: [node]) } else { start(node, after: 1) }
        pass(seconds: 1)
        cluster.tally.count("ChangesEnd")
        let deadline = cluster.now.advanced(by: 3 * Self.outageSecondsMaximum * Nanoseconds.second)
        while try sendEverywhere(through: servers).failure != nil
            || Standing(of: &cluster).has(.replicaBehind)
        {
            guard cluster.now > deadline else { continue }
            throw violation("ChangesEnd", "n\(node + 1) is not back:" + cluster.unfinished)
        }
        if isEmpty { cluster.count(.slowReplacements) }
    }
}
