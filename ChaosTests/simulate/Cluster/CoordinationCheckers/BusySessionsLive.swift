public import FaultTesting

/// The session of a client that keeps pinging and reading does not expire in a sound cluster,
/// however long the client takes to read its answers.
public struct BusySessionsLive: Sendable {
    /// When each client began to read slowly. Nil once the client has seen that its session is
    /// still alive.
    private var beganAt: [WorldTime?]

    public init(clients: Int) { beganAt = Array(repeating: nil, count: clients) }

    public mutating func beginReading(_ client: Int, at now: WorldTime) { beganAt[client] = now }

    /// Call it when a node has confirmed the session after the last answer, or the session is over.
    public mutating func endReading(_ client: Int) { beganAt[client] = nil }

    /// Call it when a node tells the client that its session has expired.
    ///
    /// - Parameter soundSince: the time since which the cluster has had no other fault.
    public func expired(
        _ client: Int, soundSince: WorldTime, into violations: inout [Violation]
    ) {
        guard let began = beganAt[client], soundSince <= began else { return }
        violations.append(
            Violation(
                "BusySessionsLive",
                "the session of zkclient\(client + 1) has expired, although the client has pinged"
                    + " and read its answers since \(began)"))
    }
}
