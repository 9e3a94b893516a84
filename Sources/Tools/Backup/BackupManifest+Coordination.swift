public import Base
import Coordination
import Placement
import Replication

/// The coordination group's state has the znodes. It needs no history files, and need not fit the
/// other groups' states, so it is no part of the cut that `CutCheck` compares.
extension BackupManifest.Group {
    /// Checks a captured state of the coordination group, and returns its entry for the manifest.
    ///
    /// - Parameter state: the bytes of a `CapturedState`.
    public static func coordination(
        at index: LogIndex, state: Bytes
    ) throws(BackupFailure) -> BackupManifest.Group {
        let share: GroupShare = GroupShare(GroupNumbers.coordination, partitions: 0..<0)
        let group = BackupManifest.Group(share, at: index, flush: .none, state: state)
        try group.checkTree(in: state)
        return group
    }

    /// Throws unless `state` is the intact state of this entry, with a tree that can be decoded.
    public func checkTree(in state: Bytes) throws(BackupFailure) { _ = try tree(in: state) }

    func tree(in state: Bytes) throws(BackupFailure) -> CoordinationMachine {
        try machine(CoordinationMachine.self, in: try image(in: state))
    }
}
