import Admin
import AdminWire
import Base
import Gateway
import HTTPWire
import Hooks
import Membership
import NodeReplicas
import Settings

/// The response to `/metrics`, with the current values of each case of `Metric`.
struct MetricsPage {
    let readings: NodeReadings
    let groups: [GroupStatus]
    /// The metrics that describe the whole cluster.
    let cluster: [MetricSample]
    /// The times from a proposal until the leader has applied it.
    let commits: Histogram
    /// How often this node has become a candidate in each group.
    let elections: SortedMap<ReplicaGroupID, UInt64>

    var answer: AdminAnswer {
        var text = MetricsText()
        for metric in Metric.allCases { text.write(metric, read(metric)) }
        var answer = AdminAnswer(status: 200, body: text.take())
        answer.headers = ["Content-Type": MetricsText.contentType]
        return answer
    }

    private func read(_ metric: Metric) -> MetricsText.Reading {
        let (settings, replicas) = (readings.settings, readings.replicas)
        let (counters, traffic, vitals) = (readings.counters, readings.traffic, readings.vitals)
        func waiting(_ destination: String) -> Int {
            readings.hooks.entriesWaiting(for: destination, in: replicas)
        }
        switch metric {
        case .problems, .criticalProblems, .nodesTooSlow, .nodes, .groupsChanging, .replicasToMove,
            .moveBytesLeft:
            let name: String = metric.name
            return .samples(
                cluster.filter { $0.metric == name }.map { ($0.labels, Double($0.value)) })
        case .messages: return messages
        case .sendSeconds: return .durations(traffic.sends)
        case .commitSeconds: return .durations(commits)
        case .syncSeconds: return .durations(vitals.syncs)
        case .roundTripSeconds:
            return .samples(readings.roundTrips.map { ([$0.node.digits], $0.time.seconds) })
        case .requests:
            return .samples(
                traffic.responses.map { ([$0.route, String($0.status)], Double($0.count)) })
        case .refused: return .counts(traffic.refusals.map { ($0.code, $0.count) })
        case .overloaded: return .count(traffic.isOverloaded ? 1 : 0)
        case .shed: return .counts(traffic.shed)
        case .pushes: return .count(counters.delivered)
        case .gaps: return .count(traffic.gaps)
        case .usersOnline: return .count(traffic.usersCount)
        case .clientConnections:
            // The label says whether this is the user's home node.
            let away = traffic.sessionsAway
            return .counts([("true", counters.sessions - away), ("false", away)])
        case .connections: return .count(counters.connections)
        case .reconnects: return .count(traffic.reconnects)
        case .requestsWaiting: return .count(readings.requestsWaiting)
        case .hookWaiting: return .counts(settings.hooks.map { ($0.name, waiting($0.name)) })
        case .checks: return .counts(readings.checks.counts)
        case .checkSeconds: return .durations(readings.checks.durations)
        case .notifications: return .samples(readings.pushServices.flatMap(\.samples))
        case .notificationsWaiting:
            let providers = settings.push.providers
            return .counts(providers.map { ($0.rawValue, waiting($0.destinationName)) })
        case .groupLeader: return byGroup { $0.role == .leader ? 1 : 0 }
        case .elections: return byGroup { elections[$0.group] ?? 0 }
        case .replicaLagEntries: return byGroup(\.lagEntries)
        case .groupTerm: return byGroup(\.term.rawValue)
        case .groupCommit: return byGroup(\.commit.rawValue)
        case .groupApplied: return byGroup(\.applied.rawValue)
        case .stateBytes: return byGroup { UInt64(clamping: replicas.stateBytes(of: $0.group)) }
        case .accounts: return .counts(serving.map { ($0.group.digits, $0.accounts ?? 0) })
        case .crossPartitionCommandsWaiting:
            return .counts(serving.map { crossPartitionCommandsWaiting(in: $0.group, replicas) })
        case .logSegments: return .count(readings.segmentsCount)
        case .diskFreeBytes: return .count(readings.space?.freeBytes ?? 0)
        case .diskUsedBytes: return .count(readings.space?.usedBytes ?? 0)
        case .diskFull: return .number(readings.spaceLevel == .full ? 1 : 0)
        case .bucketColdBytes: return inBucket(\.coldBytes)
        case .bucketWaitingBytes: return inBucket(\.waitingBytes)
        case .bucketDeletions: return inBucket(\.deletionsCount)
        case .bucketReads: return .counts(readings.bucket.reads)
        case .lastBackupSeconds: return .count((readings.lastBackup?.milliseconds ?? 0) / 1_000)
        case .cpuSeconds: return .number(vitals.cpu.seconds)
        case .residentBytes: return .count(vitals.residentBytes)
        case .longestTurnSeconds: return .number(vitals.longestTurn.seconds)
        case .clockOffsetSeconds: return .number(Double(-readings.clockOffsetMilliseconds) / 1_000)
        case .dropped: return .counts(readings.dropped.map { ($0.reason, $0.count) })
        case .buildInfo: return .samples([([Release.version, readings.commit ?? "unknown"], 1)])
        }
    }

    private func byGroup(_ value: (GroupStatus) -> UInt64) -> MetricsText.Reading {
        .counts(groups.map { ($0.group.digits, value($0)) })
    }

    private func inBucket(_ value: (BucketStatus.Group) -> UInt64) -> MetricsText.Reading {
        .counts(readings.bucket.groups.map { ($0.group.digits, value($0)) })
    }

    private var messages: MetricsText.Reading {
        let accepted = readings.traffic.sends.count
        return .counts([
            ("accepted", accepted), ("duplicate", readings.counters.sent - accepted),
            ("refused", readings.traffic.messagesRefused),
        ])
    }

    /// The replicas of membership groups that have not been split. A split group's accounts would
    /// be counted again in its successors.
    private var serving: [GroupStatus] { groups.filter { $0.kind == .membership && !$0.hasEnded } }

    private func crossPartitionCommandsWaiting(in group: ReplicaGroupID, _ replicas: ReplicaSet)
        -> (String, Int)
    {
        (group.digits, replicas.withMembership(of: group) { $0.queuedCommandsCount } ?? 0)
    }
}

extension MetricsText.Reading {
    /// The reading of a metric with one label.
    fileprivate static func counts(_ counts: [(String, some BinaryInteger)]) -> Self {
        .samples(counts.map { ([$0], Double($1)) })
    }
}

extension PushServiceState {
    fileprivate var samples: [(labels: [String], value: Double)] {
        [("delivered", delivered), ("dead", dead), ("rejected", rejected), ("failed", failed)]
            .map { outcome, count in ([provider.rawValue, outcome], Double(count)) }
    }
}

extension GroupStatus {
    /// How many entries the slowest replica lacks. Only a leader knows that; elsewhere it is 0.
    fileprivate var lagEntries: UInt64 {
        last.rawValue - members.compactMap(\.match).reduce(last, min).rawValue
    }
}
