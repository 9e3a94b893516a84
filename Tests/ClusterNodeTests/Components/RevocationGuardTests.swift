import Base
import ClusterNode
import Membership
import Replication
import Testing

@Suite("The revocation of tokens on all nodes")
struct RevocationGuardTests {
    private static let start = Instant(nanoseconds: 0)
    private static let caller = Requester(node: NodeID(2), request: RequestID(1))
    private static let nodes = [NodeID(1), NodeID(2), NodeID(3)]

    private struct Scene {
        var tokens = RevocationGuard(at: start)
        var now = start

        mutating func lines() -> [String] {
            tokens.takeDirectives().map { directive in
                switch directive {
                case .read(let index): "read after \(index)"
                case .revoke(let list): "revoke \(list.count)"
                case .confirm(let epoch): "confirm \(epoch)"
                case .serve: "serve"
                case .acknowledge(let index): "acknowledge \(index)"
                case .askTreeIndex: "ask for the tree"
                case .reply(.unknown, _): "unknown"
                case .reply: "reply"
                }
            }
        }

        mutating func list(_ count: Int = 0, through index: UInt64, isDone: Bool = true) {
            let one = Revocation(
                user: UserID(1), index: LogIndex(1), newestDevice: DeviceID(1), valid: [],
                isDisabled: false, lastIssued: WallTime(milliseconds: 0))
            tokens.read(
                .revocations(
                    through: LogIndex(index), isDone: isDone, Array(repeating: one, count: count)),
                at: now)
        }

        mutating func settle(_ registered: [NodeID] = nodes, applied: UInt64 = 5) -> [String] {
            tokens.settle(registered: registered, applied: LogIndex(applied), at: now)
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

    @Test("a list that did not arrive is read again soon")
    func retries() throws {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.tokens.read(nil, at: scene.now)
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
        scene.tokens.streamInterrupted()
        scene.tokens.advanced(through: LogIndex(20), at: scene.now)
        #expect(scene.lines().isEmpty)
        #expect(scene.tokens.mayServe)
        scene.tokens.readIfDue(at: scene.now)
        // The list was asked for before this interruption.
        scene.tokens.streamInterrupted()
        scene.list(through: 18)
        #expect(scene.lines() == ["read after i9", "read after i18"])
        scene.tokens.advanced(through: LogIndex(22), at: scene.now)
        scene.list(1, through: 21)
        #expect(scene.lines() == ["revoke 1", "acknowledge i22"])
    }

    @Test("a group that was recovered has a list that begins anew")
    func recovered() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 90)
        scene.tokens.streamInterrupted()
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
        scene.tokens.streamInterrupted()
        scene.tokens.readIfDue(at: scene.now)
        _ = scene.lines()
        scene.tokens.groupRecovered()
        scene.list(through: 95)
        #expect(scene.lines() == ["read after i0"])
        scene.list(1, through: 96)
        #expect(scene.lines() == ["revoke 1", "confirm v0", "acknowledge i96"])
    }

    @Test("voided tokens are acknowledged only with the new epoch")
    func voided() {
        var scene = Scene()
        scene.tokens.readIfDue(at: scene.now)
        scene.list(through: 9)
        _ = scene.lines()
        scene.tokens.tokensVoided()
        scene.tokens.advanced(through: LogIndex(10), at: scene.now)
        scene.tokens.readIfDue(at: scene.now)
        scene.tokens.read(.lastRevocations(through: LogIndex(10), TokenEpoch(5), []), at: scene.now)
        #expect(scene.lines() == ["read after i9", "confirm v5", "acknowledge i10"])
    }

    // MARK: Calls

    private func called() -> Scene {
        var scene = Scene()
        scene.tokens.await(LogIndex(30), .done(Bytes()), for: Self.caller, at: scene.now)
        #expect(scene.lines() == ["ask for the tree"])
        return scene
    }

    @Test("a call is answered when all registered nodes know of it")
    func answers() {
        var scene = called()
        for node in Self.nodes { scene.tokens.acknowledged(LogIndex(29), by: node) }
        scene.tokens.mustApply(LogIndex(6), for: Self.caller)
        #expect(scene.settle().isEmpty)
        for node in Self.nodes.dropLast() { scene.tokens.acknowledged(LogIndex(30), by: node) }
        #expect(scene.settle(applied: 6).isEmpty)
        // Who is registered is known only once the tree is applied so far.
        #expect(scene.settle([NodeID(1)], applied: 5).isEmpty)
        #expect(scene.settle([NodeID(1), NodeID(2)], applied: 6) == ["reply"])
        #expect(!scene.tokens.hasCalls)
    }

    @Test("a call that a node never acknowledges ends after a while")
    func silence() {
        var scene = called()
        scene.tokens.mustApply(.zero, for: Self.caller)
        for node in Self.nodes.dropLast() { scene.tokens.acknowledged(LogIndex(30), by: node) }
        scene.now = Self.start + .seconds(19)
        #expect(scene.settle().isEmpty)
        scene.now = Self.start + .seconds(20)
        #expect(scene.settle() == ["unknown"])
        #expect(!scene.tokens.hasCalls)
    }

    @Test("without a leader nobody knows what became of a call")
    func lostLeadership() {
        var scene = called()
        scene.tokens.leadershipEnded()
        #expect(scene.lines() == ["unknown"])
        scene = called()
        scene.tokens.mustApply(nil, for: Self.caller)
        #expect(scene.lines() == ["unknown"])
    }
}
