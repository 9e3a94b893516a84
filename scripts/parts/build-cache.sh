#!/usr/bin/env bash
# Lets scripts/build share its work between checkouts. Example: source scripts/parts/build-cache.sh
#
# The folder in $ROOKERY_CACHE has:
#
#   checkout/   where each build mounts its checkout, in a mount namespace of its own. The compiler
#               reuses an output only if the absolute paths of its inputs are the same
#   compiler/   the compiler's outputs, by the hash of their inputs, and the index of the tests.
#               SwiftPM needs that index, and the compiler does not write it for a cached output
#   checksum    of compiler/, as the last build left it. The compiler does not verify what it reads
#               there, so a damaged object would otherwise become part of a program
set -euo pipefail

cache_mebibytes_maximum=8192

# Sets cache to the absolute path of the cache. It is empty if there is none to use.
find_cache() {
    cache=""
    [[ -n "${ROOKERY_CACHE:-}" ]] || return 0
    if mkdir --parents "$ROOKERY_CACHE/checkout" && true >>"$ROOKERY_CACHE/checksum"; then
        cache="$(realpath "$ROOKERY_CACHE")"
    else
        say "cannot write to ROOKERY_CACHE ($ROOKERY_CACHE), so this build has no cache"
    fi
}

# Sets launcher to a command that runs its arguments in the mounted checkout, and build_root to that
# path. Without the privilege to mount, it tries a user namespace.
choose_mount() {
    local flag
    for flag in "" --map-root-user; do
        # shellcheck disable=SC2016
        launcher=(unshare --mount ${flag:+"$flag"}
            sh -c 'mount --rbind . "$0" && cd "$0" && exec "$@"' "$cache/checkout")
        "${launcher[@]}" true 2>/dev/null || continue
        # shellcheck disable=SC2034
        build_root="$cache/checkout"
        return
    done
    launcher=()
    say "cannot mount the checkout, so this build shares nothing with other checkouts"
}

# Locks folder $1 until this shell ends.
lock_folder() {
    local lock
    exec {lock}<"$1"
    flock --nonblock "$lock" && return
    say "waiting for another build that uses $1"
    flock "$lock"
}

# The compiler leaves sparse files of many GiB, and fills them from their start. Reading their holes
# would take longer than most builds, so only their first $1 MiB count. Prints $1 and the checksum.
cache_checksum() (
    cd "$cache/compiler"
    echo "$1 $(find . -type f \( -size +1000M \
        -exec sh -c 'head --bytes "$0M" "$1" | cksum' "$1" {} \; -o -exec cksum {} + \) |
        LC_ALL=C sort | cksum)"
)

# Prints the disk space of the fullest sparse file, or 0.
sparse_mebibytes() {
    find "$cache/compiler" -size +1000M -printf '%k\n' |
        awk '$1 > most { most = $1 } END { print int((most + 1023) / 1024) }'
}

# This mark stands in place of the checksum during a build, and after one that was killed. The cache
# survives a killed compiler, but not always a crash of the machine.
in_use_mark() { echo "in use during boot $(</proc/sys/kernel/random/boot_id)"; }

is_cache_intact() {
    local saved
    saved="$(<"$cache/checksum")"
    [[ -f "$cache/compiler/id" ]] || return 1
    [[ "$saved" != "$(in_use_mark)" ]] || return 0
    [[ "$saved" =~ ^[0-9]+ && "$saved" == "$(cache_checksum "${BASH_REMATCH[0]}")" ]]
}

# The new id tells the build folders of all checkouts that their index is gone.
empty_cache() {
    rm --recursive --force "$cache/compiler"
    mkdir --parents "$cache/compiler/index"
    cat /proc/sys/kernel/random/uuid >"$cache/compiler/id"
}

# Only one build at a time has the compiler's cache open.
open_cache() {
    lock_folder "$cache"
    if [[ ! -e "$cache/compiler" ]]; then
        empty_cache
    elif ! is_cache_intact; then
        say "the compiler's cache may be damaged, so this build empties it"
        empty_cache
    fi
    in_use_mark >"$cache/checksum"
}

limit_cache_size() {
    (($(du -sm "$cache/compiler" | cut --fields 1) > cache_mebibytes_maximum)) || return 0
    say "the compiler's cache has over $cache_mebibytes_maximum MiB, so this build empties it"
    empty_cache
}

# Compilers may outlive a failed or stopped build. They hold this lock while they can write.
close_cache() {
    local checksum
    flock --wait 10 "$cache/compiler/lock" true || return 0
    checksum="$(cache_checksum "$(sparse_mebibytes)")"
    echo "$checksum" >"$cache/checksum"
}

# Whether line $1 of a build's output is an error of the cache, and not of the sources.
is_cache_error() {
    [[ "${1,,}" == *error* && ! "$1" =~ \.swift:[0-9]+:|^\ *[0-9]*\ \| ]] || return 1
    [[ "$1" =~ CAS|llvmcas:|/index/store|[Cc]ache\ replay || "$1" == *"$cache/compiler/"* ]]
}

# Links the index of the release in build folder $1 to that of the cache.
link_index() {
    local triple
    triple="$(swiftc -print-target-info | sed --quiet -E 's/.*"triple": "(.*)".*/\1/p')"
    mkdir --parents "$1/$triple/release"
    ln --symbolic --force --no-target-directory "$cache/compiler/index" "$1/$triple/release/index"
}

# Starts build folder $1 of a new git worktree as a copy of the main checkout's, if that was built
# at the path $2. The compiler compares the sources' hashes, and compiles only what differs.
copy_from_main_checkout() {
    local original
    [[ ! -e "$1" && -f .git ]] || return 0
    original="$(git rev-parse --git-common-dir)/../$1"
    [[ -f "$original/origin" && "$(<"$original/origin")" == "$2" ]] || return 0
    rm --recursive --force "$1.new"
    if (lock_folder "$original" && cp --archive "$original" "$1.new"); then
        mv --no-target-directory "$1.new" "$1"
    else
        rm --recursive --force "$1.new"
        say "cannot copy $original, so this build compiles everything"
    fi
}
