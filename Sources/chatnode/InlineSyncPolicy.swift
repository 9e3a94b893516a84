public import Base

/// Whether the disk is fast enough for the node's thread to write and sync the log itself.
///
/// A stalled batch, or a few slow ones in a row, give the log a thread of its own until enough
/// batches were fast. One slow batch does not: on a busy machine it has waited for a processor, and
/// another thread would only make the machine busier.
public struct InlineSyncPolicy: Sendable {
    /// When each batch that the log's thread still has was handed to it, oldest first.
    private var startTimes: [Instant] = []
    /// Fast batches that are missing until this thread writes again.
    private var fastBatchesNeeded = 0
    private var slowBatchesInARow = 0
    /// How long all batches took.
    private(set) var times = Histogram()

    /// A batch that takes longer is slow. Most take 0.1 ms.
    public static let fastBatchMaximum: Duration = .milliseconds(4)
    public static let fastBatchesRequired = 64
    public static let slowBatchesTolerated = 3
    /// A batch that takes longer has stalled.
    public static let slowBatchMaximum: Duration = .milliseconds(20)

    public init() {}

    /// False while the log's thread has batches: batches become durable in their order.
    public var allowsInlineSync: Bool { fastBatchesNeeded == 0 && startTimes.isEmpty }

    /// The log's thread got a batch.
    public mutating func workerStarted(at now: Instant) { startTimes.append(now) }

    /// The log's thread completed its oldest batch.
    public mutating func workerCompleted(at now: Instant) {
        guard !startTimes.isEmpty else { return }
        completed(in: now - startTimes.removeFirst())
    }

    /// A batch was written and synced.
    public mutating func completed(in time: Duration) {
        times.record(microseconds: UInt64(clamping: time.nanoseconds / 1_000))
        slowBatchesInARow = time > Self.fastBatchMaximum ? slowBatchesInARow + 1 : 0
        if time > Self.slowBatchMaximum || slowBatchesInARow > Self.slowBatchesTolerated {
            fastBatchesNeeded = Self.fastBatchesRequired
        } else if slowBatchesInARow == 0 {
            fastBatchesNeeded = max(0, fastBatchesNeeded - 1)
        }
    }
}
