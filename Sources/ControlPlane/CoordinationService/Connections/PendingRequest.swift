import Coordination
import Base
import ZooKeeperWire

/// A request that has not been answered yet.
struct PendingRequest: Sendable {
    enum Work: Sendable {
        /// To be proposed once every earlier request is answered or is a proposed write.
        case write(CoordinationOperation)
        case closeSession
        case reconfigure(ReconfigRequest)
        /// Proposed with this sequence number of the connection. A write's operation is kept, so
        /// that it can be proposed again to the next leader.
        case proposed(sequence: Int32, CoordinationOperation?)
        /// To be answered from the local tree once `barrier` is passed; `none` if it needs no
        /// barrier.
        case read(ZooKeeperRequest, barrier: CoordinationBarrier)
        /// To be refused once every earlier request is answered.
        case refusal(ZooKeeperError, closes: Bool)
    }

    let xid: Xid
    let operation: OperationCode
    let arrivedAt: Instant
    /// The size of its frame, which it may keep in memory.
    let bytes: Int
    var work: Work
}
