import Base
import Placement
import Settings
import ZooKeeperWire

/// Writes what the tree lacks.
extension ControllerPlanner {
    /// What the tree lacks, parents first; nil when it has all that this change could give it.
    ///
    /// - Parameter epochSeen: the last of the ring that this controller knows of.
    func bootstrap(_ picture: DecodedTables, epochSeen: RingEpoch) -> ControllerChange? {
        var operations: [MultiOperation] = []
        for path in [RookeryPaths.root, RookeryPaths.nodes] {
            found(path, nil, picture, into: &operations)
        }
        if picture.isVacant(RookeryPaths.ring) {
            let ring = firstRing(picture, epochSeen)
            found(RookeryPaths.ring, ring.encoded(), picture, into: &operations)
        }
        var format = picture.format ?? .first
        if picture.isVacant(RookeryPaths.format), let missing = missingFormat(picture) {
            found(RookeryPaths.format, table(of: missing, picture), picture, into: &operations)
            format = missing
        }
        foundSettings(picture, in: format, into: &operations)
        found(RookeryPaths.deltas, nil, picture, into: &operations)
        var map = picture.partitions
        if picture.isVacant(RookeryPaths.partitions), let derived = derivedMap(picture) {
            found(RookeryPaths.partitions, derived.encoded(), picture, into: &operations)
            map = derived
        }
        if format.has(.roster) { foundRoster(picture, into: &operations) }
        found(RookeryPaths.groups, nil, picture, into: &operations)
        foundGroups(picture, by: map, in: format, into: &operations)
        guard !operations.isEmpty else { return nil }
        return ControllerChange(
            reason: .bootstrap(znodesCount: operations.count), operations: operations)
    }

    /// Writes the cluster's id after an upgrade from a format without one. A tree that was
    /// recovered from an old replica may lack the id or an upgrade, although the nodes have them.
    /// The groups never go back to older rules, so the tree must catch up.
    func identification(_ picture: DecodedTables) -> ControllerChange? {
        guard let written = picture.formatTable, let id = picture.facts.clusterID,
            written.format.has(.clusterID) || picture.facts.isClusterIDInUse
        else { return nil }
        let format = max(written.format, picture.facts.formatInUse, Feature.clusterID.format)
        guard written != FormatTable(format, clusterID: id) else { return nil }
        return ControllerChange(
            reason: written.clusterID == id ? .format(format) : .clusterID(id),
            operations: [picture.writing(table(of: format, picture), to: RookeryPaths.format)])
    }

    private func table(of format: ClusterFormat, _ picture: DecodedTables) -> Bytes {
        FormatTable(format, clusterID: format.has(.clusterID) ? picture.facts.clusterID : nil)
            .encoded()
    }

    /// A missing table gets the limits in the log, or before the first ones those of the file.
    private func foundSettings(
        _ picture: DecodedTables, in format: ClusterFormat, into operations: inout [MultiOperation]
    ) {
        guard format.has(.loggedRules) else { return }
        let rules = picture.facts.rules
        var table = SettingsTable(
            revision: (rules?.revision ?? 0) + 1, limits: rules?.limits ?? foundation.limits)
        table.limits = table.limits.known(in: format)
        // A file's retention counts only for a new cluster: no upgrade may destroy messages.
        if rules == nil && picture.version(of: RookeryPaths.ring) != nil {
            table.limits.retentionSeconds = 0
        }
        if !picture.isVacant(RookeryPaths.settings) {
            guard let old = picture.settings, old.replicas == nil, format.has(.roster),
                old.revision < UInt64(Int64.max)
            else { return }
            table = SettingsTable(revision: old.revision + 1, limits: old.limits)
        }
        if format.has(.roster) { table.replicas = firstReplicas(picture) }
        operations.append(picture.writing(table.encoded(), to: RookeryPaths.settings))
    }

    /// The file's number if the file describes this cluster, or else what most groups have.
    private func firstReplicas(_ picture: DecodedTables) -> Int {
        if let replicas = foundation.replicas, fileNamesAllNodes(picture) { return replicas }
        let groups = picture.groups.isEmpty ? foundation.groups : picture.groups
        let counts = groups.filter { $0.key != GroupNumbers.coordination }.map(\.value.voters.count)
        return counts.isEmpty ? 1 : counts.sorted()[counts.count / 2]
    }

    /// False for a node that joined from seeds, and for a file from before others joined.
    private func fileNamesAllNodes(_ picture: DecodedTables) -> Bool {
        picture.roster.allSatisfy { ($0.value.state == .gone) == (foundation.nodes[$0.key] == nil) }
    }

    /// Later the records follow the registrations alone.
    private func foundRoster(_ picture: DecodedTables, into operations: inout [MultiOperation]) {
        guard picture.version(of: RookeryPaths.roster) == nil else { return }
        found(RookeryPaths.roster, nil, picture, into: &operations)
        var nodes = foundation.nodes
        for (id, member) in picture.members { nodes[id] = member.registration ?? nodes[id] }
        for (id, node) in nodes {
            found(
                RookeryPaths.record(of: id), NodeRecord(node).encoded(), picture, into: &operations)
        }
    }

    /// Only the groups that the maps name, so that a retired group never returns.
    private func foundGroups(
        _ picture: DecodedTables, by map: PartitionMap?, in format: ClusterFormat,
        into operations: inout [MultiOperation]
    ) {
        var ranges = SortedMap<ReplicaGroupID, PartitionRange>()
        for share in map?.shares ?? [] { ranges[share.group] = share.partitions }
        for share in Self.servingAccounts(picture) { ranges[share.group] = share.partitions }
        for id in [GroupNumbers.coordination] + ranges.keys
        where operations.count < settings.creationsPerChangeMaximum {
            let range = format.has(.splits) && id != GroupNumbers.membership ? ranges[id] : nil
            var assignment: GroupAssignment?
            if picture.isVacant(RookeryPaths.group(id)) {
                assignment = firstAssignment(of: id, picture, in: format)
            } else if let old = picture.groups[id], old.partitions == nil, range != nil {
                assignment = old.led(by: old.preferredLeader)
            }
            assignment?.partitions = range
            guard let assignment else { continue }
            operations.append(picture.writing(assignment.encoded(), to: RookeryPaths.group(id)))
        }
    }

    /// Without a published map, `g1` serves only until one of its successors has had a leader.
    private static func servingAccounts(_ picture: DecodedTables) -> [GroupShare] {
        let hasSplit = picture.facts.votersInForce.keys.contains {
            GroupNumbers.storesAccounts($0) && GroupNumbers.isSuccessor($0)
        }
        return hasSplit && picture.isVacant(RookeryPaths.accounts)
            ? [] : picture.accounts?.shares ?? []
    }

    /// Nil if nobody here knows where the group is. Other nodes than its own would create it empty.
    private func firstAssignment(
        of id: ReplicaGroupID, _ picture: DecodedTables, in format: ClusterFormat
    ) -> GroupAssignment? {
        guard format.has(.roster) else { return foundation.groups[id] }
        if let voters = picture.facts.votersInForce[id], voters.count <= Limits.votersMaximum,
            let first = voters.first
        {
            return GroupAssignment(epoch: 1, voters: voters, preferredLeader: first)
        }
        return fileNamesAllNodes(picture) ? foundation.groups[id] : nil
    }

    /// The first map of this cluster, with the successors that have taken over since.
    private func derivedMap(_ picture: DecodedTables) -> PartitionMap? {
        let count = Int(picture.facts.rules?.shardsCount ?? 0)
        let isKnown = (1...Int(Limits.partitionsCount)).contains(count)
        let first = isKnown ? PartitionMap.balanced(shardsCount: count) : foundation.partitions
        let groups = picture.groups.keys.filter(GroupNumbers.storesMessages)
        guard groups.contains(where: GroupNumbers.isSuccessor) else { return first }
        return Self.map(after: first, picture)
    }

    /// The format for a tree without that table; nil for the first format, which has none.
    ///
    /// A new cluster begins with the newest format that its registered nodes read. Any other
    /// cluster has lost the table, and goes on in the format that it uses.
    private func missingFormat(_ picture: DecodedTables) -> ClusterFormat? {
        var format: ClusterFormat = picture.facts.formatInUse
        if picture.version(of: RookeryPaths.ring) == nil {
            format = picture.members.values.compactMap { $0.registration?.formats.upperBound }
                .reduce(foundation.formats.upperBound, min)
        }
        return format > .first ? format : nil
    }

    private func found(
        _ path: ZnodePath, _ data: Bytes?, _ picture: DecodedTables,
        into operations: inout [MultiOperation]
    ) {
        // An operator empties a table to have it created again.
        guard picture.version(of: path) == nil || data != nil && picture.isVacant(path) else {
            return
        }
        operations.append(picture.writing(data ?? Bytes(), to: path))
    }

    /// The configuration's, under an epoch that no ring of this cluster had.
    private func firstRing(_ picture: DecodedTables, _ epochSeen: RingEpoch) -> Ring {
        let ring = foundation.ring
        let before = max(epochSeen, picture.deltas.last ?? epochSeen)
        guard before >= ring.epoch, before.rawValue < UInt64(Int64.max) else { return ring }
        return Ring(epoch: RingEpoch(before.rawValue + 1), owners: ring.owners)
    }
}
