import AdminWire

/// `clusterctl bucket`
struct BucketShowCommand: Command {
    static let description = CommandDescription(
        path: ["bucket"], summary: "Shows how much of the attachments is in the bucket.",
        isWatchable: true,
        columns: columns,
        details: """
            This bucket has the only copy of old attachments. For backups, see "clusterctl backups".
            JSON: {state, address, cold_bytes, local_bytes, waiting_bytes, deletions, due_by, groups}.
            The state is off, on, leaving, or partial if "bucket on" or "bucket off" must be repeated.
            """)

    private static let columns: [Table.Column] = [
        .group,
        .init("STATE", means: "off, on, or leaving while the nodes fetch the files back"),
        .init("COLD", .right, means: "attachments in the bucket"),
        .init("LOCAL", .right, means: "attachments on the disk of each replica"),
        .init("WAITING", .right, means: "the local ones that are old enough for the bucket"),
        .init("DELETIONS", .right, means: "objects of deleted attachments that are still there"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let status = try BucketCalls(options).status()
        console.write(options.printsJSON ? status.encoded().line : status.line + "\n")
        guard !options.printsJSON, status.state != .off else { return .good }
        var table = Table(columns: Self.columns)
        for group in status.groups {
            table.append([
                "\(group.group)", group.state.rawValue, Quantity.bytes(group.coldBytes),
                Quantity.bytes(group.localBytes), Quantity.bytes(group.waitingBytes),
                String(group.deletionsCount),
            ])
        }
        console.write("\n" + table.text)
        return .good
    }
}

/// `clusterctl bucket on`
struct BucketOnCommand: Command {
    static let description = CommandDescription(
        path: ["bucket", "on"], summary: "Moves old attachments from the disks into a bucket.",
        operands: [.init("ADDRESS", help: "s3://BUCKET/PREFIX, which must be empty")],
        options: [
            GrowthWait.option(until: "all that is old enough now has moved"),
            .init("--reuse", help: "take this cluster's earlier prefix although it has objects"),
        ],
        details: """
            This is no backup: the bucket gets the only copy of each attachment that is older than
            bucket.afterSeconds. Go on running "clusterctl backup", into another place.
            Each node needs the S3 server and the access key in its secret "bucket"; this command
            needs neither.
            It may be interrupted and repeated. JSON: as for "clusterctl bucket".
            """)

    private let order: BucketOrder
    private let waitLimit: Duration?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let address = try BucketAddress(ofAttachments: arguments.operands[0])
        order = BucketOrder(address: address.description, allowsReuse: arguments.has("--reuse"))
        waitLimit = try arguments.seconds("--wait")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let calls = try BucketCalls(options)
        // Have each node try to access the bucket, but only if the cluster has no other bucket.
        // Otherwise the cluster's refusal says more than such a test would.
        let present = try calls.status().address
        if present ?? order.address == order.address {
            let tests = try calls.testNodes(at: order.address)
            guard tests.faults.isEmpty else {
                throw .bad((["nothing was changed:"] + tests.faults).joined(separator: "\n"))
            }
            for node in tests.silent {
                console.writeError("warning: \(node) does not answer, so its key was not tried")
            }
            if present == nil, tests.isOwned, order.allowsReuse {
                console.writeError(
                    "warning: the prefix was used before, so it may still have erased files:"
                        + " run \"clusterctl bucket check\"")
            }
        }
        let first = try calls.ask(AdminRoutes.bucketOn(order))
        // Test again. Only now has the cluster written its id into the object `owner`. A node that
        // does not find that object reaches another server than the others.
        let tests = try calls.testNodes(at: order.address)
        let expiry = tests.expiry.map { [BucketFindings.advice(onExpiry: $0)] } ?? []
        for warning in tests.faults + expiry + tests.warnings {
            console.writeError("warning: \(warning)")
        }
        let (last, outcome) = try calls.wait(from: first, atMost: waitLimit, &console) {
            $0.state != .on || $0.waitingBytes == 0
        }
        console.write(options.printsJSON ? last.encoded().line : last.line + "\n")
        guard last.state == .on else { throw .bad("the bucket is no longer on for all groups") }
        return outcome
    }
}

/// `clusterctl bucket off`
struct BucketOffCommand: Command {
    static let description = CommandDescription(
        path: ["bucket", "off"], summary: "Brings all attachments back onto the disks.",
        options: [GrowthWait.option(until: "no group needs the bucket")],
        details: """
            It refuses unless the disks have room. Keep the prefix and the nodes' key until it says
            that no group uses a bucket. Then delete the prefix yourself. Backups are not affected.
            It may be interrupted and repeated. JSON: as for "clusterctl bucket".
            """)

    private let waitLimit: Duration?

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        waitLimit = try arguments.seconds("--wait")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let calls = try BucketCalls(options)
        let first = try calls.ask(AdminRoutes.bucketOff())
        let (last, outcome) = try calls.wait(from: first, atMost: waitLimit, &console) {
            $0.state != .leaving
        }
        var text = last.line + "\n"
        if last.state == .off, let address = first.address {
            text += "you can delete \(address)/\n"
        }
        console.write(options.printsJSON ? last.encoded().line : text)
        guard last.groups(in: .on).isEmpty else { throw .bad("the bucket was turned on again") }
        return outcome
    }
}

/// `clusterctl bucket check`
struct BucketCheckCommand: Command {
    static let description = CommandDescription(
        path: ["bucket", "check"], summary: "Finds lost, damaged and stray objects in the bucket.",
        options: [
            .init("--contents", help: "read all objects, and not only a sample"),
            .init("--from", "BACKUP", help: "put objects back from this folder or s3:// address"),
            .init("--accept-loss", help: "delete strays, and attachments that stay incomplete"),
            BucketOptions.scratchOption,
        ],
        details: """
            Tries each node's key, and compares the names and sizes of the objects with what the
            groups expect. It reads what nodes have failed to read, and \(BucketCheck.sampleCount) random objects.
            To check a backup, use "clusterctl restore --check".
            It may be interrupted and repeated, and names up to \(BucketFindings.namesMaximum) objects of each kind. Exits with 1
            if a node cannot use the bucket, if a lifecycle rule deletes objects, or if missing,
            damaged, archived, unreadable or stray objects are left.
            JSON: {address, cold_parts, objects, read, missing, damaged, archived, unreadable, stray,
            unknown, restored, lost, deleted} with counts, findings as a list of {kind, key}, and
            faults as a list of sentences.
            """)

    /// The backup of `--from`.
    private let source: String?
    private let acceptsLoss: Bool
    private let readsAll: Bool
    private let buckets: BucketOptions

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        (source, acceptsLoss) = (arguments.options["--from"], arguments.has("--accept-loss"))
        readsAll = arguments.has("--contents")
        guard source != "" else { throw .usage("--from is empty") }
        buckets = try BucketOptions(arguments)
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let calls = try BucketCalls(options)
        let status = try calls.status()
        guard let address = status.address else { throw .bad(status.line) }
        var check = BucketCheck(of: address, calls)
        (check.acceptsLoss, check.readsAll) = (acceptsLoss, readsAll)
        if let source {
            let backup = try StoredBackup(at: source, buckets.with(calls.configuration))
            try check.repair(from: backup)
        }
        let findings = try check.run()
        for warning in findings.warnings { console.writeError("warning: \(warning)") }
        console.write(
            options.printsJSON ? findings.json : findings.lines.map { $0 + "\n" }.joined())
        return findings.isSound ? .good : .bad
    }
}
