#!/usr/bin/env bash
# Lets a script run its parts side by side, and prints their times. Example: source scripts/parts/parts.sh
#
#   start_part NAME COMMAND...   runs in the background, with its output in $part_logs
#   run_part NAME COMMAND...     shows its output, and waits for it
#   await_parts [NAME...]        waits for these parts, or for all
#   total_times                  prints the script's wall time, and the CPU time of its parts
#
# A part that fails ends the script at once, also while the script waits for another one. Its
# output is shown, and the other parts end with all their processes.
set -euo pipefail

declare -gA running_parts=()
# All processes of the parts inherit this variable, so end_parts also finds those without a parent.
part_mark="ROOKERY_PARTS_$$_$RANDOM=1"
part_logs="${part_logs:-.build/logs}"
mkdir --parents "$part_logs"

# Each part writes a line to this pipe when it ends: exit status, seconds, CPU seconds and name.
part_pipe="$(mktemp --dry-run)"
mkfifo "$part_pipe"
exec {part_results}<>"$part_pipe"
rm "$part_pipe"

part_log() { echo "$part_logs/${1// /-}.log"; }

duration() { printf '%d:%02d' $(($1 / 60)) $(($1 % 60)); }

wall_and_cpu() { echo "$(duration "$1") (CPU $(duration "$2"))"; }

parts_cpu_seconds=0
total_times() { wall_and_cpu "$SECONDS" "$parts_cpu_seconds"; }

spawn_part() {
    (
        began=$SECONDS status=0
        # Bash lets background commands ignore SIGINT, but end_parts needs it.
        env --default-signal=INT,QUIT "$part_mark" "${@:2}" {part_results}>&- || status=$?
        # Fields 16 and 17 are the user and system time of all descendants that were waited for.
        read -r -a stat <"/proc/$BASHPID/stat"
        cpu_seconds=$(((stat[15] + stat[16]) / $(getconf CLK_TCK)))
        echo "$status $((SECONDS - began)) $cpu_seconds $1" >&"$part_results"
    ) </dev/null &
    running_parts[$1]=1
}

start_part() {
    echo "== $1: started, see $(part_log "$1")"
    spawn_part "$@" >"$(part_log "$1")" 2>&1
}

run_part() {
    echo "== $1"
    rm --force "$(part_log "$1")"
    spawn_part "$@"
    await_parts "$1"
}

await_parts() {
    local name
    (($# > 0)) || set -- "${!running_parts[@]}"
    for name in "$@"; do
        while [[ -n "${running_parts[$name]:-}" ]]; do report_next_part; done
    done
}

# Shows log $1, and repeats its first failures below it. Thousands of tests that pass may follow a
# failure, and terminals and CI services keep only the end of the output.
show_failed_log() {
    local failures
    cat "$1"
    failures="$(awk '
        # Swift Testing: an issue and its details. Also a crash.
        /^✘ .* recorded an issue|Fatal error|Program crashed/ { print; is_issue = 1; next }
        is_issue && /^(↳|  )/ { print; next }
        { is_issue = 0 }
        # unittest: the name, the last place of the traceback, and the error.
        /^(FAIL|ERROR): / { print; is_report = 1; place = "" }
        is_report && /^  File / { place = $0 }
        place && /^[^ ]/ { print place; print; place = "" }' "$1" | sed --quiet 1,20p)"
    [[ -z "$failures" ]] || printf '== the first failures in %s\n%.6000s\n' "$1" "$failures"
}

report_next_part() {
    local status seconds cpu_seconds name log
    read -r -u "$part_results" status seconds cpu_seconds name
    parts_cpu_seconds=$((parts_cpu_seconds + cpu_seconds))
    unset "running_parts[$name]"
    log="$(part_log "$name")"
    # A build may have left its line of progress on the terminal.
    [[ ! -t 1 ]] || printf '\r\e[K'
    if ((status != 0)); then
        [[ ! -f "$log" ]] || show_failed_log "$log"
        echo "== $name: FAILED after $(wall_and_cpu "$seconds" "$cpu_seconds")," \
            "with exit status $status" >&2
        exit 1
    fi
    echo "== $name: passed in $(wall_and_cpu "$seconds" "$cpu_seconds")"
    # The last lines say how many tests ran, or why they were skipped.
    [[ ! -f "$log" ]] || tail --lines 3 "$log" | sed '/^$/d'
}

# Sends signal $1 to all processes of the parts. Fails if there are none.
signal_parts() {
    local processes
    mapfile -t processes < <(grep --files-with-matches --no-messages --null-data --line-regexp \
        "$part_mark" /proc/[0-9]*/environ | cut --delimiter / --fields 3)
    ((${#processes[@]} > 0)) || return 1
    kill "-$1" "${processes[@]}" 2>/dev/null || true
}

# SIGINT lets the parts clean up. What still runs after five seconds is killed.
end_parts() {
    local tenth signal=INT
    trap '' INT TERM HUP
    for ((tenth = 0; tenth < 100; tenth++)); do
        # A part that has only just started has no mark yet.
        if signal_parts "$signal"; then signal=0; elif [[ -z "$(jobs -pr)" ]]; then break; fi
        ((tenth < 50)) || signal=KILL
        sleep 0.1
    done
    wait
}

trap end_parts EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
