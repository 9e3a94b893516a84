import AdminWire
import Base
import ClusterNode
import FaultTesting
import Peering
import Raft
import Replication
import Settings

/// One direction of the link between a leader and a follower, which delays all its messages.
///
/// Meanwhile an operator transfers the leadership to a third voter and back. When the link
/// delivers, messages of the leader's old term therefore arrive in its new term.
struct HeldLink: Sendable {
    /// Orders are repeated, because a leader refuses a transfer until the target has responded in
    /// the leader's term.
    fileprivate static let orderInterval: Int64 = 50 * Nanoseconds.millisecond
    /// The first order waits, so that the link holds some heartbeats of the old term, or their
    /// responses.
    fileprivate static let firstOrderDelay: Int64 = 150 * Nanoseconds.millisecond

    let group: ReplicaGroupID
    let leader: Int
    /// The leader's term when the link began to hold.
    let term: Term
    let successor: Int
    let sender: Int
    let receiver: Int
    let endsAt: WorldTime
    fileprivate var nextOrder: WorldTime
}

extension Nemesis {
    /// Begins a `HeldLink`. It usually lasts less than the five silent seconds after which nodes
    /// give up a link.
    mutating func holdLink(_ cluster: inout SimulatedCluster) {
        let group: ReplicaGroupID = step?.on?.group ?? random.choice(of: cluster.growth.groups).id
        guard cluster.heldLink?.endsAt ?? .start <= cluster.now,
            let (leader, term) = cluster.leaders(of: group).max(by: { $0.term < $1.term }),
            let voters = cluster.configurations[group]?.configuration.voters, voters.count >= 3
        else { return cluster.recordLine("no link of \(group) can be held now") }
        let others: [Int] = random.shuffled(
            voters.map { Int($0.node.rawValue) - 1 }.filter { $0 != leader })
        let isOutgoing: Bool = (step?.value ?? random.within(0...1)) == 0
        let (sender, receiver) = isOutgoing ? (leader, others[0]) : (others[0], leader)
        let end: WorldTime = endLater(.heldLink, milliseconds: 1_500...3_500, &cluster)
        cluster.recordLine("the link from n\(sender + 1) to n\(receiver + 1) is held in \(term)")
        cluster.network.hold(from: sender, to: receiver, until: end)
        cluster.heldLink = HeldLink(
            group: group, leader: leader, term: term, successor: others[1], sender: sender,
            receiver: receiver, endsAt: end,
            nextOrder: cluster.now.advanced(by: HeldLink.firstOrderDelay))
    }
}

extension SimulatedCluster {
    /// The nodes that take themselves for the group's leader.
    mutating func leaders(of group: ReplicaGroupID) -> [(node: Int, term: Term)] {
        var found: [(node: Int, term: Term)] = []
        for node in nodes.indices {
            nodes[node].forEachReplica {
                if $0.group == group, $0.role == .leader { found.append((node, $0.term)) }
            }
        }
        return found
    }

    /// Orders the transfer that is due. Call it after each event.
    mutating func reelectLeaderOfHeldLink() {
        guard let held = heldLink, held.nextOrder <= now, now < held.endsAt else { return }
        heldLink?.nextOrder = now.advanced(by: HeldLink.orderInterval)
        guard let (leader, term) = leaders(of: held.group).max(by: { $0.term < $1.term }),
            leader != held.leader || term == held.term
        else { return }
        let target: Int = leader == held.leader ? held.successor : held.leader
        let change: GroupChange = GroupChange(.transfer, plans[target].node)
        sendAdminRequest(AdminRoutes.changeGroup(held.group, change), to: leader)
    }

    /// Counts the messages of the leader's old term that arrive when both ends of the held link are
    /// in its new one. They show that the fault has had its effect.
    mutating func countHeldMessages(in delivery: Delivery, on node: Int) {
        guard let held = heldLink, node == held.receiver, delivery.port == .peer(.consensus),
            case .received(let frame) = delivery.what,
            network.otherPlace(than: delivery.endpoint) == .node(held.sender)
        else { return }
        var term: Term = .zero
        nodes[node].forEachReplica { if $0.group == held.group { term = $0.term } }
        guard term > held.term,
            leaders(of: held.group).contains(where: { $0 == (held.leader, term) })
        else { return }
        for section in sections(in: frame)
        where section.kind == .consensus && section.group == held.group {
            do throws(DecodeFailure) {
                let message = try ReplicaEnvelope<RaftMessage>(decoding: section.body).content
                guard message.term == held.term else { continue }
                recordLine("n\(node + 1) gets in \(term) of \(held.group): \(message)")
                count(node == held.leader ? .oldMessagesToLeaders : .oldMessagesToFollowers)
            } catch {
                violations.append(Violation("FramesAreWellFormed", "to n\(node + 1): \(error)"))
            }
        }
    }
}
