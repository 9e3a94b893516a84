import Base
import Configuration
import Settings

/// `clusterctl secrets rotate`
struct SecretsRotateCommand: Command {
    static let description = CommandDescription(
        path: ["secrets", "rotate"],
        summary: "Replaces the key that signs tokens, without logging anybody out.",
        options: [
            .init(
                "--directory", "DIR", help: "where (default: the configuration's secretDirectory)")
        ],
        details: """
            Takes three steps, one with each call: the first adds a new key, the second makes it
            the signing key, and the third, 30 days later, removes the old key. After each step,
            copy the directory to all nodes and restart them one after another before you go on.
            JSON: {directory, step}.
            """)

    private let directory: String?

    init(_ arguments: CommandArguments) { directory = arguments.options["--directory"] }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let directory: String
        if let given = self.directory {
            directory = given
        } else {
            directory = try options.configuration().secretDirectory
        }
        // A refresh token that the old key has signed stays valid for this many seconds.
        let lifetime = Int(GatewaySettings().refreshLifetime.nanoseconds / 1_000_000_000)
        let step: Secrets.Rotation
        do throws(SecretsFailure) {
            step = try Secrets.rotateTokens(directory, lifetime: lifetime)
        } catch {
            throw .bad("\(error)")
        }
        console.write(
            options.printsJSON
                ? Self.json(directory, step) : "\(directory): \(Self.text(step))\n")
        return .good
    }

    private static func text(_ step: Secrets.Rotation) -> String {
        let copy = "copy it to all nodes and restart them one after another, then"
        return switch step {
        case .prepared: "there is a new key: \(copy) call this again"
        case .switched: "the new key signs: \(copy) call this again in 30 days"
        case .finished: "the old key is gone: copy it to all nodes"
        }
    }

    private static func json(_ directory: String, _ step: Secrets.Rotation) -> String {
        var json = JSONWriter()
        json.beginObject()
        json.member("directory", directory)
        json.member("step", step.rawValue)
        json.endObject()
        return json.take().line
    }
}
