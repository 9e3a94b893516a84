import Base

/// Finds the value that a quorum has reached, such as the highest log index that a majority has
/// stored. It holds one number for each voter in descending order, without a heap allocation.
struct QuorumTally {
    /// Has room for `Limits.votersMaximum` numbers.
    private var values = InlineArray<8, UInt64>(repeating: 0)
    private var count = 0

    mutating func insert(_ value: UInt64) {
        invariant(count < Limits.votersMaximum, "more than \(Limits.votersMaximum) voters")
        var position = count
        while position > 0, values[position - 1] < value {
            values[position] = values[position - 1]
            position -= 1
        }
        values[position] = value
        count += 1
    }

    /// The greatest value that at least `quorum` of the numbers reach.
    func value(reachedBy quorum: Int) -> UInt64 {
        invariant(quorum >= 1 && quorum <= count, "a quorum of \(quorum) in \(count)")
        return values[quorum - 1]
    }
}
