import AdminWire
import Base
import HistoryStorage
import LogStorage

/// Copies the states of all replica groups, and the history files (runs) and attachment parts that
/// they need, to a folder or a bucket.
///
/// First each group's leader captures the group's state, which means that it keeps that state for
/// the backup. Meanwhile the nodes pause the work that crosses groups, so that the states fit
/// together. That pause is called the hold.
///
/// Only one node has a captured state. If that node fails, or the remaining nodes lack a file, all
/// groups are captured again. History files and parts that were already copied stay.
public struct BackupTransfer {
    private static let capturesMaximum = 10

    let environment: any BackupEnvironment
    private let target: any BackupTarget
    private var session: BackupSession
    private var history: HistoryTransfer
    /// Why the last capture did not become a backup.
    private var setback = ""
    /// Whether a group of the last capture keeps attachments in a bucket.
    private var usesBucket = false
    /// Whether the format of the last capture has the znodes in its backups. In an older format,
    /// the earlier release must be able to restore the backup, and its nodes may still run.
    private var hasZnodes = false
    /// Which attachments exist and which are in use, in the last capture whose states were all
    /// copied.
    private var attachments = AttachmentCut()
    /// Whether that capture has each attachment that its messages use, except attachments that
    /// their owners had deleted.
    private var hasAttachments = false

    /// Whether files that no node can supply may be left out.
    public var acceptsLoss = false
    /// How often the groups were captured.
    public private(set) var capturesCount = 0
    /// How many captures disagreed on cross-partition commands although all nodes kept the hold.
    public private(set) var misfitsInHoldCount = 0
    public var copiedRuns: [Run] { history.copiedRuns }
    /// The backup's history files of which only the target had an intact copy.
    public var rescuedRuns: [Run] { history.rescuedRuns }
    /// The inconsistencies between groups that exist in the cluster itself.
    public private(set) var differences = GroupDifferences()

    public init(from environment: any BackupEnvironment, to target: any BackupTarget) {
        self.environment = environment
        session = BackupSession(environment)
        history = HistoryTransfer(to: target)
        self.target = target
    }

    /// Returns the manifest of the backup, which is complete.
    public mutating func run() throws -> BackupManifest {
        let result: Result<BackupManifest, any Error>
        do {
            let manifest = try copy()
            // Complete the backup before `session.end()`. After that call, the nodes could no
            // longer tell this backup that another one has begun.
            try target.complete(manifest)
            result = .success(manifest)
        } catch {
            result = .failure(error)
        }
        try session.end()
        return try result.get()
    }

    private mutating func copy() throws -> BackupManifest {
        while capturesCount < Self.capturesMaximum {
            let time = environment.now.wall
            let (layout, sources) = try session.capture()
            target.begin(under: session.lease)
            capturesCount += 1
            let before = differences
            guard var groups = try copyStates(of: layout, from: sources) else { continue }
            // If two captures in a row show the same difference, it exists in the cluster itself,
            // and is accepted. But a difference in cross-partition commands names only the two
            // groups, so two failed holds could look alike. That kind of difference is accepted
            // only if the hold lasted.
            guard before.include(differences),
                differences.crossPartition.isEmpty || session.wasHeld,
                hasAttachments
            else {
                setback =
                    "the states of the groups did not fit together: nodes must answer within a"
                    + " second or two, see \"clusterctl status\""
                continue
            }
            var coordination: BackupManifest.Group?
            if hasZnodes {
                coordination = try copyCoordination()
                guard coordination != nil else { continue }
            }
            let missing = try history.copy(
                for: &groups, from: sources, usesBucket: usesBucket, acceptsLoss: acceptsLoss,
                in: &session)
            let manifest = BackupManifest(
                cluster: environment.cluster, time: time, groups: groups,
                coordination: coordination)
            guard !missing.isEmpty else { return manifest }
            let mayReplace = target.replaced.map(manifest.mayReplace) ?? true
            let place = mayReplace ? "" : " into a new folder, so that this backup stays"
            let report =
                missing.joined(separator: "\n") + "\n" + advice
                + " If the files are lost for good, back up the rest with --accept-loss\(place)."
            // A leader that has started since the capture does not know of the backup, and deletes
            // the objects of deleted attachments. The next capture will not need those objects, so
            // try again, unless the previous capture has lacked the same files.
            let mayBeDeleted = usesBucket && report != setback
            setback = report
            if try session.mayOfferMore() || mayBeDeleted { continue }
            guard acceptsLoss, mayReplace else { break }
            return manifest
        }
        let kept = target.previous.map { "still has the backup of \($0.time.iso8601)" }
        throw TransferFailure(
            "\(setback)\nNo backup was made, after \(capturesCount) of at most"
                + " \(Self.capturesMaximum) captures. The \(target.noun)"
                + " \(kept ?? "has no earlier one").")
    }

    private var advice: String {
        let copying =
            target is FolderTarget
            ? ", or copy these files from another backup into this folder" : ""
        return "Start the nodes that are down\(copying). Then run the command again: it keeps what"
            + " it has copied."
            + (usesBucket ? " For objects that are lost, see \"clusterctl bucket check\"." : "")
    }

    // MARK: States

    /// Copies and checks the captured states. Returns nil if the groups must be captured again.
    private mutating func copyStates(
        of layout: BackupGroups, from sources: [BackupSession.Source]
    ) throws -> [BackupManifest.Group]? {
        let (files, previous) = (target.files, target.previous)
        try files.access {
            for found in sources.map(\.capture) {
                try target.replaced?.expectContinuation(
                    of: found.group, at: found.index, lineage: found.lineage)
            }
        }
        try target.removeLeftovers()
        var check = CutCheck(of: layout, continuing: target.replaced)
        var groups: [BackupManifest.Group] = []
        for source in sources {
            guard let state = try readState(from: source) else { return nil }
            let group: BackupManifest.Group
            do throws(BackupFailure) {
                group = try check.add(source.capture.group, at: source.capture.index, state: state)
            } catch {
                // The backup is refused, so remove the states of the earlier groups too.
                try target.removeLeftovers()
                return try files.access { throw error }
            }
            try files.disk.replace(group.stateFile.text, by: state)
            groups.append(group)
        }
        (differences, usesBucket) = (GroupDifferences(check), check.usesBucket)
        if session.wasHeldEverywhere, !differences.crossPartition.isEmpty {
            misfitsInHoldCount += 1
        }
        hasZnodes = check.format.has(.znodesInBackups)
        // An attachment that a message uses may be missing because the captures do not fit
        // together, or because its owner has deleted it, as in most clusters. A second capture
        // tells the two apart (see `AttachmentCut`). It is not needed if all nodes kept the hold,
        // because the hold also delays new uses of attachments. A node of 0.8 or earlier does not
        // delay them, and may still run in a cluster whose format is not served.
        hasAttachments =
            session.wasHeldEverywhere && check.format >= .oldestServed
            || check.attachments.isComplete(after: attachments)
        attachments = check.attachments
        try target.choosePrevious(for: check)
        if target.previous != previous { history = HistoryTransfer(to: target) }
        history.known = check.knownHistories
        return groups
    }

    /// Captures, copies and checks the state with the znodes. Returns nil if the groups must be
    /// captured again.
    private mutating func copyCoordination() throws -> BackupManifest.Group? {
        guard let source = try session.captureCoordination() else {
            setback = "no node that answers had the newest state of the coordination group"
            return nil
        }
        guard let state = try readState(from: source) else { return nil }
        let files: BackupFolder = target.files
        let group: BackupManifest.Group = try files.access {
            try BackupManifest.Group.coordination(at: source.capture.index, state: state)
        }
        try files.disk.replace(group.stateFile.text, by: state)
        return group
    }

    /// Nil if the node has failed.
    private mutating func readState(
        from source: BackupSession.Source
    ) throws -> Bytes? {
        var state = ByteWriter()
        while true {
            let step = BackupRequest.Step.state(source.capture.group, offset: state.count)
            switch try session.read(step, from: source.node) {
            case .success(let piece):
                state.writeRaw(piece)
                if piece.count < BackupRequest.pieceBytes { return state.take() }
            case .failure(let failure):
                setback =
                    "cannot copy the state of \(source.capture.group) from \(source.node):"
                    + " \(failure)"
                return nil
            }
        }
    }
}
