import Base
import FaultTesting
import ZooKeeperWire

/// The clients of a plan with `idleLocks`. Two compete for each lock, an ephemeral znode. Its
/// holder only pings, and keeps it as long as its session lasts.
extension CoordinationWorkload {
    private static func lock(of client: Int) -> ZnodePath {
        ZnodePath(Bytes("/app/lock\(client / 2 + 1)"))
    }

    mutating func pollLock(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard !clients[client].ownsLock, clients[client].sent.isEmpty else { return }
        send(.exists(ReadRequest(path: Self.lock(of: client))), client, &cluster)
    }

    /// Reacts to an answer about the client's lock, and takes the lock if it is free. `exists` also
    /// reveals a lock that the client has got by a `create` whose answer was lost.
    mutating func followLock(
        _ received: AnsweredCoordinationRequest, _ client: Int, _ cluster: inout SimulatedCluster
    ) {
        let lock: ZnodePath = Self.lock(of: client)
        switch (received.sent.request, received.answer.body) {
        case (.exists(let read), .stat(let stat)) where read.path == lock:
            clients[client].ownsLock = stat.ephemeralOwner == received.session
        case (.exists(let read), _) where read.path == lock && received.answer.error == .noNode:
            let create: CreateRequest = CreateRequest(path: lock, data: nil, mode: .ephemeral)
            send(.create(create), client, &cluster)
        case (.create(let create), _) where create.path == lock:
            clients[client].ownsLock = received.answer.error == nil
        default: return
        }
        trustLock(client, &cluster)
    }

    /// Call this when the client has got its lock, or has resumed its session.
    mutating func trustLock(_ client: Int, _ cluster: inout SimulatedCluster) {
        guard clients[client].ownsLock else { return }
        let lock: ZnodePath = Self.lock(of: client)
        cluster.transcript.record(cluster.now, "zkclient\(client + 1) trusts \(lock)")
        cluster.tally.count("LocksHaveOneHolder")
        locks.beginTrust(of: client, in: lock, into: &cluster.violations)
    }

    /// Call this before the client closes its session.
    mutating func releaseLock(_ client: Int) {
        clients[client].ownsLock = false
        locks.endTrust(of: client)
    }
}
