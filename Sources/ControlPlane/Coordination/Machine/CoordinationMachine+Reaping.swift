public import Base
public import ZooKeeperWire

// Reaping deletes empty containers, and znodes whose time to live is over. A `slot` is a znode's
// index in `tree`.
extension CoordinationMachine {
    /// Returns znodes that `CoordinationCommand.reap` may delete at `time`: containers that had
    /// children and have none now, and childless znodes whose data was not set for their time to
    /// live. O(containers and znodes with a time to live).
    public func reapCandidates(at time: WallTime, maximum: Int) -> [ZnodePath] {
        var paths: [ZnodePath] = []
        var bytes = 0
        for slot in tree.reapable.slots where canBeReaped(slot, at: time) {
            guard paths.count < maximum, bytes < CoordinationBounds.reapedPathBytesPerEntryMaximum
            else { break }
            paths.append(tree[slot].path)
            bytes += tree[slot].path.bytes.count
        }
        return paths
    }

    /// Returns the number of deleted znodes.
    mutating func reap(
        _ paths: [ZnodePath], into effects: inout [CoordinationEffect]
    ) -> Int {
        var count = 0
        for path in paths.prefix(CoordinationBounds.pathsReapedPerEntryMaximum) {
            guard let slot = tree.slot(at: path), canBeReaped(slot, at: applied.time) else {
                continue
            }
            remove(slot, by: zxid, into: &effects)
            count += 1
        }
        return count
    }

    private func canBeReaped(_ slot: UInt32, at time: WallTime) -> Bool {
        let node = tree[slot]
        guard node.childrenCount == 0 else { return false }
        switch node.kind {
        case .persistent, .ephemeral: return false
        case .container: return node.childrenCreated != 0
        case .timeToLive(let milliseconds):
            let (age, overflows) = time.milliseconds.subtractingReportingOverflow(
                node.setAt.milliseconds)
            return overflows ? time > node.setAt : age > milliseconds
        }
    }
}
