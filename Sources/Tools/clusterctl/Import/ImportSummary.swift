import AdminWire
import Base
import ChatExports

/// What `clusterctl import` prints at its end.
struct ImportSummary {
    /// A link (`address`) at which an imported person sets a first password.
    typealias Link = (account: UserStatus, email: String?, address: String)

    private static let peopleColumns: [Table.Column] = [
        .init("PERSON", means: "the name in the export"),
        .init("EXTERNAL ID", means: "the id by which a later import finds the person"),
        .init("ACCOUNT", means: "new, or exists"),
    ]
    private static let linkColumns: [Table.Column] = [
        .init("NAME", means: "the name with which the person logs in"),
        peopleColumns[0],
        .init("E-MAIL", means: "where to send the link"),
        .init("LINK", means: "sets the account's first password"),
    ]

    /// For the help, with the tables of a dry run and of a real one.
    static var columns: [Table.Column] {
        peopleColumns + linkColumns + ChatReport.columns
            + [false, true].flatMap { tallyColumns(of: "SERVICE", isDryRun: $0) }
    }

    private static func tallyColumns(of service: String, isDryRun: Bool) -> [Table.Column] {
        [
            .init(service, means: "the kind of item; the heading is a name such as WHATSAPP"),
            .init("READ", .right, means: "items in the export"),
            isDryRun
                ? .init("TO STORE", .right, means: "those that a real run would store")
                : .init("STORED", .right, means: "those that this run has stored"),
            .init("WERE THERE", .right, means: "those that the cluster had already"),
            .init("LEFT OUT", .right, means: "those that are not imported; the reasons follow"),
        ]
    }

    let history: OldHistory
    let isDryRun: Bool
    /// Whether the cluster was reached. If not, everything counts as new.
    let knowsCluster: Bool
    /// How many items of each kind were read, stored, present already or left out, and the remarks
    /// (notes) on items that the import has changed.
    let tally: Tally
    /// The people who get new accounts, by their ids in the export.
    let newPeople: Set<String>
    let chats: [ChatReport]
    let links: [Link]

    private var service: ExportService { history.service }

    var text: String {
        var table = Table(
            columns: Self.tallyColumns(of: service.rawValue.uppercased(), isDryRun: isDryRun))
        for item in Tally.Item.allCases where tally[item].read > 0 {
            let row = tally[item]
            table.append([
                "\(item)", row.read.groupedDigits, row.stored.groupedDigits,
                knowsCluster ? row.present.groupedDigits : Table.nothing,
                row.leftOutCount.groupedDigits,
            ])
        }
        let end =
            "\(count(.people)) users, \(count(.chats)) chats and \(entriesCount) entries are "
            + (isDryRun ? "valid" : "imported")
        let remarks = tally.remarks + chats.compactMap(\.remark) + [end]
        let tables = [isDryRun ? peopleText : linksText, chatsText, table.text]
        return tables.joined() + remarks.joined(separator: "\n") + "\n"
    }

    var json: String {
        func number(_ count: Int) -> JSONValue { .integer(Int64(count)) }
        var counts = JSONObject()
        for item in Tally.Item.allCases {
            let row = tally[item]
            let numbers: JSONValue = [
                "read": number(row.read), "stored": number(row.stored),
                "present": number(row.present), "left_out": number(row.leftOutCount),
            ]
            counts.set("\(item)", to: numbers)
        }
        let leftOut = tally.reasons.map { item, reason, count -> JSONValue in
            ["what": .text("\(item)"), "reason": .text(reason), "count": number(count)]
        }
        let notes = tally.notes.sorted(by: <).map { note -> JSONValue in
            ["note": .text(note.key), "count": number(note.value)]
        }
        let links = links.map { account, email, address -> JSONValue in
            [
                "user": .text(account.user.digits), "name": .text(account.name),
                "email": email.map(JSONValue.text) ?? .null, "link": .text(address),
            ]
        }
        let people = history.people.map(\.external).map { external -> JSONValue in
            [
                "name": .text(history.name(ofPerson: external)), "external": .text(external),
                "new": .bool(newPeople.contains(external)),
            ]
        }
        let all: JSONValue = [
            "users": number(count(.people)), "chats": number(count(.chats)),
            "entries": number(entriesCount), "service": .text(service.rawValue),
            "counts": .object(counts), "left_out": .array(leftOut), "notes": .array(notes),
            "links": .array(links), "people_list": .array(people),
            "chat_list": .array(chats.map(\.json)),
        ]
        return all.encoded().line
    }

    private func count(_ item: Tally.Item) -> Int { tally[item].stored + tally[item].present }

    private var entriesCount: Int { count(.messages) + count(.reactions) + count(.pins) }

    private var peopleText: String {
        var table = Table(columns: Self.peopleColumns)
        for external in history.people.map(\.external) {
            let state = newPeople.contains(external) ? "new" : "exists"
            table.append([history.name(ofPerson: external), external, state])
        }
        return table.text + "\n"
    }

    private var chatsText: String {
        guard !chats.isEmpty else { return "" }
        var table = Table(columns: ChatReport.columns)
        for chat in chats { table.append(chat.row) }
        return table.text + "\n"
    }

    private var linksText: String {
        guard !links.isEmpty else { return "" }
        var table = Table(columns: Self.linkColumns)
        for (account, email, address) in links {
            table.append([account.name, account.displayName, email ?? Table.nothing, address])
        }
        return "These people are not logged in yet. Each link sets a password, within"
            + " \(NewAccounts.linkDays) days:\n\(table.text)\n"
    }
}

extension Tally {
    /// A line for each reason to leave something out, and for each note.
    var remarks: [String] {
        let lines =
            reasons.map { "left out: \($2.groupedDigits) \($0): \($1)" }
            + notes.sorted(by: <).map { "note: \($1.groupedDigits) \($0)" }
        return lines.map { Table.printable($0) }
    }

    fileprivate var reasons: [(Item, String, Int)] {
        Item.allCases.flatMap { item in self[item].leftOut.sorted(by: <).map { (item, $0, $1) } }
    }
}
