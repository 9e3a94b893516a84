import Base
import Controller
import Coordination
import NodeReplicas
import Placement
import Settings
import ZooKeeperWire

/// The cluster's tables, as this node read them last in its replica of the tree.
///
/// A table that is missing or does not decode changes nothing: the last good one stays in force.
struct ClusterTables: Sendable {
    enum Change: Hashable, Sendable {
        case ring
        case format
        case settings
        /// The tree's partition map has replaced that of the configuration file.
        case firstMap
        case roster
        case undecodable(ZnodePath, DecodeFailure)
    }

    /// The identity with which a node reads the tree.
    static let reader = [ClusterSession.identity]

    /// The cluster format. It is `.first` while its table is missing, and never decreases.
    private(set) var format = ClusterFormat.first
    /// Nil in a format without `Feature.clusterID`.
    private(set) var clusterID: ClusterID?
    /// Nil as long as each node follows its configuration file.
    @OnHeap private(set) var settings: SettingsTable?
    /// Whether the tree has all tables. Until then, it is unknown which rules the groups follow.
    private(set) var areComplete = false
    private(set) var ring: Ring
    /// The map by which this node sends requests about chats. A successor appears in it when the
    /// router has switched to it, which may be before or after it appears in the tree's map.
    private(set) var partitions: PartitionMap
    /// The map that the controller has written into the tree (published); nil until this node has
    /// read it.
    @OnHeap private(set) var publishedPartitions: PartitionMap?
    /// The routing map and the published map of the membership groups.
    private(set) var accounts = PartitionMap.firstAccounts
    @OnHeap private(set) var publishedAccounts: PartitionMap?
    /// All groups, including split parents and planned successors, ascending. They are those of the
    /// configuration file until this node has read the partition map.
    private(set) var groups: [GroupPlan]
    /// The node list. Empty in a format without `Feature.roster`.
    private(set) var roster = SortedMap<NodeID, NodeRecord>()
    /// The nodes that have not been removed (`gone`), ascending. A node that only the configuration
    /// file names is among them, because it needs a replica of the tree before it can get into the
    /// node list.
    private(set) var nodes: [NodeDescription]
    /// The voters and the leader that each group should have.
    private(set) var assignments = SortedMap<ReplicaGroupID, GroupAssignment>()
    /// The voters that each group has, as its leader has written them into the tree.
    private(set) var voters = SortedMap<ReplicaGroupID, [NodeID]>()
    /// The latest recovery of each group that has lost its majority for good.
    private(set) var recoveries = SortedMap<ReplicaGroupID, GroupRecovery>()
    /// The successors whose entry in `recoveries` is their parent's, because the tree does not have
    /// that recovery for the successor itself.
    private(set) var inheritedRecoveries: Set<ReplicaGroupID> = []
    /// When the last backup was completed; nil if none was.
    private(set) var lastBackup: WallTime?
    /// When somebody first tried to make a backup; nil if nobody has.
    @OnHeap private(set) var firstBackupAttempt: WallTime?
    /// When the cluster began: the time at which the first controller created the ring's znode.
    private(set) var began: WallTime?
    /// Paths whose newest bytes do not decode, ascending. Their last good tables are in force.
    private(set) var undecodable: [String] = []
    /// The change that wrote the newest bytes of each path, and their version.
    private var seen = SortedMap<ZnodePath, (change: Zxid, version: Int32)>()
    /// Limits of the configuration file that were reported as ignored, because the cluster has
    /// another value.
    private var reportedLimits: Set<String> = []

    init(
        ring: Ring, partitions: PartitionMap, groups: [GroupPlan] = [],
        nodes: [NodeDescription] = []
    ) {
        (self.groups, self.nodes) = (groups.sorted { $0.id < $1.id }, nodes)
        self.ring = ring
        self.partitions = partitions
    }

    /// Whether this program serves clients in the cluster's format. False while the cluster waits
    /// for its upgrade, and until this node has read the format.
    var isFormatServed: Bool { format >= .oldestServed }

    /// The version of the data that was read last; nil if the znode did not exist.
    func version(of path: ZnodePath) -> Int32? { seen[path]?.version }

    static func voters(of group: ReplicaGroupID) -> ZnodePath {
        RookeryPaths.group(group).child(named: "voters")
    }

    /// Creates the znode, or replaces the version that was read last.
    func writing(_ data: Bytes, to path: ZnodePath) -> MultiOperation {
        guard let version = version(of: path) else {
            return .create(CreateRequest(path: path, data: data, mode: .persistent))
        }
        return .setData(SetDataRequest(path: path, data: data, version: version))
    }

    /// Replaces a group's assignment. Every change of its voters must be written with this, because
    /// it also records the former voters.
    func assigning(_ next: GroupAssignment, to group: ReplicaGroupID) -> MultiOperation {
        let stored = next.superseding(assignments[group])
        return writing(stored.encoded(), to: RookeryPaths.group(group))
    }

    /// The node that should lead the group. The configuration file decides until the tree has the
    /// group's assignment.
    func preferredLeader(of group: ReplicaGroupID) -> NodeID? { plan(of: group)?.preferredLeader }

    // MARK: Groups

    /// Nil if the cluster has no such group.
    func plan(of group: ReplicaGroupID) -> GroupPlan? {
        let place = groups.indices.lowerBound { groups[$0].id < group }
        return place < groups.count && groups[place].id == group ? groups[place] : nil
    }

    /// The nodes that vote in the group, shall vote, or may still vote. A node that is gone cannot.
    func possibleVoters(of group: ReplicaGroupID) -> [NodeID] {
        let assigned = assignments[group]?.possibleVoters ?? plan(of: group)?.voters ?? []
        return assigned.filter { roster[$0]?.state != .gone } + (voters[group] ?? [])
    }

    /// The assigned groups whose voters no leader has written into the tree yet, ascending.
    var unfoundedGroups: [ReplicaGroupID] { assignments.keys.filter { voters[$0] == nil } }

    /// Whether the group is one with which clusters begin, and the published map no longer has it
    /// because it was split. Configuration files may still name it, and so may a tree that was
    /// recovered.
    func hasOutgrown(_ group: ReplicaGroupID) -> Bool {
        guard group != GroupNumbers.coordination, !GroupNumbers.isSuccessor(group) else {
            return false
        }
        return publishedMap(like: group)?.contains(group) == false
    }

    /// The partitions of a group; nil if the tables do not say them.
    func share(of group: ReplicaGroupID) -> GroupShare? {
        assignments[group]?.partitions.map { GroupShare(group, partitions: $0) }
            ?? (publishedMap(like: group) ?? map(like: group)).shares.first { $0.group == group }
    }

    /// The routing map of the group's kind.
    func map(like group: ReplicaGroupID) -> PartitionMap {
        GroupNumbers.storesAccounts(group) ? accounts : partitions
    }

    func publishedMap(like group: ReplicaGroupID) -> PartitionMap? {
        GroupNumbers.storesAccounts(group) ? publishedAccounts : publishedPartitions
    }

    /// The groups that have the partitions of a retired group; nil unless it is retired. A group is
    /// retired when it was split and the controller has deleted its assignment.
    ///
    /// A new replica of the tree lacks the group's assignment too. So a missing assignment counts
    /// only if the tree has the successors' assignments, which were written later.
    func successors(ofRetired share: GroupShare) -> [GroupShare]? {
        guard let successors = publishedMap(like: share.group)?.successors(of: share),
            version(of: RookeryPaths.group(share.group)) == nil,
            successors.allSatisfy({ version(of: RookeryPaths.group($0.group)) != nil })
        else { return nil }
        return successors
    }

    /// The router has switched the requests of a split group to these successors.
    mutating func route(to successors: [GroupShare]) {
        if successors.contains(where: { GroupNumbers.storesAccounts($0.group) }) {
            accounts = accounts.succeeded(by: successors)
        } else {
            partitions = partitions.succeeded(by: successors)
        }
    }

    // MARK: Limits

    /// The limits in force: those of the cluster, or of the configuration file of a cluster that
    /// has none yet.
    func limits(or file: NodeSettings) -> MachineLimits { settings?.limits ?? file.limits }

    /// The rules that the tables ask for; nil in a format whose Raft logs hold no rules, and until
    /// this node has read the tables.
    func wantedRules(_ plan: NodePlan, replicas: ReplicaSet) -> MachineRules? {
        guard format.has(.loggedRules), plan.formats.contains(format), let settings else {
            return nil
        }
        let version = MachineRules.newestVersion(in: format)
        // The number of message groups with which the cluster began. No group splits before the
        // coordination group's log has that number.
        let shardsCount =
            replicas.loggedRules(of: GroupNumbers.coordination)?.shardsCount
            ?? UInt16(partitions.shardsCount)
        if isPlanted(.leaderProposesItsFile) {
            return MachineRules(
                version: version, revision: replicas.latestRevision + 1,
                shardsCount: shardsCount, limits: plan.settings.limits)
        }
        return MachineRules(
            version: version, revision: settings.revision, shardsCount: shardsCount,
            limits: settings.limits.known(in: format))
    }

    /// A sentence for each limit of the configuration file that is ignored, because the cluster has
    /// another value.
    func problems(with file: NodeSettings) -> [String] {
        ignoredLimits(in: file).map(\.report.logLine.text)
    }

    /// Reports each ignored limit of the configuration file once.
    mutating func reportIgnoredLimits(in file: NodeSettings) -> [Observation] {
        ignoredLimits(in: file).filter { reportedLimits.insert($0.name).inserted }.map(\.report)
    }

    private func ignoredLimits(in file: NodeSettings) -> [(name: String, report: Observation)] {
        let limits = limits(or: file)
        return file.limits.differences(from: limits).filter { file.limitsInFile.contains($0.name) }
            .map { ($0.name, .limitIgnored($0.name, file: file.limits[$0], limits[$0])) }
    }

    // MARK: Reading

    /// Reads what is new.
    mutating func read(_ machine: CoordinationMachine, in scope: TableScope = .all) -> [Change] {
        var changes: [Change] = []
        let epoch = ring.epoch
        read(RookeryPaths.ring, machine, &changes) { (tables, bytes) throws(DecodeFailure) in
            let ring = try Ring(decoding: bytes)
            // Epochs only grow, also in a tree that was created anew: an older ring is outdated.
            if ring.epoch > tables.ring.epoch { tables.ring = ring }
        }
        if ring.epoch != epoch { changes.append(.ring) }
        let format = format
        read(RookeryPaths.format, machine, &changes) { (tables, bytes) throws(DecodeFailure) in
            let table = try FormatTable(decoding: bytes)
            (tables.format, tables.clusterID) = (max(tables.format, table.format), table.clusterID)
        }
        if self.format != format { changes.append(.format) }
        let settings = settings
        read(RookeryPaths.settings, machine, &changes) { (tables, bytes) throws(DecodeFailure) in
            let table = try SettingsTable(decoding: bytes)
            if let known = tables.settings, table.revision <= known.revision {
                guard table == known else {
                    throw .invalid(what: "settings that changed without their revision", offset: 0)
                }
            }
            tables.settings = table
        }
        readPartitions(machine, &changes)
        readRoster(in: scope, machine, &changes)
        // Report the settings last, because the rules that follow from them depend on the other
        // tables too.
        if self.settings != settings { changes.append(.settings) }
        areComplete =
            version(of: RookeryPaths.ring) != nil
            && (!self.format.has(.loggedRules) || self.settings != nil)
        read(RookeryPaths.backup, machine, &changes) { (tables, bytes) throws(DecodeFailure) in
            tables.lastBackup = try BackupTable(decoding: bytes).completed
        }
        // This znode has no data, and `read` takes its creation time.
        read(RookeryPaths.backupAttempt, machine, &changes) { (_, _) throws(DecodeFailure) in }
        if case .only(let groups, _) = scope, groups.isEmpty { return changes }
        readGroups(in: scope, machine, &changes)
        return changes
    }

    private mutating func readPartitions(_ machine: CoordinationMachine, _ changes: inout [Change])
    {
        let isFirst = publishedPartitions == nil
        read(RookeryPaths.partitions, machine, &changes) { (tables, bytes) throws(DecodeFailure) in
            let map = try PartitionMap(decoding: bytes)
            guard let known = tables.publishedPartitions else {
                tables.publishedPartitions = map
                if isPlanted(.shardsTakenFromFile) { return }
                // A replica may have told the router of a split that the map does not have yet. The
                // router switches to a split's successors only once, so those successors must stay.
                let routed = tables.partitions.shares.filter { GroupNumbers.isSuccessor($0.group) }
                tables.partitions = routed.isEmpty ? map : map.succeeded(by: routed)
                return
            }
            tables.publishedPartitions = known.following(map)
        }
        guard publishedPartitions != nil else { return }
        if isFirst {
            publishedAccounts = .firstAccounts
            changes.append(.firstMap)
        }
        read(RookeryPaths.accounts, machine, &changes) { (tables, bytes) throws(DecodeFailure) in
            let map = try PartitionMap(decoding: bytes)
            guard map.membershipGroups.allSatisfy(GroupNumbers.storesAccounts) else {
                throw .invalid(what: "a map of accounts with a group of another kind", offset: 0)
            }
            tables.publishedAccounts = tables.publishedAccounts?.following(map)
        }
    }

    private mutating func readRoster(
        in scope: TableScope, _ machine: CoordinationMachine, _ changes: inout [Change]
    ) {
        let records: [NodeID] =
            switch scope {
            case .all: Self.numbers(below: RookeryPaths.roster, in: machine)
            case .only(_, let changed): changed
            }
        let before = roster
        for node in records {
            read(RookeryPaths.record(of: node), machine, &changes) {
                (tables, bytes) throws(DecodeFailure) in
                tables.roster[node] = try NodeRecord(decoding: bytes)
            }
        }
        guard roster != before else { return }
        let listed = roster.filter { $0.value.state != .gone }.map { NodeDescription($0, $1) }
        nodes = (listed + nodes.filter { roster[$0.id] == nil }).sorted { $0.id < $1.id }
        changes.append(.roster)
    }

    private mutating func readGroups(
        in scope: TableScope, _ machine: CoordinationMachine, _ changes: inout [Change]
    ) {
        let groups: [ReplicaGroupID] =
            switch scope {
            case .all:
                Set(Self.numbers(below: RookeryPaths.groups, in: machine) + assignments.keys)
                    .sorted()
            case .only(let changed, _): changed
            }
        for group in groups {
            read(RookeryPaths.group(group), machine, &changes) {
                (tables, bytes) throws(DecodeFailure) in
                tables.assignments[group] = try GroupAssignment(decoding: bytes)
            }
            read(Self.voters(of: group), machine, &changes) {
                (tables, bytes) throws(DecodeFailure) in
                tables.voters[group] = try NodeList(decoding: bytes).nodes
            }
            read(RookeryPaths.recovery(of: group), machine, &changes) {
                (tables, bytes) throws(DecodeFailure) in
                tables.recoveries[group] = try GroupRecovery(decoding: bytes)
                tables.inheritedRecoveries.remove(group)
            }
        }
        // A successor has the voters of its parent, so it has lost the same majority.
        for (group, assignment) in assignments {
            guard let inherited = assignment.parent.flatMap({ recoveries[$0] }),
                inherited.era > recoveries[group]?.era ?? .first
            else { continue }
            recoveries[group] = inherited
            inheritedRecoveries.insert(group)
        }
        listGroups(after: groups)
    }

    /// Forgets those of the `changed` groups that are retired, and makes `groups` anew.
    private mutating func listGroups(after changed: [ReplicaGroupID]) {
        guard let publishedPartitions, let publishedAccounts else { return }
        // This dictionary is never iterated, so its random order does not matter.
        var shards: [ReplicaGroupID: ShardID] = [:]
        for (place, group) in publishedPartitions.messageGroups.enumerated() {
            shards[group] = ShardID(UInt16(place))
        }
        let others = Set([GroupNumbers.coordination] + publishedAccounts.membershipGroups)
        func isMapped(_ group: ReplicaGroupID) -> Bool {
            shards[group] != nil || others.contains(group)
        }
        for group in changed where !isMapped(group) && version(of: RookeryPaths.group(group)) == nil
        {
            (assignments[group], voters[group], recoveries[group]) = (nil, nil, nil)
            inheritedRecoveries.remove(group)
        }
        let unassigned = groups.filter { assignments[$0.id] == nil && isMapped($0.id) }
        let assigned = assignments.map { id, assignment in
            GroupPlan(
                id: id, kind: GroupPlan.Kind(of: id), shard: shards[id],
                voters: assignment.voters, preferredLeader: assignment.preferredLeader)
        }
        groups = (unassigned + assigned).sorted { $0.id < $1.id }
    }

    /// The numbers after which the children of a znode are named, ascending.
    private static func numbers<ID: Identifier>(
        below path: ZnodePath, in machine: CoordinationMachine
    ) -> [ID] {
        do throws(ZooKeeperError) {
            let names = try machine.children(at: path, for: reader).names
            return names.compactMap { $0.text.flatMap { ID(digits: $0) } }.sorted()
        } catch {
            // The znode does not exist (yet).
            return []
        }
    }

    /// Calls `body` with the znode's data if that has changed since the last read. Data that does
    /// not decode is reported in `changes`.
    private mutating func read(
        _ path: ZnodePath, _ machine: CoordinationMachine, _ changes: inout [Change],
        _ body: (inout ClusterTables, Bytes) throws(DecodeFailure) -> Void
    ) {
        do throws(ZooKeeperError) {
            let (data, stat) = try machine.data(at: path, for: Self.reader)
            guard seen[path]?.change != stat.mzxid else { return }
            seen[path] = (stat.mzxid, stat.version)
            if path == RookeryPaths.ring { began = stat.ctime }
            if path == RookeryPaths.backupAttempt { firstBackupAttempt = stat.ctime }
            undecodable.removeAll { $0 == "\(path)" }
            guard let data, !data.isEmpty else { return }
            do throws(DecodeFailure) {
                try body(&self, data)
            } catch {
                changes.append(.undecodable(path, error))
                undecodable.append("\(path)")
                undecodable.sort()
            }
        } catch {
            // The znode does not exist (yet).
            seen[path] = nil
            undecodable.removeAll { $0 == "\(path)" }
        }
    }
}

extension PartitionMap {
    /// Merges a map from the tree into this one. Only a split changes a map, and none is ever
    /// undone, even in a tree that was recovered.
    fileprivate func following(_ stored: PartitionMap) -> PartitionMap {
        let newer = stored.shares.filter { GroupNumbers.isSuccessor($0.group) }
        return PartitionMap(epoch: max(epoch, stored.epoch), shares: succeeded(by: newer).shares)
    }
}

extension GroupPlan.Kind {
    init(of group: ReplicaGroupID) {
        self =
            GroupNumbers.storesMessages(group)
            ? .messages : group == GroupNumbers.coordination ? .coordination : .membership
    }
}

extension NodeDescription {
    init(_ id: NodeID, _ record: NodeRecord) {
        self.init(
            id: id, clientURL: record.clientURL, peerAddress: record.peerAddress,
            coordinationAddress: record.coordinationAddress.isEmpty
                ? nil : record.coordinationAddress, host: record.host, zone: record.zone,
            roles: record.roles)
        adminAddress = record.adminAddress
    }
}

/// Nodes as JSON, such as `[1,2,3]`.
struct NodeList: Hashable, Sendable {
    var nodes: [NodeID]

    init(_ nodes: [NodeID]) { self.nodes = nodes }

    func encoded() -> Bytes {
        var json = JSONWriter(reserving: 32)
        json.beginArray()
        for node in nodes { json.value(UInt64(node.rawValue)) }
        json.endArray()
        return json.take()
    }

    init(decoding bytes: Bytes) throws(DecodeFailure) {
        let items: [JSONValue]
        do throws(JSONFailure) {
            items = try JSONValue.parse(bytes).array ?? []
        } catch {
            throw .invalid(what: "JSON: \(error)", offset: 0)
        }
        nodes = items.compactMap { item in
            item.integer.flatMap { UInt16(exactly: $0) }.map { NodeID($0) }
        }
        guard !nodes.isEmpty, nodes.count == items.count else {
            throw .invalid(what: "a list of nodes", offset: 0)
        }
    }
}
