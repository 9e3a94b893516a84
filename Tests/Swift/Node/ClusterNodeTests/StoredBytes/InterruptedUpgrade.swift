import Base
import ChatWire
import ClusterNode
import HTTPWire
import LogStorage
import Settings
import Testing

/// A recorded cluster that upgrades by itself while its nodes lose power.
///
/// The disks carry out one directive at a time, so a cut can fall between a write and its sync. A
/// phase of the upgrade may last only a few directives, and a cut at a random time would miss it.
/// So `cutPower` first runs the phase to its end, and then returns to a random step of it.
struct InterruptedUpgrade {
    enum Phase: Comparable {
        /// No node has seen the raised format.
        case oldFormat
        /// The format is raised, but some group has not applied its new rules on any node.
        case oldRules
        /// All groups have the new rules, and a client sends its first message.
        case upgraded
        /// That message has its answer, or its connection has ended.
        case over
    }

    private(set) var cluster: Cluster
    private(set) var phase: Phase
    /// The phase of each power cut so far.
    private(set) var cuts: [Phase] = []
    private let recording: RecordedCluster
    private var list: RecordedCluster.List
    private var disks: [UnsyncedDisk]
    private var random: SeededRandom
    private var upgradedGroups: Set<ReplicaGroupID> = []
    /// The connection of the first message.
    private var sender: Socket?
    /// The node whose disk has worked last.
    private var worker: Int = 0

    init(_ recording: RecordedCluster, seed: UInt64) throws {
        self.recording = recording
        list = try recording.list()
        cluster = try recording.stopped()
        phase = recording.newestFormat < .oldestServed ? .oldFormat : .oldRules
        disks = cluster.nodes.map { UnsyncedDisk($0.files) }
        random = SeededRandom(seed: seed)
        // A lagging node catches up either from a snapshot or from the log.
        let savesSnapshots: Bool = random.chance(0.5)
        for node in cluster.nodes.indices {
            if !savesSnapshots { cluster.nodes[node].plan.settings.replica = ReplicaSettings() }
            cluster.nodes[node].plan.settings.log.spareSegments = random.below(3)
            cluster.nodes[node].incarnations += 100 * seed
            cluster.nodes[node].queuedStorage = []
            try cluster.start(node)
        }
    }

    /// Cuts the power once or twice in each phase. Afterwards all nodes run, with instant disks.
    mutating func run() throws {
        while phase < .over {
            let present: Phase = phase
            try cutPower()
            if phase == present, random.chance(0.5) { try cutPower() }
            try finish(present) { _ in }
        }
        while !busyNodes.isEmpty { try step() }
        for node in cluster.nodes.indices { cluster.nodes[node].queuedStorage = nil }
    }

    /// The list of the recording, with the first message.
    func expectedList() throws -> RecordedCluster.List {
        var expected: RecordedCluster.List = list
        let chat: String = try directChat.digits
        if let sender, try cluster.answer(on: sender)?.status == 201 {
            expected.missedByN3.chats[chat, default: []].append("first")
        } else {
            expected.uncommitted.chats[chat] = ["first"]
        }
        return expected
    }

    // MARK: Power cuts

    private mutating func cutPower() throws {
        let present: Phase = phase
        var chooser: SeededRandom = SeededRandom(seed: random.next())
        var chosen: InterruptedUpgrade?
        var momentsCount: Int = 0
        try finish(present) { moment in
            guard !moment.busyNodes.isEmpty else { return }
            momentsCount += 1
            if chooser.below(momentsCount) == 0 { chosen = moment }
        }
        guard let chosen else { return }
        self = chosen
        cuts.append(phase)
        let victims: [Int] = chooseVictims()
        for node in victims { losePower(on: node) }
        let end: Int64 = cluster.now + Duration.milliseconds(random.below(8_000)).nanoseconds
        // The others must not pass a whole phase meanwhile, or no cut could meet it.
        while victims.count < 3, cluster.now < end, phase == present { try step() }
        cluster.now = victims.count == 3 ? end : cluster.now
        for node in victims { try cluster.start(node) }
    }

    /// All nodes, or one whose disk is at work and perhaps another one.
    private mutating func chooseVictims() -> [Int] {
        let busy: Int = busyNodes[random.below(busyNodes.count)]
        return random.chance(0.4) ? [0, 1, 2] : Set([busy, random.below(3)]).sorted()
    }

    private mutating func losePower(on node: Int) {
        if phase == .oldFormat {
            #expect(cluster.nodes[node].newestFileFormat ?? .first <= recording.newestFormat)
        }
        cluster.kill(node)
        if let sender, sender.node == node { cluster.closed.insert(sender.connection) }
        let share: Double = [0, 0, 0.5, 1][random.below(4)]
        cluster.nodes[node].files = disks[node].filesAfterPowerCut(
            keptShare: share, random: &random)
        cluster.nodes[node].queuedStorage = []
        disks[node] = UnsyncedDisk(cluster.nodes[node].files)
    }

    // MARK: Steps

    /// Runs until `wanted` is over, and shows each moment of it to `visit`.
    private mutating func finish(_ wanted: Phase, visit: (InterruptedUpgrade) -> Void) throws {
        let end: Int64 = cluster.now + Duration.seconds(90).nanoseconds
        while phase == wanted {
            let halts: [String] = cluster.nodes.compactMap(\.halt)
            try #require(cluster.now < end && halts.isEmpty, "\(phase) after \(cuts): \(halts)")
            visit(self)
            try step()
        }
    }

    private var busyNodes: [Int] {
        cluster.nodes.indices.filter { cluster.nodes[$0].queuedStorage?.isEmpty == false }
    }

    /// Carries out one directive of one disk, or lets time pass if all disks are idle.
    private mutating func step() throws {
        let busy: [Int] = busyNodes
        if busy.isEmpty {
            _ = cluster.run(atMost: .milliseconds(100)) { cluster in
                cluster.nodes.contains { $0.queuedStorage?.isEmpty == false }
            }
        } else {
            // A disk usually goes on for a while, so that the others fall behind.
            if !busy.contains(worker) || random.chance(0.2) {
                worker = busy[random.below(busy.count)]
            }
            performQueuedDirective()
            cluster.settle()
        }
        try advancePhase()
    }

    /// Each lane keeps its order, but the lanes may overtake each other.
    private mutating func performQueuedDirective() {
        var queue: [Cluster.QueuedStorage] = cluster.nodes[worker].queuedStorage ?? []
        let lane: StorageLane = queue[random.below(queue.count)].lane
        let step: StorageDirective = queue.remove(at: queue.firstIndex { $0.lane == lane } ?? 0)
            .step
        cluster.nodes[worker].queuedStorage = nil
        cluster.perform([.storage(lane, [step])], of: worker)
        cluster.nodes[worker].queuedStorage = queue
        disks[worker].perform(step)
    }

    private mutating func advancePhase() throws {
        switch phase {
        case .oldFormat:
            if cluster.formats.contains(.oldestServed) { phase = .oldRules }
        case .oldRules:
            for group in RecordedCluster.groups
            where cluster.rulesFormats(of: group).contains(.oldestServed) {
                upgradedGroups.insert(group)
            }
            if upgradedGroups.count == RecordedCluster.groups.count { phase = .upgraded }
        case .upgraded: try followFirstMessage()
        case .over: break
        }
    }

    private mutating func followFirstMessage() throws {
        if let sender {
            if cluster.sent[sender.connection] != nil || cluster.closed.contains(sender.connection)
            {
                phase = .over
            }
        } else if cluster.nodes[0].instance?.acceptsClients == true {
            let anna: Person = try list.onAllNodes.person("anna")
            let draft: Bytes = cluster.draft(2_000, "first")
            sender = try cluster.begin(.postMessage(try directChat), draft, by: anna, at: 0)
        }
    }

    /// The chat without the uncommitted message.
    private var directChat: ChatID {
        get throws {
            let ids: [String] = list.onAllNodes.chats.keys.filter {
                list.uncommitted.chats[$0] == nil
            }
            return ChatID(try #require(ids.first.flatMap { UInt64($0) }))
        }
    }
}
