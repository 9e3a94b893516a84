public import Base

/// Checks that a scrub restores a damaged history file or attachment part, byte for byte.
public struct DamageIsRepaired: Sendable {
    public let node: NodeID
    public let file: String
    private let intact: Bytes

    public init(on node: NodeID, file: String, intact: Bytes) {
        self.node = node
        self.file = file
        self.intact = intact
    }

    /// Whether the repair is over: the file is intact again, or no node has it any more.
    ///
    /// - Parameter content: nil if the node lacks the file.
    /// - Parameter copiesCount: how many nodes have a file of this name.
    public func isOver(content: Bytes?, copiesCount: Int) -> Bool {
        content == intact || copiesCount == 0
    }

    /// Judges the file at the end of the run. A missing file is no violation, because nodes merge
    /// their history files at different times, and replicas move.
    public func violation(content: Bytes?) -> Violation? {
        guard let content, content != intact else { return nil }
        return Violation("DamageIsRepaired", "\(node) has not repaired \(file) by a scrub")
    }
}
