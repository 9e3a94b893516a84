import FaultTesting

/// A short moment in a join, a removal or a split, at which the simulator aims a fault.
///
/// In a split, the parent group commits a last entry, its end. Each of its nodes then creates the
/// two successor groups.
enum CrashPoint: Sendable {
    /// The controller has just proposed a step of a change.
    case controller
    /// The node list has just got a new node, whose seed has not answered it yet. `seed` crashes
    /// the seed, and `newNode` the new node.
    case seed
    case newNode
    /// As `newNode`, but the node does not come back.
    case newNodeForGood
    /// A node is leaving, and another node creates a replica to replace one of its own.
    case leavingNode
    /// A parent's leader has proposed the end, which is not committed.
    case endInFlight
    /// A node has applied the end, and lacks a successor.
    case beforeSuccessors
    /// A node has the parent and its successors.
    case afterSuccessors
    /// A follower stops before the parent's end, and misses the split.
    case awayForSplit
    /// The disks of a parent's voters are full when they make the successors.
    case noSpaceForSuccessors
    /// A node rewrites a parent's history file without the other successor's chats.
    case inTrim
    /// The leader of a membership group still has cross-partition commands in its queues.
    case notesInFlight

    static let ofJoins: [CrashPoint] = [.seed, .newNode, .newNodeForGood]
    static let ofSplits: [CrashPoint] = [
        .controller, .endInFlight, .beforeSuccessors, .afterSuccessors, .awayForSplit,
        .noSpaceForSuccessors, .inTrim,
    ]

    var counted: CheckedCase {
        switch self {
        case .controller: .crashesOfController
        case .seed: .crashesOfSeed
        case .newNode: .crashesOfNewNode
        case .newNodeForGood: .lossesOfNewNode
        case .leavingNode: .crashesOfLeavingNode
        case .endInFlight: .crashesBeforeEnd
        case .beforeSuccessors: .crashesBeforeSuccessors
        case .afterSuccessors: .crashesAfterSuccessors
        case .awayForSplit: .absencesForSplit
        case .noSpaceForSuccessors: .fullDisksInSplit
        case .inTrim: .crashesInTrim
        case .notesInFlight: .crashesWithNotes
        }
    }
}
