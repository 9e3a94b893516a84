import Base
import Peering
import Placement
import Raft
import Settings

/// The sync times and round trips that this node and its responsive peers have measured. It derives
/// Raft's time-outs from them, and tells which voter of a group is slow.
///
/// It compares a node with the fastest majority of the other voters, so leadership moves only if
/// that helps.
package struct DelayTable: Sendable {
    package typealias Delay = RaftDelays.Delay

    /// A time counts as slow if it exceeds the usual one by this much, and is also twice as long.
    package static let margin: Duration = .milliseconds(200)
    /// A node whose round trip to the coordination group's leader is longer than this may fail to
    /// confirm its registration in time, and get fenced.
    private static let confirmationRoundTripMaximum: Duration = .seconds(1)

    package let own: NodeID
    /// This node and the peers that it hears, that is, the responsive ones. A peer that does not
    /// report its delays has nil.
    private let nodes: SortedMap<NodeID, NodeDelays?>
    /// This node's longest round trip to each peer in the last seconds. Time-outs allow for these
    /// peaks, or a delay that comes and goes would depose the leader each time.
    var peakRoundTrips = SortedMap<NodeID, Duration>()

    package init(own: NodeID, nodes: SortedMap<NodeID, NodeDelays?> = SortedMap()) {
        self.own = own
        self.nodes = nodes
        peakRoundTrips = self[own]?.roundTrips ?? SortedMap()
    }

    package static func isMuchLonger(_ time: Duration, than usual: Duration) -> Bool {
        time > usual + margin && time > usual * 2
    }

    subscript(node: NodeID) -> NodeDelays? { nodes[node] ?? nil }

    /// The nodes that report, this one included.
    var measuredNodes: [NodeID] { nodes.keys.filter { self[$0] != nil } }
    /// The nodes that report a log write that has taken long enough to count as stalled.
    var hangingNodes: [NodeID] {
        nodes.keys.filter { self[$0]?.sync ?? .zero >= .seconds(DiskWork.log.timeoutSeconds) }
    }
    var longestRoundTrip: Duration { self[own]?.roundTrips.values.max() ?? .zero }

    // MARK: Time-outs

    /// The delays of the fastest majority of `voters`, as seen from this node. If it hears no
    /// majority, they are the delays of the slowest voter that it hears.
    package func quorumDelay(of voters: [NodeID]) -> Delay {
        delay(ofFastest: voters.count / 2 + 1, among: voters)
    }

    package func raftDelays(of group: ReplicaGroupID, voters: [NodeID], _ settings: RaftSettings)
        -> RaftDelays
    {
        var delays = RaftDelays()
        delays.quorum = quorumDelay(of: voters)
        delays.slowest = delay(ofFastest: voters.count, among: voters)
        // A leader steps down if a quorum takes longer than `roundMaximum` to confirm a heartbeat.
        // A slow leader of the coordination group gets healthy nodes fenced, so its limit is short.
        // Another leader has a limit only while it is slow, and a longer one: it can take the time
        // to transfer its leadership, and a burst of writes should not depose it.
        let isUrgent = group == GroupNumbers.coordination
        guard isUrgent || isSlow(own, among: voters) else { return delays }
        let limit = settings.quorumTimeout * (isUrgent ? 1 : 2)
        delays.roundMaximum = delay(of: voters, without: own).map { limit + $0.answerAllowance }
        return delays
    }

    private func delay(ofFastest count: Int, among voters: [NodeID]) -> Delay {
        let heard = voters.filter { nodes[$0] != nil }.map {
            Delay(sync: self[$0]?.sync ?? .zero, roundTrip: peakRoundTrips[$0] ?? .zero)
        }
        return heard.sorted { $0.sync + $0.roundTrip < $1.sync + $1.roundTrip }.prefix(count)
            .reduce(Delay()) {
                Delay(sync: max($0.sync, $1.sync), roundTrip: max($0.roundTrip, $1.roundTrip))
            }
    }

    // MARK: Comparing voters

    /// Whether a majority of `voters` would be much faster without `node` than with `node` as their
    /// leader.
    package func isSlow(_ node: NodeID, among voters: [NodeID]) -> Bool {
        guard let measured = self[node], measured.sync > .zero || !measured.roundTrips.isEmpty,
            let others = delay(of: voters, without: node)
        else { return false }
        let time = roundTrip(from: node, toFastest: voters.count / 2 + 1, among: voters)
        return Self.isMuchLonger(measured.sync, than: others.sync)
            || Self.isMuchLonger(time ?? .zero, than: others.roundTrip)
    }

    /// Each node confirms its registration with the leader of the coordination group. So in that
    /// group a voter is also slow if one of its links is slow, while another voter has no such
    /// link.
    package func isSlow(_ node: NodeID, in group: ReplicaGroupID, among voters: [NodeID]) -> Bool {
        if isSlow(node, among: voters) { return true }
        guard group == GroupNumbers.coordination,
            let (peer, time) = self[node]?.roundTrips.max(by: { $0.1 < $1.1 }),
            time > Self.confirmationRoundTripMaximum
        else { return false }
        return voters.contains { voter in
            guard voter != peer, let other = self[voter],
                !Self.isMuchLonger(other.sync, than: self[node]?.sync ?? .zero),
                other.roundTrip(to: peer) != nil
            else { return false }
            return Self.isMuchLonger(time, than: other.roundTrips.values.max() ?? .zero)
        }
    }

    /// The delays of the fastest majority that does not include `node`; nil if no such majority is
    /// measured.
    private func delay(of voters: [NodeID], without node: NodeID) -> Delay? {
        let (others, majority) = (voters.filter { $0 != node }, voters.count / 2 + 1)
        let syncs = others.compactMap { self[$0]?.sync }.sorted()
        let trips = others.compactMap { roundTrip(from: $0, toFastest: majority, among: others) }
        guard syncs.count >= majority, let best = trips.min() else { return nil }
        return Delay(sync: syncs[majority - 1], roundTrip: best)
    }

    /// The round trip within which `node` reaches `count` of the voters; nil if fewer are measured.
    private func roundTrip(from node: NodeID, toFastest count: Int, among voters: [NodeID])
        -> Duration?
    {
        voters.compactMap { self[node]?.roundTrip(to: $0) }.sorted().dropFirst(count - 1).first
    }
}
