import Base
import ChatWire
import ClientOperations
import Credentials
import MessageWire

/// What continues when the answer to a request arrives.
enum PendingOperation: Sendable {
    // Indirect, so that the cases of the busy path are small and quick to copy.
    indirect case operation(any RunningOperation, RequestContext)
    indirect case key(KeyCheck)
    /// An operation that waits for an issuer's worker.
    indirect case signature(any RunningOperation, RequestContext)
    /// A code or a notice that waits for the answer of a hook or of the mail server.
    indirect case notice(NoticeQueue.Notice)
    /// A message on the busy path. It needs no operation, only the context for the answer.
    case post(RequestContext, since: Instant)
    /// The same for a deletion or the removal of a reaction, which the audit log may need.
    indirect case deletion(Post, RequestContext, since: Instant)
    /// The same for a message or an edit with attachments.
    indirect case heldPost([AttachmentHold], RequestContext, Instant)
    /// A post on its way through the app's check.
    case check(MessageChecks.Ticket)
    /// Whose message this post has deleted.
    indirect case deleted(Post, RequestContext)
    indirect case download(Download, RequestContext)
    indirect case part(PendingPart, since: Instant)
    /// The refusal of a call that revokes tokens, until all nodes know of earlier revocations.
    indirect case refusal(ErrorReport, RequestContext)
    /// The account that is to get a code. The caller has its answer already.
    case code(AccountCode.Purpose)
    /// Nobody waits for the answer.
    case unanswered

    // Sessions.
    case join(ConnectionID)
    /// What a user may have missed of a group.
    case updates(UserID, ReplicaGroupID)
    indirect case archive(ArchiveReview)

    // What may be lost.
    /// The groups of a user whose home node is gone.
    case lostHome
    /// Whose presence a session may see.
    case watch(ConnectionID)
    indirect case signal(PendingSignal)
    /// Which of these recipients a block keeps from a signal.
    indirect case audience(PendingSignal, [UserID])
    /// Who gets which part of a batch of receipts.
    case receipts(ReceiptQueue.Batch)
}
