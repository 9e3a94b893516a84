import Base
import CrossGroup
import EntryDelivery
import Membership
import MembershipWire
import NodeReplicas
import Peering
import Placement
import Replication
import Settings
import TestSupport
import Testing

/// Walks breadth first through all states of one node's `RevocationGuard` and `DeliveryStreams`,
/// and of the leader's `RevocationGuard`. Raft is taken as correct, and each of its two log entries
/// is a revocation. The group is split once and recovered once, in either order.
@Suite("Every order of the events around a revocation")
struct RevocationWalkTests {
    @Test("a node that serves knows every revocation whose call was answered", .needsOptimizer)
    func walk() throws {
        var walk: Walk = Walk()
        var states: [(world: World, parent: Int, event: Event)] = [(World(), 0, .restart)]
        var seen: Set<World> = [World()]
        // These count the states in which the node serves after a call was answered.
        var (answers, recoveries, splits): (Int, Int, Int) = (0, 0, 0)
        func path(to place: Int) -> String {
            place == 0 ? "start" : "\(path(to: states[place].parent)), \(states[place].event)"
        }
        var place: Int = 0
        while place < states.count {
            defer { place += 1 }
            let world: World = states[place].world
            for event in Event.all {
                walk.world = world
                try walk.handle(event)
                guard walk.world != world, seen.insert(walk.world).inserted else { continue }
                states.append((walk.world, place, event))
                guard walk.serves, walk.world.answered > 0 else { continue }
                let missing: UInt64 = bits(through: walk.world.answered) & ~walk.world.has
                try #require(missing == 0, "\(path(to: states.count - 1))")
                answers += 1
                if walk.world.recovered != nil { recoveries += 1 }
                if walk.world.followed == 1 { splits += 1 }
            }
        }
        #expect(states.count > 500_000)
        #expect(answers > 20_000 && recoveries > 10_000 && splits > 10_000)
    }
}

private func bits(through index: UInt64) -> UInt64 { 1 << index - 1 }

private enum Event {
    case commit, call, readTree, settle, changeLeader, split, recover
    case register, unfence, fence, expire, restart, readEra, leaveParent
    case beginRead, failRead, page(through: UInt64, isLast: Bool)
    case batch(through: UInt64, skips: Bool)

    static let all: [Event] =
        [commit, call, readTree, settle, changeLeader, split, recover, register, unfence, fence]
        + [expire, restart, readEra, leaveParent, beginRead, failRead]
        + [page(through: 1, isLast: false)]
        + (0...2).map { page(through: $0, isLast: true) }
        + (0...2).flatMap { [batch(through: $0, skips: false), batch(through: $0, skips: true)] }
}

private struct World: Hashable {
    /// The instances, as `Values` numbers them.
    var leader: Int = 0, node: Int = 0, streams: Int = 0
    /// The group that takes entries, the one that the node follows, and the one that was recovered:
    /// 0 is the parent, and 1 is its successor.
    var group: Int = 0, followed: Int = 0, recovered: Int?
    /// Log indexes: the last entry, the parent's end, the waiting call, and the last answered call.
    var commit: UInt64 = 0, end: UInt64 = 0, call: UInt64 = 0, answered: UInt64 = 0
    var isRegistered: Bool = false, isFenced: Bool = true, knowsEra: Bool = true
    /// Whether the leader's copy of the tree has the node; nil while it is older than the call.
    var seemsRegistered: Bool?
    /// The read under way: the index that it asks after, and the last entry when it began.
    var readAfter: UInt64?, readCommit: UInt64 = 0
    /// One bit for each revocation that the node's gateway has.
    var has: UInt64 = 0
}

/// Plays the rest of `NodeInstance`, the network and the replica group.
private struct Walk {
    private static let groups: [ReplicaGroupID] = [ReplicaGroupID(1), ReplicaGroupID(100_000)]
    private static let own: NodeID = NodeID(1), peer: NodeID = NodeID(2)
    private static let caller: Requester = Requester(node: peer, request: RequestID(1))
    /// The leader's time stands still, so that no call times out.
    private static let start: Instant = Instant(nanoseconds: 0)

    var world: World = World()
    private let guards: Values<RevocationGuard, RevocationGuard.Directive> = Values(
        RevocationGuard(first: groups[0], at: start)
    ) {
        $0.takeDirectives()
    }
    private let streams: Values<DeliveryStreams, DeliveryStreams.Directive> = Values(
        DeliveryStreams(
            own: own, groups: [], accountsGroup: groups[0], settings: DeliverySettings(), at: start)
    ) { $0.takeDirectives() }

    var serves: Bool { !world.isFenced && guards[world.node].unread.isEmpty }

    mutating func handle(_ event: Event) throws {
        let old: World = world
        let led: ReplicaGroupID = Self.groups[old.group]
        switch event {
        case .commit: world.commit = min(2, old.commit + 1)
        case .call where old.call == 0 && old.commit > 0:
            world.call = old.commit
            tell(\.leader, [led, old.commit]) { leader, _ in
                leader.await(
                    LogIndex(old.commit), .done(Bytes()), for: Self.caller, in: led, at: Self.start)
                leader.mustApply(LogIndex(1), for: Self.caller)
            }
        case .readTree where old.call > 0: world.seemsRegistered = old.isRegistered
        case .settle where old.call > 0:
            tell(\.leader, [old.seemsRegistered]) { leader, _ in
                leader.settle(
                    registered: old.seemsRegistered == true ? [Self.own] : [],
                    applied: LogIndex(old.seemsRegistered == nil ? 0 : 1), at: Self.start
                ) { _ in false }
            }
        case .changeLeader: tell(\.leader, [led]) { leader, _ in leader.leadershipEnded(of: led) }
        case .split where old.group == 0:
            try handle(.changeLeader)
            (world.group, world.end) = (1, old.commit)
        case .recover where old.recovered == nil && old.call == 0:
            // The group loses all its own entries. A node that is not fenced reads the order before
            // the new leader answers it.
            (world.recovered, world.knowsEra, world.commit) = (old.group, false, old.end)
            world.answered = min(old.answered, old.end)
            if old.followed == old.group { world.readCommit = min(old.readCommit, old.end) }
            world.has &= bits(through: old.end)
            tell(\.leader, [led]) { leader, _ in leader.groupRecovered(led) }
            if !old.isFenced { try handle(.readEra) }
        default: try handleOnNode(event)
        }
    }

    private mutating func handleOnNode(_ event: Event) throws {
        let old: World = world
        let followed: ReplicaGroupID = Self.groups[old.followed]
        switch event {
        case .register: world.isRegistered = true
        case .unfence where old.isRegistered && old.knowsEra: world.isFenced = false
        case .fence where !old.isFenced:
            world.isFenced = true
            tell(\.node, []) { node, _ in node.fenced() }
        case .expire where old.isFenced: world.isRegistered = false
        case .restart:
            (world.node, world.streams, world.followed, world.has) = (0, 0, 0, 0)
            (world.isFenced, world.knowsEra) = (true, old.recovered == nil)
            (world.readAfter, world.readCommit) = (nil, 0)
        case .readEra:
            guard let first: Int = old.recovered else { return }
            world.knowsEra = true
            try stream([first, old.isFenced]) { streams, now in
                var table: SortedMap<ReplicaGroupID, GroupRecovery> = SortedMap()
                for group in Self.groups[first...] {
                    table[group] = GroupRecovery(era: Era(1), node: Self.peer)
                }
                streams.follow(table, isServing: !old.isFenced, at: now)
            }
        case .leaveParent where old.followed < old.group:
            (world.followed, world.readAfter, world.readCommit) = (1, nil, 0)
            try stream([]) { streams, now in
                streams.leaveRetiredGroups(at: now) {
                    [GroupShare(Self.groups[1], partitions: $0.partitions)]
                }
            }
        case .beginRead where !old.isFenced: tell(\.node, []) { $0.readIfDue(at: $1) }
        case .failRead where old.readAfter != nil:
            (world.readAfter, world.readCommit) = (nil, 0)
            tell(\.node, [followed]) { $0.read(nil, of: followed, at: $1) }
        case .page(let through, let isLast):
            // The last page shows the group at some moment since the read began.
            guard let after: UInt64 = old.readAfter, through <= last,
                isLast ? through >= old.readCommit : after < through
            else { return }
            (world.readAfter, world.readCommit) = (nil, 0)
            let page: MembershipAnswer = .revocations(
                through: LogIndex(through), isDone: isLast, Self.revocations(after, through))
            tell(\.node, [followed, after, through, isLast]) { $0.read(page, of: followed, at: $1) }
        case .batch(let through, let skips) where through <= last:
            try stream([through, skips]) {
                try Self.deliver(through, skips: skips, to: &$0, at: $1)
            }
        default: break
        }
    }

    /// The last entry of the group that the node follows.
    private var last: UInt64 { world.followed == world.group ? world.commit : world.end }

    private static func revocations(_ after: UInt64, _ through: UInt64) -> [Revocation] {
        stride(from: after + 1, through: through, by: 1).map {
            Revocation(
                user: UserID($0), index: LogIndex($0), newestDevice: DeviceID(1), valid: [],
                isDisabled: false, lastIssued: WallTime(milliseconds: 0))
        }
    }

    /// Lets the node subscribe, and answers with a batch that follows its cursor or skips entries.
    private static func deliver(
        _ through: UInt64, skips: Bool, to streams: inout DeliveryStreams, at now: Instant
    ) throws {
        let replicas: ReplicaSet = ReplicaSet(snapshotBytesPerSecondMaximum: 0)
        streams.renew(replicas: replicas, at: now, leaderOf: { _ in peer }, isLinked: { _ in true })
        for case .send(let section, _) in streams.takeDirectives() {
            var reader: ByteReader = ByteReader(section.body)
            let number: UInt32 = try reader.read()
            let cursor: UInt64? = try reader.readOptional { (reader) throws(DecodeFailure) in
                try reader.read()
            }
            guard cursor ?? 0 <= through else { return }
            let from: UInt64? = skips ? nil : cursor
            let batch: DeliveryBatch<MembershipEvent> = DeliveryBatch(
                stream: number, from: from.map { LogIndex($0) }, through: LogIndex(through),
                events: revocations(from ?? through, through).map { .revoked($0) })
            streams.receive(batch, of: section.group, from: peer, at: now)
        }
    }

    /// Passes the directives of the streams on as `NodeInstance` does.
    private mutating func stream(
        _ arguments: [AnyHashable], line: Int = #line,
        _ call: (inout DeliveryStreams, Instant) throws -> Void
    ) throws {
        for directive in try streams.change(&world.streams, line, arguments, call) {
            switch directive {
            case .deliverAccount(.revoked(let one), let group):
                tell(\.node, [group, one]) { $0.arrived(one, in: group, at: $1) }
            case .interrupted(let group, _), .recovered(let group):
                tell(\.node, [group]) { node, _ in node.streamInterrupted(of: group) }
            case .eraBegan(let group):
                tell(\.node, [group]) { node, _ in node.groupRecovered(group) }
            case .subscribed(let group): tell(\.node, [group]) { $0.subscribed(to: group, at: $1) }
            case .advanced(let group, let index):
                tell(\.node, [group, index]) { $0.advanced(group, through: index, at: $1) }
            case .succeeded(let group, let shares):
                tell(\.node, []) { $0.succeeded(group, by: shares, at: $1) }
            default: Issue.record("unexpected: \(directive)")
            }
        }
    }

    /// An acknowledgement arrives at once, because a late or lost one only delays an answer. The
    /// walk assumes that none is under way during a recovery.
    private mutating func tell(
        _ instance: WritableKeyPath<World, Int>, _ arguments: [AnyHashable], line: Int = #line,
        _ call: (inout RevocationGuard, Instant) -> Void
    ) {
        for directive in guards.change(&world[keyPath: instance], line, arguments, call) {
            switch directive {
            case .read(_, let index):
                // A parent that has ended answers no more reads.
                world.readCommit = world.followed == world.group ? world.commit : .max
                world.readAfter = index.rawValue
            case .revoke(let list): for one in list { world.has |= 1 << (one.index.rawValue - 1) }
            case .acknowledge(let index, let group, _) where group == Self.groups[world.group]:
                tell(\.leader, [group, index]) { leader, _ in
                    leader.acknowledged(index, of: group, by: Self.own)
                }
            case .reply(let result, _, _):
                if case .done = result { world.answered = max(world.answered, world.call) }
                (world.call, world.seemsRegistered) = (0, nil)
            case .acknowledge, .confirm, .forgetIndexes, .serve, .askTreeIndex: break
            }
        }
    }
}

/// Numbers the values of an instance, which is not `Hashable`, and makes each call on each value
/// only once. A call is known by its line and its arguments.
private final class Values<Instance, Directive> {
    private struct Call: Hashable { let number: Int, line: Int, arguments: [AnyHashable] }

    private let take: (inout Instance) -> [Directive]
    private var values: [Instance]
    private var numbers: [String: Int]
    private var results: [Call: (number: Int, directives: [Directive])] = [:]

    init(_ first: Instance, take: @escaping (inout Instance) -> [Directive]) {
        (values, numbers, self.take) = ([first], [Self.describe(first): 0], take)
    }

    subscript(number: Int) -> Instance { values[number] }

    func change(
        _ number: inout Int, _ line: Int, _ arguments: [AnyHashable],
        _ body: (inout Instance, Instant) throws -> Void
    ) rethrows -> [Directive] {
        let call: Call = Call(number: number, line: line, arguments: arguments)
        if let result = results[call] {
            number = result.number
            return result.directives
        }
        var value: Instance = values[number]
        // Each call comes so late that all deadlines are due, so times do not tell values apart.
        try body(&value, Instant(nanoseconds: Int64(results.count + 1) * 60_000_000_000))
        let (directives, text): ([Directive], String) = (take(&value), Self.describe(value))
        number = numbers[text] ?? values.count
        if number == values.count { values.append(value) }
        (numbers[text], results[call]) = (number, (number, directives))
        return directives
    }

    /// All stored properties, also private ones, except for times and the number of the stream.
    private static func describe(_ value: Any) -> String {
        if value is Instant || value is DeadlineTree { return "" }
        if let deadlines = value as? GroupDeadlines { return "\(deadlines.earliest != nil)" }
        let children: Mirror.Children = Mirror(reflecting: value).children
        if children.isEmpty { return "\(value)" }
        let kept: [Mirror.Child] = children.filter { $0.label != "stream" }
        return kept.reduce("(") { "\($0)\($1.label ?? ""):\(describe($1.value))," } + ")"
    }
}
