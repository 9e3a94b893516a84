public import Base
public import MessageWire

// The commands that purge expired messages and release their attachments.
//
// A leader orders a purge, and the next flush gives it a horizon: the times up to which it destroys
// messages. A purge *covers* the messages within its horizon. If log time jumps ahead by more than
// a day, the clocks may be wrong, so these purges wait until an operator confirms the time. A claim
// is the reference that keeps an attachment alive for a chat. The reply `marked` means plain
// success.
//
// A hold, the reference of a running call, delays the release of a claim by 20 s at most, since its
// gateway may have crashed. Only a chat's group knows whether an attachment has expired, so the
// owner's download needs that group too.

extension MessageMachine {
    /// The most attachments, or messages with attachments, in one command.
    private static let expiryBatchMaximum = 2_048
    /// How far the log times of two groups may differ.
    private static let groupSkewSeconds = 5

    /// Sets the time by which queries hide expired messages.
    public mutating func setQueryTime(_ time: WallTime) {
        chats.queryTime = time
    }

    // MARK: What the leader and the operator must know

    /// The log time before a jump, while purges of expired messages wait for the operator.
    public var timeBeforeJump: WallTime? { chats.erasures.schedule.jumpedFrom }

    /// The earliest time at which a message expires that no ordered purge covers. Nil while a purge
    /// is ordered already, or while purges wait after a jump of the clocks.
    public var firstUnpurgedExpiry: WallTime? {
        guard timeBeforeJump == nil, !chats.erasures.wantsFlush else { return nil }
        return chats.erasures.schedule.firstEnd(upTo: newestEntryTime)
    }

    /// Whether the group needs `ExpiryCommand.tick`, a command that only moves log time. It does
    /// after a change of the retention, if `needsDates`, if the files of deleted attachments wait
    /// for a later log time, and once an hour while messages can expire.
    public func wantsTick(at now: WallTime) -> Bool {
        let schedule = chats.erasures.schedule
        guard schedule.retentionSeconds == chats.retentionSeconds, !needsDates else { return true }
        if isRemovalDue(at: now), !isRemovalDue(at: applied.time) { return true }
        let hour = now.advanced(bySeconds: -3_600)...now.advanced(bySeconds: 3_600)
        return schedule.isActive && !hour.contains(applied.time)
    }

    /// The next batch of claims to release (`listed`), because a purge has destroyed their messages
    /// or their chats were deleted. `unused` leaves out the attachments that their chats have used
    /// again since.
    public var expiredFiles: (listed: [AttachmentClaim], unused: ExpiredFiles)? {
        guard let files = chats.erasures.expiredFiles else { return nil }
        let listed = Array(files.claims.suffix(Self.expiryBatchMaximum))
        // Only claims from before `order.through` are released. A late retry of a message may have
        // renewed its claim after the purge, so that time must keep up with log time.
        var order = files.order
        order.through = max(order.through, applied.time.advanced(bySeconds: -Self.groupSkewSeconds))
        return (listed, ExpiredFiles(listed.filter(isUnused), by: order))
    }

    // MARK: Commands

    mutating func carryOut(_ command: ExpiryCommand) -> MessageReply {
        switch command {
        case .tick: break
        case .purge(let order):
            if chats.erasures.schedule.take(order, at: applied.time) {
                chats.erasures.recordRemoval(at: applied.time, under: rules)
            }
            // An operator's order also goes to the groups with the attachments of deleted chats.
            chats.erasures.passOn(order)
            planFreeing()
            chats.erasures.orderPurge()
        case .purgeExpired(let order): _ = chats.erasures.schedule.take(order, at: applied.time)
        case .acceptTime: chats.erasures.schedule.acceptTime()
        case .date(let messages):
            for message in messages {
                uses.date(message)
                // An earlier purge may have covered the message while its time was unknown here,
                // and so has not released its attachments.
                recordEnd(of: Lifetime(start: message.time))
            }
        case .releaseFiles(let files):
            release(files)
            // A claim stays while a new message with the attachment may be on its way.
            if files.claims.contains(where: attachments.has) {
                return .refused(.tooSoon(afterMilliseconds: 1_000))
            }
        case .forgetFiles(let claims): chats.erasures.forgetFiles(claims)
        case .forgetDeletedChats(let generation): chats.erasures.forgetPurgedChats(of: generation)
        case .confirmFreed(let freed): chats.erasures.freed.confirm(freed)
        }
        return .marked
    }

    /// Plans the purge of a message. A message that only the retention ends needs no entry in the
    /// schedule, unless it is older than what the last purge has covered.
    mutating func recordEnd(of lifetime: Lifetime) {
        if let end = lifetime.end { planPurge(at: end) }
        if chats.erasures.schedule.horizons.contains(where: { lifetime.start <= $0.sentThrough }) {
            planPurge(at: applied.time)
        }
    }

    /// Schedules a purge at `end` for data that the next flush writes, or that no history file
    /// contains.
    mutating func planPurge(at end: WallTime) {
        // Older rules give 0, with which the purge rewrites all history files.
        let flush = rules.has(.partialPurges) ? lastFlush.number + 1 : 0
        chats.erasures.schedule.record(end: end, inFlush: flush)
    }

    /// If a purge of expired messages was ordered, gives this flush its horizon, and adds to
    /// `expiredFiles` the attachments whose last message the purge destroys. Returns the number of
    /// the oldest flush whose history file the purge must rewrite.
    mutating func expire(byFlush number: UInt64) -> UInt64? {
        guard let due = chats.erasures.schedule.flush(number, at: applied.time) else { return nil }
        let claims = uses.removeAll(purgedBy: chats.expiry)
        chats.erasures.recordExpired(ExpiredFiles(claims, by: due.order))
        return due.lowestFlush
    }

    private mutating func release(_ files: ExpiredFiles) {
        let before = attachments.records.count
        attachments.release(files, flush: lastFlush.number + 1)
        guard attachments.records.count < before else { return }
        // The write-ahead log may still have the bytes, and only a purge replaces its files. The
        // attachments of a deleted chat are purged like deleted texts, which needs no schedule and
        // does not stop when the clocks jump. But if they came in one command with expired
        // attachments, they are scheduled with those.
        let isDeletion = files.order.isForDeletion && rules.has(.deletedChats)
        guard files.order.isByOperator || isDeletion else {
            return planPurge(at: applied.time)
        }
        chats.erasures.recordRemoval(at: applied.time, under: rules)
        if files.order.isByOperator { chats.erasures.orderPurge() }
    }

    // MARK: Attachments from before format 3

    /// Whether a retention is set, and the state lacks the times of some messages with attachments.
    var needsDates: Bool { chats.retentionSeconds > 0 && uses.undatedCount > 0 }

    /// A read of the missing times, whose result is the command `date`. The leader proposes that in
    /// place of a `tick`. Nil unless `needsDates`.
    var dateLookup: MachineResponse? {
        guard needsDates else { return nil }
        let sources = uses.undated(limit: Self.expiryBatchMaximum).compactMap { chat, messages in
            chats.withChat(chat) { state, _ in (chats.history(of: state), messages) }
        }
        return .reading(DateLookup(sources: sources))
    }
}

/// Reads the times of messages, and makes the command that gives them to all replicas.
private struct DateLookup: HistoryReading {
    let sources: [(history: ChatHistory, messages: [SequenceNumber])]

    /// The reply if a history file cannot be read.
    var refusal: Bytes { MessageReply.refused(.unreadable).encoded() }

    func run(loading load: ChunkLoader) throws(FlushedPlace) -> Bytes {
        var found: [EntryPlace] = []
        for (history, messages) in sources {
            var cursor = EntryCursor(history)
            for seq in messages {
                let time = try cursor.time(at: seq, load)
                found.append(EntryPlace(time: time, chat: history.chat, seq: seq))
            }
        }
        return MessageCommand.expiry(.date(found)).encoded()
    }
}
