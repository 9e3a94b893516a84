internal import Base
internal import Peering

/// A node's seeds, and what each of their addresses has said last. A seed is a name or address from
/// the configuration file, which the node calls to join its cluster.
///
/// The name of a seed may stand for many nodes, this one among them. So a single address decides
/// nothing: the node gives up only if all addresses of a name refuse it.
struct SeedList: Sendable {
    private enum Reply: Equatable, Sendable {
        case notAsked
        /// The address leads to this very node.
        case itself
        /// The address is silent, or has not refused this node.
        case other
        /// The address has closed this many connections in a row without an answer.
        case hangUps(Int)
        /// The address has refused the cluster's secret once. One damaged packet in the TLS
        /// handshake looks the same, so only a second refusal counts.
        case firstRefusalOfSecret
        case refusal(NodeRefusal)
    }

    /// A node gives up joining when each address has hung up this many times in a row.
    private static let hangUpsMaximum = 10

    /// One reply for each address. Until the shell has looked a name up, it counts as one address.
    private var seeds: [(name: String, replies: [Reply])]

    init(_ names: [String]) { seeds = names.map { ($0, [.notAsked]) } }

    var isEmpty: Bool { seeds.isEmpty }

    /// All addresses but this node's own. A name that has no other is dialled all the same, because
    /// only a dial makes the shell look for new addresses.
    var targets: [RosterKeeper.Target] {
        seeds.flatMap { name, replies in
            let others = replies.indices.filter { replies[$0] != .itself }
            return (others.isEmpty ? [0] : others).map { RosterKeeper.Target.seed(name, $0) }
        }
    }

    var unasked: [RosterKeeper.Target] {
        seeds.flatMap { name, replies in
            replies.indices.filter { replies[$0] == .notAsked }.map { .seed(name, $0) }
        }
    }

    /// Call this when a seed's name was resolved for the first time, or to other addresses than
    /// before.
    mutating func resolved(_ name: String, addressesCount: Int) {
        for place in seeds.indices where seeds[place].name == name {
            seeds[place].replies = Array(repeating: .notAsked, count: max(1, addressesCount))
        }
    }

    /// - Parameter refusal: the refusal that `result` amounts to, if any.
    mutating func record(
        _ result: PeerCallResult, _ refusal: NodeRefusal?, from name: String, _ index: Int
    ) {
        for place in seeds.indices
        where seeds[place].name == name && seeds[place].replies.indices.contains(index) {
            let reply: Reply =
                switch (result, seeds[place].replies[index]) {
                case (.reachedItself, _): .itself
                case (.hungUp, .hangUps(let count)): .hangUps(count + 1)
                case (.hungUp, _): .hangUps(1)
                case (.otherSecret, .notAsked), (.otherSecret, .other), (.otherSecret, .hangUps):
                    .firstRefusalOfSecret
                case (.answered, _), (.otherCluster, _), (.otherSecret, _), (.failed, _):
                    refusal.map(Reply.refusal) ?? .other
                }
            seeds[place].replies[index] = reply
        }
    }

    /// The refusal if all addresses but this node's own have answered with another cluster id than
    /// this node has; otherwise nil.
    var otherClusterID: NodeRefusal? {
        let refusal = Self.refusal(among: seeds.flatMap(\.replies))
        let areProved = seeds.flatMap(\.replies).allSatisfy {
            if case .refusal(.otherClusterID) = $0 { true } else { $0 == .itself }
        }
        return areProved ? refusal : nil
    }

    /// Why a node that has not joined yet should give up.
    var refusalOfJoin: NodeRefusal? {
        for refusal in seeds.compactMap({ Self.refusal(among: $0.replies) }) {
            // Another cluster id counts only if all seeds show one, see `otherClusterID`.
            if case .otherClusterID = refusal { continue }
            return refusal
        }
        let others = seeds.flatMap(\.replies).filter { $0 != .itself }
        let allHangUp = others.allSatisfy {
            if case .hangUps(let count) = $0 { count >= Self.hangUpsMaximum } else { false }
        }
        return allHangUp && !others.isEmpty ? .seedsHangUp : nil
    }

    /// The first refusal, if all addresses except this node's own have refused it.
    private static func refusal(among replies: [Reply]) -> NodeRefusal? {
        let others = replies.filter { $0 != .itself }
        let refusals = others.compactMap {
            if case .refusal(let refusal) = $0 { refusal } else { nil }
        }
        return refusals.count == others.count ? refusals.first : nil
    }
}
