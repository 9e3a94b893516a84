import Base

/// The positions of one chat's accepted messages, in the order in which clients began to send them.
struct AcceptedMessages: Sendable {
    private(set) var positions: [SequenceNumber] = []
    private(set) var highest = SequenceNumber.zero
    /// For each element of `positions`, the index of its send in the history. They ascend.
    private var sends: [Int] = []

    mutating func insert(_ seq: SequenceNumber, ofSend send: Int) {
        let place = sends.lastIndex { $0 < send }.map { $0 + 1 } ?? 0
        sends.insert(send, at: place)
        positions.insert(seq, at: place)
        highest = max(highest, seq)
    }
}
