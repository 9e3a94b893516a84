import AdminWire
import Base
import Configuration

/// `clusterctl erasures export`
struct ErasuresExportCommand: Command {
    static let description = CommandDescription(
        path: ["erasures", "export"], summary: "Lists what was deleted or erased, for a restore.",
        operands: [.init("FILE", help: "a new file or an earlier export; may be s3://BUCKET/KEY")],
        options: [
            .init("--since", "FOLDER", help: "leave out what this backup has erased already"),
            .init("--from", "FOLDER", help: "read this backup; needs no cluster or configuration"),
            BucketOptions.scratchOption,
        ],
        details: """
            Lists all deleted chats, messages and accounts and all erased users by their ids, with
            no content. Without --since the list fits every earlier backup of the cluster. It is
            complete or the command fails, and it does not overwrite a list that has erasures which
            the new list lacks.
            Each FOLDER may be a backup in a bucket, as for "clusterctl restore".
            JSON: {cluster, time, since, deleted_chats, deleted_messages, deleted_accounts,
            erased_users}.
            """)

    private let path: String
    /// The backup of `--since`, whose erasures are left out.
    private let since: String?
    /// The backup of `--from`; nil if the running cluster is read.
    private let source: String?
    private let buckets: BucketOptions

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        path = arguments.operands[0]
        (since, source) = (arguments.options["--since"], arguments.options["--from"])
        buckets = try BucketOptions(arguments)
        guard !path.isEmpty, !path.hasSuffix("/") else { throw .usage("FILE must name a file") }
        guard since != "", source != "" else { throw .usage("FOLDER is empty") }
        _ = try BucketAddress(path)
        guard !arguments.has("--node") else {
            throw .usage("--node cannot be used: the list needs the leaders of all groups")
        }
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = source == nil ? try options.endpoints() : nil
        let buckets = self.buckets.with(endpoints?.configuration)
        var base: ErasureList?
        if let since { base = try ErasureList(in: try StoredBackup(at: since, buckets)) }
        let list: ErasureList
        if let endpoints {
            list = try ErasureList(asking: endpoints)
        } else {
            list = try ErasureList(in: try StoredBackup(at: source ?? "", buckets))
        }
        if let base { try Self.expect(base, before: list) }
        try expectNoLoss(by: list, buckets)
        let file = ErasureFile(
            cluster: list.cluster, time: list.time, since: base?.time,
            erasures: list.erasures.filter { base?.hasFinished($0) != true })
        try file.write(to: path, buckets)
        Self.summarize(file, options, &console)
        return .good
    }

    /// Throws unless `base`, the list of `--since`, is of the same cluster as `list` and not newer.
    private static func expect(
        _ base: ErasureList, before list: ErasureList
    ) throws(ControlFailure) {
        guard base.cluster == list.cluster else {
            throw .bad(
                "--since: that backup is of the cluster \"\(base.cluster)\", not"
                    + " of \"\(list.cluster)\"")
        }
        guard base.time <= list.time else {
            throw .bad(
                "--since: that backup is of \(base.time.iso8601), and the list only reaches"
                    + " \(list.time.iso8601)")
        }
    }

    /// Refuses to replace a list that has erasures which the new list lacks. A scheduled export
    /// keeps running after a restore, and would overwrite the list just when it is needed.
    private func expectNoLoss(by list: ErasureList, _ buckets: BucketOptions) throws(ControlFailure)
    {
        let earlier: ErasureFile?
        do throws(ControlFailure) {
            earlier = try ErasureFile.read(path, buckets)
        } catch {
            throw .bad("\(error.message)\nOnly an intact list is replaced: use another file.")
        }
        let count = earlier?.erasures.count { !list.lists($0) } ?? 0
        guard count == 0 else {
            throw .bad(
                "\(path) has \(count) erasures that the new list lacks, as after a restore: apply"
                    + " that file and keep it, and export into another one")
        }
    }

    private static func summarize(
        _ file: ErasureFile, _ options: GlobalOptions, _ console: inout some Console
    ) {
        var (chats, messages, accounts, users): (Int64, Int64, Int64, Int64) = (0, 0, 0, 0)
        for erasure in file.erasures {
            switch erasure {
            case .deletedChat: chats += 1
            case .deletedMessage: messages += 1
            case .deletedAccount: accounts += 1
            case .erasedUser: users += 1
            }
        }
        guard options.printsJSON else {
            let facts = [
                ("cluster", file.cluster), ("erasures until", file.time.iso8601),
                ("since", file.since?.iso8601 ?? "the beginning"),
                ("deleted chats", "\(chats)"), ("deleted messages", "\(messages)"),
                ("deleted accounts", "\(accounts)"), ("erased users", "\(users)"),
            ]
            return console.write(Table.facts(facts).text)
        }
        let summary: JSONValue = [
            "cluster": .text(file.cluster), "time": .integer(file.time.milliseconds),
            "since": file.since.map { .integer($0.milliseconds) } ?? .null,
            "deleted_chats": .integer(chats), "deleted_messages": .integer(messages),
            "deleted_accounts": .integer(accounts), "erased_users": .integer(users),
        ]
        console.write(summary.encoded().line)
    }
}
