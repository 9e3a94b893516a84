import AdminWire
import Base
import Peering
import Settings

/// Keeps the latest `DelayTable`, and finds the slow disks and links that operators should know of.
package struct DelayWatch: Sendable {
    /// Elections and sends are sure to succeed while a sync and two round trips take no longer.
    private static let toleratedMaximum: Duration = .seconds(2)

    /// A delay is reported once so many readings in a row have shown it. One long sync, or one
    /// pause of the process, shows in fewer.
    private static let readingsMinimum = 4

    package private(set) var table: DelayTable
    /// This node's last readings, the oldest first.
    private var readings = [NodeDelays](repeating: NodeDelays(), count: readingsMinimum)
    /// The shortest round trip to each peer since this process started.
    private var shortest = SortedMap<NodeID, Duration>()

    package init(own: NodeID) { table = DelayTable(own: own) }

    package mutating func update(_ table: DelayTable) {
        self.table = table
        readings = readings.dropFirst() + [table[table.own] ?? NodeDelays()]
        for node in table.measuredNodes {
            guard let time = table[table.own]?.roundTrip(to: node) else { continue }
            shortest[node] = min(time, shortest[node] ?? time)
        }
    }

    /// Nil unless this node's disk is slow enough to lose its leaderships.
    package var diskSymptom: Symptom? {
        guard let sync = readings.map(\.sync).min(), sync > DelayTable.margin,
            !isPlanted(.slownessNotReported)
        else { return nil }
        var symptom = symptom(.diskSlow, on: table.own, "syncs", taking: sync)
        symptom.isCritical = sync > Self.toleratedMaximum
        return symptom
    }

    /// One for each node that this one blames for a slow link.
    package func linkSymptoms(places: [NodeDescription]) -> [Symptom] {
        guard let measured = table[table.own], !isPlanted(.slownessNotReported) else { return [] }
        var blamed = SortedMap<NodeID, [(end: NodeID, time: Duration, isCritical: Bool)]>()
        for peer in measured.roundTrips.keys {
            guard let time = readings.map({ $0.roundTrips[peer] ?? .zero }).min(), time > .zero
            else { continue }
            // A disk that is beyond the limit by itself has its own symptom.
            let sync = readings.map(\.sync).min() ?? .zero
            let isCritical =
                time * 2 + (sync > Self.toleratedMaximum ? .zero : sync) > Self.toleratedMaximum
            guard isCritical || DelayTable.isSlow(time, usual: usualRoundTrip(to: peer, places))
            else { continue }
            // The end with more such links is at fault. With equal counts, each end names itself.
            let isPeers = linksCount(of: peer, near: time) > linksCount(of: table.own, near: time)
            let (node, end) = isPeers ? (peer, table.own) : (table.own, peer)
            blamed[node, default: []].append((end, time, isCritical))
        }
        return blamed.map { node, links in
            let subject = "round trips to \(Diagnosis.names(links.map(\.end)))"
            var symptom = symptom(
                .linkSlow, on: node, subject, taking: links.map(\.time).max() ?? .zero)
            symptom.isCritical = links.contains(where: \.isCritical)
            return symptom
        }
    }

    /// Nodes in different zones may be far apart. Others should be close.
    private func usualRoundTrip(to peer: NodeID, _ places: [NodeDescription]) -> Duration {
        let zones = Set(places.filter { $0.id == peer || $0.id == table.own }.map(\.zone))
        return zones.count > 1 && !isPlanted(.distanceIsSlowness) ? shortest[peer] ?? .zero : .zero
    }

    /// How many links of `node` take more than half of `time`, or are silent. A node behind slow
    /// links reports late, so the measurements of the other ends count.
    private func linksCount(of node: NodeID, near time: Duration) -> Int {
        table.measuredNodes.count { table[$0]?.roundTrip(to: node) ?? time > time / 2 }
    }

    private func symptom(
        _ code: ProblemCode, on node: NodeID, _ subject: String, taking time: Duration
    ) -> Symptom {
        let milliseconds = UInt32(clamping: time.nanoseconds / 1_000_000)
        var symptom = Symptom(code, node: node, detail: "\(subject) take \(milliseconds) ms")
        symptom.milliseconds = milliseconds
        return symptom
    }
}
