import AdminWire
public import Base
import ClusterNode
public import FaultTesting
public import HTTPWire
import HistoryStorage
import LogStorage
import MessageWire

/// Lets a `Caller` run the simulation. Its requests reach a node without the network.
extension Simulation: CallerWorld {
    public var now: WorldTime { cluster.now }
    public var nodesCount: Int { cluster.nodes.count }
    public var unfinished: String { cluster.unfinished }

    public var wall: WallTime {
        VirtualClock.wall(at: now).adding(milliseconds: cluster.wallOffsetMilliseconds)
    }

    public var faultsEnded: WorldTime? { cluster.planClock.ended }

    public func isUp(_ node: Int) -> Bool { cluster.nodes[node].isUp }

    public func serves(_ node: Int) -> Bool {
        cluster.nodes[node].status == .running
            && cluster.nodes[node].process.readFirst { $0.acceptsClients } == true
    }

    public mutating func attempt(
        _ requests: [(request: Request, node: Int)], within timeout: Int64
    ) -> [HTTPResponse?] {
        attempt(requests, within: timeout, spacing: 0)
    }

    /// Sends the requests, and runs the simulation until each is answered or has timed out.
    ///
    /// - Parameter spacing: the nanoseconds between two requests.
    mutating func attempt(
        _ requests: [(request: Request, node: Int)], within timeout: Int64, spacing: Int64
    ) -> [HTTPResponse?] {
        // Scripts have short timeouts, and one call may take several round trips between regions.
        let timeout: Int64 =
            plan.hasRegions && timeout > 0 ? max(timeout, Workload.answerTimeout) : timeout
        var calls: [OpenRequest] = []
        for (request, node) in requests {
            calls.append(open(request, at: node, within: timeout))
            pass(nanoseconds: spacing)
        }
        for index in calls.indices { calls[index].deadline = now.advanced(by: timeout) }
        return calls.map { response(to: $0) }
    }

    /// Handles one event. Returns false if the run is stuck or has failed. After a deliberate loss
    /// of data, the violations of the usual checkers are ignored.
    public mutating func proceed() -> Bool { (cluster.isRestored || !hasViolations) && step() }

    public mutating func recordLine(_ text: @autoclosure () -> String) {
        cluster.recordLine(text())
    }

    /// Runs until the workload's clients have logged in. Call it before a caller registers its
    /// users, so that the workload's users get the first ids if there is only one membership group.
    mutating func awaitUsers() {
        while phase == .faults, !workload.hasAllUsers, proceed() {}
    }
}

extension Simulation: CorrespondentsWorld {
    public var faultsBegan: WorldTime? { cluster.planClock.began }

    public var isSettled: Bool {
        cluster.hasConverged && cluster.unfinishedChange == nil
            && !cluster.network.hasStall(at: now)
    }

    public func readFiles(
        where isWanted: (String) -> Bool, _ body: (Int, String, Bytes) -> Void
    ) {
        // The objects of the bucket count as files of the first node.
        let prefix: SimulatedBucket.Prefix = cluster.bucket[FeatureOperator.bucketAddress]
        for part in prefix.parts where isWanted(part.file.text) {
            body(0, "the bucket's " + part.file.text, prefix.objects[part.objectKey] ?? Bytes())
        }
        for node in cluster.nodes where node.mayRun {
            for (file, bytes) in node.disk.contents(where: { isWanted($0.text) }) {
                body(node.index, file.text, bytes)
            }
        }
    }
}
