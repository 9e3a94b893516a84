import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import HTTPWire
import MembershipWire
import MessageWire
import Settings

// HTTP requests, and the responses to them. An *exchange* is one request with its response, and is
// known by its number on the connection. `exchanges` has each connection's `HTTPSession`. That
// value is large, and the table's subscript copies it, so code that runs for each request uses
// `update`.
extension GatewayInstance {
    var origins: PageOrigins { PageOrigins(urls: urls) }

    /// Handles requests until one of them waits for its answer.
    mutating func pumpRequests(_ connection: ConnectionID) {
        let now = now.monotonic
        while connections.contains(connection),
            exchanges.update(connection, { $0.isAnswering }) == false
        {
            switch exchanges.update(connection, { $0.next(at: now) }) {
            case .request(let request): serve(request, on: connection)
            case .sendContinue:
                // Refuse now, so that a password in the body does not cross the network.
                if let exchange = exchanges[connection], let refusal = exchange.untrusted?.refusal {
                    return refusePlainText(refusal, of: exchange.partialRequest, on: connection)
                }
                send(HTTPResponse.goOn, to: connection)
            case .failed(let failure): return refuse(failure, on: connection)
            case .ended: return close(connection)
            case .needsMore, nil: return
            }
        }
    }

    private mutating func serve(_ request: HTTPRequest, on connection: ConnectionID) {
        guard
            let (exchange, refusal) = exchanges.update(
                connection, { ($0.exchange, $0.untrusted?.refusal) })
        else { return }
        counters.requests += 1
        if let refusal, availability.answer(toProbe: request) == nil {
            return refusePlainText(refusal, of: request, on: connection)
        }
        if let client = ClientAddress(request, behindProxies: proxiesCount(of: connection)) {
            clients[connection] = client
        }
        if availability.isFenced, availability.answer(toProbe: request) == nil,
            !pages.isForManual(request)
        {
            guard admitOrigin(of: request, on: connection) else { return }
            let report = ErrorReport(GatewayFailure.noQuorum)
            return sendLast(
                status: 503, report, to: connection, readableBy: exchanges[connection]?.origin)
        }
        let verdict = count(request, on: connection)
        guard verdict == .passed else {
            guard admitOrigin(of: request, on: connection) else { return }
            return answer(exchange, .refused(verdict.report), on: connection)
        }
        let context = RequestContext(connection: connection, form: .exchange(exchange))
        let (time, revocations) = (now.wall, logIns.revocationsCount)
        let call = exchanges.update(connection) {
            $0.repeatedCall(at: time, revocations: revocations)
        }
        // The request has the same head as the previous one, its token has not expired, and no
        // token was revoked since. So it needs no routing and no check of its token.
        if let call = call ?? nil {
            if let result = start(call, request.body, for: context) {
                answer(exchange, result, on: connection)
            }
            return
        }
        if let result = availability.answer(toProbe: request) {
            return answer(exchange, result, on: connection)
        }
        if let page = pages[request.path], request.method == .get || request.method == .head {
            let response = pages.response(
                for: page, to: request, origins: origins, issuers: issuers, into: &directives)
            return answer(exchange, with: response, on: connection)
        }
        if let result = start(request, for: context) { answer(exchange, result, on: connection) }
    }

    private mutating func refusePlainText(
        _ refusal: String, of request: HTTPRequest?, on connection: ConnectionID
    ) {
        // At a refresh, `not_allowed` means that the account is disabled. The client would end its
        // log-in, and drop its unsent messages.
        let code: ErrorCode = request?.path == "/v1/sessions/refresh" ? .notReady : .notAllowed
        sendLast(status: code.status, ErrorReport(code, refusal), to: connection)
    }

    /// Applies the CORS rules, and records which origin may read the response. Without that, a
    /// browser hides even a refusal from the page. Returns false if the request has been answered
    /// here: it was a preflight, or its origin is not allowed.
    private mutating func admitOrigin(of request: HTTPRequest, on connection: ConnectionID) -> Bool
    {
        let verdict = origins.verdict(on: request, allowing: settings.originsAllowed)
        if case .passes = verdict { return true }
        guard let exchange = exchanges.update(connection, { $0.exchange }) else { return false }
        guard case .shared(let origin) = verdict else {
            answer(exchange, .refused(PageOrigins.notAllowed), on: connection)
            return false
        }
        exchanges.update(connection) { $0.origin = origin }
        guard request.method == .options else { return true }
        answer(exchange, with: PageOrigins.preflight(for: origin), on: connection)
        return false
    }

    mutating func start(
        _ call: HTTPSession.Call, _ body: Bytes, for context: RequestContext
    ) -> OperationResult? {
        let verdict = countRequest(by: call.user)
        guard verdict == .passed else { return .refused(verdict.report) }
        switch call.target {
        case .messages(let chat, let device, let key):
            var context = context
            switch Self.readDraft(body, for: &context) {
            case .success(let (draft, hasID)):
                // A message shows that a person is using the device.
                recordMessage(by: call.user, device)
                let message = Post(draft, to: chat, by: call.user)
                guard hasID else { return post(withoutID: message, key: key, for: context) }
                post(message, for: context)
            case .failure(let report): return .refused(report)
            }
            return nil
        case .operation(let type, var request):
            request.body = .document(body)
            return start(type, request, for: context)
        }
    }

    @inline(__always) private static func readDraft(
        _ bytes: Bytes, for context: inout RequestContext
    )
        -> Result<(MessageDraft, hasID: Bool), ErrorReport>
    {
        // The fast path, for a body with little more than a text and its `client_id`.
        if let draft = MessageDraft.plain(in: bytes) { return .success((draft, true)) }
        var body = RequestBody.document(bytes)
        let ignored = body.ignoredFieldsOfMessage()
        if !ignored.isEmpty { context.ignored = ignored }
        return body.decode(KeyDraft.self).map { ($0.draft, $0.hasID) }
    }

    /// Posts a message that has no `client_id`. It gets one that is derived from `key`, the
    /// request's `Idempotency-Key`, or else a random one.
    @inline(never) private mutating func post(
        withoutID post: Post, key: Bytes, for context: RequestContext
    ) -> OperationResult? {
        var request = OperationRequest(idempotencyKey: key)
        (request.time, request.format) = (now.wall, format)
        return start(OperationFactory.identifying(post, for: request), for: context)
    }

    /// Finds the operation, authenticates the user and starts the operation. Without a valid token,
    /// the client learns nothing else.
    private mutating func start(
        _ request: HTTPRequest, for context: RequestContext
    ) -> OperationResult? {
        guard admitOrigin(of: request, on: context.connection) else { return nil }
        if request.path == "/v1/socket" || settings.servesEcho && request.path == Self.echoPath,
            request.method == .get
        {
            return upgrade(request, for: context)
        }
        // The body of an answer to HEAD is left out when it is encoded.
        let method = (request.method == .head ? .get : request.method).rawValue
        guard let found = calls.find(method: Bytes(method), target: Bytes(request.target.text))
        else { return .refused(pages.unknownCall("\(method) \(request.path)")) }
        exchanges.update(context.connection) { $0.route = found.route }
        if found.type.downloads {
            exchanges[context.connection]?.conditions = HTTPConditions(request.headers)
        }
        if let key = serverKey(of: request) {
            var context = context
            if found.type.revokesTokens { context.revokes = .allPartitions }
            return start(found, request, with: key, for: context)
        }
        guard found.type.endpoint.access == .user else {
            var operationRequest = OperationRequest(
                ids: found.ids, query: found.query, body: .document(request.body))
            operationRequest.refreshCookie = origins.refreshCookie(of: request)
            let isForeign = origins.isFromForeignPage(request)
            exchanges[context.connection]?.isForeignPage = isForeign
            return start(found.type, operationRequest, for: context)
        }
        do throws(ErrorReport) {
            let call = try authenticatedCall(found, request)
            exchanges.update(context.connection) { $0.remember(call) }
            return start(call, request.body, for: context)
        } catch {
            // If this call revokes tokens, it may be a retry whose first attempt has revoked the
            // request's own token. Then `holdBack` delays the refusal until all nodes know of that
            // revocation.
            guard error == .tokenRevoked, found.type.revokesTokens else { return .refused(error) }
            var context = context
            let user = request.bearerToken.flatMap(TokenSigner.uncheckedUser)
            context.revokes = user.map(RevocationScope.init)
            return holdBack(error, for: context) ? nil : .refused(error)
        }
    }

    private mutating func authenticatedCall(
        _ found: OperationTable.Match, _ request: HTTPRequest
    ) throws(ErrorReport) -> HTTPSession.Call {
        let token = try logIns.verifyToken(of: request, at: now.wall).get()
        guard request.headers[Self.onBehalfOf] == nil else {
            throw ErrorReport(.notAllowed, "\(Self.onBehalfOf): needs a server key")
        }
        let operationRequest = OperationRequest(
            ids: found.ids, query: found.query,
            idempotencyKey: try Self.idempotencyKey(of: request).get(),
            range: request.headers["Range"], identity: Identity(token),
            token: token)
        guard found.type.postsMessage else {
            return HTTPSession.Call(
                target: .operation(found.type, operationRequest), user: token.user,
                expires: token.expires,
                revocations: logIns.revocationsCount)
        }
        let chat: ChatID = try operationRequest.id()
        let key = operationRequest.idempotencyKey
        return HTTPSession.Call(
            target: .messages(chat, from: token.device, idempotencyKey: key), user: token.user,
            expires: token.expires, revocations: logIns.revocationsCount)
    }

    static func idempotencyKey(of request: HTTPRequest) -> Result<Bytes, ErrorReport> {
        let values = request.headers.values(of: "Idempotency-Key")
        guard let value = values.first else { return .success(Bytes()) }
        guard values.count == 1, (1...64).contains(value.utf8.count) else {
            return .failure(
                .invalidField("Idempotency-Key", "must be given once and have 1 to 64 bytes"))
        }
        return .success(Bytes(value))
    }

    // MARK: - Answers

    /// Answers a request, unless it has already been answered or the client has disconnected.
    mutating func answer(
        _ exchange: UInt64, _ result: OperationResult, on connection: ConnectionID
    ) {
        let (status, body) = result.document
        let (origin, keepsAlive) =
            exchanges.update(connection) { ($0.origin, $0.keepsAlive) } ?? (nil, false)
        if let head = HTTPResponses.usualHead(of: result, status: status), origin == nil,
            keepsAlive,
            !availability.refusesAll
        {
            return answerAsUsual(exchange, (status, head, body), on: connection)
        }
        var cookie: String?
        if let token = result.cookie, exchanges[connection]?.isForeignPage == false {
            let lifetime = settings.refreshLifetime
            cookie = origins.refreshCookie(with: token, lifetime: lifetime, on: node)
        }
        if case .refused(let report) = result { traffic.refused(report.code) }
        let headers = HTTPResponses.headers(of: result, cookie: cookie, readableBy: origin)
        let response = HTTPResponse(
            status: status, headers: headers, body: status == 204 ? Bytes() : body)
        answer(exchange, with: response, on: connection)
    }

    /// The fast path for a successful response on a connection that stays open. `head` is
    /// precomputed, and lacks only the headers that differ between responses.
    private mutating func answerAsUsual(
        _ exchange: UInt64, _ response: (status: Int, head: Bytes, body: Bytes),
        on connection: ConnectionID
    ) {
        let (status, head, body) = response
        guard let route = finish(exchange, on: connection)?.route else { return }
        traffic.responded(status, on: route)
        connections.write(.other, to: connection, at: now.monotonic) {
            responses.write(head, bodyBytes: body.count, at: now.wall, into: &$0)
        }
        send(body, to: connection)
    }

    /// - Parameter bodyBytes: for HEAD, the length of a body that the response does not have.
    mutating func answer(
        _ exchange: UInt64, with response: HTTPResponse, bodyBytes: Int? = nil,
        on connection: ConnectionID
    ) {
        guard let (method, keepsAlive, route) = finish(exchange, on: connection) else { return }
        traffic.responded(response.status, on: route)
        let isLast = !keepsAlive || availability.refusesAll
        let response = completed(response, isLast: isLast, on: connection)
        if let bodyBytes {
            write(to: connection) { response.encodeHead(bodyBytes: bodyBytes, into: &$0) }
        } else {
            send(response.encoded(answering: method), to: connection)
        }
        if isLast { close(connection) }
    }

    private mutating func finish(
        _ exchange: UInt64, on connection: ConnectionID
    ) -> (method: HTTPMethod, keepsAlive: Bool, route: OperationTable.Route)? {
        let now = now.monotonic
        return exchanges.update(connection) { $0.finish(exchange, at: now) } ?? nil
    }

    /// Adds the headers `Date` and `Connection`.
    mutating func completed(
        _ response: HTTPResponse, isLast: Bool, on connection: ConnectionID
    ) -> HTTPResponse {
        let isVersion10 = exchanges.update(connection) { $0.isVersion10 } == true
        let option: String? = isLast ? "close" : isVersion10 ? "keep-alive" : nil
        return responses.completed(response, connection: option, at: now.wall)
    }

    /// Goes on with the requests that waited for an answer.
    mutating func continueRequests(_ connection: ConnectionID) {
        pumpRequests(connection)
        reschedule(connection)
    }

    /// Answers invalid HTTP and closes the connection, since the next request cannot be found.
    private mutating func refuse(_ failure: HTTPFailure, on connection: ConnectionID) {
        let limits = HTTPLimits(bodyBytesMaximum: Limits.clientMessageBytesMaximum)
        let report = ErrorReport(
            failure == .bodyTooLarge ? .tooLarge : .malformed, failure.message(under: limits))
        sendLast(status: failure.status, report, to: connection)
    }

    /// Sends an error response that needs no complete request, and closes the connection.
    mutating func sendLast(status: Int, _ report: ErrorReport, to connection: ConnectionID) {
        // The request's origin is unknown here. Any origin may read the error, which has no user's
        // data.
        let origin = settings.originsAllowed.isEmpty ? nil : "*"
        sendLast(status: status, report, to: connection, readableBy: origin)
    }

    private mutating func sendLast(
        status: Int, _ report: ErrorReport, to connection: ConnectionID, readableBy origin: String?
    ) {
        traffic.refused(report.code)
        traffic.responded(status, on: GatewayTraffic.otherRoute)
        let response = responses.last(status: status, report, readableBy: origin, at: now.wall)
        send(response.encoded(), to: connection)
        close(connection)
    }
}
