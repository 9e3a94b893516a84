import AdminWire
import Backup
import Base
import Configuration
import Placement

/// `clusterctl group recover` with `--backup` or `--empty`: brings back a replica group that has
/// lost all its replicas.
struct LostGroupRecovery {
    private let group: ReplicaGroupID
    /// The backup's location; nil if the group begins empty.
    private let path: String?
    /// The node of `--on`, which gets the first replica; nil if this command chooses it.
    private let chosen: NodeID?
    private let acceptsLoss: Bool
    private let skipsDamaged: Bool
    private let buckets: BucketOptions

    /// Nil without `--backup` and `--empty`.
    init?(of group: ReplicaGroupID?, _ arguments: CommandArguments) throws(ControlFailure) {
        let (path, isEmpty) = (arguments.options["--backup"], arguments.has("--empty"))
        guard path != nil || isEmpty else {
            guard arguments.has("--on") else { return nil }
            throw .usage("--on needs --backup or --empty; a replica is chosen with --from")
        }
        guard path == nil || !isEmpty else { throw .usage("use --backup or --empty, not both") }
        guard path?.isEmpty != true else { throw .usage("FOLDER is empty") }
        guard let group else { throw .usage("--backup and --empty take one group, not --all") }
        guard !arguments.has("--from") else {
            throw .usage("--from names a replica; the node for a new one is chosen with --on")
        }
        (self.group, self.path) = (group, path)
        chosen = try arguments.id("--on", "a node's number")
        acceptsLoss = arguments.has("--accept-loss")
        skipsDamaged = arguments.has("--skip-damaged")
        buckets = try BucketOptions(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        guard group != GroupNumbers.coordination else {
            throw .bad("\(LostGroup.adviceForCoordination) (coordination_group)")
        }
        // Ask all nodes, even with `--node`, because any node may have data of the group.
        let endpoints = try options.endpoints().widened
        let responses = NodeResponses(
            try endpoints.askAll(AdminRoutes.groups(GroupsQuery(digests: false)))
        ) { answer throws(AdminCallFailure) in try answer.list(of: GroupStatus.self) }
        responses.writeErrors(to: &console)
        guard responses.status == .good else { return responses.status }
        let row = try lostGroup(in: endpoints.roster, responses)
        let node = try target(for: row, among: responses.answered.map(\.node))
        var plan = Plan(
            group: row, node: node.id, silent: responses.failed.map(\.node.id), source: nil)
        if let path { plan.source = try source(in: path, for: row, endpoints, &console) }
        plan.format = endpoints.roster?.format ?? .oldestServed
        // Keep the plan alive, because releasing its backup deletes the files downloaded from a
        // bucket.
        defer { withExtendedLifetime(plan) {} }
        if !options.printsJSON { console.write(plan.loss) }
        if acceptsLoss {
            try GroupUpload(group, from: plan.source, to: node, endpoints).run()
            plan.outcome = .done
        }
        console.write(options.printsJSON ? plan.json : plan.text)
        guard !acceptsLoss else {
            BucketCheck.report(afterRecoveryOf: [group], endpoints, options, &console)
            return .good
        }
        console.writeError("nothing was changed: repeat it with --accept-loss to go on")
        return .bad
    }

    /// Checks that the group exists and that no node has its data. The target node checks this
    /// again; here it is needed to print the plan.
    private func lostGroup(
        in roster: RosterStatus?, _ responses: NodeResponses<[GroupStatus]>
    ) throws(ControlFailure) -> RosterGroup {
        guard let roster else { throw .bad("no node has listed the cluster's nodes and groups") }
        guard !roster.isFenced else {
            throw .bad(
                "no node is registered: the coordination group needs its quorum first"
                    + " (not_registered)")
        }
        try roster.format.requireServed()
        guard let row = roster.groups.first(where: { $0.group == group }) else {
            throw .bad("there is no group \(group)")
        }
        // A node may also have the group's data in a replica from before or after a split.
        let relatives = row.successors + [row.parent].compactMap(\.self)
        let replicas = responses.answered.flatMap(\.value)
        guard let holder = LostGroup.holder(of: group, or: relatives, among: replicas) else {
            return row
        }
        throw .bad(holder)
    }

    /// Chooses the node for the new replica. An assigned voter is preferred, because the replica
    /// then need not move again.
    private func target(
        for row: RosterGroup, among answering: [NodeConfiguration]
    ) throws(ControlFailure) -> NodeConfiguration {
        let able = answering.filter { $0.roles.contains(.storage) && $0.id == chosen ?? $0.id }
        guard let node = able.first(where: { row.assigned.contains($0.id) }) ?? able.first else {
            throw .bad(
                chosen.map { "\($0) does not answer, or lacks the role storage" }
                    ?? "no node with the role storage answers")
        }
        return node
    }

    private func source(
        in path: String, for row: RosterGroup, _ endpoints: AdminEndpoints,
        _ console: inout some Console
    ) throws(ControlFailure) -> GroupUpload.Source {
        let backup = try StoredBackup(at: path, buckets.with(endpoints.configuration))
        let (folder, manifest) = (backup.files, backup.manifest)
        try folder.access { try manifest.expect(cluster: endpoints.configuration.cluster) }
        // Another cluster may have the same name. So ask the nodes whether their groups have had
        // the backup's timelines.
        let timelines = BackupTimelines(manifest.groups.map(\.timeline))
        let origins = NodeResponses(try endpoints.askAll(AdminRoutes.backupOrigin(timelines))) {
            answer throws(AdminCallFailure) in try answer.shape(BackupOrigin.self)
        }.answered.map(\.value)
        guard origins.contains(.thisCluster) || !origins.contains(.otherCluster) else {
            throw .bad(
                "\(path): the backup is of another cluster with the same name: the groups that are"
                    + " left have never had its history")
        }
        let saved = try folder.access { try manifest.group(group, with: row.partitions) }
        try backup.fetch([saved.state])
        let cut = try translating { try folder.open(saved, of: manifest) }
        let damaged = try backup.check(saved.runs, saved.parts, &console)
        guard damaged.isEmpty || skipsDamaged else {
            throw .bad("use another copy of the backup, or give these files up with --skip-damaged")
        }
        let intact = saved.without(damaged)
        for loss in intact.losses { console.writeError("the backup lacks \(loss)") }
        return GroupUpload.Source(backup: backup, group: intact, usedBucket: cut.usesBucket)
    }
}

/// On which node the group continues, from which backup, and what is lost.
private struct Plan {
    let group: RosterGroup
    let node: NodeID
    /// The nodes that did not answer.
    let silent: [NodeID]
    var source: GroupUpload.Source?
    /// The format that the cluster writes.
    var format: ClusterFormat = .oldestServed
    /// Nil until the recovery is carried out.
    var outcome: GroupChanged.Outcome?

    private var isMembership: Bool { GroupNumbers.storesAccounts(group.group) }

    /// The description of the loss, which is printed before anything changes.
    var loss: String {
        let id = group.group
        let what =
            if let source {
                "lost is all that \(id) has stored since the backup of \(source.time.iso8601)"
            } else if isMembership {
                "the accounts and chats of \(id) are gone: their users must register again, and"
                    + " nobody can read these chats any more"
            } else {
                "the messages and attachments of \(id) are gone: its chats keep their members"
            }
        guard !silent.isEmpty else { return what + "\n" }
        let nodes = silent.map { "\($0)" }.joined(separator: ", ")
        return what + "\nno answer from \(nodes): a replica of \(id) there will be removed\n"
    }

    /// The work that the recovery leaves to the operator. The JSON output calls it `unprotected`.
    private var unprotected: [String] {
        let erasures =
            "what was erased since the backup is back: afterwards run"
            + " \"clusterctl erasures apply\" with your newest list of erasures"
        let tokens: String = format.credentialsAfterRecovery
        let bucket =
            "attachments that were in a bucket go onto the disks: if \"clusterctl bucket\" then"
            + " shows none, run \"bucket on\" and \"bucket check\""
        guard let source else { return [] }
        return (isMembership ? [erasures, tokens] : [erasures])
            + (source.usedBucket ? [bucket] : [])
    }

    var text: String {
        let start = "\(group.group) \(outcome == nil ? "would go" : "goes") on"
        let from = source.map { "from the backup at index \($0.group.index.digits)" } ?? "empty"
        return "\(start) \(from), first on \(node)\n" + unprotected.map { "  \($0)\n" }.joined()
    }

    var json: String {
        let index = JSONValue.integer(Int64(clamping: source?.group.index.rawValue ?? 0))
        let missing = group.voters.isEmpty ? group.assigned : group.voters
        let object: JSONObject = [
            "group": .integer(Int64(group.group.rawValue)), "from": .integer(Int64(node.rawValue)),
            "committed": index, "last": index,
            "missing": .array(missing.map { .integer(Int64($0.rawValue)) }),
            "outcome": outcome.map { .text($0.rawValue) } ?? .null,
            "unprotected": .array(
                (loss.split(separator: "\n").map(String.init) + unprotected).map { .text($0) }),
            "source": .text(source == nil ? "empty" : "backup"),
            "backup_time": source.map { .integer($0.time.milliseconds) } ?? .null,
        ]
        return JSONValue.array([.object(object)]).encoded().line
    }
}
