internal import Base

/// One chat: its log, its present members with their positions, and the known client ids.
struct ChatState: Sendable {
    let chat: ChatID
    let kind: ChatKind
    let history: HistoryAccess
    let title: String
    var entries = EntryLog()
    /// Ascending by user.
    var members: [MemberState] = []
    /// The members' ids, kept because the effect of every entry names them.
    private(set) var readers: [UserID] = []
    /// The `seq` of the change with version n is at n - 1.
    var changes: [SequenceNumber] = []
    var window = DuplicateWindow()
    /// The index in the group's log at which the chat got its newest entry.
    var changedAt: LogIndex = .zero

    init(chat: ChatID, kind: ChatKind, history: HistoryAccess, title: String) {
        self.chat = chat
        self.kind = kind
        self.history = history
        self.title = title
    }

    var head: SequenceNumber { entries.head }
    var membersVersion: UInt64 { UInt64(changes.count) }
    var totals: (entries: Int, remembered: Int) { (entries.count, window.count) }

    func memberIndex(of user: UserID) -> Int? {
        let index = memberLowerBound(of: user)
        return index < members.count && members[index].user == user ? index : nil
    }

    func memberLowerBound(of user: UserID) -> Int {
        members.indices.lowerBound { members[$0].user < user }
    }

    mutating func membersDidChange() { readers = members.map(\.user) }

    /// The time of an entry that is added at log time `now`. It never decreases within a chat.
    func entryTime(at now: WallTime) -> WallTime { max(entries.latestTime ?? now, now) }

    // MARK: Positions

    /// Moves a member's positions forward, at most to the head. Returns what changed; nil if
    /// nothing did.
    mutating func raise(
        _ member: Int, delivered: SequenceNumber?, read: SequenceNumber?, at index: LogIndex
    ) -> Mark? {
        let before = members[member].delivered
        if let delivered { _ = members[member].raiseDelivered(to: min(delivered, head)) }
        var risenRead: SequenceNumber?
        if let read {
            let target = min(read, head)
            // Position 0 has no entry, and no member's position is that low.
            if target > .zero,
                members[member].raiseRead(to: target, ord: entries.ord(at: target))
            {
                members[member].changedAt = index
                risenRead = target
            }
        }
        let after = members[member].delivered
        guard after > before || risenRead != nil else { return nil }
        return Mark(
            chat: chat, user: members[member].user, delivered: after > before ? after : nil,
            read: risenRead)
    }

    func unread(of member: Int) -> UnreadCounts {
        UnreadCounts(
            messages: UInt32(clamping: members[member].unread(headOrd: entries.ord)),
            mentions: UInt8(members[member].mentions.count))
    }

    mutating func noteMentions(in body: MessageBody, by sender: UserID, at seq: SequenceNumber) {
        let mentioned =
            body.mentionsAll
            ? Array(members.indices) : body.mentions.compactMap { memberIndex(of: $0) }
        for member in mentioned { members[member].noteMention(by: sender, at: seq) }
    }
}
