import Base
import FaultTesting

/// One direction between two nodes.
struct Link: Hashable {
    let from: NodeID
    let to: NodeID

    var reversed: Link { Link(from: to, to: from) }

    /// A smallest subset of `nodes` that contains an end of each link. The other nodes then have
    /// only healthy links between them, so only this subset counts as harmed. Of two such sets, the
    /// one with the earlier nodes wins.
    static func cover(of links: Set<Link>, among nodes: [NodeID]) -> [NodeID] {
        let masks = Set(
            links.map { link in
                nodes.indices.filter { nodes[$0] == link.from || nodes[$0] == link.to }
                    .reduce(0) { $0 | 1 << $1 }
            })
        let best = (0..<1 << nodes.count).filter { set in masks.allSatisfy { $0 & set != 0 } }
            .min { ($0.nonzeroBitCount, $0) < ($1.nonzeroBitCount, $1) }
        return nodes.indices.filter { (best ?? 0) >> $0 & 1 == 1 }.map { nodes[$0] }.sorted()
    }
}

/// What one fault does to the bytes on its links. Rules add up, so faults may overlap.
///
/// A class, because its fault changes it and all its relays count their hits in it.
final class LinkRule {
    /// Damage that is done once to each connection.
    enum Damage { case breaks, flipsBit }

    let links: Set<Link>
    var condition = LinkCondition()
    /// The bandwidth of each connection, in each direction.
    var bytesPerSecond: Int64?
    var damage: Damage?
    var lag: LinkLag?
    /// Whether held bytes count as acknowledged by TCP. If not, the relay ends the connection after
    /// 3 s, as the sender's kernel would.
    var isAcknowledging = false
    /// How often the rule has delayed or changed something.
    var hitsCount = 0
    private var random: SeededRandom

    /// Source: RFC 6298 §5.5 — each further loss doubles the time-out. Linux begins with 200 ms.
    private static let retransmissionTimeout = 200 * Nanoseconds.millisecond
    private static let retransmissionsMaximum = 4
    /// How long the receiver's kernel waits for a packet that others have overtaken.
    private static let reorderingDelay = 10 * Nanoseconds.millisecond

    /// A rule that does nothing yet.
    init(_ links: Set<Link>, random: SeededRandom) {
        self.links = links
        self.random = random
        (condition.delayMinimum, condition.delayMean) = (0, 0)
    }

    /// Whether the rule blocks a piece of this size.
    func holds(_ bytesCount: Int) -> Bool {
        condition.isBlocked || bytesCount > condition.frameBytesMaximum
    }

    /// The delay of one piece, in nanoseconds. TCP turns lost and reordered packets into delays.
    func drawDelay(at now: WorldTime) -> Int64 {
        var delay = condition.delayMinimum + random.delay(around: condition.delayMean)
        delay += lag?.delay(at: now) ?? 0
        if random.chance(condition.reordering) {
            delay += random.delay(around: Self.reorderingDelay)
        }
        for losses in 0..<Self.retransmissionsMaximum {
            guard random.chance(condition.loss) else { break }
            delay += Self.retransmissionTimeout << losses
        }
        if delay > 0 { hitsCount += 1 }
        return delay
    }

    /// The piece after `damage`: cut off, or with one bit flipped.
    func damaged(_ bytes: Bytes) -> Bytes {
        hitsCount += 1
        let offset = random.below(bytes.count)
        guard damage == .flipsBit else { return bytes.slice(0..<offset) }
        var changed = bytes.array
        changed[offset] ^= 1 << random.below(8)
        return Bytes(changed)
    }
}
