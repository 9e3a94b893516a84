import Base
import ClusterRequests
import CrossGroup
import Membership
import MembershipWire
import Placement
import Replication
import Settings
import Testing

/// Membership groups that one node leads, with users 1 to 64.
private struct Accounts {
    typealias Request = (id: RequestID, request: ClusterRequest)
    static let time = WallTime(milliseconds: 1_800_000_000_000)

    var map = PartitionMap.firstAccounts
    var dispatcher = CrossPartitionDispatcher()
    var now = Instant(nanoseconds: 0)
    var machines = [GroupNumbers.membership: MembershipMachine(group: GroupNumbers.membership)]
    private var index: UInt64 = 0

    static func rules(_ id: UInt32 = 1, _ cause: Timeline.Cause = .creation) -> MachineRules {
        var rules = MachineRules(version: MachineRules.newestVersion(in: .third), shardsCount: 1)
        rules.timelines.begin(
            Timeline(id: TimelineID(id), cause: cause, era: .first, shared: .zero, time: time))
        return rules
    }

    /// With two groups.
    init() throws {
        machines[GroupNumbers.membership]?.follow(Self.rules())
        for user in 1...64 {
            let command = MembershipCommand.register(
                name: "user\(user)", displayName: "", email: "", hash: "$y$h")
            _ = try apply(command.encoded(), in: GroupNumbers.membership)
        }
        try split(at: 0)
    }

    var groups: [ReplicaGroupID] { map.membershipGroups }
    var waitingCount: Int { groups.reduce(0) { $0 + (machines[$1]?.queuedCommandsCount ?? 0) } }

    mutating func split(at place: Int) throws {
        let parent = map.shares[place]
        let (range, first) = (parent.partitions, UInt32(99_999 + machines.count))
        let middle = (range.lowerBound + range.upperBound) / 2
        let successors = [
            GroupShare(ReplicaGroupID(first), partitions: range.lowerBound..<middle),
            GroupShare(ReplicaGroupID(first + 1), partitions: middle..<range.upperBound),
        ]
        let state = try #require(machines[parent.group])
        map = map.succeeded(by: successors)
        dispatcher.stop(parent.group)
        for share in successors {
            let machine = state.successor(share)
            machines[share.group] = machine
            dispatcher.begin(share.group, receivers: machine.crossPartitionReceivers, map)
        }
    }

    mutating func apply(_ command: Bytes, in group: ReplicaGroupID) throws -> ClusterResponse {
        index += 1
        var effects: [MembershipEffect] = []
        let position = AppliedPosition(index: LogIndex(index), time: Self.time, rules: Self.rules())
        let reply = machines[group]?.apply(command, at: position, into: &effects)
        for case .commandQueued(let partition) in effects {
            dispatcher.commandQueued(partition, in: group, map)
        }
        return .membership(try MembershipReply(decoding: try #require(reply)))
    }

    func ask(_ query: Bytes, in group: ReplicaGroupID) throws -> ClusterResponse {
        .found(try MembershipAnswer(decoding: try #require(machines[group]).answer(query)))
    }

    mutating func response(to request: ClusterRequest) throws -> ClusterResponse {
        if case .lookUpIn(let query, let group) = request {
            return try ask(query.encoded(), in: group)
        }
        guard case .recordIn(let command, let group) = request else { return .failed(.timeout) }
        return groups.contains(group)
            ? try apply(command.encoded(), in: group) : .failed(.groupEnded)
    }

    // MARK: Calls

    /// The last user of the first group blocks the first user of another. That takes
    /// cross-partition commands.
    func block(inGroupAt place: Int = 1) throws -> MembershipCommand {
        let users = (UInt64(1)...64).map { UserID($0) }
        let anna = try #require(users.last { map.accountsGroup(of: $0) == groups[0] })
        return .account(AccountCommand(anna, .block(map.users(1, at: place)[0])))
    }

    /// Serves the steps until the call pauses or ends.
    mutating func serve(_ requests: inout AccountRequests<Int>) throws -> ClusterResponse? {
        while requests.hasDirectives {
            for directive in requests.takeDirectives() {
                if case .answer(let response, _) = directive { return response }
                guard case .send(let step, let id) = directive else { continue }
                let response =
                    step.kind == .query
                    ? try ask(step.payload, in: step.place.group)
                    : try apply(step.payload, in: step.place.group)
                requests.received(response, for: id, map, at: now)
            }
        }
        return nil
    }

    /// Commits the command, and leaves its cross-partition commands in the queue.
    mutating func record(_ command: MembershipCommand) throws {
        var requests = AccountRequests<Int>(timeout: .seconds(10))
        requests.begin(.record(command), for: 0, map, at: now)
        let response = try serve(&requests)
        #expect(response == .membership(.recorded))
    }

    // MARK: Cross-partition commands

    mutating func take() -> [Request] {
        var taken: [Request] = []
        let machines = machines
        while dispatcher.hasWork {
            taken += dispatcher.takeRequests(map) { machines[$0]?.crossPartitionBatch(for: $1) }
        }
        return taken
    }

    mutating func answer(_ requests: [Request]) throws {
        for (id, request) in requests {
            let response = try response(to: request)
            dispatcher.answered(response, to: id, map, at: now)
        }
    }

    mutating func deliverAll() throws {
        for _ in 0..<10 { try answer(take()) }
    }
}

/// The receivers of the batches, and the number of removals.
private func summary(_ requests: [Accounts.Request]) -> (to: [ReplicaGroupID], removals: Int) {
    var receivers: [ReplicaGroupID] = []
    for case (_, .recordIn(.partition(.receive), let group)) in requests { receivers.append(group) }
    return (receivers, requests.count - receivers.count)
}

@Suite("Cross-partition commands between membership groups")
struct CrossPartitionDispatcherTests {
    @Test("a block is answered when its commands are applied, and with timeout if they never are")
    func callWaits() throws {
        var accounts = try Accounts()
        var requests = AccountRequests<Int>(timeout: .seconds(10))
        let block = try accounts.block()
        requests.begin(.decide(block), for: 0, accounts.map, at: accounts.now)
        let early = try accounts.serve(&requests)
        #expect(early == nil && accounts.waitingCount > 0)
        var stuck = requests
        stuck.timeDidAdvance(to: accounts.now + .seconds(10), accounts.map)
        let failure = try accounts.serve(&stuck)
        #expect(failure == .failed(.timeout))
        try accounts.deliverAll()
        requests.timeDidAdvance(to: accounts.now + .milliseconds(100), accounts.map)
        let answer = try accounts.serve(&requests)
        #expect(answer == .membership(.recorded) && accounts.waitingCount == 0)
    }

    @Test("one batch is in flight to a receiver, and the next does not wait for its removal")
    func oneBatch() throws {
        var accounts = try Accounts()
        let block = try accounts.block()
        try accounts.record(block)
        let first = accounts.take()
        #expect(summary(first) == ([accounts.groups[1]], 0))
        try accounts.record(block)
        let meanwhile = accounts.take()
        #expect(meanwhile.isEmpty)
        try accounts.answer(first)
        let next = accounts.take()
        #expect(summary(next).to.contains(accounts.groups[1]) && summary(next).removals == 1)
    }

    @Test("a receiver that fails is tried again later, and delays no other")
    func stuckReceiver() throws {
        var accounts = try Accounts()
        try accounts.split(at: 1)
        try accounts.record(accounts.block(inGroupAt: 1))
        let batches = accounts.take()
        let failing = try #require(batches.first)
        accounts.dispatcher.answered(
            .failed(.noQuorum), to: failing.id, accounts.map, at: accounts.now)
        try accounts.record(accounts.block(inGroupAt: 2))
        let other = accounts.take()
        #expect(summary(other) == ([accounts.groups[2]], 0))
        try accounts.answer(other)
        accounts.dispatcher.timeDidAdvance(to: accounts.now + .milliseconds(250))
        try accounts.deliverAll()
        #expect(accounts.waitingCount == 0 && accounts.dispatcher.nextDeadline == nil)
    }

    @Test("commands arrive at once although the sender or the receiver splits", arguments: [0, 1])
    func split(at place: Int) throws {
        var accounts = try Accounts()
        try accounts.record(accounts.block())
        let batch = accounts.take()
        try accounts.split(at: place)
        #expect(accounts.waitingCount > 0)
        try accounts.answer(batch)
        try accounts.deliverAll()
        #expect(accounts.waitingCount == 0)
    }

    @Test("a group resynchronises its facts once after another was recovered, and not otherwise")
    func resynchronises() throws {
        var accounts = try Accounts()
        let (sender, receiver) = (accounts.groups[0], accounts.map.shares[1])
        func requestsCount() throws -> Int {
            var (resynchronisation, count) = (Resynchronisation(to: receiver), 0)
            while count < 20, let request = resynchronisation.request(of: sender) {
                let response = try accounts.response(to: request)
                let machine = try #require(accounts.machines[sender])
                _ = resynchronisation.take(response, machine)
                count += 1
            }
            return count
        }
        #expect(try requestsCount() == 1)
        accounts.machines[receiver.group]?.follow(Accounts.rules(2, .recovery))
        #expect((3..<20).contains(try requestsCount()))
        #expect(accounts.waitingCount > 0)
        try accounts.deliverAll()
        #expect(accounts.waitingCount == 0)
        #expect(try requestsCount() == 1)
    }
}
