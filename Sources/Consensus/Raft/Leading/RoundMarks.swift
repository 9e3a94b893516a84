import Base

/// The start times of some of a leader's rounds. They tell since when a confirmed round proves the
/// leadership.
struct RoundMarks: Sendable {
    /// A ring buffer. It is on the heap, so that it does not enlarge each copy of a replica.
    private var marks = Array(
        repeating: (round: UInt64(0), began: Instant(nanoseconds: 0)), count: 16)
    private var count = 0

    /// Records the start of `round`, unless the last recorded one began less than `spacing` ago.
    mutating func note(_ round: UInt64, at now: Instant, spacing: Duration) {
        if count > 0, now - marks[(count - 1) & 15].began < spacing { return }
        marks[count & 15] = (round, now)
        count += 1
    }

    /// The start of the newest recorded round up to `round` and above `floor`, which is not later
    /// than the start of `round` itself. Nil if there is none.
    func start(ofLatestThrough round: UInt64, after floor: UInt64) -> Instant? {
        var position = count
        while position > max(0, count - 16) {
            position -= 1
            let mark = marks[position & 15]
            guard mark.round > floor else { return nil }
            if mark.round <= round { return mark.began }
        }
        return nil
    }
}
