import AdminWire
import Base

/// `clusterctl user list`
struct UserListCommand: Command {
    static let description = CommandDescription(
        path: ["user", "list"], summary: "Lists accounts, the highest number first.",
        options: PageQuery.options + [.init("--all", help: "go on to the last page")],
        columns: columns,
        details: """
            With --all it prints each page as it arrives. Accounts that are created meanwhile may
            be missing. A deleted account shows only its number.
            JSON: {accounts: [{user, name, display_name, state, bot, devices_count, chats}], next};
            next is the --before of the next page. With --all, each page is a line.
            """)

    private static let columns: [Table.Column] = [
        .init("USER", means: "the account's id"),
        .init("NAME", means: "the name with which it logs in"),
        .init("KIND", means: "person or bot"),
        .init("STATE", means: "active, disabled or deleted"),
        .init("DEVICES", .right, means: "how many devices it has"),
        .init("CHATS", .right, means: "in how many chats it is a member"),
        .init("DISPLAY NAME", means: "the name that other users see"),
    ]

    private var firstPage: PageQuery
    private let listsAll: Bool

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        firstPage = try PageQuery(arguments)
        listsAll = arguments.has("--all")
        if listsAll, !arguments.has("--limit") { firstPage.limit = PageQuery.limitRange.upperBound }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        var page = firstPage
        while !console.hasFailed {
            let list = try endpoints.askAny(AdminRoutes.accounts(.page(page)))
                .mapError { $0.asControlFailure() }.get()
            console.write(options.printsJSON ? list.encoded().line : table(list, of: page).text)
            guard let next = list.next else { break }
            guard listsAll else {
                if !options.printsJSON {
                    console.writeError("there are more: add --before \(next.digits), or --all")
                }
                break
            }
            page.before = next.rawValue
        }
        return .good
    }

    private func table(_ list: AccountList, of page: PageQuery) -> Table {
        var table = Table(columns: Self.columns, showsHeader: page.before == firstPage.before)
        for account in list.accounts {
            let kind = account.state == .deleted ? "" : account.isBot ? "bot" : "person"
            let cells = [
                "\(account.user)", account.name, kind, account.state.rawValue,
                String(account.devicesCount), String(account.chatsCount), account.displayName,
            ]
            table.append(cells.map { $0.isEmpty ? Table.nothing : $0 })
        }
        return table
    }
}
