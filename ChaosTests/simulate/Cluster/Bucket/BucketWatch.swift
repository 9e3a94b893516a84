import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage
import MessageWire
import Messages
import Placement
import Raft
import Replication
import Settings

/// What the checkers of the bucket remember of one cluster. The order of its sets differs between
/// runs, so no result may depend on it.
struct BucketWatch: Sendable {
    /// Which cluster this is. The checkers do not rely on the product's cluster id, because they
    /// test how nodes use it.
    enum ClusterIdentity: Sendable { case original, restored, stranger }

    var identity = ClusterIdentity.original
    /// The parts that a node has tried to write.
    var written: Set<AttachmentPart> = []
    /// The parts that an applied command has marked as pending deletion. A recovery may have undone
    /// that command since.
    var pendingDeletion: Set<AttachmentPart> = []
    var firstDeletions: [AttachmentPart: WorldTime] = [:]
    /// The parts that have been cold: in the bucket, with their local copies evicted.
    var cooled: Set<AttachmentPart> = []
    /// The cold parts that a lifecycle rule of the bucket has deleted or archived, until the
    /// operator repairs them.
    var taken: Set<AttachmentPart> = []
    var lastVoters = SortedMap<ReplicaGroupID, [RaftMember]>()
}

/// The attachment parts of a message group, as one replica has them.
struct GroupParts {
    let group: ReplicaGroupID
    let bucket: BucketSummary?
    /// The parts that must be on the disks. During `bucket off`, these include the cold ones.
    let local: [AttachmentPart]
    let cold: [AttachmentPart]

    init(of group: ReplicaGroupID, in process: NodeInstance) {
        (self.group, bucket) = (group, process.bucketState(of: group))
        (local, cold) = (process.parts(of: group), process.coldParts(of: group))
    }

    func has(_ part: AttachmentPart) -> Bool { local.contains(part) || cold.contains(part) }
}

/// The rules of `ColdFiles` that hold at every moment.
extension SimulatedCluster {
    /// The parts of each message group, from a replica that has applied all commits. After a loss
    /// of data the commits are unknown, so the leader is used.
    var currentParts: [GroupParts] {
        growth.messageGroups.compactMap { group in
            let node = nodes.indices.first { node in
                guard !isRestored else { return leads(node, group) }
                return nodes[node].process.contains {
                    $0.groups.contains(group)
                        && $0.applied(of: group) >= raft.commits[group] ?? .zero
                }
            }
            return node.map { GroupParts(of: group, in: nodes[$0].process[0]) }
        }
    }

    /// Checks a node's request to the bucket: *OnlyOwnerChangesPrefix* and *OnlyDoomedIsDeleted*.
    mutating func check(_ request: ObjectRequest, from node: Int) {
        // Remembers the parts that are pending deletion at every request, because a batch of
        // deletions may outlast the replica that has chosen its parts.
        let pendingDeletion = nodes[node].process.readFirst { process in
            process.groups.flatMap { process.partsPendingDeletion(of: $0) }
        }
        bucketWatch.pendingDeletion.formUnion(pendingDeletion ?? [])
        switch request.action {
        case .read, .list, .writeIfAbsent(ObjectRequest.ownerKey, _): return
        case .write, .writeIfAbsent:
            if let part = request.writtenPart { bucketWatch.written.insert(part) }
        case .delete(let key):
            tally.count("OnlyDoomedIsDeleted")
            guard let part = AttachmentPart(objectKey: key),
                bucketWatch.pendingDeletion.contains(part) || hasEndedBeforeOff(part, on: node)
            else {
                let text = "n\(node + 1) asks to \(request.text)"
                return violations.append(Violation("OnlyDoomedIsDeleted", text))
            }
            if bucketWatch.firstDeletions[part] == nil { bucketWatch.firstDeletions[part] = now }
        }
        tally.count("OnlyOwnerChangesPrefix")
        guard bucket[request.address].owner != bucketWatch.identity else { return }
        let text = "n\(node + 1) of the \(bucketWatch.identity) cluster asks to \(request.text)"
        violations.append(Violation("OnlyOwnerChangesPrefix", text))
    }

    /// Whether the group has left the bucket and no longer has the part. One turn can begin a batch
    /// of deletions and then finish `bucket off`, which drops the list of parts that are pending
    /// deletion before `check` has seen it.
    private func hasEndedBeforeOff(_ part: AttachmentPart, on node: Int) -> Bool {
        let group = growth.messageGroup(of: part.attachment.route)
        return nodes[node].process.contains { process in
            let parts = GroupParts(of: group, in: process)
            return process.groups.contains(group) && parts.bucket == nil && !parts.has(part)
        }
    }

    /// Checks *ColdPartsAreInBucket*. Call it several times a second.
    mutating func watchBucket() {
        landLateChanges()
        // After a loss of data, `ColdFiles` checks this when the cluster is back.
        guard !isRestored else { return }
        for parts in currentParts {
            countReplicas(of: parts)
            for part in parts.cold where bucketWatch.cooled.insert(part).inserted {
                count(.partsCooled)
            }
            tally.count("ColdPartsAreInBucket", parts.cold.count)
            guard let part = missingObjects(of: parts).first else { continue }
            violations.append(Violation("ColdPartsAreInBucket", "\(part.file) has no object"))
        }
    }

    func missingObjects(of parts: GroupParts) -> [AttachmentPart] {
        let prefix = bucket[parts.bucket?.address ?? ""]
        return parts.cold.filter { !prefix.hasIntact($0) && !bucketWatch.taken.contains($0) }
    }

    /// Counts the successors and the further voters that have begun with cold parts.
    private mutating func countReplicas(of parts: GroupParts) {
        let (group, isCold) = (parts.group, !parts.cold.isEmpty)
        guard let voters = configurations[group]?.configuration.voters else { return }
        if let known = bucketWatch.lastVoters[group] {
            if isCold, !voters.allSatisfy(known.contains) { count(.newVotersWithColdParts) }
        } else if isCold, GroupNumbers.isSuccessor(group) {
            count(.successorsWithColdParts)
        }
        bucketWatch.lastVoters[group] = voters
    }

    // MARK: Files that leave a disk

    /// Checks *SnapshotKeepsParts* and *LastCopyStays* for the parts that the list removes. Call it
    /// before the node's disk gets the list.
    mutating func checkRemovedParts(in list: [StorageDirective], on node: Int) {
        var removed: [AttachmentPart] = []
        for case .remove(let file) in list {
            if let part = AttachmentPart(file), hasIntact(part, on: node) { removed.append(part) }
        }
        guard !removed.isEmpty else { return }
        let (needed, groups) = (durablyNeededParts(on: node), isRestored ? [] : currentParts)
        for part in removed {
            count(.removalsWatched)
            let text = "n\(node + 1) removes \(part.file)"
            transcript.record(now, text)
            tally.count("SnapshotKeepsParts")
            if needed.contains(part) { violations.append(Violation("SnapshotKeepsParts", text)) }
            guard let parts = groups.first(where: { $0.has(part) }) else { continue }
            tally.count("LastCopyStays")
            guard !bucket[parts.bucket?.address ?? ""].hasIntact(part), holders(of: part) == [node],
                isFlushWritten(of: part)
            else { continue }
            violations.append(Violation("LastCopyStays", text + ", which the bucket lacks"))
        }
    }

    /// Whether a replica has written the history file of the part's flush. Until then, the Raft
    /// logs still have the part's bytes.
    private func isFlushWritten(of part: AttachmentPart) -> Bool {
        nodes.indices.flatMap { history(on: $0) }.compactMap(RunName.init).contains {
            $0.group == part.group && $0.flushes.contains(part.flush)
        }
    }

    /// The nodes whose disks have the part intact.
    func holders(of part: AttachmentPart) -> [Int] {
        members.filter { hasIntact(part, on: $0) }
    }

    private func hasIntact(_ part: AttachmentPart, on node: Int) -> Bool {
        part.read(from: nodes[node].disk) != nil
    }

    /// The parts that the node's replicas would look for after a power cut.
    private mutating func durablyNeededParts(on node: Int) -> [AttachmentPart] {
        let files = nodes[node].disk.durableContents
        let cluster = LogIdentity.hash(ofClusterName: plans[node].cluster)
        var parts: [AttachmentPart] = []
        for (group, durable) in recoverLog(of: node, from: files) ?? SortedMap() {
            let replica = nodes[node].process.readFirst {
                $0.consensus(of: group)?.identity.replica
            }
            guard GroupNumbers.storesMessages(group), replica == durable.replica,
                let name = durable.snapshot?.file, let bytes = files[name]
            else { continue }
            do {
                parts += try SnapshotFile.decode(bytes, file: name, cluster: cluster).neededParts()
            } catch {
                let text = "n\(node + 1) cannot read \(name): \(error)"
                violations.append(Violation("SnapshotKeepsParts", text))
            }
        }
        return parts
    }
}

extension SnapshotFile {
    fileprivate func neededParts() throws(DecodeFailure) -> [AttachmentPart] {
        // A group's first snapshot may be older than its first rules entry, and then has no parts.
        guard format >= .oldestServed else { return [] }
        // `StateImage` reads a backup's format: the snapshot's body, followed by a checksum.
        var writer = ByteWriter()
        writer.writeRaw(body[0])
        writer.write(CRC32C.checksum(of: body[0]))
        let image = try StateImage(captured: writer.take())
        return try MessageMachine(group: group, restoring: image.machine).flushedContents.parts
    }
}
