#!/usr/bin/env bash
# Gives scripts/build its flags for profile-guided optimisation. Example: source scripts/parts/build-profile.sh
#
# Sources/Node/chatnode/chatnode.docc/CodeLayout.md says what the profile is, and how to renew it.
# shellcheck disable=SC2154 # scripts/build sets kind, folder, build_root and has_compiler_cache
set -euo pipefail

profile_text=Sources/Node/CodeLayout/profile.txt
# A profile names a private function after its object file. Without that file's folders, the profile
# fits any checkout.
without_folders=(-Xswiftc -Xllvm -Xswiftc -static-func-full-module-prefix=false)

# Adds the options that make a program count its branches. Swift 6.3's driver drops the flags of
# profiles, so they go straight to the compiler and to the linker.
add_counters() {
    options+=(-Xswiftc -Xfrontend -Xswiftc -ir-profile-generate "${without_folders[@]}")
    options+=(-Xlinker -u__llvm_profile_runtime)
    options+=(-Xlinker "$(swift_resources)/clang/lib/linux/libclang_rt.profile-$(uname --machine).a")
}

# Writes the profile in the compiler's binary format to file $1 of the build folder.
convert_profile() {
    rm --force "$folder"/*.profdata
    # From a pipe, the converter would write an empty profile.
    tr '\t' '\n' <"$profile_text" >"$folder/profile.txt" &&
        "$(swift_resources)/../../bin/llvm-profdata" merge "$folder/profile.txt" --output "$folder/new.profdata" &&
        mv "$folder/new.profdata" "$folder/$1"
}

# Adds the options that optimise a release by the profile. Sets profile to the converted file's name,
# which is empty in a build without one.
use_profile() {
    local name path
    profile=""
    [[ "$kind" =~ ^(release|uncached)$ ]] || return 0
    # The name changes with the content, so that scripts/build removes the old outputs.
    name="$(sha256sum "$profile_text" | cut --characters 1-16).profdata"
    if [[ ! -f "$folder/$name" ]] && ! convert_profile "$name"; then
        say "llvm-profdata cannot convert $profile_text, so the programs will be somewhat slower"
        return
    fi
    # shellcheck disable=SC2034
    profile="$name" path="$build_root/$folder/$name"
    options+=(-Xswiftc -Xfrontend -Xswiftc "-ir-profile-use=$path" "${without_folders[@]}")
    # With its cache, the compiler sees only the files that its scan of dependencies has listed. That
    # scan overlooks Swift's profile, but lists Clang's.
    [[ -z "$has_compiler_cache" ]] || options+=(-Xswiftc -Xcc -Xswiftc "-fprofile-instr-use=$path")
}
