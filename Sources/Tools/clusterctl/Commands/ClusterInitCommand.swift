import AdminWire
import Base
import Configuration
import Settings
import SystemIO

/// `clusterctl cluster init`
struct ClusterInitCommand: Command {
    static let description = CommandDescription(
        path: ["cluster", "init"], summary: "Founds a new cluster on empty nodes.",
        options: [
            .init("--wait", "SECONDS", help: "how long to wait for nodes and leaders (default: 30)")
        ],
        details: """
            Run it once, after the first start of the nodes. Every node of the configuration file must
            answer, be empty, and have disk space. It ends when every group has a leader. After an
            interruption, run it again.
            If a node belongs to a cluster already, it changes nothing. It then exits with 0 if all
            nodes answer and every group has a leader.
            Never run it at each boot: nodes whose disks are not mounted yet look empty.
            JSON: {founded}, which is false if the cluster existed already.
            """)

    private static let pollInterval = Duration.milliseconds(50)

    private let waitLimit: Duration

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        waitLimit = try arguments.seconds("--wait") ?? .seconds(30)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let deadline = SystemClock.instant() + waitLimit
        let access = try ClusterAccess(options)
        guard options.node == nil, access.addresses == nil else {
            throw .usage(
                "cluster init asks all nodes of the configuration file: leave out --node,"
                    + " --address and ROOKERY_ADDRESS")
        }
        guard access.configuration.seeds.isEmpty else {
            throw .usage("a file with seeds is for a node that joins an existing cluster")
        }
        var endpoints = try AdminEndpoints(access, only: nil, timeout: options.timeout)
        var (hasOrdered, exists) = (false, false)
        while true {
            let report = try ClusterReport(endpoints)
            // Once a cluster was seen, no order follows, even if its nodes are empty later.
            exists = exists || report.survey.reports.contains { !$0.node.isEmpty }
            if exists, Self.isComplete(report, endpoints, isNew: hasOrdered) { break }
            if !exists, Self.obstacle(in: report) == nil {
                // A node that has restarted has forgotten the order, so each round repeats it.
                hasOrdered = try order(endpoints) || hasOrdered
            }
            let isRefused = report.responses.failed.contains { !$0.failure.isUnreachable }
            guard SystemClock.instant() < deadline, !isRefused else {
                report.responses.writeErrors(to: &console)
                console.writeError(Self.failure(report, hasOrdered: hasOrdered, exists: exists))
                return report.status == .unreachable ? .unreachable : .bad
            }
            try pause(Self.pollInterval)
            if exists { try endpoints.followRoster() }
        }
        let name = endpoints.configuration.cluster
        let json: JSONValue = ["founded": .bool(hasOrdered)]
        let text = hasOrdered ? "is founded" : "exists already: nothing was changed"
        console.write(options.printsJSON ? json.encoded().line : "cluster \(name) \(text)\n")
        return .good
    }

    /// Whether every group has a leader. Only a node that is not fenced knows all groups.
    private static func isComplete(
        _ report: ClusterReport, _ endpoints: AdminEndpoints, isNew: Bool
    ) -> Bool {
        guard endpoints.roster?.isFenced == false else { return false }
        guard isNew else { return report.isHealthy }
        return report.isReady && report.groups.count >= endpoints.configuration.groups.count
    }

    /// Why the nodes cannot found a cluster, although all that answer are empty.
    private static func obstacle(in report: ClusterReport) -> String? {
        let down: [NodeID] = report.responses.down
        guard down.isEmpty else { return "there is no answer from \(Diagnosis.names(down))" }
        let short: [NodeID] = report.nodes.filter { $0.disk == .low || $0.disk == .full }
            .map(\.node)
        return short.isEmpty ? nil : "disk space is short on \(Diagnosis.names(short))"
    }

    /// Sends the order, and returns whether all nodes may have taken it.
    ///
    /// The node that creates the coordination group gets it last. By then the others no longer
    /// follow a call from an older cluster, whose id would otherwise spread to the new one.
    private func order(_ endpoints: AdminEndpoints) throws(ControlFailure) -> Bool {
        let first: NodeID? = endpoints.configuration.groups
            .first { $0.kind == .coordination }?.initialVoters.first
        let nodes: [NodeConfiguration] = endpoints.allNodes
        let parts: [[NodeConfiguration]] = [
            nodes.filter { $0.id != first }, nodes.filter { $0.id == first },
        ].filter { !$0.isEmpty }
        for (index, part) in parts.enumerated() {
            let answers = try endpoints.ask(all: part, AdminRoutes.foundCluster())
            let responses = NodeResponses(answers) { answer throws(AdminCallFailure) in
                try answer.shape(NodeStatus.self)
            }
            for (_, failure) in responses.failed {
                switch failure {
                // The next report shows why: the node is down, or is no longer empty.
                case .notReached, .refused: return false
                // The last node may have founded the cluster, and only its answer is lost.
                case .noAnswer, .unreadable: if index < parts.count - 1 { return false }
                }
            }
        }
        return true
    }

    private static func failure(_ report: ClusterReport, hasOrdered: Bool, exists: Bool) -> String {
        if hasOrdered {
            return "the new cluster is not complete yet: see clusterctl status, and run this again"
        }
        if exists {
            return "nothing was changed: the cluster exists already, but is not healthy."
                + " See clusterctl status"
        }
        return "no cluster was founded: " + (obstacle(in: report) ?? "a node refuses the order")
    }
}
