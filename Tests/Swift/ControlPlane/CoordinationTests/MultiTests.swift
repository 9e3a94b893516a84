import Coordination
import Base
import Testing
import ZooKeeperWire

@Suite("Multi")
struct MultiTests {
    static func create(_ path: ZnodePath, mode: CreateMode = .persistent) -> MultiOperation {
        .create(CreateRequest(path: path, data: "", mode: mode))
    }
    static func set(_ path: ZnodePath, _ version: Int32 = -1) -> MultiOperation {
        .setData(SetDataRequest(path: path, data: "set", version: version))
    }
    static func delete(_ path: ZnodePath, _ version: Int32 = -1) -> MultiOperation {
        .delete(DeleteRequest(path: path, version: version))
    }
    static func check(_ path: ZnodePath, _ version: Int32 = -1) -> MultiOperation {
        .check(CheckRequest(path: path, version: version))
    }

    @Test("an empty multi has an empty result")
    func empty() {
        var tree = TestTree(sessions: 1)
        #expect(tree.multi([]) == .multi([]))
    }

    @Test("operations see the changes of earlier ones, and all changes have one zxid")
    func sees() throws {
        var tree = TestTree(sessions: 1)
        let outcome = tree.multi([
            Self.create("/a"), Self.set("/a", 0), Self.set("/a", 1), Self.check("/a", 2),
            Self.delete("/a", 2), Self.create("/a"),
        ])
        guard case .multi(let results) = outcome, results.count == 6 else {
            Issue.record("\(outcome)")
            return
        }
        #expect(results[0] == .created("/a"))
        #expect(results[3] == .checked)
        #expect(results[4] == .deleted)
        let zxid = tree.machine.zxid
        let stat = try tree.stat("/a")
        #expect(stat.czxid == zxid)
        #expect(stat.mzxid == zxid)
        #expect(try tree.stat("/").pzxid == zxid)
        #expect(
            tree.changes == [
                "created /a", "dataChanged /a", "dataChanged /a", "deleted /a", "created /a",
            ])
    }

    @Test("operations 15, 19 and 21 return the stat, operation 1 does not")
    func variants() {
        var tree = TestTree(sessions: 1)
        let outcome = tree.multi([
            .create(CreateRequest(.create2, path: "/b", data: "", mode: .ephemeral)),
            .create(CreateRequest(.container, path: "/c", data: "", mode: .container)),
            .create(
                CreateRequest(
                    .timeToLive, path: "/t", data: "", mode: .timeToLive,
                    timeToLiveMilliseconds: 9)),
            Self.create("/a"),
        ])
        guard case .multi(let results) = outcome, results.count == 4,
            case .createdWithStat("/b", let stat) = results[0],
            case .createdWithStat("/c", _) = results[1],
            case .createdWithStat("/t", _) = results[2], case .created("/a") = results[3]
        else {
            Issue.record("\(outcome)")
            return
        }
        #expect(stat.ephemeralOwner == CoordinationSessionID(1))
    }

    static let failing: [([MultiOperation], [MultiResult])] = [
        (
            [create("/n"), delete("/p/x"), create("/no/x"), create("/m")],
            [.rolledBack, .rolledBack, .failed(.noNode), .failed(.runtimeInconsistency)]
        ),
        (
            [delete("/p/x"), delete("/p"), check("/p")],
            [.rolledBack, .failed(.notEmpty), .failed(.runtimeInconsistency)]
        ),
        (
            [delete("/p/e"), create("/p/e", mode: .ephemeral), set("/p", 4)],
            [.rolledBack, .rolledBack, .failed(.badVersion)]
        ),
        (
            [set("/p"), set("/p"), delete("/p/x"), delete("/p/y"), delete("/p")],
            [.rolledBack, .rolledBack, .rolledBack, .rolledBack, .failed(.notEmpty)]
        ),
        (
            [
                delete("/p/x"), delete("/p/y"), delete("/p/e"), delete("/p"), create("/q"),
                create("/p"), create("/p/z", mode: .ephemeral), check("/p", 1),
            ],
            [MultiResult](repeating: .rolledBack, count: 7) + [.failed(.badVersion)]
        ),
        (
            [.create(CreateRequest(.create, path: "/n", data: "", flags: 9)), create("/m")],
            [.failed(.badArguments), .failed(.runtimeInconsistency)]
        ),
    ]

    @Test(
        "a failed multi changes nothing, not even counters or the order of children",
        arguments: failing.indices)
    func leavesNoTrace(row: Int) throws {
        var tree = TestTree(sessions: 1)
        for path: ZnodePath in ["/p", "/p/x", "/p/y"] { tree.create(path) }
        tree.create("/p/e", mode: .ephemeral)
        var other = tree
        other.apply(.continueClosing)
        let (operations, results) = Self.failing[row]
        #expect(tree.multi(operations) == .multi(results))
        #expect(tree.effects.count == 1)
        #expect(tree.machine.snapshot.encode() == other.machine.snapshot.encode())
        #expect(try tree.children("/p") == ["x", "y", "e"])
        #expect(tree.machine.counts == other.machine.counts)
        #expect(tree.machine.ephemerals(of: CoordinationSessionID(1)) == ["/p/e"])
        // The slots are consistent: every znode can still be deleted.
        for path: ZnodePath in ["/p/e", "/p/x", "/p/y", "/p"] {
            #expect(tree.delete(path) == .deleted)
        }
        #expect(tree.machine.counts.ephemerals == 0)
        #expect(tree.machine.counts.nodes == 4)
    }

    @Test("a multi of an ended or moved session is refused as a whole")
    func session() {
        var tree = TestTree(sessions: 1)
        #expect(tree.write(.multi([]), session: 9) == .refused(.sessionExpired))
        #expect(tree.write(.multi([]), session: 1, owner: 2) == .refused(.sessionMoved))
    }

    @Test("operations of a multiRead succeed or fail on their own")
    func reads() throws {
        var tree = TestTree(sessions: 1)
        tree.create("/a", "data")
        let results = try tree.machine.results(
            of: [.getData("/a"), .getData("/no"), .getChildren("/"), .getChildren("/no")],
            for: [], bytesMaximum: .max)
        #expect(
            results == [
                .data("data", try tree.stat("/a")), .failed(.noNode),
                .children(["zookeeper", "a"]), .failed(.noNode),
            ])
    }
}
