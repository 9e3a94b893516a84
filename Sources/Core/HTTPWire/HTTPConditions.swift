import Base

/// What a GET or HEAD says about the copy that the client has (RFC 9110 §13.1).
public struct HTTPConditions: Hashable, Sendable {
    private let ifNoneMatch: [String]
    private let ifRange: String?

    public init(_ headers: HTTPHeaders = [:]) {
        ifNoneMatch = headers.values(of: "If-None-Match")
        ifRange = headers["If-Range"]
    }

    /// Whether the client already has this version, so that the answer is 304.
    ///
    /// Source: RFC 9110 §13.1.2 — the comparison is weak. Proxies that compress add `W/`.
    ///
    /// - Parameter entityTag: with its quotes, and without a comma.
    public func hasCopy(of entityTag: String) -> Bool {
        ifNoneMatch.flatMap { $0.utf8.split(separator: UInt8(ascii: ",")) }.contains { element in
            let tag = HTTPGrammar.trimmed(Bytes(Array(element))).text ?? ""
            return tag == "*" || Self.opaquePart(of: tag) == Self.opaquePart(of: entityTag)
        }
    }

    /// Whether the server may obey `Range`. If not, the client has parts of another version, and
    /// gets the whole resource.
    ///
    /// Source: RFC 9110 §13.1.5 — the comparison is strong. No date matches, since this server
    /// sends no `Last-Modified`.
    public func allowsRange(of entityTag: String) -> Bool {
        ifRange == nil || ifRange == entityTag && !entityTag.hasPrefix("W/")
    }

    private static func opaquePart(of tag: String) -> Substring {
        tag.dropFirst(tag.hasPrefix("W/") ? 2 : 0)
    }
}
