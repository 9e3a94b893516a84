import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import LogStorage
import Placement
import Raft
import Settings
import TestSupport
import Testing

@Suite("A node whose disk hangs or has no inodes")
struct HangingDiskTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))

    /// A chat of which most has left memory. Node 0 leads its group.
    struct Story {
        var cluster: Cluster
        let anna: Person
        let chat: ChatID
        var texts: [String] = []

        init(nodes: Int = 3, _ change: (inout NodeSettings) -> Void = { _ in }) throws {
            cluster = try Cluster(nodes, shards: 1) {
                $0.replica.sealBytes = 600
                $0.replica.keptEntries = 0
                change(&$0)
            }
            anna = try cluster.register("anna")
            chat = try cluster.createGroup(anna, [], at: 0)
            for _ in 0..<20 { try #require(try write() == 201) }
            cluster.pass(.seconds(12))
            try #require(cluster.leader(of: HangingDiskTests.group) == 0)
        }

        /// Returns the status.
        mutating func write(at node: Int = 0) throws -> Int {
            let text = "message \(texts.count)"
            cluster.pass(.milliseconds(2))
            let draft = cluster.draft(UInt64(texts.count + 1), text)
            let status = try cluster.call(.postMessage(chat), draft, by: anna, at: node).status
            if status == 201 { texts.append(text) }
            return status
        }

        mutating func beginReading() throws {
            _ = try cluster.begin(.messages(chat, .after(.zero), limit: 200), by: anna, at: 0)
        }

        func events(on node: Int) -> [String] {
            cluster.nodes[node].observations.map(\.logLine.event).filter { $0.hasSuffix("_stall") }
        }

        var term: Term? { cluster.nodes[0].instance?.consensus(of: HangingDiskTests.group)?.term }

        var ledByFirst: [ReplicaGroupID] {
            cluster.groups.map(\.id).filter { cluster.leader(of: $0) == 0 }
        }
    }

    @Test(.needsOptimizer)
    func `lets another replica answer, and leads again only when its disk does`() throws {
        var story = try Story()
        story.cluster.hang(.reading, on: 0)
        #expect(try story.cluster.texts(of: story.chat, by: story.anna, at: 1) == story.texts)
        #expect(story.cluster.stalls(on: 0) == [.reading])
        let term = story.term
        #expect(try story.cluster.change(Self.group, .transfer, 1) != "done")
        story.cluster.pass(.seconds(12))
        #expect(story.ledByFirst == [] && story.term == term)

        story.cluster.resume(.reading, on: 0)
        let isBack = story.cluster.run { $0.leader(of: Self.group) == 0 }
        #expect(isBack)
        #expect(story.events(on: 0) == ["storage.detected_stall", "storage.ended_stall"])
    }

    @Test(.needsOptimizer, arguments: [DiskWork.writing, .flushingHistory, .measuring])
    func `gives up its leaderships`(kind: DiskWork) throws {
        var story = try Story()
        story.cluster.hang(kind, on: 0)
        if kind == .measuring { story.cluster.tell(0, .diskProgressed(.measurementBegan)) }
        for _ in 0..<10 { #expect(try story.write() == 201) }
        story.cluster.pass(.seconds(13))
        #expect(story.cluster.stalls(on: 0) == [kind] && story.ledByFirst == [])
    }

    @Test(.needsOptimizer) func `with all others: leaderships stay, and writes go on`() throws {
        var story = try Story()
        for node in 0..<3 { story.cluster.tell(node, .diskProgressed(.measurementBegan)) }
        story.cluster.pass(.seconds(13))
        #expect((0..<3).allSatisfy { story.cluster.stalls(on: $0) == [.measuring] })
        let term = story.term
        story.cluster.pass(.seconds(22))
        #expect(story.term == term)
        #expect(try story.write() == 201)
    }

    @Test(.needsOptimizer) func `has the leader read a part that it began to read itself`() throws {
        var story = try Story()
        let content = Bytes([UInt8](repeating: 7, count: 5_000))
        let id = try story.cluster.upload(content, by: story.anna)
        try story.cluster.send([id], number: 99, to: story.chat, by: story.anna)
        story.cluster.pass(.seconds(1))
        story.cluster.hang(.reading, on: 1)
        let socket = try story.cluster.begin(.attachment(id), by: story.anna, at: 1)
        story.cluster.pass(.seconds(6))
        #expect(story.cluster.stalls(on: 1) == [.reading])
        #expect(try story.cluster.answer(on: socket)?.body == content)
        story.cluster.resume(.reading, on: 1)
        story.cluster.pass(.seconds(1))
        #expect(story.cluster.stalls(on: 1) == [])
    }

    @Test func `alone: ends a lookup, so that its chat goes on`() throws {
        var story = try Story(nodes: 1)
        story.cluster.hang(.reading, on: 0)
        let id = try MessageDraft(decoding: story.cluster.draft(99, "")).clientID
        let deletion = MessageDraft(clientID: id, Amendment(.delete, of: SequenceNumber(3)))
        let answer = try story.cluster.call(
            .postMessage(story.chat), deletion.encoded(), by: story.anna, at: 0)
        #expect(answer.status == 503)
        #expect(try story.write() == 201)
    }

    @Test(.needsOptimizer) func `takes no more commands when its log grows without snapshots`()
        throws
    {
        var story = try Story(nodes: 1) {
            $0.replica.sealBytes = 1 << 20
            $0.logSegmentsMaximum = 2
        }
        story.cluster.hang(.writing, on: 0)
        func post(_ number: UInt64) throws -> Int {
            let draft = story.cluster.draft(number, String(repeating: "x", count: 3_900))
            let route = APIRoute.postMessage(story.chat)
            return try story.cluster.call(route, draft, by: story.anna, at: 0).status
        }
        for number in 100..<170 as Range<UInt64> { try #require(try post(number) == 201) }
        story.cluster.pass(.seconds(12))
        #expect(try post(170) == 503)
        story.cluster.resume(.writing, on: 0)
        #expect(try post(171) == 201)
    }

    @Test(.needsOptimizer) func `ends a planned stop`() throws {
        var story = try Story()
        for kind in DiskWork.allCases { story.cluster.hang(kind, on: 0) }
        try story.beginReading()
        #expect(try story.write(at: 1) == 201)
        story.cluster.tell(0, .shutdownRequested)
        let isFinished = story.cluster.run(atMost: .seconds(60)) { $0.nodes[0].isFinished }
        #expect(isFinished)
    }

    @Test(arguments: [
        (0, 0, SpaceLevel.ample), (10_000, 1 << 20, .ample), (9_999, 1 << 20, .low),
        (Int.max, 500, .ample),
    ])
    func `counts inodes as space`(free: Int, total: Int, level: SpaceLevel) throws {
        var cluster = try Cluster(1, shards: 1)
        let space = DiskSpace(
            freeBytes: 1 << 39, totalBytes: 1 << 40, freeInodes: free, totalInodes: total)
        cluster.tell(0, .diskMeasured(space))
        cluster.settle()
        #expect(cluster.nodes[0].instance?.spaceLevel == level)
        let lines = cluster.nodes[0].observations.map(\.logLine.text)
        #expect(lines.contains { $0.hasPrefix("\(free) inodes") } == (level == .low))
    }

    @Test func `is full as soon as it refuses writes, although its log has room`() throws {
        var story = try Story(nodes: 1)
        story.cluster.nodes[0].lacksInodes = true
        var status = 201
        for _ in 0..<100 where status == 201 { status = try story.write() }
        #expect(status == 503)
        #expect(story.cluster.nodes[0].instance?.spaceLevel == .full)
        story.cluster.nodes[0].lacksInodes = false
        story.cluster.runMaintenance(seconds: 12)
        #expect(story.cluster.nodes[0].instance?.spaceLevel == .ample)
        #expect(try story.write() == 201)
    }
}
