import Base
import ClusterNode
import FaultTesting
import Peering

/// Makes a node's work take simulated time, so that requests can queue.
///
/// The bytes of chat clients and of peers' bulk connections wait here, as in a socket, until the
/// node has time for them. All other events bypass the queue.
///
/// A limited node is hundreds of times slower than a real one, so that a few thousand messages
/// overload it.
///
/// Raft's messages, timers and the disk's reports wait for 20 ms at most, since a real turn is
/// short and serves them first. A node's session is renewed over the bulk connections, so a long
/// queue there fences the node, as it does a real one.
///
/// Its rule for shedding load is simpler than that of `chatnode`, which tolerates 256 waiting
/// clients. So the seeds test what a node and its clients do while it sheds load, but not when a
/// real node begins to.
///
/// Limited nodes can be busy for a second, so `MessagesArriveInTime` allows 3 s instead of 1 s.
struct LimitedShell: Sendable {
    private struct Socket: Sendable {
        let connection: ConnectionID
        /// Received bytes, and at last the close.
        var unread: FirstInFirstOut<(event: NodeEvent, since: WorldTime)> = FirstInFirstOut()

        /// Reads whole events until it has `bytes` bytes, but none that arrived after `latest`.
        ///
        /// - Returns: how many bytes it has read.
        mutating func read(bytes: Int, until latest: WorldTime, into events: inout [NodeEvent])
            -> Int
        {
            var count: Int = 0
            while count < bytes, hasBytes(since: latest), let event = unread.popFirst()?.event {
                if case .clientReceived(_, let read) = event { count += read.count }
                if case .peerReceived(_, let read) = event { count += read.count }
                events.append(event)
            }
            return count
        }

        func hasBytes(since time: WorldTime) -> Bool {
            unread.first.map { $0.since <= time } ?? false
        }
    }

    /// What a leader can append to its logs in a second, if it does nothing else.
    static let entriesPerSecond: Int64 = 500
    /// Frames are kept small, because a node handles all requests of a frame in one turn.
    static let frameBytesMaximum: Int = 1 << 10

    /// The cost of reading a byte. Reading and refusing a message then costs about a twentieth of
    /// storing it.
    private static let byteNanoseconds: Int64 = 800
    /// How many bytes a turn reads from all clients together.
    private static let readBytes: Int = 512
    /// How many bytes a turn reads from each peer. As on a real node, that is far more than from
    /// clients. Otherwise a leader's own clients would starve its peers.
    private static let peerReadBytes: Int = 4 << 10
    private static let overdueBytesPerTurn: Int = 8 << 10
    private static let overdueWait: Int64 = 200 * Nanoseconds.millisecond
    /// The bounds of how long a turn with work delays heartbeats, timers and the disk's reports.
    private static let turnMinimum: Int64 = Nanoseconds.millisecond
    private static let turnMaximum: Int64 = 20 * Nanoseconds.millisecond
    /// The most work that a node can have ahead of it. A new leader appends at once all requests
    /// that have waited in its router, which takes a real node less than a second whatever their
    /// number.
    static let workMaximum: Int64 = Nanoseconds.second

    private var peers: [Socket] = []
    /// The clients with unread bytes. The first one is read next.
    private var clients: [Socket] = []
    private var isOverloaded: Bool = false
    /// When the work that the node has taken on is done.
    private var workEnds: WorldTime = .start
    private var turnBytes: Int = 0

    /// When the node can read again; nil if nothing waits.
    var nextRead: WorldTime? { peers.isEmpty && clients.isEmpty ? nil : workEnds }

    /// Queues the event until the node has time. Returns false for an event that bypasses the
    /// queue.
    mutating func hold(_ event: NodeEvent, from port: VirtualPort, at now: WorldTime) -> Bool {
        switch (port, event) {
        case (.chat, .clientReceived(let connection, let bytes)):
            for start in stride(from: 0, to: bytes.count, by: Self.readBytes) {
                let piece: Bytes = bytes.slice(start..<min(start + Self.readBytes, bytes.count))
                Self.add(.clientReceived(connection, piece), of: connection, to: &clients, at: now)
            }
        case (.chat, .clientClosed(let connection)):
            Self.add(event, of: connection, to: &clients, at: now)
        case (.peer(.bulk), .peerReceived(let connection, _)),
            (.peer(.bulk), .peerClosed(let connection)):
            Self.add(event, of: connection, to: &peers, at: now)
        default: return false
        }
        return true
    }

    private static func add(
        _ event: NodeEvent, of connection: ConnectionID, to sockets: inout [Socket],
        at now: WorldTime
    ) {
        let index: Int = sockets.firstIndex { $0.connection == connection } ?? sockets.count
        if index == sockets.count { sockets.append(Socket(connection: connection)) }
        sockets[index].unread.append((event, now))
    }

    /// Drops the unread bytes of a connection that the node has closed.
    mutating func discard(_ connection: ConnectionID) {
        peers.removeAll { $0.connection == connection }
        clients.removeAll { $0.connection == connection }
    }

    /// Reads from each peer, then from the overdue clients, then from the next ones.
    mutating func beginTurn(at now: WorldTime, into events: inout [NodeEvent]) {
        guard workEnds <= now else { return }
        for index in peers.indices {
            turnBytes += peers[index].read(bytes: Self.peerReadBytes, until: now, into: &events)
        }
        peers.removeAll(where: \.unread.isEmpty)
        shed(before: now.advanced(by: -Self.overdueWait), into: &events)
        let end: Int = turnBytes + Self.readBytes
        while turnBytes < end, !clients.isEmpty {
            var next: Socket = clients.removeFirst()
            turnBytes += next.read(bytes: end - turnBytes, until: now, into: &events)
            if !next.unread.isEmpty { clients.append(next) }
        }
    }

    /// Tells the node whether it is overloaded, and lets it refuse the clients that have waited too
    /// long. Overload begins with two such clients, and ends when no client waits. One is not
    /// enough: it may be sending a long text, and each retry of that text would be refused too.
    private mutating func shed(before limit: WorldTime, into events: inout [NodeEvent]) {
        if isOverloaded ? clients.isEmpty : clients.count(where: { $0.hasBytes(since: limit) }) > 1
        {
            isOverloaded.toggle()
            events.append(.overloadChanged(to: isOverloaded))
        }
        guard isOverloaded else { return }
        var (overdue, count): ([NodeEvent], Int) = ([], 0)
        for index in clients.indices {
            count += clients[index].read(
                bytes: Self.overdueBytesPerTurn - count, until: limit, into: &overdue)
        }
        clients.removeAll(where: \.unread.isEmpty)
        turnBytes += count
        events += overdue.map { event in
            guard case .clientReceived(let connection, let bytes) = event else { return event }
            return .overdueClientReceived(connection, bytes)
        }
    }

    /// Charges the turn's work, and returns when the next turn can begin.
    mutating func endTurn(appending entriesCount: Int64, at now: WorldTime) -> WorldTime {
        let cost: Int64 =
            Int64(turnBytes) * Self.byteNanoseconds
            + entriesCount * Nanoseconds.second / Self.entriesPerSecond
        guard cost > 0 else { return now }
        turnBytes = 0
        workEnds = min(max(workEnds, now).advanced(by: cost), now.advanced(by: Self.workMaximum))
        return now.advanced(by: min(max(cost, Self.turnMinimum), Self.turnMaximum))
    }
}
