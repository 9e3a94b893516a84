import AdminWire
import Base
import Configuration

/// `clusterctl node ready`
struct NodeReadyCommand: Command {
    static let description = CommandDescription(
        path: ["node", "ready"], summary: "Says whether one node serves clients, as /readyz does.",
        options: [
            .init("--whole", help: "all its replicas must also have caught up since its start")
        ],
        details: """
            For the health check of a container: unlike "clusterctl status", it does not fail because
            another node is down. Name the node with --node, unless the configuration has only one.
            With one --address and no --node, it asks that address and needs no token.
            Exits with 0 if it is ready, with 1 if it is not, and with 3 if it does not answer.
            JSON: {node, ready, status}; node is null if the address does not tell it.
            """)

    /// With `--whole`, the node counts as ready only if, at some time since its start, all its
    /// replicas were voters that had caught up and had all their history.
    private let query: ReadinessQuery

    init(_ arguments: CommandArguments) {
        query = ReadinessQuery(wholeReplicas: arguments.has("--whole"))
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let (answer, node) = try ask(options)
        let name = node.map { "\($0)" } ?? answer.node.adminAddress
        let status = try status(in: answer, of: name)
        let json: JSONValue = [
            "node": node.map { .integer(Int64($0.rawValue)) } ?? .null,
            "ready": .bool(status == .ready), "status": .text(status.rawValue),
        ]
        let text = status == .ready ? "is ready" : "is not ready: \(status.rawValue)"
        console.write(options.printsJSON ? json.encoded().line : "\(name) \(text)\n")
        return status == .ready ? .good : .bad
    }

    /// Returns the node's answer and its id. The id is nil if an address was asked, and its
    /// response does not name the node.
    private func ask(_ options: GlobalOptions) throws(ControlFailure) -> (NodeAnswer, NodeID?) {
        let (access, call) = (try ClusterAccess(options), AdminRoutes.readiness(query))
        // Anybody may ask whether a node is ready, so a single `--address` needs neither the admin
        // token nor the node list.
        if options.node == nil, let named = access.addresses?.endpoints, named.count == 1 {
            var node = access.configuration.nodes[0]
            (node.host, node.adminHost) = (named[0].host, named[0].host)
            node.adminPort = named[0].port
            let timeout = options.timeout ?? AdminEndpoints.nodeTimeout
            let client = AdminClient(token: "", key: nil, timeout: timeout)
            let answer = try client.ask([node], call.request)[0]
            return (answer, answer.answerer?.node)
        }
        let endpoints = try AdminEndpoints(access, only: options.node, timeout: options.timeout)
        let named = options.node == nil ? endpoints.configuration.nodes : endpoints.nodes
        guard named.count == 1, let answer = try endpoints.ask(named[0], call) else {
            throw .usage("name the node with --node ID")
        }
        return (answer, answer.node.id)
    }

    private func status(in answer: NodeAnswer, of name: String) throws(ControlFailure)
        -> Readiness.Status
    {
        do throws(AdminCallFailure) {
            return try answer.shape(Readiness.self, alsoWith: 503).status
        } catch {
            throw error.asControlFailure("\(name): ")
        }
    }
}
