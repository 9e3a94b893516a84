import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import LogStorage
import Placement
import Replication
import Settings
import TestSupport
import Testing

@Suite("A node's start")
struct StartTests {
    /// The files of a node that has been in use and has made snapshots.
    private static func files() throws -> SortedMap<FileName, Bytes> {
        var cluster = try Cluster(1, shards: 1) { $0.replica.snapshotLogEntries = 4 }
        for number in 1...6 { _ = try cluster.register("person\(number)") }
        return cluster.nodes[0].files
    }

    private static let plan = Cluster.plans(1, shards: 1)[0]

    private static func start(
        _ plan: NodePlan, _ files: SortedMap<FileName, Bytes>
    ) -> Result<NodeInstance, NodeStartFailure> {
        var directives: [NodeDirective] = []
        let moment = Moment(
            monotonic: Instant(nanoseconds: 0),
            wall: WallTime(milliseconds: Cluster.wallStart))
        do throws(NodeStartFailure) {
            return .success(
                try NodeInstance.start(
                    plan, files: StoredFiles(files), incarnation: Incarnation(9), seed: 1,
                    at: moment,
                    into: &directives))
        } catch {
            return .failure(error)
        }
    }

    private static func failure(
        _ plan: NodePlan, _ files: SortedMap<FileName, Bytes>
    ) -> NodeStartFailure? {
        if case .failure(let failure) = start(plan, files) { failure } else { nil }
    }

    @Test("continues from its own files")
    func ownFiles() throws {
        let files = try Self.files()
        let node = try Self.start(Self.plan, files).get()
        #expect(node.applied(of: GroupNumbers.membership) > LogIndex(4))
        #expect(files.keys.contains { SnapshotFile.identify($0) != nil })
    }

    /// A node of a new cluster can register before the controller has written the tables. If its
    /// replica of the tree then falls behind, it would answer in format 1, and a cursor from such
    /// an answer would later miss changes.
    @Test("lets no client in before the format of a new cluster is known", .needsOptimizer)
    func unknownFormat() throws {
        var cluster = try clusterWhoseN4LacksTheFormat()
        let servesTooEarly = cluster.serves(3)
        #expect(!servesTooEarly)
        cluster.withheldGroups = [:]
        cluster.waitForFormat(.newest)
    }

    @Test(
        "begins an admin operation once it knows the format, unless the operator has left",
        .needsOptimizer, arguments: [false, true])
    func awaitedFormat(operatorLeaves: Bool) throws {
        var cluster = try clusterWhoseN4LacksTheFormat()
        let anna = try cluster.register("anna")
        let socket = try cluster.begin(AdminRoutes.voidTokens().request, at: 3)
        cluster.pass(.milliseconds(200))
        try #require(try cluster.answer(on: socket) == nil)
        if operatorLeaves { cluster.tell(3, .clientClosed(socket.connection)) }
        cluster.withheldGroups = [:]
        cluster.pass(.seconds(10))
        #expect(try cluster.answer(on: socket)?.status == (operatorLeaves ? nil : 200))
        #expect(try cluster.call(.ownUser, by: anna, at: 0).status == (operatorLeaves ? 200 : 401))
    }

    private func clusterWhoseN4LacksTheFormat() throws -> Cluster {
        // The controller's first write fails, because its node has no session yet.
        var cluster = try Cluster(4, shards: 1, replicas: 3) {
            $0.controller.retryDelay = .seconds(5)
        }
        let isLed = cluster.run { $0.leader(of: GroupNumbers.coordination) != nil }
        try #require(isLed)
        cluster.pass(.milliseconds(4_900))
        cluster.withheldGroups[3] = GroupNumbers.coordination
        cluster.pass(.seconds(2))
        try #require(cluster.serves(0) && cluster.nodes[3].instance?.isFenced == false)
        try #require(cluster.formats == [.newest, .newest, .newest, .first])
        return cluster
    }

    /// A process may be killed before it has synced the name of a new segment. A power cut could
    /// still take the segment, and peers that knew of its frame would take the disk for rolled
    /// back.
    @Test("tells peers of a new segment's frame only after the recovered log is durable again")
    func lastingFrame() throws {
        var cluster = try Cluster(1, shards: 1)
        func newestSegment() -> FileName? {
            cluster.nodes[0].files.keys.last { $0.text.hasPrefix("wal-") }
        }
        // The format of the new cluster begins the second segment.
        let first = newestSegment()
        for _ in 0..<500 where newestSegment() == first {
            cluster.now += Duration.milliseconds(10).nanoseconds
            cluster.turn(0)
        }
        let name = LogIdentity.hash(ofClusterName: Self.plan.cluster)
        let recovery = try WriteAheadLog.recover(
            from: StoredFiles(cluster.nodes[0].files),
            identity: LogIdentity(cluster: name, node: NodeID(1), incarnation: Incarnation(2)),
            settings: Self.plan.settings.log, random: SeededRandom(seed: 1))
        var storage = NodeStorage(
            recovery.log, startToken: recovery.token, cluster: name,
            segmentBytes: Self.plan.settings.log.segmentBytes, segmentsMaximum: 8)
        #expect(storage.durableFrame < recovery.log.durableFrame)
        storage.completed(recovery.token)
        #expect(storage.durableFrame >= recovery.log.durableFrame)
    }

    @Test("is refused with the files of another cluster")
    func otherCluster() throws {
        var plan = Self.plan
        plan.cluster = "another"
        guard case .log(.otherCluster) = Self.failure(plan, try Self.files()) else {
            Issue.record("\(String(describing: Self.failure(plan, try Self.files())))")
            return
        }
    }

    @Test("is refused with the files of another node")
    func otherNode() throws {
        var plan = Self.plan
        plan.node = NodeID(2)
        guard
            case .log(.otherNode(_, found: NodeID(1), expected: NodeID(2))) = Self.failure(
                plan, try Self.files())
        else {
            Issue.record("\(String(describing: Self.failure(plan, try Self.files())))")
            return
        }
    }

    @Test("is refused without a snapshot that the log names")
    func missingSnapshot() throws {
        var files = try Self.files()
        let snapshot = try #require(files.keys.first { SnapshotFile.identify($0) != nil })
        files.removeValue(forKey: snapshot)
        guard case .damaged(let damage) = Self.failure(Self.plan, files) else {
            Issue.record("\(String(describing: Self.failure(Self.plan, files)))")
            return
        }
        #expect(damage.map(\.file) == [snapshot])
    }

    @Test("is refused if nothing of the only log can be read")
    func unreadableLog() throws {
        var files = try Self.files()
        for name in files.keys where SegmentNames.isLogFile(name) {
            files[name] = Bytes([UInt8](repeating: 0, count: 4_096))
        }
        guard case .damaged = Self.failure(Self.plan, files) else {
            Issue.record("\(String(describing: Self.failure(Self.plan, files)))")
            return
        }
    }

    @Test("is refused after a crash if the last records of an idle log are damaged")
    func damagedLastBatch() throws {
        var cluster = try Cluster(1, shards: 1)
        cluster.pass(.seconds(5))
        let name = Array("last_person".utf8)
        _ = try cluster.register("last_person")
        cluster.pass(.seconds(2))
        var files = cluster.nodes[0].files
        let segment = try #require(files.keys.last { $0.text.hasPrefix("wal-") })
        var bytes = try #require(files[segment]?.array)
        bytes[try #require(bytes.indices.last { bytes[$0...].starts(with: name) })] ^= 1
        files[segment] = Bytes(bytes)
        guard case .damaged(let damage) = Self.failure(Self.plan, files) else {
            Issue.record("\(String(describing: Self.failure(Self.plan, files)))")
            return
        }
        #expect(damage.map(\.file) == [segment])
    }

    @Test("is refused with a damaged snapshot")
    func damagedSnapshot() throws {
        let files = try Self.files()
        let snapshot = try #require(files.keys.first { SnapshotFile.identify($0) != nil })
        let good = try #require(files[snapshot]?.array)
        for place in [0, 9, 30, good.count / 2, good.count - 1] {
            var bad = good
            bad[place] ^= 4
            var damaged = files
            damaged[snapshot] = Bytes(bad)
            let failure = Self.failure(Self.plan, damaged)
            #expect(failure != nil, "byte \(place)")
            #expect("\(String(describing: failure))".contains(snapshot.text), "byte \(place)")
        }
    }

    @Test("is refused with an undamaged snapshot that does not decode")
    func undecodableSnapshot() throws {
        var files = try Self.files()
        let name = try #require(files.keys.first { SnapshotFile.identify($0) != nil })
        let read = try SnapshotFile.decode(
            try #require(files[name]), file: name,
            cluster: LogIdentity.hash(ofClusterName: Self.plan.cluster))
        let forged = SnapshotFile(
            cluster: LogIdentity.hash(ofClusterName: Self.plan.cluster), group: read.group,
            index: read.index, term: read.term, configuration: read.configuration,
            body: ["no state at all"])
        var storage: [StorageDirective] = []
        forged.save(reporting: StorageToken(.snapshot, number: 1), into: &storage)
        var bytes: [UInt8] = []
        for case .write(_, let offset, let piece) in storage {
            if bytes.count < offset + piece.count {
                bytes += [UInt8](repeating: 0, count: offset + piece.count - bytes.count)
            }
            bytes.replaceSubrange(offset..<offset + piece.count, with: piece.array)
        }
        files[name] = Bytes(bytes)
        guard case .snapshot(name, _) = Self.failure(Self.plan, files) else {
            Issue.record("\(String(describing: Self.failure(Self.plan, files)))")
            return
        }
    }

    @Test("removes the files that a crash left behind")
    func leftovers() throws {
        var cluster = try Cluster(1, shards: 1) { $0.replica.snapshotLogEntries = 4 }
        for number in 1...6 { _ = try cluster.register("person\(number)") }
        let stray = SnapshotFile.name(group: GroupNumbers.membership, index: LogIndex(999))
        cluster.nodes[0].files[stray] = "half a snapshot"
        cluster.kill(0)
        try cluster.start(0)
        _ = try cluster.register("anybody")
        #expect(cluster.nodes[0].files[stray] == nil)
        let snapshots = cluster.nodes[0].files.keys.filter { SnapshotFile.identify($0) != nil }
        #expect(snapshots.count <= cluster.groups.count)
    }
}
