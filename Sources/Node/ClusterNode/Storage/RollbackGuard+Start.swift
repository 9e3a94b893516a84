import Base
import LogStorage
internal import NodeRoster

/// What a node finds at its start about its place in the cluster.
struct StartingPoint {
    /// The file `marks`. It has the number of this node's write-ahead log, which rises each time
    /// that the node begins a new log, and records how far the peers' logs have reached.
    let marks: LogMarks?
    let roster: Roster
    let clusterID: ClusterID

    /// Reads the file `marks`. A damaged file is treated as missing. The node can do without it:
    /// its peers still remember how far its log had reached, and the coordination tree has the node
    /// list.
    init(_ recovery: Recovery, in stored: StoredFiles, into directives: inout [NodeDirective]) {
        var found: (marks: LogMarks?, roster: Roster) = (nil, Roster())
        do throws(DecodeFailure) {
            if let marks = try stored.contents[LogMarks.file].map(LogMarks.init(decoding:)),
                marks.clusterID.fits(recovery.log.clusterID)
            {
                found = (marks, try Admission.roster(in: marks.roster))
            }
        } catch {
            directives.append(.observe(.damaged(LogMarks.damage(error))))
        }
        (marks, roster) = found
        // A log that was used without a cluster id comes from a release before such ids (`legacy`).
        clusterID = recovery.log.clusterID.completed(by: marks?.clusterID ?? .unknown)
            .completed(by: recovery.hasActed ? .legacy : .unknown)
    }
}

extension RollbackGuard {
    init(
        _ recovery: Recovery, _ point: StartingPoint, _ roster: RosterKeeper, plan: NodePlan,
        at now: Instant
    ) {
        // `isNumbered` means that the file `marks` belongs to the present log. A verdict in that
        // file says that a log was found to be rolled back to an older copy. If the present log has
        // no votes or entries, the verdict is about the previous log, which was set aside.
        let isNumbered = point.marks != nil && point.marks?.verdict == nil && !recovery.isNew
        let isUsed = recovery.hasActed || isNumbered
        var start = Circumstances()
        start.clusterID = point.clusterID
        start.groups = recovery.groups.filter(\.value.hasData).map(\.key)
        start.keepsLog =
            plan.isLogPutBack || plan.keptLog != nil && plan.keptLog == point.marks?.verdict?.number
        self.init(
            saved: point.marks, frame: isUsed ? recovery.log.lastFrame : nil,
            hasReplicas: !recovery.groups.isEmpty, peers: roster.peers, isJoining: roster.isJoining,
            start, at: now)
    }
}

extension RecoveredGroup {
    fileprivate var hasData: Bool { !entries.isEmpty || snapshot != nil }
}

extension Recovery {
    /// Whether the log holds votes or entries. A log without them counts as new, because its
    /// process may have ended before it saved the number of that log in the file `marks`.
    var hasActed: Bool {
        groups.values.contains { $0.term > .zero || $0.hasData }
    }
}
