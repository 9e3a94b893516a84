/// A state machine that every replica of a group runs: the same commands in the same order lead to
/// the same state everywhere.
///
/// Commands, replies, queries and answers are bytes here, because they live in logs and travel
/// between nodes; each state machine's module says what they mean. A state machine reads no clock,
/// draws no random numbers and knows no leader. Time and rules are arguments.
public protocol ReplicatedMachine: Sendable {
    /// What an applied command means for the world outside the state.
    associatedtype Effect: Sendable
    /// The result of `apply`.
    associatedtype Reply: MachineReply

    /// The empty state.
    init(group: ReplicaGroupID)

    /// Applies a committed command. Total: any bytes lead to a reply; refusals are replies.
    /// It never reads sealed entries.
    mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [Effect]
    ) -> Reply

    /// These rules are in force from now on, also for queries. Called for each change, and after a
    /// restore, because the bytes of the state do not contain them.
    mutating func follow(_ rules: MachineRules)

    /// Whether the rules tell it of each timeline, before the first command or query there.
    static var followsTimelines: Bool { get }

    /// Queries judge by this time, which the leader would stamp now. It is no part of the state.
    mutating func setQueryTime(_ time: WallTime)

    /// Answers a query about the present state. Total, like `apply`.
    func answer(_ query: Bytes) -> Bytes

    /// The same answer, or a reading if the query needs sealed entries.
    func respond(to query: Bytes) -> MachineResponse

    /// The same response. The state machine may keep what makes the next one cheaper. That is no
    /// part of its state, and changes no answer.
    mutating func serve(_ query: Bytes) -> MachineResponse

    /// A worker has made this answer for a reading that `serve` returned.
    mutating func keep(_ answer: Bytes, of reading: any HistoryReading)

    /// References to all partitions at this moment; cheap. A worker encodes it.
    var snapshot: any MachineSnapshot { get }

    /// The state with which a successor begins: this one, cut to its partitions. It must behave
    /// like a state that was restored from its snapshot. Slow; a worker calls it.
    func successor(_ share: GroupShare) -> Self

    /// The state that a snapshot's bytes describe.
    init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure)

    /// A hash over the whole state: equal on replicas that applied the same commands. Slow; for
    /// checks.
    var digest: UInt64 { get }

    // MARK: History

    /// Whether entries leave the state at seals. Other state machines need nothing below.
    static var keepsHistory: Bool { get }

    var lastFlush: HistoryFlush { get }

    /// How much memory a seal would set free.
    var openBytes: Int { get }

    /// Whether a seal is due however little it sets free.
    var wantsFlush: Bool { get }

    func flushCommand(stamp: UInt64) -> Bytes

    /// Takes time for each attachment.
    var flushedContents: FlushedContents { get }

    /// Detaches a backup's state from its cluster's bucket, and returns whether that changed it.
    ///
    /// - Parameter address: a prefix without an owner, which gets the cold parts. With nil, all
    ///   parts belong on the disks.
    mutating func replaceBucket(with address: String?) -> Bool

    /// For a command that depends on sealed entries: the same command with what they say. It holds
    /// until the next seal. Nil for nearly all commands.
    func lookUp(before command: Bytes, at now: WallTime) -> MachineResponse?

    /// Commands of the same chat must not overtake this one; nil if any may.
    func chat(keepingOrderOf command: Bytes) -> ChatID?

    /// The entries of the oldest seal that is not adopted yet.
    var pendingFlush: (any PendingFlush)? { get }

    /// The run of `pendingFlush` is durable, and `rows` are what it has packed.
    mutating func adopt(rows: any Sendable) -> AdoptedFlush
}

extension ReplicatedMachine {
    /// Most state machines need the rules only for commands, and get them with each.
    public mutating func follow(_ rules: MachineRules) {}

    public static var followsTimelines: Bool { false }
    public mutating func setQueryTime(_ time: WallTime) {}

    public func respond(to query: Bytes) -> MachineResponse { .now(answer(query)) }
    public mutating func serve(_ query: Bytes) -> MachineResponse { respond(to: query) }
    public mutating func keep(_ answer: Bytes, of reading: any HistoryReading) {}

    public func successor(_ share: GroupShare) -> Self {
        unreachable("\(Self.self) has no successors")
    }

    public static var keepsHistory: Bool { false }
    public var lastFlush: HistoryFlush { .none }
    public var openBytes: Int { 0 }
    public var wantsFlush: Bool { false }
    public var flushedContents: FlushedContents { FlushedContents() }
    public mutating func replaceBucket(with address: String?) -> Bool { false }
    public func flushCommand(stamp: UInt64) -> Bytes { unreachable("\(Self.self) has no history") }
    public func lookUp(before command: Bytes, at now: WallTime) -> MachineResponse? { nil }
    public func chat(keepingOrderOf command: Bytes) -> ChatID? { nil }
    public var pendingFlush: (any PendingFlush)? { nil }
    public mutating func adopt(rows: any Sendable) -> AdoptedFlush {
        unreachable("\(Self.self) has no history")
    }
}

/// A reply to a command. It is encoded only where a request waits for it.
public protocol MachineReply: Sendable {
    func encoded() -> Bytes

    /// The same bytes, which may be made in `arena`.
    func encoded(in arena: inout ByteArena) -> Bytes
}

extension MachineReply {
    public func encoded(in arena: inout ByteArena) -> Bytes { encoded() }
}

extension Bytes: MachineReply {
    public func encoded() -> Bytes { self }
}

/// An immutable view of the state, which a worker encodes while the state machine goes on.
public protocol MachineSnapshot: Sendable {
    /// Appends the bytes that `init(restoring:)` reads. Equal states give equal bytes.
    func encode(into writer: inout ByteWriter)
}

extension MachineSnapshot {
    public func encode() -> Bytes {
        var writer = ByteWriter()
        encode(into: &writer)
        return writer.take()
    }
}

/// The bytes of a state, which a worker restores while the state machine goes on.
public protocol MachineRestoration: Sendable {
    /// The state in a form that its replica knows, or why there is none.
    func restore() -> any Sendable
}

/// Where in the log a command stands, the log time there, and the rules in force.
public struct AppliedPosition: Hashable, Sendable {
    public var index: LogIndex
    /// The group's log time. It goes back only when the clocks of the voters were set back.
    public var time: WallTime
    public let rules: MachineRules

    public init(index: LogIndex, time: WallTime, rules: MachineRules = MachineRules()) {
        self.index = index
        self.time = time
        self.rules = rules
    }
}
