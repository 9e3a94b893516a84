public import Base
public import HTTPWire

/// What a `Caller` needs of a run: it sends requests, and lets time pass. Nodes are counted from 0.
public protocol CallerWorld {
    var now: WorldTime { get }
    /// The correct wall time.
    var wall: WallTime { get }
    /// Nil until the faults are over.
    var faultsEnded: WorldTime? { get }
    var nodesCount: Int { get }
    /// What the cluster has not finished, for the report of a call that gets no answer.
    var unfinished: String { get }

    func isUp(_ node: Int) -> Bool
    /// Whether the node is up and accepts clients, as far as the run knows.
    func serves(_ node: Int) -> Bool

    /// Sends each request once to its node, all at the same time, and waits for the responses.
    ///
    /// - Parameter timeout: in nanoseconds. With 0, the caller wants no response.
    /// - Returns: nil for each request without a response.
    mutating func attempt(
        _ requests: [(request: Request, node: Int)], within timeout: Int64
    ) -> [HTTPResponse?]

    /// Lets a moment pass. Returns false if the run cannot go on.
    mutating func proceed() -> Bool
    /// Adds a line to the run's transcript, if it keeps one.
    mutating func recordLine(_ text: @autoclosure () -> String)
}

extension CallerWorld {
    /// Returns early if the run cannot go on.
    public mutating func pass(nanoseconds: Int64) {
        let end = now.advanced(by: nanoseconds)
        while now < end, proceed() {}
    }
}
