import Base

/// `clusterctl version`
struct VersionCommand: Command {
    static let description = CommandDescription(
        path: ["version"], summary: "Prints the version of this program.",
        details: "The same as --version. JSON: {version}.")

    init(_ arguments: CommandArguments) {}

    func run(_ options: GlobalOptions, _ console: inout some Console) -> ControlStatus {
        let json: JSONValue = ["version": .text(Release.version)]
        console.write(options.printsJSON ? json.encoded().line : "clusterctl \(Release.version)\n")
        return .good
    }
}
