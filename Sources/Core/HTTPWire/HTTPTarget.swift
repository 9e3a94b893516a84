public import Base

/// The target of a request: a path and a query (RFC 9112 §3.2, RFC 3986 §3.3).
public struct HTTPTarget: Hashable, Sendable {
    public struct QueryItem: Hashable, Sendable {
        public let name: String
        public let value: String
    }

    /// The path as received, with its percent escapes; `*` for `OPTIONS *`.
    public let path: String
    /// The decoded segments of the path: `/v1/users/a%2Fb` has `v1`, `users`, `a/b`. `/` has none,
    /// and a slash at the end adds an empty one.
    public var pathSegments: [String] {
        do throws(HTTPFailure) {
            return try Self.segments(of: Bytes(path))
        } catch {
            unreachable("a path that was checked is invalid: \(error)")
        }
    }
    /// The decoded items of the query, in order. `+` is a space, as in forms. Names are unique.
    public let queryItems: [QueryItem]
    /// The path and query as text.
    public let text: String
    /// The host and the port, if the target is a whole URL such as `http://host/path`.
    let authority: String?

    /// Parses a target from a request line or from this program.
    ///
    /// Rejects everything that two parsers could interpret differently: characters that RFC 3986
    /// does not allow, escapes that are not UTF-8 or stand for NUL, the segments `.` and `..`
    /// (escaped or not), and duplicate query names.
    public init(parsing target: Bytes) throws(HTTPFailure) {
        let (authority, resource) = try Self.split(target)
        self.authority = authority
        guard let text = resource.text else { throw .malformed("target is not UTF-8") }
        self.text = text
        guard text != "*" else {
            (path, queryItems) = (text, [])
            return
        }
        let (rawPath, query) = resource.cut(at: UInt8(ascii: "?"))
        guard !rawPath.isEmpty, rawPath[0] == UInt8(ascii: "/") else {
            throw .malformed("target does not start with a slash")
        }
        path = query == nil ? text : rawPath.text ?? ""
        let isPlain = rawPath.withUnsafeBytes {
            $0.allSatisfy { HTTPGrammar.isLetterOrDigit($0) || $0 == UInt8(ascii: "/") }
        }
        // A path that is not plain is decoded here only to validate it.
        if !isPlain { _ = try Self.segments(of: rawPath) }
        queryItems = try Self.items(of: query)
    }

    public init(_ text: String) throws(HTTPFailure) { try self.init(parsing: Bytes(text)) }

    /// The value of the query item `name`.
    public func query(_ name: String) -> String? {
        queryItems.first { $0.name.utf8.elementsEqual(name.utf8) }?.value
    }

    /// Splits `http://authority/path`, which servers must support (RFC 9112 §3.2.2).
    private static func split(
        _ target: Bytes
    ) throws(HTTPFailure) -> (authority: String?, resource: Bytes) {
        guard !target.isEmpty, target[0] != UInt8(ascii: "/") else { return (nil, target) }
        let scheme: Bytes = "http://"
        guard target.count > scheme.count,
            HTTPGrammar.areEqualIgnoringCase(target.slice(0..<scheme.count).text ?? "", "http://")
        else { return (nil, target) }
        let rest = target.suffix(from: scheme.count)
        let delimiters = [UInt8(ascii: "/"), UInt8(ascii: "?")]
        let end = rest.array.firstIndex { delimiters.contains($0) } ?? rest.count
        guard let authority = rest.slice(0..<end).text, HTTPGrammar.isAuthority(authority) else {
            throw .malformed("authority of the target")
        }
        let resource = rest.suffix(from: end)
        let startsWithSlash = resource.array.first == UInt8(ascii: "/")
        return (authority, startsWithSlash ? resource : Bytes([UInt8(ascii: "/")] + resource.array))
    }

    private static func segments(of path: Bytes) throws(HTTPFailure) -> [String] {
        guard path.count > 1 else { return [] }
        var segments: [String] = []
        segments.reserveCapacity(8)
        var rest: Bytes? = path.suffix(from: 1)
        while let (raw, after) = rest?.cut(at: UInt8(ascii: "/")) {
            rest = after
            let segment = try decoded(raw, plusIsSpace: false)
            guard segment != ".", segment != ".." else {
                throw .malformed("dot segment in the path")
            }
            segments.append(segment)
        }
        return segments
    }

    private static func items(of query: Bytes?) throws(HTTPFailure) -> [QueryItem] {
        var (items, rest) = ([QueryItem](), query)
        if query != nil { items.reserveCapacity(4) }
        while let (raw, after) = rest?.cut(at: UInt8(ascii: "&")) {
            rest = after
            guard !raw.isEmpty else { continue }
            let (name, value) = raw.cut(at: UInt8(ascii: "="))
            items.append(
                QueryItem(
                    name: try decoded(name, plusIsSpace: true),
                    value: try decoded(value ?? Bytes(), plusIsSpace: true)))
        }
        // For a few names, comparing all pairs is faster than hashing.
        let hasDuplicate =
            items.count > 8
            ? Set(items.map(\.name)).count < items.count
            : items.indices.contains { last in
                (0..<last).contains { items[$0].name == items[last].name }
            }
        guard !hasDuplicate else { throw .malformed("duplicate query item") }
        return items
    }

    /// Whether `byte` may appear unescaped in a query or a path segment. Slashes and question marks
    /// occur only in queries, because they end a segment.
    private static func needsNoEscape(_ byte: UInt8) -> Bool {
        HTTPGrammar.isPlainURIByte(byte) || byte == UInt8(ascii: ":") || byte == UInt8(ascii: "@")
            || byte == UInt8(ascii: "/") || byte == UInt8(ascii: "?")
    }

    private static func decoded(_ raw: Bytes, plusIsSpace: Bool) throws(HTTPFailure) -> String {
        if raw.withUnsafeBytes({ $0.allSatisfy(HTTPGrammar.isLetterOrDigit) }) {
            return raw.withUnsafeBytes { String(decoding: $0, as: UTF8.self) }
        }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(raw.count)
        var index = 0
        while index < raw.count {
            let byte = raw[index]
            if byte == UInt8(ascii: "%") {
                guard index + 2 < raw.count,
                    let high = HTTPGrammar.hexadecimalValue(raw[index + 1]),
                    let low = HTTPGrammar.hexadecimalValue(raw[index + 2]), high | low != 0
                else { throw .malformed("percent escape in the target") }
                bytes.append(high << 4 | low)
                index += 2
            } else if byte == UInt8(ascii: "+"), plusIsSpace {
                bytes.append(UInt8(ascii: " "))
            } else if needsNoEscape(byte) {
                bytes.append(byte)
            } else {
                throw .malformed("character in the target")
            }
            index += 1
        }
        guard let text = Bytes(bytes).text else { throw .malformed("target is not UTF-8") }
        return text
    }
}
