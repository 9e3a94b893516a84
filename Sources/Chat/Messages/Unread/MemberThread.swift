internal import Base
internal import MessageWire

/// One member's state in one thread. It is created when the member replies in the thread, reads it
/// or follows it, or by the first reply that is relevant to the member.
///
/// A reply is relevant if it can count as unread for the member: mainly, if the member follows the
/// thread or the reply mentions the member. `Concerns` has the whole rule.
struct MemberThread: Sendable {
    /// When a member has too many threads, the thread with the lowest worth is dropped first.
    struct Worth: Comparable {
        /// From the lowest: the member has only marked the thread as read; has read all its
        /// relevant replies; has a `choice`; may have unread replies.
        enum Rank: Comparable { case onlyMarked, read, chosen, unread }

        let rank: Rank
        /// The newest entry at which anything happened for the member in the thread.
        let lastUse: SequenceNumber

        static func < (left: Worth, right: Worth) -> Bool {
            (left.rank, left.lastUse) < (right.rank, right.lastUse)
        }
    }

    /// The thread's first message mentions the member by name, which makes the member follow the
    /// thread.
    struct FirstMention: Sendable {
        let author: UserID
        /// The position before the first reply.
        let followsAfter: SequenceNumber
    }

    /// The thread's first message.
    let first: SequenceNumber
    var position: ReadPosition
    /// The member follows the replies after this position; nil if the member does not follow, or
    /// follows only through `firstMention`. It is separate from the read position, because the
    /// member has not read the earlier replies, and no read receipt may say so.
    private(set) var followsAfter: SequenceNumber?
    /// True if the member has chosen to follow or a reply has mentioned the member by name, and
    /// false after an unfollow. If it is nil, the default applies: members follow the threads in
    /// which they have written, and all threads of a direct chat.
    private(set) var choice: Bool?
    /// This is stored apart from `followsAfter`, so that a query can ignore it if the member has
    /// blocked its author. The message group does not know the member's blocks when it applies a
    /// command.
    var firstMention: FirstMention?
    /// The newest reply of another user that was relevant to the member.
    private(set) var last = SequenceNumber.zero
    /// The times of the last relevant replies and of the member's own, which order the member's
    /// list of threads. If the member follows or unfollows a thread that has no reply yet, the time
    /// of the thread's first message is recorded instead.
    var activity = Activity()
    /// Whether an unread thread was dropped to make room for this one, so that the member's count
    /// may be too low. That holds until the member has read this thread.
    var hasDisplacedUnread = false

    init(of first: SequenceNumber, read: SequenceNumber) {
        self.first = first
        position = ReadPosition(at: read)
    }

    var mayHaveUnread: Bool { last > position.read }

    /// Whether the member has chosen to follow or unfollow the thread, and no reply has been
    /// relevant yet.
    var isOnlyChosen: Bool { choice != nil && last == .zero }

    var worth: Worth {
        let rank: Worth.Rank = choice != nil ? .chosen : activity.isEmpty ? .onlyMarked : .read
        return Worth(
            rank: mayHaveUnread ? .unread : rank,
            lastUse: max(last, position.read, followsAfter ?? first))
    }

    /// Whether the member was following the thread when this reply was added.
    func follows(_ seq: SequenceNumber) -> Bool {
        seq > firstMention?.followsAfter ?? followsAfter ?? seq
    }

    var isFollowed: Bool { followsAfter != nil || firstMention != nil }

    /// Whether the member follows the thread at this reply, or the reply is an unread mention of
    /// the member.
    func includes(_ seq: SequenceNumber) -> Bool { follows(seq) || position.mentions.contains(seq) }

    /// Whether another user's reply at `seq` is relevant and not read yet.
    @inline(__always) func hasUnread(_ seq: SequenceNumber) -> Bool {
        seq > position.read && seq <= last && includes(seq)
    }

    /// Keeps the earlier start if the member follows already.
    mutating func follow(after seq: SequenceNumber, choice: Bool?) {
        (followsAfter, self.choice) = (followsAfter ?? seq, choice)
    }

    mutating func unfollow() { (followsAfter, choice, firstMention) = (nil, false, nil) }

    /// Removes what is relevant to the member only because of `firstMention`, as far as this state
    /// can tell.
    mutating func ignoreFirstMention() {
        firstMention = nil
        if followsAfter == nil, position.mentions.isEmpty { activity = Activity() }
        // `older` sums up the unread replies that are too old to be tracked one by one.
        if let last = position.older?.last, !follows(last),
            !position.mentions.contains(where: { $0 <= last })
        {
            position.older = nil
        }
    }

    mutating func record(_ reply: RecentMessage, at time: WallTime, isOwn: Bool) {
        activity.record(at: time, by: reply.author)
        if last > .zero, !mayHaveUnread { hasDisplacedUnread = false }
        if !isOwn { last = max(last, reply.seq) }
    }
}

/// The encoding in a packed chat, the compact form that a chat's state takes at a flush. Flags come
/// first, and positions are distances from the chat's newest entry, its head.
extension MemberThread {
    private static let followsBit: UInt8 = 1
    private static let choiceBit: UInt8 = 2
    private static let olderBit: UInt8 = 4
    private static let displacedBit: UInt8 = 8
    private static let firstMentionBit: UInt8 = 16

    func pack(at end: ChatPosition, into writer: inout ByteWriter) {
        var flags: UInt8 = followsAfter == nil ? 0 : Self.followsBit
        if choice != nil { flags |= Self.choiceBit }
        if position.older != nil { flags |= Self.olderBit }
        if hasDisplacedUnread { flags |= Self.displacedBit }
        if firstMention != nil { flags |= Self.firstMentionBit }
        writer.write(flags)
        for seq in [first, position.read, last, followsAfter, firstMention?.followsAfter] {
            if let seq { writer.writeVarint(end.head.rawValue - seq.rawValue) }
        }
        if let firstMention { writer.writeVarint(firstMention.author.rawValue) }
        activity.pack(at: end, into: &writer)
        position.packMentions(into: &writer)
        position.older?.pack(at: end, into: &writer)
    }

    init(packedIn reader: inout ByteReader, at end: ChatPosition) throws(DecodeFailure) {
        let flags = try reader.read(UInt8.self)
        func seq() throws(DecodeFailure) -> SequenceNumber {
            SequenceNumber(end.head.rawValue - (try reader.readVarint(upTo: end.head.rawValue)))
        }
        self.init(of: try seq(), read: try seq())
        (last, hasDisplacedUnread) = (try seq(), flags & Self.displacedBit != 0)
        if flags & Self.followsBit != 0 { followsAfter = try seq() }
        if flags & Self.choiceBit != 0 { choice = followsAfter != nil }
        if flags & Self.firstMentionBit != 0 {
            let start = try seq()
            firstMention = FirstMention(
                author: UserID(try reader.readVarint()), followsAfter: start)
        }
        activity = try Activity(packedIn: &reader, at: end)
        try position.unpackMentions(from: &reader, upTo: end.head)
        guard flags & Self.olderBit != 0 else { return }
        position.older = try OlderMessages(packedIn: &reader, at: end)
    }
}
