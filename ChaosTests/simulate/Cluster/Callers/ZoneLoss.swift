import Settings
import Placement
import Base
import ChatWire
import ClusterNode
import FaultTesting

extension FaultPlan {
    func zone(of node: NodeID) -> String { zones > 0 ? "z\(node.index % zones)" : "z\(node)" }
}

/// The end of a run with `zones`: all nodes of one zone stop at once, and stay away.
///
/// - *ZoneIsDispensable*: each group finds a leader, each other node serves, and new users can
///   register and chat.
struct ZoneLoss: Caller {
    /// The sessions of the lost nodes must expire first.
    private static let secondsMaximum = 30

    var simulation: Simulation
    var random: SeededRandom

    init(_ simulation: consuming Simulation) {
        random = Chance(seed: simulation.seed).stream(.nemesis, member: 5)
        self.simulation = simulation
    }

    mutating func run() throws(Violation) {
        let plan = cluster.plan
        let zone = plan.zone(of: NodeID(index: random.below(plan.nodes)))
        let lost = cluster.nodes.indices.filter { plan.zone(of: NodeID(index: $0)) == zone }
        cluster.transcript.note(cluster.now, "the zone \(zone) is lost")
        stop(lost)
        for _ in 0..<2 * Self.secondsMaximum where obstacle != nil {
            pass(nanoseconds: 500 * Nanoseconds.millisecond)
        }
        if let obstacle {
            throw Violation(
                "ZoneIsDispensable", "\(Self.secondsMaximum) s after \(zone) is lost, \(obstacle)")
        }
        cluster.transcript.note(cluster.now, "the cluster serves without \(zone)")
        let (one, other) = (try register("after-the-loss"), try register("after-it-too"))
        for _ in 0..<10 {
            let created = try call(.createGroup(with: [other.user]), as: one)
            let chat = try decode(created, ConversationAnswer.init(decoding:)).chat
            _ = try decode(try call(post("still here", to: chat), as: other)) { $0 }
        }
    }

    private var obstacle: String? {
        let running = cluster.nodes.filter(\.isUp)
        for group in cluster.growth.groups
        where !running.contains(where: { cluster.leads($0.index, group.id) }) {
            return "\(group.id) has no leader"
        }
        let ids = running.map { NodeID(index: $0.index) }
        for node in running {
            guard let process = node.process.first, process.isReadyForClients,
                process.acceptsClients
            else { return "n\(node.index + 1) serves nobody" }
            guard process.ring.nodes.allSatisfy(ids.contains) else {
                return "n\(node.index + 1) sends clients to a lost node"
            }
        }
        return nil
    }
}
