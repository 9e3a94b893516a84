import AdminWire
import Base
import ChatTypes
import Credentials
import SystemIO

/// `clusterctl key create`
struct KeyCreateCommand: Command {
    static let description = CommandDescription(
        path: ["key", "create"], summary: "Creates a key for an app's server, and its bot.",
        operands: [.init("NAME", help: "the name of the bot's account")],
        options: [
            .init(
                "--may", "RIGHTS",
                help: "some of read,write,members,users,import,chats (default: none)")
        ],
        details: """
            Prints only the key, which nobody can read again. It does not expire. With it, a server
            acts as the bot, and within its rights on behalf of any user. With the right "chats",
            the bot has its rights "read", "write" and "members" in every chat, without being a
            member. To replace a key, create another one under the same name, then revoke the
            first.
            JSON: {key, name, user, may, created, token}.
            """)

    private let name: String
    private var rights: [KeyRight] = []

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        name = arguments.operands[0]
        for word in (arguments.options["--may"] ?? "").split(separator: ",") {
            guard let right = KeyRight(jsonName: String(word)) else {
                throw .usage("--may \(word): the rights are \(KeyRight.jsonNames)")
            }
            rights.append(right)
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let token = ServerKeyToken(secret: Bytes(SystemRandom.bytes(ServerKeyToken.secretBytes)))
        let creation = KeyCreation(name: name, hash: token.hash, rights: rights)
        var key = try UserOperand.ask(AdminRoutes.createKey(creation), options)
        key.token = token.text.text
        console.write(options.printsJSON ? key.encoded().line : token.text.line)
        return .good
    }
}

/// `clusterctl key list`
struct KeyListCommand: Command {
    static let description = CommandDescription(
        path: ["key", "list"], summary: "Lists the server keys that are not revoked.",
        columns: columns,
        details: "JSON: {keys: [{key, name, user, may, created, suspended}]}.")

    private static let columns: [Table.Column] = [
        .init("KEY", means: "the key's id, for \"clusterctl key revoke --key\""),
        .init("NAME", means: "the name of its bot"),
        .init("BOT", means: "the id of the bot's account"),
        .init("MAY", means: "its rights"),
        .init("CREATED", means: "when it was created, in UTC"),
        .init("STATE", means: "valid, or suspended until \"clusterctl key confirm\""),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let list = try UserOperand.ask(AdminRoutes.keys(), options)
        var table = Table(columns: Self.columns)
        for key in list.keys {
            let rights = key.rights.map(\.jsonName).joined(separator: ",")
            table.append([
                "\(key.key)", key.name, "\(key.user)", rights.isEmpty ? Table.nothing : rights,
                key.created.iso8601, key.isSuspended ? "suspended" : "valid",
            ])
        }
        console.write(options.printsJSON ? list.encoded().line : table.text)
        return .good
    }
}

/// `clusterctl key confirm`
struct KeyConfirmCommand: Command {
    static let description = CommandDescription(
        path: ["key", "confirm"], summary: "Lets a suspended key work again.",
        operands: [.init("NAME", help: "the name of the bot's account")],
        options: [.init("--key", "ID", help: "the key, such as 4 or d4, if the bot has several")],
        details: """
            A restore or a recovery may lose a key's revocation, so it suspends the keys. Confirm
            those that your servers use, and revoke the others. A valid key stays as it is.
            JSON: {key, name, user, may, created}.
            """)

    private let confirmation: KeyConfirmation

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        confirmation = KeyConfirmation(
            name: arguments.operands[0], key: try arguments.id("--key", "a key's number"))
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let key = try UserOperand.ask(AdminRoutes.confirmKey(confirmation), options)
        console.write(
            options.printsJSON ? key.encoded().line : "key \(key.key) of \(key.name) is valid\n")
        return .good
    }
}

/// `clusterctl key revoke`
struct KeyRevokeCommand: Command {
    static let description = CommandDescription(
        path: ["key", "revoke"], summary: "Revokes a key of a bot, or all.",
        operands: [.init("NAME", help: "the name of the bot's account")],
        options: [.init("--key", "ID", help: "one key, such as 4 or d4 (default: all)")],
        details: """
            When the command returns, no node accepts the key, and its connections are closed. The
            bot stays in its chats. JSON: {name, key}.
            """)

    private let revocation: KeyRevocation

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        revocation = KeyRevocation(
            name: arguments.operands[0], key: try arguments.id("--key", "a key's number"))
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let done = try UserOperand.ask(
            AdminRoutes.revokeKeys(revocation), options)
        let what = done.key.map { "key \($0)" } ?? "all keys"
        console.write(
            options.printsJSON ? done.encoded().line : "revoked \(what) of \(done.name)\n")
        return .good
    }
}
