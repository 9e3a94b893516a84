/// Nodes that can fail together: a single node, the nodes of a host, or those of a zone.
public struct FailureDomain: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// From the smallest to the largest.
    public enum Kind: String, CaseIterable, Hashable, Sendable {
        case node, host, zone
    }

    public let kind: Kind
    /// Such as `n1`, `10.0.0.1` or `a`. All nodes that name no zone share the zone without a name.
    public let name: String

    public init(_ kind: Kind, named name: String) { (self.kind, self.name) = (kind, name) }

    /// The domains that contain a node, from the smallest to the largest.
    public static func around(_ node: NodeID, host: String, zone: String) -> [FailureDomain] {
        zip(Kind.allCases, ["\(node)", host, zone]).map(FailureDomain.init)
    }

    public var description: String {
        name.isEmpty ? "the \(kind.rawValue) without a name" : "\(kind.rawValue) \(name)"
    }

    public static func < (left: FailureDomain, right: FailureDomain) -> Bool {
        left.rank < right.rank
    }

    /// Shorter names come first, so that `n2` is listed before `n10`.
    private var rank: (Int, Int, String) {
        (Kind.allCases.firstIndex(of: kind) ?? 0, name.utf8.count, name)
    }
}
