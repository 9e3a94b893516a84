"""The list of all checks. CI, `scripts/test` and `scripts/test --long` choose from it.

Some units cannot be divided, and take over ten minutes: `fuzz/ports`, `machines`, `swift-test`, the
largest simulated clusters, and plans with ten minutes of faults.

The commit decides which half of the node files is required, and which third of the browser checks
and tenth of the deep seeds run. If the Swift tests are built before minute 25, they run in full at
once, because a second run for the slow ones would repeat the others.

On two virtual processors of a 2.0 GHz Xeon, CI keeps both busy, so a new check adds about half of
its CPU time to the run. In single runs there, the builds of the release and its tests took 63 CPU
minutes, or 2 from the cache. `--quick` took 20 with its build, the Swift tests 13, the node files
14, the first seeds 14, a tenth of the deep seeds 9, a third of the browser checks 5, and all else
about 8.
"""

import subprocess
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from units import Preparation, Sharing, Tier, Unit

BACKGROUND, SHARED, EXCLUSIVE = Sharing.BACKGROUND, Sharing.SHARED, Sharing.EXCLUSIVE
REQUIRED, FURTHER = Tier.REQUIRED, Tier.FURTHER

PACKAGES = Preparation("install/packages", "scripts/test packages", (), SHARED)
RELEASE = Preparation("build/release", "scripts/build", (), SHARED)
TESTS = Preparation("build/tests", "scripts/build --tests", (RELEASE,), BACKGROUND)
QUICK = Preparation("build/quick", "scripts/test --quick --build-only", (), BACKGROUND)
PLANTED = Preparation("build/planted-faults", "scripts/build --planted-faults simulate")
PLANTED_NODES = Preparation(
    "build/planted-nodes", "scripts/build --planted-faults chatnode clusterctl"
)
PLANTED_TESTS = Preparation("build/planted-tests", "scripts/test planted --build-only")
PLAIN = Preparation("build/plain", "swift build && swift build --build-tests")
PORTABLE = Preparation("build/portable", "scripts/build --portable")
DEBIAN = Preparation("build/debian-package", "need dpkg-shlibdeps; debian_package")
# The previous release, and the one before it.
LAST_RELEASE, OLDER_RELEASE = (
    Preparation(f"build/{commit}", f"build_earlier_release {commit}")
    for commit in ["d6506c7f5", "4b6ee93e"]
)
NODES = (RELEASE, PACKAGES)

# These files of Tests/Nodes start first, so that all jobs end at about the same time.
LONGEST_FILES = (
    "chaos backup_faults push hangs domains erasures sockets lost_groups launch rollbacks".split()
)
# All tests of these files need the programs of an earlier release.
UPGRADE_FILES = ["upgrade", "upgrade_from_older", "upgrade_links", "upgrade_without"]
# All tests of these files need network namespaces. CI may lack these, so it requires none.
NAMESPACE_FILES = ["plain_requests", "trusted_networks"]
# The tests of these modules start processes or threads, and wait for them with timeouts.
TIMED_MODULES = ["ChatClient", "PushSender", "chaos", "chatnode", "clusterctl"]
FAULTS_PER_UNIT = 10


@dataclass(frozen=True)
class Part:
    """The units whose names begin with `name`. They can be iterated once."""

    name: str
    summary: str
    units: Iterable[Unit]
    # A program lists the units, so the release must be built before they are iterated.
    is_listed_by_release: bool = False


def ci_parts(rotation: int) -> list[Part]:
    """`rotation` differs from commit to commit, so that many commits cover all units."""
    dart = "scripts/test dart --built check unit package"
    return [
        Part("readme", "the README's test command, and more on its build", readme_units()),
        required("lint", "Python, shell and JavaScript files", ".ci/lint", (), SHARED),
        required("format", "the format of Swift files", "check_format", (), BACKGROUND),
        required(
            "kills", "leaders die under load", "scripts/chaos --built kills", (RELEASE,), EXCLUSIVE
        ),
        required("npm", "the JavaScript package", "scripts/test npm --built", NODES, SHARED),
        required("dart", "the Dart library", dart, NODES, SHARED),
        required("manual", "the manual's examples", "test_manual", NODES, SHARED),
        Part("sizes", "operations that once grew faster than their job", [sizes_unit()]),
        Part("bindings", "the declarations of C libraries", [bindings_unit()]),
        Part("scenarios", "all three client libraries, on nodes that fail", [scenarios_unit()]),
        Part("nodes", "the other files of Tests/Nodes", node_units(rotation)),
        Part("swift", "each module's Swift tests", swift_units()),
        Part("chromium", "all checks of the web client", chromium_units(rotation)),
        Part("seeds", "some seeds of each plan", seed_units()),
    ]


def required(
    name: str, summary: str, command: str, needs: tuple[Preparation, ...], sharing: Sharing
) -> Part:
    return Part(name, summary, [Unit(name, command, needs, sharing, REQUIRED)])


def readme_units() -> Iterator[Unit]:
    yield Unit("readme/test", "scripts/test --quick", (QUICK,), EXCLUSIVE, REQUIRED)
    # In a release, many modules do not check Swift's rule of exclusive access at run time.
    nodes = "ROOKERY_PROGRAMS=.build-quick/debug scripts/test nodes --jobs 1"
    yield Unit("readme/demo", f"{nodes} demo", (QUICK,), SHARED, REQUIRED)
    yield Unit("readme/nodes", f"{nodes} amendments erasures", (QUICK,), SHARED, FURTHER)
    # It replaces the test program of "readme/test", so it must not run beside that.
    yield Unit("readme/core", "test_core_unoptimized", (QUICK,), EXCLUSIVE, FURTHER)


def bindings_unit() -> Unit:
    # It is skipped if its headers cannot be downloaded, and CI fails if a required unit is skipped.
    return Unit("bindings", "install_headers; scripts/test nodes bindings", (), SHARED, FURTHER)


def sizes_unit() -> Unit:
    command = "need valgrind; scripts/costs --built --rows --sample"
    return Unit("sizes", command, (RELEASE,), BACKGROUND, FURTHER)


def scenarios_unit() -> Unit:
    # It runs several clusters at a time, and devices must see a message before it expires.
    return Unit("scenarios", "scripts/test dart --built scenarios", NODES, EXCLUSIVE, FURTHER)


def node_files() -> list[str]:
    names = {file.stem.removeprefix("test_") for file in Path("Tests/Nodes").glob("test_*.py")}
    return LONGEST_FILES + sorted(names - {*LONGEST_FILES, *UPGRADE_FILES, "bindings"})


def node_units(rotation: int) -> Iterator[Unit]:
    for index, name in enumerate(node_files()):
        is_required = index % 2 == rotation % 2 and name not in NAMESPACE_FILES
        tier = REQUIRED if is_required else FURTHER
        yield Unit(f"nodes/{name}", f"scripts/test nodes {name}", NODES, SHARED, tier)


def swift_units() -> Iterator[Unit]:
    # One test runs a Python program, which needs a package.
    needs = (TESTS, PACKAGES)
    yield Unit("swift/system-calls", "test_system_calls", needs, EXCLUSIVE, REQUIRED)
    tests = Path("Tests/Swift")
    for folder in sorted([*tests.glob("*Tests"), *tests.glob("*/*Tests")]):
        module = folder.name.removesuffix("Tests")
        if module == "SystemIO":
            continue
        sharing = EXCLUSIVE if module in TIMED_MODULES else BACKGROUND
        name, command = f"swift/{module}", f"test_module {module}"
        tier = FURTHER if has_slow_tests(folder) else REQUIRED
        full = Unit(name, f"{command} full", needs, sharing, tier)
        if tier is FURTHER:
            yield Unit(f"{name}/quick", f"{command} quick", needs, sharing, REQUIRED, full)
        yield full


def has_slow_tests(folder: Path) -> bool:
    texts = (file.read_bytes() for file in folder.rglob("*.swift"))
    return any(b".needsOptimizer" in text or b"Workload.seeds" in text for text in texts)


def chromium_units(rotation: int) -> Iterator[Unit]:
    for third in [1, 2, 3]:
        tier = REQUIRED if third == rotation % 3 + 1 else Tier.LONG
        command = f"scripts/test web --built --third={third}"
        yield Unit(f"chromium/{third}", command, NODES, EXCLUSIVE, tier)


def seed_units() -> Iterator[Unit]:
    tiers = {"first": REQUIRED, "mixed": FURTHER, "further": FURTHER, "tenth": FURTHER}
    for name, tier in tiers.items():
        yield Unit(f"seeds/{name}", f"scripts/test seeds --{name}", (RELEASE,), BACKGROUND, tier)


def long_parts() -> list[Part]:
    return [*simulator_parts(), *fault_parts(), *client_parts(), *platform_parts(), *load_parts()]


def long(
    name: str, summary: str, commands: str | dict[str, str], needs: tuple[Preparation, ...] = NODES
) -> Part:
    """A part with one command, or with a unit for each of several named commands."""
    if isinstance(commands, str):
        return Part(name, summary, [Unit(name, commands, needs)])
    units = [Unit(f"{name}/{key}", command, needs) for key, command in commands.items()]
    return Part(name, summary, units)


def real_nodes(program: str) -> str:
    return f"python3 -B ChaosTests/RealNodes/{program}"


def simulator_parts() -> Iterator[Part]:
    tenths = {str(tenth): f"scripts/test seeds --deep {tenth}" for tenth in range(1, 11)}
    yield long("deep-seeds", "many more seeds of the plans that find most", tenths, (RELEASE,))
    mixed = {tenth: f"scripts/test seeds --mixed {tenth}" for tenth in tenths}
    yield long("mixed-seeds", "1,000 seeds that draw their own plans", mixed, (RELEASE,))
    yield long("random-seeds", "new seeds of each plan", "scripts/test seeds --random", (RELEASE,))
    large = {
        plan.stem: f"scripts/simulate --built --plan {plan} --seed 1 --once"
        for plan in sorted(Path("ChaosTests/LargePlans").glob("*.json"))
    }
    large["overhead"] = "need valgrind; scripts/costs --built --overhead"
    large["phone"] = "need valgrind; scripts/costs --built --phone --check"
    large["320-nodes"] = "scripts/costs --built --large --nodes 320"
    large["square-costs"] = "need valgrind; scripts/costs --built --large --check"
    yield long("large-plans", "20 to 320 simulated nodes, and their overhead", large, (RELEASE,))
    yield long("costs", "no operation costs more than the table says", "test_costs", (RELEASE,))
    rows = "need valgrind; scripts/costs --built --rows"
    yield long("all-sizes", "no operation grows faster than its job", rows, (RELEASE,))
    yield Part(
        "planted-faults", "each broken rule is found", planted_units(), is_listed_by_release=True
    )
    reach = "scripts/test reach --built"
    yield long("reach", "which code no seed runs, and which tests cover it", reach, (PLANTED,))


def listed_by(program: str, heading: str) -> str:
    """What `program --list` prints after the heading."""
    listing = subprocess.check_output([f".build/release/{program}", "--list"], text=True)
    _, listed = listing.split(f"\n{heading}:")
    return listed.strip()


def planted_units() -> Iterator[Unit]:
    faults = listed_by("simulate", "planted faults").split()
    for start in range(0, len(faults), FAULTS_PER_UNIT):
        only = " ".join(f"--only {fault}" for fault in faults[start : start + FAULTS_PER_UNIT])
        command = f"scripts/simulate --built --planted-faults {only}"
        yield Unit(f"planted-faults/{start // FAULTS_PER_UNIT + 1}", command, (PLANTED,))
    yield Unit("planted-faults/swift", "scripts/test planted", (PLANTED_TESTS,))


def chaos_units() -> Iterator[Unit]:
    for line in listed_by("chaos", "plans").splitlines():
        plan = line.split()[0]
        if "(not here: " not in line:
            yield Unit(f"chaos/{plan}", f"scripts/chaos --built {plan}", (RELEASE,))


def fault_parts() -> Iterator[Part]:
    yield Part("chaos", "each plan that chaos can run", chaos_units(), is_listed_by_release=True)
    domains = "python3 -B Tests/Nodes/lose_domains.py"
    yield long("domains", "the loss of each node, host and zone", domains)
    hosts = "python3 -B Tests/Nodes/lose_hosts.py"
    yield long("hosts", "twelve nodes lose each of three hosts for over the grace time", hosts)
    disks = {
        "all": "need_root; " + real_nodes("full_disks.py"),
        "outage": "need_root; " + real_nodes("long_outage.py"),
    }
    yield long("full-disks", "disks that fill up, also while the bucket is down", disks)
    advice = "need_root; " + real_nodes("storage_advice.py")
    yield long("storage-advice", "the advice of each critical problem about storage works", advice)
    trap = "ROOKERY_PROGRAMS=.build-planted/release " + real_nodes("trapped_entry.py")
    yield long("trapped-entry", "the way out if an entry crashes all nodes", trap, (PLANTED_NODES,))
    kernel = real_nodes("kernel_faults.py")
    yield long("kernel-faults", "reads at a leader that the kernel cuts off", kernel, (RELEASE,))
    cuts = {name: real_nodes(f"power_cuts.py {name}") for name in ["ext4", "xfs"]}
    yield long("power-cuts", "the kernel cuts the power of ext4 and XFS", cuts, (RELEASE,))
    machines = 'package="$(debian_package)"; scripts/test machines "$package"'
    yield long("machines", "the package on three emulated machines", machines, (DEBIAN,))
    yield long("overload", "all ports overloaded", real_nodes("overload.py"))
    # "ports" takes 30 minutes: the metrics grow for the first 15, which would hide a leak.
    fuzz = {"ports": real_nodes("fuzz.py"), "links": real_nodes("fuzz_links.py")}
    yield long("fuzz", "mutated traffic on all ports and links", fuzz)


def client_parts() -> Iterator[Part]:
    web = "scripts/test web --built"
    yield long("firefox", "the main checks of the web client in Firefox", f"{web} --firefox")
    yield long("webkit", "the same in WebKitGTK", f"{web} --webkit")
    thirds = {third: f"{web} --axe --third={third}" for third in "123"}
    yield long("accessibility", "all checks of the web client with axe-core", thirds)
    yield long("tour", "the first ten minutes of three people", f"{web} --tour")
    yield long("phones", "when phones ring beside the page, in real time", f"{web} --phones")
    yield long("operator-page", "each problem on the operator's page", f"{web} --operator")
    openapi = "scripts/test openapi --built"
    yield long("openapi", "/openapi.json with validators and generated clients", openapi)
    package = "python3 -B Tests/Manual/package.py --verbose"
    yield long("package", "a new Swift package uses this one by its git address", package)
    speed = "scripts/test dart speed"
    yield long("dart-speed", "the Dart library with many chats and messages", speed, ())
    portable = "ROOKERY_PROGRAMS=.build/release scripts/test portable"
    yield long("portable", "the Swift library as for phones", portable, (RELEASE, PORTABLE))


def platform_parts() -> Iterator[Part]:
    # scripts/test asks for the full workload, which a user of "swift test" does not get.
    plain = "env --unset ROOKERY_TESTS swift test"
    yield long("swift-test", 'plain "swift build" and "swift test"', plain, (PLAIN,))
    layout = "need nm; scripts/bench layout --built --check"
    yield long("layout", "the list of hot functions is fresh and in use", layout, (RELEASE,))
    yield long("arm64", "the checksum in an emulator", "scripts/test arm64", ())
    yield long("installation", "the package on bare systems", "test_installation", (DEBIAN,))
    installed = 'package="$(debian_package)"; Tests/Nodes/import_installed.sh "$package"'
    yield long("installed-import", "an import with the package alone", installed, (DEBIAN,))
    chart = "scripts/test kubernetes --built"
    gates = {"chart": chart, "default-gates": f"{chart} --default-gates"}
    yield long("kubernetes", "the Helm chart on a real control plane", gates)
    containers = 'scripts/test containers --earlier "$releases/d6506c7f5"'
    needs = (DEBIAN, LAST_RELEASE)
    yield long("containers", "the image and the chart on real kubelets", containers, needs)
    yield Part("earlier-releases", "upgrades from them", upgrade_units())
    alerts = "need promtool; scripts/test nodes monitoring"
    yield long("alerts", "the metrics and alerts with promtool", alerts)
    completions = "need zsh fish; scripts/test nodes install"
    yield long("completions", "the completions of clusterctl in zsh and fish", completions)
    yield Part("buckets", "backups and old attachments in MinIO and rclone", bucket_units())
    newest = "need micromamba; scripts/test libraries"
    versions = {"debian-13": f"{newest} 8.14", "newest": newest}
    yield long("libraries", "newer versions of libcurl and OpenSSL", versions)
    yield long("proxies", "nginx, HAProxy and Caddy before the nodes", real_nodes("proxies.py"))
    yield long("load-balancer", "the demo of a load balancer", "scripts/load-balancer-demo --built")
    yield long("outgoing-proxy", "all requests through tinyproxy", real_nodes("outgoing_proxy.py"))


def bucket_units() -> Iterator[Unit]:
    yield Unit("buckets/backups", real_nodes("bucket_backups.py"), NODES)
    yield Unit("buckets/large-backup", real_nodes("large_backup.py --delay 100"), NODES)
    yield Unit("buckets/advice", real_nodes("bucket_advice.py"), NODES)
    for store in ["minio", "rclone"]:
        yield Unit(f"buckets/{store}", real_nodes(f"bucket_stores.py {store}"), NODES)
    cold_files = "use_built_releases; " + real_nodes("cold_files.py")
    for step in ["cycle", "speed", "memory"]:
        yield Unit(f"buckets/cold-{step}", f"{cold_files} --only {step}", (*NODES, LAST_RELEASE))


def upgrade_units() -> Iterator[Unit]:
    page = "scripts/test web --built --operator an_upgrade_is_left_unfinished"
    checks = {
        "growth": (real_nodes("upgrade_and_grow.py"), [LAST_RELEASE]),
        "operator-page": (page, [LAST_RELEASE]),
    }
    releases_by_file = {
        "upgrade": [LAST_RELEASE],
        "upgrade_links": [LAST_RELEASE],
        "upgrade_without": [LAST_RELEASE],
        "upgrade_from_older": [OLDER_RELEASE, LAST_RELEASE],
    }
    for name, releases in releases_by_file.items():
        checks[name] = (f"scripts/test nodes {name}", releases)
    for name, (command, releases) in checks.items():
        needs = (*NODES, *releases)
        yield Unit(f"earlier-releases/{name}", f"use_built_releases; {command}", needs)


def load_parts() -> Iterator[Part]:
    imports = {
        "time": real_nodes("import_large.py time"),
        "memory": real_nodes("import_large.py memory"),
        "seeds": "ROOKERY_LONG=1 scripts/test nodes import_again import_threads",
    }
    yield long("imports", "more seeds of imports, and large ones", imports)
    orders = real_nodes("orders.py")
    yield long("orders", "one key serves $ROOKERY_ORDERS or 20,000 orders while nodes die", orders)
    sealed = real_nodes("large_sealed_chat.py")
    yield long("sealed-chat", "a large sealed chat while leaders die", sealed)
    freed = real_nodes("deleted_orders.py")
    yield long("deleted-orders", "a deleted order leaves at most 32 bytes", freed)
    split = real_nodes("large_split.py")
    yield long("large-split", "a split under load; it needs 15 GiB of disk", split)
    store = real_nodes("large_store.py")
    yield long("large-store", "expiries and deletions in a large store", store)
    storms = {place: real_nodes(f"retry_storm.py {place}") for place in ["leader", "gateways"]}
    yield long("retry-storm", "three times the capacity, from clients that repeat", storms)
    yield long("reconnect", "all nodes restart under 18,000 clients", real_nodes("reconnect.py"))
    yield long("android", "how long phones wait for notifications", real_nodes("android_rings.py"))
    shedding = real_nodes("load_shedding.py")
    yield long("load-shedding", "twice the load that a cluster can take", shedding)
