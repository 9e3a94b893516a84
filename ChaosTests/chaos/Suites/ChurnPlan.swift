import Base

/// The parameters of `chaos ring`.
public struct ChurnPlan: Hashable, Sendable {
    /// WebSocket connections, each of a different user; at least 2.
    public var connectionsCount = 3_000
    /// Sends per second, over all connections.
    public var sendsPerSecond = 400
    /// The pause before a node leaves, before it joins, and after that.
    public var calm = Duration.seconds(2)
    /// How many clients a node may send to other nodes in a second, from the configuration.
    public var departuresPerSecond: Int
    /// How many clients a node admits in a second, from the configuration.
    public var admissionsPerSecond: Int
    /// Determines chats, texts, the leaving node and the clients' random choices, but no timing.
    public var seed: UInt64
    /// Whether to keep the nodes' files after a successful run.
    public var keepsFiles = false

    public init(seed: UInt64, departuresPerSecond: Int, admissionsPerSecond: Int) {
        self.seed = seed
        self.departuresPerSecond = departuresPerSecond
        self.admissionsPerSecond = admissionsPerSecond
    }

    /// The command that repeats the run.
    public var reproduction: String {
        Launcher.reproduction(of: "ring") + " --seed \(seed) --connections \(connectionsCount)"
            + " --rate \(sendsPerSecond) --pace \(departuresPerSecond)"
    }
}
