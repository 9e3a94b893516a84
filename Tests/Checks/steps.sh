#!/usr/bin/env bash
# The functions that the commands of catalog.py call.
set -euo pipefail

releases="$(realpath --canonicalize-missing "${ROOKERY_CACHE:-.build}/releases")"
# These tests expect a closed port to stay free, or measure a time. So they run one by one.
serial_tests='SystemIOTests|NodeSignalTests'

skip() {
    echo "skipped: $1"
    exit 0
}

need() {
    local program
    for program in "$@"; do command -v "$program" >/dev/null || skip "needs $program"; done
}

need_root() { ((EUID == 0)) || skip "needs root"; }

check_format() {
    swift format lint --strict --recursive --parallel Package.swift Sources Tests ChaosTests
}

# Unpacks the headers for Tests/Nodes/test_bindings.py. An installation would need root, and could
# upgrade the libraries while other units use them.
install_headers() (
    local folder=.build/headers packages=(libssl-dev libcurl4-openssl-dev zlib1g-dev) as_root=()
    [[ ! -d "$folder/usr" ]] && command -v apt-get >/dev/null || return 0
    ((EUID == 0)) || as_root=(sudo --non-interactive)
    mkdir --parents "$folder"
    cd "$folder"
    apt-get download "${packages[@]}" ||
        { "${as_root[@]}" apt-get update && apt-get download "${packages[@]}"; } ||
        { echo "cannot download ${packages[*]}" >&2 && return 0; }
    for package in *.deb; do dpkg-deb --extract "$package" .; done
)

test_manual() { python3 -B -m unittest discover --verbose --start-directory Tests/Manual; }

run_swift_tests() {
    PYTHONPATH="$PWD/.build/python${PYTHONPATH:+:$PYTHONPATH}" \
        .build/release/RookeryPackageTests.xctest --testing-library swift-testing \
        ${ROOKERY_REPORTS:+--xunit-output "$ROOKERY_REPORTS/swift.xml"} "$@"
}

# $2 is "quick" or "full"; see Tests/Swift/TestSupport/Workload.swift.
test_module() {
    ROOKERY_TESTS="$2" run_swift_tests --filter "^$1Tests[.]" --skip "$serial_tests"
}

test_system_calls() { ROOKERY_TESTS=full run_swift_tests --filter "$serial_tests" --no-parallel; }

# The modules of Core and ControlPlane whose release does not check exclusive access to memory.
test_core_unoptimized() {
    scripts/build --tests --quick Settings Credentials S3Client ZooKeeperWire Placement \
        Coordination CoordinationService
    ROOKERY_TESTS=quick ROOKERY_PROGRAMS=.build-quick/debug \
        .build-quick/debug/RookeryPackageTests.xctest --testing-library swift-testing --no-parallel
}

debian_package() { scripts/package | grep '\.deb$'; }

test_installation() {
    local bare=.build/bare-debian package
    need_root
    need debootstrap dpkg-shlibdeps ip
    if [[ ! -d "$bare" ]]; then
        rm --recursive --force --one-file-system "$bare.new"
        debootstrap --variant=minbase --include=curl bookworm "$bare.new"
        mv "$bare.new" "$bare"
    fi
    package="$(debian_package)"
    scripts/test install "$bare" "$package"
}

# Builds the programs of commit $1 that the tests need.
build_earlier_release() {
    local folder="$releases/$1" program
    git cat-file -e "$1^{commit}" || skip "needs the commit $1"
    if [[ ! -d "$folder" ]]; then
        mkdir --parents "$folder.new"
        git archive "$1" | tar --extract --directory "$folder.new"
        mv --no-target-directory "$folder.new" "$folder"
    fi
    for program in chatnode clusterctl; do
        [[ -x "$folder/.build/release/$program" ]] ||
            swift build --configuration release --package-path "$folder" --product "$program"
    done
}

# Tells the tests where build_earlier_release has left the programs.
use_built_releases() {
    export ROOKERY_OLDER_RELEASE="$releases/4b6ee93e/.build/release"
    export ROOKERY_LAST_RELEASE="$releases/d6506c7f5/.build/release"
}

test_costs() {
    local planted
    need valgrind
    scripts/costs --built --check
    scripts/costs --built --ageing --check
    # After a gain, this needs a new table: an outdated one would hide the next rise.
    planted="$(scripts/costs --built --check --plant send 2>&1)" || true
    echo "$planted"
    [[ "$planted" != *"send: instructions rose"* ]] || return 0
    [[ "$planted" != *"skipped: "* ]] || skip "the instructions were not counted"
    echo "a planted rise was not found; if sends got cheaper, run scripts/costs --write" >&2
    return 1
}
