import AdminWire
import Base
import Configuration

/// `clusterctl page`: prints the address of the web page for operators, which each admin port
/// serves.
struct PageCommand: Command {
    static let description = CommandDescription(
        path: ["page"], summary: "Prints the address of the operator's page.",
        options: [.init("--reports", help: "also show reports, which quote private messages")],
        details: """
            It is that of the first node that answers, with a token that can only read, on any
            node, for 8 hours. The page shows the names of all accounts and the titles of chats.
            Without a certificate, it opens only from the node's machine, as through "ssh -L", and
            from "trustedNetworks". JSON: {url, expires}.
            """)

    private let scope: PageToken.Scope

    init(_ arguments: CommandArguments) { scope = arguments.has("--reports") ? .reports : .usual }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let overview = try endpoints.read(AdminRoutes.overview())
        // `overview.ring.node` is the node that has answered.
        guard let node = endpoints.node(overview.ring.node) else {
            throw .bad("\(overview.ring.node) answered, but the node list has no such node")
        }
        // The nodes check the token's expiry, so it counts from the cluster's time and not from
        // this machine's.
        let token = PageToken(issuedAt: overview.survey.time, scope: scope)
        let scheme = endpoints.configuration.adminScheme(of: node)
        let url = "\(scheme)://\(node.adminAddress)/#token=\(endpoints.sign(token))"
        let json: JSONValue = ["url": .text(url), "expires": .integer(token.expires.milliseconds)]
        console.write(options.printsJSON ? json.encoded().line : url + "\n")
        return .good
    }
}
