/// `--watch`: runs a read-only command again and again.
enum Watch {
    private static let interval = Duration.seconds(2)

    /// Buffers the output of one run, so that the screen is not empty while the nodes answer.
    private struct Screen: Console {
        var output = ""
        var errors: [String] = []

        mutating func write(_ text: String) { output += text }
        mutating func writeError(_ line: String) { errors.append(line) }
    }

    /// Runs the command every 2 seconds, even while nodes are down, until its output cannot be
    /// written.
    static func run<Watched: Command>(
        _ command: Watched, _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        guard Watched.description.isWatchable else {
            let commands = CommandTable.descriptions.filter(\.isWatchable).map(\.name)
            throw .usage("--watch works only with: \(commands.joined(separator: ", "))")
        }
        while true {
            var screen = Screen()
            do throws(ControlFailure) {
                _ = try command.run(options, &screen)
            } catch {
                if case .usage = error { throw error }
                screen.writeError(error.message)
            }
            if !options.printsJSON { console.clearScreen() }
            console.write(screen.output)
            for line in screen.errors { console.writeError(line) }
            if console.hasFailed { return .bad }
            try pause(interval)
        }
    }
}
