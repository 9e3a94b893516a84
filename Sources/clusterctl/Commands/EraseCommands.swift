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
        // The name goes first, so only the id can continue an erasure that has failed.
        let user = try UserOperand.ask(AdminRoutes.user(operand.user), options).user
        do throws(ControlFailure) {
            let request = AdminRoutes.changeUser(.id(user), AccountChange(.erase))
            let account = try UserOperand.ask(request, options)
            console.write(options.printsJSON ? account.encoded().line : "erased \(user)\n")
            return .good
        } catch {
            console.writeError("the erasure may be incomplete: repeat it with --id \(user.digits)")
            throw error
        }
    }
}

/// `clusterctl storage purge`
struct StoragePurgeCommand: Command {
    static let description = CommandDescription(
        path: ["storage", "purge"], summary: "Takes deleted texts off the disks now.",
        details: """
            Each group with deleted or erased texts rewrites all its runs. It also does so by itself,
            history.purgeDelaySeconds after the first deletion. The command returns when all groups
            have the order. Each node logs history.finished_purge when it is done.
            JSON: one node, as of "clusterctl storage".
            """)

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let status = try options.endpoints().askAny(AdminRoutes.purge())
            .mapError { $0.asControlFailure() }.get()
        console.write(options.printsJSON ? status.encoded().line : "all groups have the order\n")
        return .good
    }
}
