import AdminWire
import Base
import Configuration
import SystemIO

/// `clusterctl plan`
struct PlanCommand: Command {
    static let description = CommandDescription(
        path: ["plan"], summary: "Estimates nodes, memory, disks and bandwidth.",
        options: Workload.options + [
            .init("--bucket", help: "files move into a bucket after a week"),
            .init("--costs", "FILE", help: "from \"chatbench plan-costs --json\" on your machine"),
        ],
        details: """
            Queries no node. Numbers may end in k, M or B (thousand, million, billion):
              clusterctl plan --users 50M --years 5 --disk 16384
            Exits with 0 also if the workload does not fit; JSON then has "fits": false.
            """)

    private static let costsBytesMaximum = 65_536

    private let plan: CapacityPlan

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let costs = try arguments.options["--costs"].map(Self.costs) ?? PlanCosts()
        plan = CapacityPlan(load: try Workload(arguments), costs: costs.completed(by: .measured))
    }

    func run(_ options: GlobalOptions, _ console: inout some Console) -> ControlStatus {
        console.write(options.printsJSON ? json : [load, needs, verdict].joined(separator: "\n"))
        return .good
    }

    private static func costs(in path: String) throws(ControlFailure) -> PlanCosts {
        do {
            let file = try OpenFile(PathResolver.current.resolve(path), .read)
            if try file.byteCount <= costsBytesMaximum { return try .decode(file.readAll()) }
        } catch {
            throw .usage("--costs \(path): \(error)")
        }
        throw .usage("--costs \(path): it is larger than \(costsBytesMaximum) bytes")
    }

    /// The first paragraph of the output: what the cluster must serve.
    private var load: String {
        let (users, daily) = (count(plan.load[.users]), count(plan.messagesPerDay))
        var facts = [
            ("users", "\(users), \(count(plan.connections)) of them connected"),
            ("messages", "\(daily) a day, \(count(plan.messagesPerSecond)) a second at the peak"),
            ("connects", "\(count(plan.connectsPerSecond)) a second at the peak, each with a sync"),
            ("notified", "\(count(plan.notificationsPerSecond)) times a second at the peak"),
            ("texts alone", "\(size(plan.textBytesPerDay)) a day, \(size(plan.textBytes)) in all"),
        ]
        if plan.filesPerDay > 0 {
            let files = "\(count(plan.filesPerDay)) a day, \(size(plan.fileBytes)) in all"
            facts.append(("files", files))
        }
        if plan.load.hasBucket { facts.append(("bucket", size(plan.bucketBytes))) }
        return Table.facts(facts).text
    }

    /// The second paragraph: the nodes, memory, disks and bandwidth for that load.
    private var needs: String {
        let reasons = CapacityPlan.Limit.allCases.map { "\($0) \(count(plan.nodes(for: $0)))" }
        let groups = plan.membershipGroups == 1 ? "group" : "groups"
        return Table.facts([
            ("nodes", "\(count(plan.nodes)) (for \(reasons.joined(separator: ", ")))"),
            ("limit", plan.limit.rawValue),
            ("machines", machines),
            ("shards", count(plan.messageGroups)),
            ("accounts", "\(count(plan.membershipGroups)) membership \(groups)"),
            ("memory", shared(plan.memoryBytes)),
            ("disks", shared(plan.diskBytes)),
            ("growth", "\(size(plan.diskBytesPerYear)) of history a year"),
            ("bandwidth", "\(size(plan.networkBytesPerSecond)) a second at the peak"),
            ("busy cores", "\(count(plan.busyCores)) at the peak"),
            ("overhead", overhead),
            (
                "new disk",
                "up to \(Quantity.seconds(plan.replacementSeconds)) to copy one node's data"
            ),
            ("backups", "\(size(plan.backupBytesPerSecond)) a second, day and night"),
        ]).text
    }

    private var machines: String {
        let (cores, memory) = (plan.load[.machineCores], plan.load[.machineGibibytes])
        let nodes =
            plan.nodesPerMachine > 1 ? ", up to \(count(plan.nodesPerMachine)) nodes each" : ""
        return "\(count(plan.machines)) with \(count(cores)) cores, \(count(memory))GiB\(nodes)"
    }

    /// The microseconds that each operation takes on the nodes' first threads, which run the event
    /// loops.
    private var firstThreadTimes: JSONValue {
        let times = plan.firstThreadTimes
        let whole = { (time: Double) in JSONValue.integer(Int64(time.rounded())) }
        return [
            "connect": whole(times.connect), "sync": whole(times.sync),
            "message": whole(times.message), "notification": whole(times.notification),
        ]
    }

    /// What each node spends on keeping track of all nodes, groups and sessions.
    private var overhead: String {
        let share = plan.overheadShare < 1 ? Quantity.percent(plan.overheadShare) : "all"
        return "\(share) of each node's first thread, \(size(plan.overhead.memoryBytes)) of memory"
    }

    private var verdict: String {
        let result =
            plan.obstacles.isEmpty
            ? "This is within Rookery's limits. It is an estimate: test it with chatbench."
            : "Rookery cannot serve this today:"
        return ([result] + plan.obstacles.map { "- " + $0 } + [""]).joined(separator: "\n")
    }

    private var json: String {
        let figures: [(StaticString, Double)] = [
            ("messages_per_day", plan.messagesPerDay), ("connections", plan.connections),
            ("peak_messages_per_second", plan.messagesPerSecond),
            ("text_bytes_per_day", plan.textBytesPerDay), ("text_bytes", plan.textBytes),
            ("nodes", plan.nodes), ("machines", plan.machines), ("shards", plan.messageGroups),
            ("membership_groups", plan.membershipGroups), ("memory_bytes", plan.memoryBytes),
            ("disk_bytes", plan.diskBytes), ("disk_bytes_per_year", plan.diskBytesPerYear),
            ("peak_network_bytes_per_second", plan.networkBytesPerSecond),
            ("peak_cores", plan.busyCores), ("files_per_day", plan.filesPerDay),
            ("file_bytes", plan.fileBytes), ("overhead_percent", plan.overheadShare * 100),
            ("overhead_memory_bytes", plan.overhead.memoryBytes),
            ("bucket_bytes", plan.bucketBytes), ("bucket_objects", plan.bucketObjects),
            ("peak_connects_per_second", plan.connectsPerSecond),
            ("peak_notifications_per_second", plan.notificationsPerSecond),
            ("nodes_per_machine", plan.nodesPerMachine), ("spare_disk_bytes", plan.spareDiskBytes),
            ("replacement_seconds", plan.replacementSeconds),
            ("backup_bytes_per_second", plan.backupBytesPerSecond),
        ]
        var json = JSONWriter()
        json.beginObject()
        for (key, figure) in figures {
            json.key(key)
            json.value(
                Int64(exactly: figure.rounded(.up)).map(JSONValue.integer) ?? .number(figure))
        }
        json.member("limit", plan.limit.rawValue)
        json.member("fits", plan.obstacles.isEmpty)
        json.key("obstacles")
        json.value(JSONValue.array(plan.obstacles.map(JSONValue.text)))
        json.key("first_thread_us")
        json.value(firstThreadTimes)
        json.key("costs")
        plan.costs.write(into: &json)
        json.endObject()
        return json.take().line
    }

    /// A size for the whole cluster, and each machine's share of it.
    private func shared(_ bytes: Double) -> String {
        "\(size(bytes)), \(size(bytes / plan.machines)) a machine"
    }

    private func size(_ bytes: Double) -> String { Quantity.bytes(estimated: bytes) }

    /// The bounds of the inputs and costs keep every count below 2^63.
    private func count(_ number: Double) -> String { Int(number.rounded(.up)).groupedDigits }
}
