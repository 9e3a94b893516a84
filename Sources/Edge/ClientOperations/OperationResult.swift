public import Base
public import ChatWire
public import HTTPWire

/// The result of a request, before it becomes an HTTP response or a frame.
public enum OperationResult: Hashable, Sendable {
    /// The acknowledgement of a message.
    case sent(SendReceipt)
    /// An encoded `EntryPage` or `ConversationPage`.
    case page(Bytes)
    /// A JSON document.
    case body(status: Int, Bytes)
    /// A JSON document with tokens. The cookie is a refresh token.
    case signedIn(status: Int, Bytes, cookie: Bytes?)
    case refused(ErrorReport)
    /// A success in which some fields of the request have not taken effect. See `ignoring`.
    indirect case partial(OperationResult, IgnoredFields)

    /// The headers of each HTTP response with a `document`.
    public static let documentHeaders: HTTPHeaders = [
        "Content-Type": "application/json", "Cache-Control": "no-store",
        "X-Content-Type-Options": "nosniff",
    ]
    public static let noContent = OperationResult.body(status: 204, Bytes())

    /// Adds these fields of the request to the result's list `ignored`. A refusal has no such list,
    /// and stays as it is.
    public func ignoring(_ fields: [String]) -> OperationResult {
        if case .refused = self { return self }
        guard !fields.isEmpty else { return self }
        var (result, ignored) = (self, IgnoredFields())
        if case .partial(let inner, let earlier) = self { (result, ignored) = (inner, earlier) }
        ignored.add(fields)
        return .partial(result, ignored)
    }

    /// The refresh token for a cookie.
    public var cookie: Bytes? {
        switch self {
        case .signedIn(_, _, let cookie): cookie
        case .partial(let result, _): result.cookie
        case .sent, .page, .body, .refused: nil
        }
    }

    /// The status and the body of an answer. The list `ignored` is in this body even with status
    /// 204, because an answer in a frame has no header that could carry it.
    public var document: (status: Int, body: Bytes) {
        switch self {
        case .sent(let receipt): (receipt.isDuplicate ? 200 : 201, receipt.encoded())
        case .page(let page): (200, page)
        case .body(let status, let body), .signedIn(let status, let body, _): (status, body)
        case .refused(let report): (report.code.status, report.encodedDocument())
        case .partial(let result, let ignored):
            (result.document.status, ignored.added(to: result.document.body))
        }
    }

}

extension ErrorReport {
    public func encodedDocument() -> Bytes {
        var writer = ByteWriter(reserving: 128)
        encode(into: &writer)
        return writer.take()
    }
}
