/// Says how logs, snapshots, commands, frames and tables are written.
///
/// A program reads every format from the first to its newest, and writes the one in force, which
/// the znode `/rookery/format` names.
public struct ClusterFormat: Identifier {
    public static let symbol = "f"
    public let rawValue: UInt8

    @inlinable
    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// The formats of releases 0.4 (commits 66b1e09 and f2280241) to 0.9. Code asks for a `Feature`
    /// instead of comparing with these.
    public static let first: ClusterFormat = ClusterFormat(1)
    public static let second: ClusterFormat = ClusterFormat(2)
    public static let third: ClusterFormat = ClusterFormat(3)
    public static let fourth: ClusterFormat = ClusterFormat(4)
    public static let fifth: ClusterFormat = ClusterFormat(5)
    public static let sixth: ClusterFormat = ClusterFormat(6)
    public static let seventh: ClusterFormat = ClusterFormat(7)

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
