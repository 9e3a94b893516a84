import AdminWire
import Base
import ChatWire
import ClusterNode
import FaultTesting
import Placement
import Raft
import Settings

/// An ending in which the cluster goes back in time. People register and write, a disaster loses
/// their changes, and the operator brings the cluster back. The usual checkers assume that nothing
/// is ever lost, so this ending has its own: see `Rewind+Checks`.
struct Rewind: Caller {
    enum Kind: CaseIterable {
        /// All nodes are restored from a backup, with one call on each machine.
        case restore
        /// Two of a group's three disks are lost: here of a membership group, and in
        /// `recoverMessages` of a message group.
        case recoverAccounts
        case recoverMessages
        /// All disks are lost, and the secrets are kept.
        case beginAnew
        /// The coordination group goes on from a replica that has missed a split.
        case recoverCoordination
    }

    /// A message that was acknowledged.
    struct Message {
        let chat: ChatID
        let seq: SequenceNumber
        let text: Bytes
    }

    var world: Simulation
    var random: SeededRandom
    /// The users. The first one owns all chats, and has registered before the changes that are
    /// lost.
    var people: [Person] = []
    var chats: [ChatID] = []
    var messages: [Message] = []
    /// The contents of files, by their ids.
    var uploads = SortedMap<String, Bytes>()

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 1)
        self.world = world
    }

    mutating func run() throws(Violation) {
        if cluster.plan.hasBusyBackups { return try restoreBusyBackups() }
        if cluster.plan.suppliesRuns { return try supplyRuns() }
        if cluster.plan.returnsToCopies { return try returnToCopies() }
        guard cluster.allowsRewind() else { return }
        cluster.listMembersInFiles()
        let skipped: Kind = cluster.plan.grows ? .beginAnew : .recoverCoordination
        let kinds: [Kind] = Kind.allCases.filter { $0 != skipped }
        // The kind follows from the seed's number, so that any four consecutive seeds try each
        // kind.
        let kind: Kind = kinds[Int(world.seed % UInt64(kinds.count))]
        cluster.isRestored = true
        cluster.transcript.record(cluster.now, "going back in time: \(kind)")
        try live(steps: 6)
        if cluster.plan.splitsAccounts, random.chance(0.5) { try checkAccountsAway() }
        if random.chance(0.3) { try checkVoidedTokens() }
        if random.chance(0.3) { try checkCrash() }
        try giveOutAndRevoke()
        switch kind {
        case .restore: try restore()
        case .recoverAccounts: try recover(lostMembershipGroup())
        case .recoverMessages: try recover(lostMessageGroup)
        case .beginAnew: try beginAnew()
        case .recoverCoordination: try recoverCoordination()
        }
        // This loss comes last, so that it also meets groups that were restored or recovered
        // before.
        if random.chance(0.5) { try wipeGroup() }
    }

    /// People register, create chats, join and leave them, and write.
    mutating func live(steps: Int) throws(Violation) {
        for _ in 0..<2 { people.append(try register("person-\(cluster.operatorsCount)")) }
        chats.append(try createChat())
        for _ in 0..<steps {
            let (chat, other) = (random.choice(of: chats), random.choice(of: others))
            switch random.below(5) {
            case 0: chats.append(try createChat())
            case 1: _ = try call(Request(.add(other.user, to: chat, change: 0)), as: people[0])
            case 2: _ = try call(Request(.removeMember(chat, other.user)), as: people[0])
            default: try write(to: chat)
            }
        }
        try write(to: random.choice(of: chats))
        if cluster.plan.splitsAccounts { try makeFriends() }
    }

    mutating func createChat() throws(Violation) -> ChatID {
        let members = random.shuffled(others).prefix(2).map(\.user)
        return try decode(
            try call(.createGroup(with: members), as: people[0]), ConversationAnswer.init(decoding:)
        ).chat
    }

    mutating func write(to chat: ChatID) throws(Violation) {
        let text: Bytes = newText
        let response = try call(post(text, to: chat), as: people[0])
        let receipt = try decode(response, SendReceipt.init(decoding:))
        messages.append(Message(chat: chat, seq: receipt.seq, text: text))
    }

    var others: [Person] { Array(people.dropFirst()) }
    var newText: Bytes { Bytes("at \(cluster.now) " + String(repeating: "x", count: 300)) }

    // MARK: The ways back

    private mutating func restore() throws(Violation) {
        let (saved, monday) = (messages, try backUp())
        if cluster.plan.splits > 0, random.chance(0.5) { try splitAfter(monday) }
        try live(steps: 12)
        try giveOutAndRevoke()
        let (tuesday, lost) = (try backUp(), try remember())
        try putBack(monday)
        if random.chance(0.7) { crashWhileStarting() }
        try startAll()
        try checkDeclaredLoss(of: nil)
        try check(after: lost)
        for message in saved where !(try isThere(message)) {
            throw Violation("AcceptedIsNeverLost", "\(message.seq) of \(message.chat) is missing")
        }
        try checkBackups(continuing: monday, not: tuesday)
    }

    /// Stops all nodes, and replaces their disks.
    mutating func putBack(_ backup: SavedBackup) throws(Violation) {
        stop(Array(cluster.nodes.indices))
        for node in cluster.nodes.indices {
            cluster.nodes[node].disk = try backup.disk(of: cluster.plans[node])
        }
    }

    /// The restored nodes start one after the other. Some are killed at one of their first writes,
    /// and some lose power while the others elect leaders.
    mutating func crashWhileStarting() {
        for node in cluster.nodes.indices {
            start(node, after: random.within(1...500 * Nanoseconds.millisecond))
            if random.chance(0.5) { cluster.nodes[node].killAfterDirectives = random.below(30) }
        }
        for _ in 0..<4 {
            pass(nanoseconds: random.within(1...Nanoseconds.second))
            let node: Int = random.below(cluster.nodes.count)
            if world.isUp(node) { cluster.count(.faultsInRestores) }
            cluster.end(node, by: .powerLoss)
        }
        for node in cluster.nodes.indices { cluster.nodes[node].killAfterDirectives = nil }
    }

    private mutating func beginAnew() throws(Violation) {
        let (backup, lost) = (try backUp(), try remember())
        stop(Array(cluster.nodes.indices))
        for node in cluster.nodes.indices { cluster.nodes[node].disk = VirtualDisk() }
        cluster.isFounding = true
        cluster.forgetGivenIDs()
        try startAll()
        try checkNewCluster(after: lost)
        try checkBackups(continuing: nil, not: backup)
    }

    private mutating func recover(_ group: ReplicaGroupID) throws(Violation) {
        var planned = cluster.growth.groups.first { $0.id == group }?.voters ?? []
        // The controller may have assigned a move that the group has not made yet.
        if let present = cluster.voters(of: group) { planned = present }
        let voters = random.shuffled(planned).map { Int($0.rawValue) - 1 }
        stop([voters[0]])
        try giveOutAndRevoke()
        try live(steps: 12)
        let lost = try remember()
        // A voter may have moved meanwhile, and the group must lose its present majority.
        let present: [Int] = cluster.voters(of: group)?.map { Int($0.rawValue) - 1 } ?? voters
        let others: [Int] =
            voters.dropFirst().filter { present.contains($0) }
            + present.filter { !voters.contains($0) }
        leaveOnlyFirst(of: [voters[0]] + others.prefix(voters.count - 1))
        let began = cluster.now
        try recoverAllGroups()
        try startAll()
        try expectNoSession(from: began, "the recovery", of: group)
        try checkDeclaredLoss(of: group)
        try check(after: lost)
    }

    /// Starts the first voter again, and makes the others stop and lose their disks.
    mutating func leaveOnlyFirst(of voters: [Int]) {
        start(voters[0], after: Nanoseconds.second)
        stop(Array(voters.dropFirst()))
        for node in voters.dropFirst() { cluster.nodes[node].disk = VirtualDisk() }
        pass(seconds: 12)
    }

    /// Recovers each group without a leader, as `clusterctl group recover --all` does. The chosen
    /// node may crash at any moment after the order.
    mutating func recoverAllGroups(except lost: ReplicaGroupID? = nil) throws(Violation) {
        var mayCrash = true
        for _ in 0..<20 {
            let stopped = cluster.survey().groups.filter { $0.leader == nil && $0.group != lost }
            if stopped.isEmpty { return }
            for group in stopped {
                let newest = group.replicas.max {
                    ($0.lastTerm ?? $0.term, $0.last) < ($1.lastTerm ?? $1.term, $1.last)
                }
                guard let node = newest?.node else { continue }
                let index = Int(node.rawValue) - 1
                var change = GroupChange(.recover, node)
                change.nodesWithout = runningNodesWithoutVoter(of: group.group, knownTo: index)
                cluster.sendAdminRequest(AdminRoutes.changeGroup(group.group, change), to: index)
                guard mayCrash, random.chance(0.4) else { continue }
                mayCrash = false
                pass(
                    nanoseconds: random.within(1...80 as ClosedRange<Int64>)
                        * Nanoseconds.millisecond)
                cluster.end(index, by: .powerLoss)
            }
            pass(seconds: 3)
        }
        throw Violation("WorkCompletes", "groups cannot be recovered:" + cluster.unfinished)
    }

    /// A replica that has missed a move still counts the voter that has left.
    private func runningNodesWithoutVoter(of group: ReplicaGroupID, knownTo node: Int) -> [NodeID] {
        guard let raft = cluster.nodes[node].process.first?.consensus(of: group) else { return [] }
        return raft.configuration.voters.filter { voter in
            guard let process = cluster.nodes[voter.node.index].process.first else { return false }
            return process.consensus(of: group)?.identity.member != voter
        }.map(\.node)
    }
}
