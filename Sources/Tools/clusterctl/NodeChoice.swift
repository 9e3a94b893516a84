import Base

/// The nodes that a command line names: by their numbers, their zone or their host.
enum NodeChoice {
    case numbers([NodeID])
    case zone(String)
    case host(String)

    /// A node among which the choice is made.
    typealias Place = (node: NodeID, host: String, zone: String)

    /// - Parameter verb: what happens to the nodes, such as "remove".
    static func options(_ verb: String) -> [CommandDescription.Option] {
        [
            .init("--zone", "ZONE", help: "\(verb) all nodes of this zone"),
            .init("--host", "HOST", help: "\(verb) all nodes of this host"),
        ]
    }

    /// - Parameter words: each has a node's number, or several with commas between them.
    init(_ words: [String], _ arguments: CommandArguments) throws(ControlFailure) {
        var nodes: Set<NodeID> = []
        for text in words.flatMap({ $0.split(separator: ",", omittingEmptySubsequences: false) }) {
            nodes.insert(try CommandArguments.id(String(text), "a node's number"))
        }
        let choices: [NodeChoice] = [
            nodes.isEmpty ? nil : .numbers(nodes.sorted()),
            arguments.options["--zone"].map(Self.zone), arguments.options["--host"].map(Self.host),
        ].compactMap(\.self)
        guard choices.count == 1 else {
            throw .usage("name the nodes in one way: by their numbers, with --zone or with --host")
        }
        self = choices[0]
    }

    /// The node, if the command line has just one number. JSON then has the shape for one node.
    var single: NodeID? {
        if case .numbers(let nodes) = self, nodes.count == 1 { nodes[0] } else { nil }
    }

    /// The chosen nodes, ascending. Throws if there is none.
    ///
    /// - Parameter source: where `places` come from, such as "cluster", for error messages.
    func nodes(among places: [Place], of source: String) throws(ControlFailure) -> [NodeID] {
        func nodes(
            in kind: String, _ name: String, _ key: (Place) -> String
        ) throws(ControlFailure) -> [NodeID] {
            let found = places.filter { key($0) == name }.map(\.node)
            guard found.isEmpty else { return found }
            let known = Set(places.map(key)).filter { !$0.isEmpty }.sorted().joined(separator: ", ")
            let message = "the \(source) has no \(kind) \"\(name)\""
            throw .usage(known.isEmpty ? message : "\(message); it has: \(known)")
        }
        switch self {
        case .zone(let zone): return try nodes(in: "zone", zone) { $0.zone }
        case .host(let host):
            return try nodes(in: "host", host.lowercased()) { $0.host.lowercased() }
        case .numbers(let named):
            if let unknown = named.first(where: { node in !places.contains { $0.node == node } }) {
                throw .usage("the \(source) has no node \(unknown.digits)")
            }
            return named
        }
    }
}
