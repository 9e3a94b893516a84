/// Names a timeline. It is a hash of the term, the log index, the time and the replica at its
/// beginning, so two timelines of a group practically never have the same id.
public struct TimelineID: Identifier, ByteCodable {
    public static let symbol = "l"
    public let rawValue: UInt32
    public init(rawValue: UInt32) { self.rawValue = rawValue }

    /// The id of a group's history before format 3, which introduced timelines.
    public static let unnamed = TimelineID(0)
}

/// A stretch of a group's history in which nothing that was committed got lost.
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
public struct Timelines: Hashable, Sendable {
    /// Older timelines are forgotten. A backup from one of them then no longer counts as part of
    /// this group's history.
    public static let keptMaximum = 64

    /// The oldest first.
    private var kept: [Timeline] = []
    /// How many timelines have begun, including the forgotten ones.
    public private(set) var count: UInt32 = 0
    /// The log index of the backup from which the state comes, until the next timeline begins.
    public private(set) var restoredAt: LogIndex?

    public init() {}

    /// The latest timeline; nil before format 3.
    public var current: Timeline? { kept.last }

    /// The creation, upgrade or restore with which the group began in this cluster; nil if the
    /// group knows only of recoveries.
    public var origin: Timeline? { kept.last { $0.cause != .recovery } }

    /// Whether the group was restored from a backup after it had this timeline.
    public func hasRestore(after id: TimelineID) -> Bool {
        restoredAt != nil
            || kept.reversed().prefix { $0.id != id }.contains { $0.cause == .restore }
    }

    /// Whether a leader in `era` goes on with the current timeline. Otherwise it must begin one.
    public func isCurrent(in era: Era) -> Bool { restoredAt == nil && kept.last?.era == era }

    public mutating func begin(_ timeline: Timeline) {
        kept = kept.suffix(Self.keptMaximum - 1) + [timeline]
        count = count == .max ? .max : count + 1
        restoredAt = nil
    }

    /// Records that the state comes from a backup that was made at `index`.
    public mutating func markRestored(at index: LogIndex) { restoredAt = restoredAt ?? index }

    /// Whether this group's history includes the log index `index` of the timeline `id`. It does
    /// not if the group has left that timeline before the index, or has forgotten the timeline.
    ///
    /// - Parameter present: the log index of the state that has these timelines.
    public func contain(_ index: LogIndex, of id: TimelineID, at present: LogIndex) -> Bool {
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

extension Timelines: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(kept, count, restoredAt) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (kept, count, restoredAt) = try reader.readFields()
        try reader.expect(
            kept.count <= min(Int(count), Self.keptMaximum), "\(kept.count) of \(count) timelines")
    }
}
