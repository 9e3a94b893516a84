import AdminWire
import Base
import ChatTypes
import Credentials
import SystemIO

/// `clusterctl import`
struct ImportCommand: Command {
    static let description = CommandDescription(
        path: ["import"], summary: "Imports users, chats and messages with their own times.",
        operands: [.init("FILE", help: "JSON lines, as scripts/convert-export writes them")],
        options: [.init("--dry-run", help: "check the file, without a cluster")],
        details: """
            Checks the whole file first. Then it stops at the first line that the cluster refuses.
            Nothing is imported twice, so run it again to continue. Nobody is notified. It works
            with a server key of the bot rookery-import, which it revokes afterwards.
            JSON: {users, chats, entries}.
            """)

    private static let bot = "rookery-import"

    private let file: HistoryFile
    private let isDryRun: Bool

    init(_ arguments: CommandArguments) {
        file = HistoryFile(path: arguments.operands[0])
        isDryRun = arguments.options["--dry-run"] != nil
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        var (users, chats, entries) = (Int64(0), Int64(0), Int64(0))
        try file.forEachLine { line, _ in
            switch line {
            case .user: users += 1
            case .chat: chats += 1
            case .entry: entries += 1
            }
        }
        guard users > 0 else { throw .bad("\(file.path) is empty, or is no regular file") }
        if !isDryRun { try upload(options, &console) }
        let counts: JSONValue = [
            "users": .integer(users), "chats": .integer(chats), "entries": .integer(entries),
        ]
        let text = "\(users) users, \(chats) chats and \(entries) entries are "
        console.write(
            options.printsJSON
                ? counts.encoded().line : text + (isDryRun ? "valid\n" : "imported\n"))
        return .good
    }

    private func upload(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) {
        let token = ServerKeyToken(secret: Bytes(SystemRandom.bytes(ServerKeyToken.secretBytes)))
        let creation = KeyCreation(
            name: Self.bot, hash: token.hash, rights: [.members, .users, .import])
        _ = try UserOperand.ask(AdminRoutes.createKey(creation), options)
        defer {
            do throws(ControlFailure) {
                let revocation = KeyRevocation(name: Self.bot, key: nil)
                _ = try UserOperand.ask(
                    AdminRoutes.revokeKeys(revocation), options)
            } catch {
                console.writeError("run \"clusterctl key revoke \(Self.bot)\": \(error.message)")
            }
        }
        var upload = HistoryUpload(
            calls: try UserCalls(
                try options.endpoints(), token: token.text.text ?? "", timeout: options.timeout))
        try file.forEachLine { line, number throws(ControlFailure) in
            try upload.take(line, number: number)
        }
        try upload.flush()
    }
}
