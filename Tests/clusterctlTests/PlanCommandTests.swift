import AdminWire
import Base
import clusterctl
import SystemIO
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

    @Test("500 million users write 2 TB a day, which no cluster holds for five years")
    func largeService() throws {
        let plan = try plan("--users 500M --messages 40 --years 5")
        #expect(plan["text_bytes_per_day"] == 2_000_000_000_000)
        #expect(plan["text_bytes"] == 3_650_000_000_000_000)
        #expect(plan["fits"] == false)
        #expect(plan["obstacles"]?.array?.first?.string == "A cluster has at most 100 nodes.")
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
        #expect(try plan("--users 100M --messages 0 --chats 1 --online 1")["fits"] == true)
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
        let cluster = try TestCluster([nil])
        let costs = PlanCosts([.accountMemory: 1_000, .messageDisk: 100, .messageTime: 20])
        try cluster.folder.replace("costs", by: costs.encoded())
        let plan = try plan("\(line) --costs \(cluster.folder.path(of: "costs"))")
        #expect(plan["limit"]?.string == limit)
        #expect(plan["nodes"]?.integer == nodes)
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
            + " --chats 10k --replicas 7 --memory 1 --disk 32"
            + " --costs \(cluster.folder.path(of: "costs"))"
        #expect(run(line).contains("cannot serve"))
    }

    @Test("the manual shows what the program prints, and its costs")
    func manual() throws {
        let root = Folder(#filePath).parent.parent.parent
        let page = try #require(try root.read("Sources/Manual/sizing.md").text)
        #expect(page.contains(run("--users 1B --messages 100 --years 5")))
        let costs = try PlanCosts(from: try #require(try plan("")["costs"]))
        for cost in PlanCosts.Cost.allCases {
            let value = Int(exactly: costs[cost])?.groupedDigits ?? "\(costs[cost])"
            #expect(page.contains("| `\(cost.rawValue)` | \(value) |"))
        }
    }
}
