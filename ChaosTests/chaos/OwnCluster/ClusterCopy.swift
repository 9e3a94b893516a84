import Base
public import Configuration
public import FaultTesting

/// What `--config` takes from a user's configuration file: the cluster's shape, and the settings
/// that `CopyRule` lists. It opens no file and resolves no name that the file mentions.
///
/// The nodes' files are written from the shape and the settings, as in any run, and never from the
/// user's text; only the names of zones pass, as quoted strings.
///
/// The plan is read against the shape, so a step that does not fit is refused with its line. The
/// saved plan has the settings but not the shape, so the command that repeats a run has `--config`
/// again.
public struct ClusterCopy: Sendable {
    /// The maximum of a plan's key `shards`. A copy cannot have more, since a run saves its plan
    /// and reads it again.
    private static let shardsMaximum: Int = 256
    private static let fileBytesMaximum: Int = 1 << 20

    /// The file's name, as the user gave it.
    let file: String
    public let shape: ClusterShape
    public private(set) var settings: [FaultPlan.Setting] = []
    /// The keys that the file has and the copy does not, in the order of the file.
    public private(set) var leftOut: [(key: String, reason: CopyRule.Reason)] = []
    /// The ports in the file. The run avoids them, because the clients of a stopped cluster may
    /// still call there.
    let ports: [UInt16]
    private let ids: [NodeID]

    init(at path: String, file: String) throws(PlanFailure) {
        let bytes: [UInt8]
        do throws(FileAccess.Failure) {
            bytes = try FileAccess.read(path, bytesMaximum: Self.fileBytesMaximum)
        } catch {
            throw PlanFailure(file: file, [.init(line: nil, error.message)])
        }
        try self.init(bytes, file: file)
    }

    public init(_ bytes: [UInt8], file: String) throws(PlanFailure) {
        let cluster: ClusterConfiguration
        do throws(ConfigurationFailure) {
            // Unlike `load`, this does not look for the file's directories.
            cluster = try ClusterConfiguration.read(bytes, file: file, folder: "/")
        } catch {
            throw PlanFailure(file: file, error.problems.map { .init(line: $0.line, $0.message) })
        }
        if let obstacle = Self.obstacle(in: cluster) {
            throw PlanFailure(file: file, [.init(line: nil, obstacle)])
        }
        self.file = file
        shape = Self.shape(of: cluster)
        ids = cluster.nodes.map(\.id)
        ports = cluster.nodes.flatMap { node in
            NodePort.allCases.compactMap { node.binding(of: $0)?.port }
        }
        do throws(JSON5Failure) {
            for key in Self.keys(in: try JSON5Reader.read(bytes)) { take(key, of: cluster) }
        } catch {
            unreachable("a valid configuration is no JSON5: \(error.message)")
        }
    }

    private static func obstacle(in cluster: ClusterConfiguration) -> String? {
        if !cluster.seeds.isEmpty {
            return "a file with \"seeds\" describes one node; give the file that lists all nodes"
        }
        if cluster.nodes.count > FaultPlan.realNodesMaximum {
            return "it has \(cluster.nodes.count) nodes, and chaos runs at most"
                + " \(FaultPlan.realNodesMaximum) on one machine; give a file with fewer"
        }
        if cluster.shardsCount > shardsMaximum {
            return "it has \(cluster.shardsCount) shards, and chaos runs at most \(shardsMaximum)"
        }
        return cluster.nodes.contains { $0.has(.coordination) }
            ? nil : "no node has the role \"coordination\", so the cluster would serve no client"
    }

    private static func shape(of cluster: ClusterConfiguration) -> ClusterShape {
        var hosts: [String] = []
        let nodes: [ClusterShape.Node] = cluster.nodes.map { node in
            if !hosts.contains(node.host) { hosts.append(node.host) }
            return ClusterShape.Node(
                zone: node.zone, host: hosts.firstIndex(of: node.host) ?? 0, roles: node.roles)
        }
        return ClusterShape(
            nodes: nodes, shardsCount: cluster.shardsCount, replicas: cluster.replicas)
    }

    /// The keys of a file as `CopyRule` names them, each once.
    public static func keys(in file: LocatedValue) -> [String] {
        func members(of value: LocatedValue) -> [LocatedMember] {
            if case .list(let elements) = value.content { return elements.flatMap(members) }
            guard case .object(let members) = value.content else { return [] }
            return members
        }
        var seen: Set<String> = []
        return members(of: file).flatMap { outer -> [String] in
            guard outer.key == "nodes" || SettingTable.sections.contains(outer.key) else {
                return [outer.key]
            }
            return members(of: outer.value).map { "\(outer.key).\($0.key)" }
        }.filter { seen.insert($0).inserted }
    }

    private mutating func take(_ name: String, of cluster: ClusterConfiguration) {
        let rule: CopyRule = CopyRule.of(name) ?? .leftOut(.unused)
        if case .leftOut(let reason) = rule { return leftOut.append((name, reason)) }
        guard let key = SettingTable.keys.first(where: { $0.fullName == name }) else { return }
        let value: Int64 = key.value(in: cluster.settings)
        if case .copiedUnlessLowered(let orZero) = rule, value < key.defaultValue,
            value != 0 || !orZero
        {
            return leftOut.append((name, .lowered))
        }
        settings.append(FaultPlan.Setting(key, value))
    }

    // MARK: Plans

    /// Adds the file's settings to a plan that was read for this shape. The plan's own settings
    /// win, because its faults or checkers need them.
    public func apply(to plan: inout FaultPlan) throws(PlanFailure) {
        let own: [String: Int64] = Self.settings(of: plan)
        plan.settings = settings.filter { own[$0.key.fullName] == nil } + plan.settings
        // Small limits would replace the user's at random.
        plan.smallLimitsProbability = 0
        var all: ClusterSettings = ClusterSettings()
        guard let problem = all.set(plan.settings.map { ($0.key, $0.value) }) else { return }
        throw PlanFailure(
            file: plan.name,
            [plan.problem(with: "settings", "its settings do not fit those of \(file): \(problem)")]
        )
    }

    private static func settings(of plan: FaultPlan) -> [String: Int64] {
        plan.impliedSettings.merging(plan.settings.map { ($0.key.fullName, $0.value) }) { $1 }
    }

    /// Such as `4 nodes on 2 hosts in 3 zones, 8 message groups, 3 replicas`.
    var shapeInWords: String {
        let zones: String = shape.hasZones ? " in \(shape.zones.count.counting("zone"))" : ""
        let names: String = ids.map(\.digits).joined(separator: ", ")
        let isRenamed: Bool = ids.last.map { Int($0.rawValue) } != ids.count
        return "\(ids.count.counting("node")) on \(shape.hostsCount.counting("host"))\(zones),"
            + " \(shape.shardsCount.counting("message group")),"
            + " \(shape.replicas.counting("replica"))"
            + (isRenamed ? " (the nodes \(names) count from n1 here)" : "")
    }

    /// Tells the user how the cluster of a run differs from the file.
    ///
    /// - Parameter plan: with all settings of the run.
    public func description(for plan: FaultPlan) -> String {
        let inFile: [String: Int64] = Dictionary(
            uniqueKeysWithValues: settings.map { ($0.key.fullName, $0.value) })
        let inRun: [String: Int64] = Self.settings(of: plan)
        let copied: [String] = settings.map(\.key.fullName).filter { inRun[$0] == inFile[$0] }
        let others: [String] = inRun.filter { $1 != inFile[$0] }.map { "\($0) \($1)" }.sorted()
        var lines: [String] = [
            "A temporary copy of \(file) on this machine: \(shapeInWords).",
            "  Copied from the file: "
                + (["its nodes and groups"] + copied).joined(separator: ", "),
            "  Set by the plan or by chaos: \(others.joined(separator: ", "))",
        ]
        for reason in CopyRule.Reason.allCases {
            let keys: [String] = leftOut.filter { $0.reason == reason }.map(\.key)
            guard !keys.isEmpty else { continue }
            lines.append("  Left out, because \(reason.rawValue): \(keys.joined(separator: ", "))")
        }
        return lines.map { $0 + "\n" }.joined()
    }
}
