import Base

/// The operators who wait for the digests of this node's replicas.
///
/// A job keeps a copy of every state while it runs, so only one runs at a time. Requests that
/// arrive meanwhile share the next job, because their answer must not be older than they are.
public struct DigestRequests: Sendable {
    @usableFromInline var waiting: [ConnectionID] = []
    @usableFromInline var running: [ConnectionID] = []

    public init() {}

    /// Whether a job should begin.
    @inlinable public var hasWork: Bool { !waiting.isEmpty && running.isEmpty }

    public mutating func add(_ connection: ConnectionID) { waiting.append(connection) }

    /// Returns whether the caller must start a job.
    public mutating func beginJob() -> Bool {
        guard hasWork else { return false }
        (running, waiting) = (waiting, [])
        return true
    }

    /// Returns the connections that get the job's result.
    public mutating func endJob() -> [ConnectionID] {
        defer { running = [] }
        return running
    }
}
