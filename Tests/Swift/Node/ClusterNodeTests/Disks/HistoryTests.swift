import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import HistoryStorage
import LogStorage
import Placement
import Raft
import Settings
import TestSupport
import Testing
import ZooKeeperWire

@Suite("History on disk")
struct HistoryTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))

    /// A chat of which most has left memory. Node 0 leads its group.
    private struct Story {
        var cluster: Cluster
        let anna: Person
        let chat: ChatID
        var texts: [String] = []

        init(nodes: Int = 3) throws {
            let plans = Cluster.plans(nodes, shards: 1, replicas: min(nodes, 3)) {
                $0.controller.balanceDelay = .seconds(3_600)
                $0.replica.sealBytes = 600
                $0.replica.keptEntries = 0
                $0.history.runsMerged = 4
            }
            cluster = try Cluster(plans: plans)
            anna = try cluster.register("anna")
            chat = try cluster.createGroup(anna, [try cluster.register("bert")], at: 0)
            try write(60)
            cluster.pass(.seconds(12))
        }

        mutating func write(_ count: Int) throws {
            for _ in 0..<count {
                texts.append("message \(texts.count)")
                cluster.pass(.milliseconds(2))
                let draft = cluster.draft(UInt64(texts.count), texts[texts.count - 1])
                let _: SendReceipt = try cluster.get(.postMessage(chat), draft, by: anna, at: 0)
            }
        }

        mutating func isWhole(at node: Int = 0) throws -> Bool {
            try cluster.texts(of: chat, by: anna, at: node) == texts
        }

        func runs(at node: Int) -> [FileName: Bytes] {
            let files = cluster.nodes[node].files.filter { RunName.isHistory($0.key) }
            return Dictionary(uniqueKeysWithValues: files.map { ($0.key, $0.value) })
        }

        func oldestRun(at node: Int) throws -> FileName {
            try #require(cluster.nodes[node].instance?.runs(of: HistoryTests.group).first).name.file
        }

        mutating func flip(_ file: FileName, at node: Int) throws {
            var bytes = try #require(cluster.nodes[node].files[file]).array
            // In a segment, the middle of what was written.
            bytes[(bytes.lastIndex { $0 != 0 } ?? 0) / 2] ^= 0x10
            cluster.nodes[node].files[file] = Bytes(bytes)
        }

        mutating func status(
            _ request: AdminCall<StorageStatus> = AdminRoutes.storage(), at node: Int
        ) throws
            -> StorageStatus
        {
            try StorageStatus.decode(try cluster.ask(request, at: node).body)
        }
    }

    @Test(.needsOptimizer) func `is the same on all nodes, and there after a restart`() throws {
        var story = try Story()
        #expect(story.runs(at: 0) == story.runs(at: 1) && story.runs(at: 0) == story.runs(at: 2))
        let group = try #require(try story.status(at: 1).groups.first)
        #expect(group.flushes >= 5 && group.runs < group.flushes && group.openBytes < 600)
        for node in 0..<3 { story.cluster.kill(node) }
        for node in 0..<3 { try story.cluster.start(node) }
        #expect(try story.isWhole())
    }

    @Test func `of format 1 moves into runs after the upgrade`() throws {
        let files = try FormatCorpus.files(in: "node", of: .first)
        let pages = try [(1 << 20, 0), (100, 1)].map { sealBytes, runsCount in
            var plans = Cluster.plans(1, shards: 1) { $0.replica.sealBytes = sealBytes }
            plans[0].cluster = "formats"
            var cluster = try Cluster(plans: plans, files: files)
            cluster.pass(.seconds(20))
            #expect(cluster.nodes[0].instance?.runs(of: Self.group).count == runsCount)
            let call = AdminRoutes.userEntries(EntriesQuery(of: UserID(1), from: nil))
            return try EntriesPage.decode(try cluster.ask(call, at: 0).body).entries
        }
        #expect(!pages[0].isEmpty && pages[0] == pages[1])
    }

    @Test(.needsOptimizer) func `keeps the order of messages that wait for a lookup`() throws {
        var story = try Story()
        let now = Cluster.wallStart + story.cluster.now / 1_000_000
        // The first id is older than flushed ones, the second is not.
        let sockets = try [now - 60_000, now].map { time in
            let id = ClientMessageID(time: WallTime(milliseconds: time), random: (9, 9))
            story.texts.append("at \(time)")
            let draft = MessageDraft(clientID: id, text: Bytes("at \(time)"))
            return try story.cluster.begin(
                .postMessage(story.chat), draft.encoded(), by: story.anna, at: 0)
        }
        story.cluster.pass(.seconds(1))
        #expect(try sockets.map { try story.cluster.answer(on: $0)?.status } == [201, 201])
        #expect(try story.isWhole())
    }

    @Test(.needsOptimizer) func `comes to an empty disk before its replica votes`() throws {
        var story = try Story()
        story.cluster.kill(2)
        story.cluster.nodes[2].files = SortedMap()
        try story.write(20)
        try story.cluster.start(2)
        let isVoter = story.cluster.run(atMost: .seconds(30)) { cluster in
            guard let raft = cluster.nodes[2].instance?.consensus(of: Self.group) else {
                return false
            }
            return raft.configuration.isVoter(raft.identity.member)
        }
        #expect(isVoter)
        // Each node merges its runs at a time of its own.
        let (new, old) = (story.runs(at: 2), story.runs(at: 0))
        let flushes = [new, old].map { Set($0.keys.compactMap(RunName.init).flatMap(\.flushes)) }
        #expect(flushes[0] == flushes[1] && !flushes[0].isEmpty)
        #expect(new.allSatisfy { old[$0.key] ?? $0.value == $0.value })
    }

    @Test(.needsOptimizer, arguments: [false, true])
    func `lets a restarted node pass the probe while an absent voter may have a missing run`(
        isLostEverywhere: Bool
    ) throws {
        var story = try Story()
        let file = try story.oldestRun(at: 0)
        for node in 0..<3 { story.cluster.kill(node) }
        for node in 0..<(isLostEverywhere ? 3 : 2) { story.cluster.nodes[node].files[file] = nil }
        // Only a node that monitors itself reports what it lacks.
        func start(_ node: Int) throws {
            try story.cluster.start(node)
            story.cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        for node in 0..<2 { try start(node) }
        #expect(try story.cluster.probe(0) == .ready)
        try start(2)
        story.cluster.pass(.seconds(3))
        #expect((story.runs(at: 0)[file] == nil) == isLostEverywhere)
    }

    @Test func `keeps a new disk's probe waiting while another voter may have a run`() throws {
        var story = try Story()
        let file = try story.oldestRun(at: 0)
        func start(_ node: Int) throws {
            story.cluster.nodes[node].files[file] = nil
            try story.cluster.start(node)
            story.cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        for node in 0..<3 { story.cluster.kill(node) }
        story.cluster.nodes[1].files = SortedMap()
        for node in 0..<3 { try start(node) }
        story.cluster.runMaintenance(seconds: 15)
        story.cluster.kill(2)
        #expect(try story.cluster.probe(1, seconds: 4) == .catchingUp)
        try start(2)
        #expect(try story.cluster.probe(1) == .ready)
    }

    @Test(.needsOptimizer) func `leaves a node with its replica`() throws {
        var story = try Story()
        #expect(try story.cluster.change(Self.group, .remove, 3) == "done")
        // The node offers its history files in its next maintenance, and the leader reads its own
        // first.
        let hasLeft = story.cluster.run(atMost: .seconds(3)) {
            !$0.nodes[2].files.keys.contains(where: RunName.isHistory)
        }
        #expect(hasLeft)
    }

    @Test(.needsOptimizer, arguments: [true, false])
    func `is read from a peer while a run is damaged or lost`(isLost: Bool) throws {
        var story = try Story()
        let file = try story.oldestRun(at: 0)
        if isLost { story.cluster.nodes[0].files[file] = nil } else { try story.flip(file, at: 0) }
        #expect(try story.isWhole())
        story.cluster.pass(.seconds(1))
        #expect(story.runs(at: 0) == story.runs(at: 1))
        let status = try story.status(at: 0)
        #expect(status.peerReads > 0 && status.damagedCount == 1 && status.repairedCount == 1)
        #expect(status.events.map(\.file) == Array(repeating: file.text, count: 3))
    }

    @Test(.needsOptimizer) func `is repaired by a scrub, like all other files`() throws {
        var story = try Story()
        let files = story.cluster.nodes[1].files.keys.filter { !SegmentNames.isSpare($0) }
        #expect(Set(files.map { $0.text.prefix(4) }) == ["hist", "mark", "snap", "wal-"])
        for (count, file) in files.enumerated() where story.cluster.nodes[1].files[file] != nil {
            let before = try story.status(at: 1).repairedCount
            try story.flip(file, at: 1)
            _ = try story.status(AdminRoutes.scrub(), at: 1)
            story.cluster.pass(.seconds(1))
            let status = try story.status(at: 1)
            #expect(status.repairedCount == before + 1, "\(count): \(file)")
            #expect(status.damagedCount == status.repairedCount)
        }
        let replica = story.cluster.replica(of: Self.group, at: 1)
        story.cluster.kill(1)
        try story.cluster.start(1)
        #expect(story.cluster.replica(of: Self.group, at: 1) == replica)
        #expect(try story.isWhole(at: 1))
    }

    @Test func `that only an absent node has delays its removal until the loss is accepted`() throws
    {
        var story = try Story()
        let file = try story.oldestRun(at: 0)
        story.cluster.kill(2)
        for node in 0..<2 {
            story.cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
            story.cluster.nodes[node].files[file] = nil
            _ = try story.status(AdminRoutes.scrub(), at: node)
        }
        story.cluster.pass(.seconds(8))
        let fewer = AdminRoutes.changeSetting(SettingsStatus.Setting(key: "replicas", value: 2))
        #expect(try story.cluster.ask(fewer, at: 0).status == 200)
        for acceptsLoss in [false, true] {
            let order = AdminRoutes.changeNode(
                NodeID(3), NodeChange(.remove, acceptsLoss: acceptsLoss))
            #expect(try story.cluster.ask(order, at: 0).status == 200)
            story.cluster.pass(.seconds(acceptsLoss ? 2 : 12))
            let roster = try RosterStatus.decode(
                try story.cluster.ask(AdminRoutes.progress(), at: 0).body)
            let row = try #require(roster[NodeID(3)])
            #expect(row.state == (acceptsLoss ? .gone : .leaving))
            #expect(row.waitsFor.contains { $0.contains(file.text) } != acceptsLoss)
        }
    }

    @Test(.needsOptimizer)
    func `on a hanging disk delays a removal until the node is stopped, as advised`() throws {
        var story = try Story(nodes: 4)
        for node in 0..<4 {
            story.cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        for work in DiskWork.allCases { story.cluster.hang(work, on: 2) }
        try story.write(1)
        let removal = AdminRoutes.changeNode(NodeID(3), NodeChange(.remove))
        #expect(try story.cluster.ask(removal, at: 0).status == 200)
        func row(after seconds: Int) throws -> RosterNode {
            story.cluster.pass(.seconds(seconds))
            let answer = try story.cluster.ask(AdminRoutes.progress(), at: 0)
            return try #require(try RosterStatus.decode(answer.body)[NodeID(3)])
        }
        let waitsFor = try row(after: 60).waitsFor
        #expect(waitsFor.contains { $0.hasSuffix("stop the node") }, "\(waitsFor)")
        story.cluster.kill(2)
        #expect(try row(after: 20).state == .gone)
    }

    @Test(.needsOptimizer)
    func `on a full disk delays a removal until there is room, as advised`() throws {
        var story = try Story(nodes: 4)
        for node in 0..<4 {
            story.cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        story.cluster.tell(2, .diskMeasured(DiskSpace(freeBytes: 0, totalBytes: 1 << 30)))
        story.cluster.pass(.seconds(2))
        // Only the coordination group's entries can use up the log's reserve.
        var client = try story.cluster.coordinationClient(at: 0)
        let data = Bytes(String(repeating: "x", count: 3_000))
        for number in 0..<80 {
            let path = ZnodePath(Bytes("/filler-\(number)"))
            let create = CreateRequest(path: path, data: data, mode: .persistent)
            _ = try story.cluster.reply(to: .create(create), for: &client)
        }
        story.cluster.pass(.seconds(5))
        #expect(story.cluster.nodes[2].instance?.isFenced == true)

        let removal = AdminRoutes.changeNode(NodeID(3), NodeChange(.remove))
        #expect(try story.cluster.ask(removal, at: 0).status == 200)
        func row(after seconds: Int) throws -> RosterNode {
            story.cluster.pass(.seconds(seconds))
            let answer = try story.cluster.ask(AdminRoutes.progress(), at: 0)
            return try #require(try RosterStatus.decode(answer.body)[NodeID(3)])
        }
        let waitsFor = try row(after: 60).waitsFor
        #expect(waitsFor.contains { $0.hasSuffix("make room on the disk") }, "\(waitsFor)")
        story.cluster.tell(2, .diskMeasured(DiskSpace(freeBytes: 1 << 29, totalBytes: 1 << 30)))
        #expect(try row(after: 30).state == .gone)
    }

    @Test func `keeps a damaged snapshot until the node is a voter again`() throws {
        var story = try Story()
        for node in 0..<3 { story.cluster.kill(node) }
        let names = story.cluster.nodes[1].files.keys
        let file = try #require(names.first { SnapshotFile.identify($0)?.group == Self.group })
        try story.flip(file, at: 1)
        let damaged = try #require(story.cluster.nodes[1].files[file])
        for node in [1, 0, 2] {
            #expect(story.cluster.nodes[1].files.values.contains(damaged))
            try story.cluster.start(node)
            story.cluster.pass(.seconds(node == 2 ? 15 : 4))
        }
        #expect(!story.cluster.nodes[1].files.values.contains(damaged))
    }

    @Test func `that no replica can read is refused with 503, and writes go on`() throws {
        var story = try Story(nodes: 1)
        let file = try story.oldestRun(at: 0)
        story.cluster.nodes[0].files[file] = nil
        let page = try story.cluster.call(
            .messages(story.chat, .after(.zero), limit: 200), by: story.anna, at: 0)
        #expect(page.status == 503)
        try story.write(1)
        story.cluster.kill(0)
        try story.cluster.start(0)
        story.cluster.pass(.seconds(15))
        try story.write(1)
    }

    @Test(.needsOptimizer) func `of another lineage is refused by name, and nothing changes`()
        throws
    {
        var story = try Story()
        let foreign = try #require(FileName("history-100-abc-1-1-abc"))
        story.cluster.kill(1)
        story.cluster.nodes[1].files[foreign] = "entries"
        let files = story.cluster.nodes[1].files
        let failure = NodeStartFailure.otherLineage(
            foreign, reason: "its lineage is not that of g100")
        #expect(throws: failure) { try story.cluster.start(1) }
        #expect(story.cluster.nodes[1].files == files)
    }

    @Test(.needsOptimizer)
    func `of an abandoned history displaces nothing at a start`() throws {
        var story = try Story()
        let foreign = Self.abandoned(like: try #require(RunName(try story.oldestRun(at: 1))))
        story.cluster.kill(1)
        story.cluster.nodes[1].files[foreign] = "entries"
        try story.cluster.start(1)
        story.cluster.pass(.seconds(2))
        #expect(story.runs(at: 1) == story.runs(at: 0))
    }

    /// Format 6 has recorded no stamps, so the node cannot tell which of the two files is its own.
    @Test func `of an abandoned history stops a start on flushes of format 6`() throws {
        var cluster = try RecordedCluster(name: "format-6", format: .sixth).stopped()
        let own = try #require(cluster.nodes[1].files.keys.compactMap { RunName($0) }.first)
        let foreign = Self.abandoned(like: own)
        cluster.nodes[1].files[foreign] = "entries"
        let failure = #expect(throws: NodeStartFailure.self) { try cluster.start(1) }
        guard case .otherLineage(let file, let reason)? = failure else {
            Issue.record("the start ended with \(String(describing: failure))")
            return
        }
        #expect([own.file, foreign].allSatisfy { "\(file) \(reason)".contains($0.text) })
    }

    /// The name of a history file with the same flushes, but with another stamp.
    private static func abandoned(like own: RunName) -> FileName {
        let other = HistoryFlush(lineage: own.last.lineage, number: own.last.number, stamp: 0)
        return RunName(group: own.group, first: own.first, last: other).file
    }
}
