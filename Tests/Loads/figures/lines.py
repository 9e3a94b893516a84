"""The lines of the tables in Measurements.md. The data file keeps only the figures named here."""

import dataclasses


@dataclasses.dataclass(frozen=True)
class Unit:
    name: str = ""
    divisor: float = 1


@dataclasses.dataclass(frozen=True)
class Other:
    """A figure of the same run to compare with. The bounds are targets for ours divided by it."""

    title: str
    figure: str
    at_least: float | None = None
    at_most: float | None = None


@dataclasses.dataclass(frozen=True)
class Line:
    title: str
    row: str
    figure: str
    unit: Unit = Unit()
    others: tuple[Other, ...] = ()


COUNT, PERCENT, BYTES, KIB, MIB = Unit(), Unit("%"), Unit("bytes"), Unit("KiB"), Unit("MiB")
US, MS, SECONDS = Unit("µs"), Unit("ms"), Unit("s")
US_AS_MS, US_AS_SECONDS, MS_AS_SECONDS = Unit("ms", 1e3), Unit("s", 1e6), Unit("s", 1e3)
SECONDS_FOR_100K_AS_US = Unit("µs", 0.1)


def beside(title: str, row: str, figure: str, unit: Unit, *peers: Other) -> Line:
    """Compares a figure of scripts/bench, such as `1x1 ops_s`, with that of each peer's case."""
    name = figure.split()[-1]
    others = tuple(dataclasses.replace(peer, figure=f"{peer.figure} {name}") for peer in peers)
    return Line(title, row, f"rookery {figure}", unit, others)


def etcd(case: str, at_least: float | None = None) -> Other:
    return Other("etcd", f"etcd put_{case}", at_least)


def jetstream(case: str, at_least: float | None = None) -> Other:
    return Other("JetStream", f"nats nofsync_pub_{case}", at_least)


def syncing_jetstream(case: str, at_least: float | None = None) -> Other:
    return Other("JetStream that syncs", f"nats osync_pub_{case}", at_least)


def nats(case: str, at_most: float | None = None) -> Other:
    return Other("NATS", f"nats {case}", at_most=at_most)


def ejabberd(case: str, at_most: float | None = None) -> Other:
    return Other("ejabberd", f"ejabberd {case}", at_most=at_most)


def reading(title: str, row: str, case: str, at_least: float) -> Line:
    postgres = Other("PostgreSQL", f"postgres {case}", at_least)
    return beside(title, row, f"{case} ops_s", COUNT, postgres)


def feature(title: str, row: str, figure: str, unit: Unit, at_most: float | None = None) -> Line:
    return Line(title, row, figure, unit, (Other("without", f"plain_{figure}", at_most=at_most),))


SENDS = beside("messages a second, 16 x 16", "sends", "16x16_any ops_s", COUNT,
               etcd("16x16_all3"), syncing_jetstream("16x16_all3", at_least=2),
               jetstream("16x16_all3"))
DIRECT_CPU = beside("CPU for a message, at 300 a second", "direct", "direct message_cpu_us",
                    US_AS_MS, ejabberd("direct", at_most=0.6), nats("direct"))
ARRIVAL = beside("p50 until its receiver has it", "direct", "direct p50_us", US_AS_MS,
                 ejabberd("direct", at_most=0.6), nats("direct"))
RECEIPT = beside('p50 until its sender sees "delivered"', "direct", "direct receipt_p50_us",
                 US_AS_MS, ejabberd("direct", at_most=0.75), nats("direct"))
PAGES = reading("pages of 50 old messages a second", "pages", "page50", at_least=2)
LISTS = reading("first pages of a chat list a second", "pages", "list50", at_least=3)
KILL = Line("the leader gets `kill -9`, median", "kill", "median_ms", MS_AS_SECONDS)
SILENCE = Line("the leader is lost silently ({conditions})", "silence", "isolate_ms", MS_AS_SECONDS)

TABLES = {
    "sends": [
        beside("messages a second, 1 x 1", "single", "1x1 ops_s", COUNT,
               etcd("c1", at_least=2), jetstream("sync1")),
        SENDS,
        beside("p50 of a send, 16 x 16", "sends", "16x16_any p50_us", US_AS_MS,
               etcd("16x16_all3"), syncing_jetstream("16x16_all3"), jetstream("16x16_all3")),
        beside("CPU for a message, 16 x 16", "sends", "16x16_any srv_cpu_s_100k",
               SECONDS_FOR_100K_AS_US, etcd("16x16_all3"), syncing_jetstream("16x16_all3"),
               jetstream("16x16_all3")),
        beside("messages a second, 16 x 128", "batches", "16x128_any ops_s", COUNT,
               jetstream("16x128_all3", at_least=1.5)),
        beside("CPU for a message, 16 x 128", "batches", "16x128_any srv_cpu_s_100k",
               SECONDS_FOR_100K_AS_US, jetstream("16x128_all3")),
    ],
    "messenger": [
        DIRECT_CPU,
        ARRIVAL,
        RECEIPT,
        beside("CPU for a message, at 3,000 a second", "direct_busy", "direct_busy message_cpu_us",
               US_AS_MS, nats("direct_busy", at_most=1)),
        beside("p50 until its receiver has it", "direct_busy", "direct_busy p50_us", US_AS_MS,
               nats("direct_busy")),
        beside("share of a core for 18,000 idle sockets", "idle", "idle srv_cpu_pct", PERCENT,
               ejabberd("idle"), nats("idle", at_most=1.2)),
        beside("memory for each", "idle", "idle socket_kb", KIB, ejabberd("idle"), nats("idle")),
    ],
    "groups": [
        beside("CPU for a delivery to one member, without receipts", "groups",
               "group1000 delivery_cpu_us", US),
        beside("CPU for a message that all members mark as the JavaScript library does", "groups",
               "group1000_read message_net_cpu_us", US_AS_MS),
        beside("log entries for that message", "groups", "group1000_read message_entries", COUNT),
        beside("frames to all clients for that message", "groups",
               "group1000_read message_frames", COUNT),
        beside("CPU if all marks are frames", "groups",
               "group1000_frames message_net_cpu_us", US_AS_MS),
        beside("log entries if all marks are frames", "groups",
               "group1000_frames message_entries", COUNT),
        beside("CPU if all marks are calls", "groups",
               "group1000_calls message_net_cpu_us", US_AS_MS),
        beside("log entries if all marks are calls", "groups",
               "group1000_calls message_entries", COUNT),
    ],
    "reads": [
        PAGES,
        LISTS,
        reading("searches a second for a rare word", "search", "search_rare", at_least=1.5),
    ],
    "failover": [
        Line("the leader is stopped for an upgrade, median", "stop", "median_ms", MS_AS_SECONDS),
        Line("the longest of {conditions}", "stop", "longest_ms", MS_AS_SECONDS),
        KILL,
        Line("the longest of {conditions}", "kill", "longest_ms", MS_AS_SECONDS),
        SILENCE,
        Line("the leader in one of three regions is killed", "regions", "killOne_ms",
             MS_AS_SECONDS),
        Line("it is lost silently", "regions", "isolate_ms", MS_AS_SECONDS),
    ],
    "history": [
        Line("messages a second, in the first tenth", "history", "first_ops_s"),
        Line("in the last tenth", "history", "last_ops_s"),
        Line("bytes written for each byte of entries", "history", "written_per_byte"),
        Line("disk for a message, without the log", "history", "disk_bytes_per_message", BYTES),
        Line("resident memory of a node", "history", "node_rss_mb", MIB),
        Line("pages of 50 a second, from the disk", "history", "cold_ops_s"),
        Line("from the cache", "history", "cached_ops_s"),
        Line("start of a node after `kill -9`, under load", "history", "crash_restart_us",
             US_AS_SECONDS),
    ],
    "memory": [
        Line("memory of a node, with one membership group", "accounts", "one_group_mib", MIB),
        Line("with 8 groups on 6 nodes", "accounts", "eight_groups_mib", MIB),
        Line("start of all three nodes after a stop", "accounts", "stop_s", SECONDS),
        Line("after `kill -9`", "accounts", "kill_s", SECONDS),
        Line("memory of a node, with accepted chats and default splits", "accepted", "node_mib",
             MIB),
        Line("membership groups after these splits", "accepted", "groups"),
        Line("start of those nodes after a stop", "accepted", "stop_s", SECONDS),
        Line("after `kill -9`", "accepted", "kill_s", SECONDS),
        Line("memory for each of 30,000 small files, on one node", "files", "file_bytes", BYTES),
    ],
    "overhead": [
        Line("share of an average node's first thread, for 200 nodes with 200 groups", "overhead",
             "nodes_pct", PERCENT),
        Line("for 1,336 further groups", "overhead", "groups_pct", PERCENT),
        Line("for the sessions", "overhead", "sessions_pct", PERCENT),
        Line("for all three", "overhead", "average_pct", PERCENT),
        Line("the same on the leader of `g0`", "overhead", "leader_pct", PERCENT),
        Line("frames that an average node sends in a second", "overhead", "average_frames"),
        Line("its memory", "overhead", "average_bytes", Unit("MB", 1e6)),
    ],
    "features": [
        Line("notifications a second", "push", "notifications_s"),
        feature("CPU beside them, as a share of a core", "push", "cpu_pct", PERCENT),
        feature("p99 of sends beside them", "push", "p99_ms", MS, at_most=2),
        feature("messages a second with a check", "check", "ops_s", COUNT),
        feature("CPU for a message with TLS", "tls", "cpu_us", US),
    ],
    "overload": [
        Line("messages a second before any load is shed", "overload", "capacity_s"),
        Line("offered during the overload", "overload", "messages_s"),
        Line("acknowledged", "overload", "ops_s"),
        Line("p99 of those", "overload", "p99_us", US_AS_SECONDS),
        Line("highest memory of a node", "overload", "peak_mib", MIB),
    ],
}


def figures_of(row: str) -> list[str]:
    lines = (line for table in TABLES.values() for line in table if line.row == row)
    return [one.figure for line in lines for one in (line, *line.others)]
