import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire
import Messages
import Placement
import Settings

/// Tells other groups what they must erase because of a message group's deletions and purges.
///
/// The message group records in its state that a notice is due, and keeps that record until all
/// requests have succeeded, so a new leader goes on with it.
struct ErasureNotice: Sendable {
    private let group: ReplicaGroupID
    /// The command that removes that record.
    private let completion: ExpiryCommand
    private var requests: [ClusterRequest]
    /// Whether all requests so far have succeeded.
    private var isComplete = true

    /// A notice to the membership groups that deleted chats have been purged; nil if none is due.
    ///
    /// Any membership group may have had such a chat's title or `data` in its log. To get rid of
    /// these bytes, all their nodes replace the files of their write-ahead logs. All groups on
    /// those nodes then write snapshots, which is too costly to do for each deletion. While one
    /// membership group has no majority, each attempt notifies all of them again, but a node limits
    /// how often it replaces its log.
    init?(ofChatsIn machine: borrowing MessageMachine) {
        guard let generation = machine.purgeOfDeletedChats else { return nil }
        group = machine.group
        completion = .forgetDeletedChats(generation: generation)
        requests = [.record(.partition(.countErasure))]
    }

    /// A notice to the membership groups that they can free deleted chats; nil if none is due.
    init?(ofFreedChatsIn machine: borrowing MessageMachine) {
        let freed: [FreedChat] = machine.untoldFreedChats
        guard !freed.isEmpty else { return nil }
        group = machine.group
        completion = .confirmFreed(freed.map(\.chat))
        requests = [.record(.partition(.freeChats(freed)))]
    }

    /// A notice to the groups that store the attachments of destroyed messages; nil if there are
    /// none. It releases the messages' *claims*, the references that keep attachments alive.
    ///
    /// An upload has a claim of its own for a day, which the notice releases too. Otherwise the
    /// uploaders could still download these attachments, and they would stay on the disks that
    /// long.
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

    /// The next request, whose response goes to `take`. Nil after the last one.
    mutating func nextRequest() -> ClusterRequest? { requests.popLast() }

    mutating func take(_ response: ClusterResponse) {
        // These are the replies for plain success from a message group and a membership group.
        let isDone = response == .message(.marked) || response == .membership(.recorded)
        if isPlanted(.expiredFileForgotten) { return }
        if !isDone { isComplete = false }
    }

    /// The command to propose after the last response. After a failure it is a tick, which only
    /// advances the group's log time. An attempt releases only claims that are older than log time,
    /// so the tick lets the next attempt release newer ones.
    var conclusion: SweepRound.Directive {
        .propose(.expiry(isComplete ? completion : .tick), group)
    }
}
