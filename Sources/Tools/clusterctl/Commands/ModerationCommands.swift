import AdminWire
import Base
import ChatTypes

/// `clusterctl reports`
struct ReportsCommand: Command {
    static let description = CommandDescription(
        path: ["reports"], summary: "Lists what users have reported, the newest first.",
        options: PageQuery.options,
        isWatchable: true,
        columns: columns,
        details: """
            The table shows the beginning of texts. If reports are long, a page has fewer of them.
            JSON: {reports: [{report, time, from, user, reason, text, entry, closed}]}; entry is the
            copy of a reported message, and closed is when an operator closed the report.
            """)

    private static let columns: [Table.Column] = [
        .init("NUMBER", means: "the report's number, for \"clusterctl reports close\""),
        .time,
        .init("STATE", means: "open, or closed by an operator"),
        .init("FROM", means: "the user who reported"),
        .init("USER", means: "the user who is reported"),
        .init("REASON", means: "the reason that was given"),
        .init("TEXT", means: "the comment that came with it"),
        .init("ENTRY", means: "the reported message, as chat:seq"),
        .init("MESSAGE", means: "the text of that message"),
    ]

    /// A longer text is cut in the table. The unit is Unicode scalars.
    private static let shownScalarsMaximum = 40

    private let page: PageQuery

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        page = try PageQuery(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let list = try UserOperand.ask(AdminRoutes.reports(page), options)
        console.write(options.printsJSON ? list.encoded().line : Self.table(list).text)
        return .good
    }

    private static func table(_ list: ReportList) -> Table {
        var table = Table(columns: Self.columns)
        for report in list.reports {
            let place = report.entry.map { entry in
                "c\(entry["chat"]?.string ?? ""):\(entry["seq"]?.integer ?? 0)"
            }
            table.append([
                report.report.digits, report.time.iso8601, report.closed == nil ? "open" : "closed",
                "\(report.from)", "\(report.user)",
                short(report.reason), short(report.text), place ?? Table.nothing,
                short(report.entry?["text"]?.string ?? ""),
            ])
            for text in report.entry?["earlier_texts"]?.array ?? [] {
                let blanks = [String](repeating: "", count: columns.count - 2)
                table.append(blanks + ["before an edit", short(text.string ?? "")])
            }
        }
        return table
    }

    private static func short(_ text: String) -> String {
        guard text.unicodeScalars.count > shownScalarsMaximum else {
            return text.isEmpty ? Table.nothing : text
        }
        return (Bytes(text).prefix(unicodeScalars: shownScalarsMaximum).text ?? "") + "..."
    }
}

/// `clusterctl reports close`
struct ReportsCloseCommand: Command {
    static let description = CommandDescription(
        path: ["reports", "close"], summary: "Marks a report as dealt with.",
        operands: [.init("ID", help: "the report's number")],
        details: """
            The report stays in the list, and no user is told. The command may be repeated. It
            exits with 1 if the cluster has no such report. JSON: {report, was_open}.
            """)

    private let report: ReportID

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        report = try CommandArguments.id(arguments.operands[0], "a report's number")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let result = try UserOperand.ask(AdminRoutes.closeReport(report), options)
        let text = "report \(report.digits) \(result.wasOpen ? "is now" : "was already") closed\n"
        console.write(options.printsJSON ? result.encoded().line : text)
        return .good
    }
}

/// `clusterctl audit`
struct AuditCommand: Command {
    static let description = CommandDescription(
        path: ["audit"], summary: "Lists what operators, keys and moderators did, newest first.",
        options: [.init("--actor", "KIND", help: "only operator, key or moderator")]
            + PageQuery.options,
        isWatchable: true,
        columns: columns,
        details: """
            The cluster keeps the last 10,000 entries of each kind of actor.
            JSON: {entries: [{number, time, actor, key, user, action, result}]}.
            """)

    private static let columns: [Table.Column] = [
        .init("NUMBER", means: "the entry's number, for --before"),
        .time,
        .init("ACTOR", means: "an operator, a server key or a moderator"),
        .init("AS", means: "the account as which it acted"),
        .init("ACTION", means: "the call or command"),
        .init("RESULT", means: "what came of it"),
    ]

    private let page: PageQuery
    private let actor: AuditActor?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        page = try PageQuery(arguments)
        let name = arguments.options["--actor"]
        actor = name.flatMap { AuditActor(jsonName: $0) }
        if let name, actor == nil {
            throw .usage("--actor \(name): it must be one of \(AuditActor.jsonNames)")
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let list = try UserOperand.ask(AdminRoutes.audit(AuditQuery(page, of: actor)), options)
        var table = Table(columns: Self.columns)
        for entry in list.entries {
            table.append([
                String(entry.number), entry.time.iso8601,
                entry.key.map { "key \($0)" } ?? entry.actor.jsonName,
                entry.user?.description ?? Table.nothing, entry.action, entry.result,
            ])
        }
        console.write(options.printsJSON ? list.encoded().line : table.text)
        return .good
    }
}

extension PageQuery {
    static let options: [CommandDescription.Option] = [
        .init("--limit", "COUNT", help: "how many, up to 1000 (default: 50)"),
        .init("--before", "NUMBER", help: "only those with a lower number"),
    ]

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        self.init()
        if let text = arguments.options["--limit"] {
            guard let count = UInt16(text), Self.limitRange.contains(count) else {
                throw .usage("--limit \(text): it must be a number from 1 to 1000")
            }
            limit = count
        }
        if let text = arguments.options["--before"] {
            guard let number = UInt64(text) else {
                throw .usage("--before \(text): it must be a number")
            }
            before = number
        }
    }
}
