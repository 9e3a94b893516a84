import ClientCore

// What a log-in screen needs. These calls need no access token, so they are static.
extension RookeryClient {
    /// Whether users can register and reset a password, and at which providers they can log in.
    public static func logInMethods(
        _ options: ClientOptions
    ) async throws(ChatClientFailure) -> LogInsAnswer {
        try await NodeList(options).perform(HTTPCall(APIRoute("GET", "/v1/logins")))
            .value(LogInsAnswer.self)
    }

    /// Has a code sent to the user's recovery address. It succeeds also for an unknown name.
    public static func requestResetCode(
        for name: String, _ options: ClientOptions
    ) async throws(ChatClientFailure) {
        let body = ResetCodeRequest(name: name).encoded()
        let call = HTTPCall(APIRoute("POST", "/v1/passwords"), body: body)
        _ = try await NodeList(options).perform(call)
    }

    /// Replaces a forgotten password, and logs all devices out.
    public static func resetPassword(
        of name: String, code: String, to password: String, _ options: ClientOptions
    ) async throws(ChatClientFailure) {
        let body = PasswordResetRequest(name: name, code: code, password: Bytes(password)).encoded()
        let call = HTTPCall(APIRoute("PUT", "/v1/passwords"), body: body)
        _ = try await NodeList(options).perform(call)
    }
}
