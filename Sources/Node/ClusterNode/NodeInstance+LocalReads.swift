import Base
import ClusterRequests
import MessageWire
import NodeReplicas
import Placement
import Raft
import Replication

/// A query for a message group, which either this node's replica or the leader answers.
struct MessageRead: Sendable {
    let payload: Bytes
    let place: (group: ReplicaGroupID, partition: PartitionID?)
    let handling: RequestHandling
    let purpose: RequestPurpose
}

extension MessageQuery {
    /// Whether a follower answers the query. Name only queries that need nothing but replicated
    /// state. The totals for badges, for example, must stay with the leader, which records them.
    fileprivate var isServedByFollowers: Bool {
        switch self {
        case .page, .filtered: true
        case .byKey(let query): query.isServedByFollowers
        default: false
        }
    }
}

/// Serves users' queries from this node's own replica, at a read index from the leader.
///
/// Whatever this node cannot serve goes to the leader: if its replica lags or was split, or if a
/// history file is missing, already purged, damaged or slow to read.
extension NodeInstance {
    mutating func submitRead(_ wanted: MessageRead, of query: MessageQuery, at moment: Moment) {
        let group: ReplicaGroupID = wanted.place.group
        guard query.isServedByFollowers, wanted.handling.origin == .user,
            tables.format.has(.localReads), mayReadLocally(), !localReads.read({ $0.isFull }),
            replicas.expectsToServe(group)
        else { return sendToLeader(wanted, at: moment) }
        localReads.value.add(wanted, in: group)
    }

    /// Asks for the read indexes that the reads of this iteration of the event loop need.
    mutating func askForReadIndexes(at moment: Moment) {
        guard localReads.read({ $0.hasCollected }) else { return }
        for (question, group) in localReads.value.takeQuestions() {
            let purpose: RequestPurpose = .readIndex(question)
            let handling: RequestHandling = self.handling(.harmless, for: purpose)
            let report: Bytes = replicas.takeScanReport(of: group)
            router.submit(
                report, to: (group, nil), as: .readIndex, handling, for: purpose,
                at: moment.monotonic)
        }
    }

    mutating func questionFinished(
        _ question: RequestID, with result: RequestResult, in group: ReplicaGroupID,
        at moment: Moment
    ) {
        let reads: [MessageRead] = localReads.value.takeReads(of: question)
        switch result {
        case .done(let bytes):
            do throws(DecodeFailure) {
                let index: ReadIndex = try ReadIndex(decoding: bytes)
                drive(group, .receivedReadIndex(index), at: moment)
                for wanted in reads { serveLocally(wanted, at: index, moment) }
            } catch {
                observations.append(.answerUndecodable(group, error))
                for wanted in reads {
                    finish(wanted.purpose, with: .failed(.undecodable), at: moment)
                }
            }
        case .ended:
            for wanted in reads { sendToLeader(wanted, at: moment) }
        case .notLeader, .overloaded, .diskFull, .lost, .unknown:
            // The router has retried the question for as long as it would have retried the reads.
            for wanted in reads { finishRead(wanted, with: result, at: moment) }
        }
    }

    mutating func sendToLeader(_ wanted: MessageRead, at moment: Moment) {
        // The group may have been split while the read waited.
        var place: (group: ReplicaGroupID, partition: PartitionID?) = wanted.place
        if let partition = place.partition { place.group = tables.partitions.group(of: partition) }
        router.submit(
            wanted.payload, to: place, as: .query, wanted.handling, for: wanted.purpose,
            at: moment.monotonic)
    }

    mutating func finishRead(_ wanted: MessageRead, with result: RequestResult, at moment: Moment) {
        let submitted: SubmittedRequest = SubmittedRequest(
            group: wanted.place.group, kind: .query, payload: wanted.payload)
        requestFinished(wanted.purpose, result, submitted, at: moment)
    }

    private mutating func serveLocally(_ wanted: MessageRead, at index: ReadIndex, _ moment: Moment)
    {
        let group: ReplicaGroupID = wanted.place.group
        guard mayReadLocally(), let response = replicas.serve(wanted.payload, at: index, in: group)
        else { return sendToLeader(wanted, at: moment) }
        switch response {
        case .now(let answer): finishRead(wanted, with: .done(answer), at: moment)
        case .reading(let reading):
            read(reading, of: group, for: .localRead(wanted, reading), at: moment)
        }
    }

    /// It changes nothing, but is `mutating` so that the compiler does not copy the node.
    private mutating func mayReadLocally() -> Bool {
        takesPart && !work.isFull && !storage.watch.areReadsUnhealthy
    }
}
