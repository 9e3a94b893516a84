import Base
import ChatWire
import ClientOperations
import HTTPWire

/// Makes the HTTP responses to calls. It formats their `Date` once a second.
struct HTTPResponses: Sendable {
    private static let dateField: Bytes = "\r\nDate: "
    private static let headEnd: Bytes = "\r\n\r\n"
    private static let okHead: Bytes = head(status: 200)
    private static let createdHead: Bytes = head(status: 201)

    private var date = HTTPDate()

    /// The precomputed start of the response's head. There is one only for a new message (201) and
    /// for a JSON body with the status 200.
    static func usualHead(of result: OperationResult, status: Int) -> Bytes? {
        switch result {
        case .sent: status == 201 ? createdHead : nil
        case .page: okHead
        case .body: status == 200 ? okHead : nil
        case .signedIn, .refused, .partial: nil
        }
    }

    /// Writes a `usualHead`, and the fields that differ between responses.
    mutating func write(
        _ head: Bytes, bodyBytes: Int, at now: WallTime, into output: inout ByteWriter
    ) {
        var date = dateText(at: now)
        output.writeRaw(head)
        output.writeDigits(UInt64(bodyBytes))
        output.writeRaw(Self.dateField)
        date.withUTF8 { output.writeRaw(UnsafeRawBufferPointer($0)) }
        output.writeRaw(Self.headEnd)
    }

    /// The fields of a response that cannot have a `usualHead`.
    ///
    /// - Parameter origin: the origin of a web page that may read the response (CORS).
    static func headers(
        of result: OperationResult, cookie: String?, readableBy origin: String?
    ) -> HTTPHeaders {
        var headers = OperationResult.documentHeaders
        if case .partial(_, let ignored) = result {
            headers.append(IgnoredFields.header, ignored.headerValue)
        }
        if let cookie { headers.append("Set-Cookie", cookie) }
        if let origin { PageOrigins.allow(origin, in: &headers) }
        guard case .refused(let report) = result else { return headers }
        if let milliseconds = report.afterMilliseconds {
            headers.append("Retry-After", String(max(1, (milliseconds + 999) / 1_000)))
        }
        if report.code.status == 401 { headers.append("WWW-Authenticate", "Bearer") }
        return headers
    }

    /// Adds the fields that every response has.
    mutating func completed(
        _ response: HTTPResponse, connection option: String?, at now: WallTime
    ) -> HTTPResponse {
        var response = response
        response.headers.append("Date", dateText(at: now))
        if let option { response.headers.append("Connection", option) }
        return response
    }

    /// An error response after which the connection closes. It can be sent before the request has
    /// arrived in full.
    mutating func last(
        status: Int, _ report: ErrorReport, readableBy origin: String?, at now: WallTime
    ) -> HTTPResponse {
        var headers = OperationResult.documentHeaders
        headers.append("Connection", "close")
        headers.append("Date", dateText(at: now))
        if status == 503 || status == 429 { headers.append("Retry-After", "1") }
        if let origin { PageOrigins.allow(origin, in: &headers) }
        return HTTPResponse(status: status, headers: headers, body: report.encodedDocument())
    }

    private mutating func dateText(at now: WallTime) -> String {
        date.advance(to: now)
        return date.text
    }

    /// The head up to the length of the body.
    private static func head(status: Int) -> Bytes {
        let whole = HTTPResponse(status: status, headers: OperationResult.documentHeaders).encoded()
        return whole.slice(0..<whole.count - "0\r\n\r\n".utf8.count)
    }
}
