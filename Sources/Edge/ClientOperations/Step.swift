public import Base
public import ChatWire
public import ClusterRequests
public import Credentials
public import MembershipWire
public import MessageWire

/// What the gateway does next for an operation, which is a running call of the HTTP API.
public enum Step: Sendable {
    /// Send a request to a replica group. The operation gets the answer.
    case ask(ClusterRequest)
    /// Send a request whose answer nobody waits for, and go on with the step.
    indirect case tell(ClusterRequest, then: Step)
    /// Like `ask`, for an attachment part. The gateway may delay it so that messages are not
    /// slowed.
    indirect case store(ClusterRequest, bytes: Int)
    /// Run slow work on a worker thread. The operation gets the result.
    case work(OperationWork)
    /// Do something about a mailed code, and go on with `then` unless that is refused.
    indirect case code(CodeStep, then: Step)
    /// Make 128 bits that nobody can guess.
    case makeSecret
    /// Look up the account for a log-in, unless the client has to wait after wrong guesses.
    case findAccount(name: String)
    /// Check the signature of a refresh token.
    case readRefreshToken(Bytes)
    /// Take a *hold*: a temporary reference that keeps an attachment from being deleted while the
    /// operation runs. The operation gets the message group's answer.
    case hold(AttachmentClaim)
    /// *Settle* the holds: turn them into permanent references (claims), or withdraw them if the
    /// result is a refusal. Then go on with `then`.
    indirect case settle([AttachmentHold], after: OperationResult, then: Step)
    /// Another operation goes on in the place of this one.
    case continueWith(any RunningOperation)
    /// The call starts anew with this request.
    indirect case restart(any Operation.Type, OperationRequest)
    case end(OperationResult)
    /// End, and add an entry to the audit log.
    case audit(AuditedAct, end: OperationResult)

    // The following steps also end the operation. The gateway makes their results.

    /// Add a user's message to its chat, and answer with the acknowledgement.
    case post(Post)
    /// Like `post`, for a server key. Its messages skip the app's check.
    case postByKey(Post)
    /// Add a message that an operation has prepared, for example by taking holds on its
    /// attachments. Then settle these holds.
    indirect case postHeld(Post, [AttachmentHold])
    /// Send a signal, such as a typing indicator. Without `recipients`, the sender must be a member
    /// who may write.
    indirect case signal(SignalCall, recipients: [UserID]?)
    /// Answer with the bytes of an attachment.
    case download(Download)
    /// Answer with the first tokens of a log-in. `name` is what the user has typed. `isProof` says
    /// whether the log-in is fresh enough to stand in for the password in sensitive calls.
    indirect case openSession(name: String, OpenedLogIn, asCookie: Bool, isProof: Bool = true)
    /// Answer with the new pair of tokens that replaces a used refresh token.
    indirect case renewSession(RefreshToken, OpenedLogIn, asCookie: Bool)
    /// Answer that the name or the password is wrong, and remember the guess.
    case rejectLogIn(name: String)
    /// Answer that a user of this identity provider gets no account, and log the reason.
    case rejectNewUser(issuer: String)
    /// Answer with the user's home node.
    case showHomeNode(UserID)
    /// Answer with the ways to log in.
    case showLogIns
    /// Answer with this list, and with the presence of the friends in it. The friends in `hiding`
    /// appear offline.
    case showFriends(FriendsAnswer, hiding: Set<UserID> = [])
    /// Begin a session that long polling carries.
    case beginPolling(Hello, AccessToken)
    /// Pass a request to its long-polling session.
    case poll(PollRequest)
}

/// What an operation wants done about a code that resets a password or confirms an e-mail address.
/// Such codes reach the user by mail or through the operator's webhook.
public enum CodeStep: Sendable {
    /// Counts the request, and refuses it if the client's network has asked for too many codes.
    case countRequest
    case sendReset(Account)
    case sendConfirmation(Account)
    /// Sends a reset code if an account has this address. The operation does not wait for that.
    case offerReset(to: String)
    /// Sends a code if the user has just entered an address. The operation does not wait for that.
    case offerConfirmation(to: UserID)
    /// Refuses while this node has not read each membership group's list of revocations. `check`
    /// needs only the list of one account's group, but a refusal at that later step would reveal
    /// that the account exists.
    case requireAllLists
    /// Refuses a code that is not valid for this account and purpose.
    case check(AccountCode, as: AccountCode.Purpose, Account)
    /// Forgets this client's wrong passwords for this account name or e-mail address, so that they
    /// do not delay its next log-in.
    case forgiveGuesses(at: String)
}
