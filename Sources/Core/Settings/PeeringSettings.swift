import Base

/// Delays of the connections between nodes.
public struct PeeringSettings: Sendable {
    /// The first delay after a failed connection attempt. It doubles with jitter.
    public var redialMinimum: Duration = .milliseconds(50)
    public var redialMaximum: Duration = .seconds(1)
    /// The time limit of each step of the handshake, from dialing until the first message after the
    /// handshake. A link that is slow or has been broken for a while gets up to four times as long.
    public var greetingTimeout: Duration = .seconds(1)
    /// The most nodes of a small cluster. In a larger one, nodes batch work that they would
    /// otherwise repeat for each peer. Only tests change this value.
    public var smallClusterNodesMaximum = Limits.smallClusterNodesMaximum

    public init() {}
}
