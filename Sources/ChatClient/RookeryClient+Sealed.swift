// Sealed chats. The app's MLS library makes and reads all these bytes.
extension RookeryClient {
    /// Stores key packages with which others can add this device. It keeps the newest 20, and each
    /// is given out once. With an empty list, it only asks how many are left.
    ///
    /// - Parameter lastResort: is given out when no other is left. Nil keeps the stored one.
    @discardableResult
    public func storeKeyPackages(
        _ packages: [Bytes], lastResort: Bytes? = nil
    ) async throws(ChatClientFailure) -> KeyPackagesAnswer {
        try require(packages.count, "key packages", atMost: KeyPackageBounds.oneTimeMaximum)
        let body = KeyPackagesRequest(packages: packages, lastResort: lastResort).encoded()
        return try await perform("PUT", "/v1/devices/\(device.digits)/keys", body)
            .value(KeyPackagesAnswer.self)
    }

    /// Takes a key package for each device of these users that has one.
    public func claimKeyPackages(of users: [UserID]) async throws(ChatClientFailure) -> [ClaimedKey]
    {
        try require(users.count, "users", atMost: KeyPackageBounds.usersMaximum)
        guard !users.isEmpty else { return [] }
        return try await perform("POST", "/v1/keys", ClaimKeysRequest(users: users).encoded())
            .value(ClaimKeysAnswer.self).keys
    }

    /// Replaces the ciphertext of the user's own message. It returns like `send`.
    @discardableResult
    public func edit(
        _ seq: SequenceNumber, in chat: ChatID, sealed: Bytes
    ) async throws(ChatClientFailure) -> SendReceipt {
        var draft = try draft(of: OutgoingMessage(sealed: sealed))
        draft.extras?.amendment = Amendment(.edit, of: seq)
        return try await send(draft, to: chat)
    }

    /// Adds a commit, if the chat has had `epoch` commits so far. It returns like `send`.
    ///
    /// - Throws: `refused` with `versionConflict` if another commit came first. The report's
    ///   `version` says how many the chat has. Later messages are still sent.
    @discardableResult
    public func commit(
        _ sealed: Bytes, epoch: UInt64, welcomes: [CommitWelcome] = [], to chat: ChatID
    ) async throws(ChatClientFailure) -> SendReceipt {
        let devicesCount = welcomes.reduce(0) { $0 + $1.recipients.count }
        try require(devicesCount, "devices in welcomes", atMost: CommitWelcome.recipientsMaximum)
        var draft = try draft(of: OutgoingMessage(sealed: sealed))
        draft.extras?.ciphertext = Ciphertext(sealed, epoch: epoch, welcomes: welcomes)
        try require(valid: .send(SendFrame(id: .number(0), chat: chat, draft: draft)))
        return try await send(draft, to: chat)
    }

    /// Up to three welcomes for this device, the newest first.
    public func welcomes(in chat: ChatID) async throws(ChatClientFailure) -> [ReceivedWelcome] {
        try await perform("GET", "/v1/chats/\(chat.digits)/welcomes").value(WelcomesAnswer.self)
            .welcomes
    }
}
