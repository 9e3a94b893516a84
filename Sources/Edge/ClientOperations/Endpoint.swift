import Base
import ChatTypes
public import ChatWire
public import MembershipWire

/// The method and the path of one call of the HTTP API, and who may make it.
public struct Endpoint: Sendable {
    public enum Access: Sendable { case anyone, user }

    /// Whether a server key may make the call on behalf of a user.
    package enum KeyAccess: Sendable {
        case never
        /// The key needs this right. The right also decides whether the key may make the call for a
        /// disabled user: with `write` or `members` it may not.
        case needs(KeyRight)
    }

    /// Whose calls the audit log records. An entry of that log names the call's route.
    package enum Audit: Sendable {
        /// For reads, messages and log-ins. If such a call removes what others have written, its
        /// operation records that itself, with `Step.audit`.
        case never
        /// Only calls by server keys. A user's own call is no act of moderation, and is not
        /// recorded.
        case forKeys
        /// Calls by keys and by users, because the call changes a group chat or its members.
        case always
    }

    /// As declared, such as `PUT /v1/chats/{id}/members/{id}`.
    let route: String
    let method: Bytes
    /// The parts of the path after `/v1/`. `{id}` matches a number, `{key}` any text.
    let segments: [Bytes]
    /// The indices of the segments that are `{id}` or `{key}`.
    private let idPositions: [Int]
    public let access: Access
    let onBehalf: KeyAccess
    let audit: Audit
    /// The endpoint matches only if the URL's query has this parameter. That tells endpoints with
    /// the same path apart, such as `GET /v1/users?name=` and `GET /v1/users?ids=`.
    let requiredParameter: StaticString?
    /// What the cluster's format must have, if the call sends a command or a query that nodes of
    /// the previous release cannot read.
    package let since: Feature?

    /// `onBehalf` and `audit` have no defaults, so that each new endpoint must decide them.
    package init(
        _ route: String, _ access: Access, onBehalf: KeyAccess, audit: Audit,
        since: Feature? = nil, requiring requiredParameter: StaticString? = nil
    ) {
        self.route = route
        let parts = Bytes(route).split(at: UInt8(ascii: " "), maximum: 2)
        method = parts[0]
        segments = parts[1].split(at: UInt8(ascii: "/"), maximum: 8).dropFirst(2).map(\.self)
        idPositions = segments.enumerated().filter { $1.equals("{id}") || $1.equals("{key}") }.map(
            \.offset)
        self.access = access
        self.onBehalf = onBehalf
        self.audit = audit
        self.since = since
        self.requiredParameter = requiredParameter
    }

    /// The route, with the parameter that the query must have.
    package var description: String { route + (requiredParameter.map { "?\($0)=" } ?? "") }

    /// The ids and keys in the path; nil if the path does not match.
    func match(_ path: [Bytes]) -> [Bytes]? {
        guard path.count == segments.count else { return nil }
        for index in path.indices where !idPositions.contains(index) {
            guard segments[index] == path[index] else { return nil }
        }
        return idPositions.map { path[$0] }
    }

    /// Until an upgrade is finished, a new call gets `unknown_op`, as from the previous release.
    func requireAvailable(in format: ClusterFormat) throws(ErrorReport) {
        guard let since, !format.has(since) else { return }
        throw .unknownOperation("\(description), until the cluster's upgrade is finished")
    }

    /// Refuses a key that may not make this call on behalf of a user.
    ///
    /// - Parameter subject: the state of the user whom the header `On-Behalf-Of` names.
    public func checkRights(of key: ServerKey, for subject: KeySubject) throws(ErrorReport) {
        guard case .needs(let right) = onBehalf else {
            throw ErrorReport(.notAllowed, "no key may make this call on behalf of a user")
        }
        guard key.rights.contains(right) else { throw .lacking(right) }
        switch subject {
        case .active: break
        case .disabled:
            guard right != .write, right != .members else {
                throw ErrorReport(MembershipRefusal.disabled)
            }
        case .missing: throw ErrorReport(.notFound, "On-Behalf-Of: user not found")
        case .otherBot: throw ErrorReport(.notAllowed, "On-Behalf-Of: is the bot of another key")
        }
    }
}
