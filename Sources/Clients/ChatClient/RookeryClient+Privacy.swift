// Chat requests, blocks, bans, reports and the user's privacy settings.
extension RookeryClient {
    /// The chats that wait for the user's consent. `settings.requestedBy` names each one's sender.
    public func requests() async throws(ChatClientFailure) -> [ConversationHead] {
        try await chats().filter { $0.settings.requestedBy != nil }
    }

    /// Accepts a chat request, also one that was declined. Writing in the chat does the same.
    public func accept(_ chat: ChatID) async throws(ChatClientFailure) {
        try await perform(.accept(chat))
    }

    /// Declines a chat request: leaves a group chat, or archives a direct chat and stops its sender
    /// from writing.
    public func decline(_ chat: ChatID) async throws(ChatClientFailure) {
        try await perform(.decline(chat))
    }

    /// Declines all requests of one sender, for chats and for a friendship.
    public func declineRequests(from sender: UserID) async throws(ChatClientFailure) {
        try await perform(.declineRequests(from: sender))
    }

    /// Blocks a user. That does not decline the user's chat requests.
    public func block(_ user: UserID) async throws(ChatClientFailure) {
        try await perform(.block(user))
    }

    public func unblock(_ user: UserID) async throws(ChatClientFailure) {
        try await perform(.unblock(user))
    }

    /// Short profiles of those who were friends, or had an open request, when they were blocked.
    public func blockedProfiles() async throws(ChatClientFailure) -> [UserProfile] {
        try await perform("GET", "/v1/blocks").value(BlocksAnswer.self).people
    }

    public func blockedUsers() async throws(ChatClientFailure) -> [UserID] {
        try await perform("GET", "/v1/blocks").value(BlocksAnswer.self).blocks
    }

    /// Reports a message or a user to the operator.
    @discardableResult
    public func report(_ subject: ReportRequest.Subject, reason: String, text: String? = nil)
        async throws(ChatClientFailure) -> ReportID
    {
        let request = ReportRequest(subject: subject, reason: reason, text: text)
        return try await perform("POST", "/v1/reports", request.encoded()).value(ReportAnswer.self)
            .report
    }

    /// Returns the user's privacy choices: who may reach the user, see the user's presence, and
    /// find the user in the directory.
    public func privacy() async throws(ChatClientFailure) -> PrivacyChoices {
        try await account().privacy
    }

    public func changePrivacy(_ change: PrivacyChange) async throws(ChatClientFailure) {
        var request = ProfileRequest()
        request.privacy = change
        try await perform(.changeOwnUser, body: request.encoded())
    }

    /// The users of the first page of `findUsers(matching:cursor:)`.
    public func findUsers(
        startingWith text: String
    ) async throws(ChatClientFailure) -> [UserProfile] {
        try await perform(.findUsers(startingWith: Bytes(text))).value(UsersAnswer.self).users
    }

    /// Up to 20 users whose names match: each word of `text` must begin a word of the name. The
    /// exact name comes first, then the user's contacts. It needs the setting `accounts.directory`.
    ///
    /// - Parameter cursor: the `cursor` of the previous page; nil for the first page.
    public func findUsers(
        matching text: String, cursor: String? = nil
    ) async throws(ChatClientFailure) -> DirectoryAnswer {
        try await perform(.findUsers(matching: Bytes(text), cursor: cursor.map { Bytes($0) }))
            .value(DirectoryAnswer.self)
    }

    /// Removes a user from a group chat. The user cannot come back with an invite.
    public func ban(_ user: UserID, from chat: ChatID) async throws(ChatClientFailure) {
        try await perform(.ban(chat, user))
    }

    public func bans(of chat: ChatID) async throws(ChatClientFailure) -> BansAnswer {
        try await perform(.bans(chat)).value(BansAnswer.self)
    }

    /// Lets a banned user join again. It does not add the user.
    public func liftBan(of user: UserID, in chat: ChatID) async throws(ChatClientFailure) {
        try await perform(.liftBan(chat, user))
    }

    /// Deletes the account, and ends the client with `loggedOut`.
    ///
    /// - Parameter password: the cluster checks it. Nil is for accounts that have none.
    public func deleteAccount(password: String?) async throws(ChatClientFailure) {
        try await deleteAccount(proof: DeletionRequest(password: password.map { Bytes($0) }))
    }

    /// Like `deleteAccount(password:)`, but `proof` can also have the code of a second factor.
    public func deleteAccount(proof: Proof) async throws(ChatClientFailure) {
        try await perform(.deleteOwnUser, body: proof.encoded())
        endAndErase()
    }
}
