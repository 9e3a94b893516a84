import Base

/// The first line of a request: method, target and version, with single spaces between (RFC 9112
/// §3).
struct HTTPRequestLine: Sendable {
    let method: HTTPMethod
    let target: HTTPTarget
    let isVersion11: Bool

    /// - Parameter apiPrefix: see `HTTPRequestDecoder`.
    init(parsing line: Bytes, apiPrefix: String) throws(HTTPFailure) {
        let words = line.array.split(
            separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
        guard words.count == 3 else { throw .malformed("request line") }
        let name = Bytes(Array(words[0]))
        guard HTTPGrammar.isToken(name), let nameText = name.text else {
            throw .malformed("method")
        }
        switch Bytes(Array(words[2])) {
        case "HTTP/1.1": isVersion11 = true
        case "HTTP/1.0": isVersion11 = false
        case let other: throw Self.failure(forVersion: other)
        }
        guard let method = HTTPMethod(rawValue: nameText) else { throw .unsupported("method") }
        self.method = method
        target = try HTTPTarget(parsing: Self.usedPart(of: words[1], apiPrefix: apiPrefix))
        guard target.path != "*" || method == .options else { throw .malformed("target") }
    }

    /// The target without the query of a page. That query may have any visible characters.
    ///
    /// Source: WHATWG URL §1.3 — browsers leave brackets, braces and bars in a query.
    private static func usedPart(of target: ArraySlice<UInt8>, apiPrefix: String) -> Bytes {
        guard !target.starts(with: apiPrefix.utf8), target.first == UInt8(ascii: "/"),
            let mark = target.firstIndex(of: UInt8(ascii: "?")),
            target[mark...].allSatisfy({ $0 > 0x20 && $0 < 0x7F })
        else { return Bytes(Array(target)) }
        return Bytes(Array(target[..<mark]))
    }

    /// Distinguishes other versions of HTTP from malformed ones.
    static func failure(forVersion version: Bytes) -> HTTPFailure {
        let isVersion =
            version.count == 8 && version.slice(0..<5) == "HTTP/"
            && HTTPGrammar.isDigit(version[5]) && version[6] == UInt8(ascii: ".")
            && HTTPGrammar.isDigit(version[7])
        return isVersion ? .unsupportedVersion : .malformed("version")
    }
}
