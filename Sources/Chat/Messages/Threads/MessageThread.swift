internal import Base
internal import ChatTypes
internal import MessageWire
internal import Settings

/// The replies to one message that are not deleted. The chat's index of edits and reactions
/// (`AmendmentTree`) stores this with that message. The index numbers its changes in ascending
/// order, and adding a reply is such a change.
///
/// The thread has each reply's author and lifetime, in about 10 bytes. So it can count the replies
/// that are neither expired nor erased without reading any of them.
///
/// A flush writes the whole list of each thread that has changed, which is why a thread has a
/// limit.
struct MessageThread: Hashable, Sendable {
    struct Reply: Sendable {
        let seq: SequenceNumber
        let author: UserID
        let lifetime: Lifetime
        /// A flush writes copies of a thread's replies side by side into the index, in bundles
        /// (`ReplyCopies`), so that a page needs few reads. This is the number under which the
        /// index stores the bundle with this reply.
        var bundle: UInt64
    }

    /// Consecutive replies, packed. Adding a reply or reading a page unpacks only the pieces that
    /// it needs.
    private struct Piece: Hashable, Sendable {
        static let repliesMaximum = 32

        let last: SequenceNumber
        let bytes: Bytes
    }

    private struct Author: Hashable, Sendable {
        let user: UserID
        var count = 0
    }

    /// The author of the first message.
    private let starter: UserID
    /// The authors of replies, in the order of their first reply. An author stays in the list when
    /// the replies are deleted.
    private var authors: [Author] = []
    /// Ascending.
    private var pieces: [Piece] = []
    /// Whether any reply's `Lifetime` has more than the time of sending: an end that the chat's
    /// timer has set, or an exemption from earlier purges, which an imported reply with an old time
    /// needs. It is also set if a reply was written before the previous one, by a corrected clock.
    /// If it is not set, only the operator's retention can end replies, in their order.
    private var hasLifetimes = false

    init(startedBy starter: UserID) { self.starter = starter }

    var count: Int { authors.reduce(0) { $0 + $1.count } }

    var isFull: Bool { max(count, authors.count) >= Replies.countMaximum }

    var bytesEstimate: Int { pieces.reduce(16 * authors.count) { $0 + $1.bytes.count } }

    func hasMessage(of user: UserID) -> Bool {
        user == starter || authors.contains { $0.user == user }
    }

    /// The authors of the first message and of the replies, ascending.
    var writers: [UserID] { (authors.map(\.user) + [starter]).sorted() }

    var lastReply: Reply? { pieces.last.flatMap { Self.unpack($0).last } }

    func hasReply(from lowest: SequenceNumber) -> Bool { pieces.last?.last ?? .zero >= lowest }

    // MARK: Changing

    /// - Parameter reply: its `bundle` must be the number of the index's change that adds it. If
    ///   the previous reply is in the same piece and not flushed yet, it joins that reply's bundle.
    /// - Parameter flushedCount: the number of the index's last change that is flushed.
    mutating func add(_ reply: Reply, flushedCount: UInt64) {
        var reply = reply
        let author = authors.firstIndex { $0.user == reply.author } ?? authors.count
        if author == authors.count { authors.append(Author(user: reply.author)) }
        authors[author].count += 1
        if reply.lifetime != Lifetime(start: reply.lifetime.start) { hasLifetimes = true }
        var replies = pieces.last.map(Self.unpack) ?? []
        if let last = replies.last, reply.lifetime.start < last.lifetime.start {
            hasLifetimes = true
        }
        if replies.count < Piece.repliesMaximum { _ = pieces.popLast() } else { replies = [] }
        if let open = replies.last?.bundle, open > flushedCount { reply.bundle = open }
        pieces += Self.pack(replies + [reply])
    }

    mutating func remove(_ seq: SequenceNumber) {
        let piece = pieces.indices.lowerBound { pieces[$0].last < seq }
        var replies = piece < pieces.count ? Self.unpack(pieces[piece]) : []
        guard let place = replies.firstIndex(where: { $0.seq == seq }) else { return }
        let user = replies.remove(at: place).author
        pieces.replaceSubrange(piece...piece, with: Self.pack(replies))
        if isPlanted(.deletedReplyCounts) { return }
        guard let author = authors.firstIndex(where: { $0.user == user && $0.count > 0 }) else {
            return
        }
        authors[author].count -= 1
    }

    /// Makes room in a full thread by dropping the purged replies. Expired replies that are not
    /// purged yet stay, since they come back if a wrong clock or retention is corrected.
    mutating func removePurged(_ expiry: Expiry) {
        // Used only for lookups, so its order does not matter.
        var counts: [UserID: Int] = [:]
        pieces = pieces.flatMap { piece in
            let kept = Self.unpack(piece).filter { !expiry.isPurged($0.lifetime) }
            for reply in kept { counts[reply.author, default: 0] += 1 }
            return Self.pack(kept)
        }
        authors = authors.map { Author(user: $0.user, count: counts[$0.user] ?? 0) }
    }

    // MARK: Reading

    /// The thread as clients see it, without expired and erased replies. Nil if no reply is left.
    ///
    /// - Parameter lowest: earlier replies do not count.
    func shown(in history: ChatHistory, from lowest: SequenceNumber = .zero) -> Replies? {
        var (users, count, last) = (
            authors.filter { $0.count > 0 }.map(\.user), count, pieces.last?.last
        )
        let needsOldest = history.expiry.hasOrHadRetention || lowest > .zero
        let oldest = needsOldest ? pieces.first.map(Self.unpack)?.first : nil
        // The stored counts hold unless a reply may be expired, erased or before `lowest`. Only
        // then are all replies unpacked.
        if hasLifetimes || history.expiry.hasEnded(oldest?.lifetime)
            || oldest?.seq ?? lowest < lowest
            || users.contains(where: { history.erased[$0] != nil })
        {
            let present = pieces.flatMap(Self.unpack).filter {
                $0.seq >= lowest && history.isPresent($0)
            }
            // Used only for lookups, so its order does not matter.
            let remaining = Set(present.lazy.map(\.author))
            (users, count, last) = (
                users.filter(remaining.contains), present.count, present.last?.seq
            )
        }
        return last.map {
            Replies(
                count: UInt64(count), last: $0, users: Array(users.prefix(Replies.usersMaximum)))
        }
    }

    /// Ascending.
    func replies(after seq: SequenceNumber) -> [Reply] {
        pieces[pieces.indices.lowerBound { pieces[$0].last <= seq }...].flatMap(Self.unpack)
            .filter { $0.seq > seq }
    }

    /// The replies in `range` that are neither expired nor erased, ascending: the `count` nearest
    /// on each side of `middle`.
    func replies(
        around middle: UInt64, in range: ClosedRange<UInt64>, count: Int, of history: ChatHistory
    ) -> [Reply] {
        func present(in piece: Int) -> [Reply] {
            var replies = Self.unpack(pieces[piece])
            replies.removeAll { !range.contains($0.seq.rawValue) || !history.isPresent($0) }
            return replies
        }
        let center = pieces.indices.lowerBound { pieces[$0].last.rawValue < middle }
        var (lower, upper) = ([Reply](), [Reply]())
        for piece in (0..<center).reversed() {
            guard lower.count < count, range.contains(pieces[piece].last.rawValue) else { break }
            lower = present(in: piece) + lower
        }
        for piece in center..<pieces.count {
            upper += present(in: piece)
            guard upper.count < count + Piece.repliesMaximum,
                pieces[piece].last.rawValue < range.upperBound
            else { break }
        }
        let near = lower + upper
        let border = near.indices.lowerBound { near[$0].seq.rawValue <= middle }
        return Array(near[..<border].suffix(count) + near[border...].prefix(count))
    }
}

extension ChatHistory {
    fileprivate func isPresent(_ reply: MessageThread.Reply) -> Bool {
        erased[reply.author] == nil && !expiry.hasEnded(reply.lifetime)
    }
}

/// A piece has six varints for each reply. Its `seq`, time and bundle are differences from the
/// previous reply. Its author and the other two numbers of its lifetime follow.
extension MessageThread: ByteCodable {
    /// Returns one piece, or none if there are no replies.
    private static func pack(_ replies: [Reply]) -> [Piece] {
        var writer = ByteWriter(reserving: 12 * replies.count)
        var (seq, time, bundle): (UInt64, Int64, UInt64) = (0, 0, 0)
        for reply in replies {
            writer.writeVarint(reply.seq.rawValue &- seq)
            writer.writeVarint(signed: reply.lifetime.start.milliseconds &- time)
            writer.writeVarint(reply.bundle &- exchange(&bundle, with: reply.bundle))
            writer.writeVarint(reply.author.rawValue)
            writer.writeVarint(reply.lifetime.packedEnd)
            writer.writeVarint(reply.lifetime.sparedThrough)
            (seq, time) = (reply.seq.rawValue, reply.lifetime.start.milliseconds)
        }
        return replies.isEmpty ? [] : [Piece(last: SequenceNumber(seq), bytes: writer.take())]
    }

    private static func unpack(_ piece: Piece) -> [Reply] {
        var (reader, replies) = (ByteReader(piece.bytes), [Reply]())
        var (seq, time, bundle): (UInt64, Int64, UInt64) = (0, 0, 0)
        replies.reserveCapacity(Piece.repliesMaximum)
        do throws(DecodeFailure) {
            while !reader.isAtEnd {
                seq &+= try reader.readVarint()
                time &+= try reader.readSignedVarint()
                bundle &+= try reader.readVarint()
                let author = UserID(try reader.readVarint())
                let lifetime = Lifetime(
                    start: WallTime(milliseconds: time), packedEnd: try reader.readVarint(),
                    sparedThrough: try reader.readVarint())
                replies.append(
                    Reply(
                        seq: SequenceNumber(seq), author: author, lifetime: lifetime, bundle: bundle
                    ))
            }
        } catch {
            unreachable("the replies up to \(piece.last) match their hash, but: \(error)")
        }
        return replies
    }

    func encode(into writer: inout ByteWriter) {
        writer.writeVarint(starter.rawValue)
        writer.write(hasLifetimes)
        writer.writeVarint(count: authors.count)
        for author in authors {
            writer.writeVarint(author.user.rawValue)
            writer.writeVarint(count: author.count)
        }
        var list = ByteWriter()
        for piece in pieces {
            list.writeVarint(piece.last.rawValue)
            list.writeVarint(count: piece.bytes.count)
            list.writeRaw(piece.bytes)
        }
        // The hash lets a reader trust the pieces without unpacking them all.
        let bytes = list.take()
        writer.write(bytes, XXH64.hash(bytes))
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        starter = UserID(try reader.readVarint())
        hasLifetimes = try reader.readBool()
        for _ in 0..<(try reader.readVarintCount()) {
            let user = UserID(try reader.readVarint())
            let count = try reader.readVarint(upTo: UInt64(Replies.countMaximum))
            authors.append(Author(user: user, count: Int(count)))
        }
        let (bytes, hash): (Bytes, UInt64) = try reader.readFields()
        try reader.expect(XXH64.hash(bytes) == hash, "the replies of a thread")
        // The bytes are a slice of a snapshot or a block. Copying them lets that buffer be freed.
        var list = ByteReader(bytes.detached())
        while !list.isAtEnd {
            let last = SequenceNumber(try list.readVarint())
            pieces.append(Piece(last: last, bytes: try list.readRaw(try list.readVarintCount())))
        }
    }
}
