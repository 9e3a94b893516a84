import Base

/// The first line of a request: method, target and version, with single spaces between (RFC 9112
/// §3).
struct HTTPRequestLine: Sendable {
    let method: HTTPMethod
    let target: HTTPTarget
    let isVersion11: Bool

    /// - Parameter apiPrefix: the prefix of the paths whose query strings the server reads. Any
    ///   other path is treated as a web page, whose query string is ignored.
    init(parsing line: Bytes, apiPrefix: String) throws(HTTPFailure) {
        let space = UInt8(ascii: " ")
        guard case (let name, let rest?) = line.cut(at: space),
            case (let resource, let version?) = rest.cut(at: space),
            version.offset(of: space) == nil
        else { throw .malformed("request line") }
        guard HTTPGrammar.isToken(name), let nameText = name.text else {
            throw .malformed("method")
        }
        isVersion11 = version.equals("HTTP/1.1")
        guard isVersion11 || version.equals("HTTP/1.0") else {
            throw Self.failure(forVersion: version)
        }
        guard let method = HTTPMethod(rawValue: nameText) else { throw .unsupported("method") }
        self.method = method
        target = try HTTPTarget(parsing: Self.usedPart(of: resource, apiPrefix: apiPrefix))
        guard target.path != "*" || method == .options else { throw .malformed("target") }
    }

    /// Drops the query if the target is a web page. Other sites add arbitrary text to links, so
    /// such a query may have any visible characters, and is not parsed.
    ///
    /// Source: WHATWG URL §1.3 — browsers leave brackets, braces and bars in a query.
    private static func usedPart(of target: Bytes, apiPrefix: String) -> Bytes {
        guard target.withUnsafeBytes({ !$0.starts(with: apiPrefix.utf8) }),
            case (let path, let query?) = target.cut(at: UInt8(ascii: "?")),
            target[0] == UInt8(ascii: "/"),
            query.withUnsafeBytes({ $0.allSatisfy { $0 > 0x20 && $0 < 0x7F } }),
            !isProbeForReplicas(path: path, query: query)
        else { return target }
        return path
    }

    /// Whether the request is `/readyz?replicas=…`. Its query must be kept: otherwise it would be
    /// answered like the plain `/readyz`, which checks less.
    private static func isProbeForReplicas(path: Bytes, query: Bytes) -> Bool {
        path.equals("/readyz")
            && query.array.split(separator: UInt8(ascii: "&")).contains {
                $0.starts(with: "replicas".utf8)
            }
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
