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
        ],
        details: """
            Save the output as the node's file, beside a copy of the secrets. It is the file of
            this command with the new node and its seeds. Until the node starts, it counts as silent;
            "clusterctl node remove" takes it back.
            If a node that is not gone has this host and peer port, nothing changes and the file is
            that node's. Any node can tell that, also without a quorum.
            JSON: {node, state, outcome, file}.
            """)

    private static let allAddresses = ["0.0.0.0", "::"]

    private let host: String
    private let zone: String?
    private let ports: [UInt16]?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        (host, zone) = (arguments.operands[0], arguments.options["--zone"])
        guard zone?.utf8.count ?? 0 <= NodeAddition.nameBytesMaximum else {
            throw .usage("--zone takes at most \(NodeAddition.nameBytesMaximum) bytes")
        }
        guard !Self.allAddresses.contains(host) else {
            throw .usage("\(host) is no address at which the other nodes can reach this one")
        }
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
        let endpoints = try options.endpoints()
        var node = newNode(beside: endpoints)
        let file: JoiningFile
        do throws(ConfigurationFailure) {
            try JoiningFile.check(node)
            file = try JoiningFile(like: options.hasFile ? options.config : nil)
        } catch {
            throw .usage(error.problems[0].message)
        }
        let addition = NodeAddition(
            host: host, zone: node.zone, peerPort: node.peerPort, adminPort: node.adminPort)
        let added = try endpoints.order(AdminRoutes.addNode(addition))
        node.id = added.node
        // A node that exists must not lose its place or its roles with the new file.
        if let known = endpoints.places.first(where: { $0.id == added.node }) {
            node.zone = zone ?? known.zone
            if !known.roles.isEmpty { node.roles = known.roles }
        }
        let seeds = endpoints.allNodes.filter { $0.id != node.id }.map(\.peerAddress)
        let text = file.text(for: node, seeds: seeds)
        let json: JSONValue = [
            "node": .integer(Int64(added.node.rawValue)), "state": .text(added.state.rawValue),
            "outcome": .text(added.outcome.rawValue), "file": .text(text),
        ]
        console.write(options.printsJSON ? json.encoded().line : text)
        for note in notes(on: node, added, endpoints, hasFile: options.hasFile) {
            console.writeError(note)
        }
        return .good
    }

    /// The first node lends what all nodes usually share. The id is set later.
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

    private func notes(
        on node: NodeConfiguration, _ added: NodeAdded, _ endpoints: AdminEndpoints, hasFile: Bool
    ) -> [String] {
        var notes = [
            added.outcome == .unchanged
                ? "\(node.peerAddress) is \(node.id) already, which is \(added.state.rawValue)"
                : "\(node.peerAddress) is \(node.id) now: start it with this file and --node"
                    + " \(node.id.digits)"
        ]
        if !hasFile {
            notes.append(
                "put these keys into a copy of a running node's file, in place of its nodes and shards"
            )
        } else if node.publicURL == nil, endpoints.configuration.nodes[0].isBehindProxy {
            notes.append("other nodes have a clientURL of their own: add one for \(node.id)")
        }
        if node.zone.isEmpty, endpoints.places.contains(where: { !$0.zone.isEmpty }) {
            notes.append("other nodes have a zone, and \(node.id) has none: see --zone")
        }
        return notes
    }
}

extension NodeConfiguration {
    /// Whether clients use another URL than its host and port would give.
    fileprivate var isBehindProxy: Bool {
        var direct = self
        direct.publicURL = nil
        return direct.clientURL != clientURL
    }
}
