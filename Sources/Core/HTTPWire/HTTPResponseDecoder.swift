public import Base

/// Decodes the responses that a server sends: the client's side of RFC 9112.
///
/// As strict as `HTTPRequestDecoder`. Interim responses (1xx) are skipped, except for 101. The
/// bytes after a 101 belong to another protocol; `takeRemainder` returns them.
public struct HTTPResponseDecoder: Sendable {
    private enum State: Sendable {
        case head
        case body(HTTPResponse, HTTPBodyReader)
        case failed(HTTPFailure)
    }

    private let limits: HTTPLimits
    private var input = ByteQueue()
    private var head: HTTPHeadReader
    private var state = State.head

    public init(limits: HTTPLimits = HTTPLimits()) {
        self.limits = limits
        head = HTTPHeadReader(section: .response, limits: limits)
    }

    public mutating func append(_ bytes: Bytes) {
        if case .failed = state { return }
        input.append(bytes)
    }

    /// The next complete response; nil until more bytes arrive.
    ///
    /// - Parameter method: the method of the request. A response to HEAD has no body.
    /// - Throws: why the connection cannot be used any longer. All later calls throw it again.
    public mutating func next(
        answering method: HTTPMethod = .get
    ) throws(HTTPFailure) -> HTTPResponse? {
        do {
            return try step(answering: method)
        } catch {
            input.removeAll()
            state = .failed(error)
            throw error
        }
    }

    /// Call this when the server has closed the connection. Returns the last response if its end is
    /// the end of the connection.
    ///
    /// - Throws: `malformed` if a response is incomplete.
    public mutating func finish() throws(HTTPFailure) -> HTTPResponse? {
        switch state {
        case .head:
            guard !head.hasBegun, input.isEmpty else { throw .malformed("incomplete response") }
            return nil
        case .body(var response, var reader):
            guard reader.endsWithConnection else { throw .malformed("incomplete response") }
            response.body = reader.takeGathered()
            state = .head
            return response
        case .failed(let failure): throw failure
        }
    }

    /// The bytes after the last response, for the next protocol.
    public mutating func takeRemainder() -> Bytes { input.takeAll() }

    private mutating func step(
        answering method: HTTPMethod
    ) throws(HTTPFailure) -> HTTPResponse? {
        if case .failed(let failure) = state { throw failure }
        while case .head = state {
            guard try head.read(from: &input) else { return nil }
            let response = try takeHead()
            if response.status < 200 && response.status != 101 { continue }
            if method == .head || !response.mayHaveBody { return response }
            let framing = try HTTPFraming.stated(by: response.headers) ?? .untilClose
            state = .body(response, try HTTPBodyReader(framing: framing, limits: limits))
        }
        guard case .body(var response, var reader) = state else { return nil }
        // Keep no second reference in `state`: it would force a copy of the gathered body with each
        // piece.
        state = .head
        let body = try reader.read(from: &input)
        guard let body else {
            state = .body(response, reader)
            return nil
        }
        response.body = body
        return response
    }

    private mutating func takeHead() throws(HTTPFailure) -> HTTPResponse {
        let (line, headers) = (head.startLine ?? Bytes(), head.headers)
        head = HTTPHeadReader(section: .response, limits: limits)
        return HTTPResponse(status: try Self.status(in: line), headers: headers)
    }

    // Source: RFC 9112 §4 — `HTTP/1.1 SP 3DIGIT SP [reason]`.
    private static func status(in line: Bytes) throws(HTTPFailure) -> Int {
        guard line.count >= 13, line[8] == UInt8(ascii: " "), line[12] == UInt8(ascii: " "),
            line.withUnsafeBytes({ $0.allSatisfy(HTTPGrammar.isValueByte) })
        else { throw .malformed("status line") }
        let version = line.slice(0..<8)
        guard version == "HTTP/1.1" || version == "HTTP/1.0" else {
            throw HTTPRequestLine.failure(forVersion: version)
        }
        let digits = line.slice(9..<12)
        guard digits.withUnsafeBytes({ $0.allSatisfy(HTTPGrammar.isDigit) }),
            let status = digits.text.flatMap({ Int($0) }), status >= 100, status <= 599
        else { throw .malformed("status") }
        return status
    }
}
