import Base
import ChatWire
import ClientOperations
import Credentials
import MessageWire

/// What the gateway does next when a replica group or a worker thread answers a request.
enum PendingOperation: Sendable {
    // Most cases are indirect, so that the enum stays small and quick to copy when a message is
    // sent, which is the hot path.
    indirect case operation(any RunningOperation, RequestContext)
    /// A look-up while a server key is verified: of the key, or of the user for whom it acts.
    indirect case key(KeyCheck)
    /// A log-in through an identity provider, which waits for a worker thread to check a token's
    /// signature or to exchange an authorization code.
    indirect case signature(any RunningOperation, RequestContext)
    /// A security notice for a user, or a code that resets a password or confirms an address. It
    /// waits for the answer of a webhook or of the mail server.
    indirect case notice(NoticeQueue.Notice)
    /// An ordinary message. It needs no `RunningOperation`, only the context for the answer.
    case post(RequestContext, since: Instant)
    /// Like `post`, for a deletion or the removal of a reaction, which the audit log may need.
    indirect case deletion(Post, RequestContext, since: Instant)
    /// Like `post`, for a message or an edit with holds, which keep its attachments from being
    /// deleted.
    indirect case heldPost([AttachmentHold], RequestContext, Instant)
    /// A post on its way through the app's check.
    case check(MessageChecks.Ticket)
    /// The look-up of the author of a deleted message, for the audit log.
    indirect case deleted(Post, RequestContext, outcome: String)
    indirect case download(Download, RequestContext)
    /// The command that stores one part of an uploaded attachment.
    indirect case part(PendingPart, since: Instant)
    /// The refusal of a call that revokes tokens, which is held back until all nodes know of the
    /// earlier revocations. The call may be a retry whose first attempt has revoked the tokens.
    indirect case refusal(ErrorReport, RequestContext)
    /// The look-up of the account that is to get a mailed code. The client is already answered.
    case code(AccountCode.Purpose)
    /// Nobody waits for the answer, so it is ignored.
    case unanswered

    // Sessions.
    /// The query for whether anything has changed since the cursor in a client's `hello`.
    case join(ConnectionID)
    /// The query for a replica group's changes that may not have been pushed to a user.
    case updates(UserID, ReplicaGroupID)
    /// A step in finding out which archived chats of a user return because of a new message.
    indirect case archive(ArchiveReview)

    // Requests for things that clients can do without if the request fails.
    /// The query for whose presence a session may see.
    case watch(ConnectionID)
    /// The query for who gets a `typing` frame, or a `signal` frame with an app's own data.
    indirect case signal(PendingSignal)
    /// The query for which of these recipients must not get a signal because one user has blocked
    /// the other.
    indirect case audience(PendingSignal, [UserID])
    /// The query for who may get each of a batch of delivery and read receipts.
    case receipts(ReceiptQueue.Batch)
}
