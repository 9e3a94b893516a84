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

/// What a node remembers for operators. Nothing here changes what the node does.
///
/// It has no timer for samples: the shell sends `sampleRequested`, and a simulated node only
/// reports.
struct NodeMonitor: Sendable {
    /// The period of present rates.
    private static let recentSeconds = 10
    private static let eventsMaximum = 10_000
    private static let versionCheckInterval: Duration = .seconds(10)

    /// The files of the operator's page.
    private(set) var pages: [StaticPage] = []
    private(set) var isOn = false
    /// `replicas` of the configuration file.
    private var replicasCount = Int.max
    private var history = SampleHistory()
    private var lines = RecentValues<(time: WallTime, line: LogLine)>(capacity: eventsMaximum)
    private var ages = SymptomAges()
    /// The counts of all error codes at the last samples.
    private var refusals = RecentValues<[UInt64]>(capacity: recentSeconds + 1)
    private var digested: [GroupStatus] = []
    private var hasMixedVersions = false
    private var overload: OverloadWatch = OverloadWatch()
    private var differingFiles: [Symptom] = []
    private var changes = ChangeWatch()
    private var nextVersionCheck = Instant(nanoseconds: 0)
    private var elections = SortedMap<ReplicaGroupID, UInt64>()
    var commits = CommitTimer()
    private var gatherings = Gatherings()

    mutating func begin(pages: [StaticPage], replicasCount: Int) {
        (isOn, self.pages, self.replicasCount) = (true, pages, replicasCount)
    }

    // MARK: Samples

    mutating func sample(
        _ readings: NodeReadings, logged: [(time: WallTime, line: LogLine)], plan: NodePlan,
        replicas: ReplicaSet, peers: PeerLinks
    ) {
        checkVersions(of: replicas, plan: plan, at: readings.moment.monotonic)
        for line in logged { lines.append(line) }
        refusals.append(readings.traffic.refusals.map(\.count))
        overload.note(
            shedByGateway: readings.traffic.shedByGatewayCount,
            byRouter: readings.traffic.shedByRouterCount, isBehind: readings.traffic.isOverloaded)
        history.add(readings.totals, at: readings.moment.monotonic)
        _ = noteSymptoms(readings, plan: plan, replicas: replicas, peers: peers)
    }

    /// The check decodes all registrations, which costs too much for each sample. Registrations
    /// have no commit: `Diagnosis` compares those in the nodes' reports.
    private mutating func checkVersions(of replicas: ReplicaSet, plan: NodePlan, at now: Instant) {
        guard nextVersionCheck <= now else { return }
        nextVersionCheck = now + Self.versionCheckInterval
        let registrations = replicas.registrations ?? SortedMap()
        hasMixedVersions = registrations.values.contains {
            $0.version != plan.version || $0.formats != plan.formats
        }
        // The keys of tokens differ while they are rotated. `secrets_differ` knows when that harms.
        differingFiles =
            Self.differences(in: "hooks", \.hooks, among: registrations)
            + Self.differences(in: "accounts.appKeys", \.appKeys, among: registrations)
    }

    /// Names the nodes that differ from most others. All nodes find the same sentence.
    private static func differences(
        in section: String, _ hash: (FileHashes) -> UInt64,
        among registrations: SortedMap<NodeID, NodeRegistration>
    ) -> [Symptom] {
        var sides = SortedMap<UInt64, [NodeID]>()
        for (node, registration) in registrations {
            if let files = registration.files { sides[hash(files), default: []].append(node) }
        }
        let bySize = sides.values.sorted { ($1.count, $0[0]) < ($0.count, $1[0]) }
        return bySize.dropFirst().map {
            Symptom(
                .filesDiffer,
                detail: "\(section) in the file of \($0.names) differs from that of \(bySize[0][0])"
            )
        }
    }

    private mutating func noteSymptoms(
        _ readings: NodeReadings, plan: NodePlan, replicas: ReplicaSet, peers: PeerLinks
    ) -> [Symptom] {
        let finder = SymptomFinder(
            node: plan.node, readings: readings, recent: recentFigures,
            failureCodes: recentRefusals(in: readings.traffic).filter(\.isFailure).map(\.code),
            secondsUntilDiskIsFull: history.secondsUntilDiskIsFull,
            hasMixedVersions: hasMixedVersions, replicasCount: replicasCount)
        var (seen, lags) = finder.find(plan: plan, replicas: replicas, peers: peers)
        if let symptom = overload.symptom(on: plan.node) { seen.append(symptom) }
        let now = readings.moment.monotonic
        return ages.note(seen + differingFiles, lags: lags, at: now)
            + changes.note(readings.changes, at: now)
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

    mutating func becameCandidate(in group: ReplicaGroupID) { elections[group, default: 0] += 1 }

    /// Digests are slow to compute, so reports repeat those that an operator asked for last.
    mutating func rememberDigests(of groups: [GroupStatus]) { digested = groups }

    // MARK: Reports

    /// Nil if the node does not watch itself.
    mutating func health(
        _ readings: NodeReadings, plan: NodePlan, replicas: ReplicaSet, peers: PeerLinks
    ) -> NodeHealth? {
        guard isOn else { return nil }
        var health = NodeHealth()
        health.commit = plan.commit
        health.symptoms = noteSymptoms(readings, plan: plan, replicas: replicas, peers: peers)
        health.groupsLackingHistory = readings.shortfalls.map(\.group)
        health.secrets = readings.vitals.secrets.map {
            SecretPrints(
                name: $0.name, signs: HexDigits.encode($0.signing),
                accepts: $0.accepted.map { HexDigits.encode($0) })
        }
        health.planned = readings.planned ?? []
        health.hooks = readings.hooks.hookStates.map {
            HookStatus($0, readings, replicas: replicas)
        }
        health.bucket = readings.bucket.groups
        health.filesBytes = UInt64(readings.filesBytes)
        health.figures = recentFigures
        health.refusals = recentRefusals(in: readings.traffic).map(\.code)
        health.digested = digested.filter { $0.replica == replicas.replicaID(of: $0.group) }
        return health
    }

    func metrics(
        _ readings: NodeReadings, groups: [GroupStatus], overview: Overview, plan: NodePlan,
        replicas: ReplicaSet
    ) -> AdminAnswer {
        MetricsPage(
            readings: readings, groups: groups, overview: overview, commits: commits.durations,
            elections: elections
        ).answer(plan: plan, replicas: replicas)
    }

    /// This node's partial answer in a gathering; nil if that is its `StatusReport`.
    ///
    /// A question of a later version gets `notLeader`. The node that asks then lists this one as
    /// unreported.
    func partialAnswer(for question: RoutedRequest, of node: NodeID, at time: WallTime)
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

    /// As JSON.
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

    // MARK: Gatherings

    /// - Parameters:
    ///   - request: nil for `/metrics`.
    ///   - moment: with the wall time that the nodes agree on.
    mutating func gather(
        _ request: MonitorRequest?, for connection: ConnectionID, plan: NodePlan,
        tables: ClusterTables, peers: PeerLinks,
        at moment: Moment
    ) -> [Gatherings.Directive] {
        let planned =
            tables.plannedGroups
            ?? plan.groups.map { PlannedGroup($0, replicasCount: replicasCount) }
        let gathering = Gathering(
            connection: connection, request: request,
            deadline: moment.monotonic + Gathering.timeout(with: peers.delays.table),
            survey: ClusterSurvey(time: moment.wall, planned: planned))
        return gatherings.begin(
            gathering, on: plan.node, nodes: tables.nodes.map(\.id), peers: peers,
            at: moment.monotonic)
    }

    mutating func receive(
        _ partial: RequestResult, for request: RequestID, from node: NodeID
    ) -> [Gatherings.Directive] {
        gatherings.receive(partial, for: request, from: node)
    }

    var nextDeadline: Instant? { gatherings.nextDeadline }

    mutating func timeDidAdvance(to now: Instant) -> [Gatherings.Directive] {
        gatherings.timeDidAdvance(to: now)
    }
}
