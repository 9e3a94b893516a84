import AdminWire
import Base
import Configuration
import Settings
import SystemIO

/// The state of the whole cluster at about one moment, as the nodes report it.
struct ClusterReport {
    let cluster: String
    /// All nodes that were queried, including those that are down.
    let nodes: [NodeStatus]
    let groups: [GroupSummary]
    let responses: NodeResponses<StatusReport>
    /// The nodes' reports, together with the replica groups that the cluster should have.
    let survey: ClusterSurvey
    /// The cluster's problems, including the pending ones, which have not yet lasted long enough
    /// for `clusterctl problems`.
    private let diagnosis: [Problem]
    /// The problems that cost service or redundancy.
    private let redundancy: Redundancy
    /// The host and the zone of each node. Nil if only one of several nodes was queried, or none
    /// has answered.
    private let places: [NodeDescription]?
    /// The zone of each node that has one.
    private var zones = SortedMap<NodeID, String>()

    init(_ endpoints: AdminEndpoints) throws(ControlFailure) {
        let began = SystemClock.instant()
        let answers = try endpoints.askAll(AdminRoutes.status())
        let span = SystemClock.instant() - began
        let responses = NodeResponses(answers) { answer throws(AdminCallFailure) in
            try answer.shape(StatusReport.self)
        }
        let down = responses.failed.map { NodeStatus.down($0.node.id, url: $0.node.clientURL) }
        self.responses = responses
        cluster = endpoints.configuration.cluster
        nodes = (responses.answered.map(\.value.node) + down).sorted { $0.node < $1.node }
        var survey = ClusterSurvey(time: SystemClock.now().wall, planned: endpoints.plannedGroups)
        survey.reports = responses.answered.map(\.value)
        // If no node answers, show no groups. They would come from the configuration file, which
        // may name groups that the cluster has never had.
        if responses.status == .unreachable { survey.planned = [] }
        // Silent nodes have not answered. Unreported ones have, but without a readable report.
        survey.silent = responses.failed.filter(\.failure.isUnreachable).map(\.node.id)
        survey.unreported = down.map(\.node).filter { !survey.silent.contains($0) }
        var times = SortedMap<NodeID, WallTime>()
        for answer in answers where !responses.down.contains(answer.node.id) {
            times[answer.node.id] = answer.time
        }
        survey.compareClocks(times, within: span)
        self.survey = survey
        groups = survey.groups
        diagnosis = endpoints.fitAdvice(of: Diagnosis.problems(in: survey))
        redundancy = Redundancy(diagnosis)
        let isWhole = endpoints.nodes.count == endpoints.allNodes.count && !survey.reports.isEmpty
        places = isWhole ? endpoints.places : nil
        for place in endpoints.places where !place.zone.isEmpty { zones[place.id] = place.zone }
    }

    /// The nodes, hosts and zones whose failure would stop a group. Nil if only one node was
    /// queried, or none has answered.
    private var mustNotFail: [NeededDomain]? {
        places.map { StopCheck(survey, places: $0).mustNotFail }
    }

    /// Every group has a leader and no node is down.
    var isHealthy: Bool {
        groups.allSatisfy { $0.leader != nil } && nodes.allSatisfy { $0.state != .down }
    }

    /// Healthy, and every node serves clients.
    var isReady: Bool { isHealthy && nodes.allSatisfy { $0.state == .ready } }

    /// Ready, and all groups are led by the nodes that should lead them, so that no leadership
    /// moves soon.
    var isSettled: Bool {
        isReady && groups.allSatisfy { $0.preferred == nil || $0.preferred == $0.leader }
    }

    /// `unreachable` if no node answers, otherwise whether redundancy is complete.
    var status: ControlStatus {
        if responses.status == .unreachable { return .unreachable }
        return redundancy.isComplete ? .good : .bad
    }

    /// Nil in a cluster format without cluster ids. A node may not have learned the id's random
    /// nonce yet, so an id with the nonce is preferred.
    private var clusterID: ClusterID? {
        let ids = nodes.compactMap(\.clusterID)
        return ids.first { $0.nonce != nil } ?? ids.first
    }

    /// The state of the bucket for old attachments. Nil without a bucket. Also nil if only one node
    /// was queried, because a node reports only on the groups that it leads.
    private var bucket: BucketStatus? {
        let status = BucketStatus(survey)
        return places == nil || status.state == .off ? nil : status
    }

    var text: String {
        let ready = nodes.count { $0.state == .ready }
        let withLeader = groups.count { $0.leader != nil }
        let bucketLine = bucket.map { $0.line + "\n" } ?? ""
        let line =
            "cluster \(cluster): \(ready) of \(nodes.count) nodes ready,"
            + " \(withLeader) of \(groups.count) groups have a leader\n"
            + (clusterID.map { "cluster id \($0)\n" } ?? "")
            + bucketLine
        let tables = [
            NodeTable.table(nodes, zones: zones), GroupSummary.table(groups, down: responses.down),
        ]
        let paragraphs = [neededText, diagnosis.text, emptyText, verdict].filter { !$0.isEmpty }
        return line + tables.map { "\n" + $0.text }.joined() + GroupSummary.remarks(groups)
            + paragraphs.map { "\n" + $0 }.joined()
    }

    /// Says what the empty nodes wait for.
    private var emptyText: String {
        let empty: [NodeID] = nodes.filter(\.isEmpty).map(\.node)
        guard !empty.isEmpty else { return "" }
        let subject: String = (empty.count == 1 ? "" : "Each of ") + Diagnosis.names(empty)
        return "\(subject) \(NodeStatus.adviceForEmptyNode)\n"
    }

    /// The nodes, if the cluster is healthy and runs on a single machine; otherwise empty.
    private var placesOnOneMachine: [NodeDescription] {
        guard status == .good, let places, Set(places.map(\.host)).count == 1 else { return [] }
        return places
    }

    /// The lines "must not fail", one for each node, host or zone that the cluster cannot do
    /// without. On a single machine, the lines for a host or zone with all nodes are left out,
    /// because `verdict` says the same.
    private var neededText: String {
        let around = placesOnOneMachine.map {
            FailureDomain.around($0.id, host: $0.host, zone: $0.zone)
        }
        return (mustNotFail ?? []).filter { needed in
            around.isEmpty || !around.allSatisfy { $0.contains(needed.domain) }
        }.map { "must not fail: \(Table.printable("\($0)"))\n" }.joined()
    }

    /// The last line, if the whole cluster was queried and the exit status is 0.
    private var verdict: String {
        guard status == .good, places != nil else { return "" }
        let hasWarnings = diagnosis.contains {
            !$0.isPending && $0.severity != ProblemCode.Severity.notice.rawValue
        }
        let health = "The cluster is healthy" + (hasWarnings ? ", except for the above." : ".")
        let remark =
            switch placesOnOneMachine.count {
            case 0: ""
            case 1: " It has only one node, and stops if that fails."
            default: " All nodes share one machine, so it stops if that machine fails."
            }
        return health + remark + "\n"
    }

    var json: String {
        var json = JSONWriter(reserving: 4_096)
        json.beginObject()
        json.member("cluster", cluster)
        json.member("cluster_id", ifAny: clusterID?.description)
        json.member("healthy", isHealthy)
        json.member("ready", isReady)
        json.member("settled", isSettled)
        json.member("redundant", redundancy.isComplete)
        json.key("exceptions")
        json.beginArray()
        for exception in redundancy.exceptions { json.value(exception) }
        json.endArray()
        json.key("problems")
        json.beginArray()
        for problem in redundancy.problems { json.value(problem) }
        json.endArray()
        json.key("must_not_fail")
        if let mustNotFail { json.raw(NeededDomain.encodeList(mustNotFail)) } else { json.null() }
        if let bucket {
            json.key("bucket")
            bucket.write(into: &json)
        }
        json.key("diagnosis")
        json.raw(Problem.encodeList(diagnosis))
        json.key("nodes")
        json.beginArray()
        for node in nodes { node.write(into: &json) }
        json.endArray()
        json.key("zones")
        json.beginArray()
        for zone in Set(zones.values).sorted() {
            json.beginObject()
            json.member("name", zone)
            json.member("nodes", ids: zones.filter { $0.value == zone }.map(\.key))
            json.endObject()
        }
        json.endArray()
        json.key("groups")
        GroupSummary.write(groups, into: &json)
        json.endObject()
        return json.take().line
    }
}
