import Base
import ClusterNode
import LogStorage
import Peering
import Placement
import Raft
import Settings
import Testing

/// Nodes on one thread with a network, disks and workers that take no time.
///
/// Time passes only in `pass` and `run`, from deadline to deadline. A test decides when connections
/// and processes end.
struct Cluster {
    /// Tests are not optimized, so each `nodes[index].field` copies a whole `Node`. The plan and
    /// the instance have hundreds of references, so each is kept in an array of one element.
    struct Node {
        private var plans: [NodePlan]
        private var instances: [NodeInstance?] = [nil]
        /// Nil if the instance may have changed since `nextDeadline` asked it.
        private var knownDeadline: Instant??
        var inbox: [NodeEvent] = []
        var files: SortedMap<FileName, Bytes>
        /// Milliseconds that this node's wall clock is ahead.
        var wallOffset: Int64 = 0
        /// The node has no connection to any peer.
        var isCutOff = false
        /// New bulk connections from and to the node fail.
        var lacksBulkLinks = false
        /// What its disk has not completed yet; nil while the disk is quick.
        var unfinished: [StorageToken]?
        /// The results that its disk holds back, by the kinds of work that hang.
        var hanging: [DiskWork: [NodeEvent]] = [:]
        /// Directives that wait until a test carries them out; nil while the disk is quick.
        var queuedStorage: [QueuedStorage]?
        /// The bulk lane can create no file.
        var lacksInodes = false
        var observations: [Observation] = []
        var halt: String?
        var isFinished = false
        var wantsRestart = false
        var incarnations: UInt64 = 0

        init(plan: NodePlan, files: SortedMap<FileName, Bytes> = SortedMap()) {
            plans = [plan]
            self.files = files
        }

        var plan: NodePlan {
            get { plans[0] }
            set { plans[0] = newValue }
        }

        /// Nil while the process is down.
        var instance: NodeInstance? {
            get { instances[0] }
            _modify {
                knownDeadline = .none
                yield &instances[0]
            }
        }

        mutating func nextDeadline() -> Instant? {
            if let knownDeadline { return knownDeadline }
            let deadline = instance?.nextDeadline
            knownDeadline = .some(deadline)
            return deadline
        }
    }

    /// One end of a connection between nodes.
    struct End: Hashable {
        var node: Int
        var connection: ConnectionID
    }

    /// What all nodes together have done.
    struct Counts {
        var turns = 0
        var peerWrites = 0
        var clientWrites = 0
        var syncs = 0
    }

    var nodes: [Node]
    var counts = Counts()
    var now: Int64 = 1_000_000_000
    var peers: [End: End] = [:]
    /// Ends from which nothing arrives any more, not even that they were closed.
    var stuckEnds: Set<End> = []
    /// Pairs of nodes whose connections stick at their first large frame.
    var narrowLinks: Set<Set<Int>> = []
    /// Consensus of these groups does not pass between nodes.
    var heldGroups: Set<ReplicaGroupID> = []
    /// Consensus of a node's group does not reach that node.
    var withheldGroups: [Int: ReplicaGroupID] = [:]
    /// No batch of a stream reaches these nodes.
    var nodesWithoutStreams: Set<Int> = []
    /// No section of these kinds arrives.
    var droppedKinds: Set<PeerSection.Kind> = []
    /// Leaders seem to answer other nodes with these bytes, as a newer program might.
    var foreignAnswer: Bytes?
    /// Sections between nodes, of the kinds that a test wants to count.
    var watched: Set<PeerSection.Kind> = []
    var seen: [PeerSection] = []
    /// All bytes that each client was sent.
    var sent: [ConnectionID: Bytes] = [:]
    var closed: Set<ConnectionID> = []
    var lastConnection: UInt64 = 1
    var hook = TestHook()
    var bucket = MemoryBucket()
    /// Whether each process that starts gets the order to found a cluster. That ends when the
    /// coordination group has a leader.
    var isFounding = true

    static let wallStart: Int64 = 1_700_000_000_000

    // MARK: Starting

    init(
        _ count: Int = 3, shards: Int = 2, replicas: Int? = nil,
        _ change: (inout NodeSettings) -> Void = { _ in }
    ) throws(NodeStartFailure) {
        nodes = Self.plans(count, shards: shards, replicas: replicas, change)
            .map { Node(plan: $0) }
        for node in nodes.indices { try start(node) }
    }

    /// - Parameter replicas: how many nodes are initial voters of all groups; all nodes if nil.
    static func plans(
        _ count: Int, shards: Int, replicas: Int? = nil,
        _ change: (inout NodeSettings) -> Void = { _ in }
    ) -> [NodePlan] {
        var settings = NodeSettings()
        settings.log.segmentBytes = 64 << 10
        settings.log.batchBytesMaximum = 32 << 10
        settings.gateway.messagesPerSecond = 0
        settings.gateway.isRegistrationOpen = true
        change(&settings)
        let ids = (1...count).map { NodeID(UInt16($0)) }
        let initialVoters = Array(ids.prefix(replicas ?? count))
        let messages = (0..<shards).map { number in
            let shard = ShardID(UInt16(number))
            return GroupPlan(
                id: GroupNumbers.messages(of: shard), kind: .messages, shard: shard,
                voters: initialVoters, preferredLeader: initialVoters[number % initialVoters.count])
        }
        let coordination = GroupPlan(
            id: GroupNumbers.coordination, kind: .coordination, shard: nil, voters: initialVoters)
        let membership = GroupPlan(
            id: GroupNumbers.membership, kind: .membership, shard: nil,
            voters: initialVoters)
        var secrets = NodeSecrets(
            cluster: "the secret between the nodes", tokens: "the key that signs tokens",
            admin: "operators-token")
        secrets.metrics = "scrapers-token"
        for name in settings.appKeys { secrets.appKeys[name] = Bytes(name) }
        return ids.map { id in
            NodePlan(
                cluster: "tests", node: id,
                nodes: ids.map { NodeDescription(id: $0, clientURL: "http://node\($0)") },
                groups: [coordination, membership] + messages,
                ring: Ring.balanced(over: ids, epoch: RingEpoch(1)),
                partitions: PartitionMap.balanced(shardsCount: shards),
                secrets: secrets,
                settings: settings)
        }
    }

    mutating func start(_ node: Int) throws(NodeStartFailure) {
        nodes[node].incarnations += 1
        var directives: [NodeDirective] = []
        var plan: NodePlan = nodes[node].plan
        plan.hasFoundingOrder = isFounding
        nodes[node].instance = try NodeInstance.start(
            plan, files: StoredFiles(nodes[node].files),
            incarnation: Incarnation(nodes[node].incarnations),
            seed: UInt64(node) + nodes[node].incarnations,
            at: moment(node), into: &directives)
        perform(directives, of: node)
    }

    /// The process ends between two iterations of its event loop. Its disk keeps everything
    /// written.
    mutating func kill(_ node: Int) {
        nodes[node].instance = nil
        nodes[node].inbox = []
        breakLinks(of: node)
    }

    mutating func cutOff(_ node: Int) {
        nodes[node].isCutOff = true
        breakLinks(of: node)
    }

    private mutating func breakLinks(of node: Int) {
        let ends = peers.keys.filter { $0.node == node }
            .sorted { $0.connection < $1.connection }
        for end in ends { close(end, tellsBoth: true) }
    }

    // MARK: Turns and time

    func moment(_ node: Int) -> Moment {
        Moment(
            monotonic: Instant(nanoseconds: now),
            wall: WallTime(
                milliseconds: Self.wallStart + now / 1_000_000 + nodes[node].wallOffset))
    }

    mutating func tell(_ node: Int, _ event: NodeEvent) {
        guard nodes[node].instance != nil else { return }
        nodes[node].inbox.append(event)
    }

    /// Runs iterations of the event loops (turns) until no node has anything to do before time
    /// passes.
    mutating func settle() {
        var isBusy = true
        while isBusy {
            isBusy = false
            for node in nodes.indices {
                guard isDue(node) else { continue }
                turn(node)
                isBusy = true
            }
            // A deadline that is always due would otherwise stop the time.
            now += 1_000
        }
    }

    private mutating func isDue(_ node: Int) -> Bool {
        guard !nodes[node].isFinished else { return false }
        if !nodes[node].inbox.isEmpty { return nodes[node].instance != nil }
        guard let deadline = nodes[node].nextDeadline() else { return false }
        return deadline.nanoseconds <= now
    }

    mutating func turn(_ node: Int) {
        counts.turns += 1
        let moment = moment(node)
        let events = nodes[node].inbox
        nodes[node].inbox = []
        var directives: [NodeDirective] = []
        for event in events {
            nodes[node].instance?.handle(event, at: moment, into: &directives)
        }
        if let deadline = nodes[node].nextDeadline(), deadline <= moment.monotonic {
            nodes[node].instance?.timeDidAdvance(to: moment, into: &directives)
        }
        nodes[node].instance?.endTurn(at: moment, into: &directives)
        if isFounding, leader(of: GroupNumbers.coordination) != nil { isFounding = false }
        perform(directives, of: node)
    }

    mutating func pass(_ duration: Duration) { _ = run(atMost: duration) { _ in false } }

    /// Lets time pass until `condition` holds; false if it does not within `limit`.
    mutating func run(
        atMost limit: Duration = .seconds(15), until condition: (inout Cluster) -> Bool
    ) -> Bool {
        let end = now + limit.nanoseconds
        while true {
            settle()
            if condition(&self) { return true }
            var next: Int64?
            for node in nodes.indices where !nodes[node].isFinished {
                guard let deadline = nodes[node].nextDeadline() else { continue }
                next = min(next ?? .max, deadline.nanoseconds)
            }
            guard let next, next <= end else {
                now = max(now, end)
                return false
            }
            now = max(next, now + 10_000)
        }
    }

    // MARK: State

    func leader(of group: ReplicaGroupID) -> Int? {
        nodes.indices.filter {
            nodes[$0].instance?.consensus(of: group)?.role == .leader && !nodes[$0].isCutOff
        }.max { term(of: group, at: $0) < term(of: group, at: $1) }
    }

    /// A node that does not lead the group.
    func follower(of group: ReplicaGroupID) throws -> Int {
        let leader = try #require(self.leader(of: group))
        return (leader + 1) % nodes.count
    }

    private func term(of group: ReplicaGroupID, at node: Int) -> Term {
        nodes[node].instance?.consensus(of: group)?.term ?? .zero
    }

    var groups: [GroupPlan] { nodes[0].plan.groups }

    /// Waits until every group has a leader and every node that is connected serves.
    mutating func waitForLeaders() -> Bool {
        run { cluster in
            cluster.groups.allSatisfy { cluster.leader(of: $0.id) != nil }
                && cluster.nodes.indices.allSatisfy {
                    cluster.nodes[$0].isCutOff || cluster.serves($0)
                }
        }
    }

    /// Whether the node runs and is not fenced.
    func serves(_ node: Int) -> Bool { nodes[node].instance?.acceptsClients != false }

    /// All replicas that run have applied the same entries.
    var hasConverged: Bool {
        groups.allSatisfy { group in
            let running = nodes.compactMap(\.instance)
            return Set(running.map { $0.applied(of: group.id) }).count == 1
        }
    }

    func digests(of group: ReplicaGroupID) -> [UInt64] {
        nodes.compactMap { $0.instance?.digest(of: group) }
    }
}
