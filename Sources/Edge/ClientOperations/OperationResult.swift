import Base
import ChatWire

/// The result of a request, before it becomes an HTTP response or a frame.
enum OperationResult: Hashable, Sendable {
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

    static let noContent = OperationResult.body(status: 204, Bytes())

    /// This result, also naming these fields as ignored. A refusal names none.
    func ignoring(_ fields: [String]) -> OperationResult {
        if case .refused = self { return self }
        guard !fields.isEmpty else { return self }
        var (result, ignored) = (self, IgnoredFields())
        if case .partial(let inner, let earlier) = self { (result, ignored) = (inner, earlier) }
        ignored.add(fields)
        return .partial(result, ignored)
    }

    /// The refresh token for a cookie.
    var cookie: Bytes? {
        switch self {
        case .signedIn(_, _, let cookie): cookie
        case .partial(let result, _): result.cookie
        case .sent, .page, .body, .refused: nil
        }
    }

    /// The status and the body of an answer. Frames have no headers, so `ignored` is in this body
    /// even with 204.
    var document: (status: Int, body: Bytes) {
        switch self {
        case .sent(let receipt): (receipt.isDuplicate ? 200 : 201, receipt.encoded())
        case .page(let page): (200, page)
        case .body(let status, let body), .signedIn(let status, let body, _): (status, body)
        case .refused(let report): (report.code.status, report.encodedDocument())
        case .partial(let result, let ignored):
            (result.document.status, ignored.added(to: result.document.body))
        }
    }

    /// Writes the answer to a frame.
    func writeFrame(id: FrameID, isCall: Bool, into writer: inout ByteWriter) {
        switch self {
        case .refused(let report): ServerFrame.error(id: id, report).encode(into: &writer)
        case .sent(let receipt) where !isCall:
            ServerFrame.writeOK(id: id, receipt: receipt, into: &writer)
        case .page(let page) where !isCall: ServerFrame.writeOK(id: id, page: page, into: &writer)
        case .sent, .page, .body, .signedIn, .partial:
            let (status, body) = document
            ServerFrame.ok(id: id, .called(status: status, body: body.isEmpty ? nil : body))
                .encode(into: &writer)
        }
    }
}

extension ErrorReport {
    func encodedDocument() -> Bytes {
        var writer = ByteWriter(reserving: 128)
        encode(into: &writer)
        return writer.take()
    }
}
