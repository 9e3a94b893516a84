import Base
import ClusterNode
import CostProbes
import Credentials
import Gateway
import Placement
import Settings

/// A gateway that tracks as many sessions of its peers as `clusterctl plan` expects for 50 million
/// users.
///
/// The peers with all these sessions would not fit into one process, so this load makes up the
/// peers' messages.
struct SessionLoad {
    // The users and sessions of each peer. A step is 100 ms.
    private static let usersCount = 250_000
    private static let socketsCount = 25_000
    private static let sessionsPerStep = 29
    private static let suspendedCount = sessionsPerStep * 1_200
    /// The steps before counting begins. Closed sockets stay in a queue for up to 11 s, so only
    /// then has that queue reached its steady length.
    private static let warmUpSteps = 115

    private var gateway: GatewayInstance
    private var directives: [GatewayDirective] = []
    private let peers: [NodeID]
    private var step = 0

    /// Counts one second on `meter`. Returns the bytes of memory that the sessions take.
    static func run(_ plan: NodePlan, meter: Meter) throws -> Int {
        let before = probes_heap_bytes()
        var load = SessionLoad(plan)
        for _ in 0..<warmUpSteps { try load.advance(meter: Meter()) }
        meter.begin(waste: 0, readsClock: true)
        probes_start_instrumentation()
        for _ in 0..<10 { try load.advance(meter: meter) }
        return withExtendedLifetime(load) { probes_heap_bytes() - before }
    }

    private init(_ plan: NodePlan) {
        let nodes = plan.nodes.map(\.id)
        peers = nodes.filter { $0 != plan.node }
        gateway = GatewayInstance(
            node: plan.node, groups: StreamingGroups(messageGroupsCount: 1, accounts: nil),
            ring: .balanced(over: nodes, epoch: RingEpoch(1)), urls: SortedMap(),
            tokens: TokenSigner(key: "tokens", keyID: 1), settings: plan.settings.gateway,
            random: SeededRandom(seed: 1))
        for peer in peers { gateway.peerLinked(peer, at: moment, into: &directives) }
        for peer in peers {
            let users = (0..<Self.suspendedCount + Self.socketsCount).map { user($0, on: peer) }
            let message = ConnectedUsersMessage.everybody(
                change: 0, users.suffix(Self.socketsCount),
                suspended: Array(users.prefix(Self.suspendedCount)))
            gateway.receive(message, from: peer, at: moment, into: &directives)
        }
    }

    private var moment: Moment {
        Moment(
            monotonic: Instant(nanoseconds: Int64(step) * 100_000_000),
            wall: WallTime(milliseconds: 1_800_000_000_000 + Int64(step) * 100))
    }

    /// The user of a peer's session with this number. A prime scatters them over all ids.
    private func user(_ number: Int, on peer: NodeID) -> UserID {
        let nodesCount = peers.count + 1
        let place = number * nodesCount + Int(peer.rawValue)
        return UserID(UInt64(1 + place * 2_654_435_761 % (Self.usersCount * nodesCount)))
    }

    /// On each peer, the oldest sessions end, the oldest sockets close, and new sessions begin.
    private func batch(of peer: NodeID) -> ConnectedUsersMessage {
        let first = step * Self.sessionsPerStep
        let changes = (first..<first + Self.sessionsPerStep).flatMap { ending in
            let closing = ending + Self.suspendedCount
            return [
                SessionChange(.ended, of: user(ending, on: peer)),
                SessionChange(.suspended, of: user(closing, on: peer)),
                SessionChange(.began, of: user(closing + Self.socketsCount, on: peer)),
            ]
        }
        return .batch(change: UInt64(step + 1), changes)
    }

    private mutating func advance(meter: Meter) throws {
        let (batches, now) = (peers.map { ($0, batch(of: $0).encoded()) }, moment)
        try meter.countTurn {
            for (peer, bytes) in batches {
                let message = try ConnectedUsersMessage(decoding: bytes)
                gateway.receive(message, from: peer, at: now, into: &directives)
            }
            while let deadline = gateway.nextDeadline, deadline <= now.monotonic {
                gateway.timeDidAdvance(to: now, into: &directives)
            }
            directives.removeAll(keepingCapacity: true)
        }
        step += 1
    }
}
