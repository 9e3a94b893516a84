// Sealed chats, which are end-to-end encrypted with MLS (RFC 9420). The app's MLS library makes and
// reads all these bytes. Key packages, commits, proposals, epochs, welcomes and GroupInfos are
// those of MLS here.
extension RookeryClient {
    /// Stores key packages with which others can add this device. The cluster keeps the newest 20
    /// of each cipher suite, and gives each out once. With an empty list, the call only asks how
    /// many are left.
    ///
    /// - Parameters:
    ///   - lastResort: the package that is given out when no other is left. Nil keeps the stored
    ///     one.
    ///   - suite: the number of the packages' cipher suite in MLS.
    ///   - expires: from then on, these packages are not given out.
    @discardableResult
    public func storeKeyPackages(
        _ packages: [Bytes], lastResort: Bytes? = nil, suite: UInt16? = nil,
        expires: WallTime? = nil
    ) async throws(ChatClientFailure) -> KeyPackagesAnswer {
        try require(packages.count, "key packages", atMost: KeyPackageBounds.oneTimeMaximum)
        let body = KeyPackagesRequest(
            packages: packages, lastResort: lastResort, suite: suite, expires: expires)
        return try await perform("PUT", "/v1/devices/\(device.digits)/keys", body.encoded())
            .value(KeyPackagesAnswer.self)
    }

    /// Takes a key package for each device of these users that has one.
    ///
    /// - Parameter suite: leaves out the packages that were stored with another suite.
    public func claimKeyPackages(
        of users: [UserID], suite: UInt16? = nil
    ) async throws(ChatClientFailure) -> [ClaimedKey] {
        try require(users.count, "users", atMost: KeyPackageBounds.usersMaximum)
        guard !users.isEmpty else { return [] }
        let body = ClaimKeysRequest(users: users, suite: suite)
        return try await perform("POST", "/v1/keys", body.encoded()).value(ClaimKeysAnswer.self)
            .keys
    }

    /// Sends an encrypted message, which has its ciphertext in `sealed` and its epoch in `inEpoch`.
    /// Whenever an MLS commit has come first, the call asks `encryptAgain` for a new ciphertext.
    /// The chat gets the message once.
    ///
    /// - Parameter encryptAgain: gets the number of the chat's commits. It must read them, and may
    ///   send a commit itself. If it returns nil, or a message whose `inEpoch` is below that
    ///   number, the call throws the refusal.
    @discardableResult
    public func send(
        _ message: OutgoingMessage, to chat: ChatID,
        encryptAgain: @Sendable (_ commitsCount: UInt64) async -> OutgoingMessage?
    ) async throws(ChatClientFailure) -> SendReceipt {
        var attempt = try draft(of: message)
        let id = attempt.clientID
        while true {
            do throws(ChatClientFailure) {
                return try await send(attempt, to: chat)
            } catch {
                guard case .refused(let report) = error, report.code == .versionConflict,
                    let count = report.version, let next = await encryptAgain(count),
                    let epoch = next.inEpoch, epoch >= count,
                    epoch != attempt.extras?.ciphertext?.inEpoch
                else { throw error }
                attempt = try draft(of: next)
                attempt.clientID = id
            }
        }
    }

    /// Replaces the ciphertext of the user's own message. Like `send`, it returns when the edit is
    /// stored.
    ///
    /// - Parameter inEpoch: how many MLS commits the device had read when it encrypted `sealed`.
    @discardableResult
    public func edit(
        _ seq: SequenceNumber, in chat: ChatID, sealed: Bytes, inEpoch: UInt64? = nil
    ) async throws(ChatClientFailure) -> SendReceipt {
        var draft = try draft(of: OutgoingMessage(sealed: sealed, inEpoch: inEpoch))
        draft.extras?.amendment = Amendment(.edit, of: seq)
        return try await send(draft, to: chat)
    }

    /// Adds an MLS proposal, if the chat has had `inEpoch` commits so far. It returns and throws
    /// like `commit`.
    @discardableResult
    public func propose(
        _ sealed: Bytes, inEpoch: UInt64, to chat: ChatID
    ) async throws(ChatClientFailure) -> SendReceipt {
        var draft = try draft(of: OutgoingMessage(sealed: sealed, inEpoch: inEpoch))
        draft.extras?.ciphertext?.isProposal = true
        return try await send(draft, to: chat)
    }

    /// Adds a commit, if the chat has had `epoch` commits so far. It returns like `send`.
    ///
    /// - Parameters:
    ///   - groupInfo: lets a member's device join by itself after this commit.
    ///   - attachments: uploads that the welcomes and the GroupInfo need, such as the ratchet tree.
    /// - Throws: `refused` with `versionConflict` if another commit came first. The report's
    ///   `version` says how many the chat has. The refusal does not stop the messages that are
    ///   queued behind the commit.
    @discardableResult
    public func commit(
        _ sealed: Bytes, epoch: UInt64, welcomes: [CommitWelcome] = [], groupInfo: Bytes? = nil,
        attachments: [String] = [], to chat: ChatID
    ) async throws(ChatClientFailure) -> SendReceipt {
        let devicesCount = welcomes.reduce(0) { $0 + $1.recipients.count }
        try require(devicesCount, "devices in welcomes", atMost: CommitWelcome.recipientsMaximum)
        var draft = try draft(of: OutgoingMessage("", attachments: attachments))
        var extras = MessageExtras()
        extras.ciphertext = Ciphertext(sealed, epoch: epoch, welcomes: welcomes)
        extras.ciphertext?.groupInfo = groupInfo
        draft.extras = extras
        try require(valid: .send(SendFrame(id: .number(0), chat: chat, draft: draft)))
        return try await send(draft, to: chat)
    }

    /// Up to six welcomes for this device, the newest first.
    public func welcomes(in chat: ChatID) async throws(ChatClientFailure) -> [ReceivedWelcome] {
        try await perform("GET", "/v1/chats/\(chat.digits)/welcomes").value(WelcomesAnswer.self)
            .welcomes
    }

    /// The GroupInfos of the last two members who have sent one, the newest first.
    public func groupInfos(in chat: ChatID) async throws(ChatClientFailure) -> [ReceivedWelcome] {
        try await perform("GET", "/v1/chats/\(chat.digits)/group-infos")
            .value(GroupInfosAnswer.self).groupInfos
    }
}
