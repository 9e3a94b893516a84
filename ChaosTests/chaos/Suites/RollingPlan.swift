/// The parameters of `chaos rolling`.
public struct RollingPlan: Hashable, Sendable {
    /// WebSocket connections, each of a different user; at least 2.
    public var connectionsCount = 50
    /// Sends per second, over all connections, as long as nothing delays them.
    public var sendsPerSecond = 600
    /// Determines chats, texts and the clients' random choices, but no timing.
    public var seed: UInt64
    /// Whether to keep the nodes' files after a successful run.
    public var keepsFiles = false

    public init(seed: UInt64) { self.seed = seed }

    /// The command that repeats the run.
    public var reproduction: String { Launcher.reproduction(of: "rolling") + " --seed \(seed)" }
}
