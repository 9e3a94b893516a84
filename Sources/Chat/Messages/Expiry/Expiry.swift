internal import Base
internal import MessageWire

/// How far one purge has destroyed expired messages. It is in the replicated state, so all replicas
/// destroy the same messages, whenever each rewrites its history files.
struct ExpiryHorizon: Hashable, Sendable {
    /// The purge's generation: the number of the flush that began it.
    let flush: UInt64
    /// The horizon covers the messages whose timer, set by their chat, ends at or before this time.
    let endedThrough: WallTime
    /// Under a retention, it also covers the messages that were sent at or before this time.
    let sentThrough: WallTime

    func covers(_ lifetime: Lifetime) -> Bool {
        // A message that arrives with old times, as by an import, is spared by earlier purges.
        flush > lifetime.sparedThrough
            && (lifetime.start <= sentThrough || lifetime.end.map { $0 <= endedThrough } == true)
    }
}

extension ExpiryHorizon: ByteCodable {
    func encode(into writer: inout ByteWriter) { writer.write(flush, endedThrough, sentThrough) }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (flush, endedThrough, sentThrough) = try reader.readFields()
    }
}

/// Judges which messages of a group have expired at one moment.
///
/// A message ends by its chat's setting or by the operator's retention, whichever is earlier. It
/// must vanish from answers at once, and from the disks later. But clocks can be wrong, and a
/// destroyed message cannot be brought back. So hiding and destroying go by different clocks:
///
/// - Hiding changes no stored entry. Readers pass entries through `show`, and `now` is the time
///   that the leader would give to a command at this moment. Log time would not do for queries,
///   because it stands still while the group gets no commands. If a wrong clock or a wrong
///   retention has hidden messages, they come back when it is corrected.
/// - Destroying is a purge, and goes only as far as an `ExpiryHorizon`. A horizon is never later
///   than log time, nor than the time that the clocks of more than half of all nodes have reached.
///   `ExpirySchedule` has the further safeguards.
///
/// The rule is that a message is expired if its end is not after `now`, or if a horizon covers it.
/// What a horizon covers stays expired even if the clocks are set back. So no answer depends on how
/// far a replica has got with rewriting its history files.
///
/// It would be simpler to let each replica delete messages by its own clock. But replicas would
/// then have different states and different history files, and one clock that jumps a year ahead
/// would destroy a year of messages. A delete command for each message would keep replicas equal,
/// but would still trust the leader's clock, and would need a timer and a log entry for each
/// message.
struct Expiry: Sendable {
    /// For a query, the time that the leader would give to a command now. For a command, its log
    /// time.
    var now = WallTime.zero
    /// The operator's retention; 0 if there is none.
    var retentionSeconds = 0
    /// Messages that these horizons cover stay expired, whatever the clocks and the retention say
    /// later.
    var horizons: [ExpiryHorizon] = []
    /// False if no message of the group can have expired. Then readers check nothing.
    var isUsed = false

    /// Whether a retention applies or has applied, so that even messages without a timer can have
    /// expired.
    var hasOrHadRetention: Bool {
        isUsed && (retentionSeconds > 0 || horizons.contains { $0.sentThrough != .distantPast })
    }

    /// The earlier of the message's own end and that of the retention.
    func end(of lifetime: Lifetime) -> WallTime? {
        guard retentionSeconds > 0 else { return lifetime.end }
        let kept = lifetime.start.advanced(bySeconds: retentionSeconds)
        return min(lifetime.end ?? kept, kept)
    }

    func isPurged(_ lifetime: Lifetime) -> Bool { horizons.contains { $0.covers(lifetime) } }

    func hasEnded(_ lifetime: Lifetime?) -> Bool {
        guard isUsed, let lifetime else { return false }
        return end(of: lifetime).map { $0 <= now } == true || isPurged(lifetime)
    }

    /// The lifetime of a message that is added now. If an earlier purge would cover it, as after an
    /// import of old messages, the lifetime is marked so that only later purges destroy the
    /// message.
    ///
    /// - Parameter time: when the message was written.
    /// - Parameter seconds: the chat's setting.
    func lifetime(ofMessageAt time: WallTime, lasting seconds: UInt32?) -> Lifetime {
        // `time` can be ahead of `now`: a little, or by any amount before format 8. The end then
        // counts from `now`, so that the chat's timer still ends the message on time.
        let end = seconds.map { min(time, now).advanced(bySeconds: Int($0)) }
        var lifetime = Lifetime(start: time, end: end)
        if isPurged(lifetime) { lifetime.sparedThrough = horizons.last?.flush ?? 0 }
        return lifetime
    }

    // MARK: Showing

    /// False if `show` would return the same entry. A message or a reply with only a text has no
    /// timer, so only a retention can end it.
    @inline(__always)
    func mayChange(_ entry: borrowing EncodedEntry) -> Bool {
        isUsed && (entry.plainText == nil && entry.plainReply == nil || hasOrHadRetention)
    }

    /// The entry as readers get it. An expired entry loses its content. An entry that will expire
    /// says when, and a retention can make that earlier than the end of its timer.
    func show(_ entry: ChatEntry) -> ChatEntry {
        guard isUsed, var lifetime = entry.lifetime else { return entry }
        if hasEnded(lifetime) { return entry.expired }
        guard retentionSeconds > 0, entry.kind == .message || entry.storedLifetime != nil else {
            return entry
        }
        var shown = entry
        lifetime.end = end(of: lifetime)
        shown.setLifetime(lifetime)
        return shown
    }

    /// The earliest time at which one of the messages expires that a row of a chat list shows or
    /// counts as unread; nil if none will.
    func end(of row: borrowing ChatHead) -> WallTime? {
        guard isUsed else { return nil }
        let entries = [row.last, row.details?.lastMessage, row.details?.news?.preview]
        let ends = entries.map { $0?.isExpired == false ? $0?.lifetime.flatMap(end(of:)) : nil }
        return (ends + [row.details?.news?.recount]).compactMap(\.self).min()
    }
}

extension Lifetime {
    /// The lifetime of something that never expires: no retention and no purge reaches it.
    static var endless: Lifetime { Lifetime(start: WallTime(milliseconds: .max)) }
}

extension WallTime {
    static var distantPast: WallTime { WallTime(milliseconds: .min) }

    func advanced(bySeconds seconds: Int) -> WallTime {
        advanced(byMilliseconds: Int64(Int32(clamping: seconds)) * 1_000)
    }
}
