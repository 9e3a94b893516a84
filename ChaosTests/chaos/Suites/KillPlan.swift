import Base

/// The parameters of `chaos kills`.
public struct KillPlan: Hashable, Sendable {
    /// How a leader loses its leadership.
    public enum Way: String, CaseIterable, Hashable, Sendable {
        /// SIGKILL, then a restart at once.
        case kill
        /// SIGTERM, then a restart when the process has ended.
        case stop
        /// A leadership transfer; no process ends.
        case transfer
    }

    public var way = Way.kill
    /// How many messages to send.
    public var sendsCount = 20_000
    /// How many leaders to kill while messages are sent; nil to stop after `sendsCount` messages.
    public var killsCount: Int?
    /// WebSocket connections, each of a different user; at least 2.
    public var connectionsCount = 50
    /// Sends per second, over all connections, as long as nothing delays them.
    public var sendsPerSecond = 600
    public var firstKill = Duration.seconds(1)
    public var killInterval = Duration.seconds(3)
    /// How long a killed node stays away.
    public var absence = Duration.zero
    /// Determines chats, texts, victims and the clients' random choices, but no timing.
    public var seed: UInt64
    /// Whether to keep the nodes' files after a successful run.
    public var keepsFiles = false

    public init(seed: UInt64) { self.seed = seed }

    /// The command that repeats the run.
    public var reproduction: String {
        let how = way == .kill ? "" : " --how \(way.rawValue)"
        let kills = killsCount.map { " --kills \($0)" } ?? ""
        let seconds = absence.nanoseconds / 1_000_000_000
        let away = seconds == 0 ? "" : " --stay-away \(seconds)"
        return Launcher.reproduction(of: "kills") + " --seed \(seed)\(how)\(kills)\(away)"
    }
}
