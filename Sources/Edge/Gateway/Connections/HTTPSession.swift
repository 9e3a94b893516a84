import Base
import ChatWire
import ClientOperations
import HTTPWire
import Settings

/// The HTTP state of a connection. It handles one request at a time.
///
/// idle ──first byte──▶ readingHead ──▶ readingBody ──whole──▶ answering ──answered──▶ idle
struct HTTPSession: Sendable {
    private enum Phase: Sendable {
        case idle(since: Instant)
        case readingHead(since: Instant)
        case readingBody(since: Instant, lastReceivedAt: Instant)
        case answering(method: HTTPMethod, keepsAlive: Bool)
    }

    enum Step: Sendable {
        case request(HTTPRequest)
        /// The client waits for `100 Continue`.
        case sendContinue
        case needsMore
        /// The client sends nothing more, and all its whole requests are answered.
        case ended
        case failed(HTTPFailure)
    }

    /// An authenticated call without its body. It depends only on the request's head (the first
    /// line and the headers). So a following request with the same head reuses it, and needs no
    /// routing and no check of its token.
    struct Call: Sendable {
        enum Target: Sendable {
            /// The hot path: a message to this chat. The gateway posts it directly, without the
            /// general steps of an `Operation`.
            case messages(ChatID, from: DeviceID, idempotencyKey: Bytes)
            case operation(any Operation.Type, OperationRequest)
        }

        let target: Target
        let user: UserID
        /// When the token expires.
        let expires: WallTime
        /// How many revocations the node knew when it checked the token. After a further
        /// revocation, the call is not reused.
        let revocations: UInt64
    }

    private var decoder: HTTPRequestDecoder
    /// The call of the last request, if it was authenticated.
    private var call: Call?
    /// The request's `Origin`, if CORS headers must allow that origin to read the response.
    var origin: String?
    /// Whether the request comes from another site's page, which must not get the refresh cookie.
    var isForeignPage = false
    /// The conditional headers of the last request for an attachment.
    var conditions = HTTPConditions()
    /// Nil if the connection comes from a trusted network.
    var untrusted: UntrustedClient?
    /// The rate limits of the clients that share this connection, if it comes from a proxy.
    var rates = ProxiedRates()
    /// The route of the present request, for metrics.
    var route = GatewayTraffic.otherRoute
    /// Whether the client has shut down its sending side of the connection.
    var isHalfClosed = false
    private var phase: Phase
    /// Whether the request is HTTP/1.0.
    private(set) var isVersion10 = false
    /// The number of bytes that have arrived after the last complete request.
    private(set) var unfinishedBytes = 0
    /// The number of the latest request. A request with its response is an *exchange*.
    private(set) var exchange: UInt64 = 0

    /// The most bytes of pipelined requests that may wait. Beyond it the connection is closed.
    static let waitingBytesMaximum = 4 << 20

    /// The lowest rate of a body: 32 kbit/s, at which the largest one takes 9 minutes.
    private static let bodyBytesPerSecondMinimum = 4 << 10

    init(at now: Instant) {
        decoder = HTTPRequestDecoder(
            limits: HTTPLimits(bodyBytesMaximum: Limits.clientMessageBytesMaximum),
            apiPrefix: "/v1/")
        phase = .idle(since: now)
    }

    var isAnswering: Bool {
        if case .answering = phase { true } else { false }
    }

    /// Whether the request being answered gets a response with a body, and the HTTP/1.1 connection
    /// stays open afterwards.
    var keepsAlive: Bool {
        if case .answering(let method, true) = phase {
            method != .head && !isVersion10
        } else {
            false
        }
    }

    var wantsOnlyHead: Bool {
        if case .answering(.head, _) = phase { true } else { false }
    }

    var partialRequest: HTTPRequest? { decoder.partialRequest }

    /// Whether the last request had a valid token.
    var isAuthenticated: Bool { call != nil }

    /// Returns false if too many bytes wait.
    mutating func append(_ bytes: Bytes) -> Bool {
        decoder.append(bytes)
        unfinishedBytes += bytes.count
        return decoder.pendingBytes <= Self.waitingBytesMaximum
    }

    /// - Precondition: no request is being answered.
    mutating func next(at now: Instant) -> Step {
        do throws(HTTPFailure) {
            if let request = try decoder.next() {
                exchange += 1
                isVersion10 = request.isVersion10
                unfinishedBytes = decoder.pendingBytes
                if !decoder.isRepeat {
                    call = nil
                    origin = nil
                    isForeignPage = false
                    route = GatewayTraffic.otherRoute
                }
                phase = .answering(method: request.method, keepsAlive: request.keepAlive)
                return .request(request)
            }
        } catch {
            return .failed(error)
        }
        if isHalfClosed { return .ended }
        recordPart(at: now)
        return decoder.takeContinueExpectation() ? .sendContinue : .needsMore
    }

    /// The call of the previous request, if its token is still valid. Nil if this request has
    /// another head, because `next` has then cleared the call.
    func repeatedCall(at now: WallTime, revocations: UInt64) -> Call? {
        guard let call, now < call.expires else { return nil }
        if isPlanted(.keyOutlivesRevocation) { return call }
        guard call.revocations == revocations else { return nil }
        return call
    }

    mutating func remember(_ call: Call) { self.call = call }

    /// Updates the phase after an incomplete request has grown.
    private mutating func recordPart(at now: Instant) {
        switch phase {
        case .idle where decoder.hasPartialBody, .readingHead where decoder.hasPartialBody:
            phase = .readingBody(since: now, lastReceivedAt: now)
        case .readingBody(let since, _): phase = .readingBody(since: since, lastReceivedAt: now)
        case .idle where decoder.hasPartialRequest: phase = .readingHead(since: now)
        case .idle, .readingHead, .answering: break
        }
    }

    /// The answer to `exchange` is about to be sent. Returns how to write it; nil if the request
    /// has already been answered.
    mutating func finish(
        _ exchange: UInt64, at now: Instant
    ) -> (method: HTTPMethod, keepsAlive: Bool, route: OperationTable.Route)? {
        guard exchange == self.exchange, case .answering(let method, let keepsAlive) = phase else {
            return nil
        }
        phase = .idle(since: now)
        return (method, keepsAlive, route)
    }

    /// The bytes that have arrived after the request that upgraded the connection to a WebSocket.
    mutating func takeRemainder() -> Bytes { decoder.takeRemainder() }

    func deadline(_ settings: GatewaySettings) -> Instant? {
        switch phase {
        case .idle(let since): since + settings.idleTimeout
        case .readingHead(let since): since + settings.httpHeadTimeout
        case .readingBody(let since, let lastReceivedAt):
            min(lastReceivedAt, since + timeAtLowestRate) + settings.bodyTimeout
        case .answering: nil
        }
    }

    /// How long the bytes received so far would take at the lowest rate. They count only up to the
    /// largest body, so a client cannot gain time by padding the framing of its chunks.
    private var timeAtLowestRate: Duration {
        .seconds(1) * min(unfinishedBytes, Limits.clientMessageBytesMaximum)
            / Self.bodyBytesPerSecondMinimum
    }

    /// The error at the deadline; nil if no request has begun. Nothing was done for the request, so
    /// the client may retry it.
    func timeoutError(_ settings: GatewaySettings) -> ErrorReport? {
        let message: String
        switch phase {
        case .idle, .answering: return nil
        case .readingHead:
            message = """
                the head took over \(settings.httpHeadTimeout.nanoseconds / 1_000_000) ms, \
                the node's gateway.httpHeadTimeoutMilliseconds
                """
        case .readingBody:
            message = """
                the body paused, or fell behind \(Self.bodyBytesPerSecondMinimum) bytes a second, \
                for \(settings.bodyTimeout.nanoseconds / 1_000_000) ms, the node's \
                gateway.bodyTimeoutMilliseconds
                """
        }
        return ErrorReport(.timeout, message, afterMilliseconds: 500)
    }
}
