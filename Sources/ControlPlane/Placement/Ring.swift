public import Base

/// Maps each user to a home node, the node to which the user's devices are sent.
///
/// All nodes must agree on a user's home node without a table of all users, and a node that joins
/// or leaves should make few users reconnect. So the range of user hashes is cut into 16,384 equal
/// arcs, and the ring stores only the owner of each arc. When the nodes change, `RingPlan` moves as
/// few arcs as possible.
///
/// For example, the first ring of n1, n2 and n3 gives them the arcs from 0, from 5,462 and from
/// 10,923. User 17 hashes to arc 10,611, so its home node is n2. When n4 joins, it gets 4,096 arcs
/// from the other three nodes, and the users of all other arcs keep their home nodes.
///
/// - Every arc has exactly one owner.
/// - The same nodes lead to the same ring on every machine.
/// - In a ring made by `balanced`, the numbers of arcs of two nodes differ by at most one.
///   `RingPlan` preserves this for nodes of equal weight.
public struct Ring: Hashable, Sendable, CustomStringConvertible {
    /// Adjacent arcs with the same owner.
    public struct Run: Hashable, Sendable {
        public let arcs: Range<UInt16>
        public let owner: NodeID

        public init(arcs: Range<UInt16>, owner: NodeID) {
            self.arcs = arcs
            self.owner = owner
        }
    }

    public let epoch: RingEpoch
    /// The owner of each arc.
    public let owners: [NodeID]
    /// All arcs, in ascending order. Adjacent runs have different owners.
    public let runs: [Run]
    /// The nodes that own arcs, in ascending order. They are stored and not computed, because the
    /// `welcome` frame of each new session needs them.
    public let nodes: [NodeID]

    /// - Precondition: one owner for each of `Limits.arcsCount` arcs.
    public init(epoch: RingEpoch, owners: [NodeID]) {
        invariant(owners.count == Int(Limits.arcsCount), "\(owners.count) owners of arcs")
        self.epoch = epoch
        self.owners = owners
        runs = Self.runs(of: owners)
        nodes = Set(runs.map(\.owner)).sorted()
    }

    private static func runs(of owners: [NodeID]) -> [Run] {
        var runs: [Run] = []
        var start = 0
        for arc in 1...owners.count where arc == owners.count || owners[arc] != owners[start] {
            runs.append(Run(arcs: UInt16(start)..<UInt16(arc), owner: owners[start]))
            start = arc
        }
        return runs
    }

    /// Creates the first ring of a cluster, with contiguous shares in the order of the node ids.
    ///
    /// - Parameter nodes: at least one. Order and duplicates do not matter.
    public static func balanced(over nodes: [NodeID], epoch: RingEpoch) -> Ring {
        let nodes = Set(nodes).sorted()
        invariant(!nodes.isEmpty, "no nodes for the ring")
        let arcs = Int(Limits.arcsCount)
        return Ring(epoch: epoch, owners: (0..<arcs).map { nodes[$0 * nodes.count / arcs] })
    }

    /// Returns the arc of a user: the top 14 bits of XXH64 (seed 0) over the eight little-endian
    /// bytes of the id. This never changes; the module's page has test vectors.
    public static func arc(of user: UserID) -> ArcID {
        ArcID(UInt16(XXH64.hash(user.rawValue) >> 50))
    }

    public func owner(of arc: ArcID) -> NodeID { owners[Int(arc.rawValue)] }

    /// Returns the user's home node.
    public func owner(of user: UserID) -> NodeID { owner(of: Self.arc(of: user)) }

    /// Returns the arcs of `node` as ascending ranges that do not touch each other. O(runs).
    public func arcs(of node: NodeID) -> [Range<UInt16>] {
        runs.filter { $0.owner == node }.map(\.arcs)
    }

    /// The number of arcs of each owner. Nodes without arcs are not included. O(runs).
    public var shares: SortedMap<NodeID, Int> {
        var shares = SortedMap<NodeID, Int>()
        for run in runs { shares[run.owner, default: 0] += run.arcs.count }
        return shares
    }

    public var description: String {
        "\(epoch): " + shares.map { "\($0.value) of \($0.key)" }.joined(separator: ", ")
    }

    /// Returns the number of arcs that have another owner in `other`.
    public func arcsMoved(to other: Ring) -> Int {
        owners.indices.count { owners[$0] != other.owners[$0] }
    }

    /// Returns the ring after this one.
    ///
    /// - Throws: if `delta` starts from another ring. The caller then needs a whole ring.
    public func applying(_ delta: RingDelta) throws(RingDeltaFailure) -> Ring {
        guard delta.previous == epoch else {
            throw .startsElsewhere(wanted: epoch, found: delta.previous)
        }
        var owners = owners
        for run in delta.changes {
            for arc in run.arcs { owners[Int(arc)] = run.owner }
        }
        return Ring(epoch: delta.epoch, owners: owners)
    }
}
