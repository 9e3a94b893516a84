internal import Base
internal import MessageWire
internal import Settings

/// When a message group must purge expired messages, and which it has purged (see `Expiry`).
///
/// Flushed messages are not in memory, so the schedule keeps nothing for a single message. For each
/// day on which something expires, it has the first and the last such time, and the earliest flush
/// with such a message. That is enough to say when a purge is due and which history files it can
/// skip. The purge finds the expired messages by reading the other files.
///
/// A leader orders a purge with an `ExpiryOrder`, and the next flush turns that into an
/// `ExpiryHorizon`: the times up to which the purge destroys messages. The clocks of a majority can
/// be wrong together, so the schedule has two safeguards:
///
/// - If log time jumps ahead by more than a day between two commands, the group destroys no expired
///   messages until log time is set back or the operator accepts it. Purges of deleted messages go
///   on meanwhile. A smaller jump goes unnoticed. While the schedule is active, a leader sends
///   `ExpiryCommand.tick` to a quiet group once an hour. So only wrong clocks, a long outage or an
///   old backup look like a jump.
/// - A changed retention hides messages at once, but destroys them only after a grace time (see
///   `PurgeOrders`), unless the operator orders a purge.
struct ExpirySchedule: Sendable {
    private struct Day: Sendable {
        /// The first and the last time at which something expires.
        var ends: ClosedRange<WallTime>
        /// No earlier flush has a message that expires on this day. It is 0 if that flush is
        /// unknown, as for messages that were stored before cluster format 5.
        var lowestFlush: UInt64
    }

    static let dayMilliseconds: Int64 = 86_400_000

    /// The days on which messages expire that no purge has destroyed yet, by days since 1970.
    private var days = SortedMap<Int64, Day>()
    /// The horizons, the oldest first. A horizon is dropped once a later one reaches at least as
    /// far, so few remain.
    private(set) var horizons: [ExpiryHorizon] = []
    /// The retention at the last command, and since when it has had this value.
    private(set) var retentionSeconds = 0
    private var retentionSince = WallTime.zero
    /// The log time before a jump of more than a day. Purges wait while it is set.
    private(set) var jumpedFrom: WallTime?
    /// The order that the next flush turns into a horizon.
    private var order: ExpiryOrder?

    init() {}

    /// Whether messages will expire, or have expired and wait for a purge.
    var isActive: Bool { !days.isEmpty || retentionSeconds > 0 }

    var isEmpty: Bool { !isActive && horizons.isEmpty && order == nil }
    var isOrdered: Bool { order != nil }

    /// Notices a jump of log time and a change of the retention. Call it before each command while
    /// the schedule is active or there is a retention.
    ///
    /// - Parameter before: the log time of the previous command.
    mutating func follow(from before: WallTime, to now: WallTime, retentionSeconds seconds: Int) {
        let start = jumpedFrom ?? before
        let isFar = now > start.advanced(byMilliseconds: Self.dayMilliseconds)
        // If log time is set back to near `jumpedFrom`, purges resume.
        jumpedFrom = isActive && isFar ? start : nil
        if seconds != retentionSeconds { (retentionSeconds, retentionSince) = (seconds, now) }
        if !isActive { jumpedFrom = nil }
    }

    /// The operator says that the clocks are right.
    mutating func acceptTime() { jumpedFrom = nil }

    /// Records that a message or an attachment needs a purge from this time on.
    mutating func record(end: WallTime, inFlush flush: UInt64) {
        let day = end.milliseconds / Self.dayMilliseconds
        let known = days[day] ?? Day(ends: end...end, lowestFlush: flush)
        days[day] = Day(
            ends: min(known.ends.lowerBound, end)...max(known.ends.upperBound, end),
            lowestFlush: min(known.lowestFlush, flush))
    }

    /// The earliest time at which a message that is not purged yet may expire; nil if there is no
    /// such message.
    ///
    /// - Parameter newest: the time of the group's newest entry.
    func firstEnd(upTo newest: WallTime) -> WallTime? {
        let byTimer = days.first?.value.ends.lowerBound
        let purged = horizons.last?.sentThrough ?? .distantPast
        guard retentionSeconds > 0, purged < newest else { return byTimer }
        let retained = max(purged.advanced(bySeconds: retentionSeconds), retentionSince)
        return min(byTimer ?? retained, retained)
    }

    /// Stores the order for the next flush. It replaces a stored order, except that only an
    /// operator can replace an operator's. Returns false instead if no message is due and there is
    /// no retention, or if purges wait after a jump of the clocks.
    mutating func take(_ wanted: ExpiryOrder, at now: WallTime) -> Bool {
        let isDue = days.first.map { $0.value.ends.lowerBound <= min(wanted.through, now) } == true
        guard jumpedFrom == nil, isDue || retentionSeconds > 0 else { return false }
        if order?.isByOperator != true || wanted.isByOperator { order = wanted }
        return true
    }

    /// Turns the stored order, if there is one, into a horizon. Returns that order, and the lowest
    /// flush that may have messages which this purge must destroy.
    mutating func flush(_ number: UInt64, at now: WallTime) -> (
        order: ExpiryOrder, lowestFlush: UInt64
    )? {
        guard var order = order.take(), jumpedFrom == nil else { return nil }
        var latest = now
        if isPlanted(.purgeTrustsOneClock) { latest = order.through }
        order.through = min(order.through, latest)
        let time = order.through
        // Whether the retention has been unchanged for the order's grace time.
        let isSettled =
            order.graceSeconds.map { retentionSince.advanced(bySeconds: Int($0)) <= time } ?? true
        let sent: WallTime =
            retentionSeconds > 0 && isSettled
            ? time.advanced(bySeconds: -retentionSeconds) : .distantPast
        horizons.removeAll { $0.endedThrough <= time && $0.sentThrough <= sent }
        horizons.append(ExpiryHorizon(flush: number, endedThrough: time, sentThrough: sent))
        let due = days.values.prefix { $0.ends.lowerBound <= time }
        // An import can put messages of any age into any flush, so under a retention all history
        // files are rewritten.
        let lowestFlush = sent == .distantPast ? due.reduce(number) { min($0, $1.lowestFlush) } : 0
        days.removePrefix { _, day in day.ends.upperBound <= time }
        if let (key, day) = days.first, day.ends.lowerBound <= time {
            days[key]?.ends = time.advanced(byMilliseconds: 1)...day.ends.upperBound
        }
        return (order, lowestFlush)
    }
}

extension ExpirySchedule: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(list: days.values.flatMap { [$0.ends.lowerBound, $0.ends.upperBound] })
        writer.write(horizons, jumpedFrom, order)
        writer.writeVarint(count: retentionSeconds)
        if retentionSeconds > 0 { writer.write(retentionSince) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for end in try reader.readList() as [WallTime] { record(end: end, inFlush: 0) }
        (horizons, jumpedFrom, order) = try reader.readFields()
        retentionSeconds = Int(try reader.readVarint(upTo: UInt64(Int.max)))
        if retentionSeconds > 0 { retentionSince = try reader.read() }
    }

    /// Cluster format 4 has no `lowestFlush`. These values are encoded apart from the rest of the
    /// schedule, so that the rest has the same bytes in that format and in later ones.
    var hasLowestFlushes: Bool { days.values.contains { $0.lowestFlush > 0 } }

    func encodeLowestFlushes(into writer: inout ByteWriter) {
        for day in days.values { writer.writeVarint(day.lowestFlush) }
    }

    mutating func readLowestFlushes(from reader: inout ByteReader) throws(DecodeFailure) {
        for key in days.keys {
            let flush = try reader.readVarint()
            days[key]?.lowestFlush = flush
        }
    }
}
