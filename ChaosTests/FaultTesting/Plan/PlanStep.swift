public import Base
import Placement

/// One fault, or one step of an operator, at a fixed time.
public struct PlanStep: Hashable, Sendable {
    /// The nodes that a step affects.
    public enum Target: Hashable, Sendable, CustomStringConvertible {
        case nodes([NodeID])
        case leader(of: ReplicaGroupID)
        case follower(of: ReplicaGroupID)
        /// As many nodes as possible, while each replica group keeps a majority on the others.
        case minority
        case all

        public var description: String {
            switch self {
            case .nodes(let nodes): nodes.map(\.description).joined(separator: " ")
            case .leader(let group): "leader of \(group)"
            case .follower(let group): "follower of \(group)"
            case .minority: "minority"
            case .all: "all"
            }
        }

        public var group: ReplicaGroupID? {
            switch self {
            case .leader(let group), .follower(let group): group
            case .nodes, .minority, .all: nil
            }
        }

        /// Parses all forms except node numbers. `leader` and `follower` alone mean those of the
        /// first message group.
        init?(_ text: String) {
            let words = text.lowercased().split(separator: " ")
            let number = words.last.flatMap { UInt32($0.hasPrefix("g") ? $0.dropFirst() : $0) }
            let first: ReplicaGroupID = GroupNumbers.messages(of: ShardID(0))
            switch (words.dropLast(), number.map(ReplicaGroupID.init(rawValue:))) {
            case (["leader", "of"], let group?): self = .leader(of: group)
            case (["follower", "of"], let group?): self = .follower(of: group)
            case ([], nil) where words == ["leader"]: self = .leader(of: first)
            case ([], nil) where words == ["follower"]: self = .follower(of: first)
            case ([], nil) where words == ["minority"]: self = .minority
            case ([], nil) where words == ["all"]: self = .all
            default: return nil
            }
        }
    }

    /// The time of the step, counted from the beginning of the faults.
    public var atMilliseconds: Int64
    public var kind: NemesisKind
    /// The nodes to affect. If this or one of the following keys is nil, the nemesis draws a value
    /// from the seed.
    public var on: Target?
    /// The other side of a link, or a second node, such as the new leader of a transfer.
    public var to: Target?
    /// How long the fault lasts.
    public var milliseconds: Int64?
    /// Limits a disk fault to the files whose names begin with this text.
    public var files: String?
    /// The strength of the fault. Each nemesis has its own unit.
    public var value: Int64?
    /// A program and its arguments.
    public var run: [String]?
    /// The step's line in the plan's file.
    public var line: Int?

    public init(_ kind: NemesisKind, atMilliseconds: Int64) {
        self.kind = kind
        self.atMilliseconds = atMilliseconds
    }
}
