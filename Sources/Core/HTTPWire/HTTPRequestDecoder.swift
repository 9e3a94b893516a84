public import Base

/// Decodes the requests that a client sends: the server's side of RFC 9112.
///
/// Strict: input that two parsers could interpret differently is an error, and an error is final.
/// Append received bytes, then call `next` until it returns nil. In between, the decoder holds at
/// most one incomplete request. After an upgrade, `takeRemainder` returns the bytes for the next
/// protocol.
public struct HTTPRequestDecoder: Sendable {
    private enum State: Sendable {
        case head
        case body(HTTPRequest, HTTPBodyReader)
        case failed(HTTPFailure)
    }

    private let limits: HTTPLimits
    private let apiPrefix: String
    private var input = ByteQueue()
    private var head: HTTPHeadReader
    private var state = State.head
    /// Whether the client has sent `Expect: 100-continue`, and waits before it sends the body.
    private var isContinueAwaited = false
    /// The head of the last request, if it arrived in one piece. A request with the same head need
    /// not be parsed again.
    private var known: KnownHead?
    /// Whether the last request had exactly the same head as the one before, so that everything
    /// derived from the head is still valid.
    public private(set) var isRepeat = false

    /// - Parameter apiPrefix: the prefix of the paths whose query strings the server reads. Other
    ///   paths are web pages. Their query strings are dropped, because other sites add arbitrary
    ///   text to links.
    public init(limits: HTTPLimits = HTTPLimits(), apiPrefix: String = "/") {
        self.limits = limits
        self.apiPrefix = apiPrefix
        head = HTTPHeadReader(section: .request, limits: limits)
    }

    /// Whether a request is incomplete, so that its deadline applies.
    public var hasPartialRequest: Bool {
        switch state {
        case .head: head.hasBegun || !input.isEmpty
        case .body: true
        case .failed: false
        }
    }

    /// Whether a request's head is complete but its body is not, so that the body's deadline
    /// applies.
    public var hasPartialBody: Bool {
        if case .body = state { true } else { false }
    }

    /// The request whose body is incomplete.
    public var partialRequest: HTTPRequest? {
        if case .body(let request, _) = state { request } else { nil }
    }

    /// Appended bytes that have not been decoded.
    public var pendingBytes: Int { input.count }

    public mutating func append(_ bytes: Bytes) {
        if case .failed = state { return }
        input.append(bytes)
    }

    /// The next complete request; nil until more bytes arrive.
    ///
    /// - Throws: the error to answer before closing. All later calls throw it again.
    public mutating func next() throws(HTTPFailure) -> HTTPRequest? {
        do {
            return try step()
        } catch {
            input.removeAll()
            state = .failed(error)
            throw error
        }
    }

    /// Whether the client waits for `100 Continue` (`HTTPResponse.goOn`) before it sends its body.
    /// This is true only once for a request. Ask after `next` has returned nil. To reject the
    /// request instead, answer and close.
    public mutating func takeContinueExpectation() -> Bool {
        defer { isContinueAwaited = false }
        return isContinueAwaited
    }

    /// The bytes after the last request, for the next protocol.
    public mutating func takeRemainder() -> Bytes { input.takeAll() }

    private mutating func step() throws(HTTPFailure) -> HTTPRequest? {
        if case .failed(let failure) = state { throw failure }
        if case .head = state {
            if let request = takeKnown() { return request }
            isRepeat = false
            let start = head.hasBegun ? nil : input.front
            guard try head.read(from: &input) else { return nil }
            try takeHead()
            remember(startingAt: start)
        }
        guard case .body(var request, var reader) = state else { return nil }
        // Keep no second reference in `state`: it would force a copy of the gathered body with each
        // piece.
        state = .head
        let body = try reader.read(from: &input)
        guard let body else {
            state = .body(request, reader)
            return nil
        }
        isContinueAwaited = false
        request.body = body
        return request
    }

    // MARK: Repeated heads

    /// Returns a complete request if its head is the same as the last one, without decoding the
    /// head. This is the usual case for clients that keep their connection.
    private mutating func takeKnown() -> HTTPRequest? {
        guard let known, !head.hasBegun, let front = input.front,
            front.count >= known.bytes.count + known.bodyCount, front.starts(with: known.bytes)
        else { return nil }
        _ = input.take(atMost: known.bytes.count)
        var request = known.request
        request.body = known.bodyCount > 0 ? input.take(atMost: known.bodyCount) : Bytes()
        isContinueAwaited = false
        isRepeat = true
        return request
    }

    /// Stores the last head if it was completely in `piece` and states the body's length.
    private mutating func remember(startingAt piece: Bytes?) {
        known = nil
        guard let piece, !isContinueAwaited, case .body(let request, let reader) = state,
            let bodyCount = reader.statedCount
        else { return }
        let headCount = input.front.map { piece.count - $0.count } ?? piece.count
        guard headCount > 0, headCount <= KnownHead.bytesMaximum,
            piece.prefixEndsHead(at: headCount)
        else { return }
        known = KnownHead(
            bytes: piece.slice(0..<headCount).detached(), bodyCount: bodyCount, request: request)
    }

    private mutating func takeHead() throws(HTTPFailure) {
        let (startLine, headers) = (head.startLine ?? Bytes(), head.headers)
        head = HTTPHeadReader(section: .request, limits: limits)
        let line = try HTTPRequestLine(parsing: startLine, apiPrefix: apiPrefix)
        try Self.checkHost(headers, of: line)
        guard line.isVersion11 || headers["Transfer-Encoding"] == nil else {
            throw .malformed("transfer coding in HTTP/1.0")
        }
        let framing = try HTTPFraming.stated(by: headers) ?? .counted(0)
        let reader = try HTTPBodyReader(framing: framing, limits: limits)
        if line.isVersion11, let expectation = headers["Expect"] {
            guard HTTPGrammar.areEqualIgnoringCase(expectation, "100-continue") else {
                throw .unsupportedExpectation
            }
            isContinueAwaited = framing != .counted(0) && input.isEmpty
        }
        let closes = headers.list("Connection", contains: "close")
        let keepsAlive = line.isVersion11 || headers.list("Connection", contains: "keep-alive")
        var request = HTTPRequest(
            method: line.method, target: line.target, headers: headers,
            keepAlive: keepsAlive && !closes)
        request.isVersion10 = !line.isVersion11
        state = .body(request, reader)
    }

    // Source: RFC 9112 §3.2 — exactly one Host in HTTP/1.1, never two.
    private static func checkHost(
        _ headers: HTTPHeaders, of line: HTTPRequestLine
    ) throws(HTTPFailure) {
        guard let host = headers.onlyValue(of: "Host") else {
            guard headers["Host"] == nil else { throw .malformed("duplicate Host") }
            guard !line.isVersion11 else { throw .malformed("missing Host") }
            return
        }
        guard HTTPGrammar.isAuthority(host) else { throw .malformed("Host") }
        guard let authority = line.target.authority else { return }
        guard HTTPGrammar.areEqualIgnoringCase(authority, host) else {
            throw .malformed("Host differs from the target's authority")
        }
    }
}

/// The bytes of a head with the request that they decode to.
private struct KnownHead: Sendable {
    let bytes: Bytes
    let bodyCount: Int
    /// The request without its body.
    let request: HTTPRequest

    /// Longer heads are not remembered.
    static let bytesMaximum = 2_048
}

extension Bytes {
    fileprivate func starts(with other: Bytes) -> Bool {
        count >= other.count && slice(0..<other.count) == other
    }

    /// Whether the bytes up to `end` finish with an empty line.
    fileprivate func prefixEndsHead(at end: Int) -> Bool {
        end >= 4 && slice(end - 4..<end).equals("\r\n\r\n")
    }
}
