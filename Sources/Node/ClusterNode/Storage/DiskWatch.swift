import Base
import LogStorage

/// Detects a hanging disk. It knows which jobs wait for the disk, and since when they have made no
/// progress.
///
/// - Only the oldest job of each kind (`DiskWork`) is timed. It waits for no other job, so a thread
///   is at work on it. A long queue is therefore no stall. But a read that hangs is one, even while
///   other threads complete later reads.
/// - Large jobs report progress, so their size does not matter.
/// - The watch counts its checks, one a second, instead of comparing times. A process that was
///   paused has missed only one check, and does not blame its disk.
package struct DiskWatch: Sendable {
    /// One job: a piece of work for the disk.
    private enum Piece: Hashable, Sendable {
        /// Storage directives, which end with this token.
        case steps(StorageToken)
        case work(WorkID)
        /// The measurement of the disk's free space.
        case measurement
    }

    private struct Queue: Sendable {
        /// The oldest first.
        var pieces: [Piece] = []
        /// The number of checks since the oldest job last made progress.
        var checksCount = 0
        /// The time of the first of those checks.
        var since = Instant(nanoseconds: 0)
        var isStalled = false
    }

    /// One queue for each `DiskWork`.
    private var queues = [Queue](repeating: Queue(), count: DiskWork.allCases.count)
    package private(set) var nextCheck = Instant(nanoseconds: 0)
    /// Nil until a read has been slow.
    @OnHeap package private(set) var slowReads: SlowReads?

    package init() {}

    package var stalls: [DiskStall] {
        DiskWork.allCases.filter(isStalled).map {
            DiskStall(work: $0, since: queues[$0.rawValue].since)
        }
    }

    package var hasStall: Bool { queues.contains { $0.isStalled } }

    package func isStalled(_ kind: DiskWork) -> Bool { queues[kind.rawValue].isStalled }

    /// Whether reads hang, or have been slow for more than a second.
    package var areReadsUnhealthy: Bool {
        isStalled(.reading) || slowReads?.verdict.mayBeSlow == true
    }

    /// Whether a test read should find out if a disk that has been slow still is. That is needed
    /// only while no other read is under way.
    package var wantsReadProbe: Bool {
        slowReads?.verdict.isClear == false && queues[DiskWork.reading.rawValue].pieces.isEmpty
    }

    // MARK: Work

    /// Watches the storage directives, as one job for each completion token among them. Directives
    /// without a token are not watched, because only later directives wait for them.
    package mutating func began(_ steps: [StorageDirective], on lane: StorageLane) {
        for case .complete(let token) in steps {
            queues[DiskWork(lane).rawValue].pieces.append(.steps(token))
        }
    }

    package mutating func began(_ work: WorkID, as kind: DiskWork) {
        queues[kind.rawValue].pieces.append(.work(work))
    }

    package mutating func progressed(_ progress: DiskProgress) {
        switch progress {
        case .lane(let lane): queues[DiskWork(lane).rawValue].checksCount = 0
        case .work(let work):
            for kind in queues.indices where queues[kind].pieces.first == .work(work) {
                queues[kind].checksCount = 0
            }
        case .slowRead(let time):
            if slowReads == nil { slowReads = SlowReads() }
            slowReads?.slowReadEnded(after: time)
        case .measurementBegan:
            measured()
            queues[DiskWork.measuring.rawValue].pieces.append(.measurement)
        }
    }

    package mutating func ended(_ token: StorageToken) { remove(.steps(token)) }

    /// Work that does not use the disk is ignored.
    package mutating func ended(_ work: WorkID) { remove(.work(work)) }

    package mutating func measured() { remove(.measurement) }

    private mutating func remove(_ piece: Piece) {
        for kind in queues.indices {
            guard let place = queues[kind].pieces.firstIndex(of: piece) else { continue }
            queues[kind].pieces.remove(at: place)
            if place == 0 { queues[kind].checksCount = 0 }
            return
        }
    }

    // MARK: Time

    /// Returns the stalls that have begun or ended; nil if no check is due.
    package mutating func check(at now: Instant) -> [DiskObservation]? {
        guard nextCheck <= now else { return nil }
        nextCheck = now + .seconds(1)
        slowReads?.check(at: now)
        return DiskWork.allCases.compactMap { Self.check(&queues[$0.rawValue], of: $0, at: now) }
    }

    private static func check(
        _ queue: inout Queue, of kind: DiskWork, at now: Instant
    ) -> DiskObservation? {
        let silence = now - queue.since
        if queue.checksCount == 0 { queue.since = now }
        if !queue.pieces.isEmpty { queue.checksCount += 1 }
        let isStalled = queue.checksCount > kind.timeoutSeconds
        guard isStalled != queue.isStalled else { return nil }
        queue.isStalled = isStalled
        return isStalled ? .stalled(kind, silence) : .resumed(kind, silence)
    }
}
