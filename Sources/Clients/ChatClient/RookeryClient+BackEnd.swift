import ClientCore

// Calls for an app's server, which need the rights of a server key. A key has its rights only in
// HTTP requests, and not on a WebSocket.
//
// In these calls, `external` is the app's own id for a user or a chat. An *assertion* is a signed
// token in which the app's server names a user, who can log in with it.
extension RookeryClient {
    /// Creates an account under the app's id. A retry returns the same user, and changes nothing.
    ///
    /// With `name` and `password`, the user can also log in without an assertion.
    public func createUser(
        external: String, displayName: String? = nil, email: String? = nil, name: String? = nil,
        password: String? = nil
    ) async throws(ChatClientFailure) -> UserID {
        let request: JSONValue = [
            "external": .text(external), "display_name": .text(ifAny: displayName),
            "email": .text(ifAny: email), "name": .text(ifAny: name),
            "password": .text(ifAny: password),
        ]
        return try await perform(.createUser, body: request.encoded()).value(UserAnswer.self).user
    }

    /// Creates an account that logs in with assertions, with the `https` address of a picture and
    /// the app's `data`. `data` has no default value, because a call without it would be ambiguous
    /// between the two `createUser` functions.
    public func createUser(
        external: String, displayName: String? = nil, email: String? = nil, avatar: String? = nil,
        data: JSONValue?
    ) async throws(ChatClientFailure) -> UserID {
        let request: JSONValue = [
            "external": .text(external), "display_name": .text(ifAny: displayName),
            "email": .text(ifAny: email), "avatar": .text(ifAny: avatar), "data": data ?? .null,
        ]
        return try await perform(.createUser, body: request.encoded()).value(UserAnswer.self).user
    }

    /// Gives a user an e-mail address that the app has verified. The user can then log in with it,
    /// and gets codes for resetting the password there.
    ///
    /// - Returns: false if the address is not confirmed, for example because another account has
    ///   confirmed it.
    public func setConfirmedEmail(_ email: String, of user: UserID) async throws(ChatClientFailure)
        -> Bool
    {
        let request: JSONValue = ["email": .text(email), "email_confirmed": true]
        return try await perform(.changeOwnUser, body: request.encoded()) { $0.onBehalfOf = user }
            .ignored.isEmpty
    }

    /// Nil if no account has this id of the app.
    public func findUser(external: String) async throws(ChatClientFailure) -> UserProfile? {
        try await perform("GET", "/v1/users?external=\(external.percentEncoded)")
            .value(UsersAnswer.self).users.first
    }

    /// The chat with this id of the app. Nil if there is none, or if the key may not read it.
    public func findChat(external: String) async throws(ChatClientFailure) -> ConversationHead? {
        do {
            return try await perform("GET", "/v1/chats/ext:\(external.percentEncoded)")
                .value(ConversationHead.self)
        } catch {
            guard error.code == .notFound else { throw error }
            return nil
        }
    }

    /// Merges the fields of an object into the chat's `data`. A field that is null is removed.
    public func changeData(of chat: ChatID, _ fields: JSONValue) async throws(ChatClientFailure) {
        let request: JSONValue = ["data": fields]
        try await perform("PATCH", "/v1/chats/\(chat.digits)", request.encoded())
    }

    /// Merges the fields of an object into the user's `data`. A field that is null is removed.
    public func changeData(of user: UserID, _ fields: JSONValue) async throws(ChatClientFailure) {
        let request: JSONValue = ["data": fields]
        try await perform(.changeOwnUser, body: request.encoded()) { $0.onBehalfOf = user }
    }

    /// Sends a message as the key's bot, which with the right `chats` need not be a member. Unlike
    /// `send`, it gives up if no node answers.
    @discardableResult
    public func post(_ message: OutgoingMessage, to chat: ChatID)
        async throws(ChatClientFailure) -> SendReceipt
    {
        try await perform(.postMessage(chat), body: draft(of: message).encoded())
            .value(SendReceipt.self)
    }

    /// Sends a message as another user. Unlike `send`, it gives up if no node answers.
    @discardableResult
    public func post(_ message: OutgoingMessage, to chat: ChatID, onBehalfOf user: UserID)
        async throws(ChatClientFailure) -> SendReceipt
    {
        let body = try draft(of: message).encoded()
        return try await perform(.postMessage(chat), body: body) { $0.onBehalfOf = user }
            .value(SendReceipt.self)
    }

    /// Sends app-defined data to the connected devices of a chat's members. Unlike `signal`, it
    /// uses HTTP. So it throws if the cluster refuses, and with the right `chats` the bot need not
    /// be a member.
    public func postSignal(
        _ name: String, data: JSONValue? = nil, in chat: ChatID, to users: [UserID]? = nil
    ) async throws(ChatClientFailure) {
        let request = SignalRequest(name: name, data: data?.encoded(), to: users)
        try await perform("POST", "/v1/chats/\(chat.digits)/signals", request.encoded())
    }

    /// Deletes a message in any chat. The bot need not be a member.
    public func removeMessage(_ seq: SequenceNumber, from chat: ChatID)
        async throws(ChatClientFailure)
    {
        let draft = MessageDraft(clientID: makeClientID(), Amendment(.delete, of: seq))
        try await perform(.postMessage(chat), body: draft.encoded())
    }

    /// Adds entries with their own times and authors. The answer has a result for each.
    ///
    /// - Parameter entries: up to 1,000 objects, as the manual's page on imports describes them.
    public func importEntries(_ entries: [JSONValue], into chat: ChatID, isDryRun: Bool = false)
        async throws(ChatClientFailure) -> ImportAnswer
    {
        try require(entries.count, "entries", atMost: ImportRequest.entriesMaximum)
        let request: JSONValue = ["entries": .array(entries), "dry_run": .bool(isDryRun)]
        return try await perform("POST", "/v1/chats/\(chat.digits)/import", request.encoded())
            .value(ImportAnswer.self)
    }
}
