import AdminWire
import Base
import ChatWire
import ClusterNode
import Foundation
import HTTPWire
import HistoryStorage
import LogStorage
import Placement
import Raft
import Settings
import TestSupport
import Testing
import ZooKeeperWire

/// Records a cluster in the format that the next release stops serving. It saves the recording into
/// `Formats/clusters` only with `RECORD=1 scripts/test ClusterNode ClusterRecorderTests`.
struct ClusterRecorderTests {
    @Test("a cluster in the oldest served format can be recorded", .needsOptimizer)
    func record() throws {
        let name: String = "format-\(ClusterFormat.oldestServed.digits)"
        let recording: RecordedCluster = RecordedCluster(name: name, format: .oldestServed)
        var recorder: ClusterRecorder = try ClusterRecorder(recording)
        try recorder.writeOnAllNodes()
        try recorder.writeWithoutN3()
        try recorder.writeUncommitted()
        try recorder.checkLogs()
        try recorder.checkFormats()
        if ProcessInfo.processInfo.environment["RECORD"] == "1" { try recorder.save() }
    }
}

private struct ClusterRecorder {
    private let recording: RecordedCluster
    private var cluster: Cluster
    private var list: RecordedCluster.List = RecordedCluster.List()
    /// What was written since the last part of the list was filled.
    private var written: RecordedCluster.Contents = RecordedCluster.Contents()
    private var group: ChatID = ChatID(0)
    private var messagesCount: UInt64 = 0

    init(_ recording: RecordedCluster) throws {
        self.recording = recording
        var plans: [NodePlan] = recording.plans
        for node in plans.indices { plans[node].formats = .first...recording.format }
        cluster = Cluster(stopped: plans.map { Cluster.Node(plan: $0) })
        for node in plans.indices { try cluster.start(node) }
        cluster.waitForFormat(recording.format)
        let isWhole: Bool = cluster.run(atMost: .seconds(180)) { cluster in
            RecordedCluster.groups.allSatisfy { group in
                let raft: RaftInstance? = cluster.nodes[0].instance?.consensus(of: group)
                return raft?.configuration.voters.count == 3 && raft?.configuration.isJoint == false
            }
        }
        try #require(isWhole)
        cluster.pass(.seconds(3))
    }

    // MARK: Writing

    mutating func writeOnAllNodes() throws {
        let (anna, ben): (Person, Person) = (try register("anna"), try register("ben"))
        let direct: ChatID = try cluster.createDirect(anna, ben, at: 0)
        group = try cluster.createGroup(anna, [ben, try register("cleo")], at: 0)
        for number in 0..<24 {
            try post(to: number % 4 == 0 ? direct : group, by: number % 3 == 0 ? ben : anna)
        }
        try createZnode("/early")
        cluster.pass(.seconds(3))
        try restartWithoutSnapshots()
        try post(to: direct, by: anna)
        cluster.pass(.seconds(1))
        list.onAllNodes = takeWritten()
    }

    mutating func writeWithoutN3() throws {
        cluster.kill(2)
        _ = try register("dora")
        for _ in 0..<3 { try post(to: group, by: try list.onAllNodes.person("ben")) }
        try createZnode("/late")
        cluster.pass(.milliseconds(100))
        list.missedByN3 = takeWritten()
    }

    mutating func writeUncommitted() throws {
        var client: CoordinationClient = try cluster.coordinationClient(at: 0)
        cluster.heldGroups = [RecordedCluster.shard]
        let draft: Bytes = cluster.draft(1_000, "uncommitted")
        let socket: Socket = try cluster.begin(
            .postMessage(group), draft, by: try list.onAllNodes.person("anna"), at: 0)
        cluster.pass(.milliseconds(20))
        cluster.heldGroups.insert(GroupNumbers.coordination)
        cluster.ask(Self.creation(of: "/uncommitted"), of: &client)
        cluster.pass(.milliseconds(20))
        try #require(try cluster.answer(on: socket) == nil)
        list.uncommitted.chats[group.digits] = ["uncommitted"]
        list.uncommitted.znodes["/uncommitted"] = "data of /uncommitted"
    }

    /// Afterwards n1 leads all groups, and all new entries stay in the logs.
    private mutating func restartWithoutSnapshots() throws {
        for node in cluster.nodes.indices {
            cluster.nodes[node].plan.settings.replica = ReplicaSettings()
            cluster.nodes[node].plan.settings.controller.balanceDelay = .seconds(3_600)
            try cluster.install(.first...recording.format, at: node)
        }
        cluster.waitForFormat(recording.format)
        cluster.pass(.seconds(15))
        for group in RecordedCluster.groups where cluster.leader(of: group) != 0 {
            try #require(try cluster.change(group, .transfer, 1) == "done")
        }
        cluster.pass(.seconds(2))
        try #require(RecordedCluster.groups.map(cluster.leader) == [0, 0, 0])
    }

    private mutating func register(_ name: String) throws -> Person {
        let person: Person = try cluster.register(name)
        written.accounts[name] = RecordedCluster.Contents.Account(
            user: person.user.rawValue, token: try #require(person.token.text))
        return person
    }

    private mutating func post(to chat: ChatID, by person: Person) throws {
        messagesCount += 1
        cluster.pass(.milliseconds(2))
        let text: String = "message \(messagesCount)"
        _ = try cluster.post(messagesCount, text, to: chat, by: person, at: 0)
        written.chats[chat.digits, default: []].append(text)
    }

    private mutating func createZnode(_ path: String) throws {
        var client: CoordinationClient = try cluster.coordinationClient(at: 0)
        _ = try cluster.reply(to: Self.creation(of: path), for: &client)
        written.znodes[path] = "data of \(path)"
    }

    private static func creation(of path: String) -> ZooKeeperRequest {
        let data: Bytes = Bytes("data of \(path)")
        return .create(CreateRequest(path: ZnodePath(Bytes(path)), data: data, mode: .persistent))
    }

    private mutating func takeWritten() -> RecordedCluster.Contents {
        defer { written = RecordedCluster.Contents() }
        return written
    }

    // MARK: Checking

    /// Reads the logs from the files, as a starting node does.
    func checkLogs() throws {
        let logs: [SortedMap<ReplicaGroupID, RecoveredGroup>] = try cluster.nodes.map { node in
            let identity: LogIdentity = LogIdentity(
                cluster: LogIdentity.hash(ofClusterName: node.plan.cluster), node: node.plan.node,
                incarnation: Incarnation(99))
            return try WriteAheadLog.recover(
                from: StoredFiles(node.files), identity: identity, settings: node.plan.settings.log,
                random: SeededRandom(seed: 1)
            ).groups
        }
        for group in RecordedCluster.groups {
            var ends: [LogIndex] = []
            for log in logs {
                try #require(log[group]?.snapshot != nil, "\(group) has a snapshot")
                ends.append(try #require(log[group]?.entries.last, "\(group) has entries").index)
            }
            try #require(ends[2] < ends[1], "n3 lags in \(group)")
            guard group != GroupNumbers.membership else { continue }
            let raft: RaftInstance = try #require(cluster.nodes[0].instance?.consensus(of: group))
            try #require(ends[0] > ends[1] && ends[0] > raft.commitIndex, "\(group) is uncommitted")
            let holders: [Bool] = logs.map { log in
                log[group]?.entries.contains {
                    $0.payload.array.firstRange(of: Array("uncommitted".utf8)) != nil
                } == true
            }
            try #require(holders == [true, false, false], "\(group)")
        }
    }

    func checkFormats() throws {
        let format: ClusterFormat = recording.format
        try #require(cluster.formats == [format, format, nil])
        try #require(cluster.nodes.map(\.newestFileFormat) == [format, format, format])
        for node in cluster.nodes {
            try #require(node.files.keys.contains(where: RunName.isHistory))
            try #require(node.files.values.reduce(0) { $0 + $1.count } < 100 << 10)
        }
        for node in cluster.nodes.compactMap(\.instance) {
            let rules: [ClusterFormat] = RecordedCluster.groups.map {
                node.rules(of: $0)?.format ?? .first
            }
            try #require(rules == [format, format, format])
        }
        cluster.expectNoDamage()
    }

    func save() throws {
        try #require(!FileManager.default.fileExists(atPath: recording.folder.path))
        for node in cluster.nodes {
            let directory: URL = recording.folder.appending(path: "\(node.plan.node)")
            try FileManager.default.createDirectory(
                at: directory, withIntermediateDirectories: true)
            for (name, bytes) in node.files {
                try Data(bytes.array).write(to: directory.appending(path: name.text))
            }
        }
        var list: RecordedCluster.List = self.list
        list.stoppedAt = cluster.now
        let encoder: JSONEncoder = JSONEncoder()
        encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
        let text: Data = try encoder.encode(list) + Data("\n".utf8)
        try text.write(to: recording.folder.appending(path: "serves.json"))
    }
}
