"""The counts of scripts/costs that need no Valgrind, and its list of operations."""

import json
import re
import subprocess
import unittest

from harness.nodes import ROOT, Cluster


def declared(file, pattern):
    return re.findall(pattern, (ROOT / "Sources" / file).read_text(), re.MULTILINE)


def operations_of_the_product():
    with Cluster() as cluster:
        cluster.start()
        document = json.loads(cluster.ask("/openapi.json", port="client")[1])
    for path, methods in document["paths"].items():
        for method, operation in methods.items():
            # Calls that differ only in their query share an operation, whose text lists them.
            calls = re.findall(r"^`(\w+ \S+=)`: ", operation.get("description", ""), re.MULTILINE)
            yield from calls or [f"{method.upper()} {re.sub('{.*?}', '*', path)}"]
    frames = document["components"]["schemas"]["ClientFrame"]["discriminator"]["mapping"]
    # The schema is written by hand, so it could lack a frame that a node reads.
    read = declared("API/ChatWire/Frames/ClientFrame+Coding.swift", r'operation\.equals\("(\w+)"')
    yield from (f"frame {op}" for op in {*frames, *read})
    wire = "ControlPlane/ZooKeeperWire"
    case = r"^    case (\w+)"
    yield from (f"znode {name}" for name in declared(f"{wire}/Types/OperationCode.swift", case))
    yield from (f"word {name}" for name in declared(f"{wire}/Streams/FourLetterWord.swift", case))
    file = "API/AdminWire/Routes/AdminRoutes.swift"
    routes = declared(file, r'\(\s*\.(\w+),\s*"(/.*?)"')
    assert len(routes) == len(declared(file, r"static (?:let|var) ")), "a route has another form"
    yield from (f"{method.upper()} {path}" for method, path in routes)


class Costs(unittest.TestCase):
    def check(self, arguments: str) -> None:
        command = [ROOT / "scripts/costs", "--built", "--no-valgrind", *arguments.split()]
        result = subprocess.run(command, capture_output=True, text=True, timeout=600)
        self.assertEqual(result.returncode, 0, result.stdout + result.stderr)

    def test_no_operation_takes_more_syncs_frames_or_bytes(self) -> None:
        self.check("--check")

    def test_each_operation_has_a_row_or_one_reason(self) -> None:
        listed = subprocess.check_output([ROOT / "scripts/costs", "--operations"], text=True)
        advice = "see rows.py and reasons.py in ChaosTests/CostLoads"
        self.assertCountEqual(operations_of_the_product(), listed.splitlines(), advice)

    def test_phones_connect_sync_write_and_are_notified(self) -> None:
        self.check("--phone --nodes 6")

    def test_the_plan_has_the_memory_and_disk_of_quiet_chats(self) -> None:
        self.check("--stored --check")

    def test_a_cluster_loses_a_node_and_answers_a_log_out(self) -> None:
        self.check("--large --nodes 20")
        self.check("--per-node --nodes 8 --history 0")

    def test_a_cluster_ages_without_harm(self) -> None:
        self.check("--ageing --check")

    def test_counts_do_not_grow_with_the_cluster(self) -> None:
        sizes = "--groups 4 --accounts 20 --connected 10 --history 500 --files 20"
        loads = "send connect page list search notification edit expiry file_deletion login"
        self.check(f"--growth --together {sizes} {loads}")
