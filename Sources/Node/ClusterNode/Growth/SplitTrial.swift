import Base
import Controller
import Membership
import Messages

/// Splits a copy of a group's state on a worker, to find out what a real split would gain.
///
/// A split does not divide everything. Both successors get the whole list of erased users. A large
/// chat, or the audit log, goes whole to one of them. Without a trial, a group that has outgrown a
/// limit through such data would split again and again. The trial measures with the code that makes
/// successors, so it also covers state that is added later.
///
/// It is a `MachineRestoration` although it restores nothing, because workers run any job of that
/// type and return its result.
struct SplitTrial: MachineRestoration {
    enum State: Sendable {
        case accounts(MembershipMachine)
        /// `runBytes` is the size of the group's history files.
        case messages(MessageMachine, runBytes: Int)
    }

    let share: GroupShare
    let state: State

    /// Returns a `GroupSize`: by how much the larger successor would be smaller than the group.
    func restore() -> any Sendable {
        // These are the halves of a `SplitPlan`.
        let whole = share.partitions
        let middle = whole.lowerBound + UInt16(whole.count / 2)
        let halves = [whole.lowerBound..<middle, middle..<whole.upperBound]
        switch state {
        case .accounts(let machine):
            let sizes = halves.map {
                machine.successor(GroupShare(share.group, partitions: $0)).snapshot.encode().count
            }
            return GroupSize(stateBytes: machine.snapshot.encode().count - max(sizes[0], sizes[1]))
        case .messages(let machine, let runBytes):
            let (parent, weights) = (machine.weight(of: whole), halves.map(machine.weight(of:)))
            // Reading the history files would take too long, so all entries count as equally large.
            let entryBytes = Double(runBytes) / Double(max(1, parent.entriesCount))
            let history = weights.map {
                Int(entryBytes * Double($0.entriesCount)) + $0.attachmentBytes
            }
            // The larger successor has the group's history minus that of the smaller one.
            return GroupSize(
                stateBytes: parent.stateBytes - max(weights[0].stateBytes, weights[1].stateBytes),
                historyBytes: min(history[0], history[1]))
        }
    }
}
