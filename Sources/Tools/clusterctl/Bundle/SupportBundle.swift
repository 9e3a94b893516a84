import AdminWire
import Base
import BuildInfo
import Configuration
import SystemIO

/// The state of a cluster for a bug report. Everything that the nodes report is filtered by
/// `BundleFields`, whose lists (`texts`) name the JSON strings that may stay.
struct SupportBundle {
    /// The nodes that have answered.
    let nodes: [NodeID]
    /// The sections that could not be read. The reasons are printed but not stored in the bundle,
    /// since they quote the nodes' errors.
    private(set) var missing: [(part: String, reason: String)] = []
    /// The sections of the bundle, by name.
    private var parts = JSONObject()

    var json: JSONValue {
        var whole = parts
        whole.set("missing", to: .array(missing.map { .text($0.part) }))
        return .object(whole)
    }

    /// - Throws: if no node answers.
    init(_ endpoints: AdminEndpoints) throws(ControlFailure) {
        let report = try ClusterReport(endpoints)
        let responses = report.responses
        if responses.answered.isEmpty,
            let worst = responses.failed.max(by: { $0.failure.weight < $1.failure.weight })
        {
            throw worst.failure.asControlFailure("node \(worst.node.id.digits): ")
        }
        // Only the nodes that have answered get further requests, so a node that hangs costs one
        // timeout.
        let answering = responses.answered.map(\.node)
        nodes = answering.map(\.id)
        missing = responses.failed.map { ("\($0.node.id)", "\($0.failure)") }
        parts.set("time", to: .integer(SystemClock.now().wall.milliseconds))
        let commit = Build.commit.map(JSONValue.text) ?? .null
        parts.set("clusterctl", to: ["version": .text(Release.version), "commit": commit])
        do throws(AdminCallFailure) {
            parts.set("status", to: try Self.read(Bytes(report.json), BundleFields.clusterStatus))
        } catch { missing.append(("status", "\(error)")) }
        try addNodes(answering, endpoints)
        try addEvents(of: answering, endpoints)
    }

    mutating func add(file: ClusterConfiguration) { parts.set("file", to: BundleFields.file(file)) }

    /// Adds each node's own view, because a bug report is often about views that differ.
    private mutating func addNodes(
        _ nodes: [NodeConfiguration], _ endpoints: AdminEndpoints
    ) throws(ControlFailure) {
        var byNode: [NodeID: JSONObject] = [:]
        func add<Answer>(
            _ name: String, _ call: AdminCall<Answer>,
            _ filter: (Bytes) throws(AdminCallFailure) -> JSONValue
        ) throws(ControlFailure) {
            for answer in try endpoints.ask(all: nodes, call) {
                let id = answer.node.id
                do throws(AdminCallFailure) {
                    let value = try filter(answer.body())
                    byNode[id, default: ["node": .integer(Int64(id.rawValue))]].set(name, to: value)
                } catch { missing.append(("\(name) of \(id)", "\(error)")) }
            }
        }
        func add<Answer>(
            _ name: String, _ call: AdminCall<Answer>, texts: BundleFields.Texts
        ) throws(ControlFailure) {
            try add(name, call) { bytes throws(AdminCallFailure) in try Self.read(bytes, texts) }
        }
        try add("status", AdminRoutes.status(), texts: BundleFields.nodeStatus)
        try add("problems", AdminRoutes.problems(), texts: BundleFields.problem)
        try add("roster", AdminRoutes.roster(), texts: BundleFields.roster)
        try add("placement", AdminRoutes.placement(), texts: BundleFields.placement)
        try add("upgrade", AdminRoutes.upgrade(), texts: [])
        try add("storage", AdminRoutes.storage(), texts: [])
        try add("settings", AdminRoutes.settings(), texts: BundleFields.settings)
        try add("metrics", AdminRoutes.metrics()) {
            .array(BundleFields.samples(in: $0.text ?? "").map(JSONValue.text))
        }
        parts.set("nodes", to: .array(nodes.compactMap { byNode[$0.id].map(JSONValue.object) }))
    }

    /// One node collects the events of all nodes. The nodes that it cannot reach are asked
    /// directly.
    private mutating func addEvents(
        of nodes: [NodeConfiguration], _ endpoints: AdminEndpoints
    ) throws(ControlFailure) {
        var filter = EventFilter()
        filter.limit = EventFilter.limitRange.upperBound
        var (waiting, all) = (nodes, EventList(events: []))
        while let node = waiting.first {
            waiting.removeFirst()
            guard let answer = try endpoints.ask(node, AdminRoutes.events(filter)) else { continue }
            do throws(AdminCallFailure) {
                var list = try answer.shape(EventList.self)
                let known = Set(all.events.map(\.node))
                list.events.removeAll { known.contains($0.node) }
                all.add(list, limit: filter.limit)
                waiting.removeAll { !list.missing.contains($0.id) }
            } catch { missing.append(("events of \(node.id)", "\(error)")) }
        }
        do throws(AdminCallFailure) {
            let events = EventList.Event.encodeList(all.events)
            parts.set("events", to: try Self.read(events, BundleFields.event))
        } catch { missing.append(("events", "\(error)")) }
    }

    private static func read(
        _ bytes: Bytes, _ texts: BundleFields.Texts
    ) throws(AdminCallFailure) -> JSONValue {
        do throws(JSONFailure) {
            return BundleFields.filter(try JSONValue.parse(bytes), keeping: texts)
        } catch { throw .unreadable("unreadable JSON: \(error)") }
    }
}
