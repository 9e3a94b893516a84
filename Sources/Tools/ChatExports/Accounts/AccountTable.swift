/// The columns of a list of accounts in CSV (RFC 4180), with any of the usual separators.
struct AccountTable {
    /// `display`, `first` and `last` are the display name, the first name and the last name.
    /// `external` is the account's id in the system that it comes from.
    private enum Column { case login, name, display, first, last, email, hash, external }

    /// The column for each known heading, in lower case and without spaces or punctuation.
    private static let headings: [String: Column] = [
        "username": .login, "login": .login, "loginname": .login, "user": .login, "name": .name,
        "displayname": .display, "fullname": .display, "realname": .display, "firstname": .first,
        "lastname": .last, "email": .email, "mail": .email, "emailaddress": .email, "hash": .hash,
        "passwordhash": .hash, "password": .hash, "external": .external, "externalid": .external,
        "oldid": .external,
    ]
    /// Words that begin a spreadsheet's row of totals, which is no account.
    private static let totals: Set<String> = [
        "total", "totals", "subtotal", "sum", "count", "summe", "gesamt", "totale", "totaal",
    ]
    private static let separators = ",;\t|"
    /// The most lines over which the quoted cells of one row may extend.
    private static let rowLinesMaximum = 100

    private var separator: Unicode.Scalar = ","
    private var heading: [String] = []
    /// The index of each known column.
    private var places: [Column: Int] = [:]

    /// The headings of the columns that are not imported.
    var otherColumns: [String] { heading.filter { !$0.isEmpty && Self.column($0) == nil } }

    var hasOnlyNames: Bool { places.count == 1 }

    /// Parses a heading. Returns nil unless the line has a column for names, and has either another
    /// known column or no other column at all.
    init?(heading line: String, at origin: Origin) throws(ExportFailure) {
        guard !line.trimmed.hasPrefix("# ") else { return nil }
        for candidate in Self.separators.unicodeScalars {
            (separator, places) = (candidate, [:])
            heading = line.cells(separatedBy: separator) ?? []
            for (place, title) in heading.enumerated() {
                guard let column = Self.column(title),
                    let other = places.updateValue(place, forKey: column)
                else { continue }
                throw origin.failure(
                    "the columns \"\(heading[other])\" and \"\(title)\" mean the same: remove one")
            }
            guard places[.login] ?? places[.name] != nil else { continue }
            let titles = heading.filter { !$0.isEmpty }
            let isAlone = titles.count == 1 && !titles[0].contains(where: Self.separators.contains)
            if places.count > 1 || isAlone { return }
        }
        return nil
    }

    /// Splits a row into cells. A cell in quotes may continue in the next lines.
    func cells(
        of line: String, continuingIn text: inout TextStream
    ) throws(ExportFailure) -> [String] {
        var row = line
        let origin = text.origin
        for _ in 0..<Self.rowLinesMaximum {
            if let cells = row.cells(separatedBy: separator) { return cells }
            guard let next = try text.nextText() else { break }
            row += " " + next
        }
        throw origin.failure("a quote is opened here and never closed")
    }

    /// Whether the row is empty, or repeats the heading.
    func isBlank(_ cells: [String]) -> Bool { cells.allSatisfy(\.isEmpty) || cells == heading }

    func account(in cells: [String]) throws(ExportFailure) -> AccountFile.Account {
        guard cells.dropFirst(heading.count).allSatisfy(\.isEmpty) else {
            throw ExportFailure("more cells than headings: put quotes around a text with a comma")
        }
        func cell(_ column: Column) -> String? {
            places[column].flatMap { cells.dropFirst($0).first?.nonEmpty }
        }
        // If there is also a column for the log-in name, the column "name" is the display name.
        let hasLogin = places[.login] != nil
        let name = cell(hasLogin ? .login : .name) ?? ""
        guard places.keys.count(where: { cell($0) != nil }) > 1 || Self.canStandAlone(name) else {
            throw ExportFailure(
                "this row has one value alone, so it may be a note or a total. If it is an account,"
                    + " give a name of a to z, digits, _, . and -, and a display name")
        }
        let whole = String(parts: [cell(.first), cell(.last)], separator: " ").nonEmpty
        return AccountFile.Account(
            name: name,
            displayName: cell(.display) ?? (hasLogin ? cell(.name) : nil) ?? whole,
            email: cell(.email), external: cell(.external), hash: cell(.hash))
    }

    /// Whether a row with nothing but this text is an account.
    static func canStandAlone(_ name: String) -> Bool {
        Person.isName(name) && name.contains(where: \.isLetter)
            && !totals.contains(name.lowercased())
    }

    private static func column(_ title: String) -> Column? {
        headings[title.lowercased().filter { $0.isLetter || $0.isNumber }]
    }
}
