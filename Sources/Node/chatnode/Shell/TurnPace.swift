public import Base

/// Makes a node with many clients poll its sockets less often.
///
/// An iteration of the event loop (a turn) costs as much as a dozen messages. So a busy node does
/// less work if it pauses for a moment and lets messages gather. But pausing would only slow a few
/// connections that each send as soon as they are answered. The node therefore pauses only while it
/// reads from many connections, and on average less than twice from each in a `window`. It does not
/// decide by how busy it is, because pausing lowers that figure, and would turn itself off.
public struct TurnPace {
    /// While the node pauses, this is the time from one poll to the next.
    public static let interval: Duration = .milliseconds(2)
    /// The reads of one window decide whether the node pauses during the next one.
    public static let window: Duration = .milliseconds(100)
    /// With fewer connections in a window, a pause would gather too little.
    public static let connectionsMinimum = 150
    /// After a read of at least this size, half of the read buffer, the node skips its next pause.
    public static let largeReadBytes = 32 << 10

    /// A bit for each connection that was read in this window. Some connections share a bit.
    private var seen = [UInt64](repeating: 0, count: 256)
    private var connectionsCount = 0
    private var readsCount = 0
    private var windowEnd = Instant(nanoseconds: .min)
    private var isPausing = false
    /// The node does not look at its sockets before this time.
    public private(set) var pauseEnd: Instant?

    public init() {}

    public mutating func recordRead(from connection: ConnectionID) {
        // Ids of accepted connections are odd, so halve them to use every bit.
        let number = connection.rawValue / 2
        let (word, bit) = (Int(number / 64 % UInt64(seen.count)), UInt64(1) << (number % 64))
        if seen[word] & bit == 0 { connectionsCount += 1 }
        seen[word] |= bit
        readsCount += 1
    }

    /// More may follow a large read, and a pause would limit the rate of that connection.
    public mutating func recordRead(bytes: Int) { if bytes >= Self.largeReadBytes { skipPause() } }

    /// The current iteration leaves input unread, so the next one begins at once.
    public mutating func skipPause() { pauseEnd = nil }

    /// The node has looked at its sockets.
    public mutating func recordPoll(at now: Instant) {
        if windowEnd <= now {
            isPausing =
                connectionsCount >= Self.connectionsMinimum && connectionsCount * 2 > readsCount
            if readsCount > 0 { for word in seen.indices { seen[word] = 0 } }
            (connectionsCount, readsCount, windowEnd) = (0, 0, now + Self.window)
        }
        pauseEnd = isPausing ? now + Self.interval : nil
    }
}
