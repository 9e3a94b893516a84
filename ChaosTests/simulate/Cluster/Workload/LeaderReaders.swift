import Base
import ChatWire
import ClusterNode
import FaultTesting
import HTTPWire
import Placement
import Raft
import ZooKeeperWire

/// Looks for stale reads. As soon as a client has an acknowledgement, clients read at each node
/// that still takes itself for the leader of that group, although a later term has one. They also
/// read pages at the nodes that still follow such a leader.
///
/// That lasts a fraction of a second, so random reads seldom reach such a node. The nodes' state
/// only aims the reads. `Linearizable` and `OrderIsReal` judge the pages, and
/// `OperationsAreLinearizable` the znodes, by what the clients saw.
///
/// Do not combine `refusingPartition` with `rollBack`. A node that starts does not wait for peers
/// that refuse it, so it may miss that its disk was rolled back.
struct LeaderReaders: Sendable {
    /// A request for the newest page, by the sender of an acknowledged message.
    private struct Read: Sendable {
        let send: History.Send
        let node: Int
        let processNumber: UInt32
        let connection: ConnectionID
        let invoked: WorldTime
    }

    /// Only this many of the newest sends are searched for new acknowledgements.
    private static let recentSendsCount: Int = 32

    /// The most concurrent reads at one node. Each further one multiplies the orders that a checker
    /// must try.
    private static let readsMaximum: Int = 4

    private var reads: [Read] = []
    /// The time of the previous event.
    private var lastEventAt: WorldTime = .start
    private var lastZxid: Zxid = .zero

    /// Nil unless the plan has a fault that lets a leader overlap with its successor.
    init?(plan: FaultPlan) {
        let kinds: [NemesisKind] = [
            .refusingPartition, .otherTimeouts, .otherSettings, .suspend, .holdLink,
        ]
        guard kinds.contains(where: plan.has) else { return nil }
    }

    /// Collects finished reads, and begins new ones after an acknowledgement. Call it after each
    /// event.
    mutating func advance(
        _ workload: inout Workload, _ coordination: inout CoordinationWorkload,
        _ cluster: inout SimulatedCluster
    ) {
        reads.removeAll { Self.finish($0, &workload, &cluster) }
        if cluster.coordination.highestReported > lastZxid {
            lastZxid = cluster.coordination.highestReported
            let deposed: [Int] = Self.deposedLeaders(of: GroupNumbers.coordination, &cluster)
            if !deposed.isEmpty { coordination.readZnode(at: deposed, &cluster) }
        }
        // Waits until time has passed, because a read that begins at the very time of an
        // acknowledgement counts as concurrent with it, and could rightly miss the message.
        guard cluster.now > lastEventAt else { return }
        for send in workload.history.sends.suffix(Self.recentSendsCount)
        where send.completed == lastEventAt && send.acceptedAt != nil {
            guard let token = workload.currentToken(of: send.client) else { continue }
            readPage(after: send, token: token, &cluster)
        }
        lastEventAt = cluster.now
    }

    /// The nodes at which to read. The leader of a held link is one for as long as the link is
    /// held, even after its re-election.
    private static func deposedLeaders(
        of group: ReplicaGroupID, _ cluster: inout SimulatedCluster
    ) -> [Int] {
        if let held = cluster.heldLink, held.group == group, cluster.now < held.endsAt {
            return [held.leader]
        }
        let leaders: [(node: Int, term: Term)] = cluster.leaders(of: group)
        return leaders.filter { own in leaders.contains { $0.term > own.term } }.map(\.node)
    }

    /// The nodes whose replicas follow one of `leaders`, although a later term has a leader.
    private static func followers(
        of leaders: [Int], in group: ReplicaGroupID, _ cluster: inout SimulatedCluster
    ) -> [Int] {
        guard !leaders.isEmpty, let newest = cluster.leaders(of: group).map(\.term).max() else {
            return []
        }
        var found: [Int] = []
        for node in cluster.nodes.indices where !leaders.contains(node) {
            cluster.nodes[node].forEachReplica { raft in
                guard raft.group == group, raft.term < newest, let leader = raft.leader else {
                    return
                }
                if leaders.contains(Int(leader.rawValue) - 1) { found.append(node) }
            }
        }
        return found
    }

    private mutating func readPage(
        after send: History.Send, token: Bytes, _ cluster: inout SimulatedCluster
    ) {
        let group: ReplicaGroupID = cluster.growth.messageGroup(of: send.chat)
        let request: Request = Request(.read(send.chat, after: nil)).with(token)
        let deposed: [Int] = Self.deposedLeaders(of: group, &cluster)
        let followers: [Int] = Self.followers(of: deposed, in: group, &cluster)
        for node in deposed + followers {
            guard reads.count(where: { $0.node == node }) < Self.readsMaximum,
                let connection = cluster.beginDirectCall(request, to: node)
            else { continue }
            cluster.recordLine(
                "client\(send.client + 1) reads \(send.chat) at deposed n\(node + 1)")
            cluster.count(.pagesAtDeposedLeaders)
            reads.append(
                Read(
                    send: send, node: node, processNumber: cluster.nodes[node].processNumber,
                    connection: connection, invoked: cluster.now))
        }
    }

    /// Adds the page to the history. Returns false while the read still waits for its response.
    private static func finish(
        _ read: Read, _ workload: inout Workload, _ cluster: inout SimulatedCluster
    ) -> Bool {
        let response: HTTPResponse? = cluster.directCalls[read.connection]?.response
        guard response != nil || !cluster.isCurrentProcess(read.node, read.processNumber) else {
            return false
        }
        cluster.directCalls[read.connection] = nil
        // A refusal is ignored here, because the user may have left or logged out meanwhile.
        guard let response, response.status == 200 else { return true }
        do throws(FrameFailure) {
            let page: EntryPage = try EntryPage(decoding: response.body)
            var reading: History.Reading = History.Reading(
                client: read.send.client, user: read.send.user, chat: read.send.chat,
                times: read.invoked...cluster.now, entries: page.entries, head: page.head)
            reading.node = read.node
            workload.history.readings.append(reading)
        } catch {
            cluster.violations.append(
                Violation("AnswersAreWellFormed", "a page of n\(read.node + 1): \(error)"))
        }
        return true
    }
}
