import Base

/// Reads that wait until a quorum has confirmed that this node still led after they arrived (thesis
/// §6.4).
///
/// The leader asks for that by a round of heartbeats. A round counts only for reads that arrived
/// before it began. A few rounds may be in flight at a time. Reads that arrive meanwhile share the
/// next one.
struct ReadQueue: Sendable {
    /// The reads that wait for the same round.
    struct Batch: Sendable {
        let round: UInt64
        /// The commit index when the round began, which covers everything that the reads must see.
        let index: LogIndex
        let reads: [RequestID]
    }

    /// While this many rounds with reads are unconfirmed, new reads begin no round of their own.
    static let roundsMaximum = 4

    /// In the order of their rounds.
    private var batches: [Batch] = []
    /// Reads that arrived after the newest round began.
    private(set) var waiting: [RequestID] = []
    /// All reads in `batches` and in `waiting`.
    private(set) var count = 0

    var mayBeginRound: Bool { !waiting.isEmpty && batches.count < Self.roundsMaximum }

    mutating func add(_ read: RequestID) {
        waiting.append(read)
        count += 1
    }

    mutating func roundDidBegin(_ round: UInt64, commit: LogIndex) {
        guard !waiting.isEmpty else { return }
        batches.append(Batch(round: round, index: commit, reads: waiting))
        waiting = []
    }

    /// Removes and returns the batches whose rounds are at or below `round`.
    mutating func takeConfirmed(through round: UInt64) -> [Batch] {
        guard let first = batches.first, first.round <= round else { return [] }
        var end = 0
        while end < batches.count, batches[end].round <= round { end += 1 }
        let confirmed = Array(batches[..<end])
        batches.removeFirst(end)
        count -= confirmed.reduce(0) { $0 + $1.reads.count }
        return confirmed
    }

    /// Removes and returns all reads in order of arrival.
    mutating func takeAll() -> [RequestID] {
        let all = batches.flatMap(\.reads) + waiting
        self = ReadQueue()
        return all
    }
}
