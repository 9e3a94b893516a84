public import Base

/// What the store has done since the node's start.
public struct HistoryCounts: Hashable, Sendable {
    /// Hits in the cache of directory pages, which say where a history file has each chat's
    /// entries.
    public var cacheHits: UInt64 = 0
    public var cacheMisses: UInt64 = 0
    public var flushedBytes: UInt64 = 0
    public var mergedBytes: UInt64 = 0
    public var fetchedBytes: UInt64 = 0
    /// Bytes that a leader has read to check its own files, so that other nodes can remove their
    /// copies.
    public var verifiedBytes: UInt64 = 0
    public var scrubsCompleted: UInt64 = 0
    /// Files that were found damaged.
    public var damagedCount: UInt64 = 0
    public var repairedCount: UInt64 = 0
    /// Blocks and attachment parts that reads got from other replicas, because this node could not
    /// read them.
    public var peerReads: UInt64 = 0
}

/// What one replica lacks of its group's history files (runs) and attachment parts. The replica
/// fetches all of that.
public struct HistoryShortfall: Hashable, Sendable {
    public let group: ReplicaGroupID
    /// The flushes that need a history file and have no intact one, ascending.
    public let flushes: [ClosedRange<UInt64>]
    /// The history files with some of those flushes that were found damaged or gone.
    public let damagedRuns: [RunName]
    /// Parts that are missing or damaged.
    public let partsCount: Int
    /// Whether the replica has received a snapshot, and must fetch these files to install it.
    public let isCatchingUp: Bool
    /// Those of `flushes` that no replica has supplied, although all were asked.
    public let unsuppliedFlushes: [ClosedRange<UInt64>]
    /// The parts that no replica has supplied, although all were asked.
    public let unsuppliedParts: [AttachmentPart]

    /// Whether some history is neither on this node nor on one that answers.
    public var isUnsupplied: Bool { !unsuppliedFlushes.isEmpty || !unsuppliedParts.isEmpty }
}

extension HistoryStore {
    /// The shortfall of each replica on this node that lacks some of its history.
    public var shortfalls: [HistoryShortfall] { groups.keys.compactMap(shortfall(of:)) }

    /// Nil if the replica has a whole copy of its history, as far as it knows.
    public func shortfall(of group: ReplicaGroupID) -> HistoryShortfall? {
        guard let state = groups[group] else { return nil }
        let (holes, parts) = (state.runs.holes, state.parts)
        // The present state needs the `missing` parts, and a received snapshot the `lacking` ones.
        let partsCount =
            parts.lacking.count + parts.missing.all.count { !parts.lacking.contains($0) }
        guard !holes.isEmpty || partsCount > 0 || state.runs.awaited != nil else { return nil }
        // A hole is a range of flushes without a file. `unsupplied` has only the first flush of
        // each failed request, so extend it to where the next request begins or the hole ends.
        let starts = state.runs.flushesToAskFor
        let unsupplied = state.unsupplied.sorted().compactMap { flush in
            holes.first { $0.contains(flush) }.map { hole in
                flush...min(hole.upperBound, (starts.first { $0 > flush } ?? .max) - 1)
            }
        }
        return HistoryShortfall(
            group: group, flushes: holes, damagedRuns: state.runs.damaged.map(\.name),
            partsCount: partsCount, isCatchingUp: state.runs.awaited != nil,
            unsuppliedFlushes: unsupplied, unsuppliedParts: parts.unsupplied.all)
    }

    /// The history files that readers use.
    public func runs(of group: ReplicaGroupID) -> [Run] { groups[group]?.runs.readable ?? [] }

    /// The flushes that need a history file and have no intact one, ascending.
    public func missingFlushes(of group: ReplicaGroupID) -> [ClosedRange<UInt64>] {
        groups[group]?.runs.holes ?? []
    }

    /// The bytes of the merges that are due.
    public func mergeDebtBytes(of group: ReplicaGroupID) -> Int {
        groups[group]?.merges(in: scope(of: group), under: settings).joined().reduce(0) {
            $0 + $1.bytes
        } ?? 0
    }

    /// The number of history files that may still have texts which the last purge must remove.
    public func unpurgedRunsCount(of group: ReplicaGroupID) -> Int {
        unpurged(of: group).count
    }

    /// The number of history files that the replica has inherited in a split, and that still have
    /// chats of other groups.
    public func sharedRunsCount(of group: ReplicaGroupID) -> Int {
        let scope = scope(of: group)
        return runs(of: group).count { scope.shares($0.name) }
    }

    /// Which history files the replica reads.
    public func scope(of group: ReplicaGroupID) -> RunScope {
        RunScope(of: group, descent: groups[group]?.descent)
    }

    /// The number of parts that the replica needs and does not have intact, including those that
    /// are being copied back from the S3 bucket (`returning`).
    public func missingPartsCount(of group: ReplicaGroupID) -> Int {
        guard let parts = groups[group]?.parts else { return 0 }
        return parts.returning.count + parts.missing.all.count { !parts.returning.contains($0) }
    }

    /// Nil between two scrubs.
    public var scrubProgress: (doneBytes: Int, totalBytes: Int)? {
        scrub.map { ($0.doneBytes + ($0.scanner?.offset ?? 0), $0.totalBytes) }
    }

    /// Whether no job is under way.
    public var isIdle: Bool { jobs.isEmpty }
}
