public import Base

/// A node as it reports itself to operators.
public struct NodeStatus: AdminShape {
    public enum State: String, CaseIterable, Hashable, Sendable {
        /// Running, but a group with a replica here has no known leader, or the node is fenced.
        case starting
        /// Serves clients.
        case ready
        /// Shutting down, and finishing pending work.
        case stopping
        /// Does not answer. Set by the program that queried the node, never by the node itself.
        case down
    }

    /// How full the disk with the data directory is.
    public enum Disk: String, CaseIterable, Hashable, Sendable {
        case ample
        /// The node hands the replica groups that it leads to other nodes, and takes no new
        /// replicas.
        case low
        /// The node rejects writes and serves reads.
        case full
    }

    public var node: NodeID
    /// 0 for a node that is down.
    public var pid: Int32
    /// The URL for clients.
    public var url: String
    public var state: State
    /// Whether the node has served clients since its start, but is fenced now. Its `state` is then
    /// `starting`, because nodes and `clusterctl` of 0.9 could not decode a new state.
    public var isFencedAgain = false
    public var incarnation: Incarnation
    public var uptimeSeconds: Double
    /// Processor time of all threads since the start.
    public var cpuSeconds: Double
    /// Resident memory.
    public var rssBytes: UInt64
    /// Client connections that are open.
    public var connections: UInt64
    /// The longest iteration of the node's event loop since the start.
    public var longestTurnMicroseconds: UInt64
    /// Messages from peers that matched no replica on this node, by reason. Counts of 0 are left
    /// out.
    public var dropped: [DroppedCount] = []
    /// Nil for a node that is down.
    public var disk: Disk?
    public var diskFreeBytes: UInt64 = 0
    /// What operators should know although the node works, as sentences. Left out if there is
    /// nothing.
    public var problems: [String] = []
    /// Sentences that say why the node stays out of some or all groups until an operator acts.
    public var obstacles: [String] = []
    /// Nil until the new cluster has chosen its random id.
    public var clusterID: ClusterID?
    /// Whether the node has no data and no seeds, and knows of no cluster.
    public var isEmpty = false

    /// What an empty node waits for. The text follows the node's name.
    public static let adviceForEmptyNode: String =
        "has no data, and waits until a node of its cluster calls it. If its disk is not mounted,"
        + " mount it and restart the node. To found a new cluster, run: clusterctl cluster init"

    public init(node: NodeID, pid: Int32, url: String, state: State, incarnation: Incarnation) {
        self.node = node
        self.pid = pid
        self.url = url
        self.state = state
        self.incarnation = incarnation
        uptimeSeconds = 0
        cpuSeconds = 0
        rssBytes = 0
        connections = 0
        longestTurnMicroseconds = 0
    }

    /// The state as tables show it to people.
    public var shownState: String { isFencedAgain ? "fenced" : state.rawValue }

    /// The status of a node that does not answer.
    public static func down(_ node: NodeID, url: String) -> NodeStatus {
        NodeStatus(node: node, pid: 0, url: url, state: .down, incarnation: Incarnation(0))
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("pid", Int64(pid))
        json.member("url", url)
        json.member("state", state.rawValue)
        if isFencedAgain { json.member("fenced_again", true) }
        json.member("incarnation", named: incarnation)
        json.key("uptime_seconds")
        json.value(uptimeSeconds)
        json.key("cpu_seconds")
        json.value(cpuSeconds)
        json.member("rss_bytes", rssBytes)
        json.member("connections", connections)
        json.member("longest_turn_us", longestTurnMicroseconds)
        if let clusterID { json.member("cluster_id", "\(clusterID)") }
        if isEmpty { json.member("empty", true) }
        if !dropped.isEmpty { json.member("dropped", dropped) }
        if let disk {
            json.member("disk", disk.rawValue)
            json.member("disk_free_bytes", diskFreeBytes)
        }
        if !problems.isEmpty { json.member("problems", texts: problems) }
        if !obstacles.isEmpty { json.member("obstacles", texts: obstacles) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "node")
        node = try fields.numbered("node")
        pid = try fields.number("pid")
        url = try fields.text("url")
        state = try fields.choice("state")
        isFencedAgain = try fields.flagIfAny("fenced_again")
        incarnation = try fields.named("incarnation")
        uptimeSeconds = try fields.double("uptime_seconds")
        cpuSeconds = try fields.double("cpu_seconds")
        rssBytes = try fields.number("rss_bytes")
        connections = try fields.number("connections")
        longestTurnMicroseconds = try fields.number("longest_turn_us")
        clusterID = try fields.textIfAny("cluster_id").flatMap { ClusterID($0) }
        isEmpty = try fields.flagIfAny("empty")
        dropped = try fields.listIfAny("dropped")
        if fields.value("disk") != nil {
            disk = try fields.choice("disk")
            diskFreeBytes = try fields.number("disk_free_bytes")
        }
        problems = try fields.textsIfAny("problems")
        obstacles = try fields.textsIfAny("obstacles")
    }
}

/// How many messages from peers were dropped for one reason.
public struct DroppedCount: AdminShape {
    /// Such as `unknown_group`.
    public var reason: String
    public var count: UInt64

    public init(reason: String, count: UInt64) {
        self.reason = reason
        self.count = count
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("reason", reason)
        json.member("count", count)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "dropped")
        reason = try fields.text("reason")
        count = try fields.number("count")
    }
}
