import Base

/// The start times of some of a leader's rounds. They tell since when a confirmed round proves the
/// leadership, without a heap allocation.
struct RoundMarks: Sendable {
    private var rounds = InlineArray<16, UInt64>(repeating: 0)
    private var begins = InlineArray<16, Instant>(repeating: Instant(nanoseconds: 0))
    private var count = 0

    /// Records the start of `round`, unless the last recorded one began less than `spacing` ago.
    mutating func note(_ round: UInt64, at now: Instant, spacing: Duration) {
        if count > 0, now - begins[(count - 1) & 15] < spacing { return }
        rounds[count & 15] = round
        begins[count & 15] = now
        count += 1
    }

    /// The start of the newest recorded round up to `round` and above `floor`, which is not later
    /// than the start of `round` itself. Nil if there is none.
    func start(ofLatestThrough round: UInt64, after floor: UInt64) -> Instant? {
        var position = count
        while position > max(0, count - 16) {
            position -= 1
            guard rounds[position & 15] > floor else { return nil }
            if rounds[position & 15] <= round { return begins[position & 15] }
        }
        return nil
    }
}
