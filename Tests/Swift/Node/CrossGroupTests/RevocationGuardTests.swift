import Base
import CrossGroup
import MembershipWire
import Replication
import Testing

@Suite("The revocation of tokens on all nodes")
struct RevocationGuardTests {
    private static let start = Instant(nanoseconds: 0)
    private static let group = ReplicaGroupID(1)
    private static let low = GroupShare(ReplicaGroupID(100_000), partitions: 0..<512)
    private static let high = GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024)
    private static let caller = Requester(node: NodeID(2), request: RequestID(1))
    private static let nodes = [NodeID(1), NodeID(2), NodeID(3)]

    private struct Scene {
        var tokens = RevocationGuard(first: group, at: start)
        var now = start
        var hasEnded = false

        private func named(_ other: ReplicaGroupID) -> String {
            other == group ? "" : " in \(other)"
        }

        mutating func lines() -> [String] {
            let taken = tokens.takeDirectives()
            return taken.map { directive in
                switch directive {
                case .read(let other, let index): "read after \(index)\(named(other))"
                case .revoke(let list): "revoke \(list.count)"
                case .confirm(let epoch, .allPartitions): "confirm \(epoch)"
                case .confirm(let epoch, let partitions): "confirm \(epoch) for \(partitions)"
                case .serve: "serve"
                case .forgetIndexes(let other): "forget indexes\(named(other))"
                case .acknowledge(let index, let other, _): "acknowledge \(index)\(named(other))"
                case .askTreeIndex: "ask for the tree"
                case .reply(.unknown, _, _): "unknown"
                case .reply: "reply"
                }
            }
        }

        mutating func list(
            _ count: Int = 0, through index: UInt64, isDone: Bool = true,
            of other: ReplicaGroupID = group
        ) {
            let one = Revocation(
                user: UserID(1), index: LogIndex(1), newestDevice: DeviceID(1), valid: [],
                isDisabled: false, lastIssued: WallTime(milliseconds: 0))
            tokens.read(
                .revocations(
                    through: LogIndex(index), isDone: isDone, Array(repeating: one, count: count)),
                of: other, at: now)
        }

        mutating func settle(_ registered: [NodeID] = nodes, applied: UInt64 = 5) -> [String] {
            let hasEnded = hasEnded
            tokens.settle(registered: registered, applied: LogIndex(applied), at: now) { _ in
                hasEnded
            }
            return lines()
        }
    }

    // MARK: Every node

    @Test("a node serves when it has read the whole list")
    func reads() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        #expect(scene.lines() == ["read after i0"])
        scene.tokens.readIfDue(at: scene.now)
        #expect(scene.lines().isEmpty)
        scene.list(2, through: 7, isDone: false)
        #expect(!scene.tokens.mayServe)
        #expect(scene.lines() == ["revoke 2", "read after i7"])
        scene.list(through: 9)
        #expect(scene.lines() == ["acknowledge i9", "serve"])
        #expect(scene.tokens.mayServe)
        scene.tokens.fenced()
        #expect(!scene.tokens.mayServe)
        scene.tokens.readIfDue(at: scene.now)
        #expect(scene.lines() == ["read after i9"])
    }

    @Test("no read begins behind the fence, and none that the fence interrupts counts")
    func fencedDuringRead() {
        for isDone in [true, false] {
            var scene = Scene()
            scene.tokens.readIfDue(at: scene.now)
            _ = scene.lines()
            scene.tokens.fenced()
            scene.list(through: 7, isDone: isDone)
            #expect(scene.lines().isEmpty)
            #expect(!scene.tokens.mayServe && scene.tokens.nextDeadline == scene.now)
            scene.tokens.readIfDue(at: scene.now)
            scene.list(1, through: 9)
            #expect(scene.lines() == ["read after i0", "revoke 1", "acknowledge i9", "serve"])
        }
    }

    @Test("only an acknowledgement without a new revocation is periodic, and may be deferred")
    func periodicAcknowledgements() {
        var tokens = RevocationGuard(first: Self.group, at: Self.start)
        let revocation = Revocation(
            user: UserID(1), index: LogIndex(3), newestDevice: DeviceID(1), valid: [],
            isDisabled: false, lastIssued: WallTime(milliseconds: 0))
        for second: UInt64 in 1...4 {
            let now = Self.start + .seconds(second)
            if second == 3 { tokens.arrived(revocation, in: Self.group, at: now) }
            tokens.advanced(Self.group, through: LogIndex(second), at: now)
        }
        var flags: [Bool] = []
        for case .acknowledge(_, _, let isPeriodic) in tokens.takeDirectives() {
            flags.append(isPeriodic)
        }
        #expect(flags == [false, true, false, true])
    }

    @Test("a list that did not arrive is read again soon")
    func retries() throws {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.tokens.read(nil, of: Self.group, at: scene.now)
        _ = scene.lines()
        scene.tokens.readIfDue(at: scene.now)
        #expect(scene.lines().isEmpty)
        scene.tokens.readIfDue(at: try #require(scene.tokens.nextDeadline))
        #expect(scene.lines() == ["read after i0"])
    }

    @Test("what was missed in a stream is read before anything is acknowledged")
    func interruption() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 9)
        _ = scene.lines()
        scene.tokens.streamInterrupted(of: Self.group)
        scene.tokens.advanced(Self.group, through: LogIndex(20), at: scene.now)
        #expect(scene.lines().isEmpty)
        #expect(scene.tokens.mayServe)
        scene.tokens.readIfDue(at: scene.now)
        // The list was asked for before this interruption.
        scene.tokens.streamInterrupted(of: Self.group)
        scene.list(through: 18)
        #expect(scene.lines() == ["read after i9", "read after i18"])
        scene.tokens.advanced(Self.group, through: LogIndex(22), at: scene.now)
        scene.list(1, through: 21)
        #expect(scene.lines() == ["revoke 1", "acknowledge i22"])
    }

    @Test("a group that was recovered has a list that begins anew")
    func recovered() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 90)
        scene.tokens.streamInterrupted(of: Self.group)
        scene.tokens.readIfDue(at: scene.now)
        _ = scene.lines()
        scene.list(through: 40)
        #expect(scene.lines() == ["read after i0"])
        scene.list(through: 41)
        #expect(scene.lines() == ["acknowledge i41"])
    }

    @Test("after a recovery the whole list is read, whatever an earlier read brings")
    func recoveredDuringRead() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 90)
        scene.tokens.streamInterrupted(of: Self.group)
        scene.tokens.readIfDue(at: scene.now)
        _ = scene.lines()
        scene.tokens.groupRecovered(Self.group)
        scene.list(through: 95)
        scene.tokens.readIfDue(at: scene.now)
        #expect(scene.lines() == ["read after i0"])
        scene.list(1, through: 96)
        #expect(scene.lines() == ["revoke 1", "confirm v0", "acknowledge i96"])
    }

    @Test("a page of another token epoch shows a recovery before the tables do")
    func otherEpoch() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 90)
        scene.tokens.streamInterrupted(of: Self.group)
        scene.tokens.readIfDue(at: scene.now)
        _ = scene.lines()
        let page = MembershipAnswer.lastRevocations(through: LogIndex(95), TokenEpoch(5), [])
        scene.tokens.read(page, of: Self.group, at: scene.now)
        #expect(scene.lines() == ["forget indexes", "read after i0"])
        #expect(scene.tokens.awaitingEpoch == [PartitionRange.allPartitions])
        scene.tokens.read(page, of: Self.group, at: scene.now)
        #expect(scene.lines() == ["confirm v5", "acknowledge i95"])
        #expect(scene.tokens.awaitingEpoch.isEmpty)
        #expect(scene.tokens.epoch(of: Self.group) == TokenEpoch(5))
    }

    @Test("a starting node reads a list of several pages once, unless a read fails")
    func pagesAtStart() {
        for fails in [false, true] {
            var scene = Scene()
            scene.tokens.readIfDue(at: scene.now)
            scene.list(1, through: 40, isDone: false)
            if fails {
                scene.tokens.read(nil, of: Self.group, at: scene.now)
                scene.tokens.readIfDue(at: scene.now + .seconds(1))
            }
            _ = scene.lines()
            let page = MembershipAnswer.lastRevocations(through: LogIndex(95), TokenEpoch(5), [])
            scene.tokens.read(page, of: Self.group, at: scene.now)
            let expected: [String] =
                fails
                ? ["forget indexes", "read after i0"] : ["confirm v5", "acknowledge i95", "serve"]
            #expect(scene.lines() == expected)
        }
    }

    @Test("a recovery right after voiding leaves no index of the lost history in use")
    func recoveryAfterVoiding() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 90)
        _ = scene.lines()
        scene.tokens.tokensVoided(in: Self.group)
        scene.tokens.advanced(Self.group, through: LogIndex(99), at: scene.now)
        scene.tokens.readIfDue(at: scene.now)
        #expect(scene.lines() == ["forget indexes", "read after i0"])
        let page = MembershipAnswer.lastRevocations(through: LogIndex(95), TokenEpoch(5), [])
        scene.tokens.read(page, of: Self.group, at: scene.now)
        scene.tokens.read(page, of: Self.group, at: scene.now)
        #expect(scene.lines() == ["confirm v5", "read after i95", "acknowledge i95"])
    }

    @Test("voided tokens are acknowledged only with the new epoch")
    func voided() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 9)
        _ = scene.lines()
        scene.tokens.tokensVoided(in: Self.group)
        scene.tokens.advanced(Self.group, through: LogIndex(10), at: scene.now)
        scene.tokens.readIfDue(at: scene.now)
        scene.tokens.read(
            .lastRevocations(through: LogIndex(10), TokenEpoch(5), []), of: Self.group,
            at: scene.now)
        let expected = ["forget indexes", "read after i0", "confirm v5", "acknowledge i10"]
        #expect(scene.lines() == expected)
    }

    // MARK: Several groups

    /// A node that has split its list before it read anything.
    private func divided() -> Scene {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.tokens.succeeded(Self.group, by: [Self.low, Self.high], at: scene.now)
        scene.tokens.readIfDue(at: scene.now)
        #expect(
            scene.lines() == [
                "read after i0", "read after i0 in g100000", "read after i0 in g100001",
            ])
        return scene
    }

    @Test("successors continue what the node knew of their parent")
    func continues() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 9)
        scene.tokens.advanced(Self.group, through: LogIndex(12), at: scene.now)
        _ = scene.lines()
        scene.tokens.succeeded(Self.group, by: [Self.low, Self.high], at: scene.now)
        #expect(scene.tokens.mayServe && scene.tokens.unread.isEmpty)
        #expect(scene.tokens.nextDeadline == nil)
        scene.tokens.advanced(Self.low.group, through: LogIndex(13), at: scene.now)
        scene.tokens.streamInterrupted(of: Self.high.group)
        scene.tokens.readIfDue(at: scene.now)
        #expect(scene.lines() == ["acknowledge i13 in g100000", "read after i12 in g100001"])
    }

    @Test("the first list makes the node serve, and only the users of that list")
    func firstList() {
        var scene = divided()
        // The parent's late answer counts for neither.
        scene.list(through: 9)
        #expect(!scene.tokens.mayServe)
        scene.list(through: 20, of: Self.high.group)
        #expect(scene.lines() == ["acknowledge i20 in g100001", "serve"])
        #expect(scene.tokens.mayServe && scene.tokens.unread == [Self.low.partitions])
        scene.tokens.fenced()
        #expect(!scene.tokens.mayServe && scene.tokens.unread.count == 2)
    }

    @Test("a node without the list holds up no call, and reads what its stream left out")
    func unreadList() {
        var scene = divided()
        scene.tokens.streamInterrupted(of: Self.low.group)
        scene.tokens.advanced(Self.low.group, through: LogIndex(30), at: scene.now)
        #expect(scene.lines() == ["acknowledge i30 in g100000"])
        // This read began before the stream did.
        scene.list(through: 20, of: Self.low.group)
        #expect(scene.lines() == ["read after i20 in g100000"])
        #expect(scene.tokens.unread.contains(Self.low.partitions))
    }

    @Test("an epoch holds for the partitions of its group")
    func epochs() {
        var scene = divided()
        let answer = MembershipAnswer.lastRevocations(through: LogIndex(10), TokenEpoch(5), [])
        scene.tokens.read(answer, of: Self.low.group, at: scene.now)
        #expect(scene.lines().first == "confirm v5 for 0..<512")
    }

    @Test("a call counts only what was acknowledged to its own group")
    func otherGroup() {
        var scene = called()
        scene.tokens.mustApply(.zero, for: Self.caller)
        for node in Self.nodes {
            scene.tokens.acknowledged(LogIndex(99), of: Self.low.group, by: node)
        }
        scene.tokens.leadershipEnded(of: Self.high.group)
        #expect(scene.settle().isEmpty)
    }

    @Test("a call of a group that has ended waits only for a moment", arguments: [false, true])
    func ended(isKnown: Bool) {
        var scene = called()
        scene.tokens.mustApply(.zero, for: Self.caller)
        scene.hasEnded = true
        #expect(scene.settle().isEmpty)
        for node in Self.nodes.dropLast(isKnown ? 0 : 1) {
            scene.tokens.acknowledged(LogIndex(31), of: Self.group, by: node)
        }
        scene.now = Self.start + .milliseconds(300)
        #expect(scene.settle() == [isKnown ? "reply" : "unknown"])
    }

    // MARK: Calls

    private func called() -> Scene {
        var scene = Scene()
        scene.tokens.await(
            LogIndex(30), .done(Bytes()), for: Self.caller, in: Self.group, at: scene.now)
        #expect(scene.lines() == ["ask for the tree"])
        return scene
    }

    @Test("a call is answered when all registered nodes know of it")
    func answers() {
        var scene = called()
        for node in Self.nodes { scene.tokens.acknowledged(LogIndex(29), of: Self.group, by: node) }
        scene.tokens.mustApply(LogIndex(6), for: Self.caller)
        #expect(scene.settle().isEmpty)
        for node in Self.nodes.dropLast() {
            scene.tokens.acknowledged(LogIndex(30), of: Self.group, by: node)
        }
        #expect(scene.settle(applied: 6).isEmpty)
        // Who is registered is known only once the tree is applied so far.
        #expect(scene.settle([NodeID(1)], applied: 5).isEmpty)
        #expect(scene.settle([NodeID(1), NodeID(2)], applied: 6) == ["reply"])
        #expect(!scene.tokens.hasCalls)
    }

    @Test("a call and its repeat each wait for their own index of the tree, and are both answered")
    func repeated() {
        var scene = called()
        scene.tokens.await(
            LogIndex(30), .done(Bytes()), for: Self.caller, in: Self.group, at: scene.now)
        #expect(scene.lines() == ["ask for the tree"])
        for index: UInt64 in [6, 7] { scene.tokens.mustApply(LogIndex(index), for: Self.caller) }
        for node in Self.nodes { scene.tokens.acknowledged(LogIndex(30), of: Self.group, by: node) }
        #expect(scene.settle(applied: 6) == ["reply"])
        #expect(scene.settle(applied: 7) == ["reply"])
    }

    @Test("a call that a node never acknowledges ends after a while")
    func silence() {
        var scene = called()
        scene.tokens.mustApply(.zero, for: Self.caller)
        for node in Self.nodes.dropLast() {
            scene.tokens.acknowledged(LogIndex(30), of: Self.group, by: node)
        }
        scene.now = Self.start + .seconds(19)
        #expect(scene.settle().isEmpty)
        scene.now = Self.start + .seconds(20)
        #expect(scene.settle() == ["unknown"])
        #expect(!scene.tokens.hasCalls)
    }

    @Test("without a leader nobody knows what became of a call")
    func lostLeadership() {
        var scene = called()
        scene.tokens.leadershipEnded(of: Self.group)
        #expect(scene.lines() == ["unknown"])
        scene = called()
        scene.tokens.mustApply(nil, for: Self.caller)
        #expect(scene.lines() == ["unknown"])
    }
}
