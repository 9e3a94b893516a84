import Base

/// The sockets whose entries wait, so that several of them share one write.
///
/// A write costs the same for one frame as for eight. When a turn has entries for many sockets,
/// those that were written a moment ago collect them. All other output leaves at once, and takes
/// the waiting entries along.
struct DeferredOutput: Sendable {
    /// How long entries wait at most, and how recent the last write to their socket must be.
    static let delayMaximum: Duration = .milliseconds(25)
    /// A turn that writes to fewer sockets defers nothing.
    static let socketsMinimum = 32
    /// More than this does not wait.
    static let bytesMaximum = 8 << 10

    /// Some may have been written or closed since.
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
