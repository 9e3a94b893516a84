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

    /// With these costs, and 0 for all others.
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
        #expect(plan["obstacles"]?.array?.first?.string == "A cluster has at most 256 nodes.")
    }

    @Test(
        "groups double with their size, up to one for each partition",
        arguments: [
            ("--users 10", 6, 1),
            // Snapshots of 1.3 GiB in groups of 256 MiB; 1.6 TiB of history in groups of 64 GiB.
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
            // 300 million stored accounts of 1,000 bytes, at 31.75 GiB a node.
            ("--users 100M --messages 0 --online 0", "memory", 9),
            // 43.8 billion stored messages of 200 bytes, at 1,015 GiB a node.
            ("--users 1M --online 0 --disk 1024", "disks", 9),
            // 100,000 messages a second at 3 times 20 us, on half of each thread.
            ("--users 1M --messages 8640 --peak 1 --years 0", "processors", 12),
            ("--users 1M --online 70 --years 0", "connections", 7),
        ])
    func limits(line: String, limit: String, nodes: Int64) throws {
        let plan = try plan(
            line,
            costs: [
                .accountMemory: 1_000, .messageDisk: 100, .messageTime: 20,
                .firstThreadPercent: 100,
            ])
        #expect(plan["limit"]?.string == limit)
        #expect(plan["nodes"]?.integer == nodes)
    }

    @Test(
        "receipts, TLS and cores count",
        arguments: [
            // 100,000 messages a second take 6 cores, half of that on first threads.
            ("--receipts 0 --tls 0", 6, 6, 6),
            // Receipts add 10 cores for each reader.
            ("--tls 0", 16, 16, 16), ("--tls 0 --deliveries 3 --receipts 50", 16, 16, 16),
            // TLS adds 4 cores for deliveries and 10 for connects, on two threads of each node.
            ("--receipts 0 --connects 864", 20, 17, 17),
            ("--receipts 0 --connects 864 --cores 2", 20, 34, 34),
            ("--tls 0 --cores 32", 16, 16, 4),
        ])
    func processors(line: String, cores: Int64, nodes: Int64, machines: Int64) throws {
        let plan = try plan(
            "--users 1M --messages 8640 --peak 1 --years 0 " + line,
            costs: [
                .messageTime: 20, .receiptTime: 100, .tlsDeliveryTime: 20, .tlsConnectTime: 1_000,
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
            "--costs /dev/null", "--costs /nowhere",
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
            + " --chats 10k --connects 10k --replicas 7 --memory 1 --disk 32"
            + " --costs \(cluster.folder.path(of: "costs"))"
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
        let example = "--users 1B --messages 100 --years 5"
        let start = try #require(lines.firstIndex(of: "$ clusterctl plan \(example)")) + 1
        let end = try #require(lines[start...].firstIndex(of: "```"))
        lines[start..<end] = [String(run(example).dropLast())]
        let millions = try stride(from: 5, to: 200, by: 5).filter {
            try plan("--users \($0)M")["fits"] == true
        }
        let opening = "With the default inputs, 256 nodes serve about"
        let sentence = try #require(lines.firstIndex { $0.hasPrefix(opening) })
        lines[sentence] = "\(opening) \(try #require(millions.last)) million users for one year."

        let expected = lines.joined(separator: "\n")
        if getenv("REWRITE") != nil { try folder.replace("sizing.md", by: Bytes(expected)) }
        #expect(try folder.read("sizing.md").text == expected)
    }

    /// Messages a day, machines, both kinds of groups, and the memory and disk of each machine.
    private func sizes(users: Int) -> [String] {
        let facts = run("--users \(users)").split(separator: "\n").map { $0.split(separator: " ") }
        let places = [
            ("messages", 1), ("machines", 1), ("shards", 1), ("accounts", 1), ("memory", 2),
            ("disks", 2),
        ]
        return places.map { name, place in
            String(facts.first { $0.first == name[...] }?[place] ?? "")
        }
    }
}
