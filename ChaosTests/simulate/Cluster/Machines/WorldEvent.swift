import ClusterNode
import HistoryStorage
import LogStorage

/// An event of the simulation.
public enum WorldEvent: Sendable {
    case network(NetworkEvent)
    /// A node's process takes a turn: one iteration of its event loop.
    case turn(node: Int, processNumber: UInt32)
    /// The current operation of a storage lane completes.
    case disk(node: Int, processNumber: UInt32, StorageLane)
    indirect case work(node: Int, processNumber: UInt32, WorkID, WorkResult)
    /// A worker takes a step on the node's history files.
    indirect case history(node: Int, processNumber: UInt32, WorkID, HistoryWork)
    /// A worker reports on a step that has not ended.
    indirect case progress(node: Int, processNumber: UInt32, DiskProgress)
    /// A node's process starts.
    case start(node: Int)
    /// The node starts with a configuration that names more nodes.
    case grow(node: Int)
    case powerLoss(node: Int)
    /// The second process of a node takes a turn.
    case secondTurn
    case client(Int)
    case coordinationClient(Int)
    case nemesis
    /// The plan's step with this index is due.
    case step(Int)
    /// The lasting fault with this index in the nemesis's list ends.
    case faultEnds(Int)
    case badDayEnds
    /// The periodic checks are due.
    case sweep
}
