import Base
public import FaultTesting
public import HTTPWire

extension Simulation: RecordingWorld {
    public struct OpenRequest: Sendable {
        /// Nil if the node was down.
        let connection: ConnectionID?
        let node: Int
        let processNumber: UInt32
        var deadline: WorldTime
    }

    public var nodesLosingReplies: [Int] { nemesis.nodesLosingReplies }

    public mutating func open(_ request: Request, at node: Int, within timeout: Int64)
        -> OpenRequest
    {
        OpenRequest(
            connection: cluster.beginDirectCall(request, to: node), node: node,
            processNumber: cluster.nodes[node].processNumber, deadline: now.advanced(by: timeout))
    }

    public mutating func response(to request: OpenRequest) -> HTTPResponse? {
        guard let connection = request.connection else { return nil }
        while cluster.directCalls[connection]?.response == nil, now < request.deadline,
            cluster.isCurrentProcess(request.node, request.processNumber), proceed()
        {}
        return cluster.directCalls.removeValue(forKey: connection)?.response
    }

    public mutating func record(_ call: Call) { _ = workload.history.begin(call) }
}
