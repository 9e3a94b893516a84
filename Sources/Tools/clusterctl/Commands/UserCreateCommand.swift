import AdminWire
import Base
import ChatExports
import ChatTypes
import Configuration

/// `clusterctl user create`
struct UserCreateCommand: Command {
    static let description = CommandDescription(
        path: ["user", "create"], summary: "Creates an account, and a link that sets its password.",
        operands: [.init("NAME", help: "1 to 64 of a-z, 0-9, \"_\", \".\" and \"-\"")],
        options: [
            .init("--display-name", "TEXT", help: "what other users see (default: NAME)"),
            .init("--email", "ADDRESS", help: "where reset codes and notices go"),
        ],
        details: """
            Nobody can log in until the link is used. It works once, within \(NewAccounts.linkDays) days. An account that
            exists stays as it is, and gets no link, since it may be somebody else's.
            JSON: {user, name, created, link, code, expires}; the last three only if created.
            """)

    private var account: AccountFile.Account

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        account = AccountFile.Account(named: arguments.operands[0])
        account.displayName = arguments.options["--display-name"]
        account.email = arguments.options["--email"]
        if let email = account.email, EmailAddress(email) == nil {
            throw .usage("--email: \(EmailAddress.rule)")
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        var accounts = NewAccounts(try options.endpoints())
        let user: UserID
        var link: ResetLink?
        switch try accounts.create(account) {
        case .success(let created):
            user = created
            do throws(ControlFailure) {
                link = try accounts.resetLink(for: created)
            } catch { throw error.prefixed("created \(created), but run \"\(linkCommand)\"") }
        case .failure(.refused(_, let error)) where error.code == "name_taken":
            user = try accounts.ask(AdminRoutes.user(.name(account.name))).user
        case .failure(let failure): throw failure.asControlFailure()
        }
        console.write(options.printsJSON ? json(user, link) : text(user, link))
        return .good
    }

    private var linkCommand: String { "clusterctl user reset-password \(account.name) --link" }

    private func text(_ user: UserID, _ link: ResetLink?) -> String {
        guard let link = link?.link else {
            return """
                \(account.name) exists already as \(user), and stays as it is.
                For a new link: \(linkCommand)

                """
        }
        let created = """
            Created \(account.name) as \(user). This link sets the password, once and within \
            \(NewAccounts.linkDays) days:
              \(link)

            """
        guard let tunnel = Tunnel(to: link) else { return created }
        return created + """
            Without TLS, open it through a tunnel from your own machine:
              \(tunnel.command)
              \(tunnel.link)

            """
    }

    private func json(_ user: UserID, _ link: ResetLink?) -> String {
        var json = JSONWriter()
        json.beginObject()
        json.member("user", user.digits)
        json.member("created", link != nil)
        if let link { link.writeMembers(into: &json) } else { json.member("name", account.name) }
        json.endObject()
        return json.take().line
    }
}
