import AdminWire
import Base

/// A command that changes a replica group's voters, learners or leader.
protocol GroupChangeCommand: Command {
    static var action: GroupChange.Action { get }
    var group: ReplicaGroupID { get }
    var node: NodeID { get }
    /// Whether `--fewer-replicas` was given; false for commands without that option.
    var allowsFewerReplicas: Bool { get }
    init(_ arguments: CommandArguments, group: ReplicaGroupID, node: NodeID)
}

extension GroupChangeCommand {
    var allowsFewerReplicas: Bool { false }

    /// Makes the command's description. `node` is the help for its operand NODE.
    static func describe(
        _ summary: String, node: String, options: [CommandDescription.Option] = [],
        _ details: String
    ) -> CommandDescription {
        CommandDescription(
            path: ["group", action.rawValue], summary: summary,
            operands: [
                .init("GROUP", help: "the group's number, such as 100 or g100"),
                .init("NODE", help: node),
            ],
            options: options,
            details: details + "\n" + """
                Any node can be queried: the request is sent on to the group's leader. Exits with 1
                and prints the reason if the request is rejected.
                JSON: {group, change: {action, node}, outcome}.
                """)
    }

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        self.init(
            arguments,
            group: try CommandArguments.id(arguments.operands[0], "a group's number"),
            node: try CommandArguments.id(arguments.operands[1], "a node's number"))
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let change = GroupChange(Self.action, node, allowsFewerReplicas: allowsFewerReplicas)
        let request = AdminRoutes.changeGroup(group, change)
        switch try options.endpoints().askLeader(request) {
        case .success(let answer):
            console.write(options.printsJSON ? answer.encoded().line : answer.sentence + "\n")
            return .good
        case .failure(let failure): throw failure.asControlFailure()
        }
    }
}

/// `clusterctl group transfer`
struct GroupTransferCommand: GroupChangeCommand {
    static let action = GroupChange.Action.transfer
    static let description = describe(
        "Transfers a group's leadership to a node.", node: "a voter of the group",
        """
        The leader brings the node's log up to date and lets it win the next election, which takes
        milliseconds. The preferred leader takes leadership back after ten minutes.
        """)

    let group: ReplicaGroupID
    let node: NodeID

    init(_ arguments: CommandArguments, group: ReplicaGroupID, node: NodeID) {
        self.group = group
        self.node = node
    }
}

/// `clusterctl group add-learner`
struct GroupAddLearnerCommand: GroupChangeCommand {
    static let action = GroupChange.Action.addLearner
    static let description = describe(
        "Adds a node to a group as a learner.", node: "a node without a replica of the group",
        "The leader copies its state to the new replica. Promote the learner when it has caught up."
    )

    let group: ReplicaGroupID
    let node: NodeID

    init(_ arguments: CommandArguments, group: ReplicaGroupID, node: NodeID) {
        self.group = group
        self.node = node
    }
}

/// `clusterctl group promote`
struct GroupPromoteCommand: GroupChangeCommand {
    static let action = GroupChange.Action.promote
    static let description = describe(
        "Makes a learner a voter.", node: "a learner of the group",
        """
        The configuration is joint until both the old and the new majority have agreed. Rejected
        while the learner lags, while another change runs, and if too few voters are reachable.
        """)

    let group: ReplicaGroupID
    let node: NodeID

    init(_ arguments: CommandArguments, group: ReplicaGroupID, node: NodeID) {
        self.group = group
        self.node = node
    }
}

/// `clusterctl group demote`
struct GroupDemoteCommand: GroupChangeCommand {
    static let action = GroupChange.Action.demote
    static let description = describe(
        "Makes a voter a learner.", node: "a voter of the group", options: [.fewerReplicas],
        "The configuration is joint meanwhile. Rejected if the remaining voters have no quorum now."
    )

    let group: ReplicaGroupID
    let node: NodeID
    let allowsFewerReplicas: Bool

    init(_ arguments: CommandArguments, group: ReplicaGroupID, node: NodeID) {
        self.group = group
        self.node = node
        allowsFewerReplicas = arguments.has(CommandDescription.Option.fewerReplicas.name)
    }
}

/// `clusterctl group remove`
struct GroupRemoveCommand: GroupChangeCommand {
    static let action = GroupChange.Action.remove
    static let description = describe(
        "Removes a node's replica of a group.", node: "a voter or learner of the group",
        options: [.fewerReplicas],
        """
        The node deletes its replica once the change is committed. Rejected for the last voter, and
        if the remaining voters have no quorum now.
        """)

    let group: ReplicaGroupID
    let node: NodeID
    let allowsFewerReplicas: Bool

    init(_ arguments: CommandArguments, group: ReplicaGroupID, node: NodeID) {
        self.group = group
        self.node = node
        allowsFewerReplicas = arguments.has(CommandDescription.Option.fewerReplicas.name)
    }
}

extension CommandDescription.Option {
    fileprivate static let fewerReplicas = CommandDescription.Option(
        "--fewer-replicas", help: "even if at most half of the intended voters would remain")
}

extension GroupChanged {
    /// The result as a sentence.
    var sentence: String {
        let node = change.node
        let what =
            switch change.action {
            case .transfer:
                outcome == .begun
                    ? "transferring leadership of \(group) to \(node)" : "\(node) leads \(group)"
            case .addLearner: "\(node) is a learner of \(group)"
            case .promote: "\(node) is a voter of \(group)"
            case .demote: "\(node) is no voter of \(group)"
            case .remove: "\(node) has no replica of \(group)"
            case .recover: "\(group) goes on from \(node)"
            }
        switch outcome {
        case .done: return what
        case .unchanged: return "\(what) already"
        case .begun:
            return "\(what): in progress; \"clusterctl group list\" shows when it is done"
        }
    }
}
