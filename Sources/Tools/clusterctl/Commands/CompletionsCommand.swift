/// `clusterctl completions`
struct CompletionsCommand: Command {
    static let description = CommandDescription(
        path: ["completions"], summary: "Prints a script that completes these commands.",
        operands: [.init("SHELL", help: "bash, zsh or fish")],
        details: "The package installs all three. By hand: source <(clusterctl completions bash)")

    private let script: String

    init(_ arguments: CommandArguments) throws(ControlFailure) {
        let scripts = CompletionScripts(
            commands: CommandTable.descriptions, globalOptions: GlobalOptions.described)
        switch arguments.operands[0] {
        case "bash": script = scripts.bash
        case "zsh": script = scripts.zsh
        case "fish": script = scripts.fish
        case let other: throw .usage("unknown shell \"\(other)\", use bash, zsh or fish")
        }
    }

    func run(_ options: GlobalOptions, _ console: inout some Console) -> ControlStatus {
        console.write(script)
        return .good
    }
}
