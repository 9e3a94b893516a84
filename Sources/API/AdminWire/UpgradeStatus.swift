public import Base

/// The cluster format in force, and the formats that each node's program supports.
public struct UpgradeStatus: AdminShape {
    public struct Node: AdminShape {
        public var node: NodeID
        /// The formats that the node supports. Nil for a node that is not registered as running.
        public var formats: ClosedRange<ClusterFormat>?
        /// The version of the node's program. Nil if the node is not registered.
        public var version: String?

        public init(node: NodeID, formats: ClosedRange<ClusterFormat>?, version: String? = nil) {
            self.node = node
            self.formats = formats
            self.version = version
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("node", numbered: node)
            json.key("formats")
            if let formats {
                json.beginArray()
                json.value(UInt64(formats.lowerBound.rawValue))
                json.value(UInt64(formats.upperBound.rawValue))
                json.endArray()
            } else {
                json.null()
            }
            json.member("version", ifAny: version)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "node")
            node = try fields.numbered("node")
            version = try fields.textIfAny("version")
            guard let found = fields.value("formats") else { return }
            let numbers = found.array?.compactMap { $0.integer.flatMap { UInt8(exactly: $0) } }
            guard let numbers, numbers.count == 2, numbers[0] <= numbers[1] else {
                throw .invalidField("formats", expected: "the oldest and the newest format")
            }
            formats = ClusterFormat(numbers[0])...ClusterFormat(numbers[1])
        }
    }

    /// The node that answers.
    public var node: NodeID
    /// Whether the answering node is fenced, so that its answer may be out of date.
    public var isFenced: Bool
    /// The format in force.
    public var format: ClusterFormat
    /// Ascending.
    public var nodes: [Node]
    /// Whether other machines can reach the answering node or get its events over `http`, and it
    /// runs without the key `trustedNetworks`. Finishing the upgrade could then cut them off.
    public var lacksTrustedNetworks: Bool = false

    public init(node: NodeID, isFenced: Bool, format: ClusterFormat, nodes: [Node]) {
        self.node = node
        self.isFenced = isFenced
        self.format = format
        self.nodes = nodes
    }

    /// Why the upgrade is not finished while these nodes lack `trustedNetworks`.
    public static func adviceOnNetworks(of nodes: [NodeID]) -> String {
        let names: String = nodes.map(\.description).joined(separator: ", ")
        return """
            other machines can reach \(names), or get events from there over http, and the \
            configuration in force there has no "trustedNetworks". After the upgrade, only the \
            networks in that list may use plain HTTP or the coordination port, or be a hook or a \
            bucket with an http address. Write it into each node's file, such as \
            ["10.0.0.0/24"] or [], and reload the nodes
            """
    }

    /// The newest format that a registered node reads.
    public var newest: ClusterFormat {
        nodes.compactMap { $0.formats?.upperBound }.reduce(format) { max($0, $1) }
    }

    /// The step that the cluster can take in its present format.
    public var nextStep: UpgradeStep { format < .oldestServed ? .begin : .finish }

    /// The format to which `nextStep` leads.
    public var next: ClusterFormat { nextStep == .begin ? .oldestServed : newest }

    /// Why the cluster cannot upgrade to the format `next`, as a sentence; nil if it can.
    ///
    /// - Parameter lost: nodes that are dead for good, as the operator says.
    public func obstacle(without lost: [NodeID] = []) -> String? {
        let unknown = lost.filter { !nodes.map(\.node).contains($0) }
        let alive = nodes.filter { $0.formats != nil && lost.contains($0.node) }.map(\.node)
        let missing = nodes.filter { $0.formats == nil && !lost.contains($0.node) }.map(\.node)
        let older = nodes.filter { $0.formats.map { !$0.contains(next) } ?? false }.map(\.node)
        var reasons: [String] = []
        if !unknown.isEmpty { reasons.append("\(Self.list(unknown)) not in the cluster") }
        if !alive.isEmpty { reasons.append("\(Self.list(alive)) not dead, but registered") }
        if !missing.isEmpty { reasons.append("\(Self.list(missing)) not registered") }
        if !older.isEmpty {
            reasons.append("\(Self.list(older)) not able to read format \(next.digits)")
        }
        guard !reasons.isEmpty else { return nil }
        let numbers = (missing + lost).sorted().map(\.digits).joined(separator: ",")
        let advice =
            "; to go on without a node that is dead for good, use \"clusterctl upgrade"
            + " \(nextStep.rawValue) --without \(numbers)\""
        return reasons.joined(separator: ", ")
            + (reasons.count == 1 && !missing.isEmpty ? advice : "")
    }

    /// The start of a sentence, such as `n1, n2 are`.
    private static func list(_ nodes: [NodeID]) -> String {
        nodes.map { "\($0)" }.joined(separator: ", ") + (nodes.count == 1 ? " is" : " are")
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("fenced", isFenced)
        if lacksTrustedNetworks { json.member("lacks_trusted_networks", true) }
        json.member("format", UInt64(format.rawValue))
        json.member("nodes", nodes)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "upgrade")
        node = try fields.numbered("node")
        isFenced = try fields.flag("fenced")
        format = try fields.numbered("format")
        nodes = try fields.list("nodes")
        lacksTrustedNetworks = try fields.flagIfAny("lacks_trusted_networks")
    }
}

/// The two ways to raise the cluster format, by their names in `clusterctl upgrade`. Each has a
/// fixed goal, so a repeated order changes nothing.
public enum UpgradeStep: String, Hashable, Sendable {
    /// Leads from a format that this program does not serve to `ClusterFormat.oldestServed`. The
    /// previous release can still open the data afterwards.
    case begin
    /// Leads from a served format to the newest one, and so ends the way back.
    case finish
}

/// The body of an order to take an `UpgradeStep`. It may be empty.
public struct UpgradeOrder: AdminShape, AdminInput {
    /// Nodes that the operator declares dead for good. The upgrade goes on without them.
    public let lost: [NodeID]

    public init(without lost: [NodeID] = []) { self.lost = lost }

    public init(parts: AdminParts) throws(AdminFailure) {
        self = parts.body.isEmpty ? UpgradeOrder() : try Self.decode(parts.body)
    }

    public func writeMembers(into json: inout JSONWriter) { json.member("without", ids: lost) }

    public init(from value: JSONValue) throws(AdminFailure) {
        lost = try AdminFields(value, of: "upgrade").idsIfAny("without")
    }
}
