import Base

/// The bytes that a socket has not sent yet, as far as the gateway knows.
///
/// The shell reports the number after each attempt to write. The gateway adds the bytes that it has
/// produced in the present iteration of the event loop, which the shell has not tried to write yet.
struct SocketBacklog: Sendable {
    /// The number in the shell's last report.
    private(set) var reported = 0
    /// `sentNow` counts the bytes that the gateway has produced in the iteration at the time
    /// `sentAt`, since the shell's last report.
    private var sentAt: Instant?
    private var sentNow = 0
    /// The total of bytes given to the shell. `taken` is how many of them it has written.
    private var handed: UInt64 = 0
    private var taken: UInt64 = 0
    /// Since when the socket accepts nothing although bytes wait.
    private(set) var stuckSince: Instant?

    func bytes(at now: Instant) -> Int { reported + (sentAt == now ? sentNow : 0) }

    mutating func send(_ count: Int, at now: Instant) {
        if sentAt != now {
            sentAt = now
            sentNow = 0
        }
        sentNow += count
        handed += UInt64(count)
    }

    mutating func report(queued: Int, at now: Instant) {
        reported = max(queued, 0)
        sentNow = 0
        let left = UInt64(reported)
        let takenNow = handed > left ? handed - left : 0
        if reported == 0 {
            stuckSince = nil
        } else if takenNow > taken || stuckSince == nil {
            stuckSince = now
        }
        taken = max(taken, takenNow)
    }
}
