internal import Base
internal import MessageWire

/// What must be known of a message to decide whether it is unread for a member. `Concerns` has that
/// rule.
struct RecentMessage: Sendable {
    let seq: SequenceNumber
    let author: UserID
    let lifetime: Lifetime
    /// The first message of its thread; nil in the main conversation.
    let thread: SequenceNumber?
}

/// The newest messages of a chat that may be unread. The chat's state has this list since format 4.
///
/// The unread count on an app's icon covers all chats of a user, and applying a command cannot wait
/// for a disk, so counts never read history files. A counter for each member would not do either:
/// whether a message counts depends on the clock and on blocked users, which change without a
/// command of the chat, and each send would have to visit all members. So a send appends one
/// element here, and the list is counted only when a count is needed.
///
/// The list has every message after `completeAfter` that is unread for some member. It grows in
/// batches of `recentMessagesCount` messages. Whenever a batch is complete, the batch before it
/// leaves the list and goes into the members' `OlderMessages`, which keep only sums. So the list
/// has between one and two batches. Flushes also drop what everybody has read, which changes no
/// count.
///
/// The list is cut in batches and not at flushes, or a count would depend on when the group has
/// flushed.
struct RecentMessages: Sendable {
    /// A position in the chat. `ord` is the number of messages up to it, while `seq` also counts
    /// other entries, such as joins.
    struct Border: Sendable {
        let seq: SequenceNumber
        let ord: UInt64
    }

    /// The chat's head at its first command in format 4. Earlier replies count as part of the main
    /// conversation.
    let start: SequenceNumber
    /// The messages up to here are not in the list. Those that are unread are counted in the
    /// members' `OlderMessages`.
    private(set) var completeAfter: Border
    /// Where the present batch begins, and how many messages it has.
    private var batchAfter: Border
    private var batchCount = 0
    /// Ascending. MLS commits, proposals and imported messages are never among them.
    private(set) var messages: [RecentMessage] = []
    /// The times of the newest joins and messages in the main conversation, by which chat lists are
    /// ordered.
    var activity = Activity()

    /// An empty list for a chat that ends at `end`. All earlier unread messages must be in the
    /// members' `OlderMessages`.
    init(after end: ChatPosition) {
        start = end.head
        completeAfter = Border(seq: end.head, ord: end.ord)
        batchAfter = completeAfter
        activity.record(at: end.time, by: Activity.nobody)
    }

    func messages(after seq: SequenceNumber) -> ArraySlice<RecentMessage> {
        messages[place(after: seq)...]
    }

    private func place(after seq: SequenceNumber) -> Int {
        messages.indices.lowerBound { messages[$0].seq <= seq }
    }

    subscript(seq: SequenceNumber) -> RecentMessage? {
        let place = place(after: seq) - 1
        return place >= 0 && messages[place].seq == seq ? messages[place] : nil
    }

    // MARK: Changing

    /// How many more messages complete the present batch.
    func missingCount(inBatchOf size: Int) -> Int { size - batchCount }

    /// Adds the chat's newest message.
    ///
    /// - Parameter time: that of its entry. Activity must never go back, or a new message would not
    ///   bring its chat out of the archive.
    mutating func append(_ message: RecentMessage, at time: WallTime) {
        messages.append(message)
        batchCount += 1
        if message.thread == nil { activity.record(at: time, by: message.author) }
    }

    /// Begins the next batch at the chat's end. Returns the messages that leave the list.
    mutating func endBatch(at end: ChatPosition) -> [RecentMessage] {
        let count = place(after: batchAfter.seq)
        (completeAfter, batchAfter, batchCount) = (
            batchAfter, Border(seq: end.head, ord: end.ord), 0
        )
        defer { messages.removeFirst(count) }
        return Array(messages[..<count])
    }

    /// Puts a message back that a flush has dropped as read, when an edit makes it unread for a
    /// member.
    mutating func restore(_ message: RecentMessage) {
        if self[message.seq] == nil { messages.insert(message, at: place(after: message.seq)) }
    }

    mutating func remove(_ seq: SequenceNumber) {
        if self[seq] != nil { messages.remove(at: place(after: seq) - 1) }
    }

    /// Drops the messages that no member has unread.
    mutating func keepUnread(for members: [MemberState]) {
        guard let newest = messages.last?.seq else { return }
        // The outer loop is over the members, because each access copies a `MemberState`.
        var dropped: ArraySlice<RecentMessage> = messages[...]
        for index in members.indices where members[index].unreadAfter < newest {
            let member: MemberState = members[index]
            dropped = dropped.filter { !member.hasUnread($0) }[...]
            if dropped.isEmpty { return }
        }
        messages = messages.filter { message in
            guard message.seq == dropped.first?.seq else { return true }
            dropped.removeFirst()
            return false
        }
    }
}

/// The encoding in a packed chat, the compact form that a chat's state takes at a flush. The
/// messages come last and have a length, so that a reader can skip them. Each message begins with
/// its distance from the previous one and three flags, which say what follows its time.
extension RecentMessages {
    private static let authorBit: UInt64 = 1
    private static let threadBit: UInt64 = 2
    private static let lifetimeBit: UInt64 = 4

    func pack(at end: ChatPosition, into writer: inout ByteWriter) {
        writer.writeVarint(start.rawValue)
        for border in [completeAfter, batchAfter] {
            writer.writeVarint(border.seq.rawValue - start.rawValue)
            writer.writeVarint(border.seq.rawValue - border.ord)
        }
        writer.writeVarint(count: batchCount)
        activity.pack(at: end, into: &writer)
        writer.writeSized { list in
            var (seq, time, author) = (completeAfter.seq, end.time, Activity.nobody)
            for message in messages {
                let lifetime = message.lifetime
                var word = (message.seq.rawValue - seq.rawValue) << 3
                if message.author != author { word |= Self.authorBit }
                if message.thread != nil { word |= Self.threadBit }
                if lifetime != Lifetime(start: lifetime.start) { word |= Self.lifetimeBit }
                list.writeVarint(word)
                list.writeVarint(signed: lifetime.start.milliseconds &- time.milliseconds)
                if word & Self.authorBit != 0 { list.writeVarint(message.author.rawValue) }
                if let first = message.thread {
                    list.writeVarint(message.seq.rawValue - first.rawValue)
                }
                if word & Self.lifetimeBit != 0 {
                    list.writeVarint(lifetime.packedEnd)
                    list.writeVarint(lifetime.sparedThrough)
                }
                (seq, time, author) = (message.seq, lifetime.start, message.author)
            }
        }
    }

    /// Returns the list without its messages, and their bytes for `unpackMessages`.
    static func unpack(
        from reader: inout ByteReader, at end: ChatPosition
    ) throws(DecodeFailure) -> (list: RecentMessages, messages: Bytes) {
        var first = end
        first.head = try reader.readPosition(after: .zero, upTo: end.head)
        var list = RecentMessages(after: first)
        func border() throws(DecodeFailure) -> Border {
            let seq = try reader.readPosition(after: first.head, upTo: end.head)
            return Border(seq: seq, ord: seq.rawValue - (try reader.readVarint(upTo: seq.rawValue)))
        }
        (list.completeAfter, list.batchAfter) = (try border(), try border())
        list.batchCount = Int(try reader.readVarint(upTo: end.ord))
        list.activity = try Activity(packedIn: &reader, at: end)
        return (list, try reader.readSized())
    }

    mutating func unpackMessages(_ bytes: Bytes, at end: ChatPosition) throws(DecodeFailure) {
        var reader = ByteReader(bytes)
        var (seq, time, author) = (
            completeAfter.seq.rawValue, end.time.milliseconds, Activity.nobody
        )
        messages.reserveCapacity(bytes.count / 4)
        while !reader.isAtEnd {
            let word = try reader.readVarint()
            try reader.expect(word >= 8 && word >> 3 <= end.head.rawValue - seq, "recent messages")
            seq += word >> 3
            time &+= try reader.readSignedVarint()
            if word & Self.authorBit != 0 { author = UserID(try reader.readVarint()) }
            let thread = word & Self.threadBit == 0 ? nil : seq - (try reader.readVarint(upTo: seq))
            var lifetime = Lifetime(start: WallTime(milliseconds: time))
            if word & Self.lifetimeBit != 0 {
                lifetime = Lifetime(
                    start: lifetime.start, packedEnd: try reader.readVarint(),
                    sparedThrough: try reader.readVarint())
            }
            messages.append(
                RecentMessage(
                    seq: SequenceNumber(seq), author: author, lifetime: lifetime,
                    thread: thread.map { SequenceNumber($0) }))
        }
    }
}
