import Admin
import Base
import CoordinationService
import CrossGroup
import Replication

/// Who waits for the response to a request of this node. Each caller has its own case.
enum RequestPurpose: Sendable {
    /// A request of the gateway, which serves the chat clients.
    case gateway(RequestID)
    /// A request of the gateway that is not urgent, such as for typing or a read receipt. It may
    /// wait briefly, to share a frame between nodes or a sync with other work.
    case deferrable(RequestID)
    /// A message that a client sends. The acknowledgement lists the offline recipients, and must
    /// leave out those who hide their presence from the sender, for example by a block.
    case post(RequestID, sender: UserID, chat: ChatID)
    /// A command with which the gateway reserves an attachment that a client's call is about to
    /// use. Its response is held back while a backup captures the groups' states.
    case attachmentHold(RequestID)
    /// A request of the `HookDispatcher`.
    case hook(RequestID)
    /// One message group's share of a query whose answers `MergedQueries` merges.
    case subrequest(of: RequestID, ReplicaGroupID)
    /// A request to one membership group, for a call about accounts (`AccountRequests`).
    case step(AccountStepID)
    /// Delivers a batch of cross-partition commands, or removes delivered ones from their sender's
    /// queue (`CrossPartitionDispatcher`).
    case crossPartition(RequestID)
    /// The query of `BlockChecks`, which asks which users of this group hide their presence from a
    /// sender.
    case blocks(ReplicaGroupID)
    /// The query for the partitions that have a user's chats, with which a chat list begins.
    case list(RequestID)
    /// The query of a chat list for the user's chats in one message group.
    case heads(RequestID, ReplicaGroupID)
    /// A batch of marks. They go to the successors if the group was split.
    case marks([CollectedMark], ReplicaGroupID)
    /// A membership change that the message group of its chat has to apply.
    case applyChange(ChatID, version: UInt64)
    /// Removes a membership change from the outbox, after the message group has applied it.
    case removeRecord(ChatID, version: UInt64)
    /// The list of revoked tokens.
    case revocations(ReplicaGroupID)
    /// A batch of records for the audit log (`AuditQueue`).
    case audit
    /// Asks how far this node must apply the coordination tree to know all registered nodes. A call
    /// that revokes tokens waits for the acknowledgements of those nodes.
    case registrations(Requester)
    /// The `AdminOperation` of this connection.
    case admin(ConnectionID)
    /// Asks how far this node must apply the coordination tree before an operator reads it.
    indirect case treeRead(ConnectionID, TreeSubject)
    /// The read before a group's state is captured for a backup.
    case backup(UInt64, ReplicaGroupID)
    /// Asks how far this node must apply the coordination tree before it answers the reads of
    /// ZooKeeper's clients.
    case barrier(CoordinationBarrier)
    /// A read that confirms this node's registration: see `SessionRenewals`. `epoch` counts the
    /// changes of the coordination group's leadership that this node had seen when it sent the
    /// read.
    case renewal(sentAt: Instant, epoch: Int)
    /// A question of the `AttachmentSweep`, which looks for unused attachments.
    case sweep
    /// The command that records the outcome of a batch of work in the S3 bucket
    /// (`BucketMaintenance`).
    indirect case maintenance(BucketMaintenance.Ticket)
    /// A request of the `ChatReconciler`, which makes this membership group and the other groups
    /// agree again after a restore or a recovery.
    case reconciliation(ReplicaGroupID)
    /// Nobody waits. If the command fails, a later one makes up for it.
    case unawaited
}
