import Base
import FaultTesting
import Settings
import ZooKeeperWire

/// What the ZooKeeper clients wait for, as `AnswersArriveInTime` needs it. None of them accepts a
/// read-only connection, which would have no deadline.
extension CoordinationWorkload {
    /// Checks `AnswersArriveInTime`. Call it at short intervals. It draws no random numbers.
    mutating func checkDeadlines(_ cluster: inout SimulatedCluster) {
        guard !clients.isEmpty, !cluster.isRestored else { return }
        cluster.recordHarms()
        let soundSince: WorldTime = cluster.coordination.harms.majoritySoundSince(
            of: cluster.coordinators)
        for client in clients {
            guard case .open = client.stage else { continue }
            let state: AnswersArriveInTime.Client = AnswersArriveInTime.Client(
                client.index, connection: client.connection.rawValue,
                awaited: Self.awaited(by: client, cluster.coordination),
                timeout: Self.timeout(of: client))
            let excusedUntil: WorldTime = max(soundSince, client.sleepsUntil)
            cluster.tally.count("AnswersArriveInTime", state.awaited.count)
            deadlines.check(
                state, excusedUntil: excusedUntil, at: cluster.now, into: &cluster.violations)
        }
    }

    /// How long the client may wait. A node gives up a write that a broken link has lost only after
    /// `lostWriteTimeout`. By default that is less than the shortest session timeout, but simulated
    /// clients get shorter sessions.
    private static func timeout(of client: CoordinationClient) -> Int64 {
        guard client.sent.first?.request.operation.isWrite == true else { return client.timeout }
        let lost: Duration = CoordinationServiceSettings().lostWriteTimeout + .seconds(1)
        return max(client.timeout, lost.nanoseconds)
    }

    private static func awaited(by client: CoordinationClient, _ checker: CoordinationChecker)
        -> [AnswersArriveInTime.Awaited]
    {
        var awaited: [AnswersArriveInTime.Awaited] = []
        if let oldest = client.sent.first {
            awaited.append(.answer(oldest.xid, oldest.request.operation))
        }
        // A slow reader's events are queued behind the answers that it has not read, and so have no
        // deadline.
        guard client.slowRead == nil else { return awaited }
        let changed = client.watches.changed(asOf: checker.highestReported, checker.model)
        return awaited + changed.map { .event($0.path, since: $0.seen) }
    }
}
