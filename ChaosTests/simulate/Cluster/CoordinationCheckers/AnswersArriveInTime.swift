public import FaultTesting
public import ZooKeeperWire

/// While a majority is sound, a ZooKeeper client gets each answer and each watch event within its
/// session's timeout, or its connection ends.
///
/// A client leaves a silent node by itself. So this finds nodes that answer pings and nothing else.
///
/// A node is sound 2 s after the last fault of its process, disk or links. No node is sound while
/// any link is slow or loses frames.
public struct AnswersArriveInTime: Sendable {
    /// What a client waits for on one connection.
    public enum Awaited: Hashable, Sendable {
        /// The answer to the client's oldest request. The wait for a later one has not begun.
        case answer(Xid, OperationCode)
        /// The event of a watch that was set after the change `since`. Some client has seen a state
        /// in which the znode has changed again.
        case event(ZnodePath, since: Zxid)
    }

    /// One client, as it is now.
    public struct Client: Sendable {
        let index: Int
        let connection: UInt64
        let awaited: [Awaited]
        let timeout: Int64

        /// - Parameter timeout: how long it may wait, in nanoseconds.
        public init(_ index: Int, connection: UInt64, awaited: [Awaited], timeout: Int64) {
            self.index = index
            self.connection = connection
            self.awaited = awaited
            self.timeout = timeout
        }
    }

    private struct Wait: Sendable {
        let connection: UInt64
        let awaited: Awaited
        let since: WorldTime
    }

    /// What each client waited for at the last check.
    private var waits: [[Wait]]

    public init(clients: Int) { waits = Array(repeating: [], count: clients) }

    /// Reports each wait that has lasted too long. Call it at short intervals: a wait counts from
    /// the first call that names it.
    ///
    /// - Parameter excusedUntil: the time since which the client has been awake and a majority
    ///   sound. Earlier waiting does not count.
    public mutating func check(
        _ client: Client, excusedUntil: WorldTime, at now: WorldTime,
        into violations: inout [Violation]
    ) {
        let earlier: [Wait] = waits[client.index].filter { $0.connection == client.connection }
        waits[client.index] = client.awaited.map { awaited in
            earlier.first { $0.awaited == awaited }
                ?? Wait(connection: client.connection, awaited: awaited, since: now)
        }
        for wait in waits[client.index]
        where max(wait.since, excusedUntil).advanced(by: client.timeout) < now {
            violations.append(
                Violation(
                    "AnswersArriveInTime",
                    "zkclient\(client.index + 1) has waited for \(wait.awaited)"
                        + " since \(wait.since), but its timeout is"
                        + " \(Nanoseconds.inSeconds(client.timeout))"))
        }
    }
}

extension AnswersArriveInTime.Awaited: CustomStringConvertible {
    public var description: String {
        switch self {
        case .answer(let xid, let operation): "the answer to \(operation) \(xid)"
        case .event(let path, _): "the event of \(path)"
        }
    }
}
