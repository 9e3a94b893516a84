import FaultTesting

/// A moment of a change at which the simulator aims a fault.
enum CrashPoint: Sendable {
    /// The controller has just proposed a step of a change.
    case controller
    /// The roster has a new record, and the seed has not answered yet.
    case seed
    case newNode
    /// The same, and the new node does not come back.
    case newNodeForGood
    /// Another node creates a replica while this one leaves.
    case leavingNode
    /// A parent's leader has proposed the end, which is not committed.
    case endInFlight
    /// A node has applied the end, and lacks a successor.
    case beforeSuccessors
    /// A node has the parent and its successors.
    case afterSuccessors
    /// A follower stays away from before the end on.
    case awayForSplit
    /// The disks of a parent's voters are full when they make the successors.
    case noSpaceForSuccessors
    /// A node writes a trimmed run.
    case inTrim
    /// The leader of a membership group has notes that it has not removed yet.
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
