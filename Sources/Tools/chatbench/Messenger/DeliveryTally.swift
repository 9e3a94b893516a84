import Base

/// Counts which members of the chats have received a range of messages, and how long that took.
struct DeliveryTally {
    /// The numbers under which the benchmark has recorded these messages.
    private let numbers: Range<Int>
    /// The number of members of each chat.
    private let members: Int
    /// A bit for each message and member.
    private var arrived: [UInt64]
    /// The times from the moment for which a message was scheduled until its arrival at another
    /// member.
    private(set) var deliveries = Histogram()
    private(set) var doubledCount = 0
    /// The times from the moment for which a message was scheduled until its sender got the first
    /// delivery or read receipt for it.
    var receipts = Histogram()
    /// All frames that the users have received, except pongs.
    var framesCount = 0
    /// The calls that mark messages as delivered or read, and that the nodes have confirmed.
    var callsCount = 0

    init(numbers: Range<Int>, members: Int) {
        self.numbers = numbers
        self.members = members
        arrived = [UInt64](repeating: 0, count: numbers.count * members / 64 + 1)
    }

    var messagesCount: Int { numbers.count }
    var expectedCount: Int { numbers.count * (members - 1) }
    var missingCount: Int { expectedCount - Int(deliveries.count) }

    /// Records that a message has reached a member other than its sender.
    ///
    /// - Parameter isFetched: whether the member fetched the message after a gap. A fetch may
    ///   return messages that the member already has, so it does not count as a double delivery.
    mutating func record(_ number: Int, at member: Int, after time: Duration, isFetched: Bool) {
        guard numbers.contains(number) else { return }
        let bit = (number - numbers.lowerBound) * members + member
        let mask: UInt64 = 1 << UInt64(bit % 64)
        if arrived[bit / 64] & mask == 0 {
            arrived[bit / 64] |= mask
            deliveries.record(microseconds: LoadRun.microseconds(time))
        } else if !isFetched {
            doubledCount += 1
        }
    }
}
