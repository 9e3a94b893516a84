import Base
import Configuration
import Settings

/// `clusterctl secrets create`
struct SecretsCreateCommand: Command {
    static let description = CommandDescription(
        path: ["secrets", "create"], summary: "Creates the secrets that nodes need to start.",
        options: [
            .init(
                "--directory", "DIR", help: "where (default: the configuration's secretDirectory)")
        ],
        details: """
            Keeps existing secrets. Only the user who runs this command can read the directory and
            its files, so the nodes must run as the same user. A new "tokens" ends a rotation, and
            voids all tokens.
            """)

    private let directory: String?

    init(_ arguments: CommandArguments) { directory = arguments.options["--directory"] }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let directory: String
        var node = NodeSettings()
        if let given = self.directory {
            directory = PathResolver.current.resolve(given)
        } else {
            let configuration = try options.configuration()
            (directory, node) = (configuration.secretDirectory, configuration.settings.node)
        }
        let created: [String]
        do throws(SecretsFailure) {
            created = try Secrets.create(directory, for: node.hooks, appKeys: node.appKeys)
        } catch {
            throw .bad("\(error)")
        }
        console.write(options.printsJSON ? json(directory, created) : text(directory, created))
        return .good
    }

    private func text(_ directory: String, _ created: [String]) -> String {
        created.isEmpty
            ? "\(directory) already has all secrets\n"
            : "\(directory): created \(created.joined(separator: ", "))\n"
    }

    private func json(_ directory: String, _ created: [String]) -> String {
        var json = JSONWriter()
        json.beginObject()
        json.member("directory", directory)
        json.key("made")
        json.beginArray()
        for file in created { json.value(file) }
        json.endArray()
        json.endObject()
        return json.take().line
    }
}
