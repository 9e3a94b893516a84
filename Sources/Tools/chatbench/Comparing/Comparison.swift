/// Pairs each of Rookery's benchmark cases with the cases of other systems (peers) that it is
/// compared with.
public enum Comparison {
    /// One case of Rookery, and the cases of other systems that do the same or the most similar
    /// work.
    public struct Row: Sendable {
        public let caseName: String
        /// What is compared, for people.
        public let what: String
        public let others: [Other]
    }

    /// One benchmark case of one system.
    public struct Other: Hashable, Sendable {
        public let peer: String
        public let caseName: String
    }

    /// Rookery's name in the benchmark's results, which name the system of each measurement.
    public static let ourName = "rookery"
    /// The name of another checkout of Rookery that is measured side by side with this one.
    public static let otherCheckoutName = "rookery-other"
    /// The name for the machine's own limits, as measured by `chatbench ceiling`.
    public static let ceilingName = "ceiling"

    /// In the names of cases, `8x32` means 8 connections with 32 requests in flight each. A case
    /// that ends in `_any` (Rookery) or `_all3` (a peer) spreads its connections over all nodes.
    /// "nofsync" means that the peer does not sync its writes to the disk, and "osync" that it
    /// syncs each one.
    public static let rows = [
        Row(
            caseName: "256x1",
            what: "256 WebSockets, one in flight each; four pushes for each message",
            others: by256),
        Row(
            caseName: "256x1_http", what: "256 HTTP connections, one in flight each; no pushes",
            others: by256),
        Row(
            caseName: "8x32", what: "8 WebSockets, 32 in flight each",
            others: [
                other("etcd", "put_8x32"), other("zookeeper", "set_8x32"),
                other("rabbitmq", "pub_8x32"), other("rabbitmq", "pub_1x256"),
                other("nats", "nofsync_pub_8x32"),
            ]),
        Row(
            caseName: "1x256", what: "one WebSocket, 256 in flight",
            others: [
                other("etcd", "put_1x256"), other("zookeeper", "set_1x256"),
                other("rabbitmq", "pub_1x256"), other("nats", "nofsync_pub_1x256"),
            ]),
        Row(
            caseName: "16x16_any", what: "16 WebSockets at all nodes, 16 in flight each",
            others: [
                other("etcd", "put_16x16_all3"), other("etcd", "put_c256"),
                other("nats", "osync_pub_16x16_all3"), other("nats", "nofsync_pub_16x16_all3"),
            ]),
        Row(
            caseName: "16x128_any", what: "16 WebSockets at all nodes, 128 in flight each",
            others: [other("nats", "nofsync_pub_16x128_all3")]),
        Row(caseName: "1x1", what: "one WebSocket, one at a time", others: oneAtATime),
        Row(caseName: "1x1_http", what: "one HTTP connection, one at a time", others: oneAtATime),
        Row(
            caseName: "fanout100x1", what: "deliveries to 100, one message at a time",
            others: [
                other("etcd", "watch_fanout100"), other("zookeeper", "watch_fanout100"),
                other(ceilingName, "fanout100"),
            ]),
        Row(
            caseName: "fanout100x8", what: "deliveries to 100, eight messages at a time",
            others: [other(ceilingName, "fanout100")]),
        Row(
            caseName: "fanout1000x8", what: "deliveries to 1,000, eight messages at a time",
            others: [
                other(ceilingName, "fanout1000"), other(ceilingName, "fanout1000_by8"),
            ]),
        Row(
            caseName: "page50", what: "pages of 50 old messages",
            others: [other("postgres", "page50")]),
        Row(
            caseName: "list50", what: "first pages of a list of 200 chats",
            others: [other("postgres", "list50")]),
        Row(
            caseName: "search_rare", what: "searches for a rare word in 100,000 messages",
            others: [other("postgres", "search_rare")]),
    ]

    /// The peers' cases with 256 requests in flight, over many connections.
    private static let by256 = [
        other("etcd", "put_c256"), other("zookeeper", "set_256x1"),
        other("rabbitmq", "pub_256x1"), other("rabbitmq", "pub_64x4"),
        other("nats", "nofsync_pub_256x1_all3"),
    ]

    private static let oneAtATime = [
        other("etcd", "put_c1"), other("zookeeper", "set_sync1"),
        other("rabbitmq", "pub_sync1"), other("nats", "nofsync_pub_sync1"),
    ]

    /// The other systems, in the order of their first rows.
    public static let peers: [String] = rows.reduce(into: []) { peers, row in
        for other in row.others where other.peer != ceilingName && !peers.contains(other.peer) {
            peers.append(other.peer)
        }
    }

    static func other(_ peer: String, _ caseName: String) -> Other {
        Other(peer: peer, caseName: caseName)
    }
}
