import Base
import ChatWire
import Placement

/// The addresses that clients are told: of their home node, and of others to fall back on.
struct HomeNodes: Sendable {
    /// The newest hash ring that this node knows. It only assigns home nodes: any node can serve
    /// any user.
    private var ring: Ring
    /// The address of each node for clients.
    var urls: SortedMap<NodeID, String>

    init(ring: Ring, urls: SortedMap<NodeID, String>) { (self.ring, self.urls) = (ring, urls) }

    var epoch: RingEpoch { ring.epoch }

    func node(of user: UserID) -> NodeID { ring.owner(of: user) }

    /// Returns false for a ring that is not newer than the present one.
    mutating func adopt(_ newer: Ring) -> Bool {
        guard newer.epoch > ring.epoch else { return false }
        ring = newer
        return true
    }

    /// The user's home node, for `GET /v1/gateway` and log-ins.
    ///
    /// - Parameter afterMilliseconds: how long the client should wait before it connects there.
    func answer(for user: UserID, afterMilliseconds: Int) -> HomeNodeAnswer {
        let home = ring.owner(of: user)
        var answer = HomeNodeAnswer(
            node: home, url: urls[home] ?? "", ringEpoch: ring.epoch,
            afterMilliseconds: afterMilliseconds)
        answer.others = otherURLs(than: answer.url, for: user)
        return answer
    }

    /// The addresses of some other nodes. The start of the list depends on the user, so that the
    /// clients of a failed node spread over the cluster.
    func otherURLs(than url: String, for user: UserID) -> [String] {
        var others: [String] = []
        let nodes = ring.nodes
        guard nodes.count > 1 else { return [] }
        let start = Int(user.rawValue % UInt64(nodes.count))
        for offset in nodes.indices {
            let node = nodes[(start + offset) % nodes.count]
            guard let other = urls[node], !other.isEmpty, other != url, !others.contains(other)
            else { continue }
            others.append(other)
            if others.count == Self.otherURLsMaximum { break }
        }
        return others
    }

    private static let otherURLsMaximum = 5
}
