import Base
import FaultTesting
import Raft

/// A fault that waits for its trigger.
enum ArmedFault: Hashable, Sendable {
    /// The next host that grants or requests a vote is killed.
    case voter
    /// The next elected leader is killed.
    case leaderDies
    /// The next elected leader is isolated.
    case leaderIsolated
}

/// Injects faults one after another and ends those that last.
struct RaftNemesis: Sendable {
    /// A fault that lasts until its end event.
    enum Lasting: Sendable {
        case paused(Int)
        case links
        case slowDisk(Int)
        case drift(Int)
    }

    let kinds: [RaftFaultKind]
    /// Whether slow disks and links reach seconds, and replicas are told of delays.
    let hasWideRanges: Bool
    private let meanInterval: Int64
    private let endsAt: WorldTime
    var random: SeededRandom
    var lasting: [Lasting] = []
    private(set) var count = 0

    init(layout: RaftLayout, random: SeededRandom) {
        self.random = random
        var own = random.stream(1)
        hasWideRanges = own.chance(0.25)
        kinds = layout.faults
        meanInterval = layout.faultInterval
        endsAt = WorldTime.start.advanced(by: layout.faultSeconds * Nanoseconds.second)
    }

    /// The time of the next fault; nil after the last one.
    mutating func nextTime(after now: WorldTime) -> WorldTime? {
        guard !kinds.isEmpty else { return nil }
        let time = now.advanced(by: 1 + random.delay(around: meanInterval))
        return time < endsAt ? time : nil
    }

    mutating func injectFault(_ world: inout RaftWorld) {
        let place = random.below(kinds.count)
        let kind = kinds[place]
        count += 1
        world.transcript.record(world.now, "fault: \(kind.rawValue)")
        world.transcript.mix(0x4E4D, UInt64(place))
        let host = random.below(world.hosts.count)
        let leader = world.leader ?? host
        switch kind {
        case .killOne: world.end(host, by: .kill)
        case .killLeader: world.end(leader, by: .kill)
        case .killSeveral: killSeveral(&world)
        case .killAll: for victim in world.hosts.indices { world.end(victim, by: .kill) }
        case .powerOffOne: world.end(host, by: .powerLoss)
        case .powerOffLeader: world.end(leader, by: .powerLoss)
        case .powerOffAll:
            for victim in world.hosts.indices { world.end(victim, by: .powerLoss) }
        case .killVoter: world.armedFaults.append(.voter)
        case .killNextLeader: world.armedFaults.append(.leaderDies)
        case .isolateNextLeader: world.armedFaults.append(.leaderIsolated)
        case .pause: pause(host, &world)
        case .pauseLeader: pause(leader, &world)
        case .partition: partition(&world)
        case .isolate: isolate(host, &world)
        case .isolateLeader: isolate(leader, &world)
        case .refusingLeader: refuseConnections(of: leader, &world)
        case .oneWay: cutOneWay(host, &world)
        case .bridge: bridge(&world)
        case .chain: chain(&world)
        case .cutPair: cut(host, random.below(world.hosts.count), &world)
        case .noise: makeNoise(&world)
        case .slowLinks: slowLinks(host, &world)
        case .swizzle: swizzle(&world)
        case .clockDrift: drift(host, &world)
        case .diskStall: stallDisk(host, &world)
        case .slowDisk: slowDisk(host, &world)
        case .burst: burst(&world)
        case .changeConfiguration: changeConfiguration(&world)
        case .transfer: transfer(&world)
        case .transferStorm: stormTransfers(&world)
        case .priorities: drawPriorities(&world)
        case .wipe: wipe(host, &world)
        }
    }

    /// Injects the fault that a host has triggered.
    mutating func injectTriggeredFault(_ world: inout RaftWorld) {
        guard let (host, fault) = world.triggeredFault else { return }
        world.triggeredFault = nil
        switch fault {
        case .voter, .leaderDies:
            world.end(host, by: random.chance(0.5) ? .kill : .powerLoss)
        case .leaderIsolated: isolate(host, &world)
        }
    }

    /// Ends a lasting fault.
    func endFault(_ index: Int, _ world: inout RaftWorld) {
        switch lasting[index] {
        case .paused(let host): world.resume(host)
        case .links: world.links.clear()
        case .slowDisk(let host): world.hosts[host].disk.syncMean = world.layout.syncMean
        case .drift(let host): world.setDrift(host, partsPerMillion: 0)
        }
    }

    /// Ends all faults and starts every process that is down.
    mutating func heal(_ world: inout RaftWorld) {
        world.transcript.record(world.now, "all faults end")
        world.links.clear()
        world.armedFaults = []
        for host in world.hosts.indices { world.hosts[host].raft.setDelays(RaftDelays()) }
        for host in world.hosts.indices {
            world.hosts[host].disk.syncMean = world.layout.syncMean
            world.hosts[host].disk.stalledUntil = 0
            world.setDrift(host, partsPerMillion: 0)
            world.resume(host)
            world.setPriority(host, UInt8.max)
            if !world.hosts[host].isUp { world.scheduleStart(host, after: 1) }
        }
    }

    mutating func last(
        _ fault: Lasting, milliseconds: ClosedRange<Int64>, _ world: inout RaftWorld
    ) {
        lasting.append(fault)
        let span = random.within(milliseconds) * Nanoseconds.millisecond
        world.events.schedule(.faultEnds(lasting.count - 1), at: world.now.advanced(by: span))
    }

    // MARK: Processes and load

    private mutating func killSeveral(_ world: inout RaftWorld) {
        let count = random.within(1...world.hosts.count)
        for victim in random.shuffled(Array(world.hosts.indices)).prefix(count) {
            world.end(victim, by: random.chance(0.5) ? .kill : .powerLoss)
        }
    }

    private mutating func pause(_ host: Int, _ world: inout RaftWorld) {
        world.pause(host)
        last(.paused(host), milliseconds: 100...4_000, &world)
    }

    private mutating func drift(_ host: Int, _ world: inout RaftWorld) {
        let bound = world.layout.driftMaximum
        world.setDrift(host, partsPerMillion: random.within(-bound...bound))
        last(.drift(host), milliseconds: 1_000...10_000, &world)
    }

    private mutating func stallDisk(_ host: Int, _ world: inout RaftWorld) {
        let span = random.within(50...3_000 as ClosedRange<Int64>) * Nanoseconds.millisecond
        world.hosts[host].disk.stalledUntil = world.now.nanoseconds + span
    }

    private mutating func slowDisk(_ host: Int, _ world: inout RaftWorld) {
        world.hosts[host].disk.syncMean =
            random.within(2...60 as ClosedRange<Int64>) * Nanoseconds.millisecond
        if hasWideRanges {
            world.hosts[host].disk.syncMean = drawWideMean(.syncMilliseconds, &world)
        }
        last(.slowDisk(host), milliseconds: 500...8_000, &world)
    }

    /// Returns a mean delay in nanoseconds; single delays are up to ten times as long. It also
    /// gives each replica different, wrong measurements of the delays, since safety must not depend
    /// on them.
    mutating func drawWideMean(_ quantity: WideRange, _ world: inout RaftWorld) -> Int64 {
        for host in world.hosts.indices {
            var delays = RaftDelays()
            delays.quorum.sync = .milliseconds(quantity.draw(&random) / 8)
            delays.slowest.roundTrip = .milliseconds(quantity.draw(&random))
            delays.roundMaximum = .milliseconds(quantity.draw(&random))
            world.hosts[host].raft.setDelays(delays)
        }
        return quantity.draw(&random) * Nanoseconds.millisecond / 8
    }

    private mutating func burst(_ world: inout RaftWorld) {
        for client in world.clients.all.indices where !world.clients.all[client].isWaiting {
            world.begin(client, .write(count: random.within(2...100)))
        }
    }
}
