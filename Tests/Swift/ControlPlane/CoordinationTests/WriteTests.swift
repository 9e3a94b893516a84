import Coordination
import Base
import Testing
import ZooKeeperWire

@Suite("Writing")
struct WriteTests {
    struct Row: CustomTestStringConvertible, Sendable {
        let sentence: String
        let operation: CoordinationOperation
        let outcome: ZooKeeperError
        var testDescription: String { sentence }

        init(_ sentence: String, _ outcome: ZooKeeperError, _ operation: CoordinationOperation) {
            self.sentence = sentence
            self.operation = operation
            self.outcome = outcome
        }

        init(delete path: ZnodePath, _ error: ZooKeeperError, version: Int32 = -1) {
            self.init(
                "delete \(path) \(version)", error,
                .one(.delete(DeleteRequest(path: path, version: version))))
        }

        init(set path: ZnodePath, _ error: ZooKeeperError, version: Int32 = -1) {
            self.init(
                "set \(path) \(version)", error,
                .one(.setData(SetDataRequest(path: path, data: "", version: version))))
        }

        init(
            setACL path: ZnodePath, _ error: ZooKeeperError,
            access: [AccessEntry] = AccessEntry.openToAll, version: Int32 = -1
        ) {
            self.init(
                "setACL \(path) \(version)", error,
                .setACL(SetACLRequest(path: path, access: access, version: version)))
        }
    }

    static let refusals = [
        Row(delete: "x", .badArguments), Row(delete: "/a\0", .badArguments),
        Row(delete: "/", .badArguments), Row(delete: "/zookeeper", .badArguments),
        Row(delete: "/zookeeper/quota", .badArguments),
        Row(delete: "/zookeeper/config", .badArguments), Row(delete: "/no/x", .noNode),
        Row(delete: "/p/no", .noNode), Row(delete: "/closed/no", .noAuth),
        Row(delete: "/p", .badVersion, version: 7), Row(delete: "/p", .notEmpty),
        Row(delete: "/p", .badVersion, version: -2), Row(delete: "/rookery", .noAuth),
        Row(set: "/p/", .badArguments), Row(set: "", .badArguments), Row(set: "/no", .noNode),
        Row(set: "/p", .badVersion, version: 1), Row(set: "/p", .badVersion, version: -2),
        Row(set: "/zookeeper/config", .noAuth), Row(set: "/closed", .noAuth, version: 5),
        Row(set: "/rookery/x", .noAuth),
        Row(setACL: "/p/", .badArguments), Row(setACL: "/no", .invalidACL, access: []),
        Row(setACL: "/no", .noNode), Row(setACL: "/closed", .noAuth, version: 9),
        Row(setACL: "/p", .badVersion, version: 3),
        Row(setACL: "/rookery/x", .noAuth),
        Row("a check alone", .unimplemented, .one(.check(CheckRequest(path: "/p")))),
    ]

    static func tree() -> TestTree {
        var tree = TestTree(sessions: 2)
        tree.create("/p", "one")
        tree.create("/p/x")
        tree.create("/closed", access: [.of("world", "anyone", .read)])
        tree.create("/rookery", session: 0, as: [.cluster])
        tree.create("/rookery/x", session: 0, as: [.cluster])
        return tree
    }

    @Test("a write is refused by the check that fails first in ZooKeeper", arguments: refusals)
    func refused(row: Row) {
        var tree = Self.tree()
        var other = tree
        other.apply(.continueClosing)
        #expect(tree.write(row.operation) == .refused(row.outcome))
        #expect(tree.machine.digest == other.machine.digest)
        #expect(tree.changes.isEmpty)
    }

    @Test("setting data changes the znode's stat and not its parent's")
    func stats() throws {
        var tree = Self.tree()
        let parent = try tree.stat("/p")
        tree.now = 2_000
        guard case .dataSet(let stat) = tree.set("/p/x", "longer", version: 0) else {
            Issue.record("not set")
            return
        }
        #expect(tree.changes == ["dataChanged /p/x"])
        #expect(stat.version == 1)
        #expect(stat.mzxid == tree.machine.zxid)
        #expect(stat.mtime == WallTime(milliseconds: 2_000))
        #expect(stat.ctime == WallTime(milliseconds: 1_000))
        #expect(stat.dataLength == 6)
        #expect(try tree.stat("/p/x") == stat)
        #expect(try tree.stat("/p") == parent)
    }

    @Test("setting an ACL changes only its version")
    func aclVersion() throws {
        var tree = Self.tree()
        var expected = try tree.stat("/p")
        expected.aversion = 1
        #expect(tree.setACL("/p", AccessEntry.openToAll, version: 0) == .accessSet(expected))
        #expect(tree.changes.isEmpty)
    }

    @Test("cversion counts created and deleted children")
    func cversion() throws {
        var tree = Self.tree()
        #expect(try tree.stat("/").cversion == 2)
        #expect(try tree.stat("/zookeeper").cversion == -2)
        tree.create("/p/y")
        let created = tree.machine.zxid
        #expect(try tree.stat("/p").pzxid == created)
        #expect(tree.delete("/p/y") == .deleted)
        #expect(tree.changes == ["deleted /p/y"])
        let stat = try tree.stat("/p")
        #expect(stat.cversion == 3)
        #expect(stat.numChildren == 1)
        #expect(stat.pzxid == tree.machine.zxid)
        #expect(stat.mzxid < created)
    }

    @Test("versions wrap around and skip -1")
    func versionsWrap() throws {
        // Two billion changes would take too long, so write the version into a snapshot.
        var tree = TestTree(sessions: 1)
        tree.create("/v", "needle")
        for (version, next) in [(Int32.max, Int32.min), (-2, 0)] {
            var bytes = tree.machine.snapshot.encode().array
            let needle = Array("needle".utf8)
            let start = try #require(
                bytes.indices.first { bytes[$0...].starts(with: needle) })
            // After the data follow the ACL, the kind, three zxids and two times.
            let offset = start + needle.count + 1 + 1 + 40
            withUnsafeBytes(of: version.littleEndian) { raw in
                for (index, byte) in raw.enumerated() { bytes[offset + index] = byte }
            }
            var copy = tree
            copy.machine = try CoordinationMachine(
                group: tree.machine.group, restoring: Bytes(bytes))
            #expect(try copy.stat("/v").version == version)
            guard case .dataSet(let stat) = copy.set("/v", "", version: version) else {
                Issue.record("version \(version) not found")
                continue
            }
            #expect(stat.version == next)
        }
    }

    @Test("only the cluster and the superuser may write under /rookery")
    func cluster() throws {
        var tree = Self.tree()
        #expect(tree.create("/rookery/y") == .refused(.noAuth))
        #expect(tree.delete("/rookery/x") == .refused(.noAuth))
        #expect(tree.create("/rookery/z", as: [.superuser]) == .created("/rookery/z"))
        #expect(tree.delete("/rookery/z", as: [.superuser]) == .deleted)
        #expect(tree.create("/rookeryx") == .created("/rookeryx"))
        #expect(
            tree.create("/rookery", mode: .persistentSequential)
                == .created("/rookery0000000004"))
        #expect(
            tree.create("/rookery/", mode: .persistentSequential) == .refused(.noAuth))
        #expect(tree.create("/rookery/y", as: [.cluster]) == .created("/rookery/y"))
        // Every client may read and check.
        let check = MultiOperation.check(CheckRequest(path: "/rookery/x", version: 0))
        #expect(tree.multi([check]) == .multi([.checked]))
        #expect(try tree.children("/rookery") == ["x", "y"])
    }

    @Test("the cluster publishes the configuration")
    func configuration() throws {
        var tree = TestTree(sessions: 1)
        let outcome = tree.apply(
            .publishConfiguration("server.1=a", requester: TestTree.requester(1))
        ).outcome
        #expect(try outcome == .dataSet(tree.stat("/zookeeper/config")))
        #expect(tree.changes == ["dataChanged /zookeeper/config"])
        #expect(tree.replies.count == 1)
        #expect(try tree.machine.data(at: "/zookeeper/config", for: []).data == "server.1=a")
        let (entries, _) = try tree.machine.access(at: "/zookeeper/config", for: [])
        #expect(entries == [.of("world", "anyone", .read)])
        #expect(try tree.children("/zookeeper") == ["config", "quota"])
    }
}
