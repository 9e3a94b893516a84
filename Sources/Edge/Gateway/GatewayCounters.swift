/// Numbers for operators, counted since the node started.
public struct GatewayCounters: Hashable, Sendable {
    /// Open connections.
    public var connections = 0
    /// Open sessions, each counted from its `welcome` frame.
    public var sessions = 0
    /// HTTP requests received.
    public var requests: UInt64 = 0
    /// Frames received from clients.
    public var frames: UInt64 = 0
    /// Messages that were committed and acknowledged.
    public var sent: UInt64 = 0
    /// Entries pushed to sessions.
    public var delivered: UInt64 = 0
    /// Entries that were not pushed, but replaced by a `gap`.
    public var collapsed: UInt64 = 0
    /// Requests and connections refused because of a limit.
    public var limited: UInt64 = 0
    /// Clients that were sent to their home node.
    public var sentHome: UInt64 = 0
    /// Connections closed because the client read too slowly.
    public var tooSlow: UInt64 = 0

    public init() {}
}
