import AdminWire
import Base
import Configuration

/// `clusterctl ring owner`
struct RingOwnerCommand: Command {
    static let description = CommandDescription(
        path: ["ring", "owner"],
        summary: "Shows a user's home node, to which their devices are sent.",
        operands: [.init("USER", help: "the account's number, such as 17, or its name")],
        options: [
            .init("--id", help: "read USER as a number, such as 17 or u17"),
            .init("--name", help: "read USER as a name"),
        ],
        details: """
            The hash of the user's id selects an arc of the ring, and the arc's owner is the home
            node. The epoch is the version of the ring.
            Every number has a home node, even without an account; a name is looked up. The answer
            is that of a node with the newest ring that is not fenced (cut off from the majority).
            JSON: {user, arc, owner, url, epoch, node, fenced}; node is the node that answered.
            """)

    private let user: UserReference

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let text = arguments.operands[0]
        if arguments.has("--id") {
            guard !arguments.has("--name") else {
                throw .usage("--id and --name exclude each other")
            }
            user = .id(try CommandArguments.id(text, "an account's number"))
        } else if !arguments.has("--name"), let id = UserID(digits: text) {
            user = .id(id)
        } else {
            user = .name(text)
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let tables = try TableResponses(endpoints, AdminRoutes.ring(RingQuery(arcs: false)))
        // Ask the node with the newest ring.
        let informed = endpoints.nodes.first { $0.id == tables.best?.node }
        guard let informed,
            let answer = try endpoints.ask(informed, AdminRoutes.ringOwner(UserQuery(user)))
        else {
            tables.writeErrors(to: &console)
            return tables.status
        }
        let found: RingOwnerStatus
        do throws(AdminCallFailure) {
            found = try answer.shape()
        } catch {
            throw error.asControlFailure("node \(informed.id.digits): ")
        }
        console.write(options.printsJSON ? found.encoded().line : Self.table(found).text)
        if tables.responses.down.contains(found.owner) {
            console.writeError(
                "\(found.owner) does not answer: if it stays down, its users get another home node")
        }
        guard found.isFenced else { return .good }
        console.writeError(
            "node \(found.node.digits) is fenced: its ring may be out of date")
        return .bad
    }

    private static func table(_ found: RingOwnerStatus) -> Table {
        .facts([
            ("user", "\(found.user)"),
            ("arc", "\(found.arc.digits) (the part of the ring to which the user's id hashes)"),
            ("home node", "\(found.owner)"),
            ("url", found.url.isEmpty ? Table.nothing : found.url),
            ("epoch", "\(found.epoch.digits) (the version of the ring)"),
            ("reported by", "\(found.node)"),
        ])
    }
}
