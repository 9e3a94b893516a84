import Base
import ChatTypes
public import ChatWire
public import Credentials
public import MembershipWire
public import MessageWire
public import Settings

/// Makes the operation for an HTTP call, and wraps it in others that turn the replica groups'
/// refusals into precise errors, check a server key's rights, and write the audit log. The factory
/// holds the parts of a node's configuration that only operations need.
public struct OperationFactory: Sendable {
    private let push: PushOffer
    /// Verifies the assertions that apps sign with a shared secret. An *assertion* is a JSON Web
    /// Token with which a user logs in.
    public var assertions = AssertionVerifier()
    /// The identity providers, which sign assertions with private keys.
    public var issuers: [IssuerSettings] = []
    /// What mails and authenticator apps call the service.
    public private(set) var serviceName = "Rookery"

    public init(push: PushOffer) { self.push = push }

    /// Users know the service by the host at which they reach it. An IP address would tell them
    /// nothing, so the cluster's name replaces it.
    public mutating func nameService(at clientURL: String, cluster: String) {
        let host = HookAddress(clientURL)?.host ?? ""
        serviceName = host.contains(where: \.isLetter) && !host.contains(":") ? host : cluster
    }

    // MARK: - Calls

    /// Adds what operations may know of the node's configuration.
    public func configure(_ request: inout OperationRequest, with settings: GatewaySettings) {
        (request.push, request.serviceName) = (push, serviceName)
        (request.reach, request.hasDirectory) = (settings.reach, settings.hasDirectory)
        request.attachments = settings.attachments
        request.isRegistrationOpen = settings.isRegistrationOpen
    }

    /// A server key may name users and chats by the app's own ids, as `ext:ID`. This operation
    /// replaces those with numbers, and restarts the call. Nil if the request has none.
    public static func resolving(
        _ type: any Operation.Type, for request: OperationRequest
    ) throws(ErrorReport) -> (any RunningOperation)? {
        try ResolvingOperation(type, request)
    }

    /// The operation for a request. Log-ins with an assertion, and registrations with an external
    /// id, get other operations than `type`.
    public func operation(
        _ type: any Operation.Type, for request: OperationRequest
    ) throws(ErrorReport) -> any RunningOperation {
        // The newest format has every call, and asking a type for its endpoint copies it.
        if request.format != .newest { try type.endpoint.requireAvailable(in: request.format) }
        var plain: any RunningOperation =
            if let other = try appOperation(type, for: request) { other } else {
                try type.init(request)
            }
        // A server key can have an account's e-mail address confirmed by the same call.
        if let confirming = ConfirmingOperation(plain, of: type, request) { plain = confirming }
        // Messages are the hot path, so they skip the next two wrappers. The gateway turns their
        // refusals into errors itself.
        let operation: any RunningOperation =
            type is PostMessage.Type
            ? plain
            : ExplainedOperation(
                KeyGuardedOperation(plain, of: type, request) ?? plain, under: request.limits)
        return AuditedOperation(operation, of: type, request) ?? operation
    }

    /// The operation that takes the place of `type` for a request with an assertion or an external
    /// id; nil for other requests.
    private func appOperation(
        _ type: any Operation.Type, for request: OperationRequest
    ) throws(ErrorReport) -> (any RunningOperation)? {
        if type is LinkIdentity.Type {
            let use = LinkIdentity.Use(user: request.user, caller: request.caller)
            guard let linking = try verifyingAssertion(in: request, for: use) else { return nil }
            return ProvenLink(check: try ProofCheck(request), linking: linking)
        }
        if type is OpenSession.Type {
            return try verifyingAssertion(in: request, for: try AssertedLogIn.Use(request))
        }
        guard type is CreateUser.Type else { return nil }
        guard request.isRegistrationOpen || request.isKey(with: .users) else {
            throw ErrorReport(
                .notAllowed,
                "registration is closed: the operator can run \"clusterctl user create NAME\", give"
                    + " a server key the right users, or set accounts.openRegistration to true")
        }
        return try CreateAppUser(request)
    }

    /// The operation that verifies the request's assertion, or the assertion that its authorization
    /// code is exchanged for, and then uses it. Nil if the request has neither.
    private func verifyingAssertion(
        in request: OperationRequest, for use: any AssertionUse
    ) throws(ErrorReport) -> (any RunningOperation)? {
        let body = try request.body(AssertionRequest.self)
        if let code = body.code { return try IssuerLogIn(code, for: use, among: issuers, request) }
        guard let text = body.assertion else { return nil }
        do throws(AssertionFailure) {
            let token = try SignedClaims(text, from: issuers.isEmpty ? .app : .issuer)
            if !issuers.isEmpty, !assertions.hasSigned(token),
                let logIn = try IssuerLogIn(token, for: use, among: issuers, request)
            {
                return logIn
            }
            let claims = try Assertion(claims: try assertions.claims(of: text), at: request.time)
            return use.operation(for: try VerifiedAssertion(claims, idFrom: .signer))
        } catch {
            throw ErrorReport(error)
        }
    }

    // MARK: - Frames and messages

    public static func operation(for frame: GetFrame, of viewer: Viewer) -> any RunningOperation {
        let filter = PageFilter(isOnlyMessages: frame.isOnlyMessages, threads: frame.threads)
        return ReadPage(
            frame.chat, frame.position, limit: frame.limit, filter, for: viewer,
            wantsPeople: frame.wantsPeople)
    }

    public static func operation(for frame: SyncFrame, of viewer: Viewer) -> any RunningOperation {
        ListChats(of: viewer, ChatList(cursor: frame.cursor, limit: frame.limit))
    }

    /// The operation that gives a post its `client_id`.
    public static func identifying(
        _ post: Post, for request: OperationRequest
    ) -> any RunningOperation {
        PostWithoutID(post, request)
    }
}
