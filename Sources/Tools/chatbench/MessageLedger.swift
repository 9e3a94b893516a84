public import Base

/// Records every message of a run: where it was sent, its acknowledgement, and what the chats
/// hold at the end.
public struct MessageLedger: Sendable {
    /// One message. Numbers start at 1 and follow the order of the first sending.
    public struct Record: Sendable {
        /// The chat's index among the chats of the run.
        public let conversation: UInt32
        /// The index of the client that sends the message.
        public let connection: UInt32
        /// When it was first sent.
        public let sentAt: Instant
        /// The message's position in its chat; 0 until it is acknowledged.
        public fileprivate(set) var seq: UInt64 = 0
        /// How many entries with this message the chats hold at the end.
        fileprivate var found: UInt32 = 0
    }

    /// The result of comparing the chats with the acknowledgements.
    public struct Verdict: Hashable, Sendable {
        public var sent = 0
        public var acknowledged = 0
        /// Acknowledged but missing.
        public var lost = 0
        /// Stored more than once.
        public var doubled = 0
        /// Stored at another position or with another text, or acknowledged at two positions.
        public var changed = 0
        /// Never acknowledged, so both stored and missing are correct.
        public var unanswered = 0
        /// How many of the unanswered messages are stored.
        public var unansweredFound = 0

        public init() {}

        public var isGood: Bool { lost == 0 && doubled == 0 && changed == 0 }
    }

    /// The low bits of a client id hold the message's number, and the bits above them hold `tag`.
    private static let numberBits: UInt64 = 36
    private static let tagBits: UInt64 = 26

    /// Tells this run's client ids from those of other runs.
    private let tag: UInt64
    private let start: Moment
    private let text: BenchText
    private var records: [Record] = []
    /// The count for `Verdict.changed`.
    private var changed = 0
    /// The number of leading records that are all acknowledged, which `unanswered` can skip.
    private var answeredCount = 0

    /// - Parameters:
    ///   - seed: distinguishes this run's messages from those of other runs.
    ///   - start: the start of the run. Client ids contain the wall clock time derived from it.
    public init(seed: UInt64, start: Moment, text: BenchText) {
        tag = seed & (1 << Self.tagBits - 1)
        self.start = start
        self.text = text
    }

    public var count: Int { records.count }

    public mutating func reserveCapacity(_ count: Int) { records.reserveCapacity(count) }

    /// Records a message that is about to be sent.
    ///
    /// - Returns: its number.
    public mutating func add(conversation: Int, connection: Int, at now: Instant) -> UInt64 {
        records.append(
            Record(
                conversation: UInt32(conversation), connection: UInt32(connection), sentAt: now))
        return UInt64(records.count)
    }

    /// Nil for an unknown number.
    public func record(_ number: UInt64) -> Record? {
        number >= 1 && number <= UInt64(records.count) ? records[Int(number) - 1] : nil
    }

    /// The client id of a message. It never changes, so a retry carries the same id.
    public func clientID(of number: UInt64) -> ClientMessageID {
        guard let record = record(number) else { unreachable("message \(number) of \(count)") }
        let since = (record.sentAt - start.monotonic).nanoseconds / 1_000_000
        return ClientMessageID(
            time: WallTime(milliseconds: start.wall.milliseconds + since),
            random: (0, tag << Self.numberBits | number))
    }

    public func text(of number: UInt64) -> Bytes { text.text(of: number) }

    /// The message with this client id; nil if it belongs to another run.
    public func number(of id: ClientMessageID) -> UInt64? {
        let number = id.low & (1 << Self.numberBits - 1)
        let itsTag = id.low >> Self.numberBits & (1 << Self.tagBits - 1)
        guard itsTag == tag, record(number) != nil, id == clientID(of: number) else { return nil }
        return number
    }

    /// Records an acknowledgement.
    ///
    /// - Returns: the record, if this is the message's first acknowledgement.
    public mutating func acknowledge(_ number: UInt64, seq: UInt64) -> Record? {
        guard let record = record(number) else { return nil }
        guard record.seq == 0 else {
            if record.seq != seq { changed += 1 }
            return nil
        }
        records[Int(number) - 1].seq = seq
        while answeredCount < records.count, records[answeredCount].seq != 0 { answeredCount += 1 }
        return record
    }

    /// Unacknowledged messages of `connection`, in the order of sending.
    public func unanswered(of connection: Int) -> [UInt64] {
        (answeredCount..<records.count).filter {
            records[$0].connection == UInt32(connection) && records[$0].seq == 0
        }.map { UInt64($0) + 1 }
    }

    /// Records an entry that a chat holds at the end. Ignores entries of other runs.
    public mutating func find(
        _ id: ClientMessageID, in conversation: Int, at seq: UInt64, text found: Bytes?
    ) {
        guard let number = number(of: id), let record = record(number) else { return }
        records[Int(number) - 1].found += 1
        let isSame =
            record.conversation == UInt32(conversation) && found == text(of: number)
            && (record.seq == 0 || record.seq == seq)
        if !isSame { changed += 1 }
    }

    /// The highest acknowledged position of each conversation; 0 where there is none.
    public func heads(conversations: Int) -> [UInt64] {
        var heads = [UInt64](repeating: 0, count: conversations)
        for record in records {
            let conversation = Int(record.conversation)
            heads[conversation] = max(heads[conversation], record.seq)
        }
        return heads
    }

    /// The result, after all entries were recorded with `find`.
    public var verdict: Verdict {
        var verdict = Verdict()
        verdict.sent = records.count
        verdict.changed = changed
        for record in records {
            if record.seq > 0 {
                verdict.acknowledged += 1
                verdict.lost += record.found == 0 ? 1 : 0
            } else {
                verdict.unanswered += 1
                verdict.unansweredFound += record.found > 0 ? 1 : 0
            }
            verdict.doubled += record.found > 1 ? 1 : 0
        }
        return verdict
    }
}
