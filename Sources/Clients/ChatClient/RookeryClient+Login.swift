import ClientCore

// Begins, keeps and ends the log-in.
extension RookeryClient {
    /// How often the client refreshes its tokens, so that the refresh token does not expire during
    /// a long session. The access token is also replaced whenever a node refuses it, so the
    /// device's clock does not matter.
    static let refreshInterval = Duration.seconds(12 * 3_600)
    private static let refreshRetryInterval = Duration.seconds(2)
    /// The most sends that wait for an answer. A node may refuse all of them for its rate limit. By
    /// default it closes the connection after 60 refusals in a row, so this stays far below 60.
    private static let sendsOutstandingMaximum = 16

    /// Creates an account and logs in. If the account already exists with this password, as it does
    /// after a lost answer, it just logs in.
    public static func register(
        _ name: String, password: String, displayName: String? = nil, email: String? = nil,
        _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        do {
            var request = UserRequest(name: name, password: Bytes(password))
            (request.displayName, request.email) = (displayName, email)
            _ = try await NodeList(options).perform(.createUser(request))
        } catch let failure {
            guard failure.code == .nameTaken else { throw failure }
            do {
                return try await logIn(name, password: password, options)
            } catch {
                throw error.code == .wrongCredentials ? failure : error
            }
        }
        return try await logIn(name, password: password, options)
    }

    /// Logs in with a password.
    ///
    /// - Parameter device: the device of an earlier `Login`; nil adds a device to the account.
    public static func logIn(
        _ name: String, password: String, device: DeviceID? = nil, _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        try await logIn(name, password: password, otp: nil, device: device, options)
    }

    /// Logs in to an account that may have a second factor.
    ///
    /// - Parameter otp: six digits of the authenticator app, or a recovery code.
    /// - Throws: a failure with `needsOneTimeCode` if it is missing or wrong.
    public static func logIn(
        _ name: String, password: String, otp: String?, device: DeviceID? = nil,
        _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        var request = SessionRequest(name: name, password: Bytes(password), device: device)
        request.otp = otp
        return try await openSession(request.encoded(), options)
    }

    /// Logs in with the authorization code of an OpenID Connect provider. The node exchanges the
    /// code for an ID token.
    public static func logIn(
        code: AuthorizationCode, device: DeviceID? = nil, _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        let rest: JSONValue = ["device": .text(ifAny: device?.digits)]
        return try await openSession(code.encoded().addingMembers(of: rest.encoded()), options)
    }

    /// Logs in as the user for whom the app's server vouches.
    ///
    /// - Parameter assertion: fetches a JSON Web Token. The client calls it once, and then
    ///   refreshes its own tokens.
    /// - Throws: the error of `assertion`, or a `ChatClientFailure`.
    public static func logIn(
        assertion: @Sendable () async throws -> String, device: DeviceID? = nil,
        _ options: ClientOptions
    ) async throws -> RookeryClient {
        let request: JSONValue = [
            "assertion": .text(try await assertion()), "device": .text(ifAny: device?.digits),
        ]
        return try await openSession(request.encoded(), options)
    }

    /// Connects as the bot of a server key. A key does not expire, so there is no `Login` to save.
    public static func logIn(
        key: String, _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        let (nodes, token) = (try NodeList(options), Bytes(key))
        guard fitsHeader(token) else {
            throw .invalid("the key must be printable ASCII, without spaces or line ends")
        }
        let bot = try await nodes.perform(HTTPCall(.ownUser, token: token)).value(
            OwnUserAnswer.self)
        let home = try await nodes.perform(HTTPCall(.gateway, token: token)).value(
            HomeNodeAnswer.self)
        return try await connect(bot.user, nil, token: token, home: home, nodes, options)
    }

    /// Continues the log-in that `ClientOptions.saveLogin` got last.
    ///
    /// With `ClientOptions.folder` it returns at once, also offline, and connects in the
    /// background.
    public static func resume(
        _ login: Login, _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        let nodes = try NodeList(options)
        if options.folder != nil {
            // There is no access token yet. The client gets one by a refresh in the background.
            return try await connect(login.user, login, token: Bytes(), home: nil, nodes, options)
        }
        let (login, token) = try await renew(login, nodes, options)
        return try await connect(login.user, login, token: token, home: nil, nodes, options)
    }

    /// Removes this device from the account, and ends the client with `loggedOut`.
    public func logOut() async throws(ChatClientFailure) {
        guard login != nil else { throw .invalid("a server key has no log-in to end: call close") }
        do {
            try await perform(APIRoute("DELETE", "/v1/sessions/current"))
        } catch {
            guard error == .loggedOut else { throw error }
        }
        endAndErase()
    }

    /// Ends the client with `loggedOut` and erases the user's files, also offline. The device stays
    /// in the account, and still gets push notifications.
    public func logOutLocally() async throws(ChatClientFailure) {
        if let ending, ending != .loggedOut { throw ending }
        endAndErase()
        // `saveLogin` must not be called after the app has removed the log-in.
        refresh?.cancel()
        _ = await refresh?.value
    }

    private static func openSession(
        _ request: Bytes, _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        let nodes = try NodeList(options)
        // Check the folder first, so that a wrong path does not leave a new device in the account.
        if let path = options.folder { try UserFolder.create(path) }
        let answer = try await nodes.perform(HTTPCall(.openSession, body: request))
            .value(SessionAnswer.self)
        options.saveLogin?(Login(answer))
        return try await connect(
            answer.user, Login(answer), token: checked(answer.token), home: answer.gateway, nodes,
            options)
    }

    private static func connect(
        _ user: UserID, _ login: Login?, token: Bytes, home: HomeNodeAnswer?, _ nodes: NodeList,
        _ options: ClientOptions
    ) async throws(ChatClientFailure) -> RookeryClient {
        var settings = ChatClientSettings(nodes: await nodes.learn([]), token: token)
        settings.sendsOutstandingMaximum = sendsOutstandingMaximum
        settings.reportsNotices = true
        settings.receipts = options.receipts
        if let home {
            settings.nodes = await nodes.learn(home.others + [home.url])
            settings.home = settings.nodes[0].sibling(at: home.url)
        }
        let client = try RookeryClient(
            user, login, settings: settings, nodes: nodes, options: options)
        try await client.start()
        return client
    }

    private static func renew(
        _ login: Login, _ nodes: NodeList, _ options: ClientOptions
    ) async throws(ChatClientFailure) -> (login: Login, token: Bytes) {
        let body = RefreshRequest(refresh: Bytes(login.refreshToken)).encoded()
        let call = HTTPCall(APIRoute("POST", "/v1/sessions/refresh"), body: body)
        do {
            let answer = try await nodes.perform(call).value(RefreshAnswer.self)
            var renewed = login
            renewed.refreshToken = answer.refresh?.text ?? ""
            options.saveLogin?(renewed)
            return (renewed, try checked(answer.token))
        } catch {
            throw error.code?.concernsLogin == true ? .loggedOut : error
        }
    }

    /// Whether the token can stand in an HTTP header: it is printable ASCII without spaces.
    private static func fitsHeader(_ token: Bytes) -> Bool {
        !token.isEmpty && token.array.allSatisfy { $0 > 0x20 && $0 < 0x7F }
    }

    private static func checked(_ token: Bytes) throws(ChatClientFailure) -> Bytes {
        guard fitsHeader(token) else {
            throw .unreachable("the answer has an invalid token")
        }
        return token
    }

    func scheduleRefresh(after delay: Duration) {
        refreshTimer?.cancel()
        refreshTimer = Task {
            guard await pause(for: delay) else { return }
            while await refreshToken() != nil {
                guard await pause(for: Self.refreshRetryInterval) else { return }
            }
        }
    }

    /// Gets a new access token. Concurrent callers share one refresh.
    ///
    /// - Returns: the failure, or nil if there is a new token.
    func refreshToken() async -> ChatClientFailure? {
        if let ending { return ending }
        let task = refresh ?? Task { await replaceToken() }
        refresh = task
        return await task.value
    }

    private func replaceToken() async -> ChatClientFailure? {
        defer { refresh = nil }
        do {
            if let login {
                let renewed = try await Self.renew(login, nodes, options)
                (self.login, token) = (renewed.login, renewed.token)
            } else {
                try await confirmKey()
            }
        } catch {
            if error == .loggedOut { end(error) }
            return error
        }
        if let ending { return ending }
        step { instance, now, directives in
            instance.replaceToken(token, at: now)
            // A client that was resumed from its folder has waited for this first token.
            instance.start(at: now, into: &directives)
        }
        scheduleRefresh(after: Self.refreshInterval)
        return nil
    }

    /// A key cannot be refreshed. The client goes on with it unless it was revoked.
    private func confirmKey() async throws(ChatClientFailure) {
        do {
            _ = try await nodes.perform(HTTPCall(.ownUser, token: token))
        } catch {
            throw error.code?.concernsLogin == true ? .loggedOut : error
        }
    }
}

extension ErrorCode {
    /// Whether the error ends the log-in. As the answer to `hello` or to a refresh, `not_allowed`
    /// means that the account is disabled.
    var concernsLogin: Bool { status == 401 || self == .notAllowed }
}
