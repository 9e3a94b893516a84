import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import HistoryStorage
import LogStorage
import Placement
import Settings
import Testing

@Suite("A node during a backup")
struct NodeBackupTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))
    private static let content = Bytes([UInt8](repeating: 7, count: 5_000))

    enum Obstacle: CaseIterable { case fullDisk, hangingWrites, hangingFlushes }

    private var cluster: Cluster
    private let anna: Person
    private let chat: ChatID

    init() throws {
        var cluster = try Cluster(1, shards: 1) {
            $0.replica.sealBytes = 2_000
            $0.history.unusedAttachmentLifetime = .seconds(10)
        }
        anna = try cluster.register("anna")
        chat = try cluster.createGroup(anna, [], at: 0)
        self.cluster = cluster
    }

    @discardableResult
    private mutating func take(_ step: BackupRequest.Step) throws -> HTTPResponse {
        try cluster.ask(AdminRoutes.backup(BackupRequest(step, of: 7)), at: 0)
    }

    private mutating func runs(_ step: BackupRequest.Step) throws -> [BackupStatus.File] {
        let response = try take(step)
        return response.status == 200 ? try BackupStatus.decode(response.body).runs : []
    }

    /// The history files and attachment parts on the disk, by name.
    private var files: [String: Bytes] {
        let history = cluster.nodes[0].files.filter {
            RunName($0.key) != nil || AttachmentPart($0.key) != nil
        }
        return Dictionary(uniqueKeysWithValues: history.map { ($0.key.text, $0.value) })
    }

    @Test(arguments: Obstacle.allCases)
    mutating func `serves the files that it has yet to write`(obstacle: Obstacle) throws {
        let text = String(repeating: "x", count: 3_000)
        _ = try cluster.post(1, text, to: chat, by: anna, at: 0)
        cluster.pass(.milliseconds(100))
        switch obstacle {
        case .fullDisk: cluster.nodes[0].lacksInodes = true
        case .hangingWrites: cluster.hang(.writing, on: 0)
        case .hangingFlushes: cluster.hang(.flushingHistory, on: 0)
        }
        let id = try #require(AttachmentID(text: try cluster.upload(Self.content, by: anna)))
        try cluster.send([id.text], number: 2, to: chat, by: anna)
        _ = try cluster.post(3, text, to: chat, by: anna, at: 0)
        cluster.pass(.milliseconds(100))
        try #require(cluster.nodes[0].instance?.runs(of: Self.group).count == 1)

        try take(.begin)
        try take(.captureMessages)
        try #require(try take(.state(Self.group, offset: 0)).status == BackupRequest.laterStatus)
        try #require(try take(.state(Self.group, offset: 0)).status == 200)
        let listed = try runs(.allRuns(Self.group))
        #expect(listed.count == 3)
        #expect(try runs(.runs(Self.group)) == listed)
        let part = AttachmentPart(
            group: Self.group, flush: 2, attachment: id, offset: 0,
            bytesCount: UInt32(Self.content.count), hash: XXH64.hash(Self.content))
        var served = [part.name: try take(.run(part.name, offset: 0)).body]
        for run in listed {
            served[run.name] = try take(.run(run.name, offset: 0)).body
            #expect(served[run.name]?.count == run.bytes)
            #expect(try take(.run(run.name, offset: run.bytes)).status == 404)
        }

        cluster.nodes[0].lacksInodes = false
        for kind in DiskWork.allCases { cluster.resume(kind, on: 0) }
        cluster.runMaintenance(seconds: 12)
        #expect(served == files)
        #expect(try runs(.allRuns(Self.group)) == listed)
    }

    @Test mutating func `serves the state of the coordination group`() throws {
        let group: ReplicaGroupID = GroupNumbers.coordination
        try take(.begin)
        let status = try BackupStatus.decode(try take(.captureCoordination).body)
        #expect(status.captures.map(\.group) == [group])
        try #require(try take(.state(group, offset: 0)).status == BackupRequest.laterStatus)
        #expect(try take(.state(group, offset: 0)).status == 200)
    }

    @Test func `captures the coordination group also if another node leads it`() throws {
        var three = try Cluster(3, shards: 1)
        _ = try three.register("anna")
        three.pass(.seconds(5))
        for node in 0..<3 {
            _ = try three.ask(AdminRoutes.backup(BackupRequest(.begin, of: 7)), at: node)
            let request = BackupRequest(.captureCoordination, of: 7)
            let response: HTTPResponse = try three.ask(AdminRoutes.backup(request), at: node)
            let status = try BackupStatus.decode(response.body)
            #expect(status.captures.map(\.group) == [GroupNumbers.coordination])
        }
    }

    @Test mutating func `lets no message take a file while the groups are captured`() throws {
        let id = try cluster.upload(Self.content, by: anna)
        try take(.begin)
        let draft = try cluster.draft(1, with: [id]).encoded()
        let socket = try cluster.begin(.postMessage(chat), draft, by: anna, at: 0)
        _ = try cluster.post(2, "plain", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(1))
        #expect(try cluster.texts(of: chat, by: anna, at: 0) == ["plain"])
        try take(.keep)
        cluster.pass(.milliseconds(100))
        #expect(try cluster.answer(on: socket)?.status == 201)
    }

    @Test mutating func `sweeps no file while the groups are captured`() throws {
        let id = try cluster.upload(Self.content, by: anna)
        let sent = try SendReceipt(
            decoding: try cluster.send([id], number: 1, to: chat, by: anna).body)
        cluster.runMaintenance(seconds: 11)
        try take(.begin)
        try cluster.delete(sent.seq.rawValue, in: chat, by: anna)
        cluster.runMaintenance(seconds: 4)
        #expect(try cluster.call(.attachment(id), by: anna, at: 0).status == 200)
        try take(.keep)
        cluster.runMaintenance(seconds: 2)
        #expect(try cluster.call(.attachment(id), by: anna, at: 0).status == 404)
    }
}
