import Placement
import Base
import Settings
import ZooKeeperWire

/// Tracks since when each node has been registered or absent, and which nodes are flapping, that
/// is, disconnect too often. The tree shows only which nodes are registered now.
struct NodeWatch: Sendable {
    fileprivate struct Record {
        /// The node's last registration that could be decoded.
        var registration: NodeRegistration?
        /// Whether the present registration can be decoded.
        var isReadable = true
        /// The transaction that created the znode of the present or the last registration; nil if
        /// this `NodeWatch` has never seen the node registered.
        var created: Zxid?
        var presentSince: Instant?
        var absentSince: Instant
        /// Since when the node's registration has announced that the node is about to stop.
        var drainingSince: Instant?
        /// The latest times at which the node's registration ended, oldest first.
        var departures: [Instant] = []
    }

    /// The most departures that are remembered for one node. It must exceed the setting
    /// `departuresMaximum`, or no node would ever count as flapping.
    fileprivate static let departuresKept = 65

    private let settings: ControllerSettings
    /// What the configuration file says of each node.
    private let configured: SortedMap<NodeID, NodeRegistration>
    private let startedAt: Instant
    private var records = SortedMap<NodeID, Record>()
    private var roster = SortedMap<NodeID, NodeRecord>()

    init(
        settings: ControllerSettings, configured: SortedMap<NodeID, NodeRegistration>,
        startedAt: Instant
    ) {
        self.settings = settings
        self.configured = configured
        self.startedAt = startedAt
    }

    /// - Parameter named: the nodes that occur in the ring, an assignment or the node list.
    /// - Returns: the nodes that began to flap.
    mutating func update(
        _ members: SortedMap<NodeID, DecodedTables.Member>, roster: SortedMap<NodeID, NodeRecord>,
        named: Set<NodeID>, at now: Instant
    ) -> [NodeID] {
        self.roster = roster
        var flapping: [NodeID] = []
        for (id, member) in members where arrive(id, member, at: now) { flapping.append(id) }
        for id in records.keys where members[id] == nil { depart(id, at: now) }
        for id in named.sorted() where records[id] == nil {
            records[id] = Record(absentSince: startedAt)
        }
        forget(named: named, at: now)
        return flapping
    }

    /// Records that the node is registered. Returns true if it has just come back and is flapping.
    private mutating func arrive(
        _ id: NodeID, _ member: DecodedTables.Member, at now: Instant
    ) -> Bool {
        var record = records[id] ?? Record(absentSince: now)
        let isNewRegistration = record.created != member.created
        let wasKnown = record.created != nil
        if isNewRegistration, record.presentSince != nil { record.recordDeparture(at: now) }
        if isNewRegistration || record.presentSince == nil { record.presentSince = now }
        record.created = member.created
        record.isReadable = member.registration != nil
        record.registration = member.registration ?? record.registration
        let isDraining = record.registration?.isDraining == true
        record.drainingSince = isDraining ? record.drainingSince ?? now : nil
        records[id] = record
        return isNewRegistration && wasKnown && isFlapping(record, at: now)
    }

    private mutating func depart(_ id: NodeID, at now: Instant) {
        guard var record = records[id], record.presentSince != nil else { return }
        record.presentSince = nil
        record.absentSince = now
        record.recordDeparture(at: now)
        records[id] = record
    }

    /// Drops the records of absent nodes that no table names, once their last departure no longer
    /// counts for flapping.
    private mutating func forget(named: Set<NodeID>, at now: Instant) {
        for (id, record) in records where record.presentSince == nil && !named.contains(id) {
            let isRecent = record.departures.last.map { now - $0 <= settings.flapWindow } ?? false
            if !isRecent { records[id] = nil }
        }
    }

    private func isFlapping(_ record: Record, at now: Instant) -> Bool {
        record.departures.count { now - $0 <= settings.flapWindow } > settings.departuresMaximum
    }

    // MARK: Queries

    func isPresent(_ id: NodeID) -> Bool { records[id]?.presentSince != nil }

    func registration(of id: NodeID) -> NodeRegistration? {
        records[id]?.registration ?? configured[id]
    }

    /// The node's host and zone.
    func place(of id: NodeID) -> PlacementNode? {
        roster[id].map { PlacementNode(id: id, host: $0.host, zone: $0.zone) }
            ?? registration(of: id).map { PlacementNode(id: id, host: $0.host, zone: $0.zone) }
    }

    /// Whether a majority of the voters is registered, which a change of voters needs.
    func hasQuorum(_ voters: [NodeID]) -> Bool { voters.count(where: isPresent) > voters.count / 2 }

    /// Whether at least half of the voters have been away for `crashGrace`. A shorter loss of the
    /// quorum is not reported.
    func hasLostQuorum(_ voters: [NodeID], at now: Instant) -> Bool {
        let lost = voters.count { isAway($0, for: settings.crashGrace, at: now) }
        return voters.count - lost <= voters.count / 2
    }

    /// Whether the node is registered, its registration can be decoded, and it is not flapping or
    /// has stayed for `flapDelay` since.
    func isSteady(_ id: NodeID, at now: Instant) -> Bool {
        records[id].map { isSteady($0, at: now) } ?? false
    }

    private func isSteady(_ record: Record, at now: Instant) -> Bool {
        guard let since = record.presentSince, record.isReadable else { return false }
        return !isFlapping(record, at: now) || now - since >= settings.flapDelay
    }

    func isAway(_ id: NodeID, for grace: Duration, at now: Instant) -> Bool {
        guard let record = records[id], record.presentSince == nil else { return false }
        return now - record.absentSince >= graceOnceSeen(record, grace)
    }

    /// The registered nodes that have been draining for at least `grace`.
    func draining(for grace: Duration, at now: Instant) -> Set<NodeID> {
        Set(
            records.filter { _, record in
                record.presentSince != nil
                    && record.drainingSince.map { now - $0 >= grace } == true
            }.map(\.key))
    }

    /// The nodes as the ring's planner should see them.
    ///
    /// - Parameter owners: the nodes that have arcs of the ring now.
    func ringNodes(owners: [NodeID], at now: Instant) -> [RingNode] {
        records.compactMap { id, record in
            var state = state(record, isOwner: owners.contains(id), at: now)
            // If an operator has drained the node and it is absent, its arcs move without a grace
            // period.
            if roster[id]?.state ?? .active != .active { state = isPresent(id) ? .draining : nil }
            guard let state else { return nil }
            return registration(of: id)?.ringNode(id, state: state)
                ?? RingNode(id: id, state: state)
        }
    }

    /// Nil for an absent node that owns no arcs, or whose grace period has ended.
    private func state(_ record: Record, isOwner: Bool, at now: Instant) -> RingNode.State? {
        guard record.presentSince != nil else {
            return isOwner && now - record.absentSince < ringGrace(record) ? .away : nil
        }
        guard record.isReadable else { return .unsteady }
        if record.registration?.isDraining == true { return .draining }
        return isSteady(record, at: now) ? .active : .unsteady
    }

    /// The next time after `now` at which a grace period or delay ends; nil if there is none.
    func nextDeadline(after now: Instant) -> Instant? {
        var deadlines: [Instant] = []
        for record in records.values {
            if let since = record.presentSince {
                deadlines.append(since + settings.flapDelay)
                deadlines += record.drainingSince.map { [$0 + settings.leaderGrace] } ?? []
            } else {
                deadlines.append(record.absentSince + ringGrace(record))
                for grace in [settings.replicaGrace, settings.leaderGrace, settings.crashGrace] {
                    deadlines.append(record.absentSince + graceOnceSeen(record, grace))
                }
            }
        }
        return deadlines.filter { $0 > now }.min()
    }

    /// How long an absent node keeps its arcs of the ring.
    private func ringGrace(_ record: Record) -> Duration {
        // A node that announced its stop is not waited for.
        if record.created != nil, record.registration?.isDraining == true { return .zero }
        return graceOnceSeen(record, settings.crashGrace)
    }

    /// Returns `grace`, or a longer time for a node that was never seen, which may still be
    /// starting.
    private func graceOnceSeen(_ record: Record, _ grace: Duration) -> Duration {
        record.created == nil ? max(grace, settings.firstSightGrace) : grace
    }
}

extension NodeWatch.Record {
    fileprivate mutating func recordDeparture(at now: Instant) {
        departures.append(now)
        if departures.count > NodeWatch.departuresKept { departures.removeFirst() }
    }
}
