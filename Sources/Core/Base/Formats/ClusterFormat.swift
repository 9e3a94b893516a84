/// Says how logs, snapshots, commands, frames and tables are written.
///
/// A program reads every format from the first to its newest, and writes the cluster's current
/// format, which is stored in the znode `/rookery/format`.
public struct ClusterFormat: Identifier {
    public static let symbol = "f"
    public let rawValue: UInt8

    @inlinable
    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// The formats, from that of release 0.4 to that of release 0.10. Release 0.4 had two, in its
    /// commits 66b1e09 and f2280241. Code asks for a `Feature` instead of comparing with these.
    @inlinable public static var first: ClusterFormat { ClusterFormat(1) }
    @inlinable public static var second: ClusterFormat { ClusterFormat(2) }
    @inlinable public static var third: ClusterFormat { ClusterFormat(3) }
    @inlinable public static var fourth: ClusterFormat { ClusterFormat(4) }
    @inlinable public static var fifth: ClusterFormat { ClusterFormat(5) }
    @inlinable public static var sixth: ClusterFormat { ClusterFormat(6) }
    @inlinable public static var seventh: ClusterFormat { ClusterFormat(7) }
    @inlinable public static var eighth: ClusterFormat { ClusterFormat(8) }

    @inlinable public static var newest: ClusterFormat { eighth }
    /// The format of the previous release. A node serves clients and talks to peers only from this
    /// format on. A cluster with older data first upgrades to it by itself.
    @inlinable public static var oldestServed: ClusterFormat { seventh }
    /// All formats that this program reads from disk.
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
