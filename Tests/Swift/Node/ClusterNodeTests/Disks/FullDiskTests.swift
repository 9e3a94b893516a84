import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import LogStorage
import Placement
import Settings
import TestSupport
import Testing

@Suite("A node with a full disk")
struct FullDiskTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))
    private static let full = DiskSpace(freeBytes: 0, totalBytes: 1 << 30)
    private static let ample = DiskSpace(freeBytes: 1 << 29, totalBytes: 1 << 30)

    /// Posts large texts until one is refused; answers those that were taken.
    private func fill(
        _ cluster: inout Cluster, _ chat: ChatID, _ person: Person, at node: Int
    ) throws -> [String] {
        var taken: [String] = []
        for number in 1...40 as ClosedRange<UInt64> {
            let text = "\(number) " + String(repeating: "x", count: 3_000)
            let answer = try cluster.call(
                .postMessage(chat), cluster.draft(number, text), by: person, at: node)
            guard answer.status != 201 else {
                taken.append(text)
                continue
            }
            let report = try ErrorReport(decoding: answer.body)
            #expect(answer.status == 503)
            #expect(report.code == .overloaded)
            #expect(report.code.retry == .same)
            #expect(report.afterMilliseconds == 5_000)
            return taken
        }
        Issue.record("a full disk took \(taken.count) messages")
        return taken
    }

    /// A log without a reserve would end the process when it needs its next segment.
    @Test("begins no log without space for its reserve")
    func newLog() throws {
        let cluster = try Cluster(1, shards: 1)
        let plan = cluster.nodes[0].plan
        let needed = (plan.settings.log.spareSegments + 2) * plan.settings.log.segmentBytes
        var directives: [NodeDirective] = []
        #expect(throws: NodeStartFailure.noSpace(freeBytes: needed - 1, neededBytes: needed)) {
            try NodeInstance.start(
                plan, files: StoredFiles(SortedMap(), freeBytes: needed - 1),
                incarnation: Incarnation(1), seed: 1, at: cluster.moment(0), into: &directives)
        }
        #expect(directives.isEmpty)
    }

    @Test("rejects writes, serves reads, starts again, and goes on when there is space")
    func alone() throws {
        var cluster = try Cluster(1, shards: 1)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        cluster.tell(0, .diskMeasured(Self.full))
        let taken = try fill(&cluster, chat, anna, at: 0)
        #expect(taken.count > 2)
        #expect(try cluster.texts(of: chat, by: bert, at: 0) == taken)
        let status = try NodeStatus.decodeList(try cluster.ask(AdminRoutes.nodes(), at: 0).body)
        #expect(status.first?.disk == .full)
        #expect(status.first?.state == .ready)

        cluster.kill(0)
        try cluster.start(0)
        cluster.tell(0, .diskMeasured(Self.full))
        let isLedAgain = cluster.waitForLeaders()
        #expect(isLedAgain)
        #expect(try cluster.texts(of: chat, by: bert, at: 0) == taken)

        cluster.tell(0, .diskMeasured(Self.ample))
        _ = try cluster.post(99, "again", to: chat, by: anna, at: 0)
        #expect(try cluster.texts(of: chat, by: bert, at: 0) == taken + ["again"])
        #expect(cluster.nodes[0].halt == nil)
    }

    @Test("writes nothing for an attempt at a backup until there is space")
    func backupAttempt() throws {
        var cluster: Cluster = try Cluster(1, shards: 1) { $0.backupAgeMaximum = .seconds(2) }
        cluster.nodes[0].instance?.beginMonitoring(pages: [], replicasCount: 1)
        let isLed: Bool = cluster.waitForLeaders()
        #expect(isLed)
        func recordsAttempt() throws -> Bool {
            let attempt = AdminRoutes.backup(BackupRequest(.attempted, of: 0))
            let response = try cluster.ask(attempt, at: 0)
            #expect(response.status == 200)
            cluster.pass(.seconds(8))
            let problems = try Problem.decodeList(
                try cluster.ask(AdminRoutes.problems(), at: 0).body)
            return problems.contains { $0.code == "backup_old" }
        }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        cluster.tell(0, .diskMeasured(Self.full))
        _ = try fill(&cluster, chat, anna, at: 0)
        #expect(try !recordsAttempt())

        cluster.tell(0, .diskMeasured(Self.ample))
        cluster.pass(.seconds(2))
        #expect(try recordsAttempt())
    }

    @Test(
        "with most others: the leader rejects writes, and serves reads after an election",
        .needsOptimizer)
    func majority() throws {
        var cluster = try Cluster(3, shards: 1)
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        cluster.pass(.seconds(12))
        let leader = try #require(cluster.leader(of: Self.group))
        for node in 0..<3 where node != leader { cluster.tell(node, .diskMeasured(Self.full)) }
        var statuses: [Int] = []
        for number in 1...40 as ClosedRange<UInt64> where statuses.last != 503 {
            let body = cluster.draft(number, String(repeating: "x", count: 3_000))
            statuses.append(try cluster.call(.postMessage(chat), body, by: anna, at: leader).status)
        }
        #expect(statuses.drop { $0 == 201 } == [504, 503])

        cluster.kill(leader)
        try cluster.start(leader)
        // Only the old leader has the last command, so it wins against one other voter.
        cluster.kill((leader + 1) % 3)
        cluster.pass(.seconds(8))
        #expect(cluster.leader(of: Self.group) == leader)
        #expect(try cluster.texts(of: chat, by: anna, at: leader).count == statuses.count - 1)
    }

    @Test("takes a snapshot that did not fit as soon as it has space", .needsOptimizer)
    func waitingSnapshot() throws {
        var cluster = try Cluster(3, shards: 1) {
            $0.replica.snapshotLogEntries = 10
            $0.replica.keptEntries = 2
        }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        let away = try cluster.follower(of: Self.group)
        cluster.cutOff(away)
        cluster.pass(.seconds(3))
        for number in 1...60 as ClosedRange<UInt64> {
            let text = String(repeating: "x", count: 3_000)
            _ = try cluster.post(number, text, to: chat, by: anna, at: (away + 1) % 3)
        }
        cluster.tell(away, .diskMeasured(Self.full))
        cluster.nodes[away].isCutOff = false
        cluster.pass(.seconds(5))
        #expect(!cluster.agrees(on: Self.group))

        cluster.tell(away, .diskMeasured(Self.ample))
        let hasCaughtUp = cluster.run(atMost: .seconds(3)) { $0.agrees(on: Self.group) }
        #expect(hasCaughtUp)
    }

    @Test(
        "gives its leaderships to nodes with space, and the others go on without it",
        .needsOptimizer)
    func amongOthers() throws {
        var cluster = try Cluster(3, shards: 1)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        cluster.pass(.seconds(12))
        let old = try #require(cluster.leader(of: Self.group))
        // The cluster must write the second format, which has the offer.
        #expect(cluster.nodes[old].instance?.format == .newest)
        cluster.tell(old, .diskMeasured(Self.full))
        let isMoved = cluster.run { cluster in
            cluster.groups.allSatisfy { group in
                cluster.leader(of: group.id).map { $0 != old } ?? false
            }
        }
        #expect(isMoved)
        for number in 1...60 as ClosedRange<UInt64> {
            let text = "\(number) " + String(repeating: "x", count: 3_000)
            _ = try cluster.post(number, text, to: chat, by: anna, at: old)
        }
        #expect(try cluster.texts(of: chat, by: bert, at: old).count == 60)
        #expect(cluster.nodes.allSatisfy { $0.halt == nil })
        cluster.tell(old, .diskMeasured(Self.ample))
        let hasCaughtUp = cluster.run { $0.hasConverged }
        #expect(hasCaughtUp)
    }
}
