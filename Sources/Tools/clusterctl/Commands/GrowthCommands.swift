import AdminWire
import Base

/// `clusterctl node list`
struct NodeListCommand: Command {
    static let description = CommandDescription(
        path: ["node", "list"], summary: "Lists all nodes, and what still has to move.",
        isWatchable: true,
        columns: columns,
        details: """
            Exits with 1 if only fenced nodes answer.
            JSON: a list of {node, state, alive, arcs, replicas, leads, waits_for}, with the node's
            addresses. replicas and leads are lists of groups.
            """)

    /// The Helm chart reads this table, so its columns must stay.
    static let columns: [Table.Column] = [
        .node,
        .init("STATE", means: "active, draining, leaving or gone"),
        .init("ALIVE", means: "whether it is registered in the coordination group"),
        .init(
            "ARCS", .right,
            means: "how many of the ring's 16,384 arcs it owns, and so its share of the users"),
        .init("REPLICAS", .right, means: "in how many groups it votes"),
        .init("LEADS", .right, means: "how many groups it leads"),
        .zone,
        .init("PEER", means: "where other nodes reach it"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        // `readProgress` returns nil if no node has a node list to give. The second request then
        // gets an answer after all, or throws the reason.
        let roster =
            if let found = try endpoints.readProgress() { found } else {
                try endpoints.read(AdminRoutes.progress())
            }
        console.write(
            options.printsJSON ? RosterNode.encodeList(roster.nodes).line : roster.nodes.text)
        guard roster.isFenced else { return .good }
        console.writeError("node \(roster.node.digits) is fenced: its tables may be out of date")
        return .bad
    }
}

/// `clusterctl group move`
struct GroupMoveCommand: Command {
    static let description = CommandDescription(
        path: ["group", "move"], summary: "Moves a group's replica to another node.",
        operands: [
            .init("GROUP", help: "the group's number, such as 100 or g100"),
            .init("FROM", help: "a voter of the group"),
            .init("TO", help: "an active node that is no voter of it"),
        ],
        options: [GrowthWait.option(until: "TO votes in place of FROM")],
        details: """
            The new replica votes when it has caught up, so the group never has fewer voters. The
            controller does not balance the group for the next ten minutes. It takes the move back if
            TO is away, has too little space or receives nothing for a minute.
            JSON: {group, from, to, outcome}.
            """)

    private let group: ReplicaGroupID
    private let move: ReplicaMove
    private let wait: GrowthWait?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        group = try CommandArguments.id(arguments.operands[0], "a group's number")
        move = ReplicaMove(
            from: try CommandArguments.id(arguments.operands[1], "a node's number"),
            to: try CommandArguments.id(arguments.operands[2], "a node's number"))
        wait = try GrowthWait(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        var moved = try endpoints.order(AdminRoutes.moveReplica(group, move))
        if let warning = endpoints.roster?.warning(about: move, of: group) {
            console.writeError(warning)
        }
        // The work that is left when the time of `--wait` is up.
        var left: [String]?
        if moved.outcome == .begun, let wait {
            // The move counts as taken back only if an earlier answer has shown the new node among
            // the assigned voters. The node that answers may not have read of the move yet.
            var (wasAssigned, isTakenBack) = (false, false)
            left = try wait.run(endpoints) { roster in
                guard let row = roster[group] else { return ["\(group) has ended"] }
                isTakenBack = wasAssigned && !row.assigned.contains(move.to)
                wasAssigned = row.assigned.contains(move.to)
                if isTakenBack || row.voters.contains(move.to) && !row.voters.contains(move.from) {
                    return nil
                }
                return row.waitsFor.isEmpty ? ["\(move.to) does not vote yet"] : row.waitsFor
            }
            guard !isTakenBack else {
                throw .bad("the move was taken back: \"clusterctl events --level warn\" says why")
            }
            if left == nil { moved.outcome = .done }
        }
        let done = "\(move.to) votes in \(group) in place of \(move.from)"
        let begun = "\(group) moves from \(move.from) to \(move.to)"
        console.write(
            options.printsJSON ? moved.encoded().line : moved.outcome.line(done, begun: begun))
        return GrowthWait.status(left: left, &console)
    }
}

/// `clusterctl group cancel`
struct GroupCancelCommand: Command {
    static let description = CommandDescription(
        path: ["group", "cancel"], summary: "Takes back a change of a group's voters.",
        operands: [.init("GROUP", help: "the group's number, such as 100 or g100")],
        details: """
            The group keeps the voters that it has now, and the controller does not balance it for
            the next ten minutes. It still replaces a voter that is lost or being removed: end a
            removal with "clusterctl node undrain". A split cannot be cancelled.
            JSON: {group, voters, outcome}.
            """)

    private let group: ReplicaGroupID

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        group = try CommandArguments.id(arguments.operands[0], "a group's number")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let answer = try options.endpoints().order(AdminRoutes.cancelMove(group))
        let voters = Diagnosis.names(answer.voters)
        let text =
            answer.outcome == .unchanged
            ? "\(group) does not move: its voters are \(voters)\n"
            : "\(group) keeps the voters \(voters)\n"
        console.write(options.printsJSON ? answer.encoded().line : text)
        return .good
    }
}

/// `clusterctl group split`
struct GroupSplitCommand: Command {
    static let description = CommandDescription(
        path: ["group", "split"],
        summary: "Splits a message or membership group into two while it serves.",
        operands: [.init("GROUP", help: "the group's number, such as 100 or g100")],
        options: [GrowthWait.option(until: "the group is retired")],
        details: """
            The group ends, and two new groups on the same nodes take a half of its partitions each.
            A split cannot be cancelled or undone, and one runs at a time. Refused while a voter is
            not in step or its disk is low. JSON: {ended, begun, outcome}.
            """)

    private let group: ReplicaGroupID
    private let wait: GrowthWait?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        group = try CommandArguments.id(arguments.operands[0], "a group's number")
        wait = try GrowthWait(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        var split = try endpoints.order(AdminRoutes.splitGroup(group))
        // The work that is left when the time of `--wait` is up.
        var left: [String]?
        if split.outcome == .begun, let wait {
            left = try wait.run(endpoints) { roster in
                roster[group].map { $0.waitsFor.isEmpty ? ["\(group) has not ended"] : $0.waitsFor }
            }
            if left == nil { split.outcome = .done }
        }
        let names = split.begun.map { "\($0)" }.joined(separator: " and ")
        let (done, begun) = ("\(group) is split into \(names)", "\(group) splits into \(names)")
        console.write(
            options.printsJSON ? split.encoded().line : split.outcome.line(done, begun: begun))
        return GrowthWait.status(left: left, &console)
    }
}

extension GroupChanged.Outcome {
    /// The line to print: the sentence `done` if the change is complete, and otherwise `begun`.
    fileprivate func line(_ done: String, begun: String) -> String {
        switch self {
        case .done: "\(done)\n"
        case .unchanged: "\(done) already\n"
        case .begun: "\(begun): in progress; \"clusterctl groups\" shows when it is done\n"
        }
    }
}

extension [RosterNode] {
    /// A table, and below it what each node waits for.
    var text: String {
        var table = Table(columns: NodeListCommand.columns)
        for row in self {
            table.append([
                "\(row.node)", row.state.rawValue, row.isAlive ? "yes" : "no", String(row.arcs),
                String(row.replicas.count), String(row.leads.count), row.zone, row.peerAddress,
            ])
        }
        let lines = flatMap { row in row.waitsFor.map { "\(row.node): \(Table.printable($0))\n" } }
        return table.text + (lines.isEmpty ? "" : "\n" + lines.joined())
    }
}
