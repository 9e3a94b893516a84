public import Base
internal import ChatTypes
public import MessageWire

// The events that a leader streams to the readers' nodes. The leader makes each event when it sends
// it, so an entry includes the edits and deletions up to that moment. An event's `readers` are the
// members who get it, and `removed` is a user whom its entry removes from the chat.
extension MessageMachine {
    /// Changes up to this log index have no events any more: their entries have left memory.
    public var forgottenThrough: LogIndex { chats.forgottenThrough }

    /// Adds the events for the readers on one node: `isHere` says whether a user is connected
    /// there. A change becomes two events if only some of these readers may see the entry's
    /// content.
    public func addEvents(
        of change: AppliedChange, where isHere: (UserID) -> Bool, to events: inout [DeliveryEvent]
    ) {
        switch change {
        case .appended(let chat, let seq, let readers, let removed):
            let here = Self.readers(among: readers, where: isHere, after: events)
            let removedHere = removed.flatMap { isHere($0) ? $0 : nil }
            guard !here.isEmpty || removedHere != nil else { return }
            // A closure that uses `self` would copy the whole machine for each entry.
            let (erased, hasRetention) = (chats.erasures.users, chats.retentionSeconds > 0)
            let stored: EncodedEntry? = chats.withChat(chat) { state, _ in
                !hasRetention && !state.isDeleted
                    && Self.isPushedAsStored(seq, of: state.entries, erased)
                    ? state.entries.encoded(at: seq) : nil
            }
            guard let stored else {
                // The entry may have been edited, deleted or erased since, or may have expired.
                return events += presentEvents(at: seq, of: chat, here, removed: removedHere)
            }
            events.append(
                .appended(chat: chat, entry: stored.decoded, readers: here, removed: removedHere))
        case .marked(let mark, let left, hasReceipt: true):
            // `left` is what the user has left unread in the chat.
            if let event = event(of: mark, left: left, where: isHere) { events.append(event) }
        case .marked(let mark, let left, hasReceipt: false):
            let hasRead = mark.read != nil || mark.threadRead != nil
            if hasRead, isHere(mark.user) { events.append(.marked(mark, left: left)) }
        case .receipts(let chat, let marks):
            let namesWriters: Bool = rules.has(.summariesForWriters)
            let found: [DeliveryEvent]? = chats.withChat(chat) { state, _ in
                state.receiptEvents(of: marks, namesWriters: namesWriters, where: isHere)
            }
            events += found ?? []
        case .threadChanged(var update):
            update.members.removeAll { !isHere($0.user) }
            if !update.members.isEmpty { events.append(.threadChanged(update)) }
        case .repliesChanged(let replies):
            let rules = self.rules
            let found: [DeliveryEvent]? = chats.withChat(replies.chat) { state, _ in
                state.events(after: replies, where: isHere, under: rules)
            }
            events += found ?? []
        case .deleted(let chat, _, let members):
            let here = members.filter(isHere)
            if !here.isEmpty { events.append(.deleted(chat: chat, members: here)) }
        // These changes are not sent to devices.
        case .answered, .retracted: break
        }
    }

    /// The readers for whom `isHere` holds. Usually these are all readers, or the same as for the
    /// previous event, and the existing array is then reused.
    private static func readers(
        among all: [UserID], where isHere: (UserID) -> Bool, after events: [DeliveryEvent]
    ) -> [UserID] {
        let count = all.count(where: isHere)
        guard count > 0 else { return [] }
        guard count < all.count else { return all }
        let earlier = events.lastReaders
        var sharedCount = 0
        for user in all where sharedCount < earlier.count && user == earlier[sharedCount] {
            if isHere(user) { sharedCount += 1 }
        }
        return sharedCount == count && earlier.count == count ? earlier : all.filter(isHere)
    }

    /// Writes the events of `addEvents` as bytes, and returns their number. It does not decode an
    /// entry that can be pushed as it is stored.
    public func encodeEvents(
        of change: AppliedChange, where isHere: (UserID) -> Bool, into writer: inout ByteWriter
    ) -> Int {
        switch change {
        case .appended(let chat, let seq, let readers, let removed):
            var count: UInt32 = 0
            for reader in readers where isHere(reader) { count += 1 }
            let removedHere = removed.flatMap { isHere($0) ? $0 : nil }
            guard count > 0 || removedHere != nil else { return 0 }
            guard chats.retentionSeconds == 0 else { break }
            let erased = chats.erasures.users
            let isWritten: Bool? = chats.withChat(chat) { state, _ in
                guard !state.isDeleted, Self.isPushedAsStored(seq, of: state.entries, erased) else {
                    return false
                }
                writer.write(DeliveryEvent.Tag.appended)
                writer.write(chat)
                state.entries.encodeEntry(at: seq, into: &writer)
                return true
            }
            guard isWritten == true else { break }
            writer.write(count)
            for reader in readers where isHere(reader) { writer.write(reader) }
            writer.write(optional: removedHere)
            return 1
        case .marked(let mark, let left, hasReceipt: true):
            guard let event = event(of: mark, left: left, where: isHere) else { return 0 }
            writer.write(event)
            return 1
        case .marked(_, _, hasReceipt: false), .receipts, .threadChanged, .repliesChanged, .deleted:
            break
        case .answered, .retracted: return 0
        }
        // The general, slower path: make the events first, and then encode them.
        var events: [DeliveryEvent] = []
        addEvents(of: change, where: isHere, to: &events)
        for event in events { writer.write(event) }
        return events.count
    }

    /// The event that tells how far a user has received and read a chat. It goes to that user's
    /// devices, and as a receipt to other members. Nil if none of these users is on the node.
    ///
    /// - Parameter left: what the user has left unread in the chat.
    private func event(
        of mark: Mark, left: UnreadCounts, where isHere: (UserID) -> Bool
    ) -> DeliveryEvent? {
        let audience = chats.withChat(mark.chat) { state, _ in state.audience } ?? []
        let others = audience.filter { $0 != mark.user && isHere($0) }
        guard !others.isEmpty else { return isHere(mark.user) ? .marked(mark, left: left) : nil }
        return .marked(mark, left: left, others: others, membersCount: UInt16(audience.count))
    }

    /// Whether the stored entry can be pushed unchanged to every reader, because no edit, deletion
    /// or erasure so far can have changed it. Gateways check whether it has expired when they send
    /// it.
    private static func isPushedAsStored(
        _ seq: SequenceNumber, of log: borrowing EntryLog, _ erased: SortedMap<UserID, UInt64>
    ) -> Bool {
        guard log.contains(seq) else { return false }
        let mayBeAmended = log.end.amendments.last >= seq
        guard mayBeAmended || !erased.isEmpty else { return true }
        return log.withContent(at: seq) { content in
            guard ChatEntry.Kind(rawValue: content[ChatEntry.kindOffset])?.hasBody == true else {
                return true
            }
            return !mayBeAmended && erased[ChatEntry.sender(in: content)] == nil
        }
    }

    /// The events for an entry as it is at present: with the edits, deletions, erasures and expiry
    /// since it was stored. Readers who may not see an edit's text get a second event without it.
    @inline(never) private func presentEvents(
        at seq: SequenceNumber, of chat: ChatID, _ readers: [UserID], removed: UserID?
    ) -> [DeliveryEvent] {
        chats.withChat(chat) { state, _ in
            presentEvents(at: seq, of: state, readers, removed: removed)
        } ?? []
    }

    private func presentEvents(
        at seq: SequenceNumber, of state: borrowing ChatState, _ readers: [UserID], removed: UserID?
    ) -> [DeliveryEvent] {
        let (chat, entry) = (state.chat, presentEntry(at: seq, in: chats.history(of: state)))
        let isReplaced = entry.replacingEdit != nil
        guard entry.body != nil, entry.kind == .edit || isReplaced
        else { return [.appended(chat: chat, entry: entry, readers: readers, removed: removed)] }
        var (seeing, others) = ([UserID](), [UserID]())
        for user in readers {
            // A user who has left must not get a text from a later edit. The chat also no longer
            // knows when that user joined, and so which messages the user could read.
            let maySee =
                if let member = state.memberIndex(of: user) {
                    state.lowestReadable(by: member) <= entry.message
                } else {
                    !isReplaced && state.history == .all
                }
            if maySee { seeing.append(user) } else { others.append(user) }
        }
        // `removed` is nil here, because only a `leave` removes a user, and that has no body.
        return [(entry, seeing), (entry.withheld, others)].filter { !$0.1.isEmpty }.map {
            .appended(chat: chat, entry: $0.0, readers: $0.1, removed: nil)
        }
    }

    /// The entry as it is at present, with its later edits or its deletion applied.
    ///
    /// - Precondition: the entry was added after `forgottenThrough`.
    private func presentEntry(at seq: SequenceNumber, in history: ChatHistory) -> ChatEntry {
        var (cursor, present) = (EntryCursor(history), PresentEntries(history))
        present.isMemoryOnly = true
        do throws(FlushedPlace) {
            let stored = try cursor.entry(at: seq, ChatHistory.loadNothing)
            return try present.show(stored, ChatHistory.loadNothing)
        } catch {
            unreachable("\(history.chat):\(seq) or a later entry is not in memory")
        }
    }
}
