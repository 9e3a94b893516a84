internal import Base
internal import ChatTypes
internal import MessageWire

/// The encoding of a "row": a chat without its entries, packed into varints. Chats that no command
/// has touched lately stay in memory in this form.
///
///     chat (8 bytes), entries.end, changedAt, count of members, recent, members,
///     entries.boundary, kind, history, title, membersVersion, isFormerMembersComplete,
///     groupRules, changes, aheadMilliseconds, newestFormerID, formerMembers, pins, authors,
///     storedRare, endedMemberships
///
/// What a chat list needs comes first. `ChatState` explains the fields. Each member's id is stored
/// as its distance from the previous member's.
extension ChatState {
    /// These bits in the count of pins say which optional fields the row has, and whether the chat
    /// is deleted. Chats without them keep the bytes of format 2.
    private static let authorsBit: UInt64 = 1 << 7
    private static let rareBit: UInt64 = 1 << 8
    private static let endedBit: UInt64 = 1 << 9
    private static let deletedBit: UInt64 = 1 << 10

    /// A bit in the count of members, so that chats without `recent` keep the bytes of format 3.
    private static let recentBit: UInt64 = 1 << 20

    /// The fields of a chat that one member's unread counts and updates need.
    struct Summary {
        let end: ChatPosition
        /// The log index at which the chat got its newest entry.
        let changedAt: LogIndex
        let member: MemberState
        /// The chat's newest messages, from which unread counts are calculated. If the summary was
        /// read from a packed row and the member has read everything, the messages are left out.
        let recent: RecentMessages?
        /// The authors and lifetimes of the messages that are unread mentions. Empty if the summary
        /// was read from a packed row.
        var mentioning = MentioningMessages()
    }

    /// The fields of a row that come before its members.
    private struct RowStart {
        let chat: ChatID
        let end: ChatPosition
        let changedAt: LogIndex
        let membersCount: Int
        /// The chat's recent messages, with the messages themselves still encoded.
        private var packed: (list: RecentMessages, messages: Bytes)?

        init(from reader: inout ByteReader) throws(DecodeFailure) {
            (chat, end) = try reader.readFields()
            changedAt = LogIndex(try reader.readVarint())
            let word = try reader.readVarint(upTo: recentBit << 1 - 1)
            membersCount = Int(word & ~recentBit)
            if word & recentBit != 0 { packed = try RecentMessages.unpack(from: &reader, at: end) }
        }

        func recent(withMessages: Bool) throws(DecodeFailure) -> RecentMessages? {
            guard var (list, messages) = packed else { return nil }
            if !withMessages { messages = Bytes() }
            try list.unpackMessages(messages, at: end)
            return list
        }
    }

    func summary(for member: Int) -> Summary {
        Summary(
            end: entries.end, changedAt: changedAt, member: members[member], recent: recent,
            mentioning: MentioningMessages(
                authors: authors, lifetimes: storedRare?.read { $0.lifetimes } ?? SortedMap()))
    }

    /// Unpacks only as much of a row as the summary needs. Nil if the user is not a member.
    static func summary(for user: UserID, in row: Bytes) throws(DecodeFailure) -> Summary? {
        var reader = ByteReader(row)
        let start = try RowStart(from: &reader)
        var found: UInt64 = 0
        for _ in 0..<start.membersCount {
            found &+= try reader.readVarint()
            if found == user.rawValue {
                let member = try MemberState(user, packedIn: &reader, at: start.end)
                return Summary(
                    end: start.end, changedAt: start.changedAt, member: member,
                    recent: try start.recent(withMessages: member.unreadAfter < start.end.head))
            }
            try MemberState.skipPacked(in: &reader)
        }
        return nil
    }

    /// The first entry that a member may read, and the end of the chat.
    struct ReadableSpan {
        let first: SequenceNumber
        let end: ChatPosition
        let boundary: DigestBoundary?
        let kind: ChatKind
    }

    /// Nil if the user is not a member.
    static func readableSpan(for user: UserID, in row: Bytes) throws(DecodeFailure) -> ReadableSpan?
    {
        var reader = ByteReader(row)
        let start = try RowStart(from: &reader)
        let end = start.end
        var (member, joined): (UInt64, SequenceNumber?) = (0, nil)
        for _ in 0..<start.membersCount {
            member &+= try reader.readVarint()
            if member == user.rawValue {
                joined = try MemberState(user, packedIn: &reader, at: end).joined
            } else {
                try MemberState.skipPacked(in: &reader)
            }
        }
        let (boundary, kind) = try reader.readBoundaryAndKind()
        let history: HistoryAccess = try reader.read()
        return joined.map {
            ReadableSpan(
                first: history.lowestReadable(joined: $0), end: end, boundary: boundary, kind: kind)
        }
    }

    func packRow(into writer: inout ByteWriter) {
        let end = entries.end
        writer.write(chat)
        writer.write(end)
        writer.writeVarint(changedAt.rawValue)
        writer.writeVarint(UInt64(members.count) | (recent == nil ? 0 : Self.recentBit))
        recent?.pack(at: end, into: &writer)
        var previous: UInt64 = 0
        for member in members {
            writer.writeVarint(member.user.rawValue - previous)
            member.pack(at: end, into: &writer)
            previous = member.user.rawValue
        }
        writer.write(added: .digestBoundary, entries.boundary, before: kind == .group)
        writer.write(history)
        writer.writeVarint(count: title.utf8.count)
        if !title.isEmpty { writer.writeRaw(Bytes(title)) }
        writer.writeVarint(membersVersion)
        let isComplete: Bool? = isFormerMembersComplete ? true : nil
        let rules: GroupRules? = groupRules?.read { $0 }
        writer.write(added: .completeFormerMembers, isComplete, before: rules)
        writer.writeVarint(count: changes.count)
        for seq in changes { writer.writeVarint(seq.rawValue) }
        writer.writeVarint(signed: aheadMilliseconds)
        writer.writeVarint(signed: newestFormerID.milliseconds)
        writer.writeVarint(count: formerMembers.count)
        for user in formerMembers { writer.writeVarint(user.rawValue) }
        var bits = (authors.isEmpty ? 0 : Self.authorsBit) | (storedRare == nil ? 0 : Self.rareBit)
        if isDeleted { bits |= Self.deletedBit }
        writer.writeVarint(
            UInt64(pins.count) | bits | (endedMemberships.isEmpty ? 0 : Self.endedBit))
        for seq in pins { writer.writeVarint(seq.rawValue) }
        if !authors.isEmpty { writer.write(authors) }
        storedRare?.read { writer.write($0) }
        if !endedMemberships.isEmpty { writer.write(endedMemberships) }
    }

    init(row reader: inout ByteReader) throws(DecodeFailure) {
        let start = try RowStart(from: &reader)
        let (chat, end, count) = (start.chat, start.end, start.membersCount)
        var members: [MemberState] = []
        members.reserveCapacity(min(count, 1_024))
        var user: UInt64 = 0
        for _ in 0..<count {
            let step = try reader.readVarint(upTo: .max - user)
            try reader.expect(step > 0 || members.isEmpty, "members of \(chat)")
            user += step
            members.append(try MemberState(UserID(user), packedIn: &reader, at: end))
        }
        let (boundary, kind) = try reader.readBoundaryAndKind()
        try reader.expect(boundary?.lastChained ?? .zero <= end.head, "digests of \(chat)")
        let history: HistoryAccess = try reader.read()
        guard let title = try reader.readRaw(try reader.readVarintCount()).text else {
            throw .invalid(what: "title of \(chat)", offset: reader.offset)
        }
        self.init(chat: chat, kind: kind, history: history, title: title)
        entries = EntryLog(after: end, boundary: boundary)
        (changedAt, self.members) = (start.changedAt, members)
        recent = try start.recent(withMessages: true)
        membersDidChange()
        membersVersion = try reader.readVarint(upTo: 1 << 62)
        let added: (Bool?, GroupRules?) = try reader.read(added: .completeFormerMembers)
        isFormerMembersComplete = added.0 ?? false
        if let rules = added.1 { groupRules = Boxed(rules) }
        for _ in 0..<(try reader.readVarintCount()) {
            changes.append(try reader.readPosition(after: .zero, upTo: end.head))
        }
        try reader.expect(
            !changes.isEmpty && changes.count <= membersVersion && end.head > .zero,
            "changes of \(chat)")
        aheadMilliseconds = try reader.readSignedVarint()
        try reader.expect(aheadMilliseconds >= 0, "ids of \(chat)")
        newestFormerID = WallTime(milliseconds: try reader.readSignedVarint())
        for _ in 0..<(try reader.readVarintCount()) {
            formerMembers.append(UserID(try reader.readVarint()))
        }
        let word = try reader.readVarint()
        let pinsCount = word & ~(Self.authorsBit | Self.rareBit | Self.endedBit | Self.deletedBit)
        isDeleted = word & Self.deletedBit != 0
        try reader.expect(pinsCount <= Amendment.pinsMaximum, "pins of \(chat)")
        for _ in 0..<pinsCount {
            pins.append(try reader.readPosition(after: .zero, upTo: end.head))
        }
        if word & Self.authorsBit != 0 { authors = try reader.read() }
        if word & Self.rareBit != 0 { storedRare = Boxed(try RareFields(from: &reader)) }
        if word & Self.endedBit != 0 { endedMemberships = try reader.read() }
        try reader.expect(
            endedMemberships.all.last?.left ?? .zero <= end.head, "ended memberships of \(chat)")
    }

    /// The chat after the flush with this number has taken its entries. It equals what its packed
    /// row unpacks to.
    func flushed(by flush: UInt64) -> ChatState {
        var chat = self
        var end = entries.end
        if entries.count > 0 { end.flush = flush }
        if entries.hasIndex { end.amendments.flush = flush }
        chat.entries = EntryLog(after: end, boundary: entries.boundary)
        chat.index = MessageIndex()
        if changes.count > Self.changesKept { chat.changes = changes.suffix(Self.changesKept) }
        chat.recent?.keepUnread(for: members)
        if !authors.isEmpty {
            // Authors and lifetimes are needed only for pinned messages and unread mentions.
            let kept = Set(pins).union(members.lazy.flatMap(\.allMentions))
            chat.authors = authors.keeping(kept)
            chat.keepLifetimes(of: kept)
        }
        return chat
    }

    // MARK: Chats with unflushed entries

    /// Writes the row and the entries since the last flush, for a snapshot.
    func encodeOpen(into writer: inout ByteWriter) {
        packRow(into: &writer)
        writer.write(entries.base)
        entries.encodeContents(into: &writer)
        entries.encodeTree(into: &writer)
    }

    /// Reads a row and the entries since the last flush. They must end at the position and digest
    /// in the row.
    init(open reader: inout ByteReader) throws(DecodeFailure) {
        try self.init(row: &reader)
        let (end, pinned) = (entries.end, pins)
        entries = EntryLog(after: try reader.read(), boundary: entries.boundary)
        while head < end.head { try appendStored(try ChatEntry(contentFrom: &reader), reader) }
        try entries.restoreTree(at: end.amendments, from: &reader)
        try reader.expect(entries.end == end, "digest of \(chat)")
        // Adding the entries has replayed their pins, including those that an erasure has removed
        // since. The row has the right list.
        pins = pinned
    }
}

extension ByteReader {
    /// A chat's kind has the byte of the boolean "is a group", and so can be an anchor.
    fileprivate mutating func readBoundaryAndKind() throws(DecodeFailure)
        -> (DigestBoundary?, ChatKind)
    {
        let (boundary, isGroup): (DigestBoundary?, Bool) = try read(added: .digestBoundary)
        return (boundary, isGroup ? .group : .direct)
    }
}
