import Base
import ClusterNode
import FaultTesting
import Peering
import Placement
import Raft
import Replication

/// A fault that waits for its trigger.
enum TriggeredFault: Hashable, Sendable {
    /// Ends a node that has just requested or granted a vote.
    case voter(ProcessEnd)
    /// Isolates the next new leader.
    case newLeader
    /// Kills the next node whose log has written, but not yet synced, the record of a new snapshot.
    /// It then cuts the power while the node's next process recovers.
    case snapshotRecord
    /// Cuts the power of the next node that syncs several sectors of its log, so that only some of
    /// them reach the disk. With `cutsAll`, the other nodes lose power too.
    case logWrite(cutsAll: Bool)
}

/// Reads the votes, requests and replies in the nodes' messages.
extension SimulatedCluster {
    /// Inspects a frame that `node` has just sent.
    mutating func inspect(_ frame: Bytes, from node: Int, over connection: ConnectionID) {
        guard let peer = peer(of: node, over: connection) else { return }
        let other = Int(peer.rawValue) - 1
        checkClustersStayApart(sending: frame, from: node, over: connection)
        nodes[node].sent.frames += 1
        nodes[node].sent.bytes += frame.count
        comparisons.frames += 1
        var hasVoted = false
        do throws(DecodeFailure) {
            for section in sections(in: frame) {
                nodes[node].sent.sections += 1
                let group = section.group
                switch section.kind {
                case .consensus where Self.isVote(section.body):
                    let envelope = try ReplicaEnvelope<RaftMessage>(decoding: section.body)
                    raft.votes.record(
                        envelope.content, group: group, from: node, envelope.from, to: other,
                        into: &violations)
                    hasVoted = true
                case .request:
                    let routed = try RoutedRequest(group: group, decoding: section.body)
                    let sent = request(routed.request, group, from: node, to: other)
                    replies.sent(sent, by: nodes[node].processNumber, into: &violations)
                    try checkHandOver(of: routed, as: sent)
                    if routed.kind == .query { countQuery(routed, from: node, to: other) }
                    if group == GroupNumbers.coordination { slow.treeReader = node }
                case .reply:
                    let (id, result) = try RequestResult.decode(section.body)
                    let answered = request(id, group, from: other, to: node)
                    replies.answered(answered)
                    checkAnswer(result, to: answered)
                case .subscribe: slow.subscriptionsCount += 1
                case .noSpace: BadDayChecks.checkRefusal(of: node, &self)
                default: break
                }
            }
        } catch {
            violations.append(Violation("FramesAreWellFormed", "n\(node + 1): \(error)"))
        }
        if hasVoted { endVoter(node) }
    }

    /// Judges the query by the state of the two replicas at the time when it leaves.
    private mutating func countQuery(_ query: RoutedRequest, from sender: Int, to receiver: Int) {
        var (senderTerm, isDeposed, isConfirmed): (Term, Bool, Bool) = (.zero, false, false)
        nodes[sender].forEachReplica { if $0.group == query.group { senderTerm = $0.term } }
        nodes[receiver].forEachReplica { raft in
            guard raft.group == query.group, raft.role == .leader else { return }
            isDeposed = raft.term < senderTerm
            guard let confirmation = query.confirmation else { return }
            isConfirmed = raft.readIndex(confirmedBy: confirmation) != nil
        }
        if isDeposed { count(.queriesToDeposedLeaders) }
        if isConfirmed { count(.confirmedQueries) }
    }

    func peer(of node: Int, over connection: ConnectionID) -> NodeID? {
        nodes[node].process.readFirst { $0.peer(over: connection) }
    }

    private func request(
        _ id: RequestID, _ group: ReplicaGroupID, from sender: Int, to receiver: Int
    ) -> RepliesAreUnambiguous.Request {
        RepliesAreUnambiguous.Request(
            id: id, group: group, sender: sender, receiver: receiver,
            receivingProcess: nodes[receiver].processNumber)
    }

    mutating func sections(in frame: Bytes) -> [PeerSection] {
        guard frame.count > PeerFrame.headerBytes, frame[5] == PeerFrame.Kind.sections.rawValue
        else { return [] }
        var sections: [PeerSection] = []
        do throws(DecodeFailure) {
            var reader = ByteReader(frame.suffix(from: PeerFrame.headerBytes))
            for _ in 0..<(try reader.read(UInt32.self)) {
                let kind = PeerSection.Kind(rawValue: try reader.read())
                let (group, body) = (ReplicaGroupID(try reader.read()), try reader.readCounted())
                if let kind { sections.append(PeerSection(kind: kind, group: group, body: body)) }
            }
        } catch {
            violations.append(Violation("FramesAreWellFormed", "\(error)"))
        }
        return sections
    }

    /// The ids of the sending and the receiving replica precede the message.
    private static var envelopeHeadBytes: Int { 16 }

    /// Whether the message is a vote request or its response.
    private static func isVote(_ body: Bytes) -> Bool {
        body.count > envelopeHeadBytes && (3...4).contains(body[envelopeHeadBytes])
    }

    private mutating func endVoter(_ node: Int) {
        for end in [ProcessEnd.kill, .powerLoss] where triggeredFaults.contains(.voter(end)) {
            triggeredFaults.removeAll { $0 == .voter(end) }
            transcript.record(now, "n\(node + 1) ends after voting")
            return self.end(node, by: end)
        }
    }

    /// Called when a node has become a leader.
    mutating func recordNewLeader(_ node: Int) {
        guard triggeredFaults.contains(.newLeader) else { return }
        triggeredFaults.removeAll { $0 == .newLeader }
        leaderToIsolate = node
    }
}
