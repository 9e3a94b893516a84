import AdminWire
import Base

/// `clusterctl upgrade`
struct UpgradeCommand: Command {
    static let description = CommandDescription(
        path: ["upgrade"], summary: "Shows the format in force and what each node supports.",
        isWatchable: true,
        columns: columns,
        details: """
            The format says how logs, snapshots, commands, frames and tables are written. All nodes
            are asked; the newest answer of a node that is not fenced is shown. Exits with 1 if only
            fenced nodes answer. JSON: {node, fenced, format, nodes: [{node, formats: [oldest,
            newest], version}], lacks_trusted_networks?}. A node that is not registered has null as
            formats, and no version.
            """)

    private static let columns: [Table.Column] = [
        .node,
        .init("SUPPORTS", means: "the formats that its program can read and write"),
        .init("VERSION", means: "the release of its program"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let tables = try TableResponses(try options.endpoints(), AdminRoutes.upgrade())
        if let upgrade = tables.best {
            console.write(
                options.printsJSON ? upgrade.encoded().line : upgrade.head + Self.table(upgrade))
        }
        tables.writeErrors(to: &console)
        return tables.status
    }

    private static func table(_ upgrade: UpgradeStatus) -> String {
        var table = Table(columns: Self.columns)
        for node in upgrade.nodes {
            let formats = node.formats?.text ?? "not registered"
            table.append(["\(node.node)", formats, node.version ?? "-"])
        }
        return "\n" + table.text
    }
}

/// `clusterctl upgrade begin`
struct UpgradeBeginCommand: Command {
    static let description: CommandDescription = CommandDescription(
        path: ["upgrade", "begin"],
        summary: "Lets a cluster with old data serve without its dead nodes.",
        options: [UpgradeOrder.option],
        details: """
            A cluster whose data is from before the previous release serves no clients until it has
            changed to that release's format. It does so by itself when all its nodes run this program.
            If some are dead for good, name them here. The previous release can still open the data
            afterwards. Does nothing in a cluster that serves, so it is safe to repeat.
            JSON: as for "clusterctl upgrade".
            """)

    private let order: UpgradeOrder

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        order = try UpgradeOrder(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try order.send(to: AdminRoutes.beginUpgrade, options, &console) { _ in }
    }
}

/// `clusterctl upgrade finish`
struct UpgradeFinishCommand: Command {
    static let description = CommandDescription(
        path: ["upgrade", "finish"],
        summary: "Makes the cluster write the newest format that all nodes support.",
        options: [UpgradeOrder.option],
        details: """
            Do this when all nodes run the new program and it works well: older programs cannot open
            the data afterwards. Rejected while a node of the cluster is not registered or
            does not support the format; the answer names it. Also rejected while the cluster waits in
            an old format: see "clusterctl help upgrade begin". A node that other machines can reach
            must have read "trustedNetworks". Does nothing if the newest format is in force, so it is
            safe to repeat. A node that was left out stays in the cluster until
            "clusterctl node remove", and can return only with the new program.
            JSON: as for "clusterctl upgrade".
            """)

    private let order: UpgradeOrder

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        order = try UpgradeOrder(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        try order.send(to: AdminRoutes.finishUpgrade, options, &console, after: Self.checkNetworks)
    }

    /// The new format locks out plain text from other machines. So the operator must first have
    /// said which networks need it, even if none does. The node that takes the order checks only
    /// itself.
    private static func checkNetworks(of statuses: [UpgradeStatus]) throws(ControlFailure) {
        let nodes: [NodeID] = statuses.filter(\.lacksTrustedNetworks).map(\.node)
        guard !nodes.isEmpty else { return }
        throw .refused(UpgradeStatus.adviceOnNetworks(of: nodes), code: "not_supported")
    }
}

extension UpgradeOrder {
    fileprivate static let option: CommandDescription.Option = .init(
        "--without", "NODES", help: "go on without these nodes, which are dead for good: 3,5")

    fileprivate init(_ arguments: CommandArguments) throws(ControlFailure) {
        let names = arguments.options["--without"]?.split(
            separator: ",", omittingEmptySubsequences: false)
        let lost: [NodeID] = try (names ?? []).map { name throws(ControlFailure) in
            try CommandArguments.id(String(name), "a node's number")
        }
        self.init(without: lost)
    }

    /// Gives the order, and prints the format that the cluster writes afterwards.
    ///
    /// - Parameter check: gets each node's status, and throws to prevent the order.
    fileprivate func send(
        to route: AdminRoute<UpgradeOrder, UpgradeStatus>, _ options: GlobalOptions,
        _ console: inout some Console,
        after check: ([UpgradeStatus]) throws(ControlFailure) -> Void
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let statuses = try TableResponses(endpoints.widened, AdminRoutes.upgrade())
        let before = statuses.best?.format
        try check(statuses.responses.answered.map(\.value))
        switch try endpoints.askLeader(route(self)) {
        case .success(let upgrade):
            let isNew = before.map { $0 < upgrade.format } ?? true
            console.write(
                options.printsJSON
                    ? upgrade.encoded().line
                    : upgrade.head + (isNew ? "" : "There was nothing to do.\n"))
            return .good
        case .failure(let failure): throw failure.asControlFailure()
        }
    }
}

extension UpgradeStatus: TableResponse {
    /// Of the nodes' answers, the one with the highest format is the newest.
    var version: UInt64 { UInt64(format.rawValue) }
    /// Always empty. If a node cannot decode the znode with the format, it keeps the previous
    /// format.
    var undecodable: [String] { [] }

    fileprivate var head: String { "The cluster writes format \(format.digits).\n" }
}
