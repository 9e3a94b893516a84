import Coordination
import Base
import ZooKeeperWire

/// A ZooKeeper client's request that has not been answered yet.
struct PendingRequest: Sendable {
    enum Work: Sendable {
        /// To be proposed once every earlier request is answered or is a proposed write.
        case write(CoordinationOperation)
        case closeSession
        case reconfigure(ReconfigRequest)
        /// Proposed with this sequence number of the connection. A write's operation is kept, so
        /// that it can be proposed again to the next leader.
        case proposed(sequence: Int32, CoordinationOperation?)
        /// To be answered from the local tree once this read barrier is passed, that is, once this
        /// node has applied all that was committed when it asked the leader. The barrier is `none`
        /// if the request need not wait.
        case read(ZooKeeperRequest, barrier: CoordinationBarrier)
        /// To be refused once every earlier request is answered. `closes` says whether the
        /// connection is then closed.
        case refusal(ZooKeeperError, closes: Bool)
    }

    let xid: Xid
    let operation: OperationCode
    let arrivedAt: Instant
    /// The size of its frame, which it may keep in memory.
    let bytes: Int
    var work: Work
}
