import AdminWire
import Base

/// The account that a command is about, by name or, with `--id`, by number.
struct UserOperand {
    static let operand = CommandDescription.Operand(
        "NAME", help: "the account's name, or its confirmed e-mail address")
    static let option = CommandDescription.Option(
        "--id", help: "read NAME as the account's number, such as 17 or u17")

    let user: UserReference

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let text = arguments.operands[0]
        user =
            arguments.has("--id")
            ? .id(try CommandArguments.id(text, "an account's number")) : .name(text)
    }

    func show(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try printAccount(AdminRoutes.user(user), options, &console)
    }

    /// Changes the account and prints it as it is then.
    func change(
        _ change: AccountChange, _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try printAccount(AdminRoutes.changeUser(user, change), options, &console)
    }

    private func printAccount(
        _ call: AdminCall<UserStatus>, _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let account = try Self.ask(call, options)
        console.write(options.printsJSON ? account.encoded().line : account.table.text)
        return .good
    }

    /// Sends a call to the first node that can answer it. Commands that name no account use this
    /// too.
    static func ask<Shape: AdminShape>(
        _ call: AdminCall<Shape>, _ options: GlobalOptions
    ) throws(ControlFailure) -> Shape {
        try options.endpoints().askAny(call).mapError { $0.asControlFailure() }.get()
    }
}

/// A command whose only argument is an account.
protocol AccountCommand: Command {
    init(operand: UserOperand)
}

extension AccountCommand {
    init(_ arguments: CommandArguments) throws(ControlFailure) {
        self.init(operand: try UserOperand(arguments))
    }
}
