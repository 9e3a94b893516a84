import Base
import ClusterNode
import FaultTesting
import Raft

/// The overload that the nemesis asks of the `Senders`, and the elections and fences that they
/// check.
struct OverloadLedger: Sendable {
    struct Order: Sendable {
        /// Where the clients connect; nil lets the seed choose.
        let nodes: [Int]?
        let nanoseconds: Int64
        /// Whether a step of the plan has ordered it. A step must take effect, but a random fault
        /// may come too late.
        let isStep: Bool
    }

    /// The overload that begins as soon as the cluster carries the steady load.
    var order: Order?
    /// The violations for the first election without a transfer and for the first fenced node,
    /// since this list was last emptied.
    var disturbances: [Violation] = []
    /// The node to which each group's leader has begun to transfer.
    private var successors: SortedMap<ReplicaGroupID, NodeID> = SortedMap()

    mutating func record(_ observation: Observation, of node: NodeID, at now: WorldTime) {
        switch observation {
        case .raft(let group, .transferBegan(let successor)): successors[group] = successor
        case .raft(let group, .becameLeader):
            guard successors.removeValue(forKey: group) != node else { return }
            add("LoadDeposesNoLeader", "at \(now) \(node) won an election in \(group)")
        case .fenced: add("LoadFencesNoNode", "at \(now) \(node) was fenced")
        default: break
        }
    }

    private mutating func add(_ checker: String, _ what: String) {
        guard !disturbances.contains(where: { $0.checker == checker }) else { return }
        disturbances.append(Violation(checker, what + ", with no fault but the users' load"))
    }
}

extension Nemesis {
    mutating func orderOverload(at nodes: [Int]?, _ cluster: inout SimulatedCluster) {
        let usual: Int64 = random.within(4...8 as ClosedRange<Int64>) * Nanoseconds.second
        cluster.overload.order = OverloadLedger.Order(
            nodes: nodes, nanoseconds: stepLength ?? usual, isStep: step != nil)
    }
}

/// The turns of nodes that have a `LimitedShell`.
///
/// - *LoadDeposesNoLeader*: From the first overload on, leaders change only by transfer.
/// - *LoadFencesNoNode*: From the first overload on, no node is fenced.
///
/// Both apply only to plans without other faults.
extension SimulatedCluster {
    /// Passes an event of the network to the node, or leaves it in the node's socket.
    mutating func receive(_ event: NodeEvent, from port: VirtualPort, on node: Int) {
        guard nodes[node].shell?.hold(event, from: port, at: now) == true else {
            return notify(node, event)
        }
        awaitRead(node)
    }

    mutating func awaitRead(_ node: Int) {
        guard nodes[node].status == .running, let time = nodes[node].shell?.nextRead else { return }
        scheduleTurn(node, at: max(time, now.advanced(by: 20 * Nanoseconds.microsecond)))
    }

    /// Like `SimulatedNode.takeTurn`, and the turn's work keeps the node busy.
    mutating func takeLimitedTurn(
        _ node: Int, _ inbox: [NodeEvent], at moment: Moment, into output: inout [NodeDirective]
    ) {
        let (ends, shedCount) = (nodes[node].endsOfLedLogs(), nodes[node].shedMessagesCount())
        nodes[node].takeTurn(inbox, at: moment, into: &output)
        var appended: Int64 = 0
        for (group, end) in nodes[node].endsOfLedLogs() {
            appended += Int64(end.rawValue) - Int64((ends[group] ?? end).rawValue)
        }
        let turnEnds: WorldTime = nodes[node].shell?.endTurn(appending: appended, at: now) ?? now
        nodes[node].busyUntil = max(nodes[node].busyUntil, turnEnds)
        for _ in shedCount..<nodes[node].shedMessagesCount() { count(.shedMessages) }
    }
}

/// These functions are mutating only so that Swift does not copy the whole node to call them.
extension SimulatedNode {
    mutating func readSockets(at now: WorldTime) { shell?.beginTurn(at: now, into: &inbox) }

    fileprivate mutating func endsOfLedLogs() -> SortedMap<ReplicaGroupID, LogIndex> {
        var ends: SortedMap<ReplicaGroupID, LogIndex> = SortedMap()
        forEachReplica { if $0.role == .leader { ends[$0.group] = $0.lastIndex } }
        return ends
    }

    fileprivate mutating func shedMessagesCount() -> Int {
        process.readFirst { $0.shedMessagesCount } ?? 0
    }
}
