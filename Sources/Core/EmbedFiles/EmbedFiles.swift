import Foundation
import PackagePlugin

/// A build plugin that compiles a module's pages, scripts and style sheets into it, as
/// `let embeddedTexts: [String: String]`, by their paths below the module's folder. A PNG
/// picture is there in Base64.
///
/// SwiftPM's `embedInCode` needs a list of the files, and writes each byte as an element of an
/// array, which compiles slowly.
@main
struct EmbedFiles: BuildToolPlugin {
    private static let endings = ["css", "html", "js", "json", "md", "png", "svg"]
    /// Writes each file as a raw string literal. The eight `#` around it keep quotes and
    /// backslashes in the file from ending it or being interpreted.
    private static let script = #"""
        exec >"$1"
        folder="$2" hashes='########'
        shift 2
        echo 'let embeddedTexts: [String: String] = ['
        for file; do
            printf '"%s": %s"""\n' "${file#"${folder%/}"/}" "$hashes"
            case "$file" in *.png) base64 <"$file" | tr -d '\n' ;; *) cat "$file" ;; esac
            printf '\n"""%s,\n' "$hashes"
        done
        echo ']'
        """#

    func createBuildCommands(context: PluginContext, target: any Target) -> [Command] {
        let files = (target.sourceModule?.sourceFiles.map(\.url) ?? [])
            .filter { Self.endings.contains($0.pathExtension) }
        let output = context.pluginWorkDirectoryURL.appending(path: "EmbeddedTexts.swift")
        let paths = [output.path, target.directoryURL.path] + files.map(\.path).sorted()
        return [
            .buildCommand(
                displayName: "Embedding the files of \(target.name)",
                executable: URL(filePath: "/bin/sh"),
                arguments: ["-ec", Self.script, "sh"] + paths,
                inputFiles: files, outputFiles: [output])
        ]
    }
}
