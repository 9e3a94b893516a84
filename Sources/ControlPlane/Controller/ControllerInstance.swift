public import Base
public import Settings
public import ZooKeeperWire
import Placement

/// Plans the changes to the ring and to the groups' assignments, which say which nodes should vote
/// and lead. It acts only on the leader of the coordination group, reads the tree, and proposes one
/// change to the tree at a time.
///
/// idle ──leadershipDidBegin──▶ leading ──commit──▶ change under way ──changeDidFinish──▶ leading
///
/// The leader can change at any moment, so the next controller must be able to continue from the
/// tree alone:
///
/// - Each change is one multi that checks the versions of the znodes from which it was planned. A
///   late change of a former controller is refused if those znodes have changed.
/// - Only the times that `ClusterWatch` measures, such as how long a node has been absent, are not
///   in the tree. So the other voters of the coordination group measure them too.
public struct ControllerInstance: Sendable {
    private struct Leading: Sendable {
        var underWay: (id: ControllerChangeID, change: ControllerChange, since: Instant)?
        var retryAt: Instant?
        /// Since when a change of the ring has been pending.
        var ringWantedSince: Instant?
        var ringChangedAt: Instant
        /// When arcs of the ring last moved although their owners had not left.
        var voluntaryMovedAt: Instant
        var groupChangedAt: Instant
        /// The problems that were logged and still hold.
        var reported: Set<ControllerObservation> = []
    }

    private let planner: ControllerPlanner
    private let settings: ControllerSettings
    /// Nil until this node's replica of the tree has been up to date for the first time.
    private var watch: ClusterWatch?
    private var leading: Leading?
    /// Stored, because comparing `leading` with nil copies it.
    public private(set) var isLeading = false
    /// The highest ring epoch that this controller has seen. It is kept across leaderships, so that
    /// a ring that must be created again gets a higher epoch.
    private var epochSeen = RingEpoch(0)
    private var changesCount: UInt64 = 0
    /// When `timeDidAdvance` should be called at the latest; nil if nothing is waited for.
    public private(set) var nextDeadline: Instant?

    public init(foundation: ControllerFoundation, settings: ControllerSettings) {
        planner = ControllerPlanner(foundation: foundation, settings: settings)
        self.settings = settings
    }

    /// Whether the caller should report changes of the tree with `treeDidChange`.
    public var isWatching: Bool { watch.map { $0.pausedAt == nil } ?? false }

    /// Call this when this node can become the leader and its replica of the tree is up to date.
    /// Then call `treeDidChange`.
    public mutating func beginWatching(at now: Instant) {
        // After a long pause the measured times are dropped, because an absent node may have come
        // back unseen and gone away again.
        if let since = watch?.pausedAt, now - since > settings.flapWindow { watch = nil }
        watch = watch ?? ClusterWatch(foundation: planner.foundation, settings: settings, at: now)
        watch?.resume(at: now)
    }

    /// Call this when this node does not lead and its replica of the tree may be outdated.
    public mutating func stopWatching(at now: Instant) {
        invariant(!isLeading, "a leader sees the present tree")
        watch?.pause(at: now)
    }

    /// Call this when this node leads the coordination group and has applied all entries that were
    /// committed before. Then call `treeDidChange`.
    public mutating func leadershipDidBegin(at now: Instant) {
        beginWatching(at: now)
        // Assume that the previous controller has just made each kind of change, so that the rate
        // limits also hold across a change of leader.
        leading = Leading(ringChangedAt: now, voluntaryMovedAt: now, groupChangedAt: now)
        isLeading = true
        nextDeadline = nil
    }

    /// A proposed change may still be committed. The next leader then finds it in the tree.
    public mutating func leadershipDidEnd() {
        leading = nil
        isLeading = false
        nextDeadline = nil
    }

    /// Call this after every log entry that changed something at or below `/rookery`.
    public mutating func treeDidChange(
        _ facts: ControllerFacts, at now: Instant, into directives: inout [ControllerDirective]
    ) {
        guard isWatching, let flapping = watch?.update(facts, at: now), isLeading,
            let tables = watch?.tables
        else { return }
        epochSeen = max(epochSeen, tables.ring?.epoch ?? epochSeen)
        directives += flapping.map { .observe(.flapping($0)) }
        report(tables, at: now, into: &directives)
        plan(at: now, into: &directives)
    }

    /// - Parameter error: why the multi was refused; nil if it was applied.
    public mutating func changeDidFinish(
        _ id: ControllerChangeID, error: ZooKeeperError?, at now: Instant,
        into directives: inout [ControllerDirective]
    ) {
        guard let underWay = leading?.underWay, underWay.id == id else { return }
        leading?.underWay = nil
        // Whether the change was applied or refused, the call of `treeDidChange` with the latest
        // tree may still be to come. Planning at once would use outdated versions.
        leading?.retryAt = now + settings.retryDelay
        if let error {
            directives.append(.observe(.refused(underWay.change.reason, error)))
        } else {
            record(underWay.change, at: now)
        }
        plan(at: now, into: &directives)
    }

    public mutating func timeDidAdvance(
        to now: Instant, into directives: inout [ControllerDirective]
    ) {
        guard let deadline = nextDeadline, now >= deadline else { return }
        if let tables = watch?.tables { report(tables, at: now, into: &directives) }
        plan(at: now, into: &directives)
    }

    private mutating func record(_ change: ControllerChange, at now: Instant) {
        switch change.reason {
        case .bootstrap, .format, .clusterID, .record, .gone, .partitions, .accounts, .retirement:
            break
        case .ring(let epoch, _, let voluntaryArcsCount, _):
            epochSeen = max(epochSeen, epoch)
            leading?.ringChangedAt = now
            leading?.ringWantedSince = nil
            if voluntaryArcsCount > 0 { leading?.voluntaryMovedAt = now }
        case .replica, .leader, .voterAdded, .voterRemoved, .move, .wayBack, .orderExpired, .split:
            leading?.groupChangedAt = now
        }
    }

    // MARK: Planning

    private mutating func plan(at now: Instant, into directives: inout [ControllerDirective]) {
        guard isLeading, let tables = watch?.tables else { return }
        var deadlines: [Instant] = []
        if let underWay = leading?.underWay {
            let due = underWay.since + settings.changeTimeout
            guard now >= due else {
                nextDeadline = due
                return
            }
            leading?.underWay = nil
        }
        if let retryAt = leading?.retryAt, now < retryAt {
            nextDeadline = retryAt
            return
        }
        // `planner.record` updates a node's record in the node list.
        let change =
            tableChange(tables)
            ?? ringChange(tables, at: now, &deadlines)
            ?? planner.record(tables)
            ?? groupChange(tables, at: now, &deadlines)
        if let change {
            changesCount += 1
            let id = ControllerChangeID(changesCount)
            leading?.underWay = (id, change, now)
            directives.append(.commit(id, change))
            nextDeadline = now + settings.changeTimeout
            return
        }
        deadlines += [watch?.nextDeadline(after: now)].compactMap(\.self)
        nextDeadline = deadlines.min()
    }

    /// The next change that depends only on the tree, and not on a grace period or a rate limit. In
    /// this order, it creates missing znodes, writes the cluster's id, enters the successors of a
    /// split in the partition map, deletes the assignment of a split group, or marks a leaving node
    /// as gone.
    private func tableChange(_ tables: DecodedTables) -> ControllerChange? {
        if let change = planner.bootstrap(tables, epochSeen: epochSeen) { return change }
        if let change = planner.identification(tables) { return change }
        return planner.publication(tables) ?? planner.retirement(tables)
            ?? planner.removal(tables)
    }

    /// The next change of the ring, if it is due. It waits for `coalesceDelay`, so that events
    /// close together make one epoch. Steps that move arcs whose owners have not left are
    /// `stepInterval` apart.
    private mutating func ringChange(
        _ tables: DecodedTables, at now: Instant, _ deadlines: inout [Instant]
    ) -> ControllerChange? {
        guard let state = leading, let watch, let owners = tables.ring?.nodes else { return nil }
        var voluntaryArcsMaximum = settings.arcsPerStepMaximum
        let nextStep = state.voluntaryMovedAt + settings.stepInterval
        if now < nextStep {
            voluntaryArcsMaximum = 0
            deadlines.append(nextStep)
        }
        let change = planner.ring(
            tables, nodes: watch.nodes.ringNodes(owners: owners, at: watch.time(at: now)),
            voluntaryArcsMaximum: voluntaryArcsMaximum)
        guard let change else {
            leading?.ringWantedSince = nil
            return nil
        }
        let wantedSince = state.ringWantedSince ?? now
        leading?.ringWantedSince = wantedSince
        let due = max(wantedSince, state.ringChangedAt) + settings.coalesceDelay
        guard now >= due else {
            deadlines.append(due)
            return nil
        }
        return change
    }

    private func groupChange(
        _ tables: DecodedTables, at now: Instant, _ deadlines: inout [Instant]
    ) -> ControllerChange? {
        guard let state = leading, let watch else { return nil }
        // Nodes do not serve a format below `oldestServed`, so no leader could carry a change out
        // until the cluster has upgraded.
        guard tables.isFormatServed else { return nil }
        let due = state.groupChangedAt + settings.groupChangeInterval
        guard now >= due else {
            deadlines.append(due)
            return nil
        }
        return GroupPlanner(
            tables, watch: watch.nodes, balance: watch.balance, settings: settings,
            at: watch.time(at: now)
        ).next()
    }

    // MARK: Reporting

    /// Reports undecodable znodes and groups without a quorum, each once when the problem begins.
    /// Also reports when a znode can be decoded again.
    private mutating func report(
        _ tables: DecodedTables, at now: Instant, into directives: inout [ControllerDirective]
    ) {
        guard let state = leading, let watch else { return }
        var troubles: [ControllerObservation] = tables.undecodable.map {
            .undecodable($0.key, $0.value)
        }
        for (id, assignment) in tables.groups {
            let voters = tables.facts.votersInForce[id] ?? assignment.voters
            guard watch.nodes.hasLostQuorum(voters, at: watch.time(at: now)) else { continue }
            troubles.append(.withoutQuorum(id))
        }
        for trouble in troubles where !state.reported.contains(trouble) {
            directives.append(.observe(trouble))
        }
        let repaired = state.reported.compactMap { observation -> ZnodePath? in
            guard case .undecodable(let path, _) = observation else { return nil }
            return tables.undecodable[path] == nil ? path : nil
        }
        for path in repaired.sorted() { directives.append(.observe(.readable(path))) }
        leading?.reported = Set(troubles)
    }
}
