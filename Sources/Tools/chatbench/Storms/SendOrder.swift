/// Checks that a chat stores its messages in the order in which its one connection has sent them.
///
/// A later message may overtake a refused one, so each message counts with its last attempt. A
/// message is left out if an earlier attempt may have stored it.
public struct SendOrder: Sendable {
    private struct Attempt: Sendable {
        /// The attempt's position among all sends of the run.
        var place: Int
        /// Whether an earlier attempt may have stored the message.
        var isUncertain = false
    }

    /// The last attempt of each message, at the message's number in the `MessageLedger` minus one.
    private var attempts: [Attempt] = []
    public private(set) var sendsCount = 0

    public init() {}

    public mutating func sent(_ number: UInt64) {
        sendsCount += 1
        // Earlier numbers can be missing: a message is not sent while its connection is closed.
        // Such a message gets its real place when it is sent.
        while attempts.count < number { attempts.append(Attempt(place: sendsCount)) }
        attempts[Int(number) - 1].place = sendsCount
    }

    /// Records that the outcome of the message's last attempt is unknown, so its order is not
    /// checked.
    public mutating func markUncertain(_ number: UInt64) {
        if number <= attempts.count { attempts[Int(number) - 1].isUncertain = true }
    }

    /// The number of acknowledged messages that are stored before a message that was sent earlier.
    public func reorderedCount(in ledger: MessageLedger) -> Int {
        var heads: [UInt32: UInt64] = [:]
        var count = 0
        for index in attempts.indices.sorted(by: { attempts[$0].place < attempts[$1].place }) {
            guard !attempts[index].isUncertain, let record = ledger.record(UInt64(index) + 1),
                record.seq > 0
            else { continue }
            if record.seq < heads[record.conversation, default: 0] {
                count += 1
            } else {
                heads[record.conversation] = record.seq
            }
        }
        return count
    }
}
