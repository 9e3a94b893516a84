public import Base
public import ChatWire
public import ClusterRequests
import MembershipWire

/// An `ext:ID` in a request. With it a server key names a user or a chat by the app's own id (the
/// external id), and not by Rookery's number.
public struct ExternalReference: Hashable, Sendable {
    public enum Kind: String, Sendable { case user, chat }

    static let prefix: Bytes = "ext:"

    let kind: Kind
    let id: Bytes
    /// Where in the request the reference stands, for errors.
    let field: String

    /// Nil for a text without the prefix.
    init?(_ text: Bytes, to kind: Kind, in field: String) throws(ErrorReport) {
        let length = Self.prefix.count
        guard text.count >= length, text.slice(0..<length) == Self.prefix else { return nil }
        (self.kind, id, self.field) = (kind, text.suffix(from: length), field)
        guard (1...AppBounds.externalBytesMaximum).contains(id.count) else {
            throw .invalidField(
                field, "must have 1 to \(AppBounds.externalBytesMaximum) bytes after ext:")
        }
    }

    /// Like `init(_:to:in:)`, for a percent-encoded text from a path or a header. Generated clients
    /// also escape the colon of `ext:`.
    public init?(escaped text: Bytes, to kind: Kind, in field: String) throws(ErrorReport) {
        guard text.decimalNumber == nil, let plain = Query.unescaped(text, plusAs: "+") else {
            return nil
        }
        try self.init(plain, to: kind, in: field)
    }

    /// The look-up of this reference alone. Throws if the request's key may not use external ids.
    public func lookup(for request: OperationRequest) throws(ErrorReport) -> ClusterRequest? {
        try ExternalReferences(self, in: request).lookup
    }

    public func number(in answer: ClusterResponse) throws(ErrorReport) -> UInt64 {
        try ExternalOwners(answer).number(of: self)
    }
}

/// The `ext:ID`s of one request, and the numbers that they stand for.
///
/// The gateway looks them up and rewrites the request before its operation starts. So operations
/// and the audit log see only numbers. No answer is kept, since an id can move to another owner.
struct ExternalReferences: Sendable {
    private typealias Replace = (ExternalReference) throws(ErrorReport) -> UInt64

    /// What an `{id}` in a path names, by the segment before it.
    private static let kinds: [Bytes: ExternalReference.Kind] = [
        "chats": .chat, "users": .user, "members": .user, "bans": .user, "blocks": .user,
        "friends": .user, "requests": .user,
    ]
    private static let parameters: [(name: StaticString, kind: ExternalReference.Kind)] = [
        ("from", .user), ("chat", .chat),
    ]
    /// The fields of a body that have one id or a list of ids.
    private static let bodyMembers: [(name: String, kind: ExternalReference.Kind)] = [
        ("user", .user), ("members", .user), ("mentions", .user), ("to", .user), ("chat", .chat),
    ]

    private var users: Set<Bytes> = []
    private var chats: Set<Bytes> = []

    /// - Parameter request: has the server key, whose rights are checked.
    init(_ reference: ExternalReference, in request: OperationRequest) throws(ErrorReport) {
        try add(reference, isAllowed: request.seesExternalIDs)
    }

    /// Finds the references in the path, the query and the body. It stops at the first one that is
    /// refused.
    init(in request: OperationRequest, to endpoint: Endpoint) throws(ErrorReport) {
        let isAllowed = request.seesExternalIDs
        var found = ExternalReferences()
        _ = try Self.rewrite(request, to: endpoint) {
            (reference: ExternalReference) throws(ErrorReport) -> UInt64 in
            try found.add(reference, isAllowed: isAllowed)
            return 0
        }
        self = found
    }

    private init() {}

    private mutating func add(_ reference: ExternalReference, isAllowed: Bool) throws(ErrorReport) {
        guard isAllowed else {
            let reason = "ext: needs a server key with the right read, users or chats"
            throw ErrorReport(.notAllowed, in: reference.field, reason)
        }
        switch reference.kind {
        case .user: users.insert(reference.id)
        case .chat: chats.insert(reference.id)
        }
        guard users.count + chats.count <= AppBounds.externalIDsMaximum else {
            let reason = "a request may have \(AppBounds.externalIDsMaximum) ids with ext: at most"
            throw .invalidField(reference.field, reason)
        }
    }

    /// The query for the numbers; nil if the request has no references.
    var lookup: ClusterRequest? {
        if users.isEmpty, chats.isEmpty { return nil }
        return .lookUp(.app(.owners(users: users.sorted(), chats: chats.sorted())))
    }

    /// Returns the request with the numbers from the answer to its `lookup`.
    static func resolve(
        _ request: OperationRequest, to endpoint: Endpoint, with answer: ClusterResponse
    ) throws(ErrorReport) -> OperationRequest {
        let owners = try ExternalOwners(answer)
        return try rewrite(request, to: endpoint, with: owners.number(of:))
    }

    private static func rewrite(
        _ request: OperationRequest, to endpoint: Endpoint, with replace: Replace
    ) throws(ErrorReport) -> OperationRequest {
        var request = request
        let segments = endpoint.segments
        let places = segments.indices.filter { segments[$0].offset(of: UInt8(ascii: "{")) == 0 }
        for (number, place) in places.enumerated() where segments[place].equals("{id}") {
            guard let kind = kinds[segments[place - 1]],
                let reference = try ExternalReference(
                    escaped: request.ids[number], to: kind, in: kind.rawValue)
            else { continue }
            request.ids[number] = Bytes(String(try replace(reference)))
        }
        for (name, kind) in parameters {
            guard let text = try request.query.value(of: name),
                let reference = try ExternalReference(text, to: kind, in: "\(name)")
            else { continue }
            request.query.replace(name, with: try replace(reference))
        }
        // The body of an upload is file data and must not be rewritten, even if it is JSON.
        guard !segments[0].equals("attachments"), var body = request.body.objectWithReferences
        else { return request }
        for (name, kind) in bodyMembers {
            guard let value = body[name] else { continue }
            body.set(name, to: try rewrite(value, to: kind, in: name, with: replace))
        }
        request.body = .value(.object(body))
        return request
    }

    private static func rewrite(
        _ value: JSONValue, to kind: ExternalReference.Kind, in field: String, with replace: Replace
    ) throws(ErrorReport) -> JSONValue {
        var elements = value.array ?? [value]
        for place in elements.indices {
            guard let text = elements[place].bytes,
                let reference = try ExternalReference(text, to: kind, in: field)
            else { continue }
            // No operation takes a longer list, so it is not worth copying and walking.
            guard elements.count <= GroupRequest.membersMaximum else {
                throw .invalidField(field, "may have \(GroupRequest.membersMaximum) ids at most")
            }
            elements[place] = .text(String(try replace(reference)))
        }
        return value.array == nil ? elements[0] : .array(elements)
    }
}

/// The answer to the `lookup` of `ExternalReferences`.
struct ExternalOwners: Sendable {
    /// From external id to number. Neither dictionary is iterated, because its order is random.
    private var users: [Bytes: UInt64] = [:]
    private var chats: [Bytes: UInt64] = [:]

    init(_ answer: ClusterResponse) throws(ErrorReport) {
        guard case .found(.app(.externalIDs(let ofUsers, let ofChats))) = answer else {
            throw ErrorReport(answer)
        }
        for id in ofUsers { users[id.text] = id.owner.rawValue }
        for id in ofChats { chats[id.text] = id.owner.rawValue }
    }

    func number(of reference: ExternalReference) throws(ErrorReport) -> UInt64 {
        if let number = (reference.kind == .user ? users : chats)[reference.id] { return number }
        let reason = "no \(reference.kind.rawValue) has the id ext:\(reference.id.text ?? "")"
        throw ErrorReport(.notFound, in: reference.field, reason)
    }
}

extension RequestBody {
    /// A body can have a string that begins with `ext:` only if it contains one of these: that
    /// text, or the JSON escape of one of its characters. Searching for any `\u` would be simpler,
    /// but many bodies have one, and would be parsed twice.
    private static func hasSignOfReference(in text: UnsafeRawBufferPointer, at place: Int) -> Bool {
        @inline(__always)
        func has(_ sign: StaticString) -> Bool {
            let count: Int = sign.utf8CodeUnitCount
            guard place + count <= text.count else { return false }
            for index in 0..<count where text[place + index] != sign.utf8Start[index] {
                return false
            }
            return true
        }
        // Some encoders escape each letter outside ASCII, so an escape must be ruled out cheaply.
        guard has(#"\u00"#) else { return has(#""ext:"#) }
        return has(#"\u0065"#) || has(#"\u007"#) || has(#"\u003a"#) || has(#"\u003A"#)
    }

    /// The parsed body if one of its strings may be an `ext:ID`. Other bodies are not parsed here.
    fileprivate var objectWithReferences: JSONObject? {
        guard case .document(let bytes) = self else { return nil }
        let hasReference = bytes.withUnsafeBytes { text in
            text.indices.contains { place in
                (text[place] == UInt8(ascii: "\"") || text[place] == UInt8(ascii: "\\"))
                    && Self.hasSignOfReference(in: text, at: place)
            }
        }
        guard hasReference else { return nil }
        do throws(JSONFailure) {
            return try JSONValue.parse(bytes).object
        } catch {
            // The operation reads the body too, and says what is wrong with it.
            return nil
        }
    }
}
