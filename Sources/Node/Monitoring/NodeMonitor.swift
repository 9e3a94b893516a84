import Admin
import AdminWire
import Base
import Gateway
import HistoryStorage
import Hooks
import NodeReplicas
import Placement
import Replication
import Settings

/// The samples, symptoms and recent log lines that a node keeps for operators. A sample is the
/// node's counters at one moment, and a symptom is something wrong that this node sees. Nothing
/// here changes what the node does.
///
/// The monitor has no timer. The shell asks for a sample once a second, with the node's event
/// `sampleRequested`, and a simulated node takes no samples.
public struct NodeMonitor: Sendable {
    /// The period over which current rates are averaged.
    private static let recentSeconds = 10
    private static let eventsMaximum = 10_000
    private static let versionCheckInterval: Duration = .seconds(10)

    /// The files of the operator's page.
    public private(set) var pages: [StaticPage] = []
    public private(set) var isOn = false
    /// `replicas` of the configuration file.
    private var replicasCount = Int.max
    private var history = SampleHistory()
    private var lines = RecentValues<(time: WallTime, line: LogLine)>(capacity: eventsMaximum)
    private var ages = SymptomAges()
    /// The counts of all error codes at the last samples.
    private var refusals = RecentValues<[UInt64]>(capacity: recentSeconds + 1)
    /// The groups' statuses from the last time that an operator asked for the hashes (digests) of
    /// their states.
    private var digested: [GroupStatus] = []
    private var hasMixedVersions = false
    private var overload: OverloadWatch = OverloadWatch()
    /// The symptoms of nodes whose configuration files differ.
    private var differingFiles: [Symptom] = []
    private var changes = ChangeWatch()
    private var nextVersionCheck = Instant(nanoseconds: 0)
    /// How often this node has become a candidate in each group.
    private var elections = SortedMap<ReplicaGroupID, UInt64>()
    public var commits = CommitTimer()
    /// The operators' requests that wait for the answers of all nodes.
    public var gatherings = Gatherings()
    /// The requests for `/metrics` that wait for the metrics of the whole cluster.
    public var scrapes = Scrapes()

    public init() {}

    public mutating func begin(pages: [StaticPage], replicasCount: Int) {
        (isOn, self.pages, self.replicasCount) = (true, pages, replicasCount)
    }

    /// The replica groups that should exist according to the configuration file. The monitor uses
    /// this list until the cluster's tables name the groups.
    public func planned(inFile groups: [GroupPlan]) -> [PlannedGroup] {
        groups.map { PlannedGroup($0, replicasCount: replicasCount) }
    }

    // MARK: Samples

    /// - Parameter registrations: returns the registered nodes. It is too costly to call for each
    ///   sample.
    public mutating func sample(
        _ readings: NodeReadings, logged: [(time: WallTime, line: LogLine)],
        registrations: (ReplicaSet) -> SortedMap<NodeID, NodeRegistration>?
    ) {
        if nextVersionCheck <= readings.moment.monotonic {
            nextVersionCheck = readings.moment.monotonic + Self.versionCheckInterval
            compare(registrations(readings.replicas) ?? SortedMap(), with: readings.formats)
        }
        for line in logged { lines.append(line) }
        refusals.append(readings.traffic.refusals.map(\.count))
        overload.record(
            shedByGateway: readings.traffic.shedByGatewayCount,
            byRouter: readings.traffic.shedByRouterCount, isBehind: readings.traffic.isOverloaded)
        history.add(readings.totals, at: readings.moment.monotonic)
        _ = recordSymptoms(readings)
    }

    /// Finds nodes whose version or configuration file differs. Registrations lack the build's Git
    /// commit, so different commits are found elsewhere: `Diagnosis` compares them in the nodes'
    /// reports.
    private mutating func compare(
        _ registrations: SortedMap<NodeID, NodeRegistration>, with own: ClosedRange<ClusterFormat>
    ) {
        hasMixedVersions = registrations.values.contains {
            $0.version != Release.version || $0.formats != own
        }
        // Token keys are not compared here, because they differ during a rotation. The problem
        // `secrets_differ` reports the harmful cases.
        differingFiles =
            Self.differences(in: "hooks", among: registrations) { $0.files?.hooks }
            + Self.differences(in: "accounts.appKeys", among: registrations) { $0.files?.appKeys }
        // Only nodes that serve clients apply these.
        let rules: [(String, (AccountRules) -> String)] = [
            ("accounts.openRegistration", { "\($0.isRegistrationOpen)" }),
            ("accounts.reach", { $0.reach }), ("accounts.directory", { "\($0.hasDirectory)" }),
        ]
        for (key, value) in rules {
            differingFiles += Self.differences(in: key, among: registrations) {
                $0.has(.gateway) ? $0.accounts.map(value) : nil
            }
        }
    }

    /// The symptoms that name the nodes whose section of the configuration file differs from that
    /// of most others. The order is fixed, so that all nodes produce the same sentence.
    /// Nodes that report no value are left out.
    private static func differences<Value: Comparable & Sendable>(
        in section: String, among registrations: SortedMap<NodeID, NodeRegistration>,
        _ value: (NodeRegistration) -> Value?
    ) -> [Symptom] {
        var sides = SortedMap<Value, [NodeID]>()
        for (node, registration) in registrations {
            if let value = value(registration) { sides[value, default: []].append(node) }
        }
        let bySize = sides.values.sorted { ($1.count, $0[0]) < ($0.count, $1[0]) }
        return bySize.dropFirst().map { nodes in
            let names: String = nodes.map { "\($0)" }.joined(separator: ", ")
            let detail = "\(section) in the file of \(names) differs from that of \(bySize[0][0])"
            return Symptom(.filesDiffer, detail: detail)
        }
    }

    private mutating func recordSymptoms(_ readings: NodeReadings) -> [Symptom] {
        let finder = SymptomFinder(
            readings: readings, recent: recentFigures,
            failureCodes: recentRefusals(in: readings.traffic).filter(\.isFailure).map(\.code),
            secondsUntilDiskIsFull: history.secondsUntilDiskIsFull,
            hasMixedVersions: hasMixedVersions,
            planned: readings.planned ?? planned(inFile: readings.groupsOfFile))
        var (seen, lags) = finder.find()
        if let symptom = overload.symptom(on: finder.node) { seen.append(symptom) }
        let now = readings.moment.monotonic
        return ages.record(seen + differingFiles, lags: lags, at: now)
            + changes.record(readings.changes, at: now)
    }

    private var recentFigures: Figures {
        history.figures(overSeconds: Self.recentSeconds) ?? Figures()
    }

    private func recentRefusals(in traffic: GatewayTraffic) -> [(code: String, isFailure: Bool)] {
        zip(traffic.refusals, refusals.first ?? [])
            .filter { now, earlier in now.count > earlier }
            .map { now, _ in (now.code, now.isFailure) }
    }

    // MARK: Replicas

    public mutating func becameCandidate(in group: ReplicaGroupID) {
        elections[group, default: 0] += 1
    }

    /// A digest is a hash of a group's whole state. Digests are slow to compute, so reports repeat
    /// those that an operator asked for last.
    public mutating func rememberDigests(of groups: [GroupStatus]) { digested = groups }

    // MARK: Reports

    /// Nil until `begin` has turned monitoring on.
    public mutating func health(_ readings: NodeReadings) -> NodeHealth? {
        guard isOn else { return nil }
        var health = NodeHealth()
        health.commit = readings.commit
        health.symptoms = recordSymptoms(readings)
        health.groupsLackingHistory = readings.shortfalls.map(\.group)
        health.secrets = readings.vitals.secrets.map {
            SecretPrints(
                name: $0.name, signs: HexDigits.encode($0.signing),
                accepts: $0.accepted.map { HexDigits.encode($0) })
        }
        health.planned = readings.planned ?? []
        health.hooks = readings.hooks.hookStates.map { HookStatus($0, readings) }
        health.bucket = readings.bucket.groups
        health.filesBytes = UInt64(readings.filesBytes)
        health.figures = recentFigures
        health.refusals = recentRefusals(in: readings.traffic).map(\.code)
        health.digested = digested.filter {
            $0.replica == readings.replicas.replicaID(of: $0.group)
        }
        return health
    }

    public func metrics(
        _ readings: NodeReadings, groups: [GroupStatus], cluster: [MetricSample]
    ) -> AdminAnswer {
        MetricsPage(
            readings: readings, groups: groups, cluster: cluster, commits: commits.durations,
            elections: elections
        ).answer
    }

    /// This node's share of the answer to an operator's request that goes to all nodes
    /// (`Gathering`); nil if the answer is its `StatusReport`, which the caller makes.
    ///
    /// The questions travel like requests to a replica group, and can only get the results of such
    /// requests. So `notLeader` serves as the refusal of a question that only a later version
    /// knows. The asking node then lists this one as having sent no report.
    public func partialAnswer(for question: RoutedRequest, of node: NodeID, at time: WallTime)
        -> RequestResult?
    {
        let target = question.payload.text ?? ""
        do throws(AdminFailure) {
            if try AdminRoutes.status.input(in: target) != nil { return nil }
            if let span = try AdminRoutes.history.input(in: target) {
                return .done(history.points(spanSeconds: span.seconds, at: time).encoded())
            }
            if let filter = try AdminRoutes.events.input(in: target) {
                return .done(events(filter, of: node))
            }
        } catch {
            // The question has a parameter that this version does not accept.
        }
        return .notLeader(leader: nil)
    }

    /// The recent log lines that the filter admits, as JSON.
    private func events(_ filter: EventFilter, of node: NodeID) -> Bytes {
        var found: [String] = []
        for (time, line) in lines.reversed() {
            guard found.count < filter.limit else { break }
            if filter.admits(line, at: time) {
                found.append(line.json(from: node, at: time))
            }
        }
        return Bytes("{\"events\":[\(found.reversed().joined(separator: ","))]}")
    }
}
