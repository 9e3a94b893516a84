public import Base
import Configuration

/// What `otherSettings` and `otherTimeouts` have written into the files of single nodes.
///
/// Each file stays valid, because keys that depend on each other always change together.
public struct OwnSettings: Sendable {
    /// `otherTimeouts` multiplies the timeouts by this. An isolated leader then still believes that
    /// it leads seconds after its successor was elected.
    private static let longTimeoutsFactor: Int64 = 8
    /// The choices for the bounds of ZooKeeper session timeouts, in milliseconds. They lie on both
    /// sides of the 6 s of a node's own session.
    private static let sessionBounds: [Int64] = [1_000, 2_000, 3_000, 8_000, 10_000]

    private let planned: [FaultPlan.Setting]
    private var values: SortedMap<NodeID, [FaultPlan.Setting]> = SortedMap()
    private var nodesWithLongTimeouts: Set<NodeID> = []

    public init(plan: FaultPlan) { planned = plan.settings }

    /// The node's own settings, which override those of the plan. Of two values for one key, the
    /// later one counts.
    public subscript(node: NodeID) -> [FaultPlan.Setting] { values[node] ?? [] }

    /// - Parameter kind: `otherSettings` or `otherTimeouts`.
    /// - Returns: the new values in words.
    @discardableResult
    public mutating func change(_ node: NodeID, by kind: NemesisKind, _ random: inout SeededRandom)
        -> String
    {
        let hadLongTimeouts: Bool = nodesWithLongTimeouts.remove(node) != nil
        let new: [(name: String, value: Int64)]
        if kind == .otherSettings {
            new = Self.drawRaft(&random) + Self.drawSessions(&random) + Self.drawLinks(&random)
        } else {
            if !hadLongTimeouts { nodesWithLongTimeouts.insert(node) }
            new = plannedRaft(timeoutsTimes: hadLongTimeouts ? 1 : Self.longTimeoutsFactor)
        }
        values[node] = self[node] + new.map { FaultPlan.Setting(Self.key($0.name), $0.value) }
        return new.map { "\($0.name) \($0.value)" }.joined(separator: ", ")
    }

    private static func key(_ name: String) -> SettingKey {
        guard let key = SettingTable.keys.first(where: { "\($0.section).\($0.name)" == name })
        else { unreachable("there is no setting \(name)") }
        return key
    }

    private func plannedRaft(timeoutsTimes factor: Int64) -> [(String, Int64)] {
        let factors: [(String, Int64)] = [
            ("raft.heartbeatIntervalMilliseconds", 1),
            ("raft.electionTimeoutMillisecondsMinimum", factor),
            ("raft.electionTimeoutMillisecondsMaximum", factor),
            ("raft.quorumTimeoutMilliseconds", factor),
        ]
        return factors.map { name, factor in
            let key: SettingKey = Self.key(name)
            let usual: Int64 =
                planned.last { $0.key.section == key.section && $0.key.name == key.name }?.value
                ?? key.defaultValue
            return (name, min(usual * factor, key.range.upperBound))
        }
    }

    /// Each timeout spans at least three heartbeats of any node, or no leader would last.
    private static func drawRaft(_ random: inout SeededRandom) -> [(String, Int64)] {
        let election: Int64 = random.choice(of: [400, 800, 1_600])
        return [
            ("raft.heartbeatIntervalMilliseconds", random.choice(of: [30, 50, 100])),
            ("raft.electionTimeoutMillisecondsMinimum", election),
            ("raft.electionTimeoutMillisecondsMaximum", election + random.choice(of: [200, 800])),
            ("raft.quorumTimeoutMilliseconds", random.choice(of: [400, 600, 2_400])),
            ("raft.leaderLossDelayMillisecondsMaximum", random.choice(of: [0, 30, 200])),
            ("raft.commitNoticeDelayMilliseconds", random.choice(of: [0, 25, 100])),
        ]
    }

    private static func drawSessions(_ random: inout SeededRandom) -> [(String, Int64)] {
        let one: Int64 = random.choice(of: sessionBounds)
        let other: Int64 = random.choice(of: sessionBounds)
        return [
            ("coordination.tickMilliseconds", random.choice(of: [200, 500, 1_000])),
            ("coordination.sessionTimeoutMillisecondsMinimum", min(one, other)),
            ("coordination.sessionTimeoutMillisecondsMaximum", max(one, other)),
            ("coordination.leaderlessMilliseconds", random.choice(of: [500, 3_000, 8_000])),
        ]
    }

    private static func drawLinks(_ random: inout SeededRandom) -> [(String, Int64)] {
        let progress: Int64 = random.choice(of: [50, 200, 1_000])
        let factor: Int64 = random.choice(of: [3, 10])
        return [
            ("peering.redialMillisecondsMinimum", random.choice(of: [10, 50, 200])),
            ("peering.redialMillisecondsMaximum", random.choice(of: [200, 1_000, 3_000])),
            ("peering.greetingTimeoutMilliseconds", random.choice(of: [500, 1_000, 3_000])),
            ("routing.requestTimeoutMilliseconds", random.choice(of: [2_000, 5_000, 10_000])),
            ("routing.retryIntervalMilliseconds", random.choice(of: [5, 20, 100])),
            ("routing.retryIntervalMillisecondsMaximum", random.choice(of: [100, 250, 1_000])),
            ("delivery.progressIntervalMilliseconds", progress),
            ("delivery.silenceMillisecondsMaximum", min(progress * factor, 3_000)),
        ]
    }
}
