public import Base
public import ChatWire
public import ClusterRequests
public import Credentials
public import MembershipWire
public import MessageWire

/// What the gateway does next for an operation.
public enum Step: Sendable {
    case ask(ClusterRequest)
    /// Send a request whose answer nobody waits for, and go on with the step.
    indirect case tell(ClusterRequest, then: Step)
    /// The same as `ask` for a part of an upload, which gives way to messages.
    indirect case store(ClusterRequest, bytes: Int)
    case work(OperationWork)
    /// Go on with the second step, unless the first refuses.
    indirect case code(CodeStep, then: Step)
    /// Make 128 bits that nobody can guess.
    case makeSecret
    /// Look up the account for a log-in, unless the client has to wait after wrong guesses.
    case findAccount(name: String)
    /// Check the signature of a refresh token.
    case readRefreshToken(Bytes)
    /// Keep an attachment for a place while the operation runs. The answer is that of a command.
    case hold(AttachmentClaim)
    /// End the holds of an operation that has this result, and take its last step.
    indirect case settle([AttachmentHold], after: OperationResult, then: Step)
    /// Another operation goes on in the place of this one.
    case continueWith(any RunningOperation)
    /// The call starts anew with this request.
    indirect case restart(any Operation.Type, OperationRequest)
    case end(OperationResult)
    /// End, and add an entry to the audit log.
    case audit(AuditedAct, end: OperationResult)

    // These end the operation as well. Only the gateway knows what their results contain.

    /// Add a user's message and answer with its receipt.
    case post(Post)
    /// The same for a server key, whose messages the app's check does not see.
    case postByKey(Post)
    /// The same after its attachments were checked, with the holds to settle after it.
    indirect case postHeld(Post, [AttachmentHold])
    /// Pass a signal on. Without `recipients`, the sender must be a member who may write.
    indirect case signal(SignalCall, recipients: [UserID]?)
    /// Answer with the bytes of an attachment.
    case download(Download)
    /// Answer with the first tokens of a log-in. `name` is the one that the user has typed.
    indirect case openSession(name: String, OpenedLogIn, asCookie: Bool, isProof: Bool = true)
    /// Answer with the tokens that follow a used one.
    indirect case renewSession(RefreshToken, OpenedLogIn, asCookie: Bool)
    /// Answer that the name or the password is wrong, and remember the guess.
    case rejectLogIn(name: String)
    /// Answer with the user's home node.
    case showHomeNode(UserID)
    /// Answer with the ways to log in.
    case showLogIns
    /// Answer with this list, and with the presence of the friends in it. Those who hide it appear
    /// offline.
    case showFriends(FriendsAnswer, hiding: Set<UserID> = [])
    /// Begin a session that long polling carries.
    case beginPolling(Hello, AccessToken)
    case poll(PollRequest)
}

/// What an operation wants done about a code that goes by hook or mail.
public enum CodeStep: Sendable {
    /// Refuses a network that has asked for too many codes.
    case countRequest
    case sendReset(Account)
    case sendConfirmation(Account)
    /// Sends a reset code if an account has this address. The operation does not wait for that.
    case offerReset(to: String)
    /// Sends a code if the user has just entered an address. The operation does not wait for that.
    case offerConfirmation(to: UserID)
    /// Refuses while this node lacks a list of revocations. `check` needs only that of its account,
    /// but its refusal would tell a stranger that the account exists.
    case requireAllLists
    case check(AccountCode, as: AccountCode.Purpose, Account)
    case forgiveGuesses(at: String)
}
