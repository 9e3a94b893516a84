import Admin
import AdminWire
import Base
import Controller
import HistoryStorage
import LogStorage
import NodeReplicas
import Placement

extension AdminOperations {
    /// The routes that rebuild a group which has lost every replica.
    static let rebuilds: [ServedRoute] = [
        .passing(AdminRoutes.rebuildPiece) { input, _ in [.rebuild(.take(input))] },
        .operation(RebuildGroup.self), .operation(JudgeBackupOrigin.self),
    ]
}

/// Decides whether a group that has lost all its replicas may be rebuilt on this node, from a
/// backup or empty, and orders its recovery. `GroupRebuilder` does the rest. The operator's tool
/// sends one request for each step, and `request.rebuild` is the id that these requests share.
///
/// The upload of a backup takes time, in which a node with a replica may return. So all nodes are
/// asked for their reports (`survey`) both before and after the upload.
struct RebuildGroup: AdminOperation, ResumedSteps {
    static let route = AdminRoutes.rebuildGroup
    private let group: ReplicaGroupID
    private let request: RebuildRequest
    /// The era of the recovery that is being written into the tree.
    private var era = Era.first
    var result: AwaitedResult?
    private(set) var change: AuditedChange.Request?

    init(input: ChangeOf<ReplicaGroupID, RebuildRequest>) {
        (group, request) = (input.subject, input.body)
    }

    mutating func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        switch request.step {
        case .poll: return [.rebuild(.poll(request.rebuild))]
        case .begin(let saved):
            change = Self.change(of: group, on: node.plan.node, isFromBackup: saved != nil)
            guard case .reports(let reports) = result else { return [.survey(self)] }
            if let refusal = refusal(on: node, reports) { return [refusal] }
            return [begin(with: saved, on: node, at: moment)]
        case .finish: return finish(on: node)
        }
    }

    private static func change(
        of group: ReplicaGroupID, on node: NodeID, isFromBackup: Bool
    ) -> AuditedChange.Request {
        .group(group, action: isFromBackup ? "recover from a backup on" : "recover empty on", node)
    }

    /// - Parameter saved: what the backup has of the group; nil if the group begins empty.
    private func begin(
        with saved: SavedGroup?, on node: borrowing NodeInstance, at moment: Moment
    ) -> AdminDirective {
        guard let share = node.tables.share(of: group),
            let rules = node.tables.wantedRules(node.plan, replicas: node.replicas)
        else { return refuse(503, "not_ready", "this node has not read all tables yet") }
        guard node.storage.level == .ample else {
            let advice: String = "make room there, or name another node with --on"
            return refuse(409, "disk_low", "the disk of \(node.plan.node) is low: \(advice)")
        }
        var runs: [Run] = []
        for file in saved?.runs ?? [] {
            guard let name = FileName(file.name).flatMap(RunName.init) else {
                let message = "\"\(LogLine.foreign(file.name))\" is not the name of a history file"
                return refuse(400, "malformed", message)
            }
            runs.append(Run(name, bytes: file.bytes))
        }
        // Mix in the time, because the same request may come again, and its replica must then get
        // another id.
        var random = node.random.stream(
            XXH64.hash(request.rebuild, seed: UInt64(bitPattern: moment.monotonic.nanoseconds)))
        let plan = RebuildPlan(
            rebuild: request.rebuild, share: share, saved: saved, runs: runs, rules: rules,
            node: node.plan.node, replica: ReplicaBlueprint.newID(&random))
        return .rebuild(.begin(plan))
    }

    /// Writes the recovery into the coordination tree, and then has the replica installed. It runs
    /// again after each result that it waits for.
    private mutating func finish(on node: borrowing NodeInstance) -> [AdminDirective] {
        if case .written(let error) = result {
            guard let error else { return [.audit, .rebuild(.install(request.rebuild, era))] }
            let message = "the recovery was not written into the coordination tree (\(error))"
            return [refuse(503, "timeout", message)]
        }
        guard let savedEra = node.rebuilder.read({ $0.eraIfReady(request.rebuild, of: group) })
        else {
            return [.rebuild(.poll(request.rebuild))]
        }
        let own = node.plan.node
        change = Self.change(
            of: group, on: own, isFromBackup: node.rebuilder.read { $0.isFromBackup })
        guard case .reports(let reports) = result else { return [.survey(self)] }
        if let refusal = refusal(on: node, reports) { return [refusal] }
        era = max(savedEra, node.tables.recoveries[group]?.era ?? .first).next(on: own)
        let recovery = GroupRecovery(era: era, node: own).encoded()
        return [.write([node.tables.writing(recovery, to: RookeryPaths.recovery(of: group))], self)]
    }

    /// Why the group must not be rebuilt on this node; nil if it may.
    private func refusal(
        on node: borrowing NodeInstance, _ reports: [StatusReport]
    ) -> AdminDirective? {
        let (own, tables) = (node.plan.node, node.tables)
        guard group != GroupNumbers.coordination else {
            return refuse(409, "coordination_group", LostGroup.adviceForCoordination)
        }
        guard node.isConfirmed, node.stopping == nil else {
            let message = "\(own) is not registered: the coordination group needs its quorum first"
            return refuse(409, "not_registered", message)
        }
        guard let assignment = tables.assignments[group] else {
            return refuse(404, "not_found", "there is no group \(group)")
        }
        let relatives = assignment.successors + [assignment.parent].compactMap(\.self)
        // During a split, either the parent or its successors serve the partitions. Only a group
        // that serves may be rebuilt.
        guard tables.publishedMap(like: group)?.contains(group) != false else {
            let message =
                "\(group) is part of a split and serves nobody: recover \(relatives.names)"
            return refuse(409, "change_running", message)
        }
        let holder = LostGroup.holder(of: group, or: relatives, among: reports.flatMap(\.groups))
        return holder.map { refuse(409, "not_allowed", $0) }
    }

    private func refuse(_ status: Int, _ code: String, _ message: String) -> AdminDirective {
        .refuse(status, AdminError(code: code, message: message))
    }
}

/// Tells whether a backup comes from this cluster. A backup has no cluster id, but it has the
/// random ids of its groups' timelines, and each group remembers its own timelines and those of its
/// ancestors.
struct JudgeBackupOrigin: AdminOperation {
    static let route = AdminRoutes.backupOrigin
    let input: BackupTimelines

    func start(on node: borrowing NodeInstance, at moment: Moment) -> [AdminDirective] {
        [respond(origin(by: node.replicas))]
    }

    private func origin(by replicas: ReplicaSet) -> BackupOrigin {
        // `unnamed` stands for the time before timelines had ids, so it proves nothing.
        let named = input.timelines.filter { $0 != .unnamed }
        var origin = BackupOrigin.unknown
        for group in replicas.groups where group != GroupNumbers.coordination {
            guard let timelines = replicas.loggedRules(of: group)?.timelines else { continue }
            // With index zero, this asks only whether the group has ever been in the timeline.
            if named.contains(where: { timelines.contain(.zero, of: $0, at: .zero) }) {
                return .thisCluster
            }
            // A mismatch counts only if the group remembers all its timelines. A group that was
            // recovered may have begun empty, and so have forgotten its past.
            let remembersAll = timelines.current?.era == .first && timelines.isComplete
            if remembersAll, !named.isEmpty, named.count == input.timelines.count {
                origin = .otherCluster
            }
        }
        return origin
    }
}
