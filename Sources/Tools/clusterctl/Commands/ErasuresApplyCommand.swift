import AdminWire
import Base
import Configuration

/// `clusterctl erasures apply`
struct ErasuresApplyCommand: Command {
    static let description = CommandDescription(
        path: ["erasures", "apply"], summary: "Erases again what a restore has brought back.",
        operands: [
            .init("FILE", help: "of \"clusterctl erasures export\"; may be s3://BUCKET/KEY")
        ],
        options: [
            .init("--accept-loss", help: "do it; it cannot be undone"),
            .init("--except", "IDS", help: "spare these accounts and chats, such as u17,c4"),
        ],
        details: """
            Without --accept-loss it only shows what it would do. It checks the whole file first,
            ends with a purge, and may be repeated. Ids that the cluster lacks are listed as absent,
            and are no error. Exits with 1 if an erasure is left undone, unless --except names it.
            JSON: a line {erasure, outcome, detail} for each erasure that was not finished before,
            then {time, since, applied, pending, unchanged, absent, failed, spared}.
            """)

    private let path: String
    private let isAccepted: Bool
    private let buckets: BucketOptions
    private var sparedUsers: Set<UserID> = []
    private var sparedChats: Set<ChatID> = []

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = arguments.operands[0]
        isAccepted = arguments.has("--accept-loss")
        buckets = try BucketOptions(arguments)
        guard !arguments.has("--node") else {
            throw .usage("--node cannot be used: the command needs the leaders of all groups")
        }
        let ids = arguments.options["--except"]
        for id in ids?.split(separator: ",", omittingEmptySubsequences: false) ?? [] {
            let digits = String(id.dropFirst())
            if id.hasPrefix(UserID.symbol), let user = UserID(digits: digits) {
                sparedUsers.insert(user)
            } else if id.hasPrefix(ChatID.symbol), let chat = ChatID(digits: digits) {
                sparedChats.insert(chat)
            } else {
                throw .usage("--except: \"\(id)\" is no user such as u17, and no chat such as c4")
            }
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        let file = try readFile(for: endpoints.configuration)
        // Ask the cluster what it has already deleted or erased.
        let done = try ErasureList(asking: endpoints)
        var counts: [ErasureResult.Outcome: Int] = [:]
        for erasure in file.erasures where !spares(erasure) {
            guard !done.hasFinished(erasure) else {
                counts[.unchanged, default: 0] += 1
                continue
            }
            let order = ErasureOrder(erasure, isDryRun: !isAccepted)
            let result = try Self.ask(AdminRoutes.applyErasure(order), endpoints, erasure.subject)
            counts[result.outcome, default: 0] += 1
            console.write(options.printsJSON ? result.json(of: erasure) : result.text(of: erasure))
        }
        // Purge even if nothing is new, because an earlier call may have stopped before its purge.
        if isAccepted { _ = try Self.ask(AdminRoutes.purge(), endpoints, "the purge") }
        summarize(file, counts, options, &console)
        // `pending` counts the erasures that a run without `--accept-loss` has only shown.
        guard counts[.pending] == nil else {
            throw .bad("nothing was erased: add --accept-loss if these are the right ones")
        }
        return counts[.failed] == nil ? .good : .bad
    }

    private func readFile(for configuration: ClusterConfiguration) throws(ControlFailure)
        -> ErasureFile
    {
        let cluster = configuration.cluster
        guard let file = try ErasureFile.read(path, buckets.with(configuration)) else {
            throw .usage("\(path) does not exist")
        }
        guard file.cluster == cluster else {
            throw .bad(
                "\(path) is of the cluster \"\(Table.printable(file.cluster))\", and the"
                    + " configuration has cluster: \"\(cluster)\"")
        }
        // Refuse an id in `--except` that the file lacks. It is probably mistyped, and the account
        // or chat that was to be spared would be erased.
        var (users, chats) = (sparedUsers, sparedChats)
        for erasure in file.erasures {
            switch erasure {
            case .deletedAccount(let user), .erasedUser(let user): users.remove(user)
            case .deletedChat(let chat), .deletedMessage(let chat, _, _): chats.remove(chat)
            }
        }
        if let id = users.min()?.description ?? chats.min()?.description {
            throw .usage("--except: \(path) has no erasure of \(id)")
        }
        return file
    }

    private func spares(_ erasure: Erasure) -> Bool {
        switch erasure {
        case .deletedAccount(let user), .erasedUser(let user): sparedUsers.contains(user)
        case .deletedChat(let chat), .deletedMessage(let chat, _, _): sparedChats.contains(chat)
        }
    }

    private static func ask<Shape: AdminShape>(
        _ call: AdminCall<Shape>, _ endpoints: AdminEndpoints, _ subject: String
    ) throws(ControlFailure) -> Shape {
        try endpoints.askAny(call)
            .mapError { $0.asControlFailure("stopped at \(subject); run the command again: ") }
            .get()
    }

    private func summarize(
        _ file: ErasureFile, _ counts: [ErasureResult.Outcome: Int], _ options: GlobalOptions,
        _ console: inout some Console
    ) {
        let totals =
            ErasureResult.Outcome.allCases.map { ($0.rawValue, counts[$0] ?? 0) }
            + [("spared", file.erasures.count(where: spares))]
        guard options.printsJSON else {
            let since = file.since.map { "the backup of \($0.iso8601)" } ?? "the beginning"
            console.write(totals.map { "\($1) \($0)" }.joined(separator: ", ") + "\n")
            return console.write(
                "The list has the erasures from \(since) until \(file.time.iso8601), no others.\n"
            )
        }
        var object: JSONObject = [
            "time": .integer(file.time.milliseconds),
            "since": file.since.map { .integer($0.milliseconds) } ?? .null,
        ]
        for (name, count) in totals { object.set(name, to: .integer(Int64(count))) }
        console.write(JSONValue.object(object).encoded().line)
    }
}

extension Erasure {
    /// The erasure in words, such as "delete chat c4".
    fileprivate var subject: String {
        switch self {
        case .deletedChat(let chat): "delete chat \(chat)"
        case .deletedMessage(let chat, let seq, _): "delete message \(chat):\(seq.digits)"
        case .deletedAccount(let user): "delete account \(user)"
        case .erasedUser(let user): "erase user \(user)"
        }
    }
}

extension ErasureResult {
    fileprivate func text(of erasure: Erasure) -> String {
        let note = detail.isEmpty ? "" : " (\(Table.printable(detail)))"
        return "\(erasure.subject): \(outcome.rawValue)\(note)\n"
    }

    fileprivate func json(of erasure: Erasure) -> String {
        var json = JSONWriter()
        json.beginObject()
        json.key("erasure")
        erasure.write(into: &json)
        json.member("outcome", outcome.rawValue)
        json.member("detail", detail)
        json.endObject()
        return json.take().line
    }
}
