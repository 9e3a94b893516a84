import Base
import Placement

/// A moment of a change at which the simulator aims a fault.
public enum CrashPoint: String, CaseIterable, Sendable {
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
}

/// What has happened in a run with growth. The supervisor adds it up, so that a plan which no
/// longer reaches a case shows it.
public enum GrowthCase: Hashable, Sendable {
    case joined
    case drained
    case removed
    /// Its node was not running when the removal ended.
    case removedLost
    case oldDiskRefused
    case moved
    case split
    /// The parent was a successor itself.
    case splitAgain
    case accountsSplit
    case accountsSplitAgain
    /// A membership group had no majority, and the users of another one were served.
    case accountsAway
    /// The coordination group was recovered from a replica that lacked a split.
    case planLost
    case crash(CrashPoint)

    static let all: [GrowthCase] =
        [
            .joined, .drained, .removed, .removedLost, .oldDiskRefused, .moved, .split, .splitAgain,
            .accountsSplit, .accountsSplitAgain, .accountsAway, .planLost,
        ] + CrashPoint.allCases.map(GrowthCase.crash)

    static func ofSplit(of group: ReplicaGroupID) -> GrowthCase {
        let isAgain = GroupNumbers.isSuccessor(group)
        if GroupNumbers.storesMessages(group) { return isAgain ? .splitAgain : .split }
        return isAgain ? .accountsSplitAgain : .accountsSplit
    }

    var name: String {
        if case .crash(let point) = self { "crash.\(point)" } else { "\(self)" }
    }
}
