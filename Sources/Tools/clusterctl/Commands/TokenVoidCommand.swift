import AdminWire

/// `clusterctl token void`
struct TokenVoidCommand: Command {
    static let description = CommandDescription(
        path: ["token", "void"], summary: "Voids all tokens: every user must log in again.",
        details: """
            Ends all access and refresh tokens, whichever secret has signed them, and closes their
            sockets. Server keys, invites and passwords stay valid. The command returns when all
            running nodes reject the tokens.
            JSON: {index}.
            """)

    init(_ arguments: CommandArguments) {}

    func run(
        _ options: GlobalOptions, _ console: inout some Console
    ) throws(ControlFailure) -> ControlStatus {
        let voided = try options.endpoints().askAny(AdminRoutes.voidTokens())
            .mapError { $0.asControlFailure() }.get()
        console.write(options.printsJSON ? voided.encoded().line : "all tokens are void\n")
        return .good
    }
}
