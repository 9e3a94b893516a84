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

    /// Applies a committed command. It accepts any bytes and never traps: a refusal is a reply too.
    /// It never reads flushed entries.
    mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [Effect]
    ) -> Reply

    /// A running count of the records that commands have visited in bulk, such as all members of a
    /// chat. The replica ends its turn when this has grown by much. It is not part of the state.
    var visitsCount: Int { get }

    /// These rules are in force from now on, also for queries. Called for each change, and after
    /// the state was read from a snapshot, because the bytes of the state do not contain the rules.
    mutating func follow(_ rules: MachineRules)

    /// Whether the machine must learn of each new `Timeline`, through `follow`, before it gets a
    /// command or a query in that timeline.
    static var followsTimelines: Bool { get }

    /// The command at `position`, which is applied next, is the first after an election. Entries
    /// may have been lost unnoticed, so the machine skips the numbers that they may have given out.
    mutating func skipNumbers(before position: AppliedPosition)

    /// Sets the time that queries take as the present, for example to hide expired messages. It is
    /// the time that the leader would give to a command now, and is not part of the state.
    mutating func setQueryTime(_ time: WallTime)

    /// Answers a query about the present state. Like `apply`, it accepts any bytes.
    func answer(_ query: Bytes) -> Bytes

    /// Like `answer`. But if the query needs flushed entries, the response is a job that reads the
    /// history files on a worker thread, and computes the answer there.
    func respond(to query: Bytes) -> MachineResponse

    /// Like `respond`, but may cache what makes the next query cheaper. Such a cache is not part of
    /// the state, and changes no answer.
    mutating func serve(_ query: Bytes) -> MachineResponse

    /// Offers the machine the answer that a worker has computed for a job from `serve`, so that the
    /// machine can cache it.
    mutating func keep(_ answer: Bytes, of reading: any HistoryReading)

    /// An immutable view of the present state. It is cheap to take, because it only holds
    /// references. A worker encodes it.
    var snapshot: any MachineSnapshot { get }

    /// The state with which a successor begins after a split: this state, reduced to the
    /// successor's partitions. It must behave like a state that was restored from its snapshot.
    /// Slow; a worker calls it.
    func successor(_ share: GroupShare) -> Self

    /// The state that a snapshot's bytes describe.
    init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure)

    /// A hash over the whole state: equal on replicas that applied the same commands. Slow; for
    /// checks.
    var digest: UInt64 { get }

    // MARK: History

    /// Whether the machine flushes entries to history files. If not, it needs none of the members
    /// below.
    static var keepsHistory: Bool { get }

    var lastFlush: HistoryFlush { get }

    /// The memory of the entries that are not flushed yet, which a flush would set free.
    var openBytes: Int { get }

    /// Whether a flush is due, however little memory it would set free.
    var wantsFlush: Bool { get }

    /// The command that orders the next flush.
    ///
    /// - Parameter stamp: a hash that the leader chooses to identify this flush.
    func flushCommand(stamp: UInt64) -> Bytes

    /// What the state needs on the disk. This visits every attachment, so it is slow.
    var flushedContents: FlushedContents { get }

    /// Makes a state from a backup forget the S3 bucket of the cluster that was backed up. Returns
    /// whether that changed the state.
    ///
    /// - Parameter address: a bucket prefix that no cluster owns yet, which gets the cold
    ///   attachment parts. With nil, all parts belong on the nodes' disks.
    mutating func replaceBucket(with address: String?) -> Bool

    /// `apply` cannot read history files, so the leader reads them before it proposes a command.
    ///
    /// If `command` depends on flushed entries, the response yields the command to propose: the
    /// original, with what it must know of these entries added. That addition is valid until the
    /// next flush. The result is nil for nearly all commands.
    func lookUp(before command: Bytes, at now: WallTime) -> MachineResponse?

    /// The chat whose commands must keep their order: while one of them waits for `lookUp`, the
    /// later ones wait too. Nil if `command` may overtake any other, and be overtaken.
    func chat(keepingOrderOf command: Bytes) -> ChatID?

    /// The entries of the oldest flush that `adopt` has not completed yet.
    var pendingFlush: (any PendingFlush)? { get }

    /// Completes `pendingFlush` when its history file is durable.
    ///
    /// - Parameter rows: the compact form of each chat's state, from `PendingFlush.packRows`.
    mutating func adopt(rows: any Sendable) -> AdoptedFlush
}

extension ReplicatedMachine {
    /// Most state machines need the rules only in `apply`, which gets them in its position.
    public mutating func follow(_ rules: MachineRules) {}

    public var visitsCount: Int { 0 }
    public static var followsTimelines: Bool { false }
    public mutating func skipNumbers(before position: AppliedPosition) {}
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

    /// The same bytes as `encoded()`. They may be placed in `arena`, to save an allocation.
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

    /// The `digest` that the state machine had when this view was taken.
    var digest: UInt64 { get }
}

extension MachineSnapshot {
    public var digest: UInt64 { XXH64.hash(encode()) }

    public func encode() -> Bytes {
        var writer = ByteWriter()
        encode(into: &writer)
        return writer.take()
    }
}

/// The bytes of a state, which a worker restores while the state machine goes on.
public protocol MachineRestoration: Sendable {
    /// Returns the restored state or the failure, as a type that only the replica knows.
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
