/// Limits of the requests that a node sends to replica groups.
public struct RouterSettings: Sendable {
    /// The time limit of a request, from when the router gets it until its answer.
    public var requestTimeout: Duration = .seconds(10)
    /// The first interval between attempts while no leader is known. A message from a new leader
    /// ends the wait.
    public var retryInterval: Duration = .milliseconds(20)
    public var retryIntervalMaximum: Duration = .milliseconds(250)
    /// Pending requests to one group. Further ones are rejected as `overloaded`.
    public var waitingRequestsMaximum = 65_536

    public init() {}
}
