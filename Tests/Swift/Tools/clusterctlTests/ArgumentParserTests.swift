import clusterctl
import Testing

struct ArgumentParserTests {
    static let commands = [
        CommandDescription(
            path: ["user"], summary: "", operands: [.init("NAME", help: "")],
            options: [.init("--id", help: "")]),
        CommandDescription(
            path: ["user", "import"], summary: "", operands: [.init("FILE", help: "")]),
        CommandDescription(
            path: ["config", "show"], summary: "",
            operands: [.init("KEY", isOptional: true, help: "")],
            options: [.init("--wait", "SECONDS", help: "")]),
    ]
    static let globals = [
        CommandDescription.Option("--json", help: ""),
        CommandDescription.Option("--config", "FILE", help: ""),
    ]

    struct ValidLine: CustomTestStringConvertible, Sendable {
        let line: String
        let path: [String]
        var operands: [String] = []
        var options: [String: String] = [:]
        var testDescription: String { line }
    }

    static let validLines = [
        ValidLine(line: "user anna", path: ["user"], operands: ["anna"]),
        ValidLine(line: "user import list", path: ["user", "import"], operands: ["list"]),
        ValidLine(line: "user help", path: ["user"], operands: ["help"]),
        ValidLine(line: "user -- import", path: ["user"], operands: ["import"]),
        ValidLine(line: "user import import", path: ["user", "import"], operands: ["import"]),
        ValidLine(line: "user import -", path: ["user", "import"], operands: ["-"]),
        ValidLine(line: "user -- --id", path: ["user"], operands: ["--id"]),
        ValidLine(
            line: "--json user anna --id", path: ["user"], operands: ["anna"],
            options: ["--json": "", "--id": ""]),
        ValidLine(
            line: "config --config=a=b show", path: ["config", "show"],
            options: ["--config": "a=b"]),
        ValidLine(
            line: "config show key --wait 3", path: ["config", "show"], operands: ["key"],
            options: ["--wait": "3"]),
    ]

    @Test("a valid command line is parsed", arguments: validLines)
    func parses(_ row: ValidLine) throws {
        let expected = CommandArguments(
            path: row.path, operands: row.operands, options: row.options)
        #expect(try parse(row.line) == .run(expected))
    }

    static let invalidLines: [(String, String)] = [
        ("", "a command is missing"),
        ("usr anna", "unknown command \"usr\", did you mean \"user\"?"),
        ("config shw", "unknown command \"config shw\", did you mean \"show\"?"),
        ("help usr", "unknown command \"usr\", did you mean \"user\"?"),
        ("config", "a subcommand is missing: show"),
        ("user", "NAME is missing"),
        ("user anna bob", "unexpected argument \"bob\""),
        ("user anna --jsn", "unknown option \"--jsn\", did you mean \"--json\"?"),
        ("user anna --wait 3", "unknown option \"--wait\""),
        ("config show --wait", "--wait needs a value: --wait SECONDS"),
        ("config show --wait=", "--wait needs a value: --wait SECONDS"),
        ("user anna --json=yes", "--json takes no value"),
        ("user anna --json --json", "--json is given twice"),
    ]

    @Test("an invalid command line is rejected with a message", arguments: invalidLines)
    func rejects(_ line: String, _ message: String) {
        let failure = #expect(throws: ArgumentFailure.self) { try parse(line) }
        #expect(failure?.message == message)
    }

    @Test(
        "help is available at every level, even if arguments are missing",
        arguments: [
            ("--help", []), ("user --help", ["user"]), ("user import -h", ["user", "import"]),
            ("config --help", ["config"]), ("user a b c --help", ["user"]), ("help", []),
            ("help user import", ["user", "import"]),
        ] as [(String, [String])])
    func helps(_ line: String, _ path: [String]) throws {
        #expect(try parse(line) == .help(path: path))
    }

    private func parse(_ line: String) throws(ArgumentFailure) -> ArgumentParser.Outcome {
        try ArgumentParser.parse(
            line.split(separator: " ").map(String.init), commands: Self.commands,
            globalOptions: Self.globals)
    }
}
