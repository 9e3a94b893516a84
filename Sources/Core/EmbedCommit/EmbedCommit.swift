import Foundation
import PackagePlugin

/// A build plugin that compiles the checked-out commit into a module, as
/// `let embeddedCommit: String`. It is empty without git, and in a source archive.
///
/// The command must run in each build, because no fixed list of git's files shows every change of
/// the commit. SwiftPM skips prebuild commands while it has a cached plan. So this is an ordinary
/// command that touches its own input, which makes it out of date for the next build. It leaves its
/// output alone while the commit is the same, so nothing is recompiled.
@main
struct EmbedCommit: BuildToolPlugin {
    /// The test for `.git` keeps git from finding another repository above a source archive. The
    /// hash is cut to 12 digits, because git's own abbreviation differs from clone to clone.
    private static let script = #"""
        root="$1" stamp="$2" output="$3" commit=
        touch "$stamp"
        if [ -e "$root/.git" ]; then
            commit="$(git -C "$root" rev-parse --verify --quiet HEAD)" || commit=
        fi
        line="$(printf 'let embeddedCommit: String = "%.12s"' "$commit")"
        [ -e "$output" ] && [ "$(cat "$output")" = "$line" ] || echo "$line" >"$output"
        """#

    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let stamp = context.pluginWorkDirectoryURL.appending(path: "stamp")
        let output = context.pluginWorkDirectoryURL.appending(path: "EmbeddedCommit.swift")
        try Data().write(to: stamp)
        let paths = [context.package.directoryURL.path, stamp.path, output.path]
        return [
            .buildCommand(
                displayName: "Reading the commit", executable: URL(filePath: "/bin/sh"),
                arguments: ["-ec", Self.script, "sh"] + paths,
                inputFiles: [stamp], outputFiles: [output])
        ]
    }
}
