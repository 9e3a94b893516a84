import Base
import ChatTypes
import CrossGroup
import Foundation
import Membership
import MembershipWire
import Testing

/// `ROOKERY_SEEDS=1000 scripts/test Membership` tries more.
let partitionSeeds = Array(
    1...(ProcessInfo.processInfo.environment["ROOKERY_SEEDS"].flatMap { UInt64($0) } ?? 5))

/// Calls that overlap, while cross-partition commands are late or duplicated, and groups split and
/// restart.
struct Crowd {
    var values: RandomValues
    var cluster = SplitRegistry()
    var users: [UserID]
    var calls: [RunningCall] = []
    /// All ids that replies have called new.
    private(set) var newUsers: [UserID] = []
    private(set) var finishedBlocksCount = 0
    private(set) var replies: [(command: MembershipCommand, reply: MembershipReply)] = []
    var groupsMaximum = 8
    /// Who has begun to unblock whom, since the oldest running call began.
    private var unblocks: Set<UserBlock> = []

    init(seed: UInt64, usersCount: Int = 6) throws {
        values = RandomValues(seed: seed)
        for _ in 0..<2 { try cluster.split(values.random.below(cluster.groups.count)) }
        users = try cluster.register(0..<usersCount)
        newUsers = users
    }

    mutating func begin(_ command: MembershipCommand) {
        if case .account(let own) = command, case .unblock(let other) = own.change {
            unblocks.insert(UserBlock(by: own.user, user: other))
        }
        calls.append(RunningCall(.decide(command), among: cluster.shares))
    }

    /// Begins `count` calls, six of them at a time, and returns when all is at rest.
    mutating func run(_ count: Int, draw: (inout RandomValues) -> MembershipCommand) throws {
        var left = count
        for _ in 0..<2_000 * count {
            if left > 0, calls.count < 6, values.random.chance(0.15) {
                values.known = try KnownIDs(users, ask: cluster.ask)
                begin(draw(&values))
                left -= 1
            }
            try step()
            if calls.isEmpty { unblocks = [] }
            if left == 0, calls.isEmpty { return try rest() }
        }
        throw SplitRegistry.Endless(what: "\(calls.map(\.request))")
    }

    /// Runs one call, and returns at its answer, however many cross-partition commands wait then.
    mutating func runAlone(_ command: MembershipCommand) throws {
        begin(command)
        for _ in 0..<20_000 {
            try step()
            if calls.isEmpty { return }
        }
        throw SplitRegistry.Endless(what: "\(command)")
    }

    /// Commits a call whose node then gives up, and leaves its cross-partition commands waiting.
    mutating func abandon(_ command: MembershipCommand) throws {
        var call = RunningCall(.record(command), among: cluster.shares)
        while try call.proceed(in: &cluster) == nil, !call.isPaused {}
    }

    mutating func abandonCalls(_ count: Int) throws {
        for _ in 0..<count { try abandon(values.call()) }
    }

    private mutating func rest() throws {
        try cluster.settle()
        let digests = try cluster.facts(of: newUsers)
        for parcel in cluster.parcels { try cluster.deliver(parcel) }
        cluster.parcels = []
        #expect(cluster.queuedCommandsCount == 0, "a late batch has an effect")
        #expect(try cluster.facts(of: newUsers) == digests, "a late batch has an effect")
    }

    private mutating func step() throws {
        let place = values.random.below(cluster.groups.count)
        switch values.random.below(1_000) {
        case 0..<2 where cluster.groups.count < groupsMaximum: try cluster.split(place)
        case 2..<5: try cluster.restart(place)
        case 5..<50:
            let chats = cluster.groups[place].registry.machine.chatsInOutbox
            if let chat = values.element(of: chats) { try cluster.deliverChange(of: chat) }
        case 50..<250:
            let receivers = cluster.groups[place].registry.machine.crossPartitionReceivers
            guard let receiver = values.element(of: receivers).map(cluster.place),
                let parcel = cluster.parcel(from: place, to: receiver)
            else { return }
            cluster.parcels = cluster.parcels.suffix(11) + [parcel]
        case 250..<400 where !cluster.parcels.isEmpty:
            let chosen = values.random.below(cluster.parcels.count)
            let parcel = cluster.parcels[chosen]
            if values.random.chance(0.7) { cluster.parcels.remove(at: chosen) }
            try cluster.deliver(parcel, isConfirmed: values.random.chance(0.7))
        default:
            guard !calls.isEmpty else { return }
            let chosen = values.random.below(calls.count)
            guard let outcome = try calls[chosen].proceed(in: &cluster) else { return }
            guard case .decide(let command) = calls.remove(at: chosen).request,
                case .reply(let reply) = outcome
            else { throw SplitRegistry.Unexpected(outcome: outcome) }
            replies.append((command, reply.decision))
            try finished(command, with: reply.decision)
        }
    }

    private mutating func finished(_ command: MembershipCommand, with reply: MembershipReply) throws
    {
        switch reply {
        case .registered(let user), .app(.user(let user, isNew: true)):
            #expect(!newUsers.contains(user), "\(user) is given twice")
            newUsers.append(user)
            if users.count < 9 { users.append(user) }
        case .pending: Issue.record("\(command) is answered before its change has settled")
        case .refused(let refusal): return #expect(refusal != .undecodable, "\(command)")
        default: break
        }
        guard case .account(let own) = command, case .block(let other) = own.change else { return }
        let block = UserBlock(by: own.user, user: other)
        if !unblocks.contains(block) { try expectInForce(block) }
    }

    /// Only what is applied by now counts: no further cross-partition command is delivered.
    private mutating func expectInForce(_ block: UserBlock) throws {
        guard case .account(let account) = try cluster.ask(block.by, .user(block.by)),
            !account.isDeleted
        else { return }
        finishedBlocksCount += 1
        #expect(try cluster.ask(block.by, .blocks(among: [block])) == .blocks([block]))
        for (chat, known) in cluster.delivered ?? [:]
        where known.isDirect && Set(known.state.members.keys) == [block.by, block.user] {
            #expect(known.barred.contains(block.user), "\(block.user) may write in \(chat)")
        }
    }
}
