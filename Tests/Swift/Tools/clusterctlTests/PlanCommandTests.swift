import AdminWire
import Base
import clusterctl
import Glibc
import SystemIO
import TestSupport
import Testing

struct PlanCommandTests {
    private func run(_ line: String, expecting status: ControlStatus = .good) -> String {
        var console = RecordingConsole()
        let words = ["plan"] + line.split(separator: " ").map(String.init)
        #expect(ClusterControl.run(words, &console) == status)
        return console.output + console.errors
    }

    private func plan(_ line: String) throws -> JSONValue {
        try JSONValue.parse(Bytes(run(line + " --json")))
    }

    /// With these costs, and 0 for all others. The counted times follow `messageTime`.
    private func plan(_ line: String, costs: [PlanCosts.Cost: Double]) throws -> JSONValue {
        let cluster = try TestCluster([nil])
        var all = PlanCosts()
        for cost in PlanCosts.Cost.allCases { all[cost] = costs[cost] ?? 0 }
        try cluster.folder.replace("costs", by: all.encoded())
        return try plan("\(line) --costs \(cluster.folder.path(of: "costs"))")
    }

    private func costs(_ line: String) throws -> PlanCosts {
        try PlanCosts(from: try #require(try plan(line)["costs"]))
    }

    @Test("500 million users write 2 TB a day, which no cluster holds for five years")
    func largeService() throws {
        let plan = try plan("--users 500M --messages 40 --years 5")
        #expect(plan["text_bytes_per_day"] == 2_000_000_000_000)
        #expect(plan["text_bytes"] == 3_650_000_000_000_000)
        #expect(plan["fits"] == false)
        #expect(plan["obstacles"]?.array?.first?.string == "A cluster has at most 512 nodes.")
    }

    @Test("50 million users fit at five times their average rate, but their files do not")
    func fiftyMillion() throws {
        let line = "--users 50M " + Self.fiveYears
        #expect(try plan(line)["fits"] == true)
        #expect(try plan(line)["limit"]?.string == "processors")
        #expect(try figure("peak_messages_per_second", of: line) == 115_741)
        #expect(try figure("peak_connects_per_second", of: line) == 57_871)
        #expect(try plan(line + " --files 1")["fits"] == false)
    }

    @Test("fewer pings make idle connections cheaper")
    func heartbeat() throws {
        // With a ping in 30 s, a million connections take 12 cores.
        func cores(_ more: String) throws -> Int64 {
            let line = "--users 1M --online 100 --nodes 10 " + more
            return try #require(try plan(line, costs: [.connectionTime: 12])["peak_cores"]?.integer)
        }
        #expect(try cores("--heartbeat 60") == cores("") - 6)
        #expect(try cores("--heartbeat 10") == cores("") + 24)
    }

    private func figure(_ key: String, of line: String) throws -> Int64 {
        try #require(try plan(line).object?[key]?.integer)
    }

    private func time(of operation: String, _ line: String) throws -> Int64 {
        try #require(try plan(line)["first_thread_us"]?.object?[operation]?.integer)
    }

    @Test(
        "lists and badges grow with what a user's chats reach", arguments: ["sync", "notification"])
    func reach(operation: String) throws {
        let lines = ["--chats 1 --shards 8", "--shards 8", "--shards 96", "--chats 50 --shards 96"]
        let times = try lines.map { try time(of: operation, "--nodes 48 " + $0) }
        #expect(zip(times, times.dropFirst()).allSatisfy { $0 < $1 })
        #expect(try time(of: operation, "--nodes 512") > time(of: operation, "--nodes 48"))
        #expect(try time(of: operation, "--nodes 1 --shards 1 --chats 0") > 0)
    }

    @Test(
        "the load fills half of what the overhead leaves of the first threads",
        arguments: [
            "--users 20M --online 0 --notified 50 --tls 0 --years 0", "--users 50M " + fiveYears,
        ])
    func firstThreads(line: String) throws {
        let rates = [
            "connect": "connects", "sync": "connects", "message": "messages",
            "notification": "notifications",
        ]
        // The overhead has 1.1 us of each connect on each node.
        let noted = try figure("peak_connects_per_second", of: line) * figure("nodes", of: line)
        var microseconds = -noted * 11 / 10
        for (operation, rate) in rates {
            microseconds +=
                try time(of: operation, line) * figure("peak_\(rate)_per_second", of: line)
        }
        // An idle connection takes 3 us of each second.
        microseconds += try 3 * figure("connections", of: line)
        let left = try figure("nodes", of: line) * (100 - figure("overhead_percent", of: line))
        #expect((47...50).contains(microseconds / 100 / left))
    }

    @Test("notifications are a share of the messages")
    func notifications() throws {
        let line = "--users 20M --notified 50"
        #expect(try figure("peak_notifications_per_second", of: line) == 23_149)
    }

    @Test("all machines get equally many nodes", arguments: ["10", "600k", "1M", "3M", "20M"])
    func evenMachines(users: String) throws {
        let line = "--users \(users) --cores 16"
        let nodes = try figure("nodes", of: line)
        #expect(try figure("machines", of: line) * figure("nodes_per_machine", of: line) == nodes)
        #expect(try plan(line + " --nodes \(nodes)") == plan(line))
    }

    @Test("a given cluster can have too few nodes or groups")
    func givenCluster() {
        #expect(run("--users 5M --nodes 3").contains("more nodes than --nodes"))
        #expect(run("--messages 10k --years 0 --shards 1").contains("so few --shards"))
    }

    @Test("two of three machines have room for all replicas, if each runs several nodes")
    func spareRoom() throws {
        let line = "--users 500k --cores 16 --nodes "
        #expect(try figure("spare_disk_bytes", of: line + "3") == 0)
        #expect(run(line + "12").contains("3 with 16 cores, 64GiB, up to 4 nodes each"))
        let stored = try figure("disk_bytes", of: line + "3") - (39 << 30)
        let shared = try figure("disk_bytes", of: line + "12") - (156 << 30)
        #expect(abs(shared - stored * 3 / 2) <= 2)
        // These disks hold the replicas, but not half as much again.
        #expect(try figure("machines", of: line + "12 --disk \((stored * 2 / 5) >> 30)") == 4)
    }

    @Test("the history decides how long a new disk takes, and how fast backups must be")
    func copies() throws {
        // The history files grow by a million bytes a second, for 365 days.
        let answer = try plan("--users 864k --messages 1k --disk 1M", costs: [:])
        #expect(answer["backup_bytes_per_second"] == 12_166_667)
        // Two sources send 64 MiB a second each.
        #expect(answer["replacement_seconds"] == 234_962)
    }

    @Test(
        "the overhead grows with nodes, groups and sessions",
        arguments: ["--online 100", "--chats 1000", "--connects 100"])
    func overhead(more: String) throws {
        func percent(_ more: String) throws -> Int64 {
            let answer = try plan("--users 20M --messages 0 " + more, costs: [:])
            return try #require(answer["overhead_percent"]?.integer)
        }
        #expect(try percent(more) > percent(""))
    }

    @Test("further nodes do not help if the overhead takes most of each one")
    func tooMuchOverhead() throws {
        let busy = try plan("--users 10M --connects 10k --years 0 --cores 4", costs: [:])
        #expect(busy["nodes"] == 10)
        #expect(
            busy["obstacles"]?.array?.map(\.string) == [
                "Tracking all nodes, groups and sessions takes most of each first thread."
            ])
        #expect(run("--users 100M --memory 1").contains("most of each machine's memory"))
    }

    @Test("files take disks in whole blocks, memory for each part, groups and bandwidth")
    func files() throws {
        // One file a second, of three parts and 245 blocks.
        let line = "--users 86400 --messages 0 --peak 1 --disk 1M --file-bytes 1M"
        let (without, with) = (try plan(line), try plan(line + " --files 1"))
        func rise(_ key: String) throws -> Int64 {
            let before = try #require(without.object?[key]?.integer)
            return try #require(with.object?[key]?.integer) - before
        }
        #expect(without["file_bytes"] == 0)
        #expect(with["file_bytes"] == 31_536_000_000_000)
        // 94,608,000 stored files of 1,003,520 bytes.
        #expect(try rise("disk_bytes_per_year") == 94_941_020_160_000)
        #expect(try rise("peak_network_bytes_per_second") == 5_000_000)
        // Their parts take 106 GiB, which is more than half of three machines.
        #expect(with["limit"]?.string == "memory")
        #expect(with["nodes"] == 4)
        #expect(with["shards"] == 512)
        #expect(run(line + " --files 1").contains("86,400 a day, 28.7TiB in all"))
        #expect(run("--users 10M --files 100 --file-bytes 1").contains("of file records, and"))
    }

    @Test("with a bucket, the disks keep the files of one week, and memory becomes the limit")
    func bucket() throws {
        let line = "--users 100k --messages 0 --files 1 --years 10"
        let (without, with) = (try plan(line), try plan(line + " --bucket"))
        #expect(without["limit"]?.string == "disks")
        #expect(without["bucket_bytes"] == 0)
        #expect(with["limit"]?.string == "memory")
        #expect(with["disk_bytes_per_year"] == 0)
        // The files of 3,643 days.
        #expect(with["bucket_objects"] == 364_300_000)
        #expect(with["bucket_bytes"] == 72_860_000_000_000)
        #expect(run(line + " --bucket").contains("66.3TiB"))

        let fewDays = "--messages 0 --files 1 --years 0.015625"
        #expect(try plan(fewDays + " --bucket")["bucket_bytes"] == 0)
        #expect(try plan(fewDays + " --bucket")["disk_bytes"] == plan(fewDays)["disk_bytes"])
    }

    @Test("each disk has room for the log, and for the 12 GiB that a trim needs")
    func diskReserve() throws {
        #expect(try plan("--years 0", costs: [:])["disk_bytes"]?.integer == Int64(39) << 30)
    }

    @Test("the JSON keeps its keys")
    func keys() throws {
        let answer = try plan("")
        let keys = """
            messages_per_day connections peak_messages_per_second text_bytes_per_day text_bytes \
            nodes machines shards membership_groups memory_bytes disk_bytes disk_bytes_per_year \
            peak_network_bytes_per_second peak_cores limit fits obstacles costs
            """
        for key in keys.split(separator: " ") { #expect(answer.object?[String(key)] != nil) }
    }

    @Test(
        "groups double with their size, up to one for each partition",
        arguments: [
            ("--users 10", 6, 1),
            // Snapshots of 1.9 GiB in groups of 256 MiB; 1.9 TiB of history in groups of 64 GiB.
            ("--users 1M", 32, 8),
            ("--users 10B --messages 0", 1_024, 1_024),
        ])
    func groups(line: String, shards: Int64, membershipGroups: Int64) throws {
        let plan = try plan(line)
        #expect(plan["shards"]?.integer == shards)
        #expect(plan["membership_groups"]?.integer == membershipGroups)
    }

    @Test("accounts need not fit on one machine, but each partition must")
    func partitions() throws {
        let accounts = "--users 100M --messages 0 --connects 0 --chats 1 --online 1"
        #expect(try plan(accounts)["fits"] == true)
        #expect(run("--users 1B --memory 2").contains("of accounts and members, and cannot be"))
        #expect(run("--users 1B --disk 32").contains("of history, and cannot be split"))
    }

    @Test(
        "the scarcest resource decides the number of nodes",
        arguments: [
            ("--users 10", "replicas", 3),
            // 300 million stored accounts of 1,000 bytes, at 31.7 GiB a node.
            ("--users 100M --messages 0 --online 0", "memory", 9),
            // 43.8 billion stored messages of 242 bytes with their indexes, at 1,011 GiB a node,
            // and one node more for the replicas of a lost one.
            ("--users 1M --online 0 --disk 1024", "disks", 11),
            // 100,000 messages a second at 2 times 30 us, on half of each thread, fill 12 nodes
            // exactly. The overhead adds a machine with two.
            ("--users 1M --messages 8640 --peak 1 --years 0 --cores 4", "processors", 14),
            ("--users 1M --online 80 --years 0 --cores 4", "connections", 8),
        ])
    func limits(line: String, limit: String, nodes: Int64) throws {
        let plan = try plan(
            line,
            costs: [
                .accountMemory: 1_000, .messageDisk: 100, .deliveryTime: 30,
                .firstThreadPercent: 100,
            ])
        #expect(plan["limit"]?.string == limit)
        #expect(plan["nodes"]?.integer == nodes)
    }

    @Test(
        "receipts, TLS and cores count",
        arguments: [
            // 100,000 messages a second take 6 cores, half of that on first threads. The overhead
            // adds to the cores, and adds a machine where first threads decide.
            ("--receipts 0 --tls 0 --cores 4", 7, 8, 4),
            // Receipts add 10 cores for each reader.
            ("--tls 0 --cores 4", 17, 18, 9),
            ("--tls 0 --deliveries 3 --receipts 35 --cores 4", 17, 18, 9),
            // TLS adds 4 cores for deliveries and 10 for connects, on one thread of each node.
            ("--receipts 0 --connects 864 --cores 4", 21, 34, 17),
            ("--receipts 0 --connects 864 --cores 2", 21, 34, 34),
            // A machine runs one node for every two cores, and has eight cores by default.
            ("--tls 0", 17, 20, 5),
        ])
    func processors(line: String, cores: Int64, nodes: Int64, machines: Int64) throws {
        let plan = try plan(
            "--users 1M --messages 8640 --peak 1 --years 0 " + line,
            costs: [
                .deliveryTime: 30, .receiptTime: 100, .tlsDeliveryTime: 20, .tlsConnectTime: 1_000,
                .firstThreadPercent: 50,
            ])
        #expect(plan["peak_cores"]?.integer == cores)
        #expect(plan["nodes"]?.integer == nodes)
        #expect(plan["machines"]?.integer == machines)
    }

    @Test("a file of an earlier release gets the built-in costs that it lacks")
    func earlierCosts() throws {
        let cluster = try TestCluster([nil])
        let file = PlanCosts([.messageTime: 20]).encoded()
        #expect(try JSONValue.parse(file)["receipt_cpu_us"] == nil)
        try cluster.folder.replace("costs", by: file)
        let used = try costs("--costs \(cluster.folder.path(of: "costs"))")
        #expect(used[.messageTime] == 20)
        #expect(used[.receiptTime] == (try costs(""))[.receiptTime])
        #expect(used[.receiptTime] > 0)
    }

    @Test(
        "a wrong input is named",
        arguments: [
            "--users 0", "--users 11B", "--users M", "--years nan", "--replicas 2.5",
            "--costs /dev/null", "--costs /nowhere", "--files 1001", "--file-bytes 0",
            "--notified 11k", "--nodes 513", "--nodes 1.5", "--shards 1025", "--heartbeat 0",
        ])
    func wrongInput(line: String) {
        #expect(run(line, expecting: .usage).hasPrefix(line + ": "))
    }

    @Test("the largest inputs and costs get an answer")
    func largestInputs() throws {
        let cluster = try TestCluster([nil])
        var costs = PlanCosts()
        for cost in PlanCosts.Cost.allCases { costs[cost] = 1e7 }
        try cluster.folder.replace("costs", by: costs.encoded())
        let line =
            "--users 10B --messages 10k --years 100 --peak 100 --text-bytes 100k --deliveries 10k"
            + " --chats 10k --connects 10k --notified 10k --replicas 7 --memory 1 --disk 32"
            + " --files 1k --file-bytes 1B --costs \(cluster.folder.path(of: "costs"))"
        #expect(run(line + " --bucket").contains("cannot serve"))
        #expect(run(line).contains("cannot serve"))
    }

    @Test("the manual shows what the program prints, and its costs; REWRITE=1 updates it")
    func manual() throws {
        let folder = Folder(Repository.path("Sources/Manual"))
        let page = try #require(try folder.read("sizing.md").text)
        var lines = page.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)

        /// Replaces the cells that follow the first one, in the row that begins with it.
        func setRow(_ cells: [String]) throws {
            let row = try #require(lines.firstIndex { $0.hasPrefix("| \(cells[0]) |") })
            let kept = lines[row].split(separator: "|").dropFirst(cells.count)
            lines[row] = "| \(cells.joined(separator: " | ")) |" + kept.map { $0 + "|" }.joined()
        }
        for users in [1_000, 10_000, 100_000, 1_000_000, 10_000_000] {
            try setRow([users.groupedDigits] + sizes(users: users))
        }
        let costs = try costs("")
        for cost in PlanCosts.Cost.allCases {
            let value = Int(exactly: costs[cost])?.groupedDigits ?? "\(costs[cost])"
            try setRow(["`\(cost.rawValue)`", value])
        }
        let example = "--users 50M " + Self.fiveYears
        let start = try #require(lines.firstIndex(of: "$ clusterctl plan \(example)")) + 1
        let end = try #require(lines[start...].firstIndex(of: "```"))
        lines[start..<end] = [String(run(example).dropLast())]
        try expectPage("sizing.md", in: folder, toBe: withScale(lines.joined(separator: "\n")))
    }

    @Test("the README says on how many nodes 50 million users fit; REWRITE=1 updates it")
    func readme() throws {
        let folder = Folder(Repository.path("."))
        let page = try #require(try folder.read("README.md").text)
        try expectPage("README.md", in: folder, toBe: withScale(page))
    }

    private static let fiveYears = "--years 5 --disk 16384 --cores 4"

    private func expectPage(_ name: String, in folder: Folder, toBe expected: String) throws {
        if getenv("REWRITE") != nil { try folder.replace(name, by: Bytes(expected)) }
        #expect(try folder.read(name).text == expected)
    }

    /// Replaces the number in the sentence on scale.
    private func withScale(_ page: String) throws -> String {
        let start = try #require(page.firstRange(of: "million daily users fit on ")).upperBound
        let nodes = try figure("nodes", of: "--users 50M " + Self.fiveYears)
        return page[..<start] + "\(nodes)" + page[start...].drop(while: \.isNumber)
    }

    /// Messages a day, nodes, machines, both kinds of groups, and a machine's memory and disk.
    private func sizes(users: Int) -> [String] {
        let facts = run("--users \(users)").split(separator: "\n").map { $0.split(separator: " ") }
        let places = [
            ("messages", 1), ("nodes", 1), ("machines", 1), ("shards", 1), ("accounts", 1),
            ("memory", 2),
            ("disks", 2),
        ]
        return places.map { name, place in
            String(facts.first { $0.first == name[...] }?[place] ?? "")
        }
    }
}
