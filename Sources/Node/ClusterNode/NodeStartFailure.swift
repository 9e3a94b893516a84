import Placement
import Base
import LogStorage
import Settings

/// Why a node must not start.
public enum NodeStartFailure: Error, Hashable, Sendable {
    case log(LogStorageFailure)
    /// The damaged or missing bytes were the only replica of a group.
    case damaged([LogDamage])
    /// This program cannot decode an undamaged snapshot.
    case snapshot(FileName, DecodeFailure)
    /// A history file does not fit the snapshot of its group, or another history file. For example,
    /// it is from before the group began anew.
    case otherLineage(FileName, reason: String)
    /// A new log and its reserve do not fit on the disk.
    case noSpace(freeBytes: Int, neededBytes: Int)
}

extension StoredFiles {
    /// Refuses to create a log without space for its reserve, the spare segments with which it
    /// survives a full disk. The space must also hold the segment in use, and one more.
    func checkSpace(
        for settings: LogStorageSettings
    ) throws(NodeStartFailure) {
        let needed = (settings.spareSegments + 2) * settings.segmentBytes
        guard let free = freeBytes, free < needed else { return }
        throw .noSpace(freeBytes: free, neededBytes: needed)
    }
}

extension Recovery {
    /// Throws if damage has hit the only replica of a group. The configuration file tells whether
    /// it is the only one, unless this node has joined an existing cluster (`seeds`) or other nodes
    /// have joined since (`isOutgrown`).
    func checkDamage(under plan: NodePlan) throws(NodeStartFailure) {
        guard plan.seeds.isEmpty, !plan.isOutgrown else { return }
        let unreplicated = plan.groups.filter { $0.initialVoters == [plan.node] }.map(\.id)
        // A successor has as many replicas as the groups that it comes from.
        let kinds = unreplicated.map(GroupPlan.Kind.init(of:))
        let isLost = damage.flatMap(\.affected).contains { group in
            unreplicated.contains(group)
                || GroupNumbers.isSuccessor(group) && kinds.contains(GroupPlan.Kind(of: group))
        }
        // A log of which nothing can be read names no affected group.
        let isAllLost = !damage.isEmpty && groups.isEmpty && !unreplicated.isEmpty
        if isLost || isAllLost { throw .damaged(damage) }
    }
}
