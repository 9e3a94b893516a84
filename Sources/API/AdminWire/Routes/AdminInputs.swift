public import Base
public import ChatTypes

// The inputs of the admin port's routes. Each type converts itself to and from `AdminParts`: a
// request's query, its body, and its *subject*, which is the variable segment of its path.

/// The input of a route that takes none.
public struct NoInput: AdminInput {
    init() {}
    public var parts: AdminParts { AdminParts() }
    public init(parts: AdminParts) {}
}

extension AdminInput where Self: AdminShape {
    public var parts: AdminParts { AdminParts(body: encoded()) }
    public init(parts: AdminParts) throws(AdminFailure) { self = try Self.decode(parts.body) }
}

/// The input of a route that changes something. The path names what is changed, and the body says
/// how.
public struct ChangeOf<Subject: AdminInput, Body: AdminShape>: AdminInput {
    public let subject: Subject
    public let body: Body

    init(subject: Subject, body: Body) { (self.subject, self.body) = (subject, body) }

    public var parts: AdminParts {
        AdminParts(subject: subject.parts.subject, body: body.encoded())
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        subject = try Subject(parts: parts)
        body = try Body.decode(parts.body)
    }
}

// MARK: In the path

extension ChatID: AdminInput {
    public var parts: AdminParts { AdminParts(subject: digits) }

    public init(parts: AdminParts) throws(AdminFailure) {
        guard let chat = ChatID(digits: parts.subject) else {
            throw .invalidField("chat", expected: "decimal digits")
        }
        self = chat
    }
}

extension ReplicaGroupID: AdminInput {
    public var parts: AdminParts { AdminParts(subject: digits) }

    public init(parts: AdminParts) throws(AdminFailure) {
        guard let group = ReplicaGroupID(digits: parts.subject) else {
            throw .invalidField("group", expected: "decimal digits")
        }
        self = group
    }
}

extension ReportID: AdminInput {
    public var parts: AdminParts { AdminParts(subject: digits) }

    public init(parts: AdminParts) throws(AdminFailure) {
        guard let report = ReportID(digits: parts.subject) else {
            throw .invalidField("report", expected: "decimal digits")
        }
        self = report
    }
}

/// A user's id or name in a request. Digits alone are an id, so a name that consists of digits gets
/// `=` in front. A confirmed e-mail address serves as a name.
public enum UserReference: AdminInput {
    case id(UserID)
    case name(String)

    public var parts: AdminParts {
        switch self {
        case .id(let user): AdminParts(subject: user.digits)
        case .name(let name):
            AdminParts(subject: (UserID(digits: name) == nil ? "" : "=") + PercentText.encode(name))
        }
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        if let user = UserID(digits: parts.subject) {
            self = .id(user)
        } else if let name = PercentText.decode(
            parts.subject.dropping(prefix: "=") ?? parts.subject)
        {
            self = .name(name)
        } else {
            throw .invalidField("user", expected: "an id or a name")
        }
    }
}

// MARK: In the query

/// A user in the query: `name=` with a name, or `user=` with the text of a `UserReference`.
public struct UserQuery: AdminInput {
    public let user: UserReference

    public init(_ user: UserReference) { self.user = user }

    public var parts: AdminParts {
        switch user {
        case .id(let user): AdminParts(query: "user=\(user.digits)")
        case .name(let name): AdminParts(query: "name=\(PercentText.encode(name))")
        }
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        if let text = parts.query.dropping(prefix: "user=") {
            user = try UserReference(parts: AdminParts(subject: text))
        } else if let name = parts.query.dropping(prefix: "name=").flatMap(PercentText.decode) {
            user = .name(name)
        } else {
            throw .invalidField("name", expected: "in the query")
        }
    }
}

public struct GroupsQuery: AdminInput {
    /// Whether the answer has a hash of each replica's state. The node must read the whole state
    /// for that.
    public let wantsDigests: Bool

    public init(digests: Bool) { wantsDigests = digests }
    public var parts: AdminParts { AdminParts(query: wantsDigests ? "digests=true" : "") }
    public init(parts: AdminParts) { wantsDigests = parts.query == "digests=true" }
}

public struct RingQuery: AdminInput {
    /// The answer also has the owner of every arc.
    public let wantsArcs: Bool

    public init(arcs: Bool) { wantsArcs = arcs }
    public var parts: AdminParts { AdminParts(query: wantsArcs ? "arcs=1" : "") }
    public init(parts: AdminParts) { wantsArcs = parts.query == "arcs=1" }
}

/// The newest `limit` elements with a number below `before`.
public struct PageQuery: AdminInput {
    public static let limitRange: ClosedRange<UInt16> = 1...1_000

    public var before = UInt64.max
    public var limit: UInt16 = 50

    public init() {}

    public var parts: AdminParts { AdminParts(query: "before=\(before)&limit=\(limit)") }

    public init(parts: AdminParts) throws(AdminFailure) {
        if let text = parts.value(of: "before") {
            guard let number = UInt64(text) else {
                throw .invalidField("before", expected: "a number")
            }
            before = number
        }
        if let text = parts.value(of: "limit") {
            guard let number = UInt16(text), Self.limitRange.contains(number) else {
                throw .invalidField("limit", expected: "1 to \(Self.limitRange.upperBound)")
            }
            limit = number
        }
    }
}

/// Which accounts to list.
public enum AccountsQuery: AdminInput {
    case page(PageQuery)
    /// One account, by its id or name.
    case only(UserReference)
    /// The account with this external id, which is the app's own id for the user.
    case external(String)
    /// The accounts with a name, or a word of a name, that begins with the text.
    case search(String, PageQuery)

    public var parts: AdminParts {
        switch self {
        case .page(let page): page.parts
        case .only(let user): AdminParts(query: "user=\(user.parts.subject)")
        case .external(let id): AdminParts(query: "external=\(PercentText.encode(id))")
        case .search(let text, let page):
            AdminParts(query: "search=\(PercentText.encode(text))&\(page.parts.query)")
        }
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        if let text = parts.value(of: "user") {
            self = .only(try UserReference(parts: AdminParts(subject: text)))
        } else if let id = try parts.text(of: "external") {
            self = .external(id)
        } else if let text = try parts.text(of: "search") {
            self = .search(text, try PageQuery(parts: parts))
        } else {
            self = .page(try PageQuery(parts: parts))
        }
    }
}

/// A chat by its id, or by its external id, which is the app's own id for it.
public enum ChatQuery: AdminInput {
    case id(ChatID)
    case external(String)

    public var parts: AdminParts {
        switch self {
        case .id(let chat): AdminParts(query: "chat=\(chat.digits)")
        case .external(let id): AdminParts(query: "external=\(PercentText.encode(id))")
        }
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        if let id = try parts.text(of: "external") {
            self = .external(id)
        } else {
            self = .id(try ChatID(parts: AdminParts(subject: parts.value(of: "chat") ?? "")))
        }
    }
}

public struct AuditQuery: AdminInput {
    public let page: PageQuery
    /// Nil for the entries of all actors.
    public let actor: AuditActor?

    public init(_ page: PageQuery = PageQuery(), of actor: AuditActor? = nil) {
        (self.page, self.actor) = (page, actor)
    }

    public var parts: AdminParts {
        AdminParts(query: page.parts.query + (actor.map { "&actor=\($0.jsonName)" } ?? ""))
    }

    public init(parts: AdminParts) throws(AdminFailure) {
        page = try PageQuery(parts: parts)
        let name = parts.value(of: "actor")
        actor = name.flatMap { AuditActor(jsonName: $0) }
        guard name == nil || actor != nil else {
            throw .invalidField("actor", expected: "one of \(AuditActor.jsonNames)")
        }
    }
}

extension AdminParts {
    /// Longer than any name or external id.
    private static let textBytesMaximum = 512

    /// The decoded value; nil if the query lacks it.
    fileprivate func text(of name: String) throws(AdminFailure) -> String? {
        guard let encoded = value(of: name) else { return nil }
        guard let text = PercentText.decode(encoded),
            (1...Self.textBytesMaximum).contains(text.utf8.count)
        else { throw .invalidField(name, expected: "1 to \(Self.textBytesMaximum) bytes of UTF-8") }
        return text
    }

    func value(of name: String) -> String? {
        query.split(separator: "&").first { $0.hasPrefix(name + "=") }
            .map { String($0.dropFirst(name.count + 1)) }
    }
}

extension String {
    fileprivate func dropping(prefix: String) -> String? {
        hasPrefix(prefix) ? String(dropFirst(prefix.count)) : nil
    }
}
