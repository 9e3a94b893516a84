import Base

/// How a body ends (RFC 9112 §6).
enum HTTPFraming: Hashable, Sendable {
    /// After the number of bytes in `Content-Length`.
    case counted(Int)
    case chunked
    case untilClose

    /// The framing that the fields state; nil if they state none.
    ///
    /// Rejects a length together with a transfer coding, duplicate lengths, and all codings except
    /// exactly one `chunked`. With any of these, two parsers could see different requests.
    static func stated(by headers: HTTPHeaders) throws(HTTPFailure) -> HTTPFraming? {
        let codings = headers.values(of: "Transfer-Encoding")
        let lengths = headers.values(of: "Content-Length")
        guard codings.isEmpty else {
            guard lengths.isEmpty else { throw .malformed("length with a transfer coding") }
            guard codings.count == 1, let coding = codings.first else {
                throw .malformed("duplicate transfer coding")
            }
            guard HTTPGrammar.areEqualIgnoringCase(coding, "chunked") else {
                guard HTTPGrammar.isToken(Bytes(coding)) else {
                    throw .malformed("transfer codings")
                }
                throw .unsupported("transfer coding")
            }
            return .chunked
        }
        guard lengths.count <= 1 else { throw .malformed("duplicate length") }
        guard let length = lengths.first else { return nil }
        guard !length.isEmpty, length.utf8.allSatisfy(HTTPGrammar.isDigit) else {
            throw .malformed("length")
        }
        guard let count = Int(length) else { throw .bodyTooLarge }
        return .counted(count)
    }
}
