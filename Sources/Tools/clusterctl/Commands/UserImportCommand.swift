import Base
import ChatExports
import ChatTypes

/// `clusterctl user import`
struct UserImportCommand: Command {
    static let description = CommandDescription(
        path: ["user", "import"], summary: "Creates accounts from existing password hashes.",
        operands: [.init("FILE", help: "a line for each account; - for standard input")],
        options: [ImportCommand.encodingOption],
        details: """
            The file is CSV with a heading: name, display name, email, hash and external, in any
            order. Or each line is JSON: {"name": "anna", "display_name": "Anna", "hash": "$y$..."},
            or has these fields, separated by tabs or colons. A name alone is enough: an account
            without a hash gets a link to set a password. Empty lines and lines that start with #
            are ignored.

            Prints a result for each line, continues after lines that fail, and exits with 1 if any
            failed. If no node can import accounts, stops and prints the line's number.
            """)

    private let file: String
    private let encoding: String?

    init(_ arguments: CommandArguments) {
        (file, encoding) = (arguments.operands[0], arguments.options["--encoding"])
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let rows = try readRows(&console)
        var accounts = NewAccounts(try options.endpoints())
        var (imported, failed) = (0, 0)
        for (line, row) in rows {
            var report = ImportReport(line: line)
            switch row {
            case .failure(let failure): report.problem = failure.description
            case .success(var account):
                if EmailAddress.hasControlCharacter(account.email ?? "") {
                    account.email = nil
                    console.writeError(
                        "line \(line): the e-mail address has a control character, and is left out")
                }
                report.name = account.name
                do throws(ControlFailure) {
                    try create(account, in: &accounts, &report)
                } catch {
                    throw error.prefixed(
                        "stopped at line \(line) (\(account.name)); import the rest later"
                    )
                }
            }
            if report.user == nil { failed += 1 } else { imported += 1 }
            console.write(options.printsJSON ? report.json : report.text)
        }
        if !options.printsJSON { console.write("\(imported) imported, \(failed) failed\n") }
        return failed == 0 ? .good : .bad
    }

    private func create(
        _ account: AccountFile.Account, in accounts: inout NewAccounts, _ report: inout ImportReport
    ) throws(ControlFailure) {
        switch try accounts.create(account) {
        case .failure(let failure): report.problem = "\(failure)"
        case .success(let user):
            report.user = user
            if account.hash == nil { report.link = try accounts.link(for: user) }
        }
    }

    private func readRows(_ console: inout some Console) throws(ControlFailure) -> [AccountFile.Row]
    {
        do throws(ExportFailure) {
            var list = try AccountFile(try ExportFiles(file, encoding: encoding))
            var rows: [AccountFile.Row] = []
            while let row = try list.next() { rows.append(row) }
            if !list.otherColumns.isEmpty {
                let names = list.otherColumns.joined(separator: ", ")
                console.writeError("these columns are not imported: \(names)")
            }
            return rows
        } catch { throw .usage(error.description) }
    }
}

/// The result for one line of an accounts file.
struct ImportReport: Hashable {
    /// Counted from 1.
    let line: Int
    /// Nil if the line could not be decoded.
    var name: String?
    /// Nil if the import failed.
    var user: UserID?
    var problem: String?
    /// The link at which the user sets a password, for an account that came without a hash.
    var link: String?

    var text: String {
        let account = name.map { " \($0)" } ?? ""
        let result =
            user.map { "imported as \($0)" } ?? "failed: \(problem ?? "unknown reason")"
        let end = link.map { ", sets a password at \($0)" } ?? ""
        return Table.printable("line \(line):\(account) \(result)\(end)") + "\n"
    }

    var json: String {
        var json = JSONWriter()
        json.beginObject()
        json.member("line", Int64(line))
        json.member("name", ifAny: name)
        json.member("user", ifAny: user?.digits)
        json.member("problem", ifAny: problem)
        json.member("link", ifAny: link)
        json.endObject()
        return json.take().line
    }
}
