/// Says how logs, snapshots, commands, frames and tables are written.
///
/// A program reads every format from the first to its newest, and writes the one in force, which
/// the znode `/rookery/format` names.
public struct ClusterFormat: Identifier {
    public static let symbol = "f"
    public let rawValue: UInt8

    @inlinable
    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// What commit 66b1e09 writes.
    public static let first = ClusterFormat(1)
    /// Adds log entries that change the rules of a state machine, and snapshots that hold them.
    public static let rules = ClusterFormat(2)
    /// Adds the second version of the rules. Commit f2280241 cannot read it.
    public static let third = ClusterFormat(3)
    /// Adds the id of the cluster to logs and greetings, and the third version of the rules. Commit
    /// 94d21d99 cannot read it.
    public static let fourth = ClusterFormat(4)
    /// Adds the fourth version of the rules. Commit 3137a75d cannot read it.
    public static let fifth = ClusterFormat(5)
    /// What release 0.8 writes. Commit b5b12212 cannot read it.
    public static let sixth = ClusterFormat(6)
    /// What release 0.9 writes. Commit 4b6ee93e cannot read it.
    ///
    /// Code does not compare with it directly. A module names each feature that needs it in an
    /// extension of this type, so that the comparison says what it decides.
    public static let seventh = ClusterFormat(7)

    public static let newest = seventh
    /// The format of the previous release. A node serves clients and talks to peers only from this
    /// format on. A cluster with older data first upgrades to it by itself.
    public static let oldestServed = sixth
    /// All that this program reads from disk.
    public static let supported = first...newest
}

extension ClosedRange<ClusterFormat> {
    /// For people, such as `format 1` or `formats 1 to 2`.
    public var text: String {
        lowerBound == upperBound
            ? "format \(lowerBound.digits)"
            : "formats \(lowerBound.digits) to \(upperBound.digits)"
    }
}
