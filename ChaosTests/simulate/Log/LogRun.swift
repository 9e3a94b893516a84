import FaultTesting
import LogStorage
import Base
import Settings

/// One run: a write-ahead log on a virtual disk with crashes and disk faults, and checks of each
/// recovery, from one seed.
///
/// There is no time: each step appends, writes a batch, executes one directive of one storage lane,
/// maintains the log, or injects a fault.
///
/// - Recovery finds the state after some batch, no earlier than the last acknowledged one
///   (`AcknowledgedIsKept`), without a gap (`LogIsContiguous`).
/// - Crashes, torn writes and misplaced unsynced writes are not reported as damage
///   (`DamageIsReal`). A flipped bit, a zeroed or unreadable sector, and a lost or misdirected
///   write in acknowledged data must be reported (`DamageIsNoticed`).
/// - After damage, a group that is reported as intact is complete (`WholeIsWhole`). Every other
///   group returns as a new voter, with a log that it once had, and with a term no smaller than in
///   its intact records (`SavedIsAnotherVoter`, `SavedWasOnceSo`, `SavedTermIsKept`).
/// - The log opens after every crash (`LogOpens`), and names only existing files
///   (`DiskIsUsedRightly`).
public struct LogRun: Sendable {
    let random: SeededRandom
    var chance: SeededRandom
    var writer: RecordWriter
    let settings: LogStorageSettings
    let stepsCount: Int
    var disk = VirtualDisk()
    /// Nil until the first process has recovered.
    var log: WriteAheadLog?
    /// The remaining directives of each lane.
    var logLane: [StorageDirective] = []
    var bulkLane: [StorageDirective] = []
    /// Batches up to this one were reported as durable.
    var acknowledged = StorageToken(.log, number: 0)
    var model = LogModel()
    var histories = SortedMap<ReplicaGroupID, ReplicaHistory>()
    /// The places of the batches that the current process has written.
    var batches = BatchPlaces()
    var incarnation: UInt64 = 0
    var transcript: Transcript
    var step: Int64 = 0
    var violations: [Violation] = []
    private(set) var writesCount = 0
    var faultsCount = 0

    public init(seed: UInt64, detail: Transcript.Detail = .hashOnly) {
        let chance = Chance(seed: seed)
        random = chance.stream(.node)
        self.chance = chance.stream(.disk)
        writer = RecordWriter(random: chance.stream(.client))
        var draw = chance.stream(.settings)
        var settings = LogStorageSettings()
        settings.segmentBytes = draw.choice(of: [4 << 10, 8 << 10, 16 << 10])
        settings.batchBytesMaximum = draw.choice(of: [512, 2 << 10])
        settings.spareSegments = draw.below(3)
        self.settings = settings
        stepsCount = draw.within(200...1_000)
        transcript = Transcript(detail: detail)
    }

    var now: WorldTime { WorldTime(nanoseconds: step) }

    /// Runs to the end, or to the first violation.
    public mutating func run() -> LogRunResult {
        recover(after: .kill)
        while step < stepsCount, violations.isEmpty {
            step += 1
            act()
        }
        if violations.isEmpty { crash(.kill) }
        return LogRunResult(
            violations: violations, traceHash: transcript.hash, stepsCount: Int(step),
            writesCount: writesCount, livesCount: Int(incarnation), faultsCount: faultsCount,
            tail: transcript.tail)
    }

    private mutating func act() {
        transcript.mix(UInt64(step), UInt64(logLane.count) << 32 | UInt64(bulkLane.count))
        switch chance.below(48) {
        case 0...11: append()
        case 12...20: flush()
        case 21...34: performOne(\.logLane)
        case 35...38: performOne(\.bulkLane)
        case 39: _ = log?.maintain(into: &bulkLane)
        case 40: if log?.isFlushing == false, logLane.isEmpty { confirm() }
        case 41...43: while !logLane.isEmpty { performOne(\.logLane) }
        default: if chance.chance(0.15) { injectFault() }
        }
    }

    private mutating func append() {
        for record in writer.next(after: model.groups) {
            guard let token = log?.append(record) else { return }
            writesCount += 1
            model.append(record, token: token)
            histories[record.group, default: ReplicaHistory()].apply(record)
        }
    }

    mutating func flush() {
        // No batch may be written until the directives of recovery are complete.
        guard acknowledged > StorageToken(.log, number: 0) else { return }
        var directives: [StorageDirective] = []
        guard let token = log?.flush(into: &directives) else { return }
        batches.record(directives, of: token)
        logLane += directives
    }

    mutating func confirm() {
        guard acknowledged > StorageToken(.log, number: 0) else { return }
        log?.confirm(into: &logLane)
    }

    mutating func performOne(_ lane: WritableKeyPath<LogRun, [StorageDirective]>) {
        guard !self[keyPath: lane].isEmpty else { return }
        let directive = self[keyPath: lane].removeFirst()
        transcript.record(now, "\(directive)")
        guard case .complete(let token) = directive else {
            guard !disk.perform(directive) else { return }
            return recordViolation("DiskIsUsedRightly", "no such file: \(directive)")
        }
        log?.didComplete(token)
        if token.purpose == .log { acknowledged = token }
    }

    mutating func recordViolation(_ checker: String, _ detail: String) {
        violations.append(Violation(checker, "step \(step): \(detail)"))
    }
}

/// The result of a run.
public struct LogRunResult: Sendable {
    public let violations: [Violation]
    /// Equal for all runs of this seed by this program.
    public let traceHash: UInt64
    public let stepsCount: Int
    public let writesCount: Int
    /// The number of processes that have started.
    public let livesCount: Int
    public let faultsCount: Int
    /// The last lines of the transcript, if any were kept.
    public let tail: [String]

    public var isGood: Bool { violations.isEmpty }
}
