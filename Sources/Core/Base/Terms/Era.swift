/// Counts the recoveries of a replica group that had lost its majority for good.
///
/// The recovered replica cannot know how high the terms of the missing replicas have risen, so no
/// ordinary next term is safe. The era is the upper half of each term, so all terms of a later era
/// are greater. An era includes the id of the node that recovered the group, so that recoveries on
/// two nodes never have the same era.
public struct Era: Identifier {
    public static let symbol = "e"
    public let rawValue: UInt32
    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// The era of a group that was never recovered.
    public static let first = Era(0)

    /// The era that begins when `node` recovers the group. Its upper 16 bits count the recoveries,
    /// and its lower 16 bits are the node's id.
    public func next(on node: NodeID) -> Era {
        Era((rawValue >> 16 + 1) << 16 | UInt32(node.rawValue))
    }
}

extension Term {
    @inlinable public var era: Era { Era(rawValue: UInt32(truncatingIfNeeded: rawValue >> 32)) }

    public init(firstOf era: Era) { self.init(UInt64(era.rawValue) << 32) }
}
