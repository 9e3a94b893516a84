public import Base

/// A failure domain (a node, host or zone) that must not fail, because some users would then not be
/// served.
public struct NeededDomain: AdminShape, CustomStringConvertible {
    public let domain: FailureDomain
    /// The replica groups that need the domain. Empty if it is needed only to serve clients, or as
    /// the relay between two other nodes.
    public let groups: [ReplicaGroupID]

    public init(_ domain: FailureDomain, by groups: [ReplicaGroupID]) {
        (self.domain, self.groups) = (domain, groups)
    }

    /// Such as `zone a (g0, g100)`.
    public var description: String {
        groups.isEmpty ? "\(domain)" : "\(domain) (\(Diagnosis.names(groups)))"
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("kind", domain.kind.rawValue)
        json.member("name", domain.name)
        json.member("groups", ids: groups)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "must_not_fail")
        domain = FailureDomain(try fields.choice("kind"), named: try fields.text("name"))
        groups = try fields.idsIfAny("groups")
    }
}
