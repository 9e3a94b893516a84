import Base
import FaultTesting
import ZooKeeperWire

/// How far a client is with the nemesis `slowReader`.
enum SlowRead: Sendable {
    /// The client waits for the answers to its earlier requests.
    case due
    case reading
    /// The client has read all answers, and asks whether its session lives.
    case confirming
}

/// The nemesis `slowReader`: a client sends many large reads at once, and takes the answers slowly
/// but steadily. The node stops reading from it, and so does not see its pings.
extension CoordinationWorkload {
    private static let largeZnode: ZnodePath = "/app/large"
    /// The size and the number of the reads. Together they are twice the backlog at which a node
    /// pauses a connection.
    private static let largeBytes: Int = 8 << 10
    private static let slowReadsCount: Int = 256
    /// The answers take five to ten seconds, longer than the timeouts that clients ask for.
    private static let bytesPerSecond: ClosedRange<Int> = 200_000...400_000

    /// Takes the next step of a slow read. Returns false if the client is free for other work.
    mutating func readSlowly(_ client: Int, _ cluster: inout SimulatedCluster) -> Bool {
        if clients[client].slowRead == nil, cluster.slowReaders.remove(client) != nil {
            clients[client].slowRead = .due
        }
        guard let stage = clients[client].slowRead else { return false }
        guard clients[client].sent.isEmpty else { return true }
        switch stage {
        case .due:
            // After a sleep, the leader may be about to expire the session with good reason.
            let awake: WorldTime = clients[client].sleepsUntil.advanced(by: clients[client].timeout)
            if awake <= cluster.now { sendLargeReads(client, &cluster) }
        case .reading:
            limitReading(of: client, to: nil, &cluster)
            send(.sync(Self.largeZnode), client, &cluster)
            clients[client].slowRead = .confirming
        case .confirming:
            cluster.count(.slowReads)
            endSlowRead(client)
            trustLock(client, &cluster)
        }
        return true
    }

    mutating func endSlowRead(_ client: Int) {
        clients[client].slowRead = nil
        busySessions.endReading(client)
    }

    private mutating func sendLargeReads(_ client: Int, _ cluster: inout SimulatedCluster) {
        let rate: Int = clients[client].random.within(Self.bytesPerSecond)
        cluster.recordLine("zkclient\(client + 1) reads \(rate) bytes a second")
        limitReading(of: client, to: rate, &cluster)
        // The client stops trusting its lock. It would go on reading old answers after its node has
        // died, and so would not notice the silence.
        locks.endTrust(of: client)
        let data: Bytes = Bytes([UInt8](repeating: 7, count: Self.largeBytes))
        send(
            .create(CreateRequest(path: Self.largeZnode, data: data, mode: .persistent)), client,
            &cluster)
        for _ in 0..<Self.slowReadsCount {
            send(.getData(ReadRequest(path: Self.largeZnode)), client, &cluster)
        }
        clients[client].slowRead = .reading
        cluster.tally.count("BusySessionsLive")
        busySessions.beginReading(client, at: cluster.now)
    }

    private func limitReading(of client: Int, to rate: Int?, _ cluster: inout SimulatedCluster) {
        let endpoint: Endpoint = clients[client].endpoint(of: .session, clients[client].connection)
        cluster.network.limitReading(endpoint, bytesPerSecond: rate)
    }
}
