import Base
import HistoryStorage

/// Chooses runs that follow each other from a group's first seal to that of its captured state.
///
/// Each replica merges at its own time, and the folder has the runs of an earlier day. So several
/// sets of files may hold the same seals.
struct RunChoice {
    /// Who has a run intact, the best first. The cluster comes before the folder, whose runs may
    /// have texts that were purged since.
    enum Holder: Int {
        /// The node that has captured the state.
        case source
        case otherNode
        /// At most the folder.
        case folder
    }

    enum Piece {
        case run(Run)
        /// No run that is left has these seals.
        case gap(ClosedRange<UInt64>)
    }

    private struct Path {
        var missingFlushes: UInt64 = 0
        var cost: UInt64 = 0
        var last: (piece: Piece, after: UInt64)?
    }

    private var history: KnownHistory
    private var flush: HistoryFlush { history.flush }
    private var earlier: [Run]
    private var named: [Run: Holder] = [:]
    /// The runs that could not be had, and why.
    private var failures: [Run: String] = [:]

    /// - Parameter earlier: the runs of the backup that the cluster continues.
    init(of history: KnownHistory, earlier: [Run]) {
        self.history = history
        self.earlier = earlier.filter { history.scope.includes($0.name) }
        distrustEarlier(ifAgainst: flush)
    }

    /// A node has named this run.
    mutating func add(_ run: Run, at holder: Holder) {
        // Another node may still have a replica from before a recovery.
        if holder == .source, named[run] != .source {
            distrustEarlier(ifAgainst: run.name.last)
            history.runs.append(run.name)
        }
        if holder.rawValue <= (named[run] ?? .folder).rawValue { named[run] = holder }
    }

    /// Two stamps for one seal show that the histories have branched.
    private mutating func distrustEarlier(ifAgainst known: HistoryFlush) {
        let differs = earlier.contains {
            $0.name.last.number == known.number && $0.name.last != known
        }
        if differs { earlier = [] }
    }

    mutating func giveUp(_ run: Run, because reason: String) { failures[run] = reason }

    func holder(of run: Run) -> Holder { named[run] ?? .folder }

    /// The runs with these seals that were given up, and why.
    func failures(in gap: ClosedRange<UInt64>) -> [(run: Run, reason: String)] {
        failures.filter { $0.key.name.flushes.overlaps(gap) }.map {
            (run: $0.key, reason: $0.value)
        }
    }

    /// A run that was purged after the capture has a generation that the state does not know.
    private func fits(_ name: RunName) -> Bool {
        history.verdict(on: name) == .belongs && name.generation <= flush.number
    }

    /// Ascending. Leaves as few seals in gaps as it can, and then prefers the better holders.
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
