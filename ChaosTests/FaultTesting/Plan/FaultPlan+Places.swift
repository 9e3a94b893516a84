import Base

/// The zone and the host of a node, both counted from 0.
public struct NodePlace: Hashable, Sendable {
    public var zone: Int
    public var host: Int

    public init(zone: Int, host: Int) { (self.zone, self.host) = (zone, host) }

    /// The one-way delay to `other` in a plan with `regions`, in nanoseconds. The round trips are
    /// about those between eastern America, western Europe and eastern Asia.
    public func delay(to other: NodePlace) -> Int64 {
        zone == other.zone
            ? 0 : [70, 150, 220][zone + other.zone - 1] * Nanoseconds.millisecond / 2
    }
}

extension FaultPlan {
    /// The place of each node. Every host has a node and every zone a host, as far as there are
    /// enough. Without `hosts` each node has its own host, and without `zones` each host has its
    /// own zone.
    public func places(_ chance: Chance) -> [NodePlace] {
        if let shape { return shape.places }
        var random = chance.stream(.settings).stream(2)
        func deal(_ count: Int, into sets: Int) -> [Int] {
            (0..<count).map { index in
                guard sets > 0, index >= sets else { return index }
                // Half of the rest go to the first set, so that one is often much larger.
                return !isUneven ? index % sets : random.chance(0.5) ? 0 : random.below(sets)
            }
        }
        let hostOfNode = deal(nodes, into: hosts)
        let zoneOfHost = deal(nodes, into: zones)
        return hostOfNode.map { NodePlace(zone: zoneOfHost[$0], host: $0) }
    }
}
