import ClientCore

// Push notifications.
extension RookeryClient {
    /// The push services to which the cluster itself sends.
    public func pushProviders() async throws(ChatClientFailure) -> PushProviders {
        try await perform(.pushProviders).value(PushProviders.self)
    }

    /// Turns notifications on for this device. Call it after each log-in, and whenever the push
    /// service gives the app a new token.
    public func turnOnPush(provider: String, token: String) async throws(ChatClientFailure) {
        try await turnOnPush(provider: provider, token: token, options: PushOptions())
    }

    /// Like `turnOnPush(provider:token:)`, with options for the notifications.
    public func turnOnPush(
        provider: String, token: String, options: PushOptions
    ) async throws(ChatClientFailure) {
        let request = PushRequest(provider: provider, token: token, options: options)
        try await perform(.setPush(of: device), body: request.encoded())
    }

    public func turnOffPush() async throws(ChatClientFailure) {
        try await perform(.removePush(of: device))
    }

    /// Says whether the app is in the foreground. While it is, none of the user's devices gets push
    /// notifications. The client repeats it with its heartbeats, also on later connections.
    public func setInFront(_ isInFront: Bool) {
        step { instance, now, directives in
            instance.setInFront(isInFront, at: now, into: &directives)
        }
    }
}
