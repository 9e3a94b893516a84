import Base
import ChatTypes
import ClusterRequests
import MembershipWire

/// The entries that this node wants in the audit log, and that the membership group, which stores
/// that log, has not committed yet.
///
/// One batch is on its way at a time, and is retried unchanged until it is committed.
public struct AuditQueue: Sendable {
    private static let waitingMaximum = 8_192
    private static let retryDelay: Duration = .seconds(1)

    private var batch: AuditBatch
    private var waiting: [AuditEntry] = []
    /// The number of entries that were dropped for lack of room, and the time of the last one.
    @OnHeap private var lost: (count: Int, time: WallTime)?
    private var isProposing = false
    private var retryAt = Instant(nanoseconds: .min)

    public init(node: NodeID, incarnation: Incarnation) {
        batch = AuditBatch(node: node, incarnation: incarnation, serial: 0, entries: [])
    }

    public var hasWork: Bool { !isProposing && !(waiting.isEmpty && batch.entries.isEmpty) }

    public mutating func add(_ entry: AuditEntry) {
        // Operators' entries have a higher limit, so that a flood of other entries cannot crowd
        // them out.
        let maximum = entry.actor == .operator ? 2 * Self.waitingMaximum : Self.waitingMaximum
        guard waiting.count < maximum else {
            lost = ((lost?.count ?? 0) + 1, entry.time)
            return
        }
        waiting.append(entry)
    }

    public mutating func add(_ change: AuditedChange, at time: WallTime) {
        add(
            AuditEntry(
                .operator, action: change.subject.what, result: change.result.description, at: time)
        )
    }

    /// The batch to propose now. Pass the response to `finished`.
    public mutating func takeBatch(at now: Instant) -> AuditBatch? {
        guard hasWork, retryAt <= now else { return nil }
        if batch.entries.isEmpty {
            batch.serial += 1
            batch.entries = Array(waiting.prefix(AuditBatch.entriesMaximum))
            waiting.removeFirst(batch.entries.count)
            recordLoss()
        }
        isProposing = true
        return batch
    }

    public mutating func finished(_ response: ClusterResponse, at now: Instant) {
        isProposing = false
        if response == .membership(.recorded) {
            batch.entries = []
        } else {
            retryAt = now + Self.retryDelay
        }
    }

    /// Adds an entry that says how many entries were dropped.
    private mutating func recordLoss() {
        guard let (count, time) = lost else { return }
        lost = nil
        let result = "failed: too many waited on \(batch.node)"
        waiting.append(
            AuditEntry(.operator, action: "record \(count) entries", result: result, at: time))
    }
}
