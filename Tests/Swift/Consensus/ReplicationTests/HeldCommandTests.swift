import Base
import Raft
import Replication
import Settings
import Synchronization
import Testing

@Suite("A command that needs a lookup")
struct HeldCommandTests {
    @Test func `holds the later commands of its chat, and no others`() throws {
        var leader = try LoneLeader()
        leader.propose(["1 old a", "1 new", "1 old b", "2 new", "old", "new"])
        #expect(leader.applied == ["2 new", "new"])
        try leader.endLookup(of: "1 old b")
        try leader.endLookup(of: "old")
        #expect(leader.applied == ["2 new", "new", "old"])
        try leader.endLookup(of: "1 old a")
        #expect(leader.applied.dropFirst(3) == ["1 old a", "1 new", "1 old b"])
    }

    @Test func `frees its chat if the lookup fails`() throws {
        var leader = try LoneLeader()
        leader.propose(["1 old a", "1 old b", "1 new", "2 old"])
        for command in ["1 old b", "1 old a", "2 old"] {
            try leader.endLookup(of: command, isRefusal: true)
        }
        leader.propose(["2 new"])
        #expect(leader.applied == ["1 new", "2 new"])
        #expect(leader.repliesCount == 5)
    }

    @Test func `is looked up again after a flush, and keeps its place`() throws {
        var leader = try LoneLeader()
        leader.propose(["1 old a", "1 old b"])
        try leader.endLookup(of: "1 old b")
        leader.replica.machine.probe.flushesCount.add(1, ordering: .relaxed)
        try leader.endLookup(of: "1 old a")
        try leader.endLookup(of: "1 old b")
        #expect(leader.applied.isEmpty)
        try leader.endLookup(of: "1 old a")
        #expect(leader.applied == ["1 old a", "1 old b"])
    }

    @Test func `costs no more because other chats wait too`() throws {
        var leader = try LoneLeader()
        leader.propose((1...100).flatMap { ["\($0) old", "\($0) new"] })
        for chat in 1...100 { try leader.endLookup(of: "\(chat) old") }
        let examinedCount = leader.replica.machine.probe.examinedCount.load(ordering: .relaxed)
        #expect(leader.applied.count == 200)
        #expect(examinedCount <= 2 * 200)
    }
}

/// The only voter of a group. Its disk is instant, and its lookups end when a test says so.
private struct LoneLeader {
    private(set) var replica: ReplicaInstance<FlushedChats>
    private(set) var repliesCount = 0
    private var lookups: [Bytes: RequestID] = [:]
    private var lastRequest: UInt64 = 0

    var applied: [String] { replica.machine.commands }

    init() throws {
        let member = ReplicaCluster.member(0)
        replica = try ReplicaInstance(
            identity: RaftIdentity(group: ReplicaCluster.group, member: member), initialVoters: [],
            limits: MachineLimits(),
            recovery: ReplicaRecovery(raft: .bootstrapped([member]), snapshotBody: nil),
            settings: ReplicaSettings(), random: SeededRandom(seed: 1), at: Instant(nanoseconds: 0))
        tell(.timeAdvanced)
        endTurn()
    }

    mutating func propose(_ commands: [String]) {
        for command in commands {
            lastRequest += 1
            let requester = Requester(node: NodeID(9), request: RequestID(lastRequest))
            replica.propose(Bytes(command), for: requester)
        }
        endTurn()
    }

    mutating func endLookup(of command: String, isRefusal: Bool = false) throws {
        let lookup = lookups.removeValue(forKey: Bytes(command))
        tell(.lookedUp(try #require(lookup), Bytes(command), isRefusal: isRefusal))
        endTurn()
    }

    private mutating func endTurn() {
        let time = WallTime(milliseconds: 1_000)
        tell(.turnEnded(clock: GroupClock(time: time, majority: time), deferral: .milliseconds(25)))
    }

    private mutating func tell(_ event: ReplicaEvent) {
        var directives: [ReplicaDirective] = []
        replica.handle(event, at: Instant(nanoseconds: 0) + .seconds(1), into: &directives)
        for case .lookUp(let lookup, let reading as FlushedChats.Search) in directives {
            lookups[reading.command] = lookup
        }
        for case .reply in directives { repliesCount += 1 }
        for case .awaitDurability(let awaited) in directives { tell(.recordsPersisted(awaited)) }
    }
}

/// A machine whose commands may begin with a chat's number. Those with "old" need a lookup.
private struct FlushedChats: ReplicatedMachine {
    final class Probe: Sendable {
        let flushesCount = Atomic<UInt64>(1)
        let examinedCount = Atomic<Int>(0)
    }

    struct Search: HistoryReading {
        let command: Bytes
        var refusal: Bytes { "unreadable" }

        func run(loading load: ChunkLoader) -> Bytes { command }
    }

    static let keepsHistory = true

    let probe = Probe()
    private var ledger: Ledger

    var commands: [String] { ledger.lines.map(\.text) }
    var snapshot: any MachineSnapshot { ledger.snapshot }
    var digest: UInt64 { ledger.digest }
    var lastFlush: HistoryFlush {
        HistoryFlush(lineage: 1, number: probe.flushesCount.load(ordering: .relaxed), stamp: 1)
    }

    init(group: ReplicaGroupID) { ledger = Ledger(group: group) }

    init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure) {
        ledger = try Ledger(group: group, restoring: bytes)
    }

    mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [String]
    ) -> Bytes {
        ledger.apply(command, at: position, into: &effects)
    }

    func answer(_ query: Bytes) -> Bytes { ledger.answer(query) }

    func successor(_ share: GroupShare) -> FlushedChats { self }

    func lookUp(before command: Bytes, at now: WallTime) -> MachineResponse? {
        probe.examinedCount.add(1, ordering: .relaxed)
        return command.text?.contains("old") == true ? .reading(Search(command: command)) : nil
    }

    func chat(keepingOrderOf command: Bytes) -> ChatID? {
        command.text.flatMap { UInt64($0.prefix(while: \.isNumber)) }.map { ChatID($0) }
    }
}
