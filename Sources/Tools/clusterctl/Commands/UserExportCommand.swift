import AdminWire
import SystemIO

/// `clusterctl user export`
struct UserExportCommand: Command {
    static let description = CommandDescription(
        path: ["user", "export"], summary: "Prints an account, its chats and its own entries.",
        operands: [UserOperand.operand],
        options: [
            UserOperand.option,
            .init("--files", "FOLDER", help: "save the uploads and the sent files there, by id"),
        ],
        details: """
            Prints JSON lines. Each has one key: account, devices, friends, blocks, data, logins,
            identities, upload, chat, entry, file (only with --files), or end in the last line.
            The entries are all that the user has added, as they are now, also in chats that the
            user has left.
            No password hash, TOTP secret or recovery code is printed. The command changes nothing,
            and works for a disabled account. It names what cannot be read, exports the rest,
            and then exits with 1.
            """)

    private let operand: UserOperand
    private let folder: Folder?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        operand = try UserOperand(arguments)
        folder = arguments.options["--files"].map { Folder($0) }
        guard folder?.path.isEmpty != true else { throw .usage("--files: FOLDER is empty") }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        // Fail if the cluster's format is too old for this program.
        try endpoints.read(AdminRoutes.upgrade()).format.requireServed()
        let account = try UserOperand.ask(AdminRoutes.user(operand.user), options)
        do throws(SystemCallFailure) {
            try folder?.create()
        } catch { throw .usage("--files: \(error)") }
        let user: UserReference = .id(account.user)
        let devices = try UserOperand.ask(AdminRoutes.userDevices(user), options)
        let logIns = try UserOperand.ask(AdminRoutes.userLogIns(user), options)
        let identities = try UserOperand.ask(AdminRoutes.userIdentities(user), options)
        var export = UserExport(ExportCalls(endpoints, for: account.user), folder: folder)
        try export.write(devices, (logIns, identities), to: &console)
        return export.hasLosses ? .bad : .good
    }
}
