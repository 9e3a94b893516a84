public import FaultTesting
public import ZooKeeperWire

/// The intervals in which two clients trust one lock never overlap.
///
/// It knows only what clients saw. A client trusts its lock from the answer that grants it or
/// resumes its session, until its connection closes or is silent for two thirds of its timeout.
public struct LocksHaveOneHolder: Sendable {
    /// The lock that each client trusts now.
    private var trusted: [ZnodePath?]

    public init(clients: Int) { trusted = Array(repeating: nil, count: clients) }

    public mutating func beginTrust(
        of client: Int, in lock: ZnodePath, into violations: inout [Violation]
    ) {
        for other in trusted.indices where other != client && trusted[other] == lock {
            violations.append(
                Violation(
                    "LocksHaveOneHolder",
                    "zkclient\(client + 1) has \(lock) while zkclient\(other + 1) trusts it"))
        }
        trusted[client] = lock
    }

    public mutating func endTrust(of client: Int) { trusted[client] = nil }
}
