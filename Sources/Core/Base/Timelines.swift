/// Names a timeline. It is a hash of its beginning, such as the log index and the time, so two
/// different timelines of a group practically never have the same id.
public struct TimelineID: Identifier, ByteCodable {
    public static let symbol = "l"
    public let rawValue: UInt32
    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// The id of a group's history before format 3, which introduced timelines.
    public static let unnamed = TimelineID(0)
    /// What a group answers instead of its timeline, if its history lacks the position that the
    /// query names.
    public static let lost = TimelineID(UInt32.max)
}

/// A place in a group's history. After a loss, the log index alone may name another entry.
public struct TimelinePosition: Hashable, Sendable, ByteCodable {
    public let timeline: TimelineID
    public let index: LogIndex

    public init(_ index: LogIndex, of timeline: TimelineID) {
        self.timeline = timeline
        self.index = index
    }

    public func encode(into writer: inout ByteWriter) { writer.write(timeline, index) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        timeline = try reader.read()
        index = try reader.read()
    }
}

/// A stretch of a group's history that begins with a known cause. `Timelines` divides it further,
/// because losses also happen unnoticed.
///
/// Raft loses no committed entry while a majority keeps its disks. When that fails, an operator
/// lets the group go on from one replica (`LostMajority`), from a backup or empty
/// (`GroupRebuilder`), or restores the whole cluster. The group then forgets entries on which
/// clients and other groups have already acted.
///
/// It would be simplest to go on as if nothing had happened. But a new account would get the id of
/// a lost one, and the lost account's token would open it. A client's cursor, which says how far it
/// has synced, would name a log index that now holds something else. And a chat could have
/// different members in its membership group and its message group, for ever.
///
/// The rule is that the leader of a new, recovered or restored membership or message group commits
/// a new timeline before it takes any command or query. The replicated state and the term alone say
/// that one is due, so a crash in between changes nothing. If the timeline follows a loss, it sets
/// off these repairs:
///
/// - A membership group moves its ids and the numbers of its cross-partition commands far ahead,
///   and drops its one-time MLS key packages, which it may have given out already. It also ends its
///   tokens and suspends its server keys, because their revocation may be lost.
/// - A cursor names its timeline. A client with a cursor of another one is told to read its chats
///   again. Unlike ids, `seq` does not jump: new messages get the numbers of lost ones.
/// - `ChatReconciler` compares the groups and repairs their differences. The membership group
///   decides who is in a chat, even if it is the group that has lost entries.
///
/// Lost messages and accounts do not come back. An `Era` solves the other half of the problem: it
/// keeps the old replicas from going on.
public struct Timeline: Hashable, Sendable {
    public enum Cause: UInt8, Hashable, Sendable, ByteCodable {
        /// The group is new. An earlier cluster may have had the same secrets and clients.
        case creation = 0
        /// The group goes on from an older format, and has lost nothing.
        case upgrade = 1
        case recovery = 2
        case restore = 3
    }

    public let id: TimelineID
    public let cause: Cause
    public let era: Era
    /// The last log index that this timeline shares with the previous one.
    public let shared: LogIndex
    /// The time on the clock of the leader that began this timeline.
    public let time: WallTime

    public init(id: TimelineID, cause: Cause, era: Era, shared: LogIndex, time: WallTime) {
        self.id = id
        self.cause = cause
        self.era = era
        self.shared = shared
        self.time = time
    }

    /// Whether the previous timeline may have had entries after `shared`, which are now lost.
    public var followsLoss: Bool { cause == .recovery || cause == .restore }

    /// The id by which cursors name this timeline. An upgrade loses nothing, so it keeps the id
    /// that earlier cursors have.
    public var cursorID: TimelineID { cause == .upgrade ? .unnamed : id }
}

/// The latest timelines of a group. Each descends from the one before.
///
/// A node cannot notice that its disk has gone back to a snapshot. But it must start again for
/// that, so its groups elect leaders. With `Feature.electionTimelines`, every election therefore
/// counts as a possible loss, and begins *ordinary* timelines within the current `Timeline`. They
/// start no repair and need no log entry of their own:
///
/// - The empty entry with which a leader starts its term ends the present timeline. The next one
///   has no commands, so its id can follow from the position alone.
/// - The first command after that begins another. Its id covers the command's time, so it differs
///   from that of a lost history. The state machine's counters jump here (`CounterJump`).
///
/// A transfer of the leadership does not count as an election. The old leader orders it only when
/// the target has its whole log, including the entry of its own election, so nothing is lost.
public struct Timelines: Hashable, Sendable {
    /// A timeline that an ordinary one has followed.
    private struct Ended: Hashable, Sendable, ByteCodable {
        /// The timeline and its last log index.
        let last: TimelinePosition
        /// The `Timeline` to which it belongs.
        let base: TimelineID

        init(last: TimelinePosition, base: TimelineID) {
            self.last = last
            self.base = base
        }

        func encode(into writer: inout ByteWriter) { writer.write(last, base) }

        init(from reader: inout ByteReader) throws(DecodeFailure) {
            last = try reader.read()
            base = try reader.read()
        }
    }

    /// Enough for 1,024 leaders that had commands.
    public static let endedMaximum: Int = 2_048

    /// Older timelines are forgotten. A backup from one of them then no longer counts as part of
    /// this group's history.
    public static let keptMaximum = 64

    /// The oldest first.
    private var kept: [Timeline] = []
    /// How many timelines have begun, including the forgotten ones.
    public private(set) var count: UInt32 = 0
    /// The log index of the backup from which the state comes, until the next timeline begins.
    public private(set) var restoredAt: LogIndex?
    /// The oldest first.
    private var ended: [Ended] = []
    /// The present ordinary timeline; nil if `current` has had no election yet.
    private var ordinary: TimelineID?
    /// Whether the next command is the first after an election.
    public private(set) var awaitsCommand: Bool = false

    public init() {}

    /// The latest creation, upgrade, restore or recovery; nil before format 3.
    public var current: Timeline? { kept.last }

    /// The timeline to which the last applied entry belongs.
    public var presentID: TimelineID { ordinary ?? baseID }

    /// The same, as cursors name it.
    public var cursorID: TimelineID { ordinary ?? current?.cursorID ?? TimelineID.unnamed }

    private var baseID: TimelineID { current?.id ?? TimelineID.unnamed }

    /// Whether no timeline can have been forgotten.
    public var isComplete: Bool {
        Int(count) <= Self.keptMaximum && ended.count < Self.endedMaximum
    }

    /// What a log entry with rules carries. Each replica derives the ordinary timelines itself.
    public var withoutOrdinary: Timelines {
        var others: Timelines = self
        (others.ended, others.ordinary, others.awaitsCommand) = ([], nil, false)
        return others
    }

    /// The creation, upgrade or restore with which the group began in this cluster; nil if the
    /// group knows only of recoveries.
    public var origin: Timeline? { kept.last { $0.cause != .recovery } }

    /// Whether the group was restored from a backup after it had this timeline.
    public func hasRestore(after id: TimelineID) -> Bool {
        let base: TimelineID = id == ordinary ? baseID : (end(of: id)?.base ?? id)
        return restoredAt != nil
            || kept.reversed().prefix { $0.id != base }.contains { $0.cause == .restore }
    }

    /// Whether a leader in `era` goes on with the current timeline. Otherwise it must begin one.
    public func isCurrent(in era: Era) -> Bool { restoredAt == nil && kept.last?.era == era }

    public mutating func begin(_ timeline: Timeline) {
        kept = kept.suffix(Self.keptMaximum - 1) + [timeline]
        count = count == .max ? .max : count + 1
        restoredAt = nil
    }

    /// Completes the timelines from a log entry with the ordinary ones of the rules before it.
    public mutating func takeOrdinary(from earlier: Timelines) {
        (ended, ordinary, awaitsCommand) = (earlier.ended, earlier.ordinary, earlier.awaitsCommand)
        guard let current, current != earlier.current else { return }
        if let ordinary { end(TimelinePosition(current.shared, of: ordinary), in: earlier.baseID) }
        (ordinary, awaitsCommand) = (nil, false)
    }

    /// Records that a leader starts its term with the entry at `index`.
    public mutating func recordElection(at index: LogIndex) {
        guard !awaitsCommand else { return }
        beginOrdinary(at: index, salt: 0)
        awaitsCommand = true
    }

    /// Records the first command after an election.
    public mutating func recordFirstCommand(at index: LogIndex, time: WallTime) {
        beginOrdinary(at: index, salt: UInt64(bitPattern: time.milliseconds))
        awaitsCommand = false
    }

    private mutating func beginOrdinary(at index: LogIndex, salt: UInt64) {
        let previous: TimelineID = presentID
        end(TimelinePosition(index.previous, of: previous), in: baseID)
        let place: UInt64 = XXH64.hash(index.rawValue, seed: UInt64(previous.rawValue))
        let hash: UInt32 = UInt32(truncatingIfNeeded: XXH64.hash(salt, seed: place))
        // Neither `unnamed` nor `lost`.
        ordinary = TimelineID(1 + hash % (UInt32.max - 1))
    }

    private mutating func end(_ last: TimelinePosition, in base: TimelineID) {
        if ended.count >= Self.endedMaximum { ended.removeFirst() }
        ended.append(Ended(last: last, base: base))
    }

    private func end(of id: TimelineID) -> Ended? { ended.last { $0.last.timeline == id } }

    /// The timeline for a client's next cursor, or `lost` if the client must read its chats again.
    /// It must after every restore or recovery, even if the history includes its position, because
    /// it may have had pushes since.
    ///
    /// - Parameters:
    ///   - seen: the position in the client's cursor; nil if there is none to check.
    ///   - present: the log index of the state that has these timelines.
    public func cursorID(after seen: TimelinePosition?, at present: LogIndex) -> TimelineID {
        guard let seen else { return cursorID }
        let id: TimelineID = seen.timeline == current?.cursorID ? baseID : seen.timeline
        let isCurrent: Bool = id == presentID || end(of: id)?.base == baseID
        return isCurrent && contain(seen.index, of: id, at: present) ? cursorID : TimelineID.lost
    }

    /// Records that the state comes from a backup that was made at `index`.
    public mutating func markRestored(at index: LogIndex) { restoredAt = restoredAt ?? index }

    /// Whether this group's history includes the log index `index` of the timeline `id`. It does
    /// not if the group has left that timeline before the index, or has forgotten the timeline.
    ///
    /// - Parameter present: the log index of the state that has these timelines.
    public func contain(_ index: LogIndex, of id: TimelineID, at present: LogIndex) -> Bool {
        if id == presentID { return index <= (restoredAt ?? present) }
        if let found = end(of: id) {
            return index <= found.last.index && keptContain(index, of: found.base, at: present)
        }
        // A `Timeline` may have ended at an election that is forgotten.
        return ended.count < Self.endedMaximum && keptContain(index, of: id, at: present)
    }

    private func keptContain(_ index: LogIndex, of id: TimelineID, at present: LogIndex) -> Bool {
        let next: Int
        if let place = kept.lastIndex(where: { $0.id == id }) {
            next = place + 1
        } else if id == .unnamed, kept.count == count {
            // No timeline is forgotten, so the first one follows the history before format 3.
            next = 0
        } else {
            return false
        }
        return index <= (next < kept.count ? kept[next].shared : restoredAt ?? present)
    }
}

extension Timeline: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(id, cause, era.rawValue, shared, time)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            id: try reader.read(), cause: try reader.read(), era: Era(try reader.read(UInt32.self)),
            shared: try reader.read(), time: try reader.read())
    }
}

/// The byte after `count` says which fields follow. Without ordinary timelines it is 0 or 1, as
/// before any optional value, so the bytes are those of earlier formats.
extension Timelines: ByteCodable {
    private static let restoredFlag: UInt8 = 1
    private static let ordinaryFlag: UInt8 = 2

    public func encode(into writer: inout ByteWriter) {
        var flags: UInt8 = restoredAt == nil ? 0 : Self.restoredFlag
        if !ended.isEmpty { flags |= Self.ordinaryFlag }
        writer.write(kept, count, flags)
        if let restoredAt { writer.write(restoredAt) }
        if !ended.isEmpty { writer.write(ended, ordinary, awaitsCommand) }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (kept, count) = try reader.readFields()
        let flags: UInt8 = try reader.read(UInt8.self)
        try reader.expect(flags <= Self.restoredFlag | Self.ordinaryFlag, "timelines' flags")
        if flags & Self.restoredFlag != 0 { restoredAt = try LogIndex(from: &reader) }
        if flags & Self.ordinaryFlag != 0 {
            (ended, ordinary, awaitsCommand) = try reader.readFields()
            try reader.expect(
                (1...Self.endedMaximum).contains(ended.count), "\(ended.count) ended timelines")
        }
        try reader.expect(
            kept.count <= min(Int(count), Self.keptMaximum), "\(kept.count) of \(count) timelines")
    }
}
