import Base
import ChatExports
import Glibc
import SystemIO

/// `clusterctl import`
struct ImportCommand: Command {
    static let encodingOption = CommandDescription.Option(
        "--encoding", "NAME", help: "of texts that are not UTF-8, or of the names in a zip file")
    static let description = CommandDescription(
        path: ["import"], summary: "Imports people, chats and files from another messenger.",
        operands: [.init("FILE", help: "a zip file, a folder, a file, or - for standard input")],
        options: [
            .init("--dry-run", help: "report what the import would do, and store nothing"),
            .init("--chat", "ID", help: "the chat that an export of WhatsApp continues, or new"),
            .init("--zone", "ZONE", help: "of an export with local times, such as Europe/Berlin"),
            .init("--dates", "ORDER", help: "dmy, mdy or ymd, where WhatsApp's dates leave doubt"),
            encodingOption,
            .init(
                "--from", "SERVICE", help: "slack, telegram, whatsapp, mattermost, discord, lines"),
            .init("--skip-refused-files", help: "leave out files that exceed the cluster's limits"),
            .init("--lines", help: "print the export as JSON lines, without a cluster"),
        ],
        columns: ImportSummary.columns,
        details: """
            Takes an export of Slack, Telegram, WhatsApp, Mattermost or Discord, or JSON lines. It
            checks all of it first. Nothing is imported twice: run it again to continue, or with a
            newer export. Nobody is notified. It works with a server key of the bot rookery-import,
            which it revokes afterwards. People without a password get links to set one.
            JSON: {users, chats, entries, service, counts, left_out, notes, links, people_list,
            chat_list}.
            """)

    private let arguments: CommandArguments
    /// How to read the export.
    private var reading = ExportOptions(now: SystemClock.now().wall)
    /// The value of `--chat`.
    private var chat: ChatSearch.Choice?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        self.arguments = arguments
        reading.zone = arguments.options["--zone"]
        reading.dates = try choice("--dates")
        reading.service = try choice("--from")
        guard let text = arguments.options["--chat"] else { return }
        let id = ChatID(digits: text.hasPrefix("c") ? String(text.dropFirst()) : text)
        guard id != nil || text == "new" else {
            throw .usage("--chat \(text): it must be the id of a chat, or new")
        }
        guard !arguments.has("--lines") else {
            throw .usage("--chat does not go with --lines: give it when you import the lines")
        }
        chat = id.map { .chat($0.digits) } ?? .new
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let progress = ProgressLines()
        let history = try read(progress)
        for warning in history.warnings { console.writeError(warning) }
        guard !arguments.has("--lines") else { return try writeLines(of: history, &console) }
        guard chat == nil || history.chats.map({ $0.isOf(.whatsapp) }) == [true] else {
            throw .usage("--chat needs an export of WhatsApp that has one chat")
        }
        var limits = ImportLimits()
        let cluster = try connect(options, &limits, progress, &console)
        defer { cluster?.revokeKey(&console) }
        try joinThreads(of: history, cluster)
        limits.skipsRefusedFiles = arguments.has("--skip-refused-files")
        var check = HistoryCheck(history, limits, progress)
        try check.run()
        let summary = try HistoryUpload(history, cluster, check, progress).run(chat, &console)
        console.write(options.printsJSON ? summary.json : summary.text)
        return .good
    }

    /// Connects to the cluster. A dry run also works without a cluster: it then prints a warning
    /// and returns nil.
    private func connect(
        _ options: GlobalOptions, _ limits: inout ImportLimits, _ progress: ProgressLines,
        _ console: inout some Console
    ) throws(ControlFailure) -> ImportCluster? {
        let purpose: ImportCluster.Purpose = arguments.has("--dry-run") ? .dryRun : .upload
        do throws(ControlFailure) {
            try limits.ask(options)
            let cluster = try ImportCluster(options, for: purpose, progress)
            // The server key is otherwise created at its first use. A dry run creates it here,
            // where a failure is caught, so that it can go on without the cluster.
            if purpose == .dryRun { try cluster.createKey() }
            return cluster
        } catch {
            guard purpose == .dryRun else { throw error }
            console.writeError(
                "the cluster was not reached, so its limits may differ from those checked here,"
                    + " and everything counts as new: \(error.message)")
            return nil
        }
    }

    /// Some exports, such as Discord's, list each thread as a separate chat. This moves such
    /// threads into their channels, except those that an earlier import has stored as chats.
    private func joinThreads(of history: OldHistory, _ cluster: ImportCluster?)
        throws(ControlFailure)
    {
        var kept: Set<String> = []
        for thread in history.chats where thread.parent != nil {
            if try cluster?.chat(thread.external) != nil { kept.insert(thread.external) }
        }
        do throws(ExportFailure) {
            try history.joinThreads(except: kept)
        } catch { throw ControlFailure(error) }
    }

    private func choice<Choice: CaseIterable & RawRepresentable<String>>(
        _ option: String
    ) throws(ControlFailure) -> Choice? {
        guard let text = arguments.options[option] else { return nil }
        guard let choice = Choice(rawValue: text) else {
            let all = Choice.allCases.map(\.rawValue).joined(separator: ", ")
            throw .usage("\(option) \(text): it must be one of \(all)")
        }
        return choice
    }

    private func read(_ progress: ProgressLines) throws(ControlFailure) -> OldHistory {
        let path = arguments.operands[0]
        guard path == "-" || access(path, R_OK) == 0 else {
            throw .usage("\(SystemCallFailure("open", code: errno, subject: path))")
        }
        var reading = reading
        reading.progress = { progress.show("read \($0.groupedDigits) messages") }
        do throws(ExportFailure) {
            let files = try ExportFiles(path, encoding: arguments.options["--encoding"])
            return try OldHistory(files, reading)
        } catch { throw ControlFailure(error) }
    }

    private func writeLines(
        of history: OldHistory, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        do throws(ExportFailure) {
            let tally = try history.writeLines { console.write($0.line) }
            for remark in tally.remarks { console.writeError(remark) }
            return .good
        } catch { throw ControlFailure(error) }
    }
}

extension ControlFailure {
    init(_ failure: ExportFailure) { self = .bad(Table.printable(failure.description)) }
}
