import AdminWire
import Base

/// A command that drains, undrains or removes nodes.
protocol NodeChangeCommand: Command {
    static var action: NodeChange.Action { get }
    var order: NodeOrder { get }
}

/// The nodes that a command changes, and how long it waits.
struct NodeOrder {
    let choice: NodeChoice
    let wait: GrowthWait?
    private(set) var acceptsLoss = false

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        choice = try NodeChoice(arguments.operands, arguments)
        acceptsLoss = arguments.has("--accept-loss")
        wait = try GrowthWait(arguments)
    }

    init(forOneNode arguments: CommandArguments) throws(ControlFailure) {
        choice = .numbers([try CommandArguments.id(arguments.operands[0], "a node's number")])
        wait = try GrowthWait(arguments)
    }
}

extension NodeChangeCommand {
    /// - Parameter until: what `--wait` waits for; nil if the command has no such option.
    static func describe(_ summary: String, until: String?, _ details: String) -> CommandDescription
    {
        CommandDescription(
            path: ["node", action.rawValue], summary: summary,
            operands: [.init("NODE", help: "the node's number, such as 4 or n4")],
            options: until.map { [GrowthWait.option(until: $0)] } ?? [],
            columns: NodeListCommand.columns,
            details: details + "\nJSON: the node's row of \"clusterctl node list\".")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let nodes = try chosenNodes(endpoints)
        var rows = try give(to: nodes, endpoints)
        if Self.action == .remove, let warning = endpoints.roster?.warning(aboutRemoving: nodes) {
            console.writeError(warning)
        }
        let left = try order.wait?.run(endpoints) { roster in
            rows = rows.map { roster[$0.node] ?? $0 }
            let sentences = rows.flatMap(Self.remainingWork)
            return sentences.isEmpty ? nil : sentences
        }
        let json = order.choice.single == nil ? RosterNode.encodeList(rows) : rows[0].encoded()
        console.write(options.printsJSON ? json.line : rows.text)
        return GrowthWait.status(left: left, &console)
    }

    /// The nodes to change. Each node needs its own request, so the cluster could refuse the last
    /// one after the others have begun to leave. If the node list shows that too few nodes would
    /// remain, this therefore fails before anything changes.
    private func chosenNodes(_ endpoints: AdminEndpoints) throws(ControlFailure) -> [NodeID] {
        if let node = order.choice.single { return [node] }
        let roster =
            if let known = endpoints.roster { known } else {
                try endpoints.read(AdminRoutes.roster())
            }
        let nodes = try order.choice.nodes(
            among: roster.nodes.map { ($0.node, $0.host, $0.zone) }, of: "cluster")
        if let shortage = roster.shortage(without: nodes) { throw .bad(shortage) }
        return nodes
    }

    /// Sends the change for each of the nodes, and returns their rows of the node list.
    private func give(
        to nodes: [NodeID], _ endpoints: AdminEndpoints
    ) throws(ControlFailure) -> [RosterNode] {
        let change = NodeChange(Self.action, acceptsLoss: order.acceptsLoss)
        var rows: [RosterNode] = []
        for node in nodes {
            do throws(ControlFailure) {
                rows.append(
                    try endpoints.order(AdminRoutes.changeNode(node, change)))
            } catch {
                guard !rows.isEmpty else { throw error }
                let earlier = Diagnosis.names(rows.map(\.node))
                throw error.prefixed("accepted for \(earlier), but not for \(node)")
            }
        }
        return rows
    }

    private static func remainingWork(of row: RosterNode) -> [String] {
        // A removal is done when the node is gone. A drain is done when the ring assigns no users
        // to the node, and it leads no group.
        if action == .remove ? row.state == .gone : row.isDrained { return [] }
        return row.waitsFor.isEmpty ? ["\(row.node) is \(row.state.rawValue)"] : row.waitsFor
    }
}

/// `clusterctl node drain`
struct NodeDrainCommand: NodeChangeCommand {
    static let action = NodeChange.Action.drain
    static let description = describe(
        "Moves a node's users and leaderships to other nodes.",
        until: "it has no arcs and leads nothing",
        """
        The node keeps its replicas and gets no new ones. It stays drained across restarts, until
        "clusterctl node undrain". Refused if no other active node serves clients.
        """)

    let order: NodeOrder

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        order = try NodeOrder(forOneNode: arguments)
    }
}

/// `clusterctl node undrain`
struct NodeUndrainCommand: NodeChangeCommand {
    static let action = NodeChange.Action.undrain
    static let description = describe(
        "Makes a draining or leaving node active again.", until: nil,
        "It gets users and leaderships back. Refused for a node that is gone.")

    let order: NodeOrder

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        order = try NodeOrder(forOneNode: arguments)
    }
}

/// `clusterctl node remove`
struct NodeRemoveCommand: NodeChangeCommand {
    static let action = NodeChange.Action.remove
    static let description = CommandDescription(
        path: ["node", "remove"],
        summary: "Removes living or lost nodes from the cluster for good.",
        operands: [
            .init(
                "NODE", isOptional: true, isRepeated: true,
                help: "the number of a node, such as 4 or n4")
        ],
        options: NodeChoice.options("remove") + [
            GrowthWait.option(until: "they are gone"),
            .init("--accept-loss", help: "let them go even with the last copy of some history"),
        ],
        columns: NodeListCommand.columns,
        details: """
            A node is drained, and other nodes take its replicas. Then it exits, and its number is
            never used again. Until then "clusterctl node undrain" ends the removal. Refused if too few
            nodes would remain, or if one of their groups has no quorum. The removal waits while a node
            may have the last copy of some history, which "clusterctl node list" then names.
            JSON: for one NODE its row of "clusterctl node list", and otherwise a list of rows.
            """)

    let order: NodeOrder

    init(_ arguments: CommandArguments) throws(ControlFailure) { order = try NodeOrder(arguments) }
}
