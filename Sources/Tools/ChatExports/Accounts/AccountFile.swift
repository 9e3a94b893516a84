import Base

/// Reads a list of accounts to import. It is CSV with a heading, or each line is one of these: a
/// JSON object, three fields (name, display name, password hash), or only a name.
public struct AccountFile {
    public struct Account: Hashable, Sendable {
        public var name: String
        public var displayName: String?
        public var email: String?
        /// The account's id in the system that it comes from.
        public var external: String?
        /// The password hash.
        public var hash: String?
    }

    /// A line's number, and its account or its error. An error never quotes the line, which may
    /// contain a password.
    public typealias Row = (line: Int, account: Result<Account, ExportFailure>)

    private static let fileBytesMaximum = 256 << 20
    /// Spreadsheets may have a title above the heading.
    private static let titleLinesMaximum = 10

    private var text: TextStream
    /// The columns; nil unless the file is CSV with a heading.
    private var table: AccountTable?

    /// The headings of the columns that are not imported.
    public var otherColumns: [String] { table?.otherColumns ?? [] }

    /// Checks the encoding of the whole file, and looks for a heading.
    public init(_ files: ExportFiles) throws(ExportFailure) {
        guard files.isOneFile, let path = files.paths.first else {
            throw ExportFailure("\(files.name) is no text file: save the list as CSV")
        }
        guard try !Self.isJSONArray(files.text(of: path)) else {
            throw ExportFailure(
                "\(files.name) is a JSON array: put each account on a line of its own, without"
                    + " the brackets and the commas between them, as jq -cr '.[]' does")
        }
        text = try files.text(of: path)
        var (all, headingLine, mayHaveHeading) = (try files.text(of: path), 0, true)
        var (bytesCount, hasAccounts) = (0, false)
        while let line = try all.nextText() {
            bytesCount += line.utf8.count + 1
            guard bytesCount <= Self.fileBytesMaximum else {
                throw ExportFailure("\(files.name) is larger than 256 MiB: split it")
            }
            guard mayHaveHeading, all.origin.line <= Self.titleLinesMaximum else { continue }
            // JSON or a password hash shows that the accounts have begun without a heading.
            if line.trimmed.hasPrefix("{") || line.has("$") {
                (table, headingLine, mayHaveHeading) = (nil, 0, false)
            } else if let found = try AccountTable(heading: line, at: all.origin) {
                // A single word such as "user" may be an account, or a title above the heading.
                if found.hasOnlyNames, table != nil || hasAccounts { continue }
                (table, headingLine, mayHaveHeading) = (found, all.origin.line, found.hasOnlyNames)
            } else if Self.isLoneName(line.prefix { !"\t:".contains($0) }) {
                hasAccounts = true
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

    /// Whether the file is a JSON array. A title such as `[Staff]` does not count.
    private static func isJSONArray(_ text: TextStream) throws(ExportFailure) -> Bool {
        var json = JSONStream(text)
        guard try json.peek() == "[" else { return false }
        try json.enter("[")
        let first = try json.peek()
        return first == "{" || first == "\"" || first == "]"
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
        let fields = fields(of: line)
        guard fields.dropFirst(3).allSatisfy(\.isEmpty) else {
            throw ExportFailure("more than three fields: add a heading that names the columns")
        }
        let isAlone = fields.dropFirst().allSatisfy(\.isEmpty)
        if isAlone, isLoneName(fields[0][...]) { return Account(name: fields[0]) }
        guard fields.count >= 3, !isAlone else {
            throw ExportFailure(
                line.contains { ",;".contains($0) } && !line.contains("\t")
                    ? "CSV needs a heading with the column name, and email, hash or display name"
                    : "expected three fields separated by tabs: name, display name, hash")
        }
        return Account(name: fields[0], displayName: fields[1].nonEmpty, hash: fields[2].nonEmpty)
    }

    private static func fields(of line: String) -> [String] {
        guard !line.contains("\t"), let first = line.firstIndex(of: ":"),
            let last = line.lastIndex(of: ":"), first < last
        else {
            return line.cells(separatedBy: "\t")
                ?? line.split(separator: "\t", omittingEmptySubsequences: false)
                .map { String($0).trimmed }
        }
        // The display name may have colons.
        return [line[..<first], line[first..<last].dropFirst(), line[last...].dropFirst()]
            .map { String($0).cells(separatedBy: "\t")?.first ?? String($0).trimmed }
    }

    /// Whether a line with only this text is an account's name. Without a heading, a word with a
    /// capital letter is more likely a title.
    private static func isLoneName(_ text: Substring) -> Bool {
        AccountTable.canStandAlone(String(text)) && text == text.lowercased()
    }
}

extension AccountFile.Account {
    public init(named name: String) { self.init(name: name) }
}
