import Base

/// The gateway's requests to replica groups and worker threads that have no answer yet, each with
/// what to do when the answer comes.
struct PendingRequests: Sendable {
    private var operations = HashTable<RequestID, PendingOperation>()
    /// How many were ever added. It is also the id of the last one.
    private(set) var addedCount: UInt64 = 0

    subscript(request: RequestID) -> PendingOperation? { operations[request] }

    mutating func add(_ operation: consuming PendingOperation) -> RequestID {
        addedCount += 1
        let request = RequestID(addedCount)
        operations[request] = operation
        return request
    }

    @discardableResult @inline(__always)
    mutating func take(_ request: RequestID) -> PendingOperation? {
        operations.removeValue(forKey: request)
    }
}
