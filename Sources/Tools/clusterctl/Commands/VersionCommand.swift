import Base
import BuildInfo
import Configuration
import Settings

/// `clusterctl version`
struct VersionCommand: Command {
    static let description = CommandDescription(
        path: ["version"], summary: "Prints the version and the commit of this program.",
        details: "The same as --version. JSON: {version, commit}; an unknown commit is null.")

    init(_ arguments: CommandArguments) {}

    func run(_ options: GlobalOptions, _ console: inout some Console) -> ControlStatus {
        let json: JSONValue = [
            "version": .text(Release.version), "commit": Build.commit.map(JSONValue.text) ?? .null,
        ]
        let text =
            "clusterctl \(Release.version) (commit \(Build.commit ?? "unknown"))"
            + "\(PlantedFault.versionSuffix)\n"
        console.write(options.printsJSON ? json.encoded().line : text)
        return .good
    }
}
