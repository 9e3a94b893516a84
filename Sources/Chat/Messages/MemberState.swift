internal import Base
internal import ChatTypes
internal import MessageWire

/// One member of a chat, with how far the member has received and read it. Positions are `seq`
/// numbers. An entry's `ord` is the number of messages up to and including it.
struct MemberState: Sendable {
    struct OwnMessage: Sendable {
        let seq: SequenceNumber
        let ord: UInt64
    }

    /// The maximum length of `own`. Before format 4, if the member sends a message while the list
    /// is full, `read` moves past its oldest message.
    static let ownMessagesMaximum = 64

    let user: UserID
    var role: ChatRole
    /// False in a direct chat if the other member has blocked this user, has declined the chat, or
    /// is deleted.
    var mayWrite = true
    /// The `seq` of the latest join.
    let joined: SequenceNumber
    /// The read position in the main conversation. Only `raiseRead` may move it.
    var main: ReadPosition
    /// The `ord` at `read`.
    private(set) var readOrd: UInt64
    /// The member's devices have received the chat up to this entry.
    private(set) var delivered: SequenceNumber
    /// The member's own messages after `read`, ascending, which must not count as unread. Only the
    /// rules before format 4 add to this list.
    var own: [OwnMessage] = []
    /// The member has read all threads up to here. It is never after `read`, and equals `read`
    /// before format 4.
    var threadsRead: SequenceNumber
    /// The threads in which the member has a separate position, ascending by first message. These
    /// positions are never before `threadsRead`.
    var threads: [MemberThread] = []
    /// The index in the group's log at which the member last read something, or followed or
    /// unfollowed a thread.
    var changedAt: LogIndex
    /// A client id contains the time at which it was made. This is the newest such time among the
    /// member's messages since the join; zero if the member has not written.
    var newestID = WallTime.zero
    /// No flushed message of the member has a client id with a later time. So a later id is no
    /// duplicate of one in the history files. This only saves reads, and is not replicated state.
    var newestFlushedID = WallTime.zero

    /// A new member, for whom everything up to the join at `seq` counts as read.
    init(_ member: ChatMember, joined seq: SequenceNumber, ord: UInt64, at index: LogIndex) {
        user = member.user
        role = member.role
        joined = seq
        main = ReadPosition(at: seq)
        (readOrd, delivered, threadsRead) = (ord, seq, seq)
        changedAt = index
    }

    var read: SequenceNumber { main.read }

    /// The number of messages after `read` that are not in `own`.
    func unread(headOrd: UInt64) -> UInt64 {
        headOrd - min(headOrd, readOrd + UInt64(own.count))
    }

    mutating func raiseDelivered(to seq: SequenceNumber) { delivered = max(delivered, seq) }

    /// Moves `read` forward to `seq`.
    ///
    /// - Parameter ord: that of the entry at `seq`.
    mutating func raiseRead(to seq: SequenceNumber, ord: UInt64) {
        main.raise(to: seq)
        readOrd = ord
        if !own.isEmpty { own.removeFirst(own.firstIndex { $0.seq > seq } ?? own.count) }
        raiseDelivered(to: seq)
    }

    /// The chat lists its newest messages in `recent`, and `main.older` only counts the member's
    /// unread messages before those. This lowers that count to the number of messages that can lie
    /// between `seq` and the start of `recent`.
    ///
    /// - Parameter ord: that of the entry at `seq`.
    mutating func limitOlder(after seq: SequenceNumber, ord: UInt64, in recent: RecentMessages) {
        let (end, passed) = (recent.completeAfter.ord, ord + UInt64(own.count { $0.seq > seq }))
        main.older = main.older?.limited(to: end - min(end, passed))
    }
}

/// The encoding in the snapshot of a group that has never flushed.
extension MemberState {
    /// This bit in the byte of the role says that `mayWrite` is false. Format 1 has no such
    /// members, so its bytes stay the same.
    private static let silentBit: UInt8 = 0x80

    private var roleByte: UInt8 { role.rawValue | (mayWrite ? 0 : Self.silentBit) }

    private static func role(
        in byte: UInt8, _ reader: ByteReader
    ) throws(DecodeFailure) -> (ChatRole, mayWrite: Bool) {
        guard let role = ChatRole(rawValue: byte & ~silentBit) else {
            throw reader.unknown("role", tag: byte)
        }
        return (role, byte & silentBit == 0)
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(user, roleByte, joined, read, delivered, changedAt)
        writer.writeList(own) { $0.write($1.seq) }
    }

    /// Checks the positions against the chat's entries, so that later arithmetic cannot overflow.
    init(
        from reader: inout ByteReader, entries: EntryLog
    ) throws(DecodeFailure) {
        let head = entries.head
        user = try reader.read()
        (role, mayWrite) = try Self.role(in: try reader.read(), reader)
        (joined, threadsRead, delivered, changedAt) = try reader.readFields()
        let read = threadsRead
        main = ReadPosition(at: read)
        let own: [SequenceNumber] = try reader.readList()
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
            self.own.append(OwnMessage(seq: seq, ord: entry.ord))
            previous = seq
        }
    }
}

/// The encoding in a packed chat, the compact form that a chat's state takes at a flush. These
/// bytes follow the user's id. Each position is written as its distance from the previous one.
extension MemberState {
    /// The number of varints between the role and the two lists, of own messages and of mentions.
    private static let packedNumbersCount = 6
    /// These bits in the byte of the role say which fields of format 4 follow the two lists.
    private static let threadsReadBit: UInt8 = 0x40
    private static let olderBit: UInt8 = 0x20
    private static let threadsBit: UInt8 = 0x10

    func pack(at end: ChatPosition, into writer: inout ByteWriter) {
        var flags: UInt8 = threadsRead == read ? 0 : Self.threadsReadBit
        if main.older != nil { flags |= Self.olderBit }
        if !threads.isEmpty { flags |= Self.threadsBit }
        writer.write(roleByte | flags)
        writer.writeVarint(joined.rawValue)
        writer.writeVarint(read.rawValue - joined.rawValue)
        writer.writeVarint(delivered.rawValue - read.rawValue)
        writer.writeVarint(read.rawValue - readOrd)
        writer.writeVarint(changedAt.rawValue)
        // `newestID` is written as its distance from the chat's last entry, or as 0 if the member
        // has never written. Both are short for most members.
        let distance = newestID.milliseconds &- end.time.milliseconds
        writer.writeVarint(signed: newestID == .zero ? 0 : distance < 0 ? distance : distance &+ 1)
        // Nearly always, only messages lie between two of the member's own. So the number of other
        // entries is written only if the lowest bit says that there are some.
        writer.writeVarint(count: own.count)
        var previous = OwnMessage(seq: read, ord: readOrd)
        for message in own {
            let step = message.seq.rawValue - previous.seq.rawValue
            let others = step &- (message.ord &- previous.ord)
            writer.writeVarint(step << 1 | (others == 0 ? 0 : 1))
            if others != 0 { writer.writeVarint(others) }
            previous = message
        }
        main.packMentions(into: &writer)
        if threadsRead != read { writer.writeVarint(threadsRead.rawValue - joined.rawValue) }
        main.older?.pack(at: end, into: &writer)
        guard !threads.isEmpty else { return }
        writer.writeSized { list in for thread in threads { thread.pack(at: end, into: &list) } }
    }

    init(
        _ user: UserID, packedIn reader: inout ByteReader, at end: ChatPosition
    ) throws(DecodeFailure) {
        self.user = user
        let byte = try reader.read(UInt8.self)
        let flags = byte & (Self.threadsReadBit | Self.olderBit | Self.threadsBit)
        (role, mayWrite) = try Self.role(in: byte ^ flags, reader)
        joined = try reader.readPosition(after: .zero, upTo: end.head)
        let read = try reader.readPosition(after: joined, upTo: end.head)
        (main, threadsRead) = (ReadPosition(at: read), read)
        delivered = try reader.readPosition(after: read, upTo: end.head)
        readOrd = read.rawValue - (try reader.readVarint(upTo: read.rawValue))
        changedAt = LogIndex(try reader.readVarint())
        let distance = try reader.readSignedVarint()
        if distance != 0 {
            newestID = end.time.advanced(byMilliseconds: distance < 0 ? distance : distance - 1)
        }
        newestFlushedID = newestID
        try reader.expect(joined > .zero, "positions of \(user)")
        let count = Int(try reader.readVarint(upTo: UInt64(Self.ownMessagesMaximum)))
        if count > 0 { own.reserveCapacity(count + 1) }
        var (seq, ord) = (read.rawValue, readOrd)
        for _ in 0..<count {
            let word = try reader.readVarint(upTo: (end.head.rawValue - seq) << 1 | 1)
            try reader.expect(word > 1, "own messages of \(user)")
            seq += word >> 1
            ord = min(seq, ord &+ word >> 1 &- (word & 1 == 0 ? 0 : try reader.readVarint()))
            own.append(OwnMessage(seq: SequenceNumber(seq), ord: ord))
        }
        try main.unpackMentions(from: &reader, upTo: end.head)
        if flags & Self.threadsReadBit != 0 {
            threadsRead = try reader.readPosition(after: joined, upTo: read)
        }
        if flags & Self.olderBit != 0 { main.older = try OlderMessages(packedIn: &reader, at: end) }
        guard flags & Self.threadsBit != 0 else { return }
        var list = ByteReader(try reader.readSized())
        while !list.isAtEnd { threads.append(try MemberThread(packedIn: &list, at: end)) }
    }

    static func skipPacked(in reader: inout ByteReader) throws(DecodeFailure) {
        let flags = try reader.read(UInt8.self)
        for _ in 0..<packedNumbersCount { _ = try reader.readVarint() }
        for _ in 0..<(try reader.readVarint()) where try reader.readVarint() & 1 == 1 {
            _ = try reader.readVarint()
        }
        var count = try reader.readVarintCount()
        if flags & threadsReadBit != 0 { count += 1 }
        for _ in 0..<count { _ = try reader.readVarint() }
        if flags & olderBit != 0 { try OlderMessages.skipPacked(in: &reader) }
        if flags & threadsBit != 0 { try reader.skip(try reader.readVarintCount()) }
    }
}
