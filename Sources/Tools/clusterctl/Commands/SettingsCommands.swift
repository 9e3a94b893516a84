import AdminWire
import Base
import Configuration
import Settings

/// `clusterctl settings`
struct SettingsCommand: Command {
    static let description = CommandDescription(
        path: ["settings"], summary: "Shows the limits that all groups follow.",
        isWatchable: true,
        columns: columns,
        details: """
            These override the values in the configuration files; "clusterctl status" names
            files that differ. Change them with "clusterctl set". All nodes are asked; the newest
            answer of a node that is not fenced (cut off) is shown.
            Exits with 1 if only fenced nodes answer.
            JSON: {node, fenced, revision, settings: [{key, value}]}.
            """)

    static let columns: [Table.Column] = [
        .init("SETTING", means: "the key for \"clusterctl set\""),
        .init("VALUE", .right, means: "the value in force"),
    ]

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let tables = try TableResponses(try options.endpoints(), AdminRoutes.settings())
        if let settings = tables.best {
            console.write(options.printsJSON ? settings.encoded().line : settings.table)
        }
        tables.writeErrors(to: &console)
        return tables.status
    }
}

/// `clusterctl set`
struct SetCommand: Command {
    static let description = CommandDescription(
        path: ["set"], summary: "Changes a limit of all groups while the cluster serves.",
        operands: [
            .init("KEY", help: "one of the keys above"),
            .init("VALUE", help: "a number"),
        ],
        columns: SettingsCommand.columns,
        details: """
            Every group follows the new value from one position of its log on, the same on all
            replicas. What was accepted before stays, except that chats.retentionSeconds hides all
            older messages at once, and a purge destroys them. After a change of "replicas" the
            controller adds or removes voters. JSON: as for "clusterctl settings". The keys are:
            """ + keys.map { "\n  \($0)" }.joined())

    private static var keys: [String] {
        MachineLimits.all.map(\.name) + [SettingsStatus.replicasKey]
    }

    private let setting: SettingsStatus.Setting

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let (name, text) = (arguments.operands[0], arguments.operands[1])
        let limit = MachineLimit.named(name)
        guard Self.keys.contains(name) else { throw .usage(Self.unknown(name)) }
        let (range, unit) = (
            limit?.range ?? 1...Int64(Limits.votersMaximum), limit.map { "\($0.unit)" } ?? "voters"
        )
        guard let value = Int64(text), range.contains(value) else {
            throw .usage(
                "\(name) must be \(range.lowerBound) to \(range.upperBound) \(unit), not"
                    + " \"\(text)\"")
        }
        setting = SettingsStatus.Setting(key: name, value: value)
    }

    private static func unknown(_ name: String) -> String {
        let ofNodes = SettingTable.keys.map { "\($0.section).\($0.name)" }
        if ofNodes.contains(name) {
            return "\(name) is a setting of each node: change the configuration file and restart"
        }
        let known = keys
        let guess = NearestWord.guess(name, among: known).map { "did you mean \"\($0)\"?" }
        return "unknown setting \"\(name)\", " + (guess ?? "use \(known.joined(separator: ", "))")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let endpoints = try options.endpoints()
        switch try endpoints.askLeader(AdminRoutes.changeSetting(setting)) {
        case .success(let settings):
            console.write(options.printsJSON ? settings.encoded().line : settings.table)
            if setting.key == MachineLimits.retention.name {
                let delay = endpoints.configuration.settings.node.history.purgeDelay
                console.writeError(retentionHint(purgeDelay: options.hasFile ? delay : nil))
            } else if setting.key == SettingsStatus.replicasKey,
                let warning = endpoints.roster?.warning(aboutReplicas: Int(setting.value))
            {
                console.writeError(warning)
            }
            return .good
        case .failure(let failure): throw failure.asControlFailure()
        }
    }

    /// Spells out the effect of a new retention. An operator who meant days and not seconds must
    /// notice that while the messages are only hidden, before a purge destroys them.
    ///
    /// - Parameter purgeDelay: nil without a configuration file.
    private func retentionHint(purgeDelay: Duration?) -> String {
        guard setting.value > 0 else {
            return "the retention is off: what it hid is back, unless a purge has destroyed it"
        }
        let seconds = purgeDelay.map { min($0, Limits.expiryDelayMaximum).components.seconds }
        let delay = seconds.map(Quantity.words) ?? "history.purgeDelaySeconds, or at most a day,"
        return "all messages older than \(Quantity.words(seconds: setting.value)) are hidden now,"
            + " with their files. They are destroyed \(delay) after the"
            + " value was changed, or by \"clusterctl storage purge\". Until then"
            + " \"clusterctl set \(setting.key) 0\" brings them back"
    }
}

extension SettingsStatus: TableResponse {
    var version: UInt64 { revision }
    /// Always empty. If a node cannot decode the settings, it keeps the previous ones, and other
    /// commands report that.
    var undecodable: [String] { [] }

    fileprivate var table: String {
        var table = Table(columns: SettingsCommand.columns)
        for setting in settings { table.append([setting.key, String(setting.value)]) }
        return table.text
    }
}
