import Base
import LogStorage
import NodeReplicas
import Placement
import Raft
import Replication
import Settings

/// The node's disk: the write-ahead log of all groups, the snapshot files that the log names, and
/// everything that waits until a record is durable.
///
/// - Each iteration of the event loop has at most one write and one sync of the log, in `flush`.
///   That method has nothing to do with a flush of history.
/// - A replica's vote or acknowledgement is sent only after the directive `durable`.
/// - The log *names* a snapshot file by a record that refers to it. A snapshot file is removed only
///   when a durable log no longer names it. Until then a power cut could bring back a log that
///   needs it.
/// - A disk is *rolled back* if an older copy has taken its place (see `RollbackGuard`). To detect
///   that, nodes remember how far each other's logs reach, and save these `LogMarks` in a file.
///
/// A node refuses to start if it is the single initial voter of a group whose log or snapshot is
/// damaged or missing, and if its program cannot decode an undamaged snapshot, because another
/// version may be able to.
package struct NodeStorage: Sendable {
    /// What the storage wants done, or reports, in array order.
    package enum Directive: Sendable {
        case disk(StorageLane, [StorageDirective])
        /// The id of a new replica is durable, so the replica may send messages. `requester` asked
        /// for the replica.
        case replicaCreated(ReplicaGroupID, ReplicaID, requester: NodeID?)
        /// The log has the replica of a successor, and names its first snapshot.
        indirect case successorBegan(SuccessorImage, ReplicaID)
        /// The records that a replica waited for are durable.
        case durable(ReplicaGroupID, AwaitedRecords)
        /// The log that was read at the start is durable again, so the node may vote and
        /// acknowledge entries.
        case recovered
        indirect case snapshotSaved(SnapshotMaterial, ReplicaID, as: FileName)
        /// The log is too long because of entries that only this group needs.
        case snapshotWanted(ReplicaGroupID)
        /// The newest `LogMarks` are durable.
        case marksSaved
        /// The disk has no space for the `LogMarks`.
        case marksPostponed
        /// A rolled-back log has been set aside ("left") by renaming its files, so the next start
        /// finds an empty disk.
        case logLeft
        /// The disk has no space for a snapshot.
        case snapshotPostponed(ReplicaGroupID, bytes: Int)
        /// There is space for the snapshot that had none.
        case snapshotPossible(ReplicaGroupID, ReplicaID)
        /// A snapshot that a leader has sent was dropped for lack of space.
        case arrivalDropped(ReplicaGroupID, ReplicaID, SnapshotPosition)
        /// Have a worker free the body of a snapshot, which would take too long on the event loop.
        case release(Bytes)
    }

    /// What follows when a record about a replica is durable.
    private enum Continuation: Sendable {
        case create(ReplicaGroupID, ReplicaID, requester: NodeID?)
        /// Reports that a successor's replica exists.
        case begin(ReplicaGroupID)
        /// Removes the files of the replica's snapshots.
        case remove(ReplicaGroupID, [FileName])
    }

    /// How far the node is with setting a rolled-back log aside.
    private enum Leaving: Sendable {
        /// The log is about to be set aside, and waits until nothing writes to its files any more.
        case waits(number: UInt64)
        /// The files are being renamed, and this token reports the end.
        case renames(StorageToken)
    }

    /// The least time between two renewals of the log after erasures. A renewal replaces the log's
    /// files and makes all groups write snapshots, so a series of erasures shares one renewal. Each
    /// purge renews the log too, so a shorter `purgeDelay` also shortens this interval.
    private static let renewalInterval = Duration.seconds(60)

    var log: WriteAheadLog
    /// Whether an account was erased since the last renewal that erasures caused. The log's files
    /// then still contain its name.
    private var hasErasedNames = false
    private var nextRenewal: Instant?
    /// Added to the wait for `purgeDeadline`, so that a single purge has time to end even if
    /// `purgeDelay` is very short.
    private static let purgeGrace: Duration = .seconds(15)
    /// When the log is renewed even though purges are still running; nil while none runs.
    private var purgeDeadline: Instant?
    /// The hash of the cluster's name, which each snapshot file carries.
    private let cluster: UInt64
    let segmentBytes: Int
    private let segmentsMaximum: Int
    /// The size of each group's newest snapshot.
    private var snapshotBytes = SortedMap<ReplicaGroupID, Int>() {
        didSet { allSnapshotsBytes = snapshotBytes.values.reduce(0, +) }
    }
    private var allSnapshotsBytes = 0
    /// The token of the log batch that has the newest record.
    private var lastRecord: StorageToken
    /// The token of the first batch, which makes the log that was read at the start durable again.
    private var startToken: StorageToken
    package private(set) var isRecovered = false
    private var continuations: [(token: StorageToken, continuation: Continuation)] = []
    private var durability = DurabilityQueue()
    private var lastSnapshotToken: UInt64 = 0
    /// Snapshots whose files are being written, and their replicas.
    var saving: SortedMap<StorageToken, (material: SnapshotMaterial, replica: ReplicaID)> =
        SortedMap()
    /// Successors that the durable log does not have yet.
    private(set) var successors = SortedMap<
        ReplicaGroupID, (image: SuccessorImage, as: ReplicaID)
    >()
    /// The file that the log names for each group.
    private var snapshotFiles: SortedMap<ReplicaGroupID, FileName> = SortedMap()
    /// Saved snapshot files whose records are not durable yet.
    private var unnamedFiles: [FileName] = []
    /// Snapshot files that the recovered log does not name.
    private var leftovers: [FileName] = []
    /// The files of an earlier log that was set aside. They are kept until this node has all its
    /// replicas again.
    private var leftFiles: [FileName] = []
    /// The token of the running write of the file `marks`, which has the `LogMarks`.
    var savingMarks: StorageToken?
    /// Newer marks, which wait here while the disk hangs, so that writes do not pile up in its
    /// queue.
    var waitingMarks: LogMarks?
    /// Whether the file `marks` has been written, by this process or an earlier one.
    var hasMarks = false
    private var leaving: Leaving?
    var directives = DirectiveQueue<Directive>()
    /// Nil until the shell has measured it.
    package internal(set) var space: DiskSpace?
    /// The free inodes, while they are too few; otherwise nil.
    package internal(set) var scarceInodes: Int?
    var isLow = false
    /// Whether a group takes no commands because the disk has no space for its history files.
    var areHistoryFlushesRefused = false
    var reportedLevel = SpaceLevel.ample
    /// Until this time the disk counts as full, because it refused to write.
    var fullUntil: Instant?
    var postponed = PostponedSnapshots()
    var fullPeers = FullPeers()
    /// Pieces of snapshots for which the disk had no room.
    var waitingPieces: [ArrivedPiece] = []
    package var watch = DiskWatch()
    var syncs = Boxed(SyncTimer())

    package init(
        _ log: WriteAheadLog, startToken: StorageToken, cluster: UInt64, segmentBytes: Int,
        segmentsMaximum: Int
    ) {
        self.log = log
        self.startToken = startToken
        self.cluster = cluster
        self.segmentBytes = segmentBytes
        self.segmentsMaximum = segmentsMaximum
        lastRecord = startToken
        watch.began([.complete(startToken)], on: .log)
    }

    package var incarnation: Incarnation { log.incarnation }
    package var segmentsCount: Int { log.segmentsCount }
    /// The number of the log's last frame (batch of records) that the next start will find.
    package var durableFrame: UInt64 { log.lastingFrame }
    /// Whether anything was recorded since the start, such as a vote or an entry.
    package var hasRecorded: Bool { lastRecord > startToken }
    /// The cluster format of the log. Releases from before that format refuse the log.
    package var format: ClusterFormat { log.format }
    /// When the oldest unfinished write began; nil if there is none.
    package var oldestWait: Instant? { durability.oldestWait }

    package var hasDirectives: Bool { !directives.isEmpty }
    package mutating func takeDirectives() -> [Directive] { directives.take() }
    package mutating func reuse(_ taken: consuming [Directive]) { directives.reuse(taken) }

    // MARK: Start

    /// Call it when all replicas on the disk have been restored. It extends `startToken` to the
    /// records of the replicas that were created during the start, so that these send no message
    /// before their ids are durable.
    package mutating func started(leftovers: [FileName], leftFiles: [FileName]) {
        startToken = max(startToken, lastRecord)
        self.leftovers = leftovers
        self.leftFiles = leftFiles
        if isPlanted(.leftoversRemovedTooEarly) { removeLeftovers() }
    }

    /// Records the snapshot file with which a replica was restored at the start.
    package mutating func restored(_ group: ReplicaGroupID, snapshot: FileName?, bytes: Int) {
        snapshotFiles[group] = snapshot
        snapshotBytes[group] = bytes
    }

    // MARK: Records

    /// The cluster writes `format` from now on.
    package mutating func raiseFormat(to format: ClusterFormat) { log.raiseFormat(to: format) }

    /// Records a newly learned part of the cluster id. It becomes durable before any later record.
    mutating func identify(as id: ClusterID) { log.identify(as: id) }

    package mutating func append(_ record: WriteAheadLogRecord) { lastRecord = log.append(record) }

    /// The directive `durable` follows when everything appended so far is durable.
    package mutating func awaitDurability(
        of awaited: AwaitedRecords, in group: ReplicaGroupID, at now: Instant
    ) {
        durability.wait(group, awaited, until: lastRecord, at: now)
    }

    /// Records a new, empty replica. The directive `replicaCreated` follows, unless a replica of
    /// the group is being created already.
    package mutating func createReplica(
        _ replica: ReplicaID, of group: ReplicaGroupID, requester: NodeID?
    ) {
        guard !isCreating(group) else { return }
        append(.replicaCreated(group, replica))
        continuations.append((lastRecord, .create(group, replica, requester: requester)))
    }

    /// Saves the first snapshot of a successor, and then records the replica. `successorBegan`
    /// follows, unless a replica of the group is being created already.
    mutating func begin(_ image: SuccessorImage, as replica: ReplicaID) {
        guard !isCreating(image.material.group) else { return }
        successors[image.material.group] = (image, replica)
        save(image.material, of: replica)
    }

    /// Records a successor's replica. One batch has all three records, so a crash leaves a whole
    /// replica or none.
    private mutating func record(
        _ first: SnapshotMaterial, as replica: ReplicaID, in file: FileName
    ) {
        let (group, position) = (first.group, first.position)
        let term = successors[group]?.image.term ?? position.term
        lastRecord = log.append(together: [
            .replicaCreated(group, replica), .hardState(group, term: term, vote: nil),
            .snapshotInstalled(group, index: position.index, term: position.term, file: file),
        ])
        snapshotFiles[group] = file
        continuations.append((lastRecord, .begin(group)))
    }

    /// Whether `begin` may be called for the group now.
    func canBegin(_ group: ReplicaGroupID) -> Bool {
        !isCreating(group) && !saving.values.contains { $0.material.group == group }
    }

    private func isCreating(_ group: ReplicaGroupID) -> Bool {
        for case .create(group, _, _) in continuations.map(\.continuation) { return true }
        return successors[group] != nil
    }

    package mutating func removeReplica(of group: ReplicaGroupID, in term: Term) {
        durability.forget(group)
        snapshotBytes[group] = nil
        append(.replicaRemoved(group))
        // This record outlives the replica. It shows that the group exists, so that this node does
        // not bootstrap it again.
        append(.hardState(group, term: max(term, Term(1)), vote: nil))
        // A snapshot file that was just saved will never be named by the log now, so it is removed
        // too.
        let named: FileName? = snapshotFiles.removeValue(forKey: group)
        let unnamed: [FileName] = unnamedFiles.filter { SnapshotFile.identify($0)?.group == group }
        unnamedFiles.removeAll(where: unnamed.contains)
        let files: [FileName] = (named.map { [$0] } ?? []) + unnamed.filter { $0 != named }
        continuations.append((lastRecord, .remove(group, files)))
        // Replace the log's files. They have the group's texts, and the group's later purges will
        // not reach this node.
        if group != GroupNumbers.coordination { log.renewFiles() }
    }

    /// Replaces the files of the log, which have the names of erased accounts. A purge does that
    /// too, but this node may have no message group, or may learn of the erasure after the purge.
    ///
    /// Call it about once a second.
    mutating func renewLog(
        afterErasures hasErased: Bool, at now: Instant, _ history: HistorySettings
    ) {
        hasErasedNames = hasErasedNames || hasErased
        guard hasErasedNames, now >= nextRenewal ?? now else { return }
        (hasErasedNames, nextRenewal) = (false, now + min(Self.renewalInterval, history.purgeDelay))
        log.renewFiles()
    }

    /// Replaces the log's files if purges have run for too long without a pause. Normally the files
    /// are replaced when all purges have ended, but that never happens while new purges keep
    /// beginning.
    ///
    /// Call it about once a second.
    mutating func renewLog(
        duringPurges isPurging: Bool, at now: Instant, _ history: HistorySettings
    ) {
        let interval = min(history.purgeDelay, Limits.expiryDelayMaximum) + Self.purgeGrace
        purgeDeadline = isPurging ? (purgeDeadline ?? now + interval) : nil
        guard let deadline = purgeDeadline, now >= deadline else { return }
        purgeDeadline = nil
        log.renewFiles()
    }

    /// Whether a power cut could still bring back a removed replica of the group.
    func isRemoving(_ group: ReplicaGroupID) -> Bool {
        continuations.contains {
            if case .remove(group, _) = $0.continuation { true } else { false }
        }
    }

    /// Writes and syncs everything appended since the last flush. Returns whether a batch began.
    @discardableResult package mutating func flush() -> Bool {
        guard leaving == nil else { return false }
        var steps: [StorageDirective] = []
        let token = log.flush(into: &steps)
        perform(steps, on: .log)
        return token != nil
    }

    /// Writes an empty batch to a slow disk that is idle, to measure whether it is still slow.
    mutating func probeIfIdle(at now: Instant) {
        if syncs.value.wantsProbe(at: now), leaving == nil, level == .ample { log.requestBatch() }
    }

    /// Writes an empty batch behind the last batch with records, once the log is idle.
    ///
    /// Only a later batch proves that a batch was synced. Without one, the start after a crash
    /// would take damage in that batch for a torn write, and drop acknowledged records. The method
    /// `confirm` would not do here: nothing reports the end of its write, so the next batch could
    /// overtake it.
    package mutating func confirmIfIdle(at now: Instant) {
        guard hasRecorded, log.durableToken == lastRecord, syncs.value.isIdle(at: now),
            leaving == nil, level != .full
        else { return }
        log.requestBatch()
    }

    /// How long the log may get before the groups that need its oldest segments save snapshots.
    ///
    /// With a fixed length, each byte of the log would cause more bytes of snapshots as the states
    /// grow. So the log may reach a quarter of the size of all snapshots, while the disk has space.
    package var segmentsAllowed: Int {
        max(segmentsMaximum, level == .ample ? allSnapshotsBytes / 4 / segmentBytes : 0)
    }

    /// Recycles segments that no group needs, and asks for snapshots from the groups that still
    /// need the oldest segments, if the log is too long or damaged.
    package mutating func maintain() {
        guard isRecovered, leaving == nil else { return }
        var steps: [StorageDirective] = []
        _ = log.maintain(into: &steps)
        for case .rename(_, let name) in steps where LeftFiles.contains(name) {
            leftFiles.append(name)
        }
        perform(steps, on: .bulk)
        guard log.segmentsCount > segmentsAllowed || log.hasDamage else { return }
        for group in log.groupsToSnapshot(keepingSegments: segmentsAllowed) {
            directives.append(.snapshotWanted(group))
        }
    }

    /// For a graceful stop: records that all earlier batches are durable. The next start can then
    /// tell damage in the last batch from a torn write.
    package mutating func confirm() {
        guard leaving == nil else { return }
        var steps: [StorageDirective] = []
        log.confirm(into: &steps)
        perform(steps, on: .log)
    }

    mutating func perform(_ steps: [StorageDirective], on lane: StorageLane) {
        guard !steps.isEmpty else { return }
        watch.began(steps, on: lane)
        directives.append(.disk(lane, steps))
    }

    // MARK: Snapshots

    /// Writes a snapshot file. The directive `snapshotSaved` follows, unless the disk has no space.
    package mutating func save(_ material: SnapshotMaterial, of replica: ReplicaID) {
        guard hasRoom(for: material.body.count) else { return postpone(material, of: replica) }
        let token = nextFileToken()
        saving[token] = (material, replica)
        snapshotBytes[material.group] = material.body.count
        // The log's format rises before the log names the file. Otherwise an older program would
        // take the file for a damaged one.
        log.raiseFormat(to: material.format)
        var steps: [StorageDirective] = []
        file(of: material).save(reporting: token, into: &steps)
        perform(steps, on: .bulk)
    }

    func file(of material: SnapshotMaterial) -> SnapshotFile {
        SnapshotFile(
            format: material.format, cluster: cluster, group: material.group,
            index: material.position.index, term: material.position.term,
            configuration: material.configuration.encoded(),
            body: [material.body], bodyChecksum: material.bodyChecksum)
    }

    /// Removes a snapshot file whose replica was removed while the file was being saved.
    package mutating func discard(_ file: FileName, of group: ReplicaGroupID) {
        unnamedFiles.removeAll { $0 == file }
        if snapshotFiles[group] != file { remove([file]) }
    }

    /// The log now names the snapshot at `position`. Of that file and the previous one, the older
    /// is removed.
    package mutating func snapshotNamed(_ position: SnapshotPosition, of group: ReplicaGroupID) {
        let saved = SnapshotFile.name(group: group, index: position.index)
        unnamedFiles.removeAll { $0 == saved }
        guard let before = snapshotFiles[group], before != saved else {
            snapshotFiles[group] = saved
            return
        }
        let isNewer = position.index > SnapshotFile.identify(before)?.index ?? .zero
        if isNewer { snapshotFiles[group] = saved }
        remove([isNewer ? before : saved])
    }

    private mutating func remove(_ files: [FileName]) {
        perform(files.map(StorageDirective.remove) + [.synchronizeDirectory], on: .bulk)
    }

    /// Returns a token that is completed when all earlier removals of files are durable, also those
    /// that a full disk has refused at first.
    mutating func awaitRemovals() -> StorageToken {
        let token = nextFileToken()
        perform([.complete(token)], on: .bulk)
        return token
    }

    private mutating func nextFileToken() -> StorageToken {
        lastSnapshotToken += 1
        return StorageToken(.snapshot, number: lastSnapshotToken)
    }

    // MARK: Scrubs

    /// What a scrub should read of the log, the snapshots and the marks. Nil while the log is being
    /// set aside.
    var check: LogCheck? {
        leaving == nil
            ? log.check(with: snapshotFiles.values + (hasMarks ? [LogMarks.file] : [])) : nil
    }

    /// Whether the next start would read the file.
    func uses(_ file: FileName) -> Bool {
        file == LogMarks.file || log.files.contains(file) || snapshotFiles.values.contains(file)
    }

    /// Whether a write of the log has been waiting for longer than syncs usually take.
    func isSlow(at now: Instant) -> Bool { oldestWait.map { now - $0 > .milliseconds(4) } ?? false }

    // MARK: Rolled-back disks

    /// Saves the file `marks`. `marksSaved` follows, unless newer marks are saved meanwhile.
    package mutating func save(_ marks: LogMarks) {
        waitingMarks = savingMarks != nil && watch.isStalled(.writing) ? marks : nil
        guard waitingMarks == nil else { return }
        let token = nextFileToken()
        savingMarks = token
        var steps: [StorageDirective] = []
        marks.save(reporting: token, into: &steps)
        perform(steps, on: .bulk)
    }

    /// Sets the log aside by renaming its files. `logLeft` follows. Nothing else is written from
    /// now on.
    ///
    /// - Parameter number: becomes part of the names of the files.
    package mutating func leaveLog(as number: UInt64) {
        leaving = .waits(number: number)
        leaveIfIdle()
    }

    private mutating func leaveIfIdle() {
        guard case .waits(let number) = leaving, !log.isBusy, saving.isEmpty, savingMarks == nil
        else { return }
        let token = nextFileToken()
        var steps: [StorageDirective] = []
        LeftFiles.leave(
            log.files + snapshotFiles.values + leftovers, number: number, into: &steps)
        leaving = .renames(token)
        perform(steps + [.complete(token)], on: .log)
    }

    package var hasLeftFiles: Bool { !leftFiles.isEmpty }

    /// Removes the log that this node has set aside, once the node is a voter again in every group
    /// in which it may vote.
    mutating func removeLeftFilesIfWhole(
        plan: NodePlan, tables: ClusterTables, replicas: ReplicaSet
    ) {
        guard hasLeftFiles else { return }
        for group in tables.groups {
            guard tables.assignments[group.id] != nil else { return }
            guard tables.possibleVoters(of: group.id).contains(plan.node) else { continue }
            guard let raft = replicas.raft(of: group.id),
                raft.configurationIndex <= raft.commitIndex,
                raft.configuration.isVoter(raft.identity.member)
            else { return }
        }
        removeLeftFiles()
    }

    /// Removes the log that was set aside. This node has all its replicas again, so nobody needs
    /// it.
    package mutating func removeLeftFiles() {
        guard !leftFiles.isEmpty else { return }
        remove(leftFiles)
        leftFiles = []
        log.keptThrough = 0
    }

    // MARK: Completion

    package mutating func completed(_ token: StorageToken) {
        watch.ended(token)
        defer { leaveIfIdle() }
        switch token.purpose {
        case .history: unreachable("\(token) belongs to the runs")
        case .maintenance: log.didComplete(token)
        case .log: logCompleted(token)
        case .snapshot where token == savingMarks:
            (savingMarks, hasMarks) = (nil, true)
            if let waitingMarks { return save(waitingMarks) }
            directives.append(.marksSaved)
        case .snapshot:
            if case .renames(token) = leaving { return directives.append(.logLeft) }
            guard let (material, replica) = saving.removeValue(forKey: token) else { return }
            let file = file(of: material).name
            guard successors[material.group] == nil else {
                return record(material, as: replica, in: file)
            }
            if isPlanted(.snapshotRemovedTooEarly),
                let before = snapshotFiles[material.group], before != file
            {
                remove([before])
            }
            unnamedFiles.append(file)
            directives.append(.snapshotSaved(material, replica, as: file))
            directives.append(.release(material.body))
        }
    }

    private mutating func logCompleted(_ token: StorageToken) {
        log.didComplete(token)
        if token >= startToken { isRecovered = true }
        while let first = continuations.first, first.token <= token {
            continuations.removeFirst()
            switch first.continuation {
            case .remove(_, let files): if !files.isEmpty { remove(files) }
            case .begin(let group):
                guard let (image, replica) = successors.removeValue(forKey: group) else { continue }
                directives.append(.successorBegan(image, replica))
                directives.append(.release(image.material.body))
            case .create(let group, let replica, let requester):
                directives.append(.replicaCreated(group, replica, requester: requester))
            }
        }
        while let (group, awaited) = durability.take(through: token) {
            directives.append(.durable(group, awaited))
        }
        if token == startToken { directives.append(.recovered) }
        // Only now may the snapshot files be removed that the log does not name. The log that a
        // process reads at its start may be only in the page cache, and a power cut would bring
        // back an older log that names these files.
        if isRecovered { removeLeftovers() }
    }

    private mutating func removeLeftovers() {
        guard !leftovers.isEmpty, leaving == nil else { return }
        // After damage to the log (`keptThrough` is set), any snapshot may be the best that is left
        // of its group. So snapshots are renamed instead of removed.
        let kept = log.keptThrough > 0 ? leftovers.filter { SnapshotFile.identify($0) != nil } : []
        let steps = leftovers.map { file -> StorageDirective in
            kept.contains(file) ? .rename(file, to: LeftFiles.name(keeping: file)) : .remove(file)
        }
        perform(steps + [.synchronizeDirectory], on: .bulk)
        leftFiles += kept.map(LeftFiles.name(keeping:))
        leftovers = []
    }
}
