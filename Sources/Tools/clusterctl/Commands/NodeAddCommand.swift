import AdminWire
import Base
import Configuration
import Settings

/// `clusterctl node add`
struct NodeAddCommand: Command {
    static let description = CommandDescription(
        path: ["node", "add"], summary: "Gives a new node its id, and prints its configuration.",
        operands: [.init("HOST", help: "the name or the address of its machine")],
        options: [
            .init("--zone", "ZONE", help: "its rack or data centre"),
            .init(
                "--ports", "PORTS",
                help: "its peer, client and admin port (default: those of the first node)"),
            .init(NodesPerMachine.flag, "N", help: "adds nodes until the machine has N"),
            .init("--directory", "DIR", help: "where their files go (default: here)"),
        ],
        details: """
            Save the output as the node's file, beside a copy of the secrets. It is this command's
            configuration file, with the new node and the addresses at which it finds the cluster
            (seeds). Until the node starts, it counts as silent;
            "clusterctl node remove" takes it back.
            If a node of the cluster already has this host and peer port, nothing changes, and the
            output is that node's file. This works even without a quorum.
            JSON: {node, state, outcome, file}.
            With --nodes-per-machine, the nodes get consecutive ports, and the command writes their
            files, such as n7.json5. It replaces no file, and writes none for a node that has
            run before. JSON is then a list.
            """)

    /// A node that was added to the node list, with the text of its configuration file.
    private struct Newcomer {
        let node: NodeConfiguration
        let added: NodeAdded
        let text: String

        var json: JSONValue {
            [
                "node": .integer(Int64(added.node.rawValue)), "state": .text(added.state.rawValue),
                "outcome": .text(added.outcome.rawValue), "file": .text(text),
            ]
        }

        var summary: String {
            added.outcome == .unchanged
                ? "\(node.peerAddress) is \(node.id) already, which is \(added.state.rawValue)"
                : "\(node.peerAddress) is \(node.id) now"
        }
    }

    /// The wildcard addresses, which stand for all interfaces of a machine.
    private static let allAddresses = ["0.0.0.0", "::"]

    private let host: String
    private let zone: String?
    private let ports: [UInt16]?
    /// The value of `--nodes-per-machine`. Without it, one node is added and its file is printed.
    private let nodesCount: Int?
    private let folder: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        (host, zone) = (arguments.operands[0], arguments.options["--zone"])
        guard zone?.utf8.count ?? 0 <= NodeAddition.nameBytesMaximum else {
            throw .usage("--zone takes at most \(NodeAddition.nameBytesMaximum) bytes")
        }
        guard !Self.allAddresses.contains(host) else {
            throw .usage("\(host) is no address at which the other nodes can reach this one")
        }
        nodesCount = try NodesPerMachine.count(in: arguments)
        guard nodesCount != nil || arguments.options["--directory"] == nil else {
            throw .usage("--directory needs \(NodesPerMachine.flag)")
        }
        folder = PathResolver.current.resolve(arguments.options["--directory"] ?? ".")
        ports = try arguments.options["--ports"].map { text throws(ControlFailure) in
            let parts = text.split(separator: ",", omittingEmptySubsequences: false)
            let ports = parts.compactMap { UInt16($0) }
            guard parts.count == 3, ports.count == 3 else {
                throw .usage("--ports \(text): it must be like 7081,8081,9081")
            }
            return ports
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        guard nodesCount == nil || options.hasFile else {
            throw .usage("\(NodesPerMachine.flag) needs a running node's file: give --config")
        }
        let endpoints = try options.endpoints()
        let nodes = try newNodes(beside: endpoints)
        let file: JoiningFile
        do throws(ConfigurationFailure) {
            for node in nodes { try JoiningFile.check(node) }
            file = try JoiningFile(like: options.hasFile ? options.config : nil)
        } catch {
            throw .usage(error.problems[0].message)
        }
        var newcomers: [Newcomer] = []
        for node in nodes {
            let newcomer = try register(node, like: file, at: endpoints)
            newcomers.append(newcomer)
            console.writeError(try deliver(newcomer, endpoints))
            for hint in hints(on: newcomer.node, endpoints, hasFile: options.hasFile) {
                console.writeError(hint)
            }
        }
        console.write(options.printsJSON ? json(of: newcomers) : text(of: newcomers))
        return .good
    }

    /// Adds the node to the cluster's node list, which gives it its id, and makes its configuration
    /// file.
    private func register(
        _ wanted: NodeConfiguration, like file: JoiningFile, at endpoints: AdminEndpoints
    ) throws(ControlFailure) -> Newcomer {
        var node = wanted
        let addition = NodeAddition(
            host: host, zone: node.zone, peerPort: node.peerPort, adminPort: node.adminPort)
        let added = try endpoints.order(AdminRoutes.addNode(addition))
        node.id = added.node
        // If the node exists already, the new file must keep its zone and its roles.
        if let known = endpoints.places.first(where: { $0.id == added.node }) {
            node.zone = zone ?? known.zone
            if !known.roles.isEmpty { node.roles = known.roles }
        }
        let seeds = endpoints.allNodes.filter { $0.id != node.id }.map(\.peerAddress)
        return Newcomer(node: node, added: added, text: file.text(for: node, seeds: seeds))
    }

    /// Writes the node's file if the command does not print it. Returns a line about the node.
    private func deliver(
        _ newcomer: Newcomer, _ endpoints: AdminEndpoints
    ) throws(ControlFailure) -> String {
        let (id, summary) = (newcomer.node.id, newcomer.summary)
        guard nodesCount != nil else {
            let isNew = newcomer.added.outcome != .unchanged
            return isNew ? "\(summary): start it with this file and --node \(id.digits)" : summary
        }
        // A node's record has roles only after its first start. Write no file for a node that has
        // started, because its present file may have been edited since.
        let hasStarted = endpoints.roster?[id]?.roles.isEmpty == false
        guard !hasStarted, endpoints.configuration.node(id) == nil else { return summary }
        do throws(ConfigurationFailure) {
            let file = try NodeFile.create(newcomer.text, for: id, in: folder)
            return "\(summary): \(file.isNew ? "wrote" : "kept") \(file.path)"
        } catch {
            throw .bad("\(summary), but \(error). Repeat the command with another --directory")
        }
    }

    private func json(of newcomers: [Newcomer]) -> String {
        (nodesCount == nil ? newcomers[0].json : .array(newcomers.map(\.json))).encoded().line
    }

    private func text(of newcomers: [Newcomer]) -> String {
        guard nodesCount != nil else { return newcomers[0].text }
        guard !newcomers.isEmpty else { return "\(host) has that many nodes already.\n" }
        return """
            Copy the new files to \(NewCluster.installedFolder) on \(host), beside \
            \(NewCluster.fileName) and owned by the user rookery. Then:
              \(Launcher.enabling(newcomers.map(\.node.id)))

            """
    }

    /// All nodes that the command is about, also those that the machine has already.
    private func newNodes(
        beside endpoints: AdminEndpoints
    ) throws(ControlFailure) -> [NodeConfiguration] {
        var next = newNode(beside: endpoints)
        guard let nodesCount else { return [next] }
        let neighbours = endpoints.places.filter { $0.host == host }
        if let known = neighbours.first?.zone {
            guard zone ?? known == known else {
                throw .usage("\(host) has nodes in another zone: leave out --zone")
            }
            next.zone = known
        }
        let present = endpoints.allNodes.filter { neighbours.map(\.id).contains($0.id) }
        guard present.count <= nodesCount else {
            throw .usage("\(host) has \(present.count) nodes already: see \"node remove\"")
        }
        return try next.repeated(until: nodesCount, beside: present)
    }

    /// Creates the new node's configuration from that of the first node, since most settings are
    /// the same on all nodes. The id is set later.
    private func newNode(beside endpoints: AdminEndpoints) -> NodeConfiguration {
        var node = endpoints.configuration.nodes[0]
        (node.host, node.zone, node.roles) = (host, zone ?? "", NodeRole.allCases)
        if !Self.allAddresses.contains(node.adminHost) { node.adminHost = host }
        if node.bindHost.map(Self.allAddresses.contains) == false { node.bindHost = nil }
        // A URL that several nodes have is that of their proxy.
        if endpoints.allNodes.count(where: { $0.clientURL == node.publicURL }) < 2 {
            node.publicURL = nil
        }
        if let ports {
            (node.peerPort, node.clientPort, node.adminPort) = (ports[0], ports[1], ports[2])
            node.coordinationPort = nil
        }
        return node
    }

    private func hints(
        on node: NodeConfiguration, _ endpoints: AdminEndpoints, hasFile: Bool
    ) -> [String] {
        var hints: [String] = []
        if !hasFile {
            hints.append(
                "put these keys into a copy of a running node's file, in place of its nodes and shards"
            )
        } else if node.publicURL == nil, endpoints.configuration.nodes[0].isBehindProxy {
            hints.append("other nodes have a clientURL of their own: add one for \(node.id)")
        }
        if node.zone.isEmpty, endpoints.places.contains(where: { !$0.zone.isEmpty }) {
            hints.append("other nodes have a zone, and \(node.id) has none: see --zone")
        }
        return hints
    }
}

extension NodeConfiguration {
    private var ports: [UInt16] { NodePort.allCases.compactMap { binding(of: $0)?.port } }

    /// Copies of this node on the following ports, with which a machine has `count` nodes.
    ///
    /// A copy with the peer port of a present node stands for that node, so a repeated command
    /// makes the same files. Other copies skip the ports that are taken.
    fileprivate func repeated(
        until count: Int, beside present: [NodeConfiguration]
    ) throws(ControlFailure) -> [NodeConfiguration] {
        var (copies, next) = ([NodeConfiguration](), self)
        var (taken, missing) = (Set(present.flatMap(\.ports)), count - present.count)
        while true {
            if present.contains(where: { $0.peerPort == next.peerPort }) {
                copies.append(next)
            } else if missing == 0 {
                return copies
            } else if taken.isDisjoint(with: next.ports) {
                copies.append(next)
                taken.formUnion(next.ports)
                missing -= 1
            }
            guard !next.ports.contains(.max) else {
                throw .usage("the ports of \(count) nodes would reach 65535: give lower --ports")
            }
            next.peerPort += 1
            next.clientPort += 1
            next.adminPort += 1
            next.coordinationPort? += 1
        }
    }

    /// Whether clients use another URL than its host and port would give.
    fileprivate var isBehindProxy: Bool {
        var direct = self
        direct.publicURL = nil
        return direct.clientURL != clientURL
    }
}
