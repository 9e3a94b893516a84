/// A performance target for one of Rookery's figures. It is absolute, or relative to the figure of
/// another system (a peer) in the same rounds.
public struct Target: Sendable {
    public enum Bound: Hashable, Sendable {
        /// At least this multiple of the peer's figure.
        case timesAtLeast(Double, Comparison.Other)
        /// At most this multiple of the peer's figure.
        case timesAtMost(Double, Comparison.Other)
        case atLeast(Double)
        case atMost(Double)
        /// Any value meets the target, but the figure must be measured.
        case stated
    }

    /// The benchmark cases that can meet the target, the one with the most work first. It is enough
    /// if one of them does. The report shows the result for each. A name such as `8x32` means 8
    /// connections with 32 messages in flight each. With `_online` the receivers are connected, and
    /// with `_any` the senders use all nodes in turn.
    public let caseNames: [String]
    /// The figure's name in the benchmark's output. `ops_s` is the rate, and `srv_cpu_s_100k` the
    /// servers' CPU seconds for 100,000 operations. `p99_times` is the factor by which uploads
    /// raise the p99 latency of sends.
    public let figure: String
    public let bound: Bound

    private init(_ caseNames: [String], _ figure: String, _ bound: Bound) {
        self.caseNames = caseNames
        self.figure = figure
        self.bound = bound
    }

    /// The targets that `--check` checks.
    public static let all =
        againstPeers + [
            Target(["256x1"], "srv_cpu_s_100k", .atMost(4)),
            Target(["8x32"], "srv_cpu_s_100k", .atMost(4)),
            Target(["1x256"], "srv_cpu_s_100k", .atMost(4)),
            Target(["256x1"], "longest_turn_us", .stated),
            Target(["8x32"], "longest_turn_us", .stated),
            Target(["1x256"], "longest_turn_us", .stated),
            Target(["256x1_online"], "ops_s", .stated),
            Target(["256x1_online"], "delivery_p50_us", .stated),
            Target(["8x32_online"], "ops_s", .stated),
            Target(["8x32_online"], "delivery_p50_us", .stated),
            Target(["1x256_online"], "ops_s", .stated),
            Target(["1x256_online"], "delivery_p50_us", .stated),
            Target(["16x16_any"], "srv_cpu_s_100k", .stated),
        ] + accounts + live + reading + uploads

    private static let reading = [
        Target(["page50"], "ops_s", .timesAtLeast(2, Comparison.other("postgres", "page50"))),
        Target(["list50"], "ops_s", .timesAtLeast(3, Comparison.other("postgres", "list50"))),
        Target(
            ["search_rare"], "ops_s",
            .timesAtLeast(1.5, Comparison.other("postgres", "search_rare"))),
        // `sync10000` should be as fast as `sync100`. The factor 0.8 allows for noise.
        Target(
            ["sync10000"], "ops_s",
            .timesAtLeast(0.8, Comparison.other(Comparison.ourName, "sync100"))),
        Target(["page50"], "node_rss_mb", .stated),
        Target(["search_rare"], "node_rss_mb", .stated),
    ]

    private static let uploads = [
        Target(["uploads4"], "p99_times", .atMost(5)),
        Target(["uploads4"], "upload_mb_s", .stated),
        Target(["uploads4"], "upload_alone_mb_s", .stated),
    ]

    /// The targets for deliveries, idle sockets, the loss of a node, searches and chat lists.
    /// `Comparison.ceilingName` stands for the machine's own limit, as `chatbench ceiling` measures
    /// it.
    private static let live = [
        Target(
            ["fanout100x8"], "ops_s",
            .timesAtLeast(0.6, Comparison.other(Comparison.ceilingName, "fanout100"))),
        Target(["fanout100x8"], "p99_us", .atMost(50_000)),
        Target(["idle18000"], "socket_bytes", .atMost(6_144)),
        Target(["idle18000"], "idle_cpu_percent", .atMost(2)),
        Target(["loss12000"], "reconnect_us", .atMost(15_000_000)),
        Target(["loss12000"], "silence_us", .atMost(1_000_000)),
        Target(["search100000"], "p99_us", .atMost(50_000)),
        Target(["search100000"], "whole_search_us", .atMost(1_000_000)),
        Target(["lists200"], "ops_s", .atLeast(3_000)),
    ]

    private static let accounts = [
        Target(
            ["8x32_logins10"], "ops_s",
            .timesAtLeast(0.7, Comparison.other(Comparison.ourName, "8x32"))),
        Target(["8x32_logins10"], "longest_turn_us", .stated),
        Target(["members64"], "ops_s", .atLeast(3_000)),
        Target(["accounts1000000"], "account_bytes", .stated),
        Target(["accounts1000000"], "restart_us", .atMost(5_000_000)),
        Target(["accounts1000000"], "crash_restart_us", .stated),
        Target(["accounts1000000"], "node_restart_us", .stated),
    ]

    private static let againstPeers = [
        Target(by256, "ops_s", .timesAtLeast(5, Comparison.other("etcd", "put_c256"))),
        Target(by256, "ops_s", .timesAtLeast(2, Comparison.other("zookeeper", "set_256x1"))),
        Target(["8x32"], "ops_s", .timesAtLeast(5, Comparison.other("etcd", "put_8x32"))),
        Target(["8x32"], "ops_s", .timesAtLeast(1.5, Comparison.other("rabbitmq", "pub_1x256"))),
        Target(
            ["1x256"], "ops_s", .timesAtLeast(1.6, Comparison.other("nats", "nofsync_pub_1x256"))),
        Target(["16x16_any"], "ops_s", .timesAtLeast(5.5, Comparison.other("etcd", "put_c256"))),
        Target(
            ["16x16_any"], "ops_s",
            .timesAtLeast(2, Comparison.other("nats", "osync_pub_16x16_all3"))),
        Target(
            ["16x128_any"], "ops_s",
            .timesAtLeast(1.5, Comparison.other("nats", "nofsync_pub_16x128_all3"))),
        Target(
            ["1x1", "1x1_http"], "p50_us", .timesAtMost(1, Comparison.other("etcd", "put_c1"))),
    ]

    /// The cases with 256 connections.
    private static let by256 = ["256x1", "256x1_http"]
}
