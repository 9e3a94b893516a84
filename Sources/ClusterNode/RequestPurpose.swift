import Base
import CoordinationService
import Gateway
import Messages
import Replication

/// What the result of a request of this node is for.
enum RequestPurpose: Sendable {
    /// A request of the gateway or of the hooks.
    case gateway(RequestID, AnswerShape)
    case post(RequestID, sender: UserID)
    /// A part of one of the `MergedQueries`.
    case part(of: RequestID)
    /// The query of `BlockChecks`.
    case blocks
    /// Where the chats of a chat list are.
    case list(RequestID)
    /// A part of a chat list.
    case heads(RequestID, ReplicaGroupID)
    /// A membership change that the message group of its chat has to apply.
    case applyChange(ChatID, version: UInt64)
    /// A membership change that is applied and leaves the outbox.
    case removeRecord(ChatID, version: UInt64)
    /// The list of revoked tokens.
    case revocations
    /// A batch of the `AuditQueue`.
    case audit
    /// How far the coordination tree must be applied to say which nodes are registered.
    case treeIndex(Requester)
    case admin(ConnectionID, AdminOperation)
    /// The read before a group's state is captured for a backup.
    case backup(UInt64, ReplicaGroupID)
    case barrier(CoordinationBarrier)
    /// A question of the `AttachmentSweep`.
    case sweep(AnswerShape)
    case marks

    /// How the bytes of an answer are read.
    enum AnswerShape: Sendable {
        case membershipReply, membershipAnswer, messageReply, messageAnswer
    }
}
