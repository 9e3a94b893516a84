public import Base
internal import ChatTypes
public import MessageWire
import Placement
internal import Settings

/// The state machine of a message group: for each chat its members, how far they have read, and its
/// entries since the last flush.
///
/// All devices must see a chat's messages in the same order, and a removed member must get none
/// that follow the removal. So each chat is one log of entries, numbered by `seq`, and joins and
/// leaves are entries in that log too. Who may read an entry follows from the entries before it.
///
/// History grows without bound, but this state must fit in memory, and `apply` cannot wait for a
/// disk. So a flush command moves the entries out of the state into an immutable history file, as
/// in an LSM tree. Only a small packed record of each chat stays, its "row". If a command depends
/// on flushed entries, the leader reads them first, and puts its `Findings` into the log with the
/// command.
///
/// For example, chat 17 has 120 entries when the group flushes. Anna's next message becomes entry
/// 121, which needs only the row. If Ben then reacts to entry 80, the leader reads that entry from
/// the history file. Every replica applies the reaction as entry 122 without reading a file.
///
/// An "open" chat is one that commands have touched since the last flush, and open entries are
/// those that are not flushed yet. A chat's `slot` is its index among the open chats of its
/// partition. The reply `marked` means success without a result, for marks and other commands.
/// `ord` is the number of messages up to an entry, while `seq` counts all entries.
public struct MessageMachine: ReplicatedMachine {
    public typealias Effect = AppliedChange

    struct Totals: Equatable, Sendable {
        var chats = 0
        var entries = 0
        /// The messages since the last flush, and the memory of all entries since then.
        var openMessages = 0
        var openBytes = 0

        mutating func add(_ chat: borrowing ChatState, isOpen: Bool) {
            chats += 1
            entries &+= Int(chat.head.rawValue)
            guard isOpen else { return }
            openMessages += Int(chat.entries.ord - chat.entries.base.ord)
            openBytes += chat.entries.memoryBytes
        }
    }

    /// A command that begins with this tag is a flush. The rest of it is the flush's stamp, a
    /// number that the leader has chosen. It tells the group's own history files from those of a
    /// history that a restore has abandoned.
    static let flushTag: UInt8 = 5

    public let group: ReplicaGroupID
    private(set) var rules = MessageRules()
    /// The partitions of this group. It has all of them until the rules in its log say how the
    /// partitions are divided.
    private var ownPartitions = 0..<Limits.partitionsCount
    /// Whether the group's log has rules that name its partitions. A log of format 1 has none.
    private(set) var hasLoggedRules = false
    /// The timelines of the rules in force.
    private(set) var timelines = Timelines()
    /// The group's last creation, upgrade, restore or recovery; nil under the rules of cluster
    /// formats that have no timelines.
    var timeline: Timeline? { timelines.current }
    /// For a successor in a split, the groups from which it comes.
    private var descent: Descent?
    var chats = ChatTable()
    var attachments = AttachmentTable()
    /// Which of this group's messages have attachments.
    var uses = AttachmentUses()
    /// The stamps of the flushes so far.
    public private(set) var stamps = FlushStamps()
    private(set) var userChats = UserChats()
    /// The chats that each user has left.
    private(set) var departures = Departures()
    var unfreed = UnfreedChats()
    /// How far each hook has processed each chat.
    private(set) var hooks = HookPositions()
    /// The log index and the log time of the last command. The index never decreases.
    private(set) var applied: AppliedPosition
    private(set) var totals = Totals()
    /// Bloom filters of recent client ids, which save most searches of history files for a retry.
    private(set) var recentIDs: RecentClientIDs = RecentClientIDs()
    /// Each client id contains the time at which it was made. No flushed message has an id with a
    /// later time than this, so a newer id needs no search of history files. This is not replicated
    /// state.
    private(set) var newestFlushedID = WallTime.zero
    /// The time of the newest entry in any chat.
    private(set) var newestEntryTime = WallTime.distantPast
    /// How many bytes of unflushed entries searches have scanned, for lack of an index. Only
    /// leaders count this, so it is not replicated state.
    var openScans = OpenScans()
    /// A badge is the unread total on an app's icon. These are the chats that this leader has
    /// counted for badges since the last `takeBadges`. If one of them changes, its badge may need a
    /// correction. They are not replicated state.
    var badges: [BadgeShare] = []

    public init(group: ReplicaGroupID) {
        self.group = group
        applied = AppliedPosition(index: .zero, time: WallTime(milliseconds: 0))
    }

    public init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure) {
        self.init(group: group)
        var members = UserChats.Builder()
        let snapshot = try MessageSnapshot(decoding: bytes) { chat in
            record(chat)
            for user in chat.readers { members.add(chat.chat, of: user) }
        }
        userChats = members.take()
        applied = snapshot.applied
        hooks = snapshot.hooks
        unfreed.releaseAll(from: snapshot.hooks)
        chats = ChatTable(
            open: snapshot.open ?? [], packedPartitions: snapshot.packedPartitions,
            lastFlush: snapshot.lastFlush)
        (attachments, uses) = (snapshot.appendix.attachments, snapshot.appendix.uses)
        (chats.erasures, stamps) = (snapshot.appendix.erasures, snapshot.appendix.stamps)
        rules.erased = chats.erasures.users
        newestFlushedID = recentIDs.newestID
    }

    /// Adds a chat that was read from a snapshot to the totals and the derived tables.
    private mutating func record(_ chat: ChatState) {
        // A flushed chat is restored without entries, so it adds nothing to the open totals.
        totals.add(chat, isOpen: true)
        newestEntryTime = max(newestEntryTime, chat.entries.end.time)
        // A snapshot has no Bloom filters, so any client id up to the newest may have been stored.
        recentIDs.assumeAll(
            through: chat.members.reduce(chat.newestFormerID) { max($0, $1.newestID) })
        if chat.isDeleted { unfreed.add(chat) }
        for user in chat.formerMembers { departures.add(chat.chat, of: user, at: chat.changedAt) }
    }

    public mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        let retention = position.rules.limits.retentionSeconds
        if retention > 0 || chats.erasures.schedule.isActive {
            chats.retentionSeconds = retention
            chats.erasures.schedule.follow(
                from: applied.time, to: position.time, retentionSeconds: retention)
        }
        (applied.index, applied.time) = (max(applied.index, position.index), position.time)
        rules.limits = position.rules.limits
        follow(position.rules.format)
        guard !hooks.isEmpty else { return outcome(of: command, into: &effects) }
        let earlier = effects.count
        let outcome = outcome(of: command, into: &effects)
        for case .appended(let chat, let seq, _, _) in effects[earlier...] {
            hooks.recordEntry(seq, of: chat)
        }
        for case .deleted(let chat, _, _) in effects[earlier...] {
            unfreed.release(chat, from: hooks)
        }
        return outcome
    }

    public var visitsCount: Int { chats.visitsCount }

    public static var followsTimelines: Bool { true }

    public mutating func follow(_ rules: MachineRules) {
        timelines = rules.timelines
        // A leader needs the format for its lookups even before it has applied a command.
        follow(rules.format)
        chats.retentionSeconds = rules.limits.retentionSeconds
        descent = rules.descent
        guard let partitions = rules.partitions(of: group) else { return }
        (hasLoggedRules, ownPartitions) = (true, partitions)
    }

    private mutating func follow(_ format: ClusterFormat) {
        rules.format = format
        chats.beginsRecentMessages = rules.has(.threadReadPositions)
        chats.beginsHeaderDigests = rules.has(.headerDigests)
    }

    /// Whether the chat belongs to one of this group's partitions, whether or not it exists.
    func isHere(_ chat: ChatID) -> Bool {
        ownPartitions.contains(PartitionID.of(chat: chat).rawValue)
    }

    public var snapshot: any MachineSnapshot { currentSnapshot }

    public func successor(_ share: GroupShare) -> MessageMachine {
        let bytes = SuccessorSnapshot(
            parent: currentSnapshot, partitions: share.partitions, rules: rules
        ).encode()
        do throws(DecodeFailure) {
            return try MessageMachine(group: share.group, restoring: bytes)
        } catch {
            unreachable("\(share.group) cannot read the state of its parent: \(error)")
        }
    }

    public var digest: UInt64 { currentSnapshot.digest }

    private var currentSnapshot: MessageSnapshot {
        MessageSnapshot(
            applied: applied, hooks: hooks, appendix: appendix, lastFlush: chats.lastFlush,
            packedPartitions: chats.packedPartitions, unwritten: chats.unwritten, open: chats.open)
    }

    /// The parts of a snapshot that are not chats or positions of hooks.
    var appendix: Appendix {
        Appendix(attachments: attachments, uses: uses, erasures: chats.erasures, stamps: stamps)
    }

    // MARK: Flushes

    public static var keepsHistory: Bool { true }

    public var lastFlush: HistoryFlush { chats.lastFlush }

    /// The size that decides when a flush is due: the memory of the unflushed entries and
    /// attachments, or a quarter of the open chats' own memory if that is more. Chats count less,
    /// because a flush that frees few entries costs as much as any other.
    public var openBytes: Int {
        max(totals.openBytes + attachments.openBytes, chats.openChatsBytes / 4)
    }

    public var wantsFlush: Bool {
        // `needsDates` means that a retention is set, and the state lacks the times of some old
        // messages with attachments. The leader looks those up only after the group's first flush,
        // so that flush is due.
        chats.erasures.wantsFlush || isRemovalDue(at: applied.time)
            || lastFlush.number == 0 && needsDates || openScans.justifyFlush
            || attachments.bucket?.isFlushOrdered == true
    }

    public var flushedContents: FlushedContents {
        var contents = FlushedContents()
        contents.descent = descent
        (contents.purge, contents.stamps) = (purge, stamps)
        listParts(in: &contents)
        return contents
    }

    public var chatsCount: Int { totals.chats }

    /// The memory of the packed rows.
    public var rowBytes: Int { chats.rowBytes }

    /// Roughly the memory of the users' chat lists that are cached for queries.
    public var keptListBytes: Int { chats.lists.bytesCount }

    public func flushCommand(stamp: UInt64) -> Bytes {
        var writer = ByteWriter(reserving: 9)
        writer.write(Self.flushTag)
        writer.write(stamp)
        return writer.take()
    }

    public var pendingFlush: (any PendingFlush)? {
        chats.unwritten.first.map { PendingMessageFlush($0, over: chats.packedPartitions) }
    }

    /// Completes `pendingFlush` when its history file is durable, and switches to the packed `rows`
    /// that a worker has made.
    public mutating func adopt(rows: any Sendable) -> AdoptedFlush {
        guard let rows = rows as? PendingMessageFlush.Rows else {
            unreachable("\(group) got the rows of another machine")
        }
        let (table, released) = chats.adopt(rows)
        attachments.flushWasWritten(table.flush.number)
        let snapshot = MessageSnapshot(
            applied: table.applied, hooks: table.hooks, appendix: table.appendix,
            lastFlush: table.flush, packedPartitions: rows.packedPartitions)
        var adopted = AdoptedFlush(
            snapshot: snapshot, rowBytes: rows.bytesCount + table.appendix.bytesEstimate,
            released: released)
        // Files are removed, evicted or purged only once a snapshot includes this flush.
        adopted.wantsSnapshot =
            !table.changes.removedParts.isEmpty || !table.changes.cooledParts.isEmpty
            || table.appendix.attachments.bucket?.returnFlush == table.flush.number
            || table.changes.purge?.generation == table.flush.number
        return adopted
    }

    private mutating func flush(stamp: UInt64) -> MessageOutcome {
        let flush = lastFlush.next(stamp: stamp)
        let expired = expire(byFlush: flush.number)
        let freed = freeDeletedChats()
        totals.chats -= freed.count
        totals.entries &-= freed.entriesCount
        chats.erasures.flush(flush.number, expiringFrom: expired)
        planFreeing()
        var changes = attachments.flush(flush.number)
        changes.removedParts = takeRemovedPartsIfDue()
        if rules.has(.recordedStamps) || !stamps.isEmpty { stamps.append(flush) }
        (changes.purge, changes.stamps) = (purge, stamps)
        flushBucketLedger(flush.number, into: &changes)
        chats.flush(flush, at: applied, hooks: hooks, appendix, changes, freeing: freed.chats)
        (totals.openMessages, totals.openBytes, openScans) = (0, 0, OpenScans())
        newestFlushedID = recentIDs.newestID
        return MessageOutcome(.marked)
    }

    // MARK: Commands

    private mutating func outcome(
        of command: Bytes, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        if isPlanted(.textTraps) {
            let bytes: [UInt8] = command.array
            let hasText = bytes.indices.contains { bytes[$0...].starts(with: "accept 1".utf8) }
            invariant(!hasText, "the planted fault traps on this text")
        }
        let start = effects.count
        let plain = command.withUnsafeBytes { bytes in
            PlainPost(bytes).flatMap { carryOut($0, into: &effects) }
        }
        // Most messages have no effect but their entry, so there are no receipts to collect.
        if let plain, effects.count == start + 1 { return plain }
        defer { effects.addReceipts(from: start) }
        return plain ?? outcome(decoding: command, into: &effects)
    }

    /// The fast path for a message with only a text. Nil unless the message is added: retries and
    /// refusals take the general path. So does a message whose time is so old that an earlier purge
    /// would count it as expired, as after the clocks were set back. Its `Lifetime` must exempt it.
    private mutating func carryOut(
        _ post: PlainPost, into effects: inout [AppliedChange]
    ) -> MessageOutcome? {
        let number = PartitionID.of(chat: post.chat).rawValue
        let partition = Int(number)
        let now = applied.time
        guard ownPartitions.contains(number),
            chats.erasures.schedule.horizons.allSatisfy({ $0.sentThrough < now }),
            let slot = chats.openSlot(of: post.chat, in: partition)
        else { return nil }
        if post.seen != nil || !rules.has(.threadReadPositions) { updateExpiry() }
        let before = chats.open[partition].chats[slot].entries.memoryBytes
        let outcome = chats.open[partition].chats[slot].post(
            post, at: applied, under: rules, into: &effects)
        if recordGrowth(from: before, partition, slot) {
            totals.openMessages += 1
            recentIDs.insert(post.key.id, at: now)
        }
        return outcome
    }

    @inline(never) private mutating func outcome(
        decoding command: Bytes, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        let decoded: MessageCommand
        var findings = Findings()
        do throws(DecodeFailure) {
            var reader = ByteReader(command)
            switch command.isEmpty ? nil : command[0] {
            case Self.flushTag:
                try reader.skip(1)
                let stamp: UInt64 = try reader.read()
                try reader.expectEnd()
                return flush(stamp: stamp)
            case Findings.commandTag:
                try reader.skip(1)
                findings = try reader.read()
            case Findings.amendmentsTag:
                try reader.skip(1)
                findings = try reader.read()
                findings.amendments = try FlushedAmendments(from: &reader)
            default: break
            }
            decoded = try reader.read()
            try reader.expectEnd()
        } catch {
            return .refused(.undecodable)
        }
        updateExpiry()
        return carryOut(decoded, knowing: findings, into: &effects)
    }

    /// Updates `rules.expiry`, so that the present command decides by its own log time which
    /// messages have expired.
    private mutating func updateExpiry() {
        rules.expiry = chats.expiry
        rules.expiry.now = applied.time
    }

    private mutating func carryOut(
        _ command: MessageCommand, knowing findings: Findings,
        into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        switch command {
        case .post(let post):
            guard isHere(post.chat) else { return .refused(.notHere) }
            return carryOut(post, knowing: findings, into: &effects)
        case .change(let change):
            guard isHere(change.chat) else { return .refused(.notHere) }
            // The outbox may still retry a change of a freed chat, whose `seq` is forgotten.
            guard !hasFreed(change.chat) else {
                return MessageOutcome(
                    .changed(seq: SequenceNumber(1), membersVersion: change.version))
            }
            guard case .repair(let image) = change.action else {
                return MessageOutcome(carryOut(change, into: &effects))
            }
            return MessageOutcome(repair(change, to: image, into: &effects))
        case .mark(let marks):
            // The command carries many marks. One whose chat is not here, or whose user is no
            // member, is ignored and makes the reply a refusal. The others are still applied.
            var isRefused = marks.isEmpty
            for mark in marks where !carryOut(mark, knowing: findings, into: &effects) {
                isRefused = true
            }
            if !isRefused { return MessageOutcome(.marked) }
            return .refused(marks.allSatisfy { isHere($0.chat) } ? .notFound : .notHere)
        case .follow(let following):
            guard isHere(following.chat) else { return .refused(.notHere) }
            return MessageOutcome(carryOut(following, knowing: findings, into: &effects))
        case .importEntries(let batch):
            guard isHere(batch.chat) else { return .refused(.notHere) }
            return MessageOutcome(carryOut(batch, knowing: findings))
        case .moveHook(let reader, let spans, let postponed):
            moveHook(reader, past: spans, postponed: postponed)
        case .attachment(let command): return MessageOutcome(carryOut(command, under: rules))
        case .erase(let user):
            erase(user)
            announceErasure(of: user, into: &effects)
            rules.erased = chats.erasures.users
        case .purge:
            planFreeing()
            chats.erasures.orderPurge()
        case .expiry(let command): return MessageOutcome(carryOut(command))
        }
        return MessageOutcome(.marked)
    }

    private mutating func moveHook(
        _ reader: Bytes, past spans: [ChatSpan], postponed: [Postponement]
    ) {
        let known = spans.compactMap { span in
            chats.withChat(span.chat) { state, _ in (span, state.head) }
        }
        let hasReplacedReader: Bool = hooks.move(reader, past: known, postponed: postponed)
        if hasReplacedReader { unfreed.releaseAll(from: hooks) }
        for span in spans { unfreed.release(span.chat, from: hooks) }
        planFreeing()
    }

    private mutating func carryOut(
        _ post: Post, knowing findings: Findings, into effects: inout [AppliedChange]
    ) -> MessageOutcome {
        let partition = ChatTable.partition(of: post.chat)
        guard let slot = openUndeletedSlot(of: post.chat, in: partition) else {
            return .refused(.notFound)
        }
        if chats.open[partition].chats[slot].mayVisitAllMembers(for: post, under: rules) {
            chats.recordVisit(partition, slot)
        }
        let before = chats.open[partition].chats[slot].entries.memoryBytes
        let outcome = chats.open[partition].chats[slot].post(
            post, at: applied, under: rules, knowing: findings, into: &effects)
        if recordGrowth(from: before, partition, slot) {
            if post.extras?.amendment == nil { totals.openMessages += 1 }
            recentIDs.insert(post.clientID, at: applied.time)
            recordContent(of: chats.open[partition].chats[slot].head, partition, slot)
            if post.isHandshake { releaseFilesOfCommits(partition, slot) }
            if post.isChanged { return outcome.markedAsChanged }
        }
        return outcome
    }

    private mutating func carryOut(_ batch: EntryImport, knowing findings: Findings) -> MessageReply
    {
        let partition = ChatTable.partition(of: batch.chat)
        guard let slot = openUndeletedSlot(of: batch.chat, in: partition) else {
            return .refused(.notFound)
        }
        guard !batch.isDryRun else {
            var copy = chats.open[partition].chats[slot]
            return copy.add(batch, at: applied, under: rules, knowing: findings)
        }
        let (start, bytes) = chats.open[partition].chats.read(at: slot) {
            ($0.entries.end, $0.entries.memoryBytes)
        }
        let reply = chats.open[partition].chats[slot].add(
            batch, at: applied, under: rules, knowing: findings)
        let end = chats.open[partition].chats[slot].entries.end
        totals.openBytes += chats.open[partition].chats[slot].entries.memoryBytes - bytes
        totals.entries &+= Int(end.head.rawValue - start.head.rawValue)
        totals.openMessages += Int(end.ord - start.ord)
        if end.head > start.head { recentIDs.assumeAll(through: end.time) }
        newestEntryTime = max(newestEntryTime, end.time)
        for seq in start.head.rawValue..<end.head.rawValue {
            recordContent(of: SequenceNumber(seq + 1), partition, slot)
        }
        return reply
    }

    /// Updates the totals after a command. Returns whether the chat has got a new entry.
    @discardableResult
    private mutating func recordGrowth(from bytes: Int, _ partition: Int, _ slot: Int) -> Bool {
        let growth = chats.open[partition].chats[slot].entries.memoryBytes - bytes
        totals.openBytes += growth
        guard growth > 0 else { return false }
        totals.entries &+= 1
        newestEntryTime = max(newestEntryTime, chats.open[partition].chats[slot].entries.end.time)
        return true
    }

    mutating func carryOut(
        _ change: MembershipChange, into effects: inout [AppliedChange]
    ) -> MessageReply {
        let partition = ChatTable.partition(of: change.chat)
        guard let slot = chats.openSlot(of: change.chat, in: partition) else {
            return create(change, in: partition, into: &effects)
        }
        chats.recordVisit(partition, slot)
        var change = change
        let before = chats.open[partition].chats[slot].entries.memoryBytes
        if rules.has(.endedMemberships) {
            chats.open[partition].chats[slot].recordMembership(endedBy: change)
        }
        let avatar = chats.open[partition].chats[slot].groupRules?.read { $0.settings.avatar }
        let earlier = effects.count
        let reply = chats.open[partition].chats[slot].change(
            change, at: applied, under: rules, into: &effects)
        recordGrowth(from: before, partition, slot)
        for case .deleted(let chat, _, let members) in effects[earlier...] {
            recordDeletion(of: chat, avatar: avatar)
            // After a recovery, the members here may differ from those that the change names.
            change.action = .delete(members: members)
        }
        updateLists(change, in: partition, slot)
        releaseFilesOfCommits(partition, slot)
        return reply
    }

    /// Updates `userChats` and `departures` for the users whom a change adds or removes. The change
    /// may be a retry that was applied earlier.
    private mutating func updateLists(_ change: MembershipChange, in partition: Int, _ slot: Int) {
        if isPlanted(.joinNotListed), change.version > 1 { return }
        for user in change.action.users {
            let isMember = chats.open[partition].chats[slot].memberIndex(of: user) != nil
            userChats.set(change.chat, of: user, isMember: isMember)
            if isPlanted(.leaverStaysListed) {
                userChats.set(change.chat, of: user, isMember: true)
            }
            if isMember {
                chats.lists.recordJoin(of: user, in: change.chat)
                departures.remove(change.chat, of: user)
            } else {
                departures.add(change.chat, of: user, at: applied.index)
            }
        }
    }

    private mutating func create(
        _ change: MembershipChange, in partition: Int, into effects: inout [AppliedChange]
    ) -> MessageReply {
        guard change.version == 1 else { return .refused(.outOfOrder(expected: 1)) }
        guard case .create(let kind, let history, let title, _, _, _, _) = change.action else {
            return .refused(.invalidField("action"))
        }
        var chat = ChatState(chat: change.chat, kind: kind, history: history, title: title)
        if rules.has(.headerDigests) { chat.entries.beginHeaderDigests() }
        let reply = chat.change(change, at: applied, under: rules, into: &effects)
        if rules.has(.threadReadPositions) { chat.beginRecentMessages() }
        let slot = chats.insert(chat, in: partition)
        chats.recordVisit(partition, slot)
        updateLists(change, in: partition, slot)
        totals.chats += 1
        recordGrowth(from: 0, partition, slot)
        return reply
    }

    /// Returns false and changes nothing if the user is not a member of the chat.
    private mutating func carryOut(
        _ mark: Mark, knowing findings: Findings, into effects: inout [AppliedChange]
    ) -> Bool {
        let partition = ChatTable.partition(of: mark.chat)
        guard let slot = chats.openSlot(of: mark.chat, in: partition) else { return false }
        return chats.open[partition].chats[slot].apply(
            mark, at: applied.index, under: rules, knowing: findings, into: &effects)
    }

    private mutating func carryOut(
        _ following: Following, knowing findings: Findings, into effects: inout [AppliedChange]
    ) -> MessageReply {
        let partition = ChatTable.partition(of: following.chat)
        guard let slot = chats.openSlot(of: following.chat, in: partition) else {
            return .refused(.notFound)
        }
        chats.recordVisit(partition, slot)
        do throws(MessageRefusal) {
            try chats.open[partition].chats[slot].choose(
                following, at: applied.index, under: rules, knowing: findings, into: &effects)
            return .marked
        } catch {
            return .refused(error)
        }
    }

    var countsAnswer: MessageAnswer {
        .counts(
            chats: UInt64(totals.chats), entries: UInt64(clamping: totals.entries),
            remembered: UInt64(totals.openMessages))
    }
}

extension MembershipChange.Action {
    /// The users whom the change may add or remove.
    fileprivate var users: [UserID] {
        switch self {
        case .create(_, _, _, let members, _, _, _), .join(let members): members.map(\.user)
        case .leave, .ban, .delete: leavers
        case .role, .mayWrite, .title, .settings, .silence, .repair, .devices: []
        }
    }
}
