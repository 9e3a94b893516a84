import Admin
import Base
import CoordinationService
import CrossGroup
import Replication

/// Who waits for the response to a request of this node. Each caller has its own case.
enum RequestPurpose: Sendable {
    /// A request of the gateway, which serves the chat clients.
    case gateway(RequestID)
    /// A request of the gateway that may wait to share a frame, such as for typing or a read
    /// receipt.
    case deferrable(RequestID)
    /// A message that a client sends. Its answer must not name those who have blocked the sender.
    case post(RequestID, sender: UserID)
    /// A command with which the gateway reserves an attachment that a client's call is about to
    /// use. A backup delays its response.
    case attachmentHold(RequestID)
    /// A request of the `HookDispatcher`.
    case hook(RequestID)
    /// A subrequest of one of the `MergedQueries`.
    case subrequest(of: RequestID, ReplicaGroupID)
    /// A step of one of the `AccountRequests`.
    case step(AccountStepID)
    /// A batch or a removal of the `CrossPartitionDispatcher`.
    case crossPartition(RequestID)
    /// The query of `BlockChecks`, which asks which users of this group hide their presence from a
    /// sender.
    case blocks(ReplicaGroupID)
    /// The query for the partitions that have a user's chats, with which a chat list begins.
    case list(RequestID)
    /// The query of a chat list for the user's chats in one message group.
    case heads(RequestID, ReplicaGroupID)
    /// Collected marks. They go to the successors if the group was split.
    case marks([CollectedMark], ReplicaGroupID)
    /// A membership change that the message group of its chat has to apply.
    case applyChange(ChatID, version: UInt64)
    /// A membership change that is applied and leaves the outbox.
    case removeRecord(ChatID, version: UInt64)
    /// The list of revoked tokens.
    case revocations(ReplicaGroupID)
    /// A batch of the `AuditQueue`.
    case audit
    /// How far the coordination tree must be applied to say which nodes are registered.
    case registrations(Requester)
    /// The `AdminOperation` of this connection.
    case admin(ConnectionID)
    /// How far the coordination tree must be applied before an operator reads it.
    indirect case treeRead(ConnectionID, TreeSubject)
    /// The read before a group's state is captured for a backup.
    case backup(UInt64, ReplicaGroupID)
    /// How far the coordination tree must be applied before the reads of ZooKeeper's clients are
    /// answered.
    case barrier(CoordinationBarrier)
    /// A read that confirms this node's registration: see `SessionRenewals`.
    case renewal(sentAt: Instant, epoch: Int)
    /// A question of the `AttachmentSweep`, which looks for unused attachments.
    case sweep
    /// The command that ends a batch of the `BucketMaintenance`.
    indirect case maintenance(BucketMaintenance.Ticket)
    /// A step of the `ChatReconciler` for this membership group.
    case reconciliation(ReplicaGroupID)
    /// Nobody waits. If the command fails, a later one makes up for it.
    case unawaited
}
