import Base
import ChatExports
import Glibc
import SystemIO

/// `clusterctl import`
struct ImportCommand: Command {
    static let encodingOption = CommandDescription.Option(
        "--encoding", "NAME", help: "of text that is not Unicode, such as windows-1252")
    static let description = CommandDescription(
        path: ["import"], summary: "Imports people, chats and files from another messenger.",
        operands: [.init("FILE", help: "a zip file, a folder, a file, or - for standard input")],
        options: [
            .init("--dry-run", help: "check and count, and change nothing"),
            .init("--zone", "ZONE", help: "of an export with local times, such as Europe/Berlin"),
            .init("--dates", "ORDER", help: "dmy, mdy or ymd, where WhatsApp's dates leave doubt"),
            encodingOption,
            .init(
                "--from", "SERVICE", help: "slack, telegram, whatsapp, mattermost, discord, lines"),
            .init("--skip-refused-files", help: "leave out files that exceed the cluster's limits"),
            .init("--lines", help: "print the export as JSON lines, without a cluster"),
        ],
        details: """
            Takes an export of Slack, Telegram, WhatsApp, Mattermost or Discord, or JSON lines. It
            checks all of it first. Nothing is imported twice: run it again to continue, or with a
            newer export. Nobody is notified. It works with a server key of the bot rookery-import,
            which it revokes afterwards. People without a password get links to set one.
            JSON: {users, chats, entries, service, counts, left_out, notes, links}.
            """)

    private let arguments: CommandArguments
    private var reading = ExportOptions(now: SystemClock.now().wall)

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        self.arguments = arguments
        reading.zone = arguments.options["--zone"]
        reading.dates = try choice("--dates")
        reading.service = try choice("--from")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let progress = ImportProgress()
        let history = try read(progress)
        for warning in history.warnings { console.writeError(Table.printable(warning)) }
        guard !arguments.has("--lines") else { return try writeLines(of: history, &console) }
        let isDryRun = arguments.has("--dry-run")
        var limits =
            isDryRun ? ImportLimits(guessing: options, &console) : try ImportLimits(asking: options)
        limits.skipsRefusedFiles = arguments.has("--skip-refused-files")
        for warning in limits.isStrict ? history.leaveOutInvalidAddresses() : [] {
            console.writeError(Table.printable(warning))
        }
        var check = HistoryCheck(history, limits, progress)
        var summary = ImportSummary(history, try check.run(), isDryRun: isDryRun)
        if !isDryRun {
            let upload = try HistoryUpload(history, options, check, progress)
            defer { upload.revokeKey(&console) }
            summary.links = try upload.run(&console)
            summary.tally = upload.tally
        }
        console.write(options.printsJSON ? summary.json : summary.text)
        return .good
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

    private func read(_ progress: ImportProgress) throws(ControlFailure) -> OldHistory {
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
