internal import Base

/// One member of a chat, with the positions of the member.
struct MemberState: Sendable {
    /// The maximum length of `own`. One more message moves `read` forward.
    static let ownMessagesMaximum = 64

    static let mentionsMaximum = 64

    let user: UserID
    var role: ChatRole
    /// False in a direct chat if the other one has blocked this user.
    var mayWrite = true
    /// The `seq` of the latest join.
    let joined: SequenceNumber
    private(set) var read: SequenceNumber
    /// The `ord` at `read`.
    private(set) var readOrd: UInt64
    private(set) var delivered: SequenceNumber
    /// The positions of own messages after `read`, ascending.
    private(set) var own: [SequenceNumber] = []
    /// The newest messages of others after `read` that mention the user, ascending. They follow
    /// from the entries, so snapshots do not contain them.
    private(set) var mentions: [SequenceNumber] = []
    /// The index in the group's log at which `read` last changed.
    var changedAt: LogIndex

    /// A new member, for whom everything up to the join at `seq` counts as read.
    init(_ member: ChatMember, joined seq: SequenceNumber, ord: UInt64, at index: LogIndex) {
        user = member.user
        role = member.role
        joined = seq
        read = seq
        readOrd = ord
        delivered = seq
        changedAt = index
    }

    /// The number of messages of others after `read`. It is always calculated, never stored.
    func unread(headOrd: UInt64) -> UInt64 { headOrd - readOrd - UInt64(own.count) }

    /// Moves `delivered` forward. Returns false if it already was at `seq` or above.
    mutating func raiseDelivered(to seq: SequenceNumber) -> Bool {
        guard seq > delivered else { return false }
        delivered = seq
        return true
    }

    /// Moves `read` forward to `seq`. Returns false if it already was there or above.
    ///
    /// - Parameter ord: that of the entry at `seq`.
    mutating func raiseRead(to seq: SequenceNumber, ord: UInt64) -> Bool {
        guard seq > read else { return false }
        read = seq
        readOrd = ord
        own.removeFirst(own.firstIndex { $0 > seq } ?? own.count)
        if !mentions.isEmpty { mentions.removeAll { $0 <= seq } }
        if seq > delivered { delivered = seq }
        return true
    }

    mutating func noteMention(by sender: UserID, at seq: SequenceNumber) {
        guard sender != user, seq > mentions.last ?? read else { return }
        if mentions.count == Self.mentionsMaximum { mentions.removeFirst() }
        mentions.append(seq)
    }

    /// Adds an own message. If there are too many, returns where `read` must move: to the oldest of
    /// them, and past those that follow it directly. Otherwise each further message of a monologue
    /// would move `read` and cause another update.
    mutating func noteOwnMessage(at seq: SequenceNumber) -> SequenceNumber? {
        own.append(seq)
        guard own.count > Self.ownMessagesMaximum else { return nil }
        var last = 0
        while last + 1 < own.count, own[last + 1] == own[last].next { last += 1 }
        return own[last]
    }
}

extension MemberState {
    /// In the byte of the role. Format 1 has no users who may not write.
    private static let silentBit: UInt8 = 0x80

    func encode(into writer: inout ByteWriter) {
        writer.write(user)
        writer.write(role.rawValue | (mayWrite ? 0 : Self.silentBit))
        writer.write(joined)
        writer.write(read)
        writer.write(delivered)
        writer.write(changedAt)
        writer.write(list: own)
    }

    /// Checks the positions against the chat's entries, so that later arithmetic cannot overflow.
    init(
        from reader: inout ByteReader, entries: EntryLog
    ) throws(DecodeFailure) {
        let head = entries.head
        user = try reader.read()
        let role = try reader.read(UInt8.self)
        guard let known = ChatRole(rawValue: role & ~Self.silentBit) else {
            throw reader.unknown("role", tag: role)
        }
        self.role = known
        mayWrite = role & Self.silentBit == 0
        joined = try reader.read()
        read = try reader.read()
        delivered = try reader.read()
        changedAt = try reader.read()
        own = try reader.readList()
        try reader.expect(
            joined > .zero && joined <= read && read <= delivered && delivered <= head,
            "positions of \(user)")
        readOrd = entries.ord(at: read)
        try reader.expect(own.count <= Self.ownMessagesMaximum, "own messages of \(user)")
        var previous = read
        for seq in own {
            try reader.expect(seq > previous && seq <= head, "own messages of \(user)")
            let entry = entries.entry(at: seq)
            try reader.expect(
                entry.kind == .message && entry.from == user, "own messages of \(user)")
            previous = seq
        }
    }
}
