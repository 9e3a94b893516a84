internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

// What queries read of one chat's state: its row in a user's chat list, its members, and how far
// they have read. A `member` of type `Int` is an index into `members`, and `readers` has the
// members' ids.

extension ChatState {
    /// The users who get each member's receipts, typing notices and other transient signals, unless
    /// a signal names its recipients: all members, or nobody if the chat is too large.
    var audience: [UserID] { readers.count <= ReceiptLimits.audienceMaximum ? readers : [] }

    /// The first entry that a member may read, or a server key if `member` is nil.
    func lowestReadable(by member: Int?) -> SequenceNumber {
        guard let member else { return SequenceNumber(1) }
        return history.lowestReadable(joined: members[member].joined)
    }

    /// The basic fields of the member's row in the chat list, without unread counts. It lacks
    /// `last`, the newest entry, if that entry is flushed.
    func head(for member: Int) -> ChatHead {
        var row = ChatHead(
            chat: chat, kind: kind, title: title, head: head, ord: entries.ord,
            read: members[member].read, unread: 0,
            last: nil, membersVersion: membersVersion)
        row.encodedLast = entries.last
        return row
    }

    /// The row with its details, such as up to four other members by whom a chat without a title is
    /// named.
    func row(for member: Int) -> ChatHead {
        var row = head(for: member)
        let user = members[member].user
        row.details = RowDetails(
            mentions: 0, role: members[member].role,
            membersCount: UInt32(members.count),
            others: title.isEmpty ? Array(readers.lazy.filter { $0 != user }.prefix(4)) : [])
        row.details?.hasAnswered = hasAnswered(member)
        if var listed = groupRules?.read({ $0.settings }) {
            // The chat list omits these settings. Only `wholeRow` has them.
            (listed.about, listed.posting, listed.slowSeconds) = (nil, nil, nil)
            if listed != GroupSettings() { row.details?.settings = listed }
        }
        return row
    }

    /// The row with its pins and all settings, for the answer about one chat.
    func wholeRow(for member: Int) -> ChatHead {
        let first = lowestReadable(by: member)
        var row = row(for: member)
        row.details?.pins = pins.filter { $0 >= first }
        row.details?.settings = shownSettings
        return row
    }

    /// The settings as the answer about a single chat shows them.
    var shownSettings: GroupSettings? {
        guard kind == .group else { return groupRules?.read { $0.settings } }
        var settings = groupRules?.read { $0.settings } ?? GroupSettings()
        settings.posting = settings.posting ?? .all
        return settings
    }

    /// The members who get a signal, such as typing, from `member`: those among `users`, or all.
    func recipients(of member: Int, among users: [UserID]?, at time: WallTime) -> MessageAnswer {
        if let refusal = refusalToWrite(by: member, at: time, isMessage: false) {
            return .refused(refusal)
        }
        guard let users else { return .recipients(audience) }
        return .recipients(Set(users).sorted().filter { memberIndex(of: $0) != nil })
    }

    var memberList: [ChatMember] { members.map { ChatMember(user: $0.user, role: $0.role) } }

    var membersAnswer: MessageAnswer {
        guard let silences = groupRules?.read({ $0.silences }), !silences.isEmpty else {
            return .members(version: membersVersion, memberList)
        }
        return .silencedMembers(
            SilencedMembers(version: membersVersion, members: memberList, silences: silences))
    }

    /// How far all members except `user` have received and read the chat.
    ///
    /// - Parameter thread: the first message of the thread whose read positions are wanted; nil for
    ///   the main conversation.
    func positions(except user: UserID, in thread: SequenceNumber? = nil) -> [MemberPositions] {
        members.compactMap { member in
            guard member.user != user else { return nil }
            return MemberPositions(
                user: member.user, delivered: member.receipt(for: member.delivered),
                read: member.receipt(for: thread.map(member.read(in:)) ?? member.read))
        }
    }

    var description: ChatDescription {
        ChatDescription(
            chat: chat, kind: kind, title: title, head: head, ord: entries.ord,
            digest: entries.digest, membersVersion: membersVersion, members: memberList)
    }
}

extension MemberState {
    /// The position as other members see it. A position starts at the member's join, which would
    /// look like a receipt for all earlier messages. So it is shown as 0 until it moves. The chat's
    /// first members are an exception, because no message lies before their join.
    fileprivate func receipt(for position: SequenceNumber) -> SequenceNumber {
        if isPlanted(.joinCountsAsReceipt) { return position }
        return position > joined || joined == SequenceNumber(1) ? position : .zero
    }
}

extension HistoryAccess {
    /// The first entry that a member may read whose join is the entry `joined`.
    func lowestReadable(joined: SequenceNumber) -> SequenceNumber {
        switch self {
        case .all: SequenceNumber(1)
        case .joined: joined
        }
    }
}
