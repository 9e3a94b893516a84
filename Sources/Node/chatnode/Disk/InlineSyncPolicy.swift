public import Base

/// Whether the disk is fast enough for the node's thread to write and sync the log itself.
/// Such a write is called inline. A batch is what one write and sync of the log covers.
///
/// One slow batch gives the log a thread of its own, until enough batches in a row were fast. The
/// log also gets its thread if most batches take longer than `usualBatchMaximum`, as on network
/// disks. The times of the log's thread cannot show when that changes, because they include passing
/// the batch there and back. So the node's thread still writes one batch now and then, and only
/// these batches count.
public struct InlineSyncPolicy: Sendable {
    /// When each batch that the log's thread still has was handed to it, oldest first.
    private var startTimes: [Instant] = []
    /// How many more fast batches are needed before the node's thread writes the log again.
    private var fastBatchesNeeded = 0
    /// A bit for each of the last 16 inline batches: whether it took longer than
    /// `usualBatchMaximum`.
    private var longBatches: UInt16 = 0
    private var batchesSinceInline = 0
    /// How long each batch took, inline or not.
    private(set) var times = Histogram()

    /// A batch that takes longer is slow. Most take 0.1 ms.
    public static let fastBatchMaximum: Duration = .milliseconds(4)
    public static let fastBatchesRequired = 64
    /// With a longer median, waiting for the disk costs more than passing batches to a thread.
    public static let usualBatchMaximum: Duration = .microseconds(600)
    /// While the median is above `usualBatchMaximum`, this many batches go to the log's thread
    /// between two inline ones.
    public static let batchesBetweenProbes = 32

    public init() {}

    /// False while the log's thread has batches: batches become durable in their order.
    public var allowsInlineSync: Bool {
        let isMedianLong = longBatches.nonzeroBitCount * 2 > longBatches.bitWidth
        return fastBatchesNeeded == 0 && startTimes.isEmpty
            && (!isMedianLong || batchesSinceInline >= Self.batchesBetweenProbes)
    }

    /// The log's thread got a batch.
    public mutating func workerStarted(at now: Instant) { startTimes.append(now) }

    /// The log's thread completed its oldest batch.
    public mutating func workerCompleted(at now: Instant) {
        guard !startTimes.isEmpty else { return }
        batchesSinceInline += 1
        record(now - startTimes.removeFirst())
    }

    /// The node's thread wrote and synced a batch.
    public mutating func completed(in time: Duration) {
        longBatches = longBatches << 1 | (time > Self.usualBatchMaximum ? 1 : 0)
        batchesSinceInline = 0
        record(time)
    }

    private mutating func record(_ time: Duration) {
        times.record(microseconds: UInt64(clamping: time.nanoseconds / 1_000))
        fastBatchesNeeded =
            time > Self.fastBatchMaximum
            ? Self.fastBatchesRequired : max(0, fastBatchesNeeded - 1)
    }
}
