import Base
import HistoryStorage

/// Chooses history files (runs) for a backup. They should cover a replica group's flushes without
/// gaps, from the first flush to the last one of the state that the backup has captured.
///
/// Each replica merges files at its own time, and the backup's folder has the files of an earlier
/// day. So several sets of files may hold the same flushes. For example, n1 may have one file for
/// the flushes 1 to 4, while n2 still has four files.
struct RunChoice {
    /// Who has an intact copy of a file, the best source first. The nodes come before the folder,
    /// whose files may have texts that were purged since.
    enum Holder: Int {
        /// The node that has captured the state.
        case source
        case otherNode
        /// No node has an intact copy, but the backup's folder may.
        case folder
    }

    /// One element of the choice: a file, or a gap.
    enum Piece {
        case run(Run)
        /// No available file has these flushes.
        case gap(ClosedRange<UInt64>)
    }

    /// The best choice for the flushes from 1 up to some flush.
    private struct Path {
        var missingFlushes: UInt64 = 0
        /// The sum, over the covered flushes, of the raw value of their file's `Holder`. Lower is
        /// better.
        var cost: UInt64 = 0
        /// The choice's last piece, and the number of the flush before that piece.
        var last: (piece: Piece, after: UInt64)?
    }

    private var history: KnownHistory
    /// The last flush of the captured state.
    private var flush: HistoryFlush { history.flush }
    private var earlier: [Run]
    /// The files that nodes have reported, each with its best holder.
    private var named: [Run: Holder] = [:]
    /// The files that could not be obtained, and why.
    private var failures: [Run: String] = [:]

    /// - Parameter earlier: the history files of the previous backup, which this one may reuse.
    init(of history: KnownHistory, earlier: [Run]) {
        self.history = history
        self.earlier = earlier.filter { history.scope.includes($0.name) }
        distrustEarlier(ifAgainst: flush)
    }

    /// Records that a node has reported this file. If its copy is damaged, `holder` is `folder`.
    mutating func add(_ run: Run, at holder: Holder) {
        // Only the source's files show which flushes belong to the history. Another node may still
        // have a replica from before a recovery.
        if holder == .source, named[run] != .source {
            distrustEarlier(ifAgainst: run.name.last)
            history.runs.append(run.name)
        }
        if holder.rawValue <= (named[run] ?? .folder).rawValue { named[run] = holder }
    }

    /// Drops the earlier backup's files if one of them has another stamp for the same flush. A
    /// stamp is the random id of a flush, so the two histories have then diverged.
    private mutating func distrustEarlier(ifAgainst known: HistoryFlush) {
        let differs = earlier.contains {
            $0.name.last.number == known.number && $0.name.last != known
        }
        if differs { earlier = [] }
    }

    mutating func giveUp(_ run: Run, because reason: String) { failures[run] = reason }

    func holder(of run: Run) -> Holder { named[run] ?? .folder }

    /// The files with these flushes that were given up, and why.
    func failures(in gap: ClosedRange<UInt64>) -> [(run: Run, reason: String)] {
        failures.filter { $0.key.name.flushes.overlaps(gap) }.map {
            (run: $0.key, reason: $0.value)
        }
    }

    /// Whether the file belongs to the history of the captured state. A file from a purge that was
    /// ordered after the capture does not. A file's `generation` is the number of the flush at
    /// which its last purge was ordered.
    private func fits(_ name: RunName) -> Bool {
        history.verdict(on: name) == .belongs && name.generation <= flush.number
    }

    /// The best choice of files, in the order of their flushes. It leaves as few flushes in gaps as
    /// it can, and then prefers the better holders.
    ///
    /// This is a search for the shortest path: its points are the flushes at which a file begins or
    /// ends, and each step is a file or a gap.
    var pieces: [Piece] {
        let runs = Set(Array(named.keys) + earlier).filter { fits($0.name) }
            .sorted { $0.name.description > $1.name.description }
        let ending = Dictionary(
            grouping: runs.filter { failures[$0] == nil }, by: \.name.last.number)
        let borders = Set(runs.flatMap { [$0.name.first - 1, $0.name.last.number] })
            .union([0, flush.number]).sorted()
        var best: [UInt64: Path] = [:]
        for (start, end) in zip(borders, borders.dropFirst()) {
            var chosen = best[start] ?? Path()
            chosen.missingFlushes += end - start
            chosen.last = (.gap(start + 1...end), start)
            for run in ending[end] ?? [] {
                var path = best[run.name.first - 1] ?? Path()
                path.cost += (end - run.name.first + 1) * UInt64(holder(of: run).rawValue)
                path.last = (.run(run), run.name.first - 1)
                if (path.missingFlushes, path.cost) < (chosen.missingFlushes, chosen.cost) {
                    chosen = path
                }
            }
            best[end] = chosen
        }
        var (pieces, reached) = ([Piece](), flush.number)
        while let last = best[reached]?.last {
            pieces.append(last.piece)
            reached = last.after
        }
        return pieces.reversed()
    }
}
