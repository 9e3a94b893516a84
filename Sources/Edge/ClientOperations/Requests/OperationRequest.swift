public import Base
public import ChatWire
public import Credentials
public import MembershipWire
import Settings

/// What an operation knows of its request: the parameters, the body, the caller, and the settings
/// of the node that matter to it.
public struct OperationRequest: Sendable {
    /// The ids and keys in the path, in order.
    var ids: [Bytes]
    var query: Query
    public var body: RequestBody
    /// When the operation starts, by the time that the nodes agree on.
    public var time = WallTime(milliseconds: 0)
    /// The header `Idempotency-Key`; empty if there is none.
    public let idempotencyKey: Bytes
    /// The field `Range` of an HTTP request.
    var range: String?
    var attachments = AttachmentSettings()
    /// The limits in force, so that an error message can say what the limit is.
    public var limits = MachineLimits()
    /// The cluster's format. An operation refuses a new field until the format has its `Feature`.
    public var format: ClusterFormat = .oldestServed
    /// The setting `accounts.reach`: which other users a user may find and contact.
    var reach = AccountReach.everybody
    /// Whether users may search for other users.
    var hasDirectory = false
    var isRegistrationOpen = false
    /// How many message groups the cluster has. `Int.max` if that is not known.
    public var messageGroupsCount = Int.max
    /// What authenticator apps call the cluster.
    var serviceName = ""
    /// What the node adds to the command of a log-in or a refresh, such as the client's IP address.
    public var logInTerms = LogInTerms()
    /// The push services to which this node sends.
    var push = PushOffer()
    public var identity: Identity
    /// The token of an HTTP request; nil in a `call` frame.
    public var token: AccessToken?
    /// The refresh token from the cookie, if the request comes from a web page of this cluster.
    public var refreshCookie: Bytes?
    /// The server key of an HTTP request. `identity` is then the key's bot, or the user that the
    /// header `On-Behalf-Of` names.
    @OnHeap public var serverKey: ServerKey?

    public init(
        ids: [Bytes] = [], query: Query = Query(Bytes()), body: RequestBody = .value(nil),
        idempotencyKey: Bytes = Bytes(), range: String? = nil, identity: Identity = .nobody,
        token: AccessToken? = nil
    ) {
        (self.ids, self.query, self.body) = (ids, query, body)
        (self.idempotencyKey, self.range) = (idempotencyKey, range)
        (self.identity, self.token) = (identity, token)
    }

    public var user: UserID { identity.user }

    public func id<ID: Identifier>(_ position: Int = 0) throws(ErrorReport) -> ID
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

    func body<Value: Body>(_ type: Value.Type) throws(ErrorReport) -> Value {
        try body.decode(type).get()
    }
}
