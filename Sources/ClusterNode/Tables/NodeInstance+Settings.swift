import AdminWire
public import Base
import Controller
import Gateway
import Placement
import Replication
import Settings
import ZooKeeperWire

/// The limits that all groups follow. Operators change them in the table `/rookery/settings`, and
/// every leader brings them into the log of its group.
extension NodeInstance {
    /// The rules that the tables ask for; nil while the cluster writes format 1, and until this
    /// node has read the tables.
    private var wantedRules: MachineRules? {
        guard tables.format >= .rules, plan.formats.contains(tables.format),
            let settings = tables.settings
        else { return nil }
        let version = MachineRules.newestVersion(in: tables.format)
        let shardsCount = UInt16(tables.partitions.shardsCount)
        if isPlanted(.leaderProposesItsFile) {
            return MachineRules(
                version: version, revision: replicas.latestRevision + 1,
                shardsCount: shardsCount, limits: plan.settings.limits)
        }
        return MachineRules(
            version: version, revision: settings.revision, shardsCount: shardsCount,
            limits: settings.limits)
    }

    /// Tells a replica which rules the cluster wants.
    mutating func tellRules(to group: ReplicaGroupID, at moment: Moment) {
        guard let rules = wantedRules else { return }
        replicas.handle(.rulesWanted(rules), in: group, at: moment.monotonic)
    }

    /// The table has other limits than before.
    mutating func followSettings(at moment: Moment) {
        let limits = limits
        gateway.call { gateway, _ in gateway.limits = limits }
        for group in replicas.groups { tellRules(to: group, at: moment) }
        reportIgnoredLimits()
    }

    /// Reports each limit of the configuration file that does not count, once. A fenced node may
    /// not know the present limits yet.
    mutating func reportIgnoredLimits() {
        guard !isFenced else { return }
        for limit in limitsIgnoredInFile where !reportedLimits.contains(limit.name) {
            reportedLimits.insert(limit.name)
            observations.append(
                .limitIgnored(limit.name, file: plan.settings.limits[limit], limits[limit]))
        }
    }

    /// The limits in force: those of the cluster, or of the configuration file of a cluster that
    /// has none yet.
    public var limits: MachineLimits { tables.settings?.limits ?? plan.settings.limits }

    /// Those for which the configuration file has a value that does not count.
    private var limitsIgnoredInFile: [MachineLimit] {
        plan.settings.limits.differences(from: limits).filter {
            plan.settings.limitsInFile.contains($0.name)
        }
    }

    /// What operators should know although the node works.
    var problems: [String] {
        limitsIgnoredInFile.map {
            Observation.limitIgnored($0.name, file: plan.settings.limits[$0], limits[$0])
                .logLine.text
        } + hooks.problems
    }

    // MARK: Operators

    var settingsStatus: SettingsStatus {
        SettingsStatus(
            node: plan.node, isFenced: isFenced, revision: tables.settings?.revision ?? 0,
            limits: limits)
    }

    /// Writes a limit into the table.
    mutating func change(
        _ setting: SettingsStatus.Setting, for connection: ConnectionID, at moment: Moment
    ) {
        guard let limit = MachineLimit.named(setting.key) else {
            let known = MachineLimits.all.map(\.name).joined(separator: ", ")
            return refuse(
                setting, connection, 400,
                AdminError(
                    code: "invalid_field", message: "no such setting; there are: \(known)"))
        }
        guard limit.range.contains(setting.value) else {
            let range = "\(limit.range.lowerBound) to \(limit.range.upperBound) \(limit.unit)"
            return refuse(
                setting, connection, 400,
                AdminError(code: "invalid_field", message: "\(limit.name) must be \(range)"))
        }
        guard var table = tables.settings, let version = tables.version(of: RookeryPaths.settings)
        else {
            let message =
                "the cluster writes format \(tables.format.digits), in which limits are in the"
                + " configuration files: see \"clusterctl upgrade\""
            return refuse(
                setting, connection, 409, AdminError(code: "not_supported", message: message))
        }
        guard table.limits[limit] != setting.value else {
            observations.append(
                .audit(AuditedChange(.setting(limit.name, setting.value), .unchanged)))
            return admin.respond(
                AdminAnswer(status: 200, body: settingsStatus.encoded()), to: connection)
        }
        table.limits[limit] = setting.value
        table.revision = max(table.revision, replicas.latestRevision) + 1
        let operation = MultiOperation.setData(
            SetDataRequest(path: RookeryPaths.settings, data: table.encoded(), version: version))
        guard changeTables([operation], for: .setting(setting, for: connection), at: moment)
        else {
            let message = "this node is not registered: ask another one"
            return refuse(
                setting, connection, 503, AdminError(code: "not_ready", message: message))
        }
    }

    mutating func settingChangeFinished(
        _ setting: SettingsStatus.Setting, _ error: ZooKeeperError?, for connection: ConnectionID,
        at moment: Moment
    ) {
        if let error {
            let message = "the setting was not written (\(error)): ask again"
            return refuse(setting, connection, 503, AdminError(code: "timeout", message: message))
        }
        observations.append(.audit(AuditedChange(.setting(setting.key, setting.value), .done)))
        // The replica of the tree has applied the change, but the tables may not be read yet.
        tablesDidChange(at: moment)
        admin.respond(AdminAnswer(status: 200, body: settingsStatus.encoded()), to: connection)
    }

    private mutating func refuse(
        _ setting: SettingsStatus.Setting, _ connection: ConnectionID, _ status: Int,
        _ error: AdminError
    ) {
        observations.append(
            .audit(AuditedChange(.setting(setting.key, setting.value), .failed(error.message))))
        admin.respond(AdminAnswer(status: status, body: error.encoded()), to: connection)
    }
}
