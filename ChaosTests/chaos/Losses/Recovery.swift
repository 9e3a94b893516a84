import AdminWire
import Base
import FaultTesting
import Placement
import SystemIO

/// A group loses all replicas but one that lags, and the operator follows the manual's page on
/// emergencies. Other groups may lose their majority with the same nodes.
final class Recovery {
    /// Further options with which nodes start.
    private(set) var options: [NodeID: [String]] = [:]
    private let fault: Fault
    private unowned let run: PlanRun

    init(_ fault: Fault, _ run: PlanRun) {
        self.fault = fault
        self.run = run
    }

    /// - Returns: false if the cluster does not allow such a loss.
    func perform(_ community: inout Community) throws(ChaosFailure) -> Bool {
        let messageGroup = fault.random.choice(of: run.files.partitions.messageGroups)
        let membershipGroup = fault.random.choice(of: run.files.accounts.shares).group
        let drawn = fault.random.choice(of: [membershipGroup, messageGroup])
        let group = fault.step.on?.group ?? drawn
        fault.step.value = fault.step.value ?? 0
        if GroupNumbers.storesMessages(group) { try community.addChat(in: group) }
        let kept = run.now
        let voters = try votersInStep()
        fault.step.on = fault.step.on ?? .follower(of: group)
        let followers = fault.random.shuffled(run.watch.followers(of: group))
        guard let own = voters[group], own.count >= 3,
            let survivor = (fault.nodes + followers).first(where: own.contains)
        else { return fault.refuse("\(group) has fewer than three voters") }
        let lost = own.filter { $0 != survivor }
        if let other = voters.first(where: { $0.value.allSatisfy(lost.contains) }) {
            return fault.refuse("\(other.key) would lose all its replicas")
        }

        fault.harmed = [survivor]
        try run[survivor].kill(for: fault)
        try community.grow()
        try community.remember()
        let loss = run.beginLoss(fault, keptBefore: kept)
        let stranded = voters.filter { $0.value.count(where: lost.contains) * 2 >= $0.value.count }
        try recover(stranded.map(\.key), without: lost, survivor: survivor)
        try run.endLoss(loss, fault)
        fault.detail =
            "\(group) goes on from \(survivor), without \(PlanStep.Target.nodes(lost))"
        let endsAllTokens: Bool = run.files.accounts.shares.allSatisfy { $0.group == group }
        try community.examine(keptBefore: kept, endsAllTokens: endsAllTokens)
        try community.writeAgain(keptBefore: kept)
        return true
    }

    /// Waits until every voter has applied all that is acknowledged now, so that no loss takes it.
    private func votersInStep() throws(ChaosFailure) -> SortedMap<ReplicaGroupID, [NodeID]> {
        let (since, watch) = (run.now, run.watch)
        try run.turns.wait(for: "all nodes are ready") { watch.isReady(since: since) }
        let leaders = run.groups.compactMap(watch.leadership)
        var voters = SortedMap<ReplicaGroupID, [NodeID]>()
        for leader in leaders { voters[leader.group] = watch.voters(of: leader.group) }
        try run.turns.wait(for: "all voters have caught up") {
            leaders.allSatisfy { leader in
                (voters[leader.group] ?? []).allSatisfy {
                    replica(of: leader.group, on: $0)?.applied ?? .zero >= leader.commit
                }
            }
        }
        return voters
    }

    private func replica(of group: ReplicaGroupID, on node: NodeID) -> GroupStatus? {
        run.watch.reports[node]?.status.groups.first { $0.group == group }
    }

    /// - Parameter groups: those that have no majority without the `lost` nodes.
    private func recover(_ groups: [ReplicaGroupID], without lost: [NodeID], survivor: NodeID)
        throws(ChaosFailure)
    {
        let keepsDisks = fault.step.value == 1
        for node in lost { try run[node].kill(for: fault) }
        for node in lost where !keepsDisks { try run.moveDataAway(of: node) }
        let left = run.machines.filter { $0.isWanted && !lost.contains($0.id) }
        try start([run[survivor]])
        if groups.contains(GroupNumbers.coordination) {
            try recoverCoordination(among: left)
            // Start the lost nodes only if their disks are empty. With their old disks they would
            // bring the lost entries back.
            try start(keepsDisks ? left : run.machines.filter(\.isWanted))
        }
        try run.turns.wait(for: "the groups without a majority have no leader") {
            groups.allSatisfy {
                $0 == GroupNumbers.coordination || run.watch.leadership(of: $0) == nil
            }
        }
        // Retry, because the command is refused until the lost nodes' registrations have expired.
        try run.require("group recover") { () throws(ChaosFailure) in
            try run.repeatClusterctl(["group", "recover", "--all", "--accept-loss"])
        }
    }

    private func recoverCoordination(among left: [Machine]) throws(ChaosFailure) {
        let replicas = left.compactMap { replica(of: GroupNumbers.coordination, on: $0.id) }
        let newest = replicas.max {
            ($0.lastTerm ?? $0.term, $0.last) < ($1.lastTerm ?? $1.term, $1.last)
        }
        guard let newest else { throw .answered("no node that is left reports a replica of g0") }
        let machine = run[newest.node]
        try stop(left)
        // Start the node once more to learn its current term. The term that it logged at its last
        // start may be outdated.
        try start([machine])
        try stop([machine])
        options[machine.id] = ["--recover-coordination", try loggedTerm(of: machine)]
        try start([machine])
    }

    /// The term in the last line `g0 recovered at term 7: ...` of the node's log.
    private func loggedTerm(of machine: Machine) throws(ChaosFailure) -> String {
        let name = String(machine.files.observations.split(separator: "/").last ?? "")
        let log = try system { () throws(SystemCallFailure) in try run.files.folder.read(name) }
        let words = String(decoding: log.array, as: UTF8.self).split(separator: " ")
        let phrase: ArraySlice<Substring> = ["g0", "recovered", "at", "term"]
        guard let index = words.indices.last(where: { words[..<$0].suffix(4) == phrase }) else {
            throw .answered("\(machine.id) has not logged the term of g0")
        }
        return String(words[index].prefix(while: \.isNumber))
    }

    private func stop(_ machines: [Machine]) throws(ChaosFailure) {
        for machine in machines { try machine.stop(for: fault) }
        try run.turns.wait(for: "the nodes have stopped") { !machines.contains(where: \.isUp) }
    }

    /// Starts nodes, and waits until they answer.
    private func start(_ machines: [Machine]) throws(ChaosFailure) {
        let (call, since) = (run.begin(.command, key: "chatnode"), run.now)
        for machine in machines { try machine.release(from: fault) }
        func silent() -> [NodeID] {
            machines.map(\.id).filter { run.watch.reports[$0]?.at ?? .start < since }
        }
        guard try run.turns.holds(within: Witness.timeout, { silent().isEmpty }) else {
            let text = "\(PlanStep.Target.nodes(silent())) does not start"
            run.complete(call, as: .fail, .text(text))
            throw .answered(text)
        }
        run.complete(call, as: .ok)
    }
}
