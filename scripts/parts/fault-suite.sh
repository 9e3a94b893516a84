#!/usr/bin/env bash
# Chooses the build for scripts/chaos and scripts/simulate. Example: source scripts/parts/fault-suite.sh
set -euo pipefail
root="$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")"
suite="$(basename "$(realpath "$0")")"
# The programs may lie outside the checkout, and run in the user's folder.
export ROOKERY_PLANS="$root/ChaosTests/Plans"

fail() {
    echo "scripts/$suite: $1" >&2
    exit 2
}

# Sets debug_flag, is_built, and arguments: those that are left for the program.
read_arguments() {
    local argument wants_help=""
    debug_flag="" is_built="" arguments=()
    for argument in "$@"; do
        case "$argument" in
        --quick | --edit)
            [[ "${debug_flag:-$argument}" == "$argument" ]] || fail "choose --quick or --edit"
            debug_flag="$argument"
            ;;
        --built) is_built=1 ;;
        --help | -h) wants_help=1 ;;
        *) arguments+=("$argument") ;;
        esac
    done
    [[ -z "$wants_help" ]] || show_help
    # The program begins with this when it prints a command that repeats a run.
    local script="scripts/$suite"
    [[ "$(pwd -P)" == "$root" ]] || script="$(printf %q "$root")/$script"
    export ROOKERY_LAUNCHER="$script${debug_flag:+ $debug_flag}${is_built:+ --built}"
    if [[ -n "$is_built" && -n "${ROOKERY_PROGRAMS:-}" ]]; then
        ROOKERY_LAUNCHER="ROOKERY_PROGRAMS=$(printf %q "$ROOKERY_PROGRAMS") $ROOKERY_LAUNCHER"
    fi
}

show_usage() {
    sed --quiet '2,/^set /{/^#/s/^# \{0,1\}//p}' "$root/scripts/$suite"
    echo
}

# The list of plans to try first never waits for a build either.
show_first_plans() {
    is_built=1
    choose_folder
    [[ ! -x "$folder/$suite" ]] || exec "$folder/$suite"
    show_usage >&2
    fail "begin with the example above. After the first build, this lists more plans to try"
}

# Help never waits for a build.
show_help() {
    show_usage
    is_built=1
    choose_folder
    [[ ! -x "$folder/$suite" ]] || exec "$folder/$suite" "${arguments[@]}" --help
    echo "After the first build, this help also lists the options of $suite itself."
    exit
}

# Sets folder, and build_flag for scripts/build. $1 may be --planted-faults.
choose_folder() {
    build_flag="${1:-$debug_flag}"
    if [[ -n "$is_built" && -z "$build_flag" && ! -x "$root/.build/release/$suite" ]]; then
        [[ ! -x "$root/.build-quick/debug/$suite" ]] || build_flag=--quick
    fi
    case "$build_flag" in
    --planted-faults)
        [[ -z "$debug_flag" ]] ||
            fail "planted faults have a build of their own: leave out $debug_flag"
        folder=.build-planted/release
        ;;
    --quick | --edit) folder=".build-${build_flag#--}/debug" ;;
    *) folder=.build/release ;;
    esac
    [[ -z "$is_built" ]] || folder="${ROOKERY_PROGRAMS:-$folder}"
    [[ "$folder" == /* ]] || folder="$root/$folder"
}

# Sets folder to one with these programs. Usage: provide [--planted-faults] PROGRAM...
provide() {
    local program flag=""
    if [[ "$1" == --planted-faults ]]; then
        flag="$1"
        shift
    fi
    choose_folder "$flag"
    [[ -n "$is_built" ]] || "$root/scripts/build" ${build_flag:+"$build_flag"} "$@"
    for program in "$@"; do
        [[ -x "$folder/$program" ]] || fail "${folder#"$root/"} has no $program: leave out --built"
    done
}
