internal import Base
internal import MessageWire

/// A member's unread messages that have left the chat's list of its newest messages
/// (`RecentMessages`), as a few sums. The main conversation and each thread have their own.
///
/// While there is room, each author has two sums: of messages with a timer, which is a time of
/// expiry set by their chat, and of those without. When there are too many sums, the smallest are
/// merged. So a large sum keeps its author, and a flood stops counting when its sender is blocked.
///
/// The count can be too high, because a sum cannot tell which of its messages have expired or were
/// read. It is never too low.
///
/// Expired and erased messages do not enter a sum. So a chat with a timer stays exact for a member
/// who is away, unless more than a batch arrives within one timer's length. If such a message
/// returns because a clock or the retention was wrong, it is not unread again.
struct OlderMessages: Sendable {
    struct Sum: Sendable {
        fileprivate(set) var count: UInt64
        /// No message of the sum lies after this position.
        fileprivate(set) var last: SequenceNumber
        /// No message of the sum expires later than a message with this lifetime would.
        fileprivate(set) var lifetime: Lifetime
        /// Nil unless one user is known to have written all messages of the sum.
        fileprivate(set) var author: UserID?

        fileprivate var hasTimer: Bool { lifetime.end != nil }

        fileprivate mutating func add(_ other: Sum) {
            var longer = Lifetime(start: max(lifetime.start, other.lifetime.start))
            if let end = lifetime.end, let otherEnd = other.lifetime.end {
                longer.end = max(end, otherEnd)
            }
            longer.sparedThrough = max(lifetime.sparedThrough, other.lifetime.sparedThrough)
            (count, last, lifetime) = (count + other.count, max(last, other.last), longer)
            if author != other.author { author = nil }
        }
    }

    /// Beyond this count, two sums are merged. At least two of them then agree in `hasTimer`, as a
    /// merge requires.
    private static let sumsMaximum = 3

    /// The number of messages, at least 1. It is less than the total of the sums if the member has
    /// read some.
    private(set) var count: UInt64
    private(set) var sums: [Sum]

    /// None of the messages lies after this position.
    var last: SequenceNumber { sums.reduce(.zero) { max($0, $1.last) } }

    fileprivate init(_ message: RecentMessage) { (count, sums) = (1, [Sum(message)]) }

    /// Takes over a member's unread count from before cluster format 4, which counted all messages
    /// after the read position except the member's own. Nil if there are none.
    init?(of member: borrowing MemberState, at end: ChatPosition) {
        count = member.unread(headOrd: end.ord)
        guard count > 0 else { return nil }
        sums = [Sum(count: count, last: end.head, lifetime: Lifetime(start: end.time))]
    }

    fileprivate mutating func add(_ new: Sum) {
        count += new.count
        let same = sums.firstIndex { $0.author == new.author && $0.hasTimer == new.hasTimer }
        if let same { return sums[same].add(new) }
        sums.append(new)
        guard sums.count > Self.sumsMaximum else { return }
        var smallest = (first: 0, second: 0, count: UInt64.max)
        for second in sums.indices {
            for first in 0..<second where sums[first].hasTimer == sums[second].hasTimer {
                let count = sums[first].count + sums[second].count
                if count < smallest.count { smallest = (first, second, count) }
            }
        }
        let merged = sums.remove(at: smallest.second)
        sums[smallest.first].add(merged)
    }

    // The next four functions return nil if no message is left.

    func limited(to maximum: UInt64) -> OlderMessages? {
        var rest = self
        rest.count = min(count, maximum)
        return rest.count > 0 ? rest : nil
    }

    /// The messages that can lie after `seq`.
    func after(_ seq: SequenceNumber) -> OlderMessages? {
        keeping { $0.last > seq }.flatMap { $0.limited(to: $0.last.rawValue - seq.rawValue) }
    }

    func keeping(_ isKept: (Sum) -> Bool) -> OlderMessages? {
        guard !sums.allSatisfy(isKept) else { return self }
        var rest = self
        rest.sums = sums.filter(isKept)
        return rest.limited(to: rest.sums.reduce(0) { $0 + $1.count })
    }

    /// Takes out a message that no longer counts. Its sum is lowered only if no other sum could
    /// contain it.
    ///
    /// - Parameter message: one of the counted messages.
    func without(_ message: RecentMessage, countedWithTimer hasTimer: Bool) -> OlderMessages? {
        var rest = self
        let possible = sums.indices.filter {
            sums[$0].author ?? message.author == message.author
                && sums[$0].hasTimer == hasTimer && sums[$0].last >= message.seq
        }
        if possible.count == 1 { rest.sums[possible[0]].count -= 1 }
        return rest.limited(to: count - 1)?.keeping { $0.count > 0 }
    }

    func pack(at end: ChatPosition, into writer: inout ByteWriter) {
        writer.writeVarint(count)
        writer.writeVarint(count: sums.count)
        for sum in sums {
            writer.writeVarint(sum.count)
            writer.writeVarint(sum.last.rawValue)
            writer.writeVarint(signed: end.time.milliseconds &- sum.lifetime.start.milliseconds)
            writer.writeVarint(sum.lifetime.packedEnd)
            writer.writeVarint(sum.lifetime.sparedThrough)
            writer.writeVarint((sum.author ?? Activity.nobody).rawValue)
        }
    }

    init(packedIn reader: inout ByteReader, at end: ChatPosition) throws(DecodeFailure) {
        count = try reader.readVarint(upTo: 1 << 60)
        sums = []
        for _ in 0..<(try reader.readVarint(upTo: UInt64(Self.sumsMaximum))) {
            let count = try reader.readVarint(upTo: 1 << 60)
            let last = try reader.readPosition(after: .zero, upTo: end.head)
            let start = end.time.milliseconds &- (try reader.readSignedVarint())
            let lifetime = Lifetime(
                start: WallTime(milliseconds: start), packedEnd: try reader.readVarint(),
                sparedThrough: try reader.readVarint())
            let user = UserID(try reader.readVarint())
            let author = user == Activity.nobody ? nil : user
            sums.append(Sum(count: count, last: last, lifetime: lifetime, author: author))
        }
        try reader.expect(
            count > 0 && !sums.isEmpty && sums.allSatisfy { $0.count > 0 }, "older messages")
    }

    static func skipPacked(in reader: inout ByteReader) throws(DecodeFailure) {
        _ = try reader.readVarint()
        // Each sum has six varints.
        for _ in 0..<6 * (try reader.readVarintCount()) { _ = try reader.readVarint() }
    }
}

extension OlderMessages.Sum {
    fileprivate init(_ message: RecentMessage) {
        self.init(count: 1, last: message.seq, lifetime: message.lifetime, author: message.author)
    }
}

// Each `add` first drops the sums that have expired. Otherwise they could be merged with newer
// messages, and count again.
extension OlderMessages? {
    init(_ messages: [RecentMessage], _ expiry: Expiry) {
        self = nil
        for message in messages { add(message, expiry) }
    }

    mutating func add(_ message: RecentMessage, _ expiry: Expiry) {
        if expiry.isUsed { self = self?.keeping { !expiry.hasEnded($0.lifetime) } }
        guard self != nil else { return self = OlderMessages(message) }
        self?.add(OlderMessages.Sum(message))
    }

    /// - Parameter batch: messages of which the member has read none.
    mutating func add(_ batch: OlderMessages, _ expiry: Expiry) {
        if expiry.isUsed { self = self?.keeping { !expiry.hasEnded($0.lifetime) } }
        guard self != nil else { return self = batch }
        for sum in batch.sums { self?.add(sum) }
    }
}
