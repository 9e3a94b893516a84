internal import Base
internal import MessageWire

/// A member's unread messages of one column that `RecentMessages` no longer has, as one sum.
///
/// The count can be too high, because a sum cannot tell which part of it has expired or was read.
/// It is never too low.
struct OlderMessages: Sendable {
    static let packedNumbersCount = 6

    /// At least 1.
    private(set) var count: UInt64
    /// No message is newer.
    private(set) var last: SequenceNumber
    /// No message outlives it.
    private(set) var lifetime: Lifetime
    /// Nil unless one user is known to have written all of them.
    private(set) var author: UserID?

    init(_ message: RecentMessage) {
        (count, last, lifetime, author) = (1, message.seq, message.lifetime, message.author)
    }

    /// What a member has not read by the rule of format 3: all messages after her position but her
    /// own. Nil if there are none.
    init?(of member: borrowing MemberState, at end: ChatPosition) {
        count = member.unread(headOrd: end.ord)
        guard count > 0 else { return nil }
        (last, lifetime) = (end.head, Lifetime(start: end.time))
    }

    mutating func add(_ message: RecentMessage) {
        let other = message.lifetime
        var longer = Lifetime(start: max(lifetime.start, other.start))
        if let end = lifetime.end, let otherEnd = other.end { longer.end = max(end, otherEnd) }
        longer.sparedThrough = max(lifetime.sparedThrough, other.sparedThrough)
        (count, last, lifetime) = (count + 1, max(last, message.seq), longer)
        if author != message.author { author = nil }
    }

    /// Nil if none is left.
    func limited(to maximum: UInt64) -> OlderMessages? {
        var rest = self
        rest.count = min(count, maximum)
        return rest.count > 0 ? rest : nil
    }

    /// What can lie after `seq`; nil if nothing can.
    func after(_ seq: SequenceNumber) -> OlderMessages? {
        limited(to: last.rawValue - min(last, seq).rawValue)
    }

    func pack(at end: ChatPosition, into writer: inout ByteWriter) {
        writer.writeVarint(count)
        writer.writeVarint(last.rawValue)
        writer.writeVarint(signed: end.time.milliseconds &- lifetime.start.milliseconds)
        writer.writeVarint(lifetime.packedEnd)
        writer.writeVarint(lifetime.sparedThrough)
        writer.writeVarint((author ?? Activity.nobody).rawValue)
    }

    init(packedIn reader: inout ByteReader, at end: ChatPosition) throws(DecodeFailure) {
        count = try reader.readVarint(upTo: 1 << 62)
        try reader.expect(count > 0, "older messages")
        last = try reader.readPosition(after: .zero, upTo: end.head)
        let start = end.time.milliseconds &- (try reader.readSignedVarint())
        lifetime = Lifetime(
            start: WallTime(milliseconds: start), packedEnd: try reader.readVarint(),
            sparedThrough: try reader.readVarint())
        let user = UserID(try reader.readVarint())
        author = user == Activity.nobody ? nil : user
    }
}

extension OlderMessages? {
    /// Begins anew if all earlier messages have expired, so that they do not count again.
    mutating func add(_ message: RecentMessage, _ expiry: Expiry) {
        if self == nil || expiry.hasEnded(self?.lifetime) {
            self = OlderMessages(message)
        } else {
            self?.add(message)
        }
    }
}
