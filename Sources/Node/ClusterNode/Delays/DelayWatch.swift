import AdminWire
import Base
import Peering
import Raft
import Settings

/// Keeps the measured sync times and round trips (a `DelayTable`) for each of the last seconds.
/// From them it finds the slow disks and links, which it reports to operators as symptoms.
package struct DelayWatch: Sendable {
    /// Elections and sends are sure to succeed while a sync and two round trips together take at
    /// most this long. A symptom with a longer delay is critical.
    private static let toleratedMaximum: Duration = .seconds(2)

    /// A delay counts as steady once this many readings in a row have shown it. One long sync, or
    /// one pause of the process, shows in fewer.
    private static let steadyReadingsCount = 4
    /// The number of recent readings whose longest delays the time-outs allow for.
    private static let peakReadingsCount = 10
    /// The number of readings that are kept. There is one for each second.
    private static let readingsCount = 20

    /// The oldest first.
    private var tables: [DelayTable]
    /// The shortest round trip to each peer since this process started.
    private var shortest = SortedMap<NodeID, Duration>()

    package init(own: NodeID) {
        tables = Array(repeating: DelayTable(own: own), count: Self.readingsCount)
    }

    package var table: DelayTable { tables[tables.count - 1] }
    /// What this node has measured, the oldest first.
    private var readings: [NodeDelays] { tables.map { $0[$0.own] ?? NodeDelays() } }

    /// Adds the newest table.
    ///
    /// - Parameter isCorrection: the table is an extra one between two regular readings. It
    ///   replaces the last table, so that each table still stands for one second.
    package mutating func update(_ table: DelayTable, isCorrection: Bool = false) {
        var table = table
        for reading in readings.suffix(Self.peakReadingsCount) {
            for (peer, time) in reading.roundTrips {
                table.peakRoundTrips[peer] = max(time, table.peakRoundTrips[peer] ?? time)
            }
        }
        tables = (isCorrection ? tables.dropLast() : tables.dropFirst()) + [table]
        for node in table.measuredNodes {
            guard let time = table[table.own]?.roundTrip(to: node) else { continue }
            shortest[node] = min(time, shortest[node] ?? time)
        }
    }

    /// The delays for a group's Raft. A leader steps down if a quorum takes longer than
    /// `roundMaximum` to confirm a heartbeat. That limit grows with the delays among the other
    /// voters. The result has the largest `roundMaximum` of the last `peakReadingsCount` seconds,
    /// so that the leader gives way only to voters that have been fast all that time.
    package func raftDelays(of group: ReplicaGroupID, voters: [NodeID], _ settings: RaftSettings)
        -> RaftDelays
    {
        var delays = table.raftDelays(of: group, voters: voters, settings)
        // Skip the earlier tables if all of this node's own links have been fast.
        guard delays.roundMaximum != nil, !table.peakRoundTrips.isEmpty else { return delays }
        delays.roundMaximum = tables.suffix(Self.peakReadingsCount).compactMap {
            $0.raftDelays(of: group, voters: voters, settings).roundMaximum
        }.max()
        return delays
    }

    /// Nil unless this node's disk is so slow that the node should hand the groups that it leads to
    /// other nodes.
    package var diskSymptom: Symptom? {
        let syncs = readings.map(\.sync)
        guard let sync = Self.slowTime(in: syncs, usual: .zero) else { return nil }
        var symptom = symptom(.diskSlow, on: table.own, "syncs", taking: sync)
        symptom.isCritical = Self.steadyTime(in: syncs) > Self.toleratedMaximum
        return symptom
    }

    /// One symptom for each node that this one blames for a slow link.
    ///
    /// - Parameter places: the nodes, for their zones.
    package func linkSymptoms(places: [NodeDescription]) -> [Symptom] {
        let readings = readings
        // A disk that exceeds the limit by itself has its own symptom, so it is not counted here.
        var sync = Self.steadyTime(in: readings.map(\.sync))
        if sync > Self.toleratedMaximum { sync = .zero }
        var blamed = SortedMap<NodeID, [(end: NodeID, time: Duration, isCritical: Bool)]>()
        for peer in table.measuredNodes {
            let times = readings.map { $0.roundTrips[peer] ?? .zero }
            guard times.contains(where: { $0 > .zero }) else { continue }
            let steady = Self.steadyTime(in: times)
            let isCritical = steady * 2 + sync > Self.toleratedMaximum
            let usual = usualRoundTrip(to: peer, places)
            guard let time = isCritical ? steady : Self.slowTime(in: times, usual: usual) else {
                continue
            }
            // Blame the end that has more slow links. With equal counts, each end blames itself.
            // Each count is a total over all kept readings, so a link that is slow in three
            // readings adds 3. The peer is blamed only if its total exceeds this node's by at least
            // `steadyReadingsCount`. A smaller difference counts as equal, because the peer's
            // measurements arrive later.
            let excess = linksCount(of: peer, near: time) - linksCount(of: table.own, near: time)
            let blamesPeer = excess >= Self.steadyReadingsCount
            let (node, end) = blamesPeer ? (peer, table.own) : (table.own, peer)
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

    private static func steadyTime(in times: [Duration]) -> Duration {
        times.suffix(steadyReadingsCount).min() ?? .zero
    }

    /// The delay to report, or nil. A delay is reported if it is steady, or if it comes and goes
    /// and makes up a quarter of the readings.
    private static func slowTime(in times: [Duration], usual: Duration) -> Duration? {
        func isSlow(_ time: Duration) -> Bool { DelayTable.isMuchLonger(time, than: usual) }
        if isSlow(steadyTime(in: times)) { return steadyTime(in: times) }
        let slow = times.filter(isSlow).sorted()
        let periodsCount = zip([.zero] + times, times).count { !isSlow($0) && isSlow($1) }
        guard periodsCount > 1, slow.count * 4 >= times.count else { return nil }
        return slow[slow.count / 2]
    }

    /// The round trip that counts as normal: the shortest one seen between different zones, and
    /// zero within a zone.
    private func usualRoundTrip(to peer: NodeID, _ places: [NodeDescription]) -> Duration {
        let zones = Set(places.filter { $0.id == peer || $0.id == table.own }.map(\.zone))
        return zones.count > 1 ? shortest[peer] ?? .zero : .zero
    }

    /// How many links of `node` take more than half of `time`, or are silent, summed over the
    /// recent tables. A node behind slow links reports late, so this uses what the other end of
    /// each link has measured.
    private func linksCount(of node: NodeID, near time: Duration) -> Int {
        tables.reduce(0) { count, table in
            count + table.measuredNodes.count { table[$0]?.roundTrip(to: node) ?? time > time / 2 }
        }
    }

    private func symptom(
        _ code: ProblemCode, on node: NodeID, _ subject: String, taking time: Duration
    ) -> Symptom {
        let milliseconds = UInt32(clamping: time.nanoseconds / 1_000_000)
        var symptom = Symptom(code, node: node, detail: "\(subject) take \(milliseconds) ms")
        (symptom.milliseconds, symptom.seconds) = (milliseconds, .init(Self.steadyReadingsCount))
        return symptom
    }
}
