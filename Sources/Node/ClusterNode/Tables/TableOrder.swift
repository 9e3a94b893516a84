import Admin
import AdminWire
import Base
import Controller
import Coordination
import Monitoring
import NodeReplicas
import Placement
import ZooKeeperWire

/// What becomes of an operator's order to change one of the tables: the cluster format, the
/// settings, or the time of the last backup.
enum TableOrder: Sendable {
    /// Nothing has to be written.
    case answer(ChangeReply)
    /// The reply comes when the write has finished. If this node has no ZooKeeper session,
    /// `withoutSession` is the reply at once.
    case write([MultiOperation], for: TableChange, withoutSession: ChangeReply)

    // MARK: The format

    /// Raises the format to the goal of `step`, unless the cluster has it already, or a node is
    /// missing or cannot read it.
    static func upgrade(
        _ step: UpgradeStep, _ order: UpgradeOrder, on node: borrowing NodeInstance,
        for connection: ConnectionID
    ) -> TableOrder {
        let (status, tables): (UpgradeStatus, ClusterTables) = (node.upgradeStatus, node.tables)
        let supported = node.plan.formats.upperBound
        // The audit log names the goal, also if this node has not registered its formats yet.
        let goal: ClusterFormat = step == .begin ? .oldestServed : max(status.newest, supported)
        let caller = Caller(connection, .upgrade(goal))
        // A node's registration says which formats it supports. Right after its start, this node
        // may see only registrations from before its program was upgraded, even its own.
        guard status.newest >= supported else {
            let message = "this node has not registered since its start: ask again"
            return .answer(caller.refusal(503, "not_ready", message))
        }
        guard goal > status.format else {
            return .answer(ChangeReply(200, status.encoded(), to: connection, audit: nil))
        }
        guard step == status.nextStep else {
            return .answer(refusalOfEarlyFinish(status, tables, to: caller))
        }
        if let obstacle = status.obstacle(without: order.lost) {
            return .answer(caller.refusal(409, "not_supported", obstacle))
        }
        if node.vitals.lacksTrustedNetworks, step == .finish {
            let message: String = UpgradeStatus.adviceOnNetworks(of: [node.plan.node])
            return .answer(caller.refusal(409, "not_supported", message))
        }
        return .write(
            raising(status, tables, tree: node.replicas.tree), for: .format(goal, for: connection),
            withoutSession: caller.notRegistered)
    }

    /// A cluster that still waits must not finish, because that would end the way back to the
    /// previous release before this program has served a single client.
    private static func refusalOfEarlyFinish(
        _ status: UpgradeStatus, _ tables: ClusterTables, to caller: Caller
    ) -> ChangeReply {
        // The others may serve already. After `not_ready`, `clusterctl` asks one of them.
        guard !status.isFenced, tables.areComplete else {
            return caller.refusal(503, "not_ready", "this node's tables may be outdated: ask again")
        }
        let message: String =
            "the cluster writes format \(status.format.digits), and must first reach format"
            + " \(status.next.digits). It does so by itself when all its nodes run this program;"
            + " to go on without nodes that are dead for good, use \"clusterctl upgrade begin"
            + " --without NODES\""
        return caller.refusal(409, "not_supported", message)
    }

    /// Writes the next format into `/rookery/format`. The cluster's id stays in it, because a node
    /// with an empty disk would take a table without an id for that of a cluster from an older
    /// release. If there is no id yet, the controller adds it.
    ///
    /// This node's replica of the tree may lag, so the write checks that no node's registration has
    /// changed. A restarted node's new registration has the same znode version as its old one. So
    /// the write also checks the node's record in the node list, which changes when the node
    /// supports other formats.
    static func raising(
        _ status: UpgradeStatus, _ tables: ClusterTables, tree: CoordinationMachine?
    ) -> [MultiOperation] {
        let table = FormatTable(status.next, clusterID: tables.clusterID)
        let relied = status.nodes.flatMap {
            [RookeryPaths.node($0.node), RookeryPaths.record(of: $0.node)]
        }
        return relied.compactMap { tree?.checking($0) }
            + [tables.writing(table.encoded(), to: RookeryPaths.format)]
    }

    /// The reply when the write has ended. It names the new format itself, because this node's
    /// copy of the tables may lag.
    static func reply(
        to format: ClusterFormat, _ error: ZooKeeperError?, _ status: UpgradeStatus,
        for connection: ConnectionID
    ) -> ChangeReply {
        let caller = Caller(connection, .upgrade(format))
        if let error { return caller.notWritten("format", error) }
        var status = status
        status.format = format
        return caller.reply(status.encoded(), .done)
    }

    // MARK: The settings

    /// Writes a limit into `/rookery/settings`. Each group's leader then copies the limit into its
    /// group's log, so that all replicas switch at the same index.
    static func change(
        _ setting: SettingsStatus.Setting, from status: SettingsStatus, tables: ClusterTables,
        replicas: ReplicaSet, for connection: ConnectionID
    ) -> TableOrder {
        let caller = Caller(connection, .setting(setting.key, setting.value))
        guard let limit = MachineLimit.named(setting.key) else {
            let known = MachineLimits.all.map(\.name).joined(separator: ", ")
            let message = "no such setting; there are: \(known)"
            return .answer(caller.refusal(400, "invalid_field", message))
        }
        guard limit.range.contains(setting.value) else {
            let range = "\(limit.range.lowerBound) to \(limit.range.upperBound) \(limit.unit)"
            return .answer(caller.refusal(400, "invalid_field", "\(limit.name) must be \(range)"))
        }
        guard var table = tables.settings, tables.version(of: RookeryPaths.settings) != nil else {
            let message = "the cluster has no readable table of settings: see \"clusterctl status\""
            return .answer(caller.refusal(409, "not_supported", message))
        }
        guard limit.format <= tables.format else {
            let message =
                "\(limit.name) needs format \(limit.format.digits): see \"clusterctl upgrade\""
            return .answer(caller.refusal(409, "not_supported", message))
        }
        guard table.limits[limit] != setting.value else {
            return .answer(caller.reply(status.encoded(), .unchanged))
        }
        table.limits[limit] = setting.value
        // A group takes new settings only with a higher revision than its log has, so the new
        // revision must also exceed those in the groups' logs.
        table.revision = max(table.revision, replicas.latestRevision) + 1
        return .write(
            [tables.writing(table.encoded(), to: RookeryPaths.settings)],
            for: .setting(setting, for: connection), withoutSession: caller.notRegistered)
    }

    /// The reply if the setting was not written.
    static func refuse(
        _ setting: SettingsStatus.Setting, _ error: ZooKeeperError, for connection: ConnectionID
    ) -> ChangeReply {
        Caller(connection, .setting(setting.key, setting.value)).notWritten("setting", error)
    }

    // MARK: The last backup

    /// Writes the time into `/rookery/backup`.
    static func recordBackup(
        at now: WallTime, tables: ClusterTables, for connection: ConnectionID
    ) -> TableOrder {
        .write(
            [tables.writing(BackupTable(completed: now).encoded(), to: RookeryPaths.backup)],
            for: .backup(for: connection), withoutSession: Caller(connection, .backup).notRegistered
        )
    }

    /// The reply when the write of that time has ended.
    static func replyToBackup(
        _ error: ZooKeeperError?, _ plan: NodePlan, for connection: ConnectionID
    ) -> ChangeReply {
        let caller = Caller(connection, .backup)
        if let error { return caller.notWritten("time of the backup", error) }
        let status = BackupStatus(cluster: plan.cluster, shardsCount: plan.partitions.shardsCount)
        return caller.reply(status.encoded(), .done)
    }
}

/// The operator who waits, and the request as the audit log names it.
private struct Caller {
    let connection: ConnectionID
    let request: AuditedChange.Request

    init(_ connection: ConnectionID, _ request: AuditedChange.Request) {
        self.connection = connection
        self.request = request
    }

    func reply(_ body: Bytes, _ result: AuditedChange.Result) -> ChangeReply {
        ChangeReply(200, body, to: connection, audit: AuditedChange(request, result))
    }

    func refusal(_ status: Int, _ code: String, _ message: String) -> ChangeReply {
        ChangeReply(
            status, AdminError(code: code, message: message).encoded(), to: connection,
            audit: AuditedChange(request, .failed(message)))
    }

    var notRegistered: ChangeReply {
        refusal(503, "not_ready", "this node is not registered: ask another one")
    }

    func notWritten(_ what: String, _ error: ZooKeeperError) -> ChangeReply {
        refusal(503, "timeout", "the \(what) was not written (\(error)): ask again")
    }
}
