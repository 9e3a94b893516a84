import Backup
import Base
import CrossGroup
import Membership
import MembershipWire
import Placement
import Replication
import Testing

/// Two membership groups. A block has queued a cross-partition command, which the test delivers.
private struct Halves {
    private static let now = WallTime(milliseconds: 1_800_000_000_000)
    private static let rules = MachineRules(version: 2, revision: 3, shardsCount: 1)
    private static let shares = [
        GroupShare(ReplicaGroupID(100_000), partitions: 0..<512),
        GroupShare(ReplicaGroupID(100_001), partitions: 512..<1_024),
    ]

    private var machines = [MembershipMachine(group: GroupNumbers.membership)]
    private var index: UInt64 = 0
    /// Places in `machines`.
    private var from = 0
    private var to: Int { 1 - from }

    var sender: MembershipMachine { machines[from] }
    var receiver: MembershipMachine { machines[to] }

    init() throws {
        let users = (1...8).map { UserID($0) }
        for user in users {
            let name = "user\(user.rawValue)"
            try apply(.register(name: name, displayName: "", email: "", hash: "$y$hash"), at: 0)
        }
        let whole = machines[0]
        machines = Self.shares.map(whole.successor)
        // A block sends a cross-partition command to the partition of the smaller user of the pair.
        if sender.holds(users[0]) { from = 1 }
        let blocker = try #require(users.first { sender.holds($0) })
        try record(.account(AccountCommand(blocker, .block(users[0]))))
    }

    private mutating func record(_ command: MembershipCommand) throws {
        var (call, outcomes) = (AccountCall(.record(command)), [AccountCall.Outcome]())
        while case .send(let steps) = call.advance(outcomes, among: Self.shares) {
            outcomes = []
            for step in steps {
                let place = try #require(Self.shares.firstIndex { $0.group == step.group })
                switch step.request {
                case .decide(let command), .record(let command):
                    outcomes.append(.reply(try apply(command, at: place)))
                case .lookUp(let query): outcomes.append(.answer(machines[place].answer(query)))
                }
            }
        }
    }

    @discardableResult
    private mutating func apply(_ command: MembershipCommand, at place: Int) throws
        -> MembershipReply
    {
        index += 1
        var effects: [MembershipEffect] = []
        let position = AppliedPosition(index: LogIndex(index), time: Self.now, rules: Self.rules)
        return try MembershipReply(
            decoding: machines[place].apply(command.encoded(), at: position, into: &effects))
    }

    mutating func deliver() throws {
        let batch = try #require(sender.crossPartitionBatch(for: receiver.partitions))
        try apply(.partition(.receive(batch)), at: to)
    }

    mutating func remove() throws {
        let batch = try #require(sender.crossPartitionBatch(for: receiver.partitions))
        try apply(.partition(.remove(receiver.partitions, through: batch.last)), at: from)
    }

    /// The sender and the receiver of each mismatch.
    static func mismatches(_ states: MembershipMachine...) throws -> [[ReplicaGroupID]] {
        let messages = GroupShare(ReplicaGroupID(100), partitions: .allPartitions)
        var check = CutCheck(of: try #require(BackupGroups([messages], accounts: shares)))
        for machine in states {
            let state = CapturedState(of: machine, at: LogIndex(50), time: now, rules: rules)
            _ = try check.add(machine.group, at: state.index, state: state.encode())
        }
        return check.crossPartitionMismatches.map { [$0.sender, $0.receiver] }
    }
}

struct CrossPartitionCutTests {
    @Test("a command that its sender keeps may have arrived or not")
    func inFlight() throws {
        var groups = try Halves()
        #expect(try Halves.mismatches(groups.sender, groups.receiver).isEmpty)
        try groups.deliver()
        #expect(try Halves.mismatches(groups.sender, groups.receiver).isEmpty)
    }

    @Test("a command that was removed after its receiver was captured is found")
    func lost() throws {
        var groups = try Halves()
        let before = groups.receiver
        try groups.deliver()
        try groups.remove()
        let pair = [groups.sender.group, before.group]
        #expect(try Halves.mismatches(groups.sender, before) == [pair])
        #expect(try Halves.mismatches(before, groups.sender) == [pair])
        #expect(try Halves.mismatches(groups.sender, groups.receiver).isEmpty)
    }
}
