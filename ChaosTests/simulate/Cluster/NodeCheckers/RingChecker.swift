import Base
import ClusterNode
import FaultTesting
import Placement

/// Checks the ring and fencing after each turn (iteration of the event loop) of a node. A node is
/// fenced while it cannot confirm its registration, and must then reject clients.
///
/// - *OneOwnerPerArc*: nodes with the same epoch follow the same ring, and no process returns to an
///   earlier epoch.
/// - *FencedServesNothing*: a node that serves clients is registered in the newest known tree. A
///   fenced node has no sessions.
struct RingChecker: Sendable {
    private var rings: SortedMap<RingEpoch, Ring> = SortedMap()
    /// The epoch that each node followed after its last turn; nil in a new process.
    private var followed: [RingEpoch?]
    private var newest = LogIndex.zero
    private var registered: [NodeID] = []
    private(set) var fencesCount = 0
    private var fenced: [Bool]
    /// How often a node was seen with a new ring, and how often while it was fenced.
    private(set) var ringsCount: Int = 0
    private(set) var fencedTurnsCount: Int = 0

    init(nodes: Int) {
        followed = Array(repeating: nil, count: nodes)
        fenced = Array(repeating: true, count: nodes)
    }

    mutating func processStarted(node: Int) {
        followed[node] = nil
        fenced[node] = true
    }

    /// Does not change the node. It is `inout` so that it is not copied.
    @inline(never)
    mutating func observe(
        _ instance: inout NodeInstance, on node: Int, into violations: inout [Violation]
    ) {
        checkRing(instance.ring, on: node, into: &violations)
        checkFence(&instance, on: node, into: &violations)
    }

    private mutating func checkRing(
        _ ring: Ring, on node: Int, into violations: inout [Violation]
    ) {
        let before = followed[node]
        guard before != ring.epoch else { return }
        ringsCount += 1
        followed[node] = ring.epoch
        if let before, ring.epoch < before {
            violations.append(
                Violation("OneOwnerPerArc", "n\(node + 1) returns from \(before) to \(ring.epoch)"))
        }
        // Epoch 0 is the ring of a configuration file, which no node follows once it has read the
        // tree.
        guard ring.epoch > RingEpoch(0) else { return }
        if let known = rings[ring.epoch] {
            guard known.owners != ring.owners else { return }
            let arcs = known.arcsMoved(to: ring)
            violations.append(
                Violation(
                    "OneOwnerPerArc",
                    "\(arcs) arcs have two owners in \(ring.epoch), according to n\(node + 1)"))
        } else {
            rings[ring.epoch] = ring
        }
    }

    private mutating func checkFence(
        _ instance: inout NodeInstance, on node: Int, into violations: inout [Violation]
    ) {
        let applied = instance.applied(of: GroupNumbers.coordination)
        if applied > newest, let nodes = instance.registeredNodes {
            newest = applied
            registered = nodes
        }
        if instance.isFenced, !fenced[node] { fencesCount += 1 }
        fenced[node] = instance.isFenced
        if instance.isFenced {
            fencedTurnsCount += 1
            guard instance.sessionsCount > 0 else { return }
            violations.append(
                Violation(
                    "FencedServesNothing",
                    "n\(node + 1) is fenced and has \(instance.sessionsCount) sessions"
                ))
        } else if !registered.contains(NodeID(UInt16(node + 1))) {
            violations.append(
                Violation(
                    "FencedServesNothing",
                    "n\(node + 1) serves clients but is not registered: \(registered)"))
        }
    }
}
