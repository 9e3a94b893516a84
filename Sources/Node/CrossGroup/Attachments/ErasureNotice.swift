import Base
import ClusterRequests
import MembershipWire
import MessageWire
import Messages
import Placement
import Settings

/// Tells other groups what they must erase because of a message group's deletions and purges.
///
/// The message group keeps each such duty in its state until all requests have succeeded, so a new
/// leader goes on with it.
struct ErasureNotice: Sendable {
    private let group: ReplicaGroupID
    /// Takes the duty out of the group's state.
    private let completion: ExpiryCommand
    private var requests: [ClusterRequest]
    private var isComplete = true

    /// For the membership groups, after a purge has covered deleted chats; nil if none has.
    ///
    /// Any of them may have had a chat's title or `data` in its log, so the nodes of all replace
    /// their logs. All groups there then write snapshots, which is too much for each deletion.
    /// While one membership group has no majority, each round tells all of them again. A node
    /// bounds how often it replaces its log.
    init?(ofChatsIn machine: borrowing MessageMachine) {
        guard let generation = machine.purgeOfDeletedChats else { return nil }
        group = machine.group
        completion = .forgetDeletedChats(generation: generation)
        requests = [.record(.partition(.countErasure))]
    }

    /// For the groups that store the files of destroyed messages; nil if the group lists none.
    ///
    /// Without it their owners could download them again, and they would stay on the disks for a
    /// day.
    init?(ofFilesIn machine: borrowing MessageMachine, _ partitions: PartitionMap) {
        guard let (listed, unused) = machine.expiredFiles else { return nil }
        var byGroup = SortedMap<ReplicaGroupID, [AttachmentClaim]>()
        for claim in unused.claims {
            byGroup[partitions.group(of: claim.attachment.route), default: []].append(claim)
        }
        group = machine.group
        completion = .forgetFiles(listed)
        requests = byGroup.map { store, claims in
            .groupCommand(.expiry(.releaseFiles(ExpiredFiles(claims, by: unused.order))), store)
        }
    }

    /// Report its response to `take`. Nil after the last one.
    mutating func nextRequest() -> ClusterRequest? { requests.popLast() }

    mutating func take(_ response: ClusterResponse) {
        let isDone = response == .message(.marked) || response == .membership(.recorded)
        if isPlanted(.expiredFileForgotten) { return }
        if !isDone { isComplete = false }
    }

    /// A tick moves log time, so that the next attempt also ends younger claims and holds.
    var conclusion: SweepRound.Directive {
        .propose(.expiry(isComplete ? completion : .tick), group)
    }
}
