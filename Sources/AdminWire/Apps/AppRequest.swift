import Base
import ChatTypes

/// A request about server keys, reports or the audit log.
public enum AppRequest: Hashable, Sendable {
    case keys
    case createKey(KeyCreation)
    case revokeKeys(KeyRevocation)
    case reports(Page)
    /// Without an actor, the entries of all.
    case audit(Page, AuditActor?)

    /// The newest `limit` elements with a number below `before`.
    public struct Page: Hashable, Sendable {
        public static let limitRange: ClosedRange<UInt16> = 1...1_000

        public var before = UInt64.max
        public var limit: UInt16 = 50

        public init() {}

        fileprivate var query: String { "?before=\(before)&limit=\(limit)" }
    }

    var target: String {
        switch self {
        case .keys, .createKey: "/admin/v1/keys"
        case .revokeKeys: "/admin/v1/keys/revoke"
        case .reports(let page): "/admin/v1/reports" + page.query
        case .audit(let page, let actor):
            "/admin/v1/audit" + page.query + (actor.map { "&actor=\($0.jsonName)" } ?? "")
        }
    }

    /// Nil for a read.
    var body: Bytes? {
        switch self {
        case .createKey(let creation): creation.encoded()
        case .revokeKeys(let revocation): revocation.encoded()
        case .keys, .reports, .audit: nil
        }
    }

    /// Nil for other paths.
    ///
    /// - Parameter body: nil unless the method is POST.
    static func read(
        _ path: String, query: String, body: Bytes?
    ) throws(AdminRequest.Refusal) -> AppRequest? {
        if path == "/admin/v1/keys/revoke", body == nil { throw .otherMethod(.post) }
        do throws(AdminFailure) {
            switch (path, body) {
            case ("/admin/v1/keys", nil): return .keys
            case ("/admin/v1/keys", let body?): return .createKey(try KeyCreation.decode(body))
            case ("/admin/v1/keys/revoke", let body?):
                return .revokeKeys(try KeyRevocation.decode(body))
            case ("/admin/v1/reports", _): return .reports(try page(in: query))
            case ("/admin/v1/audit", _): return .audit(try page(in: query), try actor(in: query))
            default: return nil
            }
        } catch {
            throw .malformed(error)
        }
    }

    private static func page(in query: String) throws(AdminFailure) -> Page {
        var page = Page()
        if let text = value(of: "before", in: query) {
            guard let before = UInt64(text) else {
                throw .invalidField("before", expected: "a number")
            }
            page.before = before
        }
        if let text = value(of: "limit", in: query) {
            guard let limit = UInt16(text), Page.limitRange.contains(limit) else {
                throw .invalidField("limit", expected: "1 to \(Page.limitRange.upperBound)")
            }
            page.limit = limit
        }
        return page
    }

    private static func actor(in query: String) throws(AdminFailure) -> AuditActor? {
        guard let name = value(of: "actor", in: query) else { return nil }
        guard let actor = AuditActor(jsonName: name) else {
            throw .invalidField("actor", expected: "one of \(AuditActor.jsonNames)")
        }
        return actor
    }

    private static func value(of name: String, in query: String) -> String? {
        query.split(separator: "&").first { $0.hasPrefix(name + "=") }
            .map { String($0.dropFirst(name.count + 1)) }
    }
}
