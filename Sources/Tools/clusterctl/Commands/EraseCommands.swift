import AdminWire
import Base

/// `clusterctl user erase`
struct UserEraseCommand: Command {
    static let description = CommandDescription(
        path: ["user", "erase"], summary: "Deletes an account with all its texts and files.",
        operands: [UserOperand.operand],
        options: [.init("--accept-loss", help: "do it; it cannot be undone"), UserOperand.option],
        details: """
            Without --accept-loss it only shows the account. Afterwards the user's messages read as
            deleted, and the name is free. The texts leave the disks with the next purge, see
            "clusterctl storage purge". A deleted account is found only with --id.
            """)

    private let operand: UserOperand
    private let isAccepted: Bool

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        operand = try UserOperand(arguments)
        isAccepted = arguments.has("--accept-loss")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        guard isAccepted else {
            _ = try operand.show(options, &console)
            throw .bad("nothing was erased: add --accept-loss if this is the account")
        }
        // An erasure frees the name first, so an erasure that has failed can only be continued by
        // id.
        let user = try UserOperand.ask(AdminRoutes.user(operand.user), options).user
        do throws(ControlFailure) {
            let request = AdminRoutes.changeUser(.id(user), AccountChange(.erase))
            let account = try UserOperand.ask(request, options.forSeveralWrites)
            console.write(options.printsJSON ? account.encoded().line : "erased \(user)\n")
            return .good
        } catch {
            console.writeError("the erasure may be incomplete: repeat it with --id \(user.digits)")
            throw error
        }
    }
}

/// `clusterctl chat delete`
struct ChatDeleteCommand: Command {
    static let description = CommandDescription(
        path: ["chat", "delete"], summary: "Deletes a chat with all its messages and files.",
        operands: [ChatCommand.operand],
        options: [.init("--accept-loss", help: "do it; it cannot be undone")],
        details: """
            Without --accept-loss it only shows the chat. Afterwards no member has the chat, and its
            external id is free. The texts leave the disks with the next purge, see "clusterctl
            storage purge". It may be repeated, and exits with 1 if the cluster never had the chat.
            JSON: {outcome, detail}, where the outcome is applied or unchanged.
            """)

    /// The command `clusterctl chat`, which shows the chat if `--accept-loss` is missing.
    private let shown: ChatCommand
    private let isAccepted: Bool

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        shown = try ChatCommand(arguments)
        isAccepted = arguments.has("--accept-loss")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        guard isAccepted else {
            _ = try shown.run(options, &console)
            throw .bad("nothing was deleted: add --accept-loss if this is the chat")
        }
        let chat = shown.chat
        let result = try options.forSeveralWrites.endpoints().askAny(AdminRoutes.deleteChat(chat))
            .mapError { $0.asControlFailure() }.get()
        guard result.outcome == .applied || result.outcome == .unchanged else {
            throw .bad("\(chat) was not deleted: \(Table.printable(result.detail))")
        }
        let text = result.outcome == .applied ? "deleted \(chat)" : "\(chat) was deleted before"
        console.write(options.printsJSON ? result.encoded().line : text + "\n")
        return .good
    }
}

/// `clusterctl storage purge`
struct StoragePurgeCommand: Command {
    static let description = CommandDescription(
        path: ["storage", "purge"], summary: "Takes deleted and expired texts off the disks now.",
        options: [.init("--accept-time", help: "the clocks are right, although the time jumped")],
        details: """
            Each group with deleted, erased or expired texts rewrites its history. It also does so
            by itself, history.purgeDelaySeconds after the first deletion, and within a day of an
            expiry. What chats.retentionSeconds hides is then lost. The command returns when all
            groups have the order. Each node logs history.finished_purge when it is done.
            Exits with 1 if expired messages stay: after a jump of the time by over a day, or while
            the clocks of too few nodes are known. JSON: one node, as of "clusterctl storage".
            """)

    private let acceptsTime: Bool

    init(_ arguments: CommandArguments) { acceptsTime = arguments.has("--accept-time") }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        func ask(_ call: AdminCall<StorageStatus>) throws(ControlFailure) -> StorageStatus {
            try endpoints.askAny(call).mapError { $0.asControlFailure() }.get()
        }
        if acceptsTime { _ = try ask(AdminRoutes.acceptTime()) }
        let status = try ask(AdminRoutes.purge())
        console.write(options.printsJSON ? status.encoded().line : "all groups have the order\n")
        guard !status.lacksClocks else {
            throw .bad(
                "expired messages stay: \(status.node) knows the clocks of too few nodes. Purge"
                    + " again when more than half of all nodes run")
        }
        let jumped = try Self.jumpedGroups(options).map { "\($0)" }
        guard !jumped.isEmpty else { return .good }
        throw .bad(
            "expired messages stay in \(jumped.joined(separator: ", ")): the time has jumped by"
                + " over a day. If the nodes' clocks are right, add --accept-time")
    }

    /// The groups whose log time has jumped by over a day. Their purges keep expired messages,
    /// because the clocks may be wrong. Only a group's leader reports a jump, so all nodes are
    /// asked.
    private static func jumpedGroups(_ options: GlobalOptions) throws(ControlFailure)
        -> [ReplicaGroupID]
    {
        let all = try AdminEndpoints(ClusterAccess(options), only: nil, timeout: options.timeout)
        let answers = try all.askStorage(AdminRoutes.storage()).answered
        return Set(answers.flatMap(\.value.jumpedGroups)).sorted()
    }
}
