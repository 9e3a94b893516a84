public import Base

/// What the store has done since the node's start.
public struct HistoryCounts: Hashable, Sendable {
    /// Of pages of directories.
    public var cacheHits: UInt64 = 0
    public var cacheMisses: UInt64 = 0
    public var sealedBytes: UInt64 = 0
    public var mergedBytes: UInt64 = 0
    public var fetchedBytes: UInt64 = 0
    public var scrubsCompleted: UInt64 = 0
    /// Of files.
    public var damagedCount: UInt64 = 0
    public var repairedCount: UInt64 = 0
    /// Blocks that other replicas have lent.
    public var peerReads: UInt64 = 0
}

extension HistoryStore {
    /// The runs that readers use.
    public func runs(of group: ReplicaGroupID) -> [Run] { groups[group]?.runs.readable ?? [] }

    /// The seals that need a run and have no intact one, ascending.
    public func missingSeals(of group: ReplicaGroupID) -> [ClosedRange<UInt64>] {
        groups[group]?.runs.holes ?? []
    }

    /// The bytes of the merges that are due.
    public func mergeDebtBytes(of group: ReplicaGroupID) -> Int {
        groups[group]?.merges(under: settings).joined().reduce(0) { $0 + $1.bytes } ?? 0
    }

    /// The number of runs that may still have texts of the last purge.
    public func unpurgedRunsCount(of group: ReplicaGroupID) -> Int {
        groups[group]?.unpurged.count ?? 0
    }

    /// The number of parts that the replica needs and does not have intact.
    public func missingPartsCount(of group: ReplicaGroupID) -> Int {
        groups[group]?.parts.missing.count ?? 0
    }

    /// Nil between two scrubs.
    public var scrubProgress: (doneBytes: Int, totalBytes: Int)? {
        scrub.map { ($0.doneBytes + ($0.scanner?.offset ?? 0), $0.totalBytes) }
    }

    /// Whether no job is under way.
    public var isIdle: Bool { jobs.isEmpty }
}
