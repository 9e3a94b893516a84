import AdminWire
import Base

/// Tells a lasting overload from a burst, by the seconds in which this node has shed load.
///
/// To shed load is to refuse requests because the node or a group's leader cannot keep up. Requests
/// that are refused by a client's own rate limits do not count.
///
/// Overload has a problem code of its own, since `clients_refused` also counts rate limits and
/// waits a minute.
package struct OverloadWatch: Sendable {
    private struct Sample: Sendable {
        /// Whether this node could not keep up with reading its own clients.
        let isBehind: Bool
        let isShedding: Bool
    }

    /// An overload counts as lasting if this many of the kept samples have shed load. They need not
    /// be consecutive, because refused clients return in waves.
    private static let sheddingSamplesMinimum: Int = 10
    private static let samplesMaximum: Int = 30
    /// An overload is over after this many samples without shedding.
    private static let calmSamplesCount: Int = 5

    /// The oldest first.
    private var samples: [Sample] = []
    private var lastCounts: (gateway: UInt64, router: UInt64) = (0, 0)

    package init() {}

    /// Call it once a second.
    ///
    /// - Parameters:
    ///   - gatewayCount: the load that the node has shed since its start because it was behind.
    ///   - routerCount: the requests that it has refused because a group's leader was too slow.
    ///   - isBehind: whether the node cannot keep up with reading its own clients.
    package mutating func record(
        shedByGateway gatewayCount: UInt64, byRouter routerCount: UInt64, isBehind: Bool
    ) {
        // The node may have been behind only between two samples.
        let wasBehind: Bool = isBehind || gatewayCount > lastCounts.gateway
        let isShedding: Bool = wasBehind || routerCount > lastCounts.router
        lastCounts = (gatewayCount, routerCount)
        if samples.count == Self.samplesMaximum { samples.removeFirst() }
        samples.append(Sample(isBehind: wasBehind, isShedding: isShedding))
    }

    /// The symptom of a lasting overload, if there is one. If this node was behind in fewer than
    /// half of the samples that shed load, the groups' leaders are the bottleneck, so the symptom
    /// does not name this node.
    package func symptom(on node: NodeID) -> Symptom? {
        let sheddingCount: Int = samples.count(where: \.isShedding)
        guard sheddingCount >= Self.sheddingSamplesMinimum,
            samples.suffix(Self.calmSamplesCount).contains(where: \.isShedding)
        else { return nil }
        var symptom: Symptom = Symptom(.nodeOverloaded)
        symptom.seconds = UInt32(sheddingCount)
        if samples.count(where: \.isBehind) * 2 >= sheddingCount {
            symptom.node = node
            symptom.detail = "gets more requests than it can process, and sheds load"
        }
        return symptom
    }
}
