import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import Testing

/// Several membership groups. The test decides when calls, cross-partition commands and changes go
/// on, and when a group splits.
struct SplitRegistry {
    struct Group {
        let share: GroupShare
        var registry: Registry
        /// For a successor, a second replica that was restored from its first snapshot. It must
        /// behave like `registry`.
        var twin: Registry?
    }

    /// A batch on its way. It may arrive late, often or never.
    struct Parcel {
        let batch: CrossPartitionBatch
        let sender: ReplicaGroupID
        let receiver: GroupShare
    }

    struct Exchange: Hashable {
        let group: ReplicaGroupID
        let isCommand: Bool
        let request: Bytes
        let response: Bytes
    }

    /// What a message group knows of a chat.
    struct DeliveredChat {
        var state = RandomHistoryTests.MessageGroupChat()
        var isDirect = false
        var creator: UserID?
        var barred: Set<UserID> = []
        var devices: [DeviceChange] = []
    }

    /// The groups that have not split, in the order of their partitions.
    var groups: [Group]
    var now = Registry().now
    /// The effects of all groups, since the test cleared them.
    var effects: [MembershipEffect] = []
    var parcels: [Parcel] = []
    /// All that the groups were told and asked, since the test cleared it.
    var exchanges: [Exchange] = []
    /// Nil after a loss, which only a repair would mend.
    var delivered: [ChatID: DeliveredChat]? = [:]
    private var nextGroup = UInt32(100_000)

    init() {
        var registry = Registry()
        registry.machine = MembershipMachine(group: ReplicaGroupID(1))
        registry.upgrade()
        let share = GroupShare(ReplicaGroupID(1), partitions: .allPartitions)
        groups = [Group(share: share, registry: registry)]
    }

    var shares: [GroupShare] { groups.map(\.share) }
    var machines: [MembershipMachine] { groups.map(\.registry.machine) }
    var queuedCommandsCount: Int { machines.reduce(0) { $0 + Int($1.queuedCommandsCount) } }

    func place(of group: ReplicaGroupID) -> Int? { groups.firstIndex { $0.share.group == group } }

    func place(of partition: PartitionID) -> Int {
        groups.count { $0.share.partitions.upperBound <= partition.rawValue }
    }

    /// Asks the user's own group.
    func ask(_ user: UserID, _ query: MembershipQuery) throws -> MembershipAnswer {
        try groups[place(of: .inAccounts(user))].registry.ask(query)
    }

    @discardableResult
    mutating func apply(_ command: MembershipCommand, at place: Int) throws -> MembershipReply {
        groups[place].registry.now = now
        let (group, request) = (groups[place].share.group, command.encoded())
        let reply = groups[place].registry.apply(bytes: request)
        if var twin = groups[place].twin.take() {
            twin.now = now
            let twinReply = twin.apply(bytes: request)
            #expect(twinReply == reply && twin.effects == groups[place].registry.effects)
            groups[place].twin = twin
        }
        exchanges.append(Exchange(group: group, isCommand: true, request: request, response: reply))
        effects += groups[place].registry.effects
        return try MembershipReply(decoding: reply)
    }

    // MARK: Groups

    mutating func split(_ place: Int) throws {
        let parent = groups[place]
        let whole = parent.share.partitions
        guard whole.count > 1 else { return }
        let middle = whole.lowerBound + UInt16(whole.count / 2)
        let ancestor = Ancestor(
            parent.share, lastIndex: LogIndex(parent.registry.index + 1), lastFlush: .none)
        let ancestors = (parent.registry.rules.descent?.ancestors ?? []) + [ancestor]
        var successors: [Group] = []
        for partitions in [whole.lowerBound..<middle, middle..<whole.upperBound] {
            let share = GroupShare(ReplicaGroupID(nextGroup), partitions: partitions)
            nextGroup += 1
            var registry = parent.registry
            registry.index += 1
            registry.rules.descent = Descent(of: share, from: ancestors)
            registry.machine = parent.registry.machine.successor(share)
            registry.machine.follow(registry.rules)
            var twin = try registry.restored()
            twin.machine.follow(twin.rules)
            successors.append(Group(share: share, registry: registry, twin: twin))
        }
        groups.replaceSubrange(place...place, with: successors)
    }

    /// Replaces a machine by the one that its snapshot describes.
    mutating func restart(_ place: Int) throws {
        let bytes = groups[place].registry.machine.snapshot.encode()
        groups[place].registry = try groups[place].registry.restored()
        groups[place].registry.machine.follow(groups[place].registry.rules)
        #expect(groups[place].registry.machine.snapshot.encode() == bytes)
    }

    // MARK: Cross-partition commands and changes

    /// Nil if no cross-partition command waits.
    func parcel(from sender: Int, to receiver: Int) -> Parcel? {
        let share = groups[receiver].share
        return groups[sender].registry.machine.crossPartitionBatch(for: share.partitions).map {
            Parcel(batch: $0, sender: groups[sender].share.group, receiver: share)
        }
    }

    /// Groups that have ended take no part.
    mutating func deliver(_ parcel: Parcel, isConfirmed: Bool = true) throws {
        guard let receiver = place(of: parcel.receiver.group) else { return }
        let reply = try apply(.partition(.receive(parcel.batch)), at: receiver)
        try #require(reply.decision == .recorded)
        guard isConfirmed, let sender = place(of: parcel.sender) else { return }
        let removal = PartitionCommand.remove(
            parcel.receiver.partitions, through: parcel.batch.last)
        try apply(.partition(removal), at: sender)
    }

    /// Hands the chat's next change to its message group; false if it has none.
    @discardableResult
    mutating func deliverChange(of chat: ChatID) throws -> Bool {
        let place = place(of: .inAccounts(chat))
        guard let change = groups[place].registry.machine.nextChange(of: chat) else { return false }
        delivered?[chat, default: DeliveredChat()].apply(change)
        let seq = SequenceNumber(change.version * 10)
        let reply = try apply(.delivered(chat: chat, version: change.version, seq: seq), at: place)
        try #require(reply.decision == .recorded)
        return true
    }

    /// Delivers until no cross-partition command and no change waits.
    mutating func settle() throws {
        for _ in 0..<1_000 {
            let chats = machines.flatMap(\.chatsInOutbox)
            if queuedCommandsCount == 0, chats.isEmpty { return }
            for chat in chats { try deliverChange(of: chat) }
            for sender in groups.indices where machines[sender].queuedCommandsCount > 0 {
                for receiver in groups.indices {
                    if let parcel = parcel(from: sender, to: receiver) { try deliver(parcel) }
                }
            }
        }
        throw Endless(what: "notes")
    }

    // MARK: Calls

    mutating func perform(_ step: AccountCall.Step) throws -> AccountCall.Outcome {
        guard let place = place(of: step.group) else { return .ended }
        switch step.request {
        case .decide(let command), .record(let command):
            return .reply(try apply(command, at: place))
        case .lookUp(let query):
            let request = query.encoded()
            let answer = groups[place].registry.machine.answer(request)
            exchanges.append(
                Exchange(group: step.group, isCommand: false, request: request, response: answer))
            return .answer(try MembershipAnswer(decoding: answer))
        }
    }

    /// The leader holds a decision until its change has settled, or its group has ended. Nil as
    /// long as it does.
    func release(_ outcome: AccountCall.Outcome, of step: AccountCall.Step) -> AccountCall.Outcome?
    {
        guard case .decide = step.request, case .reply(let reply) = outcome,
            case .pending(let chat, let version, _) = reply.decision,
            let place = place(of: step.group)
        else { return outcome }
        let next = groups[place].registry.machine.nextChange(of: chat)
        guard next?.version ?? .max > version else { return nil }
        return .reply(reply.with(decision: reply.decision.settled))
    }

    /// Runs a call alone. Cross-partition commands are delivered only while it pauses.
    mutating func run(_ request: AccountCall.Request) throws -> AccountCall.Outcome {
        var call = RunningCall(request, among: shares)
        for _ in 0..<1_000 {
            if let outcome = try call.proceed(in: &self) { return outcome }
            if call.isPaused { try settle() }
        }
        throw Endless(what: "\(request)")
    }

    @discardableResult
    mutating func decide(_ command: MembershipCommand) throws -> MembershipReply {
        let outcome = try run(.decide(command))
        guard case .reply(let reply) = outcome else { throw Unexpected(outcome: outcome) }
        return reply.decision
    }

    mutating func lookUp(_ query: MembershipQuery) throws -> MembershipAnswer {
        let outcome = try run(.lookUp(query))
        guard case .answer(let answer) = outcome else { throw Unexpected(outcome: outcome) }
        return answer
    }

    /// Registers users under names that random calls do not use.
    mutating func register(_ numbers: Range<Int>) throws -> [UserID] {
        try numbers.map { number in
            let reply = try decide(
                .register(name: "first\(number)", displayName: "", email: "", hash: "x"))
            guard case .registered(let user) = reply else {
                throw Unexpected(outcome: .reply(reply))
            }
            return user
        }
    }

    struct Endless: Error { let what: String }
    struct Unexpected: Error { let outcome: AccountCall.Outcome }
}

extension SplitRegistry.DeliveredChat {
    fileprivate mutating func apply(_ change: MembershipChange) {
        state.apply(change)
        if case .create(let kind, _, _, _, _, _, _) = change.action {
            (isDirect, creator) = (kind == .direct, change.actor)
        }
        if case .devices(let told) = change.action { devices.append(told) }
        guard case .mayWrite(let user, let mayWrite) = change.action else { return }
        if mayWrite { barred.remove(user) } else { barred.insert(user) }
    }
}

/// A call at a node. The node learns of successors only when a group says that it has ended.
struct RunningCall {
    let request: AccountCall.Request
    private(set) var isPaused = false
    private var call: AccountCall
    private var shares: [GroupShare]
    private var steps: [AccountCall.Step] = []
    private var outcomes: [AccountCall.Outcome] = []
    private var held: AccountCall.Outcome?

    init(
        _ request: AccountCall.Request, among shares: [GroupShare]
    ) {
        (self.request, self.shares, call) = (request, shares, AccountCall(request))
    }

    /// Takes one step; nil until the call has finished.
    mutating func proceed(in cluster: inout SplitRegistry) throws -> AccountCall.Outcome? {
        isPaused = false
        if outcomes.count < steps.count {
            let step = steps[outcomes.count]
            let first = try held.take() ?? cluster.perform(step)
            guard let outcome = cluster.release(first, of: step) else {
                (held, isPaused) = (first, true)
                return nil
            }
            if cluster.place(of: step.group) == nil { shares = cluster.shares }
            outcomes.append(outcome)
            return nil
        }
        let next = call.advance(outcomes, among: shares)
        (steps, outcomes) = ([], [])
        switch next {
        case .send(let round): steps = round
        case .pause: isPaused = true
        case .finish(let outcome): return outcome
        }
        return nil
    }
}

extension KnownIDs {
    init(_ users: [UserID], ask: (UserID, MembershipQuery) throws -> MembershipAnswer) rethrows {
        self.init(users: users, chats: users.map { _ in [] }, devices: users.map { _ in [] })
        access = users.map { _ in nil }
        for (place, user) in users.enumerated() {
            if case .account(let account) = try ask(user, .user(user)) {
                (devices[place], access[place]) = (account.devices, account.access)
            }
            if case .partition(.chats(let listed)) = try ask(user, .partition(.chats(of: user))) {
                chats[place] = listed
            }
        }
    }
}

extension MembershipReply {
    /// As the caller sees it when the change is delivered.
    var settled: MembershipReply {
        guard case .pending(let chat, let version, let isNew) = self else { return self }
        return .settled(
            chat: chat, version: version, seq: SequenceNumber(version * 10), isNew: isNew)
    }
}
