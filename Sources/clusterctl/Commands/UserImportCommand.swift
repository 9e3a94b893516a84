import AdminWire
import Base
import SystemIO

/// `clusterctl user import`
struct UserImportCommand: Command {
    static let description = CommandDescription(
        path: ["user", "import"], summary: "Creates accounts from existing password hashes.",
        operands: [.init("FILE", help: "a line for each account")],
        details: """
            A line holds name, display name and crypt(3) hash, separated by tabs or colons, or is
            JSON: {"name": "anna", "display_name": "Anna", "hash": "$y$j9T$..."}. Empty lines and
            lines that start with # are ignored.

            Prints a result for each line, continues after lines that fail, and exits with 1 if any
            failed. If no node can import accounts, stops and prints the line.
            """)

    private static let fileBytesMaximum = 256 << 20

    private let file: String

    init(_ arguments: CommandArguments) { file = arguments.operands[0] }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let text = try readFile()
        let endpoints = try options.endpoints()
        var (imported, failed) = (0, 0)
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
        for (index, line) in lines.enumerated() {
            switch ImportLine(line) {
            case .nothing: continue
            case .wrong(let problem):
                failed += 1
                write(ImportReport(line: index + 1, name: nil, problem: problem), options, &console)
            case .account(let account):
                let report = try importAccount(account, line: index + 1, endpoints)
                if report.user == nil { failed += 1 } else { imported += 1 }
                write(report, options, &console)
            }
        }
        if !options.printsJSON { console.write("\(imported) imported, \(failed) failed\n") }
        return failed == 0 ? .good : .bad
    }

    private func importAccount(
        _ account: UserImport, line: Int, _ endpoints: AdminEndpoints
    ) throws(ControlFailure) -> ImportReport {
        switch try endpoints.askAny(AdminRoutes.importUser(account)) {
        case .success(let answer):
            return ImportReport(line: line, name: account.name, user: answer.user)
        case .failure(let failure) where failure.isUnreachable || failure.canTryAnotherNode:
            throw failure.asControlFailure(
                "stopped at line \(line) (\(account.name)); import the rest of the file later: ")
        case .failure(let failure):
            return ImportReport(line: line, name: account.name, problem: "\(failure)")
        }
    }

    private func write(
        _ report: ImportReport, _ options: GlobalOptions, _ console: inout some Console
    ) {
        console.write(options.printsJSON ? report.json : report.text)
    }

    private func readFile() throws(ControlFailure) -> String {
        var bytes: Bytes?
        do throws(SystemCallFailure) {
            let opened = try OpenFile(file, .read)
            if try opened.byteCount <= Self.fileBytesMaximum { bytes = try opened.readAll() }
        } catch {
            throw .usage("\(error)")
        }
        guard let bytes else { throw .usage("\(file) is larger than 256 MiB: split it") }
        // Editors on Windows begin a file with a byte-order mark.
        let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
        let start = bytes.withUnsafeBytes { $0.starts(with: mark) } ? mark.count : 0
        guard let text = bytes.slice(start..<bytes.count).text else {
            throw .usage("\(file) is not UTF-8")
        }
        return text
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

    var text: String {
        let account = name.map { " \($0)" } ?? ""
        let result =
            user.map { "imported as \($0)" } ?? "failed: \(problem ?? "unknown reason")"
        return "line \(line):\(account) \(result)\n"
    }

    var json: String {
        var json = JSONWriter()
        json.beginObject()
        json.member("line", Int64(line))
        json.member("name", ifAny: name)
        json.member("user", ifAny: user?.digits)
        json.member("problem", ifAny: problem)
        json.endObject()
        return json.take().line
    }
}
