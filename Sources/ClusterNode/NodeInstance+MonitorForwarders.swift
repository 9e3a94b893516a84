import AdminWire
public import Base
import CoordinationService
import HistoryStorage
import LogStorage

/// Earlier names of what the monitor, the reports and the storage do now.
extension NodeInstance {
    func status(at moment: Moment) -> NodeStatus { NodeStatus(readings(at: moment), plan: plan) }

    func groups(digests: Bool, at now: Instant) -> [GroupStatus] {
        let list = GroupStatus.list(replicas, plan: plan, tables: tables, at: now)
        return digests ? list.map { $0.withDigest(from: replicas) } : list
    }

    var shards: [ShardStatus] {
        ShardStatus.list(replicas, plan: plan, tables: tables, router: router)
    }

    var storageStatus: StorageStatus {
        StorageStatus(
            node: plan.node, space: storage.space, history: history, replicas: replicas,
            repairs: repairs)
    }

    mutating func beginTiming(_ group: ReplicaGroupID, at now: Instant) {
        monitor.beginTiming(group, replicas: replicas, at: now)
    }

    mutating func endTiming(_ group: ReplicaGroupID, at now: Instant) {
        monitor.endTiming(group, replicas: replicas, at: now)
    }

    func checkRuns(among files: [FileName]) throws(NodeStartFailure) {
        try history.checkRuns(among: files, of: replicas)
    }

    static var logReportInterval: Duration { RollbackGuard.reportInterval }

    mutating func reportLogIfDue(at moment: Moment) {
        sendLogReports(at: moment)
        nextLogReport = rollback.nextReport
    }

    mutating func removeLeftFilesIfWhole() {
        storage.removeLeftFilesIfWhole(plan: plan, tables: tables, replicas: replicas)
    }

    func takesCommand(of stream: CoordinationStream) -> Bool { storage.takesCommand(of: stream) }

    public var groups: [ReplicaGroupID] { replicaGroups }
    public func applied(of group: ReplicaGroupID) -> LogIndex { appliedIndex(of: group) }
    public func digest(of group: ReplicaGroupID) -> UInt64 { stateDigest(of: group) }
}
