import Base
import Placement
import Settings
import ZooKeeperWire

/// Creates the tables that the tree lacks, in a new cluster or after a table was lost. To "found" a
/// table means to create it if it is missing, and `foundation` has the initial tables from the
/// configuration file. A "vacant" znode is missing or empty.
///
/// `tables.facts` is the controller's raw input: the znodes, and what the groups and this node
/// report. A tree without the ring's znode is taken for that of a new cluster.
extension ControllerPlanner {
    /// Returns a change that creates the missing znodes, parents first; nil if there is nothing
    /// that it could create.
    ///
    /// - Parameter epochSeen: the highest ring epoch that this controller knows.
    func bootstrap(_ tables: DecodedTables, epochSeen: RingEpoch) -> ControllerChange? {
        var operations: [MultiOperation] = []
        for path in [RookeryPaths.root, RookeryPaths.nodes] {
            found(path, nil, tables, into: &operations)
        }
        if tables.isVacant(RookeryPaths.ring) {
            let ring = firstRing(tables, epochSeen)
            found(RookeryPaths.ring, ring.encoded(), tables, into: &operations)
        }
        var format = tables.format ?? .first
        if tables.isVacant(RookeryPaths.format), let missing = missingFormat(tables) {
            found(RookeryPaths.format, table(of: missing, tables), tables, into: &operations)
            format = missing
        }
        foundSettings(tables, in: format, into: &operations)
        found(RookeryPaths.deltas, nil, tables, into: &operations)
        var map = tables.partitions
        if tables.isVacant(RookeryPaths.partitions), let derived = derivedMap(tables) {
            found(RookeryPaths.partitions, derived.encoded(), tables, into: &operations)
            map = derived
        }
        if format.has(.roster) { foundRoster(tables, into: &operations) }
        found(RookeryPaths.groups, nil, tables, into: &operations)
        foundGroups(tables, by: map, in: format, into: &operations)
        guard !operations.isEmpty else { return nil }
        return ControllerChange(
            reason: .bootstrap(znodesCount: operations.count), operations: operations)
    }

    /// Writes the cluster's id into the format table, after an upgrade from a format without one.
    /// It also raises the table's format to the one in use: after a recovery from an old replica,
    /// the tree may lack an id or an upgrade that the nodes have, and groups never go back to an
    /// older format.
    func identification(_ tables: DecodedTables) -> ControllerChange? {
        guard let written = tables.formatTable, let id = tables.facts.clusterID,
            written.format.has(.clusterID) || tables.facts.isClusterIDInUse
        else { return nil }
        let format = max(written.format, tables.facts.formatInUse, Feature.clusterID.format)
        guard written != FormatTable(format, clusterID: id) else { return nil }
        return ControllerChange(
            reason: written.clusterID == id ? .format(format) : .clusterID(id),
            operations: [tables.writing(table(of: format, tables), to: RookeryPaths.format)])
    }

    private func table(of format: ClusterFormat, _ tables: DecodedTables) -> Bytes {
        FormatTable(format, clusterID: format.has(.clusterID) ? tables.facts.clusterID : nil)
            .encoded()
    }

    /// Creates a missing settings table from the limits in the coordination group's log, or from
    /// the configuration file if the log has none yet. Adds `replicas` to a table that lacks it.
    private func foundSettings(
        _ tables: DecodedTables, in format: ClusterFormat, into operations: inout [MultiOperation]
    ) {
        guard format.has(.loggedRules) else { return }
        let rules = tables.facts.rules
        var table = SettingsTable(
            revision: (rules?.revision ?? 0) + 1, limits: rules?.limits ?? foundation.limits)
        table.limits = table.limits.known(in: format)
        // The configuration file's retention applies only to a new cluster, because an upgrade must
        // never destroy messages.
        if rules == nil && tables.version(of: RookeryPaths.ring) != nil {
            table.limits.retentionSeconds = 0
        }
        if !tables.isVacant(RookeryPaths.settings) {
            guard let old = tables.settings, old.replicas == nil, format.has(.roster),
                old.revision < UInt64(Int64.max)
            else { return }
            table = SettingsTable(revision: old.revision + 1, limits: old.limits)
        }
        if format.has(.roster) { table.replicas = firstReplicas(tables) }
        operations.append(tables.writing(table.encoded(), to: RookeryPaths.settings))
    }

    /// The first value of `replicas`, the wanted number of voters in each group: that of the
    /// configuration file if the file names all nodes of this cluster, or else the median of the
    /// groups' numbers of voters.
    private func firstReplicas(_ tables: DecodedTables) -> Int {
        if let replicas = foundation.replicas, fileNamesAllNodes(tables) { return replicas }
        let groups = tables.groups.isEmpty ? foundation.groups : tables.groups
        let counts = groups.filter { $0.key != GroupNumbers.coordination }.map(\.value.voters.count)
        return counts.isEmpty ? 1 : counts.sorted()[counts.count / 2]
    }

    /// Whether the configuration file agrees with the node list. It does not on a node that joined
    /// by calling an existing node (a seed), or if the file was written before other nodes joined.
    private func fileNamesAllNodes(_ tables: DecodedTables) -> Bool {
        tables.roster.allSatisfy { ($0.value.state == .gone) == (foundation.nodes[$0.key] == nil) }
    }

    /// Creates the node list with a record for each configured or registered node. From then on,
    /// records are updated only from registrations, and never from the configuration file.
    private func foundRoster(_ tables: DecodedTables, into operations: inout [MultiOperation]) {
        guard tables.version(of: RookeryPaths.roster) == nil else { return }
        found(RookeryPaths.roster, nil, tables, into: &operations)
        var nodes = foundation.nodes
        for (id, member) in tables.members { nodes[id] = member.registration ?? nodes[id] }
        for (id, node) in nodes {
            found(
                RookeryPaths.record(of: id), NodeRecord(node).encoded(), tables, into: &operations)
        }
    }

    /// Creates the missing assignments, but only of the groups that the partition maps name, so
    /// that a retired group never returns.
    private func foundGroups(
        _ tables: DecodedTables, by map: PartitionMap?, in format: ClusterFormat,
        into operations: inout [MultiOperation]
    ) {
        var ranges = SortedMap<ReplicaGroupID, PartitionRange>()
        for share in map?.shares ?? [] { ranges[share.group] = share.partitions }
        for share in Self.servingAccounts(tables) { ranges[share.group] = share.partitions }
        for id in [GroupNumbers.coordination] + ranges.keys
        where operations.count < settings.creationsPerChangeMaximum {
            // `g1` gets no range of partitions here: without one, it has all of them.
            let range = format.has(.splits) && id != GroupNumbers.membership ? ranges[id] : nil
            var assignment: GroupAssignment?
            if tables.isVacant(RookeryPaths.group(id)) {
                assignment = firstAssignment(of: id, tables, in: format)
            } else if let old = tables.groups[id], old.partitions == nil, range != nil {
                // The assignment lacks its partitions. `led` makes the next version, with the same
                // leader.
                assignment = old.led(by: old.preferredLeader)
            }
            assignment?.partitions = range
            guard let assignment else { continue }
            operations.append(tables.writing(assignment.encoded(), to: RookeryPaths.group(id)))
        }
    }

    /// The membership groups whose assignments must exist. A missing map normally means that `g1`
    /// has all partitions. Once a successor of `g1` has had a leader, it means that the map was
    /// lost, and `g1` must not be created again.
    private static func servingAccounts(_ tables: DecodedTables) -> [GroupShare] {
        let hasSplit = tables.facts.votersInForce.keys.contains {
            GroupNumbers.storesAccounts($0) && GroupNumbers.isSuccessor($0)
        }
        return hasSplit && tables.isVacant(RookeryPaths.accounts)
            ? [] : tables.accounts?.shares ?? []
    }

    /// The assignment for a group that has none; nil if this node does not know which nodes have
    /// the group's replicas. A guess would be harmful, because other nodes would create the group
    /// empty.
    private func firstAssignment(
        of id: ReplicaGroupID, _ tables: DecodedTables, in format: ClusterFormat
    ) -> GroupAssignment? {
        guard format.has(.roster) else { return foundation.groups[id] }
        if let voters = tables.facts.votersInForce[id], voters.count <= Limits.votersMaximum,
            let first = voters.first
        {
            return GroupAssignment(epoch: 1, voters: voters, preferredLeader: first)
        }
        return fileNamesAllNodes(tables) ? foundation.groups[id] : nil
    }

    /// Rebuilds the partition map from the cluster's first map and the splits since then.
    private func derivedMap(_ tables: DecodedTables) -> PartitionMap? {
        let count = Int(tables.facts.rules?.shardsCount ?? 0)
        let isKnown = (1...Int(Limits.partitionsCount)).contains(count)
        let first = isKnown ? PartitionMap.balanced(shardsCount: count) : foundation.partitions
        let groups = tables.groups.keys.filter(GroupNumbers.storesMessages)
        guard groups.contains(where: GroupNumbers.isSuccessor) else { return first }
        return Self.map(after: first, tables)
    }

    /// The format to write if the tree has no format table; nil for the first format, which has no
    /// such table.
    ///
    /// A new cluster begins with the newest format that its registered nodes read. Any other
    /// cluster has lost the table, and continues in the format that it uses.
    private func missingFormat(_ tables: DecodedTables) -> ClusterFormat? {
        var format: ClusterFormat = tables.facts.formatInUse
        if tables.version(of: RookeryPaths.ring) == nil {
            format = tables.members.values.compactMap { $0.registration?.formats.upperBound }
                .reduce(foundation.formats.upperBound, min)
        }
        return format > .first ? format : nil
    }

    private func found(
        _ path: ZnodePath, _ data: Bytes?, _ tables: DecodedTables,
        into operations: inout [MultiOperation]
    ) {
        // An operator empties a table to have it created again.
        guard tables.version(of: path) == nil || data != nil && tables.isVacant(path) else {
            return
        }
        operations.append(tables.writing(data ?? Bytes(), to: path))
    }

    /// The ring of the configuration file, with an epoch that no ring of this cluster has had.
    /// `tables.deltas` lists the recent epochs whose changes the tree still stores.
    private func firstRing(_ tables: DecodedTables, _ epochSeen: RingEpoch) -> Ring {
        let ring = foundation.ring
        let before = max(epochSeen, tables.deltas.last ?? epochSeen)
        guard before >= ring.epoch, before.rawValue < UInt64(Int64.max) else { return ring }
        return Ring(epoch: RingEpoch(before.rawValue + 1), owners: ring.owners)
    }
}
