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
            its files, so the nodes must run as the same user. If the secret "tokens" is missing,
            the new one makes all issued tokens invalid, and ends a rotation that has begun.
            You supply "push-fcm", "push-apns", "push-apns-sandbox", "mail" and
            "proxy": if the configuration needs them, this command says where to put them.
            JSON: {directory, made, to_supply}.
            """)

    private let directory: String?

    init(_ arguments: CommandArguments) { directory = arguments.options["--directory"] }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let directory: String
        var node = NodeSettings()
        var lacking: [SecretsFailure] = []
        if let given = self.directory {
            directory = PathResolver.current.resolve(given)
        } else {
            let configuration = try options.configuration()
            (directory, node) = (configuration.secretDirectory, configuration.settings.node)
            lacking = Secrets.toSupply(for: configuration)
        }
        let created: [String]
        do throws(SecretsFailure) {
            created = try Secrets.create(directory, for: node.hooks, appKeys: node.appKeys)
        } catch {
            throw .bad("\(error)")
        }
        if options.printsJSON {
            console.write(json(directory, created, lacking))
        } else if lacking.isEmpty || !created.isEmpty {
            console.write(text(directory, created))
        }
        for secret in lacking { console.writeError("you must supply a secret: \(secret)") }
        return .good
    }

    private func text(_ directory: String, _ created: [String]) -> String {
        created.isEmpty
            ? "\(directory) already has all secrets\n"
            : "\(directory): created \(created.joined(separator: ", "))\n"
    }

    private func json(_ directory: String, _ created: [String], _ lacking: [SecretsFailure])
        -> String
    {
        var json = JSONWriter()
        json.beginObject()
        json.member("directory", directory)
        json.key("made")
        json.beginArray()
        for file in created { json.value(file) }
        json.endArray()
        json.key("to_supply")
        json.beginArray()
        for secret in lacking { json.value(secret.path) }
        json.endArray()
        json.endObject()
        return json.take().line
    }
}
