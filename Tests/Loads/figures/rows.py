"""The rows of the data file. One command measures all figures of a row."""

import dataclasses

from .outputs import Reader, bench_lines, fault_pauses, json_object, phrases


@dataclasses.dataclass(frozen=True)
class Row:
    command: str
    read: Reader
    # Further options that make the run as short as possible.
    trial: str = ""
    peers: tuple[str, ...] = ()
    # The program that the command needs besides chatnode and clusterctl.
    program: str = "chatbench"
    conditions: str = ""


def bench(cases: str, rounds: int, seconds: int, *peers: str, trial: str = "") -> Row:
    systems = "--readme" if peers else "--only rookery"
    # Idle sockets cost so little that the work which remains from connecting would count.
    warm_up = 5 if cases == "idle" else 1
    window = f"--rounds {rounds} --seconds {seconds} --warm-up {warm_up}"
    command = f"scripts/bench --built {systems} --cases {cases} {window}"
    return Row(command, bench_lines, f"--rounds 1 --seconds 1 --warm-up 1 {trial}", peers)


def kills(how: str) -> Row:
    command = f"scripts/chaos --built kills --kills 15 --rate 1500 --how {how}"
    read = phrases(median_ms="that leader.*median # ms", longest_ms="that leader.*longest # ms")
    return Row(command, read, "--kills 1 --rate 100", program="chaos", conditions="15 times")


ROWS = {
    "sends": bench("16x16_any", 5, 2, "etcd", "nats"),
    "single": bench("1x1", 5, 2, "etcd", "nats"),
    "batches": bench("16x128_any", 3, 3, "nats"),
    "direct": bench("direct", 5, 5, "ejabberd", "nats", trial="--connections 200"),
    "direct_busy": bench("direct_busy", 5, 5, "nats", trial="--connections 2000"),
    "idle": bench("idle", 1, 10, "ejabberd", "nats", trial="--connections 600"),
    "groups": bench('"group1000 group1000_read group1000_frames group1000_calls"', 3, 5),
    "pages": bench('"page50 list50"', 5, 2, "postgres", trial="--messages 100000"),
    "search": bench("search_rare", 5, 2, "postgres", trial="--messages 100000"),
    "kill": kills("kill"),
    "stop": kills("stop"),
    "silence": Row(
        "scripts/chaos --built Tests/Loads/figures/silent_leaders.json5",
        fault_pauses,
        program="chaos",
        conditions="median of five; may be up to 0.25 s too low",
    ),
    "regions": Row("scripts/chaos --built lost_region", fault_pauses, program="chaos"),
    "history": Row(
        "scripts/bench --built --history --no-join --json",
        json_object,
        "--messages 100000 --chats 200 --seconds 1",
    ),
    "accounts": Row(
        "python3 Tests/Loads/many_accounts.py memory",
        phrases(
            kill_s="start after SIGKILL # s",
            stop_s=", after a stop # s",
            one_group_mib="^1 group on 3 nodes: MiB of each node: #",
            eight_groups_mib="^8 groups on 6 nodes: MiB of each node: #",
        ),
        "--accounts 1000",
    ),
    "accepted": Row(
        "python3 Tests/Loads/many_accounts.py accepted",
        phrases(
            kill_s="start after SIGKILL # s",
            stop_s=", after a stop # s",
            groups="^membership groups: #",
            node_mib="^MiB of each node: #",
        ),
        "--accounts 1000",
    ),
    "files": Row(
        "python3 ChaosTests/RealNodes/large_store.py",
        phrases(file_bytes="bytes of memory for each of .* files: #, at most"),
        "--messages 20000 --files 2000",
    ),
    "overhead": Row(
        "scripts/costs --built --overhead",
        phrases(
            nodes_pct=r"^200 nodes with .* #%",
            groups_pct=r"further groups .* #%",
            sessions_pct=r"^sessions  .* #%",
            average_pct=r"overhead of a learner(?s:.*?)^all .* #%",
            leader_pct=r"overhead of a leader(?s:.*?)^all .* #%",
            average_frames=r"overhead of a learner(?s:.*?)^all +\S+ +([\d,]+)",
            average_bytes=r"overhead of a learner(?s:.*?)^all +\S+ +\S+ +([\d,]+)",
        ),
        program="costs",
    ),
    "push": Row(
        "scripts/bench push --built --pairs 3 --seconds 3",
        phrases(
            notifications_s=r"^medians(?s:.*)^with .*notifications/s +#",
            p99_ms=r"^medians(?s:.*)^with .*p99 ms +#",
            plain_p99_ms=r"^medians(?s:.*)^without .*p99 ms +#",
            cpu_pct=r"^medians(?s:.*)^with .*CPU % +#",
            plain_cpu_pct=r"^medians(?s:.*)^without .*CPU % +#",
        ),
        "--pairs 1 --seconds 1 --sends 40 --notifications 20 --group 2",
    ),
    "check": Row(
        "scripts/bench check --built",
        phrases(ops_s="^with a check: # messages", plain_ops_s="^without: # messages"),
        "--seconds 1 --connections 2 --in-flight 1",
    ),
    "tls": Row(
        "python3 Tests/Loads/tls_cost.py",
        phrases(cpu_us="^TLS: # us", plain_cpu_us="^plain: # us"),
    ),
    "overload": Row(
        "python3 ChaosTests/RealNodes/load_shedding.py",
        json_object,
        "--seconds 5",
    ),
}
