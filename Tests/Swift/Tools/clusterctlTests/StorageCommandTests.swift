import AdminWire
import Base
import HTTPWire
import Testing
import clusterctl

struct StorageCommandTests {
    private static let show = "GET /admin/v1/storage"
    private static let scrub = "POST /admin/v1/storage/scrub"

    private static func status(_ node: UInt16, events: [(Int64, String)] = []) -> StorageStatus {
        var status = StorageStatus(node: NodeID(node))
        (status.freeBytes, status.totalBytes) = (3 << 30, 8 << 30)
        status.groups = [UInt32(100), 101].map { number in
            var group = StorageStatus.Group(group: ReplicaGroupID(number))
            (group.flushes, group.runs, group.runBytes) = (9, 2, 3 << 20)
            (group.openBytes, group.rowBytes, group.chats) = (512, 660, 10)
            return group
        }
        status.events = events.map {
            .init(time: WallTime(milliseconds: $0.0), file: "history-100-1-8", text: $0.1)
        }
        return status
    }

    private static func script(
        _ request: String, _ status: StorageStatus
    ) -> [String: [AdminResponder.Reply]] {
        [request: [.init(body: status.encoded())]]
    }

    @Test("a purge says why expired messages stay, and can accept the time first")
    func purges() throws {
        let purge = "POST /admin/v1/storage/purge"
        var (blind, leader) = (Self.status(1), Self.status(2))
        (blind.lacksClocks, leader.jumpedGroups) = (true, [ReplicaGroupID(101)])
        for (answer, reason) in [(blind, "too few nodes"), (Self.status(1), "stay in g101")] {
            let cluster = try TestCluster([
                Self.script(purge, answer), Self.script(Self.show, leader),
            ])
            let (status, _, errors) = cluster.run("storage", "purge", "--node", "1")
            #expect(status == .bad && errors.contains(reason), "\(errors)")
        }
        let reply = [AdminResponder.Reply(body: Self.status(1).encoded())]
        let cluster = try TestCluster([
            ["POST /admin/v1/storage/accept-time": reply, purge: reply, Self.show: reply]
        ])
        #expect(cluster.run("storage", "purge", "--accept-time").status == .good)
        #expect(cluster.responders.first??.requests.count == 3)
    }

    @Test("nodes, replicas and events are shown, and a node that is down is named")
    func shows() throws {
        var third = Self.status(3, events: [(1_000, "damaged"), (3_000, "repaired from n1")])
        (third.cacheHits, third.cacheMisses) = (3, 1)
        (third.scrubbedBytes, third.scrubBytes, third.scrubsCompleted) = (1, 10, 4)
        (third.damagedCount, third.repairedCount, third.peerReads) = (2, 1, 7)
        (third.groups[1].missingFlushes, third.groups[1].mergeDebtBytes) = (8, 2_048)
        third.groups[0].unwrittenFlushes = 1
        let first = Self.status(1, events: [(2_000, "missing\u{1B}[J")])
        let cluster = try TestCluster([
            Self.script(Self.show, first), nil, Self.script(Self.show, third),
        ])
        let (status, output, errors) = cluster.run("storage")
        #expect(status == .good)
        #expect(
            output == """
                NODE    SIZE  HISTORY FILES  FLUSHES  MERGE DEBT  CACHE HITS  SCRUB  SCRUBS  DAMAGED  REPAIRED  PEER READS              FREE
                n1    6.0MiB              4       18          0B           -      -       0        0         0           0  3.0GiB of 8.0GiB
                n2         -              -        -           -           -      -       -        -         -           -                 -
                n3    6.0MiB              4       18      2.0KiB       75.0%  10.0%       4        2         1           7  3.0GiB of 8.0GiB

                GROUP  NODE    SIZE  HISTORY FILES  FLUSHES  UNWRITTEN  MISSING  MERGE DEBT  OPEN  CHATS  CHAT STATE  ATTACHMENTS  SHARED FILES
                g100   n1    3.0MiB              2        9          0        0          0B  512B     10        660B           0B             0
                g100   n3    3.0MiB              2        9          1        0          0B  512B     10        660B           0B             0
                g101   n1    3.0MiB              2        9          0        0          0B  512B     10        660B           0B             0
                g101   n3    3.0MiB              2        9          0        8      2.0KiB  512B     10        660B           0B             0

                TIME                      NODE  FILE             EVENT
                1970-01-01T00:00:01.000Z  n3    history-100-1-8  damaged
                1970-01-01T00:00:02.000Z  n1    history-100-1-8  missing?[J
                1970-01-01T00:00:03.000Z  n3    history-100-1-8  repaired from n1

                """)
        #expect(errors.hasPrefix("node 2: "))
        let json = cluster.run("storage", "--json").output
        #expect(try StorageStatus.decodeList(Bytes(json)) == [first, third])
    }

    @Test(
        "the exit status is 3 if no node answers", arguments: [["storage"], ["storage", "scrub"]])
    func allDown(_ words: [String]) throws {
        let (status, _, errors) = try TestCluster([nil, nil]).run(words)
        #expect(status == .unreachable)
        #expect(errors.contains("node 1: ") && errors.contains("node 2: "))
    }

    @Test("a scrub begins on all nodes, and fails if one of them is down")
    func scrubsAll() throws {
        let cluster = try TestCluster([
            Self.script(Self.scrub, Self.status(1)), Self.script(Self.scrub, Self.status(2)), nil,
        ])
        let (status, output, errors) = cluster.run("storage", "scrub")
        #expect(status == .bad)
        #expect(output == "n1 began a scrub\nn2 began a scrub\n")
        #expect(errors.hasPrefix("node 3: "))
    }

    @Test("a scrub begins only on the named node", arguments: [["2"], ["n2"], ["--node", "2"]])
    func scrubsOne(_ words: [String]) throws {
        let cluster = try TestCluster([[:], Self.script(Self.scrub, Self.status(2))])
        let (status, output, _) = cluster.run(["storage", "scrub", "--json"] + words)
        #expect(status == .good)
        #expect(try StorageStatus.decodeList(Bytes(output)) == [Self.status(2)])
        #expect(cluster.responders.first??.requests.isEmpty == true)
    }

    @Test(
        "a wrong scrub is refused before a node is asked",
        arguments: [
            (["n7"], "no such node"), (["anna"], "is not a node's number"),
            (["1", "--node", "1"], "exclude each other"), (["--watch"], "--watch works only with"),
        ])
    func refuses(_ words: [String], _ message: String) throws {
        let cluster = try TestCluster([[:]])
        let (status, _, errors) = cluster.run(["storage", "scrub"] + words)
        #expect(status == .usage)
        #expect(errors.contains(message))
        #expect(cluster.responders.first??.requests.isEmpty == true)
    }

    @Test("it can be watched until the reader leaves")
    func watches() throws {
        struct LeavingConsole: Console {
            var output = ""
            var hasFailed: Bool { !output.isEmpty }

            mutating func write(_ text: String) { output += text }
            mutating func writeError(_ line: String) { #expect(line.contains("not be written")) }
        }
        let cluster = try TestCluster([Self.script(Self.show, Self.status(1))])
        defer { withExtendedLifetime(cluster) {} }
        var console = LeavingConsole()
        let words = ["storage", "--watch", "--json", "--config", cluster.config]
        #expect(ClusterControl.run(words, &console) == .bad)
        #expect(try StorageStatus.decodeList(Bytes(console.output)) == [Self.status(1)])
    }

    @Test("shells complete it", arguments: ["bash", "zsh", "fish"])
    func completes(_ shell: String) {
        var console = RecordingConsole()
        #expect(ClusterControl.run(["completions", shell], &console) == .good)
        #expect(console.output.contains("/storage/scrub"))
    }
}
