import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import HTTPWire
import MembershipWire

/// What waits while the membership group is asked about a server key.
struct KeyCheck: Sendable {
    struct Call: Sendable {
        let type: any Operation.Type
        let request: OperationRequest
        let body: Bytes
        /// The user whom the header `On-Behalf-Of` names.
        var user: UserID?
        /// `On-Behalf-Of`, if it names the user by the app's own id, as `ext:ID`. Then `user` is
        /// nil until that id is looked up.
        var reference: ExternalReference?
        let context: RequestContext
        /// How many revocations the node knew before it asked.
        let revocations: UInt64
    }

    enum Purpose: Sendable {
        case call(Call)
        /// The key is valid, and the call's `reference` is being looked up.
        case reference(ExternalReference, of: Call)
        case hello(Hello, ConnectionID)
    }

    let hash: Bytes
    let purpose: Purpose
}

// Server keys, the tokens of apps' servers. A key is only a random secret, so the gateway asks the
// membership group for its bot and its rights.
extension GatewayInstance {
    static let onBehalfOf = "On-Behalf-Of"
    /// How long a connection reuses a key's look-up for requests with the same request line and
    /// headers. Any revocation of tokens ends the reuse earlier.
    private static let keyCheckLifetime: Duration = .seconds(60)

    func serverKey(of request: HTTPRequest) -> ServerKeyToken? {
        // Most requests have a user's token, which is longer and need not be copied here.
        guard request.headers["Authorization"]?.utf8.count ?? .max < TokenSigner.textBytes else {
            return nil
        }
        return request.bearerToken.flatMap { ServerKeyToken(text: Bytes($0)) }
    }

    // MARK: - HTTP

    mutating func start(
        _ found: OperationTable.Match, _ request: HTTPRequest, with key: ServerKeyToken,
        for context: RequestContext
    ) -> OperationResult? {
        do throws(ErrorReport) {
            var call = KeyCheck.Call(
                type: found.type,
                request: OperationRequest(
                    ids: found.ids, query: found.query,
                    idempotencyKey: try Self.idempotencyKey(of: request).get(),
                    range: request.headers["Range"]),
                body: request.body, context: context, revocations: logIns.revocationsCount)
            try call.readSubject(in: request)
            check(key.hash, for: call.user, .call(call))
            return nil
        } catch {
            return .refused(error)
        }
    }

    /// Checks the key's rights, and returns the call in the form that the connection caches.
    ///
    /// - Parameter subject: the state of the user on whose behalf the key acts.
    private func authorize(
        _ call: KeyCheck.Call, _ key: ServerKey, _ subject: KeySubject
    ) throws(ErrorReport) -> HTTPSession.Call {
        var request = call.request
        request.serverKey = key
        if let user = call.user {
            try call.type.endpoint.checkRights(of: key, for: subject)
            // The connection caches this call. If the user is disabled meanwhile, the node learns
            // that only through a revocation. So refuse the call until the node has read the
            // revocations of the user's membership group.
            guard logIns.revoked.hasList(of: user) else { throw .listUnread }
            request.identity = Identity(user: user, device: Identity.nobody.device)
        } else {
            request.identity = Identity(key)
            request.token = AccessToken(key)
        }
        // An external id can move to another account, so the next request must look it up again.
        let expires =
            call.reference == nil
            ? now.wall.advanced(by: Self.keyCheckLifetime) : WallTime(milliseconds: .min)
        return HTTPSession.Call(
            target: .operation(call.type, request), user: request.user, expires: expires,
            revocations: call.revocations)
    }

    // MARK: - WebSockets

    /// Handles a `hello` with a server key. Later frames are queued until `welcome`, as usual.
    mutating func greet(_ connection: ConnectionID, _ hello: Hello, withKey key: ServerKeyToken) {
        sockets[connection]?.isCheckingKey = true
        check(key.hash, for: nil, .hello(hello, connection))
    }

    // MARK: - The look-up

    private mutating func check(_ hash: Bytes, for user: UserID?, _ purpose: KeyCheck.Purpose) {
        ask(
            .lookUp(.app(.key(hash: hash, for: user))), .key(KeyCheck(hash: hash, purpose: purpose))
        )
    }

    mutating func keyFound(_ answer: ClusterResponse, for check: KeyCheck) {
        switch check.purpose {
        case .call(let waiting):
            do throws(ErrorReport) {
                let (key, subject) = try logIns.validKey(in: answer, hash: check.hash)
                if let (lookup, purpose) = try waiting.lookupOfSubject(for: key) {
                    return ask(lookup, .key(KeyCheck(hash: check.hash, purpose: purpose)))
                }
                let call = try authorize(waiting, key, subject)
                exchanges[waiting.context.connection]?.remember(call)
                guard let result = start(call, waiting.body, for: waiting.context) else { return }
                finish(waiting.context, result)
            } catch {
                finish(waiting.context, .refused(error))
            }
        case .reference(let reference, var waiting):
            do throws(ErrorReport) {
                waiting.user = UserID(try reference.number(in: answer))
                self.check(check.hash, for: waiting.user, .call(waiting))
            } catch {
                finish(waiting.context, .refused(error))
            }
        case .hello(let hello, let connection):
            guard sockets.contains(connection), !closes.contains(connection) else { return }
            do throws(ErrorReport) {
                let (key, _) = try logIns.validKey(in: answer, hash: check.hash)
                sockets.update(connection) { $0.keyName = key.name }
                greet(connection, hello, with: AccessToken(key))
            } catch {
                let isWrong = error.code == .unauthenticated
                closeSocket(
                    connection, isWrong ? .authenticationFailed : .restart, after: error,
                    id: hello.id)
            }
        }
    }
}

extension KeyCheck.Call {
    /// Reads the header `On-Behalf-Of`.
    fileprivate mutating func readSubject(in request: HTTPRequest) throws(ErrorReport) {
        let header = GatewayInstance.onBehalfOf
        let values = request.headers.values(of: header)
        guard let value = values.first else { return }
        user = UserID(digits: value)
        reference = try ExternalReference(escaped: Bytes(value), to: .user, in: header)
        guard values.count == 1, user != nil || reference != nil else {
            throw .invalidField(header, "must be given once and be the id of a user")
        }
    }

    /// The look-up of the `ext:ID` in `On-Behalf-Of`; nil if there is none to do. It follows the
    /// check of the key, so that a caller without a valid key cannot learn which ids exist.
    fileprivate func lookupOfSubject(
        for key: ServerKey
    ) throws(ErrorReport) -> (ClusterRequest, KeyCheck.Purpose)? {
        guard let reference, user == nil else { return nil }
        var request = request
        request.serverKey = key
        return try reference.lookup(for: request).map { ($0, .reference(reference, of: self)) }
    }
}

extension AccessToken {
    /// The claims with which a key begins a session. They are never signed.
    fileprivate init(_ key: ServerKey) {
        self.init(
            user: key.bot, device: key.id, issued: key.created,
            expires: WallTime(milliseconds: .max), nonce: TokenNonce(high: 0, low: 0), epoch: nil)
    }
}
