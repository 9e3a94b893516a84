import Base

/// The sockets whose chat entries wait briefly, so that several entries share one write.
///
/// A write to a socket costs about the same for one frame as for eight. So when an iteration of the
/// event loop writes to many sockets, a socket that was written a moment ago collects its entries.
/// All other output is sent at once, together with the entries that wait.
struct DeferredOutput: Sendable {
    /// How long entries wait at most, and how recent the last write to their socket must be.
    static let delayMaximum: Duration = .milliseconds(25)
    /// An iteration that writes to fewer sockets defers nothing.
    static let socketsMinimum = 32
    /// A socket's output is sent without delay once it exceeds this size.
    static let bytesMaximum = 8 << 10

    /// The connections with deferred output. Some may have been written or closed since.
    private var connections: [ConnectionID] = []
    private(set) var nextDeadline: Instant?

    mutating func add(_ connection: ConnectionID, at now: Instant) {
        connections.append(connection)
        if nextDeadline == nil { nextDeadline = now + Self.delayMaximum }
    }

    /// The connections that must be written now.
    mutating func takeDue(at now: Instant) -> [ConnectionID] {
        guard let deadline = nextDeadline, deadline <= now else { return [] }
        defer { self = DeferredOutput() }
        return connections
    }
}
