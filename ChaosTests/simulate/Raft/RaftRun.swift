import FaultTesting
import Raft
import Base
import Settings

/// One run: a replicated log, its hosts, clients and faults from one seed, with checks
/// during and after the faults.
///
///     faults ──▶ healing ──▶ proving ──▶ done
///
/// While the faults last, only safety is checked. Afterwards there must be one leader, all replicas
/// must have the same state, and every client must write and read successfully in bounded time.
public struct RaftRun: Sendable {
    enum Phase: Sendable { case faults, healing, proving, done }

    private let seed: UInt64
    private var world: RaftWorld
    private var nemesis: RaftNemesis
    private var phase = Phase.faults
    private var phaseBegan = WorldTime.start
    private var proofs = 0

    private static let sweepInterval = 500 * Nanoseconds.millisecond
    /// The limit after which a run counts as endless.
    private static let eventsMaximum = 20_000_000

    public init(seed: UInt64, detail: Transcript.Detail = .hashOnly) {
        var layout = RaftLayout(random: Chance(seed: seed).stream(.settings))
        if seed.isMultiple(of: 6), !layout.faults.isEmpty { layout.faults.append(.refusingLeader) }
        self.init(seed: seed, layout: layout, detail: detail)
    }

    /// Creates a run with a given shape instead of the one that the seed draws.
    public init(seed: UInt64, layout: RaftLayout, detail: Transcript.Detail = .hashOnly) {
        self.seed = seed
        let chance = Chance(seed: seed)
        world = RaftWorld(layout: layout, chance: chance, detail: detail)
        nemesis = RaftNemesis(layout: layout, random: chance.stream(.nemesis))
        world.transcript.record(.start, layout.summary)
    }

    /// Runs to the end, or to the first violation.
    public mutating func run() -> RaftRunResult {
        world.begin()
        world.beginClients()
        scheduleFault()
        world.events.schedule(.sweep, at: world.now.advanced(by: Self.sweepInterval))
        var count = 0
        while phase != .done, count < Self.eventsMaximum, let next = world.events.popFirst() {
            world.now = next.time
            handle(next.event)
            if world.triggeredFault != nil { nemesis.injectTriggeredFault(&world) }
            count += 1
            if !world.violations.isEmpty { break }
        }
        return result(events: count)
    }

    private mutating func handle(_ event: RaftEvent) {
        switch event {
        case .message, .wake, .synced, .snapshotMessage, .connectionLost, .start, .request:
            world.handle(event)
        case .answer(let answer): world.receive(answer)
        case .client(let client, let operation): world.run(client, operation)
        case .fault:
            nemesis.injectFault(&world)
            scheduleFault()
        case .transfer: nemesis.transfer(&world)
        case .faultEnds(let index): nemesis.endFault(index, &world)
        case .sweep: sweep()
        }
    }

    private mutating func scheduleFault() {
        guard let time = nemesis.nextTime(after: world.now) else { return }
        world.events.schedule(.fault, at: time)
    }

    // MARK: Phases

    private mutating func sweep() {
        world.sweep()
        world.events.schedule(.sweep, at: world.now.advanced(by: Self.sweepInterval))
        let passed = world.now.nanoseconds - phaseBegan.nanoseconds
        switch phase {
        case .faults:
            guard passed >= world.layout.faultSeconds * Nanoseconds.second else { return }
            nemesis.heal(&world)
            world.clients.isStopped = true
            enter(.healing)
        case .healing:
            guard isQuiet else { return checkDeadline(passed, "to converge") }
            for client in world.clients.all.indices { world.begin(client, .write(count: 1)) }
            enter(.proving)
        case .proving:
            guard isQuiet else { return checkDeadline(passed, "to write and read once more") }
            proofs += 1
            if proofs == 1 {
                for client in world.clients.all.indices { world.begin(client, .read) }
            } else {
                enter(.done)
            }
        case .done: return
        }
    }

    private mutating func enter(_ phase: Phase) {
        world.transcript.record(world.now, "phase: \(phase)")
        self.phase = phase
        phaseBegan = world.now
    }

    private var isQuiet: Bool { world.clients.isIdle && world.hasConverged }

    private mutating func checkDeadline(_ passed: Int64, _ what: String) {
        let limit =
            30 * Nanoseconds.second
            + 40 * world.layout.settings.electionTimeoutMaximum.nanoseconds
        guard passed > limit else { return }
        world.violations.append(
            Violation(
                "WorkCompletes",
                "\(limit / Nanoseconds.second) s without faults were not enough \(what): "
                    + world.stateDescription))
    }

    private func result(events: Int) -> RaftRunResult {
        var violations = world.violations
        if violations.isEmpty, phase != .done {
            violations.append(Violation("WorkCompletes", "no end after \(events) events"))
        }
        return RaftRunResult(
            seed: seed, violations: violations, traceHash: world.transcript.hash,
            simulated: world.now, eventsCount: events, writesCount: world.clients.writesCount,
            readsCount: world.clients.readsCount,
            deposedReadsCount: world.clients.deposedReadsCount, faultsCount: nemesis.count,
            electionsCount: world.invariants.elections.electionsCount,
            changesCount: world.changesCount, tail: world.transcript.tail)
    }
}

/// The result of a run.
public struct RaftRunResult: Sendable {
    public let seed: UInt64
    public let violations: [Violation]
    /// Equal for all runs of this seed by this program.
    public let traceHash: UInt64
    /// The simulated duration.
    public let simulated: WorldTime
    public let eventsCount: Int
    public let writesCount: Int
    public let readsCount: Int
    /// Reads that were sent to a leader after its successor had acknowledged a write.
    public let deposedReadsCount: Int
    public let faultsCount: Int
    public let electionsCount: Int
    /// Committed configurations, counted once for each replica that reported them.
    public let changesCount: Int
    /// The last lines of the transcript, if any were kept.
    public let tail: [String]

    public var isGood: Bool { violations.isEmpty }
}
