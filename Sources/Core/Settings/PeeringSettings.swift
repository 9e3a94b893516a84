import Base

/// Delays of the connections between nodes.
public struct PeeringSettings: Sendable {
    /// The first delay after a failed connection attempt. It doubles with jitter.
    public var redialMinimum: Duration = .milliseconds(50)
    public var redialMaximum: Duration = .seconds(1)
    /// The time limit of the handshake: from the start of a connection until its first section of
    /// data.
    public var greetingTimeout: Duration = .seconds(1)
    /// See `Limits.smallClusterNodesMaximum`. Tests lower it, files cannot.
    public var smallClusterNodesMaximum = Limits.smallClusterNodesMaximum

    public init() {}
}
