import Base
public import FaultTesting

/// The clock that times the faults of a plan.
///
/// Faults that strike before the clients chat, or that never pause, can keep a cluster from storing
/// a single message. Every checker then passes. So this clock starts only when all clients have
/// logged in, and it stands still after each burst of random faults until the cluster serves again:
///
///     founding ──▶ calm, 3 s ──▶ burst, 2 s ──▶ ended
///                                  │   ▲
///                                  ▼   │
///                               waiting, at most 5 s
///
/// A wait ends one second after a newly sent message was acknowledged.
///
/// In one seed of four, random faults strike during the first 3 s of the founding, and then end.
/// All clients must be logged in within `healSeconds` after that. Only `otherTimeouts` and
/// `otherSettings` at 0 apply from a node's first start.
///
/// There is no wait within a burst, so a second crash can meet the recovery from the first. The
/// plan's steps do not wait either: they keep their distances in time.
public struct PlanClock: Sendable {
    /// What the clock needs to know of the run.
    public struct Signs: Sendable {
        /// All clients have logged in, and no script forbids faults.
        var isReady: Bool
        /// When the last random fault began.
        var lastFault: WorldTime?
        /// When the newest acknowledged message was sent.
        var lastServedSend: WorldTime?

        public init(isReady: Bool, lastFault: WorldTime?, lastServedSend: WorldTime?) {
            (self.isReady, self.lastFault) = (isReady, lastFault)
            self.lastServedSend = lastServedSend
        }
    }

    public enum Directive: Equatable, Sendable {
        case endFoundingFaults
        /// A burst begins now. It covers this range of the plan's clock, in nanoseconds.
        case beginBurst(Range<Int64>)
        case endFaults
    }

    private enum Stage: Sendable {
        case foundingWithFaults
        case founding(since: WorldTime)
        case calm(until: WorldTime)
        case burst(since: WorldTime)
        case waiting(since: WorldTime, until: WorldTime)
        case ended(at: WorldTime)
    }

    static let foundingFaultsLength: Int64 = 3 * Nanoseconds.second
    private static let calmLength: Int64 = 3 * Nanoseconds.second
    private static let burstLength: Int64 = 2 * Nanoseconds.second
    private static let serviceLength: Int64 = Nanoseconds.second
    private static let waitMaximum: Int64 = 5 * Nanoseconds.second

    private let length: Int64
    private var stage: Stage = .founding(since: .start)
    /// The nanoseconds of all bursts that have ended.
    private var elapsedBefore: Int64 = 0
    /// When the first burst began.
    private(set) var began: WorldTime?

    public init(faultSeconds: Int64) { length = faultSeconds * Nanoseconds.second }

    /// Lets random faults strike while the cluster is founded. Call it at the start of the run.
    public mutating func allowFoundingFaults() { stage = .foundingWithFaults }

    /// Since when the run has waited for the log-ins without faults; nil if it does not wait.
    var awaitsLogInsSince: WorldTime? { if case .founding(let time) = stage { time } else { nil } }
    var ended: WorldTime? { if case .ended(let time) = stage { time } else { nil } }

    /// Whether a random fault may begin now.
    var allowsFaults: Bool {
        switch stage {
        case .foundingWithFaults, .burst: true
        case .founding, .calm, .waiting, .ended: false
        }
    }

    /// The nanoseconds that count towards `faultSeconds`; nil before the first burst.
    func elapsed(at now: WorldTime) -> Int64? {
        switch stage {
        case .foundingWithFaults, .founding, .calm: nil
        case .burst(let since): elapsedBefore + now.nanoseconds - since.nanoseconds
        case .waiting, .ended: elapsedBefore
        }
    }

    /// When the faults end if there is no further wait.
    func earliestEnd(at now: WorldTime) -> WorldTime {
        if case .foundingWithFaults = stage {
            return WorldTime(nanoseconds: Self.foundingFaultsLength)
        }
        return ended ?? now.advanced(by: length - (elapsed(at: now) ?? 0))
    }

    /// Moves the clock on. Call it at regular intervals that divide a second.
    public mutating func advance(to now: WorldTime, _ signs: Signs) -> Directive? {
        switch stage {
        case .foundingWithFaults:
            guard now.nanoseconds >= Self.foundingFaultsLength else { return nil }
            stage = .founding(since: now)
            return .endFoundingFaults
        case .founding:
            if signs.isReady { stage = .calm(until: now.advanced(by: Self.calmLength)) }
            return nil
        case .calm(let until): return until <= now ? beginBurst(at: now) : nil
        case .burst(let since):
            let passed: Int64 = now.nanoseconds - since.nanoseconds
            guard elapsedBefore + passed < length else { return .endFaults }
            guard passed >= Self.burstLength else { return nil }
            elapsedBefore += passed
            // A burst without a new fault is followed by a wait too if the cluster did not serve in
            // it, because an earlier fault may still be at work.
            let hasServed: Bool = signs.lastServedSend.map { $0 >= since } ?? false
            guard let fault = signs.lastFault, fault >= since || !hasServed else {
                return beginBurst(at: now)
            }
            stage = .waiting(since: now, until: now.advanced(by: Self.waitMaximum))
            return nil
        case .waiting(let since, let until):
            guard now < until else { return beginBurst(at: now) }
            if let sent = signs.lastServedSend, sent >= since {
                stage = .waiting(
                    since: since, until: min(until, now.advanced(by: Self.serviceLength)))
            }
            return nil
        case .ended: return nil
        }
    }

    public mutating func end(at now: WorldTime) {
        elapsedBefore = elapsed(at: now) ?? 0
        stage = .ended(at: now)
    }

    private mutating func beginBurst(at now: WorldTime) -> Directive {
        began = began ?? now
        stage = .burst(since: now)
        return .beginBurst(elapsedBefore..<min(length, elapsedBefore + Self.burstLength))
    }
}
