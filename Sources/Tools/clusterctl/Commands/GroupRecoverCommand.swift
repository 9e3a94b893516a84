import AdminWire
import Base
import Configuration
import Placement

/// `clusterctl group recover`
struct GroupRecoverCommand: Command {
    static let description = CommandDescription(
        path: ["group", "recover"],
        summary: "Brings back a group that lost its majority or all replicas.",
        operands: [
            .init("GROUP", isOptional: true, help: "the group's number, such as 100 or g100")
        ],
        options: [
            .init("--all", help: "all groups without a leader"),
            .init("--from", "NODE", help: "the node with the replica (default: the newest log)"),
            .init(
                "--backup", "FOLDER", help: "no replica is left: go on from this backup or bucket"),
            BucketOptions.scratchOption,
            .init("--skip-damaged", help: "leave out the damaged files of that backup"),
            .init("--empty", help: "no replica is left: go on without the group's data"),
            .init("--on", "NODE", help: "with --backup or --empty: the first replica's node"),
            .init("--accept-loss", help: "go on although entries may be missing"),
        ],
        details: """
            Prints from which replica each group would go on, and what may be missing. Only with
            --accept-loss anything changes: the group then goes on from that replica alone, and all
            others are removed, also those of nodes that come back later. The group gets its other
            voters from the nodes that are assigned to it.
            Refused while the group has a leader, or voters that can elect one. The coordination
            group comes first: see "chatnode --help".
            A replica that "chatnode --halt" has halted is chosen before all others, and goes on
            without the entry of that option and all later ones.
            Afterwards, no id from a lost entry is reused, clients read their chats again, the
            groups repair their lists of members, and the membership groups resynchronise.
            The users of a recovered membership group must log in again, and its server keys are
            refused until "clusterctl key confirm".
            --backup and --empty are refused while a node that answers has data of the group. The
            backup must be of this cluster, and from after the group's split.
            If attachments are in a bucket, the command ends with "bucket check".
            JSON: a list of {group, from, committed, last, missing, outcome, unprotected}; outcome
            is null without --accept-loss, and unprotected is a list of sentences. With --backup
            or --empty also {source, backup_time}. dropped counts the entries that a halt gives up.
            """)

    private let group: ReplicaGroupID?
    /// The node of `--from`; nil to choose the replica with the newest log.
    private let source: NodeID?
    private let acceptsLoss: Bool
    /// Set with `--backup` or `--empty`; nil if the group continues from a replica.
    private let lost: LostGroupRecovery?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let operand = arguments.operands.first
        guard (operand == nil) == arguments.has("--all") else {
            throw .usage("name a group, or use --all")
        }
        var group: ReplicaGroupID?
        if let operand { group = try CommandArguments.id(operand, "a group's number") }
        self.group = group
        source = try arguments.id("--from", "a node's number")
        acceptsLoss = arguments.has("--accept-loss")
        guard arguments.has("--backup") || !arguments.has("--skip-damaged") else {
            throw .usage("--skip-damaged needs --backup")
        }
        lost = try LostGroupRecovery(of: group, arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        if let lost { return try lost.run(options, &console) }
        let endpoints = try options.endpoints()
        let responses = NodeResponses(
            try endpoints.askAll(AdminRoutes.groups(GroupsQuery(digests: false)))
        ) {
            answer throws(AdminCallFailure) in
            try answer.list(of: GroupStatus.self)
        }
        guard responses.status == .good else {
            responses.writeErrors(to: &console)
            return responses.status
        }
        var recoveries = try plan(endpoints, responses)
        if group != GroupNumbers.coordination {
            let tables = try TableResponses(endpoints, AdminRoutes.upgrade())
            let format: ClusterFormat = tables.best?.format ?? .oldestServed
            try format.requireServed()
            for index in recoveries.indices { recoveries[index].format = format }
        }
        let answering: [NodeID] = responses.answered.map(\.node.id)
        for node in Set(recoveries.flatMap(\.gone)).subtracting(answering).sorted() {
            console.writeError(
                "\(node) does not answer, and a recovery removes its replicas: if it can come back"
                    + " with its disk, wait for it")
        }
        if acceptsLoss {
            for index in recoveries.indices { try carryOut(&recoveries[index], endpoints) }
        }
        console.write(options.printsJSON ? json(recoveries) : text(recoveries))
        if acceptsLoss {
            let groups = recoveries.map(\.group)
            BucketCheck.report(afterRecoveryOf: groups, endpoints, options, &console)
        }
        guard !recoveries.isEmpty, !acceptsLoss else { return .good }
        console.writeError("nothing was changed: repeat it with --accept-loss to go on")
        return .bad
    }

    // MARK: Which replica

    private func plan(
        _ endpoints: AdminEndpoints, _ responses: NodeResponses<[GroupStatus]>
    ) throws(ControlFailure) -> [PlannedRecovery] {
        let groups = GroupSummary.summarize(
            responses.answered.flatMap(\.value), planned: endpoints.plannedGroups,
            queried: endpoints.nodes.map(\.id).sorted())
        var recoveries: [PlannedRecovery] = []
        for summary in groups where group.map({ $0 == summary.group }) ?? isLost(summary) {
            if let leader = summary.leader {
                throw .bad("\(leader) leads \(summary.group): nothing to recover")
            }
            recoveries.append(try recovery(of: summary, responses, roster: endpoints.roster))
        }
        if let group, recoveries.isEmpty { throw .bad("there is no group \(group)") }
        return recoveries
    }

    /// Whether `--all` includes the group. The coordination group is left out, because only
    /// `chatnode --recover-coordination` can recover it.
    private func isLost(_ summary: GroupSummary) -> Bool {
        summary.leader == nil && summary.kind != .coordination
    }

    /// Chooses the replica from which the group goes on. A replica that knows no voters or learners
    /// (`members`) has no data yet, and cannot be chosen.
    private func recovery(
        of summary: GroupSummary, _ responses: NodeResponses<[GroupStatus]>, roster: RosterStatus?
    ) throws(ControlFailure) -> PlannedRecovery {
        // If an entry crashes the nodes, only a halted replica can go on without it.
        let halted: [GroupStatus] = summary.replicas.filter { $0.haltedAt != nil }
        let candidates: [GroupStatus] = halted.isEmpty ? summary.replicas : halted
        let replicas = (source == nil ? candidates : summary.replicas).filter { replica in
            !replica.members.isEmpty && (source.map { $0 == replica.node } ?? true)
        }
        // The last term decides which log is newer, then the length (Raft §5.4.1). Among equal
        // logs, a node that is registered in the coordination group wins. A node with a bad disk
        // may never register, and would then refuse the recovery.
        func rank(_ replica: GroupStatus) -> (Term, LogIndex, Int) {
            let isRegistered: Bool = roster?[replica.node]?.isAlive == true
            return (replica.lastTerm ?? replica.term, replica.last, isRegistered ? 1 : 0)
        }
        guard let replica = replicas.max(by: { rank($0) < rank($1) }) else {
            let start = "no replica of \(summary.group) with data on"
            if let source { throw .bad("\(start) \(source)") }
            let advice =
                summary.kind == .coordination
                ? "" : ". If all its disks are lost, name it with --backup FOLDER or --empty"
            throw .bad("\(start) any node that answers\(advice)")
        }
        let voters = replica.members.filter { $0.standing != .learner }
        let gone = voters.filter { voter in
            !summary.replicas.contains { $0.node == voter.node && $0.replica == voter.replica }
        }
        let answered = responses.answered.map(\.node.id)
        // A recovery is refused while other replicas could still elect a leader. So the chosen node
        // is told which running nodes have no replica to go on from. Nodes without a vote count
        // too, because an earlier, interrupted recovery may have chosen one of them.
        let without = answered.filter { node in
            gone.contains { $0.node == node } || halted.contains { $0.node == node }
                || !voters.contains { $0.node == node }
                    && !summary.replicas.contains { $0.node == node && !$0.members.isEmpty }
        }
        // A replica that is not halted matters if the halted one lacks entries before its index.
        let isWhole: Bool = replica.haltedAt.map { replica.last.next >= $0 } ?? false
        let newer = (isWhole ? halted : summary.replicas).filter {
            ($0.lastTerm ?? $0.term, $0.last) > (replica.lastTerm ?? replica.term, replica.last)
                && !$0.members.isEmpty
        }
        let last: LogIndex = min(replica.last, replica.haltedAt?.previous ?? replica.last)
        // A halted replica may lag, so the newest log shows how many entries are lost.
        let newest: GroupStatus? = summary.replicas.filter { !$0.members.isEmpty }
            .max { rank($0) < rank($1) }
        let end: LogIndex = replica.haltedAt == nil ? last : max(replica.last, newest?.last ?? last)
        return PlannedRecovery(
            group: summary.group, source: replica.node,
            committed: summary.replicas.map(\.commit).max() ?? replica.commit, last: last,
            droppedCount: last.distance(to: end), gone: gone.map(\.node),
            nodesWithout: without, newer: newer.map(\.node), hasHaltedReplica: !halted.isEmpty)
    }

    private func carryOut(
        _ recovery: inout PlannedRecovery, _ endpoints: AdminEndpoints
    ) throws(ControlFailure) {
        guard let node = endpoints.node(recovery.source) else { return }
        var change = GroupChange(.recover, recovery.source)
        change.nodesWithout = recovery.nodesWithout
        guard let answer = try endpoints.ask(node, AdminRoutes.changeGroup(recovery.group, change))
        else {
            throw .unreachable("\(recovery.source) was not asked")
        }
        do throws(AdminCallFailure) {
            recovery.outcome = try answer.shape(GroupChanged.self).outcome
        } catch {
            throw error.asControlFailure("\(recovery.group): ")
        }
    }

    // MARK: Output

    private func text(_ recoveries: [PlannedRecovery]) -> String {
        recoveries.isEmpty
            ? "every group has a leader\n" : recoveries.map { $0.text + "\n" }.joined()
    }

    private func json(_ recoveries: [PlannedRecovery]) -> String {
        var json = JSONWriter(reserving: 256)
        json.beginArray()
        for recovery in recoveries { recovery.write(into: &json) }
        json.endArray()
        return json.take().line
    }
}

/// The replica from which a group will continue, and what is known of the other replicas.
private struct PlannedRecovery {
    let group: ReplicaGroupID
    let source: NodeID
    /// The last index that any node that answers knows to be committed.
    let committed: LogIndex
    /// Where the replica's log ends, without the entries that a halted replica drops.
    let last: LogIndex
    /// If the replica is halted: how many entries follow `last` in the newest log that is known.
    let droppedCount: Int
    /// The voters whose nodes do not answer, or no longer have their replicas.
    let gone: [NodeID]
    /// The nodes of `gone` that answer, those with halted replicas, and other nodes that answer and
    /// have neither a vote nor data.
    let nodesWithout: [NodeID]
    /// Nodes that answer with a newer log than the chosen one.
    let newer: [NodeID]
    let hasHaltedReplica: Bool
    /// The format that the cluster writes.
    var format: ClusterFormat = .oldestServed
    /// Nil until the recovery is carried out.
    var outcome: GroupChanged.Outcome?

    /// Warnings about what the recovery loses or leaves undone. The JSON output calls them
    /// `unprotected`.
    private var unprotected: [String] {
        let unfinished: [String] =
            outcome == .begun ? ["\(group) has no leader yet: see \"clusterctl problems\""] : []
        let advice: String =
            hasHaltedReplica ? "halt it too, and leave out --from" : "leave out --from"
        let removed: [String] = newer.map {
            "\($0) has a newer log, which is removed: \(advice) to use the newest"
        }
        return removed + unfinished + remainingWork
    }

    /// What the recovery leaves to the operator.
    private var remainingWork: [String] {
        GroupNumbers.storesAccounts(group) ? [format.credentialsAfterRecovery] : []
    }

    var text: String {
        let nodes = Set(gone + newer).sorted().map { "\($0)" }.joined(separator: ", ")
        let start =
            outcome == nil
            ? "\(group) would go on from \(source)" : "\(group) goes on from \(source)"
        let warnings: String = unprotected.map { "\n  \($0)" }.joined()
        guard droppedCount == 0 else {
            let end: LogIndex = last.advanced(by: droppedCount)
            let absent: String = gone.map { "\($0)" }.joined(separator: ", ")
            let unknown: String = gone.isEmpty ? "" : ", and what only \(absent) had after that"
            return "\(start), which is halted; lost are the entries \(last.next.digits) to"
                + " \(end.digits), which a corrected program would keep\(unknown)\(warnings)"
        }
        let known =
            committed > last
            ? "entries \(last.next.digits) to \(committed.digits) were committed and are missing"
            : "known to be committed up to index \(committed.digits)"
        return start + ", whose log ends at index \(last.digits); \(known);"
            + " lost is what only \(nodes.isEmpty ? "other nodes" : nodes) had after that"
            + warnings
    }

    func write(into json: inout JSONWriter) {
        json.beginObject()
        json.member("group", UInt64(group.rawValue))
        json.member("from", UInt64(source.rawValue))
        json.member("committed", committed.rawValue)
        json.member("last", last.rawValue)
        if droppedCount > 0 { json.member("dropped", UInt64(droppedCount)) }
        json.key("missing")
        json.beginArray()
        for node in gone { json.value(UInt64(node.rawValue)) }
        json.endArray()
        json.key("outcome")
        if let outcome { json.value(outcome.rawValue) } else { json.null() }
        json.key("unprotected")
        json.beginArray()
        for sentence in unprotected { json.value(sentence) }
        json.endArray()
        json.endObject()
    }
}
