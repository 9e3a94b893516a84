import ClusterNode

/// Whether a node that refuses entries for lack of space also reports a full disk.
///
/// A node may refuse entries and then find space in the same turn. So its report at the beginning
/// of the turn counts as well as that at the end.
public struct ReportedSpace: Sendable {
    private var wasFull = false

    public init() {}

    /// - Parameter level: nil if the node has no process.
    public mutating func turnBegins(with level: SpaceLevel?) { wasFull = level == .full }

    /// - Parameter level: nil if the process has ended.
    public func explainsRefusal(inTurnEndingWith level: SpaceLevel?) -> Bool {
        wasFull || level ?? .full == .full
    }
}
