public import Base
public import ChatWire
import HTTPWire

/// An HTTP request of the client API.
public struct HTTPCall: Hashable, Sendable {
    public let route: APIRoute
    public var body: Bytes
    public var token: Bytes?
    /// A retry with the same key gets the first response.
    public var idempotencyKey: String?
    /// The user as whom a server key makes the call.
    public var onBehalfOf: UserID?
    /// The media type of `body`.
    public var contentType = "application/json"
    /// The bytes of an attachment that are wanted.
    public var range: Range<Int>?
    /// Whether a retry that gets `not_found` has succeeded, because the call deletes something and
    /// an earlier attempt may have lost only its answer.
    public var succeedsIfGone = false

    public init(_ route: APIRoute, body: Bytes = Bytes(), token: Bytes? = nil) {
        self.route = route
        self.body = body
        self.token = token
    }

    public static func createUser(_ request: UserRequest) -> HTTPCall {
        HTTPCall(.createUser, body: request.encoded())
    }

    public static func openSession(_ request: SessionRequest) -> HTTPCall {
        HTTPCall(.openSession, body: request.encoded())
    }

    public static func createChat(_ request: ConversationRequest, token: Bytes) -> HTTPCall {
        HTTPCall(.createChat, body: request.encoded(), token: token)
    }

    /// The bytes of the request.
    ///
    /// - Parameter host: the value of the `Host` field.
    public func encoded(for host: ServerAddress) -> Bytes {
        var headers = HTTPHeaders()
        if let token = token?.text { headers.append("Authorization", "Bearer \(token)") }
        if let idempotencyKey { headers.append("Idempotency-Key", idempotencyKey) }
        if let onBehalfOf { headers.append("On-Behalf-Of", onBehalfOf.digits) }
        if !body.isEmpty { headers.append("Content-Type", contentType) }
        if let range { headers.append("Range", ByteRange.field(for: range)) }
        return HTTPRequest(
            method: method, target: target(at: host), host: host.description, headers: headers,
            body: body
        ).encoded()
    }

    private var method: HTTPMethod {
        guard let method = HTTPMethod(rawValue: route.method) else {
            unreachable("unknown method \(route.method)")
        }
        return method
    }

    private func target(at address: ServerAddress) -> HTTPTarget {
        do throws(HTTPFailure) {
            return try address.target(route.target)
        } catch {
            unreachable("invalid target of \(route): \(error)")
        }
    }
}

/// The response to an `HTTPCall`.
public struct HTTPAnswer: Hashable, Sendable {
    public let status: Int
    public let body: Bytes
    /// Whether the connection accepts another call.
    public let keepsConnection: Bool
    /// The fields of the request that have not taken effect.
    public let ignored: [String]

    public static let noContent = HTTPAnswer(
        status: 204, body: Bytes(), keepsConnection: true, ignored: [])

    public var isSuccess: Bool { status >= 200 && status < 300 }

    /// Decodes the body.
    ///
    /// - Throws: the server's error, or `malformed` if the body cannot be decoded.
    public func decoded<Value: Body>(
        as type: Value.Type = Value.self
    ) throws(ErrorReport) -> Value {
        do throws(FrameFailure) {
            guard isSuccess else {
                throw FrameFailure.invalid(try ErrorReport(decoding: body), id: nil)
            }
            return try Value(decoding: body)
        } catch {
            throw error.report
        }
    }
}

/// A client's HTTP connection as a pure value: turns calls into bytes, and received bytes into
/// responses in the order of the calls. Calls may be pipelined.
public struct HTTPCaller: Sendable {
    public let address: ServerAddress
    /// Calls without a response.
    public private(set) var outstandingCount = 0
    private var decoder = HTTPResponseDecoder()

    public init(to address: ServerAddress) { self.address = address }

    /// The bytes to send for a call.
    public mutating func write(_ call: HTTPCall) -> Bytes {
        outstandingCount += 1
        return call.encoded(for: address)
    }

    /// The responses that these bytes complete.
    ///
    /// - Throws: `malformed`. The connection cannot be used any longer then.
    public mutating func receive(_ bytes: Bytes) throws(ErrorReport) -> [HTTPAnswer] {
        decoder.append(bytes)
        var answers: [HTTPAnswer] = []
        do throws(HTTPFailure) {
            while let response = try decoder.next() {
                guard outstandingCount > 0 else {
                    throw HTTPFailure.malformed("a response without a request")
                }
                outstandingCount -= 1
                let ignored = (response.headers[IgnoredFields.header] ?? "").split {
                    ", ".contains($0)
                }
                answers.append(
                    HTTPAnswer(
                        status: response.status, body: response.body,
                        keepsConnection: response.keepAlive, ignored: ignored.map { String($0) }))
            }
        } catch {
            throw ErrorReport(.malformed, "the response is not valid HTTP: \(error)")
        }
        return answers
    }
}
