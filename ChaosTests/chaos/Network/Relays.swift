import Base
import FaultTesting
import SystemIO

/// The network between the nodes: a port for each link, and a relay for each connection to it.
///
/// A class, because it owns sockets.
final class Relays: SocketOwner {
    private struct Port {
        let link: Link
        let address: SocketAddress
        var listener: UInt64?
    }

    let sockets: Sockets
    /// Rules for all connections of their links, also later ones. Call `advance` after a change.
    var rules: [LinkRule] = []
    /// The oldest first.
    private(set) var all: [Relay] = []
    private unowned let run: PlanRun
    private var ports: [Port]
    private var byKey: [UInt64: Relay] = [:]
    /// For each node that is paused or has just resumed, the rule that holds back its peers' bytes.
    private var sleepers: [(node: NodeID, rule: LinkRule, until: WorldTime)] = []

    private static let wakingDelay = 100 * Nanoseconds.millisecond

    init(_ run: PlanRun) throws(ChaosFailure) {
        self.run = run
        sockets = run.turns.sockets
        let nodes = run.machines.map(\.id)
        let links = nodes.flatMap { from in
            nodes.filter { $0 != from }.map { Link(from: from, to: $0) }
        }
        // A file names the host of a node only once, so its relays must listen there too.
        ports = zip(links, try run.files.takeAddresses(links.count)).map {
            Port(link: $0, address: run.files[$0.to].peers.with(port: $1.port))
        }
    }

    var nextDue: WorldTime? { all.lazy.compactMap(\.nextDue).min() }

    /// Makes the node that reads the file reach the other nodes through the relays' ports.
    func configure(_ configuration: inout ClusterFiles.Configuration) {
        for port in ports where port.link.from == configuration.reader {
            configuration.peerPorts[port.link.to] = port.address.port
        }
    }

    /// Whether nothing passes in one of the two directions.
    func isCut(_ link: Link) -> Bool {
        rules.contains {
            $0.condition.isBlocked && !$0.isAcknowledging
                && ($0.links.contains(link) || $0.links.contains(link.reversed))
        }
    }

    /// The rule by which the link ends and refuses connections. Nil if the link is cut, because a
    /// refusal would not arrive either.
    func refusal(on link: Link) -> LinkRule? {
        rules.first { $0.condition.isRefusing && $0.links.contains(link) && !isCut(link) }
    }

    /// Opens the second socket of a relay. It passes TLS through as it is.
    func dial(for relay: Relay) -> UInt64 {
        let key = sockets.open(run.files[relay.link.to].peers, for: self, isSecure: false)
        byKey[key] = relay
        return key
    }

    /// Opens or closes each relay's port to match its node. Followers start an election at once
    /// when their leader's port refuses them, so the ports of a node that is down must be closed.
    /// Behind a cut they stay open, because a refusal would not arrive.
    func updatePorts() throws(ChaosFailure) {
        for (index, port) in ports.enumerated() {
            let listens: Bool =
                run[port.link.to].isUp && refusal(on: port.link) == nil || isCut(port.link)
            if listens, port.listener == nil {
                ports[index].listener = try sockets.listen(on: port.address, for: self)
            } else if !listens, let listener = port.listener {
                sockets.close(listener)
                ports[index].listener = nil
            }
        }
    }

    func advance() throws(ChaosFailure) {
        try updatePorts()
        let now = run.now
        holdBytesForSleepers(at: now)
        for relay in all { advance(relay, to: now) }
    }

    /// Holds back the peers' bytes for a paused node, until 100 ms after it resumes. A node reads
    /// from its peers first, so a deposed leader would otherwise learn of its successor before any
    /// client could ask it. A real network may delay those bytes too.
    private func holdBytesForSleepers(at now: WorldTime) {
        for machine in run.machines where machine.isPaused {
            let until = now.advanced(by: Self.wakingDelay)
            if let index = sleepers.firstIndex(where: { $0.node == machine.id }) {
                sleepers[index].until = until
                continue
            }
            let incoming = Set(ports.map(\.link).filter { $0.to == machine.id })
            let rule = LinkRule(incoming, random: run.chance.stream(.network))
            (rule.condition.isBlocked, rule.isAcknowledging) = (true, true)
            sleepers.append((machine.id, rule, until))
            rules.append(rule)
        }
        for sleeper in sleepers where sleeper.until <= now {
            rules.removeAll { $0 === sleeper.rule }
        }
        sleepers.removeAll { $0.until <= now }
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) {
        if byKey[key] == nil, let listener = sockets.loop.listener(of: key),
            let port = ports.first(where: { $0.listener == listener })
        {
            let relay = Relay(port.link, accepted: key, self)
            byKey[key] = relay
            all.append(relay)
        }
        guard let relay = byKey[key] else { return sockets.close(key) }
        let now = run.now
        relay.handle(key, event, at: now)
        advance(relay, to: now)
    }

    private func advance(_ relay: Relay, to now: WorldTime) {
        relay.advance(to: now)
        guard relay.isOver else { return }
        for key in relay.keys { byKey[key] = nil }
        all.removeAll { $0 === relay }
    }
}
