import AdminWire
import Base
import SystemIO

/// `clusterctl user show`
struct UserShowCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "show"], summary: "Shows an account.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        details: "\"home\" is the node to which the user's devices are sent.")

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try operand.show(options, &console)
    }
}

/// `clusterctl user disable`
struct UserDisableCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "disable"], summary: "Logs a user out everywhere and refuses log-ins.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        details: """
            When the command returns, no node accepts a token of the user, and the user's
            connections are closed. Chats and messages stay.
            """)

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try operand.change(AccountChange(.disable), options, &console)
    }
}

/// `clusterctl user enable`
struct UserEnableCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "enable"], summary: "Lets a disabled user log in again.",
        operands: [UserOperand.operand], options: [UserOperand.option])

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try operand.change(AccountChange(.enable), options, &console)
    }
}

/// `clusterctl user revoke`
struct UserRevokeCommand: Command {
    static let description = CommandDescription(
        path: ["user", "revoke"], summary: "Ends a log-in of a user, or removes one device or all.",
        operands: [UserOperand.operand],
        options: [
            .init("--device", "ID", help: "one device, such as 4 or d4 (default: all)"),
            .init("--login", "ID", help: "one log-in, as \"clusterctl user logins\" names it"),
            UserOperand.option,
        ],
        details: """
            Its tokens are invalid on all nodes when the command returns. The user can log in again.
            """)

    private let operand: UserOperand
    private let change: AccountChange

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        operand = try UserOperand(arguments)
        switch (arguments.options["--device"], arguments.options["--login"]) {
        case (nil, nil): change = AccountChange(.revoke)
        case (let text?, nil):
            let device: DeviceID = try CommandArguments.id(text, "a device's number")
            change = AccountChange(.revoke, device: device)
        case (nil, let id?): change = AccountChange(.revokeLogIn, id: id)
        case (_?, _?): throw .usage("give --device or --login, not both")
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try operand.change(change, options, &console)
    }
}

/// `clusterctl user reset-password`
struct UserResetPasswordCommand: Command {
    static let description = CommandDescription(
        path: ["user", "reset-password"],
        summary: "Gives a user a new password, or a link to choose one.",
        operands: [UserOperand.operand],
        options: [
            .init("--link", help: "print a link at which the user chooses the password"),
            .init("--minutes", "COUNT", help: "how long the link works (default: 15, up to 43200)"),
            UserOperand.option,
        ],
        details: """
            Logs the user out everywhere and prints the password, which nobody can read again. The
            user should change it after the next log-in. JSON: {password}.

            With --link, nothing changes until the user has chosen a password in the web client. The
            link works once. JSON: {link, name, code, expires}.
            """)

    /// The characters of a new password. It is easy to read out, because l, o, 0 and 1 are left
    /// out.
    private static let alphabet = Array("abcdefghijkmnpqrstuvwxyz23456789")
    private static let passwordLength = 16
    /// The cost of yescrypt: the same as the default of the setting `passwordHashCost`.
    private static let hashCost = 5

    private let operand: UserOperand
    private let link: ResetLinkRequest?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        operand = try UserOperand(arguments)
        guard arguments.has("--link") || !arguments.has("--minutes") else {
            throw .usage("--minutes needs --link")
        }
        let text = arguments.options["--minutes"] ?? "\(ResetLinkRequest.usualMinutes)"
        let allowed = ResetLinkRequest.minutesAllowed
        guard let minutes = Int(text), allowed.contains(minutes) else {
            throw .usage("--minutes must be 1 to \(allowed.upperBound), not \"\(text)\"")
        }
        link = arguments.has("--link") ? ResetLinkRequest(minutes: minutes) : nil
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        if let link {
            let made = try UserOperand.ask(AdminRoutes.resetLink(operand.user, link), options)
            console.write(options.printsJSON ? made.encoded().line : made.link + "\n")
            return .good
        }
        let (password, hash) = try Self.makePassword()
        let change = AccountChange(.resetPassword, hash: hash)
        _ = try UserOperand.ask(AdminRoutes.changeUser(operand.user, change), options)
        console.write(options.printsJSON ? Self.json(password) : password + "\n")
        return .good
    }

    private static func makePassword() throws(ControlFailure) -> (String, hash: String) {
        do throws(SystemCallFailure) {
            // The alphabet has 32 letters, so each is as likely as the others.
            let password = String(
                SystemRandom.bytes(passwordLength).map { alphabet[Int($0) % alphabet.count] })
            return (password, try PasswordHasher(cost: hashCost).hash(Bytes(password)))
        } catch {
            throw .bad("\(error)")
        }
    }

    private static func json(_ password: String) -> String {
        var json = JSONWriter()
        json.beginObject()
        json.member("password", password)
        json.endObject()
        return json.take().line
    }
}

/// `clusterctl user devices`
struct UserDevicesCommand: AccountCommand {
    static let description = CommandDescription(
        path: ["user", "devices"], summary: "Lists the devices of a user.",
        operands: [UserOperand.operand], options: [UserOperand.option],
        columns: columns,
        details: """
            JSON: {devices: [{device, client, last_seen, push}]}, with last_seen in milliseconds
            since 1970, or 0 if it is not known.
            """)

    private static let columns: [Table.Column] = [
        .device,
        .app,
        .init("LAST USE", means: "accurate to a day"),
        .init("PUSH", means: "whether it has a token for push notifications"),
    ]

    let operand: UserOperand

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let list = try UserOperand.ask(AdminRoutes.userDevices(operand.user), options)
        console.write(options.printsJSON ? list.encoded().line : Self.table(list).text)
        return .good
    }

    private static func table(_ list: DeviceList) -> Table {
        var table = Table(columns: Self.columns)
        for device in list.devices {
            let seen = device.lastSeen
            table.append([
                "\(device.device)", device.client.isEmpty ? Table.nothing : device.client,
                seen.milliseconds > 0 ? String(seen.iso8601.prefix(10)) : Table.nothing,
                device.hasPush ? "on" : "off",
            ])
        }
        return table
    }
}
