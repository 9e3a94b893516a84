import AdminWire

/// `clusterctl token issue`
struct TokenIssueCommand: Command {
    static let description = CommandDescription(
        path: ["token", "issue"], summary: "Issues a token for the client API.",
        operands: [.init("NAME", help: "the account's name")],
        options: [
            .init("--device", "LABEL", help: "name of the new device (default: clusterctl)")
        ],
        details: """
            Prints only the token, for scripts. A program with this token acts as the user until the
            token expires or its device is removed.
            """)

    private let request: TokenRequest

    init(_ arguments: CommandArguments) {
        request = TokenRequest(
            name: arguments.operands[0], device: arguments.options["--device"] ?? "clusterctl")
    }

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        switch try options.endpoints().askAny(AdminRoutes.issueToken(request)) {
        case .success(let issued):
            console.write(options.printsJSON ? issued.encoded().line : issued.token + "\n")
            return .good
        case .failure(let failure): throw failure.asControlFailure()
        }
    }
}
