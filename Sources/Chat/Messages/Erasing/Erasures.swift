internal import Base
internal import MessageWire

/// The erased users and deleted messages whose texts must not be shown, and which a purge removes
/// from the history files.
///
/// It keeps about 6 bytes for each deleted message or chat, for ever. So a history file of any age
/// can be purged at any time, and replicas need not wait for each other.
struct Erasures: Sendable {
    /// The position with which the deletion of a whole chat is recorded. No entry has it.
    static let wholeChat = SequenceNumber.zero

    /// The erased users, each with the number of the first flush after the erasure.
    private(set) var users = SortedMap<UserID, UInt64>()
    /// For each flush, the chat and the position of each deleted message, as varints. `open` has
    /// those since the last flush.
    private var flushed = SortedMap<UInt64, Bytes>()
    private var open: [UInt8] = []
    /// The edited messages, whose earlier texts a purge removes too.
    private var replaced = ReplacedTexts()
    /// When the oldest text was deleted or replaced that may still be on the disks.
    private(set) var pendingSince: WallTime?
    /// Whether the pending data is only in the write-ahead log (see `recordRemoval`), so that the
    /// purge need not rewrite older history files.
    private var isOnlyLogPending = false
    /// Whether the next flush begins a purge of all that is pending.
    private(set) var isPurgeOrdered = false
    /// How far back in the history files each purge reaches.
    private var extents = PurgeExtents()
    /// The span of log time in which flushes leave the files of deleted attachments on the disks.
    /// Removing files, however small, takes a whole snapshot of the group, so removals are spaced
    /// out.
    var removalPause: Range<WallTime>?
    /// When expired messages must be purged.
    var schedule = ExpirySchedule()
    /// The claims that expired messages and deleted chats no longer need. A claim is the reference
    /// that keeps an attachment alive for a chat. The leader asks the groups that store these
    /// attachments to release the claims. It is nil rather than empty.
    private(set) var expiredFiles: ExpiredFiles?
    /// Whether a chat was deleted since the last full purge.
    private var hasDeletedChats = false
    /// Whether a full purge has begun since a chat was deleted, and the leader still has to tell
    /// the membership groups, whose logs may have the titles of these chats.
    private(set) var hasPurgedChats = false
    /// Its set of chats changes only at a flush that begins a purge, so a purge's generation
    /// decides which chunks it drops.
    var freed = FreedChats()

    init() {}

    var isEmpty: Bool {
        users.isEmpty && flushed.isEmpty && open.isEmpty && replaced.isEmpty && pendingSince == nil
            && generation == 0 && schedule.isEmpty && removalPause == nil
    }

    /// The number of the flush that began the last purge, which identifies that purge. A full purge
    /// rewrites all history files. A partial one skips the oldest, but counts here too, because it
    /// removes deleted texts from the files that it does rewrite.
    var generation: UInt64 { extents.generation }

    /// Whether a purge of deleted or expired messages waits for the next flush.
    var wantsFlush: Bool { isPurgeOrdered || schedule.isOrdered }

    /// Whether the pending purge must rewrite all history files.
    var awaitsFullPurge: Bool { pendingSince != nil && !isOnlyLogPending }

    var beginsFullPurge: Bool { isPurgeOrdered && !isOnlyLogPending }

    var purge: (any HistoryPurge)? {
        guard generation > 0 else { return nil }
        return MessagePurge(
            extents: extents, users: users, deleted: flushed, edited: replaced.flushed,
            expiry: Expiry(horizons: schedule.horizons), freed: freed.all)
    }

    /// The records of all deleted messages, in the order of deletion. They only grow at the end.
    var deletionRecords: [Bytes] { flushed.values + [Bytes(open)] }

    /// Whether the message was deleted, and no purge has begun since.
    func awaitsPurge(deletionOf seq: SequenceNumber, in chat: ChatID) throws(DecodeFailure) -> Bool
    {
        for records in flushed.filter({ $0.key > generation }).map(\.value) + [Bytes(open)] {
            var reader = ByteReader(records)
            while !reader.isAtEnd {
                let record = (try reader.readVarint(), try reader.readVarint())
                if record == (chat.rawValue, seq.rawValue) { return true }
            }
        }
        return false
    }

    /// Whether the message was edited, and no purge has begun since its last edit.
    func awaitsPurge(editOf seq: SequenceNumber, in chat: ChatID) throws(DecodeFailure) -> Bool {
        try replaced.hasRecord(of: seq, in: chat, after: generation)
    }

    mutating func recordDeletion(of seq: SequenceNumber, in chat: ChatID, at time: WallTime) {
        var writer = ByteWriter(reserving: 20)
        writer.writeVarint(chat.rawValue)
        writer.writeVarint(seq.rawValue)
        writer.withUnsafeBytes { open += $0 }
        recordText(at: time)
    }

    mutating func recordDeletion(of chat: ChatID, at time: WallTime) {
        recordDeletion(of: Self.wholeChat, in: chat, at: time)
        hasDeletedChats = true
    }

    /// Records that the membership groups know of the purge with this generation. It does nothing
    /// after a later purge, of which they must hear too, because further chats may have been
    /// deleted before it.
    mutating func forgetPurgedChats(of generation: UInt64) {
        if generation == self.generation { hasPurgedChats = false }
    }

    /// - Parameter state: the state of the message at `seq` after the edit.
    mutating func recordEdit(
        of seq: SequenceNumber, in chat: ChatID, to state: AmendedState, at time: WallTime
    ) {
        replaced.record(state, of: seq, in: chat)
        recordText(at: time)
    }

    /// - Parameter flush: the number of the next flush.
    mutating func erase(_ user: UserID, flush: UInt64, at time: WallTime) {
        users[user] = users[user] ?? flush
        recordText(at: time)
    }

    /// Records that a text was deleted or replaced. Any history file may contain that text.
    mutating func recordText(at time: WallTime) {
        (pendingSince, isOnlyLogPending) = (pendingSince ?? time, false)
    }

    /// Records the deletion of data that no history file contains, but that the write-ahead log
    /// may.
    mutating func recordRemoval(at time: WallTime, under rules: MessageRules) {
        if pendingSince == nil {
            (pendingSince, isOnlyLogPending) = (time, rules.has(.partialPurges))
        }
    }

    mutating func recordExpired(_ files: ExpiredFiles) {
        guard !files.claims.isEmpty else { return }
        expiredFiles = ExpiredFiles((expiredFiles?.claims ?? []) + files.claims, by: files.order)
    }

    /// Puts the claims of a deleted chat at the front of `expiredFiles`. The leader may be
    /// releasing the last claims of the list, and `forgetFiles` must still find those at the end.
    mutating func recordDeletion(of claims: [AttachmentClaim], at time: WallTime) {
        guard !claims.isEmpty else { return }
        expiredFiles = ExpiredFiles(
            claims + (expiredFiles?.claims ?? []),
            by: expiredFiles?.order ?? ExpiryOrder(through: time, graceSeconds: 0))
    }

    /// Does nothing unless the claims are the last of `expiredFiles`.
    mutating func forgetFiles(_ claims: [AttachmentClaim]) {
        guard expiredFiles?.claims.suffix(claims.count) == claims[...] else { return }
        expiredFiles?.claims.removeLast(claims.count)
        if expiredFiles?.claims.isEmpty == true { expiredFiles = nil }
    }

    /// Passes an operator's order to purge on to the groups that store the attachments of deleted
    /// chats. The claims on these attachments are in `expiredFiles` already, and are sent together
    /// with its `order`. If that is an operator's, those groups purge at once when they release the
    /// claims.
    mutating func passOn(_ order: ExpiryOrder) {
        if hasDeletedChats, order.isByOperator { expiredFiles?.order = order }
    }

    mutating func orderPurge() { (isPurgeOrdered, removalPause) = (pendingSince != nil, nil) }

    /// Stores the deletions and edits since the last flush under this flush's number, and begins a
    /// purge if one was ordered.
    ///
    /// - Parameter expired: if this flush begins a purge of expired messages, the number of the
    ///   oldest flush that has such messages.
    mutating func flush(_ number: UInt64, expiringFrom expired: UInt64?) {
        if !open.isEmpty { flushed[number] = Bytes(open) }
        open = []
        replaced.flush(number)
        guard isPurgeOrdered || expired != nil else { return }
        let lowestFlush = beginsFullPurge ? 0 : expired ?? number
        extents.add(generation: number, from: lowestFlush)
        removalPause = nil
        guard lowestFlush == 0 || isOnlyLogPending else { return }
        (pendingSince, isOnlyLogPending, isPurgeOrdered) = (nil, false, false)
        (hasPurgedChats, hasDeletedChats) = (hasPurgedChats || hasDeletedChats, false)
    }
}

extension Erasures {
    /// What a successor in a split needs: the deletions and edits of its own chats, and all erased
    /// users, because any chat may have their messages. A successor that rewrites an inherited
    /// history file leaves out all other chats, so it never needs their records.
    func keeping(_ partitions: PartitionRange) -> Erasures {
        var kept = self
        kept.freed = freed.keeping(partitions)
        do throws(DecodeFailure) {
            kept.flushed = SortedMap()
            for (flush, records) in flushed {
                let own = try Self.deletions(among: records, in: partitions)
                if !own.isEmpty { kept.flushed[flush] = own }
            }
            kept.open = try Self.deletions(among: Bytes(open), in: partitions).array
            kept.replaced = try replaced.keeping(partitions)
        } catch {
            unreachable("the records of deleted or edited messages do not decode: \(error)")
        }
        return kept
    }

    private static func deletions(
        among records: Bytes, in partitions: PartitionRange
    ) throws(DecodeFailure) -> Bytes {
        var (reader, writer) = (ByteReader(records), ByteWriter())
        while !reader.isAtEnd {
            let (chat, seq) = (try reader.readVarint(), try reader.readVarint())
            guard partitions.contains(.of(chat: ChatID(chat))) else { continue }
            writer.writeVarint(chat)
            writer.writeVarint(seq)
        }
        return writer.take()
    }
}

extension Erasures: ByteCodable {
    /// These bits share the byte of `isPurgeOrdered`, so that groups without the newer fields keep
    /// the bytes of format 2.
    private static let replacedBit: UInt8 = 2
    private static let deletedChatsBit: UInt8 = 4
    private static let purgedChatsBit: UInt8 = 8
    /// Only format 5 sets this bit and the higher ones.
    private static let onlyLogBit: UInt8 = 16
    private static let extentsBit: UInt8 = 32
    private static let lowestFlushesBit: UInt8 = 64
    private static let pauseBit: UInt8 = 128

    func encode(into writer: inout ByteWriter) {
        writer.writeList(Array(users)) { $0.write($1.key, $1.value) }
        writer.writeList(Array(flushed)) { $0.write($1.key, $1.value) }
        let added: FreedChats? = freed.isEmpty ? nil : freed
        writer.write(added: .freedChats, added, before: Bytes(open))
        if !schedule.isEmpty || expiredFiles != nil {
            writer.write(tag: ByteWriter.additionTag, schedule, expiredFiles)
        }
        var flags: UInt8 = (isPurgeOrdered ? 1 : 0) | (replaced.isEmpty ? 0 : Self.replacedBit)
        if hasDeletedChats { flags |= Self.deletedChatsBit }
        if hasPurgedChats { flags |= Self.purgedChatsBit }
        if isOnlyLogPending { flags |= Self.onlyLogBit }
        if extents.isNewestPartial { flags |= Self.extentsBit }
        if schedule.hasLowestFlushes { flags |= Self.lowestFlushesBit }
        if removalPause != nil { flags |= Self.pauseBit }
        writer.write(pendingSince, flags, generation)
        if !replaced.isEmpty { writer.write(replaced) }
        if extents.isNewestPartial { writer.write(extents) }
        if schedule.hasLowestFlushes { schedule.encodeLowestFlushes(into: &writer) }
        if let removalPause { writer.write(removalPause.lowerBound, removalPause.upperBound) }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        for _ in 0..<(try reader.read(UInt32.self)) {
            let (user, flush): (UserID, UInt64) = (try reader.read(), try reader.read())
            users[user] = flush
        }
        for _ in 0..<(try reader.read(UInt32.self)) {
            let (flush, bytes): (UInt64, Bytes) = (try reader.read(), try reader.readCounted())
            flushed[flush] = bytes.detached()
        }
        let (added, records): (FreedChats?, Bytes) = try reader.read(added: .freedChats)
        (freed, open) = (added ?? FreedChats(), records.array)
        if try reader.skipAdditionTag() { (schedule, expiredFiles) = try reader.readFields() }
        let (since, flags, newest): (WallTime?, UInt8, UInt64) = try reader.readFields()
        (pendingSince, isOnlyLogPending) = (since, flags & Self.onlyLogBit != 0)
        isPurgeOrdered = flags & 1 == 1
        hasDeletedChats = flags & Self.deletedChatsBit != 0
        hasPurgedChats = flags & Self.purgedChatsBit != 0
        if flags & Self.replacedBit != 0 { replaced = try reader.read() }
        if newest > 0 { extents.add(generation: newest, from: 0) }
        if flags & Self.extentsBit != 0 { extents = try reader.read() }
        try reader.expect(generation == newest, "the generation of the last purge")
        if flags & Self.lowestFlushesBit != 0 { try schedule.readLowestFlushes(from: &reader) }
        guard flags & Self.pauseBit != 0 else { return }
        let (start, end): (WallTime, WallTime) = try reader.readFields()
        try reader.expect(start < end, "a pause between removals")
        removalPause = start..<end
    }
}

extension ChatEntry {
    /// What remains of a deleted message or its edits. The hash keeps the chat's chain right. MLS
    /// commits and proposals stay whole, because no device could decrypt later messages without
    /// them.
    var withoutContent: ChatEntry {
        guard body != nil, !isHandshake else { return self }
        var rest = self
        rest.body = nil
        rest.details.removeAll {
            switch $0 {
            case .type, .data, .ciphertext, .replaces, .bodyHash: true
            default: false
            }
        }
        rest.details += [.deleted, .bodyHash(EntryDigest.bodyHash(of: self))]
        return rest
    }
}
