import AdminWire
import Base

/// Decides whether this node's disk is persistently slow in reading history files and attachments.
///
/// It is told only of the slow reads. Most others come from the page cache, so a mean of all reads
/// would hide a slow disk. A node with a slow disk hands its leaderships to other nodes, and then
/// gets no reads from users. So `DiskWatch` asks for probe reads until the disk counts as fast
/// again.
///
/// A probe may hit the page cache, and a disk may be slow only under a leader's load; the verdict's
/// growing waits bound the moves then. Nodes do not compare their reads as they do their syncs: a
/// follower hardly reads, so it would have nothing to report.
package struct SlowReads: Sendable {
    /// One slow read makes at most this many seconds count as slow. A pause of the process looks
    /// like one long read, so one read alone must not be enough to make the disk count as slow.
    private static let countedSecondsMaximum: Int = 3

    package private(set) var verdict: SlowVerdict = SlowVerdict()
    /// How many of the next calls of `check` record a slow second. A long read counts for several,
    /// because the next read may take as long, and is reported only when it ends.
    private var slowChecksCount: Int = 0
    /// The duration of the last slow read.
    private var lastTime: Duration = .zero
    /// When the current slow period began.
    private var since: Instant = Instant(nanoseconds: 0)

    mutating func slowReadEnded(after time: Duration) {
        let seconds: Int = min(Int(time.components.seconds) + 1, Self.countedSecondsMaximum)
        slowChecksCount = max(slowChecksCount, seconds)
        lastTime = time
    }

    /// Records whether the past second was slow. Call it once a second.
    mutating func check(at now: Instant) {
        if verdict.isClear { since = now }
        verdict.record(wasSlow: slowChecksCount > 0, at: now)
        slowChecksCount = max(slowChecksCount - 1, 0)
    }

    /// The symptom to report to operators; nil unless reads count as slow. Slow reads never make
    /// the symptom critical, since no election waits for them.
    package func symptom(on node: NodeID, at now: Instant) -> Symptom? {
        guard verdict.isSlow else { return nil }
        let milliseconds: UInt32 = UInt32(clamping: lastTime.nanoseconds / 1_000_000)
        var symptom: Symptom = Symptom(
            .diskSlow, node: node, detail: "reads take \(milliseconds) ms")
        symptom.milliseconds = milliseconds
        symptom.seconds = UInt32(clamping: (now - since).components.seconds)
        return symptom
    }
}

extension DiskProgress {
    /// A file is read in pieces of at most this size, and each piece is timed.
    private static let pieceBytes: Int = 1 << 20
    /// The extra time that a full piece may take, so that size alone makes no read slow.
    private static let pieceAllowance: Duration = .milliseconds(500)

    /// What a reader reports after one piece of a read of `bytes` bytes; nil if the piece was
    /// quick.
    public static func ofRead(bytes: Int, pieceTime: Duration) -> DiskProgress? {
        guard pieceTime > DelayTable.margin else { return nil }
        let allowance: Duration = pieceAllowance * min(bytes, pieceBytes) / pieceBytes
        return pieceTime > DelayTable.margin + allowance ? .slowRead(pieceTime) : nil
    }
}
