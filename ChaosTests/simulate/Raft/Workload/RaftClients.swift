import Base
import FaultTesting

/// Clients that write and read, each one operation at a time, and the responses that they got.
struct RaftClients: Sendable {
    struct Client: Sendable {
        /// Counts operations. A retry of a write keeps its number.
        var operation: UInt32 = 0
        var kind = OperationKind.read
        var isWaiting = false
        /// The number of retries.
        var attempts = 0
        /// The greatest index in any response before the operation began.
        var floor = LogIndex.zero
        /// The host that gets the request.
        var target: Int
        /// When the client gives up waiting for the response.
        var givesUpAt: Int64 = 0
    }

    var all: [Client]
    var random: SeededRandom
    /// The greatest index in any response. An operation that begins later must see at least this
    /// one.
    private(set) var acknowledged = LogIndex.zero
    private(set) var writesCount = 0
    private(set) var readsCount = 0
    var deposedReadsCount: Int = 0
    /// Whether clients begin no new operations.
    var isStopped = false

    /// Nanoseconds until a client tries another host.
    static let timeout = 600 * Nanoseconds.millisecond

    init(layout: RaftLayout, random: SeededRandom) {
        self.random = random
        all = (0..<layout.clients).map { Client(target: $0 % layout.hosts) }
    }

    var isIdle: Bool { all.allSatisfy { !$0.isWaiting } }

    mutating func begin(_ client: Int, _ kind: OperationKind) {
        all[client].operation += 1
        all[client].kind = kind
        all[client].isWaiting = true
        all[client].attempts = 0
        all[client].floor = acknowledged
    }

    /// Ends an operation. It must follow everything that was acknowledged before it began: every
    /// write and read has one place in the log, and places follow time (linearizability).
    mutating func end(
        _ client: Int, at index: LogIndex, into violations: inout [Violation]
    ) {
        all[client].isWaiting = false
        let floor = all[client].floor
        let isInOrder: Bool
        switch all[client].kind {
        case .write:
            isInOrder = index > floor
            writesCount += 1
        case .read:
            isInOrder = index >= floor
            readsCount += 1
        }
        if !isInOrder {
            violations.append(
                Violation(
                    "ReadsAreFresh",
                    "client \(client + 1): \(all[client].kind) at \(index), begun after \(floor)"
                        + " was acknowledged"))
        }
        acknowledged = max(acknowledged, index)
    }
}
