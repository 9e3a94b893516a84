import Base
import Settings

/// A key of a configuration file: its name, unit, range and the setting that it changes.
public struct SettingKey: Sendable {
    public typealias DurationPath = any WritableKeyPath<ClusterSettings, Duration> & Sendable
    public typealias CountPath = any WritableKeyPath<ClusterSettings, Int> & Sendable

    public enum Target: Sendable {
        case milliseconds(DurationPath)
        case seconds(DurationPath)
        case bytes(CountPath)
        /// A number of the named things.
        case count(CountPath, of: String)
        /// A limit that the state machines check, and so must be the same on all replicas. The
        /// file's value counts only for a new cluster.
        case limit(MachineLimit)
    }

    /// The object that contains the key.
    public let section: String
    public let name: String
    public let target: Target
    /// The valid values, in the key's unit.
    public let range: ClosedRange<Int64>
    /// What the setting does, and the effect of higher or lower values.
    public let effect: String

    init(
        _ section: String, _ name: String, _ target: Target, _ range: ClosedRange<Int64>,
        _ effect: String
    ) {
        self.section = section
        self.name = name
        self.target = target
        self.range = range
        self.effect = effect
    }

    /// The key of a state machine's limit. The limit's name is the section and the key, joined by a
    /// dot.
    init(_ limit: MachineLimit) {
        let parts = limit.name.split(separator: ".").map(String.init)
        self.init(
            parts[0], parts[1], .limit(limit), limit.range,
            limit.effect + " Counts for a new cluster; change it with \"clusterctl set\".")
    }

    public var unit: String {
        switch target {
        case .milliseconds: "ms"
        case .seconds: "s"
        case .bytes: "bytes"
        case .count(_, let what): what
        case .limit(let limit): limit.unit
        }
    }

    /// The value in `settings`, in this key's unit.
    public func value(in settings: ClusterSettings) -> Int64 {
        switch target {
        case .milliseconds(let path): settings[keyPath: path].nanoseconds / 1_000_000
        case .seconds(let path): settings[keyPath: path].nanoseconds / 1_000_000_000
        case .bytes(let path), .count(let path, _): Int64(settings[keyPath: path])
        case .limit(let limit): settings.node.limits[limit]
        }
    }

    /// - Precondition: `value` is in `range`.
    func set(_ value: Int64, in settings: inout ClusterSettings) {
        switch target {
        case .milliseconds(let path): settings[keyPath: path] = .milliseconds(value)
        case .seconds(let path): settings[keyPath: path] = .seconds(value)
        case .bytes(let path), .count(let path, _): settings[keyPath: path] = Int(value)
        case .limit(let limit):
            settings.node.limits[limit] = value
            settings.node.limitsInFile.append(limit.name)
        }
    }

    /// The value of a configuration without this key.
    public var defaultValue: Int64 { value(in: ClusterSettings()) }
}
