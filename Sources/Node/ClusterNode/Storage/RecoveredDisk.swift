import Base
import HistoryStorage
import LogStorage
import Messages
internal import NodeRoster
import Settings

/// A data directory as a starting node has read it. Its methods make the components that begin from
/// that data.
struct RecoveredDisk {
    /// The node's configuration, completed with what the disk says about the node's cluster.
    private(set) var plan: NodePlan
    /// The files as they will be once `directives` have been carried out.
    private(set) var files: StoredFiles
    private(set) var recovery: Recovery
    /// The cluster id and the node list on the disk, and the file `marks`, which records how far
    /// this node's and its peers' logs have reached.
    let point: StartingPoint
    /// The groups' snapshots.
    var images: SortedMap<ReplicaGroupID, SnapshotImage>
    /// A node that finds its disk rolled back to an older copy sets its log aside. These steps
    /// rename that log's files back, if an operator has named it with `--keep-log`.
    private let renames: [StorageDirective]
    /// If this start has found damage, the steps that create a marker file, so that later starts
    /// also keep the log's old segments.
    private let marking: [StorageDirective]

    /// - Parameter reports: gets an observation for each unreadable file, even if the start fails.
    init(
        _ stored: StoredFiles, under given: NodePlan, incarnation: Incarnation, seed: UInt64,
        into reports: inout [NodeDirective]
    ) throws(NodeStartFailure) {
        var (plan, files) = (given, stored)
        renames = plan.keptLog.map { files.putBackLog($0, leaving: incarnation.rawValue) } ?? []
        let identity = LogIdentity(
            cluster: LogIdentity.hash(ofClusterName: plan.cluster), node: plan.node,
            incarnation: incarnation)
        do throws(LogStorageFailure) {
            recovery = try WriteAheadLog.recover(
                from: files, identity: identity, settings: plan.settings.log,
                formats: plan.formats, random: SeededRandom(seed: seed).stream(4))
        } catch {
            throw .log(error)
        }
        if recovery.isNew { try files.checkSpace(for: plan.settings.log) }
        reports += files.unreadable.map { .observe(.unreadable($0.key, $0.value)) }
        var random = SeededRandom(seed: seed).stream(5)
        images = recovery.readSnapshots(in: files.contents, of: plan, random: &random)
        point = StartingPoint(recovery, in: files, into: &reports)
        plan.isLogPutBack = !renames.isEmpty
        plan.isOutgrown = !point.roster.keys.allSatisfy(plan.nodes.map(\.id).contains)
        plan.isFounded = point.clusterID.nonce != nil
        try recovery.checkDamage(under: plan)
        marking = recovery.keepSegmentsAfterDamage(in: &files)
        (self.plan, self.files) = (plan, files)
    }

    /// Whether the disk has no replica.
    var isEmpty: Bool { recovery.groups.isEmpty }

    /// The observations about the disk, and the writes that the node must make before it takes part
    /// in the cluster.
    var directives: [NodeDirective] {
        recovery.observations(on: plan.node, of: point.clusterID).map(NodeDirective.observe)
            + [.storage(.log, renames + marking + recovery.directives)]
    }

    func roster(at now: Instant) -> RosterKeeper {
        RosterKeeper(
            plan, incarnation: recovery.log.incarnation, saved: point.roster,
            clusterID: point.clusterID, at: now)
    }

    func storage() -> NodeStorage {
        var storage = NodeStorage(
            recovery.log, startToken: recovery.token,
            cluster: LogIdentity.hash(ofClusterName: plan.cluster),
            segmentBytes: plan.settings.log.segmentBytes,
            segmentsMaximum: plan.settings.logSegmentsMaximum)
        storage.identify(as: point.clusterID)
        storage.hasMarks = files.contents[LogMarks.file] != nil
        return storage
    }

    func history(random: SeededRandom) -> HistoryStore {
        var store = HistoryStore(
            files: files, cluster: LogIdentity.hash(ofClusterName: plan.cluster),
            settings: plan.settings.history, transfer: plan.settings.replica,
            indexer: MessageMachine.indexer, random: random)
        store.cacheColdParts(bytesMaximum: plan.settings.bucket.cacheBytesMaximum)
        return store
    }
}
