import Base
import FaultTesting
import HistoryStorage
import LogStorage
import Settings

/// A node catches up while its source goes on writing, and must fetch little more than it missed.
///
/// While the node is fetching a history file, the source merges all its files into one, and a newer
/// snapshot comes. Every second attempt goes to a replica that lists files and never sends them.
struct CatchUpRun {
    private static let group = HistoryHost.group
    private static let firstSnapshot: UInt64 = 12
    private static let stepsMaximum = 5_000

    private var host: HistoryHost
    private var source: HistoryHost
    private let silentParity: Int
    /// The history files for which the silent replica was asked.
    private var silentRuns: [RunName] = []

    init(random: inout SeededRandom) {
        var settings = HistorySettings()
        (settings.runsMerged, settings.blockBytes, settings.pageBlocks) = (2, 4 << 10, 4)
        var model = FlushedModel()
        model.grow(to: 16, chunkBytes: 600...900, random: &random)
        host = HistoryHost(model, settings, on: VirtualDisk())
        source = host
        host.write(through: UInt64(random.within(1...3)))
        source.write(through: Self.firstSnapshot)
        silentParity = random.below(2)
    }

    mutating func run() -> [Violation] {
        let ownBytes = Self.runBytes(of: host)
        expectSnapshot()
        for _ in 0..<Self.stepsMaximum where host.kept < host.model.count { step() }
        host.settle()
        // The source keeps the files that it was sending until it next measures its disk.
        source.passTime()
        source.settle()
        let (files, expected) = (host.disk.contents, source.disk.contents)
        guard host.kept == host.model.count, files == expected else {
            return [
                Violation("WorkCompletes", "caught up with \(files.keys), not \(expected.keys)")
            ]
        }
        var violations = host.violations
        let (missed, fetched) = (
            Self.runBytes(of: source) - ownBytes, host.store.counts.fetchedBytes
        )
        if fetched > missed + missed / 5 {
            violations.append(
                Violation("FetchesWhatWasMissed", "fetched \(fetched) bytes for \(missed)"))
        }
        if silentRuns.count > 1 {
            violations.append(
                Violation("SilentSourceIsLeft", "a silent replica was asked for \(silentRuns)"))
        }
        return violations
    }

    private static func runBytes(of host: HistoryHost) -> Int {
        host.store.runs(of: group).reduce(0) { $0 + $1.bytes }
    }

    private mutating func step() {
        if !host.lane.isEmpty {
            host.performDirective()
        } else if !host.works.isEmpty {
            host.performWork()
        } else if !host.outbox.isEmpty {
            ask(host.outbox.removeFirst())
        } else if host.kept == Self.firstSnapshot, source.kept == Self.firstSnapshot {
            moveOn()
        } else {
            host.passTime()
        }
        host.takeDirectives()
    }

    private mutating func ask(_ question: HistoryMessage) {
        if case .wantPiece(let name, let offset, let count) = question.content {
            guard host.lastAttempt % 2 != silentParity else {
                if !silentRuns.contains(name) { silentRuns.append(name) }
                return
            }
            if source.kept == name.last.number, name.last.number == Self.firstSnapshot, offset > 0,
                offset + count >= source.disk.byteCount(of: name.file) * 7 / 8
            {
                moveOn()
            }
        }
        host.ask(question, of: &source)
    }

    private mutating func moveOn() {
        source.write(through: source.model.count)
        expectSnapshot()
    }

    private mutating func expectSnapshot() {
        host.isAwaiting = true
        host.store.expect(host.model.flush(source.kept), of: Self.group, at: host.now)
        host.takeDirectives()
    }
}
