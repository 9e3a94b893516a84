import Base
import ChatSchema
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire
import MessageWire
import Settings

/// One call of the HTTP API: its endpoint, who may use it, and what it does.
///
/// An operation is a small state machine. `start` returns the first step, and each answer leads to
/// the next one. It knows its request and the answers, and nothing else of the gateway.
protocol Operation: RunningOperation {
    static var endpoint: Endpoint { get }
    /// For `/openapi.json`. Answers name the fields of a body that it does not list as ignored.
    static var contract: Contract { get }
    /// Whether the call ends log-ins, so that its repeat may find nothing left to do.
    static var revokesTokens: Bool { get }
    /// Reads the path, the query and the body. The user is already authenticated.
    init(_ request: OperationRequest) throws(ErrorReport)
    /// The fields of the contract that have no effect for this caller, or in this cluster format.
    static func unavailableFields(for request: OperationRequest) -> [String]
}

extension Operation {
    static var revokesTokens: Bool { false }

    static func unavailableFields(for request: OperationRequest) -> [String] { [] }

    /// Whether the call changes something. Long polling only carries frames, and a chunk of a file
    /// has no fields.
    static var namesIgnoredFields: Bool {
        let endpoint = endpoint
        return !endpoint.method.equals("GET") && !endpoint.segments[0].equals("poll")
            && contract.body != .file
    }
}

/// The steps of an operation.
protocol RunningOperation: Sendable {
    mutating func start() -> Step
    /// Returns nil for a failure, a refusal or an unexpected answer, which all operations report in
    /// the same way.
    mutating func next(_ answer: ClusterResponse) -> Step?
    mutating func next(_ result: GatewayWorkResult) -> Step?
    mutating func next(_ token: RefreshToken) -> Step?
    mutating func next(_ secret: InviteSecret) -> Step?
}

extension RunningOperation {
    mutating func next(_ answer: ClusterResponse) -> Step? { nil }
    mutating func next(_ result: GatewayWorkResult) -> Step? { nil }
    mutating func next(_ token: RefreshToken) -> Step? { nil }
    mutating func next(_ secret: InviteSecret) -> Step? { nil }
}

/// What the gateway does next for an operation.
enum Step: Sendable {
    case ask(ClusterRequest)
    /// Send a request whose answer nobody waits for, and go on with the step.
    indirect case tell(ClusterRequest, then: Step)
    /// The same as `ask` for a part of an upload, which gives way to messages.
    indirect case store(ClusterRequest, bytes: Int)
    case work(GatewayWork)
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
    case audit(AuditEntry, end: OperationResult)

    // These end the operation as well. Only the gateway knows what their results contain.

    /// Add a user's message and answer with its receipt.
    case post(Post)
    /// The same for a server key, whose messages the app's check does not see.
    case postByKey(Post)
    /// The same after its attachments were checked, with the holds to settle after it.
    indirect case postHeld(Post, [AttachmentHold])
    /// Pass a signal on. Without `recipients`, the sender must be a member who may write.
    indirect case signal(PostSignal, recipients: [UserID]?)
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

/// A request without its method and path.
struct OperationRequest: Sendable {
    /// The ids and keys in the path, in order.
    var ids: [Bytes] = []
    var query = Query(Bytes())
    var body = RequestBody.value(nil)
    /// When the operation starts, as the nodes agree on it.
    var time = WallTime(milliseconds: 0)
    /// Empty for none.
    var idempotencyKey = Bytes()
    /// The field `Range` of an HTTP request.
    var range: String?
    var attachments = AttachmentSettings()
    /// Those in force, for the words of refusals.
    var limits = MachineLimits()
    /// The one in force.
    var format = ClusterFormat.newest
    var reach = AccountReach.everybody
    var hasDirectory = false
    /// How many message groups the cluster has. An unknown number counts as many.
    var messageGroupsCount = Int.max
    /// The setting `accounts.strict`.
    var isStrict = false
    var sendsResetCodes = false
    /// What authenticator apps call the cluster.
    var serviceName = ""
    /// Only for a log-in and a refresh.
    var logInTerms = LogInTerms()
    var push = PushOffer()
    var identity = Identity.nobody
    /// Of an HTTP request; nil in a `call` frame.
    var token: AccessToken?
    /// The refresh token of a page of this cluster.
    var refreshCookie: Bytes?
    /// Of an HTTP request with a key. `identity` is its bot, or the user of `On-Behalf-Of`.
    @Indirect var serverKey: ServerKey?

    var user: UserID { identity.user }

    func id<ID: Identifier>(_ position: Int = 0) throws(ErrorReport) -> ID
    where ID.RawValue == UInt64 {
        guard let number = ids[position].decimalNumber else {
            throw ErrorReport(
                .notFound, "an id in the path must be a number below 2^64: 1, not c1 or a name")
        }
        return ID(rawValue: number)
    }

    func key(_ position: Int = 0) throws(ErrorReport) -> String {
        guard let key = ids[position].text else {
            throw ErrorReport(.notFound, "a key in the path must be UTF-8")
        }
        return key
    }

    /// Until the upgrade is finished, all nodes answer a new call as those of format 2 do.
    func requireThirdFormat(for endpoint: Endpoint) throws(ErrorReport) {
        guard format >= .third else { throw .unknownOperation(endpoint.route) }
    }

    func body<Value: Body>(_ type: Value.Type) throws(ErrorReport) -> Value {
        try body.decode(type).get()
    }
}
