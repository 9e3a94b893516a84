import ChatClient

/// Asks for the code of a second factor until it is right, or the input ends.
func logIn(_ name: String, password: String, _ options: ClientOptions) async throws -> RookeryClient
{
    var code: String?
    while true {
        do {
            return try await RookeryClient.logIn(name, password: password, otp: code, options)
        } catch {
            guard error.needsOneTimeCode else { throw error }
            if code != nil { show("* \(error)") }
            show("* enter the code of your authenticator app, or a recovery code")
            guard let line = readLine() else { throw error }
            code = line
        }
    }
}
