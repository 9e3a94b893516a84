import Base
import Configuration
import Glibc
import Settings

/// The program: turns a command line into an exit status.
public enum ClusterControl {
    /// Runs the command line of this process and ends it.
    public static func main(_ arguments: [String]) {
        PlantedFault.plantFromEnvironment()
        var console = ProcessConsole()
        exit(run(Array(arguments.dropFirst()), &console).rawValue)
    }

    /// Runs one command line.
    ///
    /// - Parameter words: the arguments without the program's name.
    public static func run(_ words: [String], _ console: inout some Console) -> ControlStatus {
        var recorder = ErrorRecorder(console)
        var status = parseAndRun(words, &recorder)
        if recorder.hasFailed {
            recorder.writeError("the output could not be written completely")
            status = .bad
        }
        // Look at the raw words, because a command line that cannot be parsed has no options.
        if words.prefix(while: { $0 != "--" }).contains("--json") {
            recorder.writeJSONError(endingWith: status)
        }
        console = recorder.output
        return status
    }

    private static func parseAndRun(
        _ words: [String], _ console: inout ErrorRecorder<some Console>
    ) -> ControlStatus {
        let outcome: ArgumentParser.Outcome
        do throws(ArgumentFailure) {
            outcome = try ArgumentParser.parse(
                words, commands: CommandTable.descriptions, globalOptions: GlobalOptions.described)
        } catch {
            let command = (["clusterctl"] + error.path).joined(separator: " ")
            console.writeError("\(error.message)\nTry \"\(command) --help\".")
            return .usage
        }
        switch outcome {
        case .help(let path):
            console.write(help(for: path))
            return .good
        case .run(let arguments):
            let status = run(arguments, &console)
            let command =
                arguments.path.joined(separator: " ") + (arguments.path == words ? "" : " ...")
            // In a checkout of the repository, another sample cluster than the default one may be
            // running. The hint then gives the command for that cluster.
            if status != .good, asksDefaultCluster(arguments),
                let hint = Checkout.hint(for: command)
            {
                console.writeError("warning: \(hint)")
            }
            return status
        }
    }

    /// Whether the command contacts nodes, and neither an option nor a variable names its cluster.
    private static func asksDefaultCluster(_ arguments: CommandArguments) -> Bool {
        let offline = ["backups", "cluster", "completions", "config", "explain", "plan", "restore"]
        return !arguments.has("--config") && !arguments.has("--address")
            && GlobalOptions.variable("ROOKERY_ADDRESS") == nil
            && !offline.contains(arguments.path[0])
    }

    private static func help(for path: [String]) -> String {
        HelpText(commands: CommandTable.descriptions, globalOptions: GlobalOptions.described)
            .text(for: path)
    }

    private static func run(
        _ arguments: CommandArguments, _ console: inout ErrorRecorder<some Console>
    ) -> ControlStatus {
        let type = CommandTable.commands.first { $0.description.path == arguments.path }
        guard let type else { unreachable("no command has the path \(arguments.path)") }
        do throws(ControlFailure) {
            let options = try GlobalOptions(arguments)
            let command = try type.init(arguments)
            if arguments.has("--watch") { return try Watch.run(command, options, &console) }
            return try command.run(options, &console)
        } catch {
            console.write(error)
            return error.status
        }
    }
}
