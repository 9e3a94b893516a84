public import Base
public import MembershipWire

/// One command or query on its way through the membership groups. It runs on the caller's node,
/// which sends its steps, each a request to one group, and brings back their outcomes. Steps that
/// are sent together form a round.
///
/// Accounts may outgrow one machine's memory, so several groups share them, each with its own log.
/// But one call often involves several groups: a friendship has two users, a chat has members, and
/// a name must be unique among all accounts. No log entry can change two groups at once.
///
/// The rule is that exactly one partition makes each decision, in one log entry. The same entry
/// queues a `CrossPartitionCommand` for each other partition that must learn of the decision. A
/// command therefore takes three steps:
///
/// 1. The call reads what the command must know of the users in other groups, their `UserFacts`.
///    These go into the log with the command, because applying a command cannot ask another group.
/// 2. The call sends the command to the partition that decides it.
/// 3. For `Request.decide`, the call waits until the cross-partition commands are applied and the
///    chat's message group has the change. So once a call has answered that a user is blocked, that
///    holds everywhere.
///
/// It would be simpler to let the caller's node write to each group in turn. But a crash between
/// two writes would leave half a friendship, and two callers could reach the groups in opposite
/// orders. Two-phase commit avoids that, but one group would hold locks for as long as another has
/// no leader. Cross-partition commands belong to the replicated state, so they arrive even if this
/// node crashes or the call times out. A timeout therefore does not mean that nothing has happened.
///
/// There are two costs. Until its cross-partition commands have arrived, other callers can see a
/// decision in one group and not yet in another. And `UserFacts` can be outdated when the command
/// is applied, so overlapping calls can together exceed another user's limit of chats, requests or
/// friends. Blocks must not be missed in this way: see `MembershipMachine.mayMissBlock(in:)`.
///
/// While there is only one membership group, no cross-partition command is stored, and a call has
/// one step. The exception is a command that is refused because a list, such as a user's friends,
/// is full. The call then removes deleted accounts from that list and retries (see `LimitReview`).
///
/// If a group splits, a reply that waits for its outbox comes at once, and the calling node waits
/// for that change at the successor.
public struct AccountCall: Sendable {
    public enum Request: Hashable, Sendable {
        /// Finishes when the command and all its consequences are in force.
        case decide(MembershipCommand)
        /// Finishes when the command is committed.
        case record(MembershipCommand)
        case lookUp(MembershipQuery)
    }

    public struct Step: Hashable, Sendable {
        public let request: Request
        public let group: ReplicaGroupID
        /// If the group has split, the router passes the request on to the successor that has this
        /// partition. A step without a partition gets the outcome `ended` instead.
        public let partition: PartitionID?
    }

    public enum Outcome: Hashable, Sendable {
        case reply(MembershipReply)
        case answer(MembershipAnswer)
        /// The group has split. The `shares` of the next `advance` name its successors.
        case ended
    }

    public enum Next: Hashable, Sendable {
        case send([Step])
        case pause(Duration)
        case finish(Outcome)
    }

    private enum Kind: Sendable {
        indirect case command(CommandCall)
        case query(QueryCall)
        /// Takes MLS key packages of several users.
        indirect case claim(ClaimCall)
    }

    private var kind: Kind

    public init(_ request: Request) {
        kind =
            switch request {
            case .decide(.keyPackages(.claim(let claim))): .claim(ClaimCall(claim))
            case .decide(let command): .command(CommandCall(command, waits: true))
            case .record(let command): .command(CommandCall(command, waits: false))
            case .lookUp(let query): .query(QueryCall(query))
            }
    }

    /// Whether a step may have changed something. If so, a failure must be reported as a timeout,
    /// because other errors promise that nothing has changed.
    public var mayHaveHappened: Bool {
        switch kind {
        case .command(let call): call.mayHaveHappened
        case .claim(let call): call.mayHaveHappened
        case .query: false
        }
    }

    /// Returns what the node must do next.
    ///
    /// - Parameters:
    ///   - outcomes: one for each step of the last round, in order. It is empty at first and after
    ///     a pause.
    ///   - shares: each membership group with its partitions, in the order of the partitions.
    public mutating func advance(_ outcomes: [Outcome], among shares: [GroupShare]) -> Next {
        switch kind {
        case .command(var call):
            defer { kind = .command(call) }
            return call.advance(outcomes, among: shares)
        case .claim(var call):
            defer { kind = .claim(call) }
            return call.advance(outcomes, among: shares)
        case .query(var call):
            defer { kind = .query(call) }
            return call.advance(outcomes, among: shares)
        }
    }
}

extension [GroupShare] {
    private func place(of partition: PartitionID) -> Int {
        indices.lowerBound { self[$0].partitions.upperBound <= partition.rawValue }
    }

    func share(of partition: PartitionID) -> GroupShare { self[place(of: partition)] }

    /// A step for each group that has some of the items.
    func steps<Item: Sendable>(
        for items: [Item], by partition: (Item) -> PartitionID,
        _ query: ([Item]) -> MembershipQuery
    ) -> [AccountCall.Step] {
        var itemsByShare = SortedMap<Int, [Item]>()
        for item in items { itemsByShare[place(of: partition(item)), default: []].append(item) }
        return itemsByShare.map {
            AccountCall.Step(request: .lookUp(query($1)), group: self[$0].group, partition: nil)
        }
    }
}

extension [AccountCall.Outcome] {
    var answers: [MembershipAnswer] {
        compactMap { if case .answer(let answer) = $0 { answer } else { nil } }
    }

    var partitionAnswers: [PartitionAnswer] {
        answers.compactMap { if case .partition(let answer) = $0 { answer } else { nil } }
    }
}
