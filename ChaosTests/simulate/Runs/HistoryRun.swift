import Base
import FaultTesting
import HistoryStorage
import LogStorage
import Settings

/// One scenario for the history files (sorted runs) of one node, with a crash at every point of it.
///
/// The node flushes, saves snapshots, merges and reads. Before each directive of its disk, copies
/// of the world are killed or lose power, start again, and must reach the same end. A `CatchUpRun`
/// follows.
///
/// - Each read gives the entries of the model (`PagesAreRight`).
/// - A replica that catches up fetches at most 1.2 times what it missed (`FetchesWhatWasMissed`),
///   and asks a silent source for at most one file (`SilentSourceIsLeft`).
public struct HistoryRun: Sendable {
    /// One further event of the scenario, which comes after `incidentAt` flushes.
    enum Incident: CaseIterable, Sendable {
        case nothing
        /// The node receives a snapshot of the whole history.
        case snapshot
        case flippedBit
        case lostFile
        case fullDisk
    }

    private static let stepsMaximum = 20_000

    private var host: HistoryHost
    /// An intact replica that has merged after each flush.
    private var peer: HistoryHost
    /// The bytes of each history file that was seen anywhere.
    private var known = SortedMap<FileName, Bytes>()
    private var incident: Incident
    private let incidentAt: UInt64
    /// Whether the node has lost something through no fault of its own.
    private var isHarmed = false
    private var isScrubbed = false
    private var random: SeededRandom
    private var transcript: Transcript
    private var stepsCount = 0
    /// Whether the store's `checkInvariants` runs at each point of a crash.
    var checksInvariants = true

    public init(seed: UInt64, detail: Transcript.Detail = .hashOnly) {
        random = Chance(seed: seed).stream(.disk)
        transcript = Transcript(detail: detail)
        var settings = HistorySettings()
        settings.runsMerged = random.choice(of: [2, 2, 3])
        settings.blockBytes = random.choice(of: [64, 300])
        settings.pageBlocks = random.choice(of: [1, 3])
        settings.stepBytes = random.choice(of: [300, 2_000])
        var model = FlushedModel()
        model.grow(to: random.within(4...10), random: &random)
        incident = Incident.allCases[Int(seed % UInt64(Incident.allCases.count))]
        incidentAt = UInt64(random.within(1...model.flushes.count - 1))
        // The disk may hold files of an earlier replica, whose history has branched off.
        var branch = model.prefix(random.below(3))
        branch.grow(to: random.chance(0.5) ? 0 : random.within(2...6), random: &random)
        let disk = Self.replica(of: branch, settings, known: &known).disk
        peer = Self.replica(of: model, settings, known: &known)
        host = HistoryHost(model, settings, on: disk)
    }

    private static func replica(
        of model: FlushedModel, _ settings: HistorySettings, known: inout SortedMap<FileName, Bytes>
    ) -> HistoryHost {
        var host = HistoryHost(model, settings, on: VirtualDisk())
        for count in 0..<model.count {
            host.applyFlush()
            host.settle()
            for (name, bytes) in host.disk.contents { known[name] = bytes }
            host.keep(count + 1)
            host.settle()
        }
        for (name, bytes) in host.disk.contents { known[name] = bytes }
        return host
    }

    /// Runs to the end, or to the first violation. Its faults are the crashes.
    public mutating func run() -> LogRunResult {
        var crashesCount = 0
        var violations: [Violation] = []
        var lastPoint: StorageDirective?
        while violations.isEmpty, step() {
            guard let point = host.lane.first, point != lastPoint else { continue }
            lastPoint = point
            if checksInvariants { host.store.checkInvariants() }
            for outcome in [nil] + PowerLossOutcome.allCases where violations.isEmpty {
                transcript.record(
                    time, "crash (\(outcome.map { "\($0)" } ?? "killed")) before \(point)")
                var copy = self
                violations = copy.crash(outcome)
                transcript.mix(UInt64(copy.stepsCount), UInt64(copy.host.disk.usedBytes))
                crashesCount += 1
            }
        }
        if violations.isEmpty { violations = check() }
        if violations.isEmpty {
            var catchUp = CatchUpRun(random: &random)
            violations = catchUp.run()
        }
        return LogRunResult(
            violations: violations, traceHash: transcript.hash, stepsCount: stepsCount,
            writesCount: Int(host.model.count), livesCount: crashesCount + 1,
            faultsCount: crashesCount, tail: transcript.tail)
    }

    private var time: WorldTime { WorldTime(nanoseconds: Int64(stepsCount)) }

    /// Crashes the node, starts it again, and runs to the end.
    ///
    /// - Parameter outcome: nil if the process is killed and the power stays.
    private mutating func crash(_ outcome: PowerLossOutcome?) -> [Violation] {
        var disk = host.disk
        if let outcome { disk.losePower(outcome, random: &random) }
        host = HistoryHost(host.model, host.settings, on: disk, kept: host.kept)
        if !isHarmed {
            if let hole = host.store.missingFlushes(of: HistoryHost.group).first {
                return [Violation("RunsCoverSnapshot", "no file has the flushes \(hole)")]
            }
            if let difference = difference() { return [difference] }
        }
        isScrubbed = false
        while step() {}
        return check()
    }

    // MARK: Steps

    /// Returns false at the end.
    private mutating func step() -> Bool {
        stepsCount += 1
        defer { host.takeDirectives() }
        guard host.violations.isEmpty, stepsCount < Self.stepsMaximum else { return false }
        switch random.below(12) {
        case 0...4 where !host.lane.isEmpty: host.performDirective()
        case 5...6 where !host.works.isEmpty: host.performWork(random.below(host.works.count))
        case 7 where !host.outbox.isEmpty: host.ask(host.outbox.removeFirst(), of: &peer)
        case 8 where host.applied < host.model.count && host.readings.count < 2:
            host.read(random.choice(of: FlushedModel.chats))
        case 9: advanceReplica()
        case 10 where !host.isBusy:
            if host.kept == host.model.count, host.store.isIdle {
                guard !isScrubbed else { return false }
                isScrubbed = true
                host.store.beginScrub(at: host.now)
            }
            host.passTime()
        default: break
        }
        return true
    }

    private mutating func advanceReplica() {
        guard !host.isAwaiting, !host.isKeeping else { return }
        if host.written > host.kept, host.written == host.model.count || random.chance(0.1) {
            return host.keep(host.written)
        }
        guard host.applied == host.written, host.applied < host.model.count else { return }
        guard host.written >= incidentAt, incident != .nothing else { return host.applyFlush() }
        let runs = host.store.runs(of: HistoryHost.group)
        switch incident {
        case .snapshot:
            host.isAwaiting = true
            // The incident stays pending, so the snapshot comes again after a crash.
            return host.store.expect(
                host.model.flush(host.model.count), of: HistoryHost.group, at: host.now)
        case .flippedBit: host.disk.flipBit(in: random.choice(of: runs).name.file, random: &random)
        case .lostFile: host.disk.perform(.remove(random.choice(of: runs).name.file))
        case .fullDisk: host.refusalsLeft = random.within(1...3)
        case .nothing: break
        }
        (isHarmed, incident) = (incident != .fullDisk, .nothing)
    }

    // MARK: Checks

    /// The violation if the node would read a history file that belongs to another history, or has
    /// other bytes than on the peer.
    private func difference() -> Violation? {
        let contents = host.disk.contents
        for name in host.store.runs(of: HistoryHost.group).map(\.name) {
            guard name.last.number <= host.model.count,
                name.last == host.model.flush(name.last.number)
            else { return Violation("RunsAreOwn", "\(name) is of another history") }
            if let bytes = known[name.file], contents[name.file] != bytes {
                return Violation("RunsAreEqual", "\(name) has other bytes than on the peer")
            }
        }
        return nil
    }

    /// In the end the node has the same files as its peer, and reads everything from them.
    private mutating func check() -> [Violation] {
        guard host.violations.isEmpty else { return host.violations }
        guard stepsCount < Self.stepsMaximum else {
            return [Violation("WorkCompletes", "no end with \(host.disk.contents.keys)")]
        }
        if let difference = difference() { return [difference] }
        // A file of a longer history that has branched off may stay. It goes only when the node has
        // written as many flushes.
        let own = host.disk.contents.keys.filter {
            RunName($0)?.last.number ?? 0 <= host.model.count
        }
        let expected = peer.disk.contents.keys
        guard own == expected else {
            return [Violation("RunsAreEqual", "the files are \(own) instead of \(expected)")]
        }
        for chat in FlushedModel.chats { host.read(chat) }
        host.settle()
        return host.readings.isEmpty
            ? host.violations : [Violation("PagesAreRight", "a reading needs the peer")]
    }
}
