import AdminWire
import Base

/// `clusterctl user logins`
struct UserLogInsCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "logins"], summary: "Lists the log-ins of a user.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        columns: columns,
        details: """
            A row without BEGAN stands for the log-ins that a device had before the upgrade.
            "clusterctl user revoke NAME --login ID" ends one. JSON: {logins: [{login, device,
            client, began, refreshed, ip}]}, with times in milliseconds since 1970. The last three
            are left out if they are not known.
            """)

    private static let columns: [Table.Column] = [
        .init("LOG-IN", means: "its id"),
        .device,
        .app,
        .init("BEGAN", means: "when the user logged in, in UTC"),
        .init("REFRESHED", means: "when its token was last renewed"),
        .init("IP", means: "from where it began or was last renewed"),
    ]

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let list = try UserOperand.ask(AdminRoutes.userLogIns(operand.user), options)
        var table = Table(columns: Self.columns)
        for logIn in list.logIns {
            table.append([
                logIn.id, "\(logIn.device)", logIn.client.isEmpty ? Table.nothing : logIn.client,
                cell(logIn.began), cell(logIn.refreshed), logIn.ip ?? Table.nothing,
            ])
        }
        console.write(options.printsJSON ? list.encoded().line : table.text)
        return .good
    }
}

/// `clusterctl user identities`
struct UserIdentitiesCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "identities"], summary: "Lists a user's identities at apps and providers.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        columns: columns,
        details: """
            LINKED is "-" for the identity with which the account was created.
            JSON: {identities: [{id, external, issuer, linked}]}, with linked in milliseconds since
            1970. The last two may be left out.
            """)

    private static let columns: [Table.Column] = [
        .init("ID", means: "for \"clusterctl user unlink\""),
        .init("ISSUER", means: "the identity provider, if any"),
        .init("LINKED", means: "when it was added to the account, in UTC"),
        .init("EXTERNAL", means: "the user's id at the app or provider"),
    ]

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let list = try UserOperand.ask(AdminRoutes.userIdentities(operand.user), options)
        var table = Table(columns: Self.columns)
        for identity in list.identities {
            table.append([
                identity.id, identity.issuer ?? Table.nothing, cell(identity.linked),
                identity.external,
            ])
        }
        console.write(options.printsJSON ? list.encoded().line : table.text)
        return .good
    }
}

/// `clusterctl user unlink`
struct UserUnlinkCommand: Command {
    static let description = CommandDescription(
        path: ["user", "unlink"], summary: "Removes an outside identity from an account.",
        operands: [
            UserOperand.operand, .init("ID", help: "as \"clusterctl user identities\" names it"),
        ],
        options: [UserOperand.option],
        details: """
            The account must keep a password or another identity. Its log-ins go on: end them with
            "clusterctl user revoke".
            """)

    private let operand: UserOperand
    private let id: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        (operand, id) = (try UserOperand(arguments), arguments.operands[1])
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try operand.change(AccountChange(.unlink, id: id), options, &console)
    }
}

/// `clusterctl user reset-totp`
struct UserResetFactorCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "reset-totp"], summary: "Turns a user's second factor off.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        details: """
            For a user who has lost the authenticator app and the recovery codes. The password
            alone then logs in, so make sure who is asking. The user is told, and stays logged in.
            """)

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try operand.change(AccountChange(.resetFactor), options, &console)
    }
}

/// `clusterctl user remove-password`
struct UserRemovePasswordCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "remove-password"],
        summary: "Lets a user log in only at an app or a provider.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        details: "The account needs an outside identity. The user is logged out everywhere.")

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try operand.change(AccountChange(.removePassword), options, &console)
    }
}

/// A time as a table cell: to the second, in UTC.
private func cell(_ time: WallTime?) -> String {
    time.map { $0.iso8601.prefix(19) + "Z" } ?? Table.nothing
}
