import Base

/// Reads a list of accounts: CSV with a heading, JSON lines, or lines of three fields.
public struct AccountFile {
    public struct Account: Hashable, Sendable {
        public var name: String
        public var displayName: String?
        public var email: String?
        public var external: String?
        public var hash: String?
    }

    /// A failure never quotes its line, which may contain a password.
    public typealias Row = (line: Int, account: Result<Account, ExportFailure>)

    private static let fileBytesMaximum = 256 << 20
    /// Spreadsheets may have a title above the heading.
    private static let titleLinesMaximum = 10

    private var text: TextStream
    private var table: AccountTable?

    /// The headings of the columns that are not imported.
    public var otherColumns: [String] { table?.otherColumns ?? [] }

    /// Checks the encoding of the whole file, and looks for a heading.
    public init(_ files: ExportFiles) throws(ExportFailure) {
        guard files.isOneFile, let path = files.paths.first else {
            throw ExportFailure("\(files.name) is no text file: save the list as CSV")
        }
        text = try files.text(of: path)
        var (all, headingLine, mayHaveHeading) = (try files.text(of: path), 0, true)
        var bytesCount = 0
        while let line = try all.nextText() {
            bytesCount += line.utf8.count + 1
            guard bytesCount <= Self.fileBytesMaximum else {
                throw ExportFailure("\(files.name) is larger than 256 MiB: split it")
            }
            guard mayHaveHeading, all.origin.line <= Self.titleLinesMaximum else { continue }
            if line.trimmed.hasPrefix("{") || line.has("$") {
                mayHaveHeading = false
            } else if let found = try AccountTable(heading: line, at: all.origin) {
                (table, headingLine, mayHaveHeading) = (found, all.origin.line, false)
            }
        }
        for _ in 0..<headingLine { _ = try text.nextLine() }
    }

    public mutating func next() throws(ExportFailure) -> Row? {
        while let line = try text.nextText() {
            guard let first = line.trimmed.first, first != "#" else { continue }
            let number = text.origin.line
            let cells = try table?.cells(of: line, continuingIn: &text)
            if let cells, table?.isBlank(cells) == true { continue }
            do throws(ExportFailure) {
                var account =
                    if let table, let cells {
                        try table.account(in: cells)
                    } else if first == "{" {
                        try Self.account(inJSON: line)
                    } else { try Self.account(inFields: line) }
                guard !account.name.isEmpty else { throw ExportFailure("the name is empty") }
                if let hash = account.hash { account.hash = try OldHash.accepted(hash) }
                return (number, .success(account))
            } catch { return (number, .failure(error)) }
        }
        return nil
    }

    private static func account(inJSON line: String) throws(ExportFailure) -> Account {
        let value: JSONValue
        do throws(JSONFailure) {
            value = try JSONValue.parse(Bytes(line))
        } catch { throw ExportFailure("not valid JSON") }
        guard value["hash"] != nil || value["password"] == nil else {
            throw ExportFailure("expected \"hash\", not \"password\"")
        }
        return Account(
            name: value.words("name") ?? "", displayName: value["display_name"]?.string,
            email: value.words("email"), external: value.words("external"),
            hash: value.words("hash"))
    }

    /// Name, display name and hash, separated by tabs or, as in `passwd(5)`, by colons.
    private static func account(inFields line: String) throws(ExportFailure) -> Account {
        let separator: Character = line.contains("\t") ? "\t" : ":"
        guard line.count(where: { $0 == "\t" }) <= 2 else {
            throw ExportFailure("more than three fields: add a heading that names the columns")
        }
        guard let first = line.firstIndex(of: separator),
            let last = line.lastIndex(of: separator), first < last
        else {
            throw ExportFailure(
                line.contains { ",;".contains($0) }
                    ? "CSV needs a heading with the column name, and email, hash or display name"
                    : "expected three fields separated by tabs: name, display name, hash")
        }
        return Account(
            name: String(line[..<first]),
            displayName: String(line[first..<last].dropFirst()).nonEmpty,
            hash: String(line[last...].dropFirst()).trimmed)
    }
}
