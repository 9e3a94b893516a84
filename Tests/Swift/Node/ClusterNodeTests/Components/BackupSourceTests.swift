import AdminWire
import Base
import ClusterNode
import Membership
import Replication
import Testing

@Suite("A node's share of a backup")
struct BackupSourceTests {
    private static let start = Instant(nanoseconds: 0)
    private static let (accounts, messages) = (ReplicaGroupID(1), ReplicaGroupID(100))
    private static let connection = ConnectionID(3)
    private static let state = CapturedState(
        of: MembershipMachine(group: accounts), at: LogIndex(9), time: WallTime(milliseconds: 0),
        rules: MachineRules())

    private struct Scene {
        var source = BackupSource()

        init() { source.begin(7, at: start) }

        mutating func holds(_ chat: UInt64) -> Bool {
            source.holds(.init(chat: ChatID(chat), version: 1, seq: SequenceNumber(1)))
        }

        mutating func capture(_ group: ReplicaGroupID) {
            source.capture([group], for: connection)
            source.confirmed(group, backup: 7, state: state)
        }

        mutating func piece(from offset: Int) -> String {
            switch source.piece(of: messages, from: offset) {
            case .bytes(let bytes): "\(bytes.count)"
            case .later: "later"
            case .missing: "missing"
            }
        }

        mutating func lines() -> [String] {
            source.takeDirectives().map { directive in
                switch directive {
                case .confirm(let group, _): "confirm \(group)"
                case .began: "began"
                case .recordAttempt: "record attempt"
                case .recordCompletion: "note completion"
                case .respond: "respond"
                case .answer: "answer"
                case .copy: "copy"
                case .fetch: "fetch"
                case .remove(let change): "remove \(change.chat)"
                case .resume: "resume"
                case .encode(_, let group, _): "encode \(group)"
                case .release: "release"
                }
            }
        }
    }

    @Test("no change leaves the outbox until the membership group is captured")
    func holds() {
        var scene = Scene()
        #expect(scene.holds(1) == true)
        scene.capture(Self.messages)
        #expect(scene.holds(2) == true)
        #expect(scene.lines() == ["confirm g100", "respond"])
        scene.capture(Self.accounts)
        #expect(scene.lines() == ["confirm g1", "remove c1", "remove c2", "respond"])
        #expect(scene.holds(3) == false)
        #expect(scene.source.captures.map(\.group) == [Self.accounts, Self.messages])
    }

    @Test("with several membership groups, the hold outlasts this node's own captures")
    func holdsCrossPartitionCommands() {
        var scene = Scene()
        _ = scene.holds(1)
        scene.capture(ReplicaGroupID(100_000))
        #expect(scene.lines() == ["confirm g100000", "respond"])
        #expect(scene.source.isHoldingCrossPartitionCommands)
        scene.source.endHold()
        #expect(scene.lines() == ["remove c1"])
        #expect(!scene.source.isHoldingCrossPartitionCommands)
    }

    @Test("a backup that falls silent gives up the outbox soon, and its states later")
    func silence() {
        var scene = Scene()
        scene.capture(Self.messages)
        _ = (scene.holds(1), scene.lines())
        #expect(scene.source.nextDeadline == Self.start + BackupSource.holdMaximum)
        scene.source.timeDidAdvance(to: Self.start + BackupSource.holdMaximum)
        #expect(scene.lines() == ["remove c1"])
        #expect(scene.source.nextDeadline == Self.start + BackupSource.silenceMaximum)
        scene.source.timeDidAdvance(to: Self.start + BackupSource.silenceMaximum)
        #expect(scene.lines() == ["release"])
        #expect(!scene.source.isOpen && scene.source.nextDeadline == nil)
    }

    @Test("a second backup ends the first, and takes nothing that was meant for it")
    func replaced() {
        var scene = Scene()
        scene.source.capture([Self.messages], for: Self.connection)
        _ = (scene.holds(1), scene.lines())
        scene.source.begin(8, at: Self.start)
        #expect(scene.lines() == ["remove c1", "respond"])
        #expect(scene.source.continues(7, at: Self.start) == false)
        scene.capture(Self.messages)
        #expect(scene.source.captures.isEmpty)
    }

    @Test("a state is encoded once, leaves in pieces, and is then forgotten")
    func pieces() {
        var scene = Scene()
        #expect(scene.piece(from: 0) == "missing")
        scene.capture(Self.messages)
        #expect([scene.piece(from: 0), scene.piece(from: 0)] == ["later", "later"])
        #expect(scene.lines() == ["confirm g100", "respond", "encode g100"])
        let full = BackupRequest.pieceBytes
        let bytes = Bytes([UInt8](repeating: 1, count: full))
        scene.source.encoded(bytes, of: Self.messages, backup: 7)
        let pieces = [full + 1, 0, full, 0].map { scene.piece(from: $0) }
        #expect(pieces == ["missing", "\(full)", "0", "missing"])
        #expect(scene.lines() == ["release"])
    }
}
