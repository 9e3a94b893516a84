import ClientCore

// Messages, edits, deletions, reactions and pins. They are sent over the WebSocket, and retried
// until they are stored. Each call returns only then.
extension RookeryClient {
    /// Sends a message, and returns when a majority of the replicas has stored it, however long the
    /// cluster is unreachable. The chat gets it once. To keep the order of two messages, await the
    /// first. With `ClientOptions.folder`, the message is first saved in that folder on the device.
    /// This client, or the next one that uses the folder, then sends it even if the call has thrown
    /// `closed` or `cancelled`.
    @discardableResult
    public func send(
        _ text: String, to chat: ChatID, replyTo: SequenceNumber? = nil, mentions: [UserID] = [],
        attachments: [String] = []
    ) async throws(ChatClientFailure) -> SendReceipt {
        let message = OutgoingMessage(
            text, replyTo: replyTo, mentions: mentions, attachments: attachments)
        return try await send(message, to: chat)
    }

    /// Sends a message with any of its fields.
    @discardableResult
    public func send(
        _ message: OutgoingMessage, to chat: ChatID
    ) async throws(ChatClientFailure) -> SendReceipt {
        try await send(draft(of: message), to: chat)
    }

    /// Edits, deletes, reacts to or pins the message at `seq`. Like `send`, it returns when that is
    /// stored.
    ///
    /// - Parameter text: the new text, for an edit.
    @discardableResult
    public func amend(
        _ seq: SequenceNumber, in chat: ChatID, _ action: Amendment.Action, text: String = ""
    ) async throws(ChatClientFailure) -> SendReceipt {
        try require(text: text)
        if case .react(let emoji, _) = action { try require(emoji: emoji) }
        let draft = MessageDraft(
            clientID: makeClientID(), Amendment(action, of: seq), text: Bytes(text))
        return try await send(draft, to: chat)
    }

    /// Replaces the text of the user's own message, and each other field that is not nil. An empty
    /// list clears its field.
    @discardableResult
    public func edit(
        _ seq: SequenceNumber, in chat: ChatID, text: String, mentions: [UserID]? = nil,
        mentionsAll: Bool? = nil, attachments: [String]? = nil
    ) async throws(ChatClientFailure) -> SendReceipt {
        try require(text: text, mentions: mentions ?? [], attachments: attachments ?? [])
        var given: EditedFields = []
        if mentions != nil { given.insert(.mentions) }
        if mentionsAll != nil { given.insert(.mentionsAll) }
        if attachments != nil { given.insert(.attachments) }
        var draft = MessageDraft(
            clientID: makeClientID(), Amendment(.edit, of: seq), text: Bytes(text))
        draft.extras?.editedFields = given
        draft.mentions = mentions ?? []
        draft.mentionsAll = mentionsAll ?? false
        draft.attachments = attachments ?? []
        return try await send(draft, to: chat)
    }

    /// Replaces the text and the `data` of the user's own message.
    @discardableResult
    public func edit(
        _ seq: SequenceNumber, in chat: ChatID, text: String, data: JSONValue
    ) async throws(ChatClientFailure) -> SendReceipt {
        var draft = try draft(of: OutgoingMessage(text, data: data))
        draft.extras?.amendment = Amendment(.edit, of: seq)
        return try await send(draft, to: chat)
    }

    /// Removes another user's reaction from the message at `seq`. Admins may do that.
    @discardableResult
    public func removeReaction(
        _ emoji: String, of user: UserID, from seq: SequenceNumber, in chat: ChatID
    ) async throws(ChatClientFailure) -> SendReceipt {
        try require(emoji: Bytes(emoji))
        let removal = Amendment(.react(emoji: Bytes(emoji), isOn: false), of: seq)
        var draft = MessageDraft(clientID: makeClientID(), removal)
        draft.extras?.reactor = user
        return try await send(draft, to: chat)
    }

    func makeClientID() -> ClientMessageID { instance.makeClientID(at: DeviceSystem.now()) }

    func draft(of message: OutgoingMessage) throws(ChatClientFailure) -> MessageDraft {
        try require(
            text: message.text, mentions: message.mentions, attachments: message.attachments)
        var draft = MessageDraft(clientID: makeClientID(), text: Bytes(message.text))
        draft.replyTo = message.replyTo ?? message.thread
        draft.attachments = message.attachments
        (draft.mentions, draft.mentionsAll) = (message.mentions, message.mentionsAll)
        var extras = MessageExtras()
        (extras.type, extras.data) = (message.type.map { Bytes($0) }, message.data?.encoded())
        (extras.thread, extras.ciphertext) = (message.thread, message.sealed.map { Ciphertext($0) })
        extras.ciphertext?.inEpoch = message.inEpoch
        // `seen` says how far the sender has read. Limit it to where the message goes: its thread,
        // or else the main conversation.
        (draft.seen, extras.limitsSeenToColumn) = (message.seen, message.seen != nil)
        guard extras != MessageExtras() else { return draft }
        draft.extras = extras
        try require(valid: .send(SendFrame(id: .number(0), chat: ChatID(0), draft: draft)))
        return draft
    }

    /// Checks a frame by decoding it as a node would. A node closes the connection for JSON beyond
    /// its limits, and the client would then send the same frame on each new connection.
    func require(valid frame: ClientFrame) throws(ChatClientFailure) {
        var text = ByteWriter()
        frame.encode(into: &text)
        do {
            _ = try ClientFrame.decode(text.take())
        } catch {
            throw .invalid(
                error == .notJSON
                    ? "data: is too deep, or has too many values" : error.report.message)
        }
    }

    func send(
        _ draft: MessageDraft, to chat: ChatID
    ) async throws(ChatClientFailure) -> SendReceipt {
        if let ending { throw ending }
        if isClosing { throw .closed }
        if folder != nil {
            _ = try enqueue(draft, to: chat)
        } else if !step({ $0.send(draft, to: chat, at: $1, into: &$2) }) {
            throw .overflow
        }
        return try await result {
            sends[SendKey(id: draft.clientID, chat: chat), default: []].append($0)
        }
    }

    /// Checks the sizes here, because a node closes the connection for a huge frame instead of
    /// refusing the message.
    private func require(
        text: String, mentions: [UserID] = [], attachments: [String] = []
    ) throws(ChatClientFailure) {
        try require(
            text.unicodeScalars.count, "Unicode scalars", atMost: ClientLimits().textScalars)
        try require(mentions.count, "mentions", atMost: MessageDraft.mentionsMaximum)
        try require(attachments.count, "attachments", atMost: MessageDraft.attachmentsMaximum)
        for id in attachments {
            try require(
                id.utf8.count, "bytes of an attachment's id",
                atMost: MessageDraft.attachmentBytesMaximum)
        }
    }

    private func require(emoji: Bytes) throws(ChatClientFailure) {
        try require(emoji.count, "bytes of an emoji", atMost: Amendment.emojiBytes.upperBound)
    }
}
