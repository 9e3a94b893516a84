#!/usr/bin/env bash
# Checks confirmed_reads.pml with Spin (on Debian: apt-get install spin). Each rule must hold or
# fail as the list at the end says. With an argument, it checks only those faults.
#
#   ChaosTests/Models/confirmed_reads.sh "RECOVERY COMPARE"
set -euo pipefail
model="$(dirname "$(realpath "${BASH_SOURCE[0]}")")/confirmed_reads.pml"
only="${1:-}"
folder="$(mktemp --directory)"
trap 'rm -r "$folder"' EXIT
cd "$folder"
status=0

# Takes the faults, and then pairs of a rule and its expected result.
check() {
    local faults="$1" flag flags=() number result
    shift
    [[ -z "$only" || "$only" == "$faults" ]] || return 0
    for flag in $faults; do flags+=("-D$flag"); done
    spin "${flags[@]}" -a "$model"
    cc -O1 -w -DSAFETY -DNOREDUCE -DMEMLIM=4000 -o pan pan.c
    while (($# > 0)); do
        number="$(awk -v rule="$1" '$1 == "#define" && $2 == rule { print $3 }' "$model")"
        RULE="$number" ./pan -E -m100000 -w24 >report
        if grep --quiet 'assertion violated' report; then
            result=fails
        elif grep --quiet 'errors: 0' report && ! grep --quiet -E 'too small|not completed' report; then
            result=holds
        else
            result=unfinished
        fi
        echo "$faults: $1 $result after $(awk '/states, stored/ { print $1 }' report) states"
        if [[ "$result" != "$2" ]]; then
            echo "  but it should say: $2"
            status=1
        fi
        shift 2
    done
}

check "ENTRIES=4" ROUND holds BUILT holds ANY_LEADER holds CACHED fails ANY_TERM fails EARLY fails
check "CHANGE" LEARNER fails INCOMING fails ANY_PAIR fails BUILT holds
check "CHANGE WIPE" BY_NODE fails BUILT holds
check "ROLLBACK NOTICED ENTRIES=3" ROUND holds BUILT holds NOT_READY fails
check "ROLLBACK ENTRIES=3" ROUND fails BUILT fails
check "ROLLBACK COMPARE" ANY_LEADER fails BUILT holds
check "RECOVERY" ROUND fails BUILT fails
check "RECOVERY COMPARE" SUPERSEDED fails BUILT holds
check "ROLLBACK RECOVERY COMPARE ENTRIES=3" BUILT holds
check "CHANGE RECOVERY COMPARE ENTRIES=3" BUILT holds
# CHANGE with ROLLBACK is left out, because its search needs gigabytes of memory.
exit "$status"
