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

/// Holds the client, and replaces it when its log-in ends, as after a restore of the cluster.
actor RenewedLogIn {
    private(set) var client: RookeryClient
    private let name: String
    private let password: String
    private let options: ClientOptions

    init(_ client: RookeryClient, name: String, password: String, _ options: ClientOptions) {
        self.client = client
        self.name = name
        self.password = password
        self.options = options
    }

    /// Runs `work` with each client in turn, until it returns or the task is cancelled.
    func run(_ work: @Sendable (RookeryClient) async throws -> Void) async {
        while true {
            do {
                return try await work(client)
            } catch {
                if Task.isCancelled { return }
                await renew(after: error)
            }
        }
    }

    /// Ends the program unless `failure` is the end of the log-in, and the password opens a new
    /// one.
    private func renew(after failure: any Error) async {
        guard (failure as? ChatClientFailure) == .loggedOut else { fail(failure) }
        do {
            client = try await RookeryClient.logIn(name, password: password, options)
            show("* connected with a new log-in")
        } catch {
            fail("\(failure) (\(error))")
        }
    }
}
