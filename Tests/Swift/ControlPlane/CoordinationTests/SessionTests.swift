import Coordination
import Base
import TestSupport
import Testing
import ZooKeeperWire

@Suite("Sessions")
struct SessionTests {
    static let one = CoordinationSessionID(1)

    static func attach(_ session: Int64, owner: UInt64) -> CoordinationCommand {
        .attachSession(
            CoordinationSessionID(session), timeoutMilliseconds: 9_000, owner: TestTree.owner(owner)
        )
    }

    static func expire(_ session: Int64, at attachment: Int64, term: UInt64 = 1)
        -> CoordinationCommand
    {
        .expireSessions(
            [ExpiringSession(CoordinationSessionID(session), attachment: Zxid(attachment))],
            term: Term(term))
    }

    @Test("a session opens once, and a repeated command has the same result")
    func open() {
        var tree = TestTree()
        #expect(tree.open(1) == .sessionOpened(timeoutMilliseconds: 4_000))
        let session = CoordinationSession(
            id: Self.one, timeoutMilliseconds: 4_000, owner: TestTree.owner(1), attachment: Zxid(1),
            openedAt: WallTime(milliseconds: 1_000))
        #expect(tree.effects.first == .sessionOpened(session))
        #expect(tree.machine.session(Self.one) == session)
        #expect(tree.open(1) == .sessionOpened(timeoutMilliseconds: 4_000))
        #expect(tree.effects.count == 1)
        let stolen = tree.apply(
            .openSession(Self.one, timeoutMilliseconds: 1, owner: TestTree.owner(2)))
        #expect(stolen.outcome == .refused(.sessionMoved))
        #expect(tree.machine.allSessions == [session])
    }

    @Test("the log chooses missing ids, and ids that ZooKeeper reserves are refused")
    func ids() {
        var tree = TestTree(sessions: 3)
        let reply = tree.apply(
            .openSession(.none, timeoutMilliseconds: -5, owner: TestTree.owner(1)))
        #expect(reply.outcome == .sessionOpened(timeoutMilliseconds: 0))
        let id = CoordinationSessionID(0x0100_0000_0000_0004)
        #expect(reply.requester?.session == id)
        #expect(tree.machine.session(id)?.attachment == Zxid(4))
        for raw in [Int64.min, -1, -(1 << 56)] {
            let refused = tree.apply(
                .openSession(
                    CoordinationSessionID(raw), timeoutMilliseconds: 1, owner: TestTree.owner(1)))
            #expect(refused.outcome == .refused(.badArguments))
        }
        #expect(tree.machine.counts.sessions == 4)
    }

    @Test("a moved session accepts only its new owner, with the new timeout")
    func moved() {
        var tree = TestTree(sessions: 1)
        tree.now = 5_000
        let reply = tree.apply(Self.attach(1, owner: 8))
        #expect(reply.outcome == .sessionAttached(timeoutMilliseconds: 9_000))
        let session = CoordinationSession(
            id: Self.one, timeoutMilliseconds: 9_000, owner: TestTree.owner(8), attachment: Zxid(2),
            openedAt: WallTime(milliseconds: 1_000))
        #expect(tree.effects.first == .sessionMoved(session, from: TestTree.owner(1)))
        #expect(tree.create("/a") == .refused(.sessionMoved))
        #expect(tree.close(1) == .refused(.sessionMoved))
        let create = CoordinationOperation.one(
            .create(CreateRequest(path: "/a", data: "", mode: .ephemeral)))
        #expect(tree.write(create, owner: 8) == .created("/a"))
    }

    @Test("a closed session's znodes are deleted in one change, sorted by path")
    func closed() throws {
        var tree = TestTree(sessions: 2)
        tree.create("/p")
        for path: ZnodePath in ["/p/c", "/a", "/p/b"] { tree.create(path, mode: .ephemeral) }
        tree.create("/other", mode: .ephemeral, session: 2)
        #expect(
            tree.machine.ephemerals(of: Self.one) == ["/a", "/p/b", "/p/c"])
        #expect(tree.machine.ephemerals(of: Self.one, prefix: "/p") == ["/p/b", "/p/c"])
        #expect(tree.machine.ephemerals(of: Self.one, prefix: "/") == ["/a", "/p/b", "/p/c"])
        #expect(tree.close(1) == .sessionClosed)
        #expect(tree.changes == ["deleted /a", "deleted /p/b", "deleted /p/c"])
        #expect(tree.effects.count == 5)
        #expect(tree.effects[3] == .sessionClosed(Self.one, owner: TestTree.owner(1), .closed))
        #expect(try tree.stat("/p").pzxid == tree.machine.zxid)
        #expect(try tree.stat("/p").cversion == 4)
        #expect(tree.exists("/other"))
        #expect(tree.machine.session(Self.one) == nil)
        #expect(tree.apply(Self.attach(1, owner: 1)).outcome == .refused(.sessionExpired))
        #expect(tree.create("/x") == .refused(.sessionExpired))
        #expect(tree.close(1) == .refused(.sessionExpired))
    }

    @Test("a session that was attached since does not expire")
    func expired() {
        var tree = TestTree(sessions: 2)
        tree.create("/e", mode: .ephemeral)
        tree.apply(Self.attach(1, owner: 1))
        let since = Int64(tree.index)
        #expect(tree.apply(Self.expire(1, at: 1)).outcome == .sessionsExpired(count: 0))
        #expect(tree.exists("/e"))
        #expect(tree.apply(Self.expire(1, at: since)).outcome == .sessionsExpired(count: 1))
        #expect(tree.changes == ["deleted /e"])
        #expect(
            tree.effects.last == .sessionClosed(Self.one, owner: TestTree.owner(1), .expired))
        #expect(tree.apply(Self.expire(1, at: since)).outcome == .sessionsExpired(count: 0))
    }

    @Test("a leader of an earlier term cannot expire sessions")
    func terms() {
        var tree = TestTree(sessions: 2)
        #expect(tree.apply(Self.expire(2, at: 2, term: 5)).outcome == .sessionsExpired(count: 1))
        #expect(tree.apply(Self.expire(1, at: 1, term: 4)).outcome == .sessionsExpired(count: 0))
        #expect(tree.apply(Self.expire(1, at: 1, term: 5)).outcome == .sessionsExpired(count: 1))
    }

    @Test("a session may delete another one's ephemeral znodes")
    func deletedByOthers() {
        var tree = TestTree(sessions: 2)
        tree.create("/e", mode: .ephemeral, session: 2)
        #expect(tree.delete("/e") == .deleted)
        #expect(tree.machine.ephemerals(of: CoordinationSessionID(2)) == [])
        #expect(tree.apply(.closeSession(TestTree.requester(2))).outcome == .sessionClosed)
        #expect(tree.changes == [])
    }

    static func crowded(_ count: Int) -> TestTree {
        var tree = TestTree(sessions: 2)
        for start in stride(from: 0, to: count, by: 1_000) {
            let operations = (start..<min(count, start + 1_000)).map { number in
                MultiOperation.create(
                    CreateRequest(
                        path: ZnodePath(Bytes("/e\(100_000 + number)")), data: "",
                        mode: .ephemeral))
            }
            tree.multi(operations)
        }
        return tree
    }

    @Test("a session with very many znodes is closed in parts and then answered", .needsOptimizer)
    func parts() throws {
        var tree = Self.crowded(11_000)
        #expect(tree.close(1) == .sessionClosing)
        #expect(tree.changes.count == 5_000)
        #expect(tree.changes.first == "deleted /e100000")
        #expect(tree.replies == [])
        #expect(tree.machine.session(Self.one)?.isClosing == true)
        #expect(tree.machine.session(Self.one)?.ephemeralsCount == 6_000)
        #expect(tree.create("/x") == .refused(.sessionExpired))
        #expect(tree.apply(Self.attach(1, owner: 1)).outcome == .refused(.sessionExpired))
        #expect(tree.apply(Self.expire(1, at: 1)).outcome == .sessionsExpired(count: 0))
        // Another session deletes one of the remaining znodes, and its failed multi deletes none.
        let delete = MultiOperation.delete(DeleteRequest(path: "/e105003"))
        #expect(
            tree.write(
                .multi([
                    delete, .delete(DeleteRequest(path: "/e105001")),
                    .check(CheckRequest(path: "/no")),
                ]), session: 2)
                == .multi([.rolledBack, .rolledBack, .failed(.noNode)]))
        #expect(tree.write(.one(delete), session: 2) == .deleted)
        tree = try tree.restored()
        #expect(tree.machine.closingSessionsCount == 1)
        tree.apply(.continueClosing)
        #expect(tree.changes.count == 5_000)
        #expect(
            Array(tree.changes.prefix(3)) == [
                "deleted /e105000", "deleted /e105001",
                "deleted /e105002",
            ])
        #expect(tree.replies == [])
        tree.apply(.continueClosing)
        #expect(tree.changes.count == 999)
        #expect(tree.replies.map(\.requester) == [TestTree.requester(1)])
        #expect(tree.replies.map(\.outcome) == [.sessionClosed])
        #expect(tree.machine.closingSessionsCount == 0)
        #expect(tree.machine.session(Self.one) == nil)
        #expect(tree.machine.counts.ephemerals == 0)
    }

    @Test("others may delete any znode of a closing session", .needsOptimizer)
    func deletionsWhileClosing() {
        var tree = Self.crowded(6_000)
        #expect(tree.close(1) == .sessionClosing)
        let gone = [105_999, 105_000, 105_500, 105_501, 105_001, 105_998]
        let deletions: [MultiOperation] = gone.map {
            .delete(DeleteRequest(path: ZnodePath(Bytes("/e\($0)"))))
        }
        let failing: [MultiOperation] = deletions + [.check(CheckRequest(path: "/no"))]
        _ = tree.write(.multi(failing), session: 2)
        #expect(tree.machine.session(Self.one)?.ephemeralsCount == 1_000)
        for deletion in deletions.prefix(3) {
            #expect(tree.write(.one(deletion), session: 2) == .deleted)
        }
        tree.apply(.continueClosing)
        let left: [Int] = (105_001..<105_999).filter { $0 != 105_500 }
        let expected: [String] = left.map { "deleted /e\($0)" }
        #expect(tree.changes == expected)
    }

    @Test("znodes go in the order of their paths, however they were created", .needsOptimizer)
    func orderOfDeletion() throws {
        var tree = TestTree(sessions: 2)
        // 1,237 and 3,000 are coprime, so this has each number once.
        let numbers: [Int] = (0..<3_000).map { 100_000 + $0 * 1_237 % 3_000 }
        for start in stride(from: 0, to: 3_000, by: 1_000) {
            let creations: [MultiOperation] = numbers[start..<(start + 1_000)].map { number in
                let path = ZnodePath(Bytes("/e\(number)"))
                return .create(CreateRequest(path: path, data: "", mode: .ephemeral))
            }
            tree.multi(creations)
        }
        // This empties whole chunks of the set.
        let deletions: [MultiOperation] = (101_000..<102_000).map {
            .delete(DeleteRequest(path: ZnodePath(Bytes("/e\($0)"))))
        }
        tree.multi(deletions)
        tree.machine.checkInvariants()
        let left: [Int] = Array(100_000..<101_000) + Array(102_000..<103_000)
        let expected: [String] = left.map { "deleted /e\($0)" }
        var restored = try tree.restored()
        #expect(tree.close(1) == .sessionClosed)
        #expect(tree.changes == expected)
        #expect(restored.close(1) == .sessionClosed)
        #expect(restored.changes == expected)
    }

    @Test("znodes that fit into one entry are deleted by one, this or the next")
    func wholeEntries() {
        var tree = Self.crowded(3_000)
        for number in 0..<3_000 {
            let path = ZnodePath(Bytes("/f\(number)"))
            tree.create(path, mode: .ephemeral, session: 2)
        }
        let both = [
            ExpiringSession(Self.one, attachment: Zxid(1)),
            ExpiringSession(CoordinationSessionID(2), attachment: Zxid(2)),
        ]
        #expect(
            tree.apply(.expireSessions(both, term: Term(1))).outcome
                == .sessionsExpired(count: 2))
        #expect(tree.changes.count == 3_000)
        #expect(tree.machine.closingSessionsCount == 1)
        tree.apply(.continueClosing)
        #expect(tree.changes.count == 3_000)
        #expect(tree.machine.counts.ephemerals == 0)
        #expect(tree.replies == [])
    }
}
