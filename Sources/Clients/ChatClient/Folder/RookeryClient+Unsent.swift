import ClientCore

// The client's outbox: unsent messages in `ClientOptions.folder`. A message is written to a file
// with its client id before it is first sent, and the file is removed after the acknowledgement. So
// after a restart of the app, the retry has the same id, and the chat gets the message once.
//
// A client id contains the time at which it was made, and the cluster refuses an id whose time is
// too far in the future or too old. The message then gets a new id, unless it has already arrived.
extension RookeryClient {
    /// How far the time in a client id may be ahead of the time of its entry.
    private static let clientIDLeadMilliseconds: Int64 = 60_000
    private static let searchRetryInterval = Duration.seconds(2)

    /// Returns as soon as the message is in `ClientOptions.folder`. The chat gets it once, and
    /// after this client's earlier messages, also if the app is restarted meanwhile.
    @discardableResult
    public func enqueue(
        _ message: OutgoingMessage, to chat: ChatID
    ) throws(ChatClientFailure) -> UnsentMessage {
        try enqueue(draft(of: message), to: chat)
    }

    /// The unsent messages in the folder, of one chat or of all, the oldest first.
    public func unsent(in chat: ChatID? = nil) -> [UnsentMessage] { outbox.messages(in: chat) }

    /// Sends a refused message again.
    public func retry(_ message: UnsentMessage) throws(ChatClientFailure) {
        let folder = try requireFolder()
        guard var stored = outbox.message(message.id, in: message.chat),
            stored.refusal.take() != nil
        else { return }
        try folder.write(stored)
        putBack(stored)
        sendBatches()
    }

    /// Removes an unsent message. One that is already on its way may still arrive.
    public func discard(_ message: UnsentMessage) throws(ChatClientFailure) {
        let folder = try requireFolder()
        guard let stored = outbox.message(message.id, in: message.chat) else { return }
        try folder.remove(stored.name, .unsent)
        finish(stored, .failure(.cancelled))
        withdraw(stored)
    }

    func enqueue(_ draft: MessageDraft, to chat: ChatID) throws(ChatClientFailure) -> UnsentMessage
    {
        let folder = try requireFolder()
        if isClosing { throw .closed }
        // A bot's `answerOnce` derives the id from the message that it answers. So it may reuse the
        // id of an earlier call, also from before a restart of the app.
        if let same = outbox.message(draft.clientID, in: chat) {
            try retry(same)
            return same
        }
        guard outbox.count < UnsentQueue.messagesMaximum else { throw .overflow }
        // Check the draft now: an invalid one could not be read back from its file.
        try require(valid: .send(SendFrame(id: .number(0), chat: chat, draft: draft)))
        let message = UnsentMessage(
            id: draft.clientID, chat: chat, number: outbox.nextNumber, draft: draft)
        try folder.write(message)
        outbox.append(message)
        noticeSubscribers.publish(.unsent(chat: chat))
        sendBatches()
        return message
    }

    /// Keeps all unsent messages back until the app calls `retry`.
    func refuseUnsent(with report: ErrorReport) throws(ChatClientFailure) {
        for var message in unsent() where message.refusal == nil {
            message.refusal = report
            try folder?.write(message)
            putBack(message)
        }
    }

    /// Sends the next few messages (a batch) of each chat whose earlier messages have all been
    /// answered.
    func sendBatches() {
        guard folder != nil, instance.isConnected else { return }
        let batches = outbox.takeBatches(at: clusterTime)
        guard !batches.isEmpty else { return }
        step { instance, now, directives in
            for message in batches {
                let isTaken = instance.send(
                    message.draft, to: message.chat, at: now, into: &directives)
                invariant(isTaken, "with a folder, only the outbox limits the messages")
            }
        }
    }

    /// Ends the batches of a lost connection. The next connection makes new ones, since the
    /// messages' ids may have grown old by then, and such messages must be sent one at a time.
    func cancelBatches() {
        for message in outbox.cancelBatches() { withdraw(message) }
    }

    func didAcknowledge(_ key: SendKey, _ receipt: SendReceipt) {
        if let message = outbox.message(key.id, in: key.chat) {
            finish(message, .success(receipt))
        } else {
            settle(key, .success(receipt))
        }
    }

    func didRefuse(_ key: SendKey, _ report: ErrorReport) {
        guard let message = outbox.message(key.id, in: key.chat) else {
            settle(key, .failure(.refused(report)))
            return
        }
        switch report.code {
        // The message before it in its batch is not stored yet. The next batch sends it again.
        case .outOfOrder: outbox.putBack(message)
        case .clientIDEarly: renewID(of: message, after: report)
        case .clientIDExpired: Task { await renewIDUnlessArrived(message, after: report) }
        // Before a restart, `answerOnce` has already sent another text under this id.
        case .clientIDConflict: finish(message, .failure(.refused(report)))
        default: fail(message, report)
        }
    }

    /// Stops the connection's retries of the message.
    private func withdraw(_ message: UnsentMessage) {
        step { $0.withdraw(message.clientID, from: message.chat, at: $1, into: &$2) }
    }

    /// Returns the message to the outbox, where it waits for the next batch or, if it was refused,
    /// for `retry`.
    private func putBack(_ message: UnsentMessage) {
        outbox.putBack(message)
        noticeSubscribers.publish(.unsent(chat: message.chat))
    }

    private func finish(_ message: UnsentMessage, _ result: Result<SendReceipt, ChatClientFailure>)
    {
        folder?.reporting { try folder?.remove(message.name, .unsent) }
        outbox.remove(message)
        settle(SendKey(id: message.id, chat: message.chat), result)
        noticeSubscribers.publish(.unsent(chat: message.chat))
    }

    /// Handles a final refusal. If a `send` still waits for the message, it throws the refusal.
    /// Otherwise the message stays in the folder as refused, so that its text is not lost.
    private func fail(_ message: UnsentMessage, _ report: ErrorReport) {
        if settle(SendKey(id: message.id, chat: message.chat), .failure(.refused(report))) {
            return finish(message, .failure(.refused(report)))
        }
        var refused = message
        refused.refusal = report
        folder?.reporting { try folder?.write(refused) }
        putBack(refused)
    }

    private func renewID(of message: UnsentMessage, after report: ErrorReport) {
        var renewed = message
        renewed.draft.clientID = makeClientID()
        do {
            try folder?.write(renewed)
            putBack(renewed)
        } catch {
            // Do not send the new id unless it is saved, or a restart would send the message twice.
            folder?.report(error.description)
            fail(message, report)
        }
    }

    /// Gives a message whose id has expired a new one, unless it has already arrived. The cluster
    /// forgets ids after seven days, so the client must search the chat for an earlier attempt.
    /// Later messages of the chat wait meanwhile.
    private func renewIDUnlessArrived(_ message: UnsentMessage, after report: ErrorReport) async {
        func isUnchanged() -> Bool {
            ending == nil && outbox.message(message.id, in: message.chat) == message
        }
        defer { sendBatches() }
        do {
            let entry = try await findEntry(of: message)
            guard isUnchanged() else { return }
            guard let entry else { return renewID(of: message, after: report) }
            var receipt = SendReceipt(seq: entry.seq, ord: entry.ord, time: entry.time)
            (receipt.isDuplicate, receipt.isChanged) = (true, entry.isChanged)
            finish(message, .success(receipt))
        } catch {
            if error.isTemporary { await pause(for: Self.searchRetryInterval) }
            guard isUnchanged() else { return }
            guard case .refused(let refusal) = error, !error.isTemporary else {
                return outbox.putBack(message)
            }
            fail(message, refusal)
        }
    }

    /// Searches the chat backwards for the entry of an earlier attempt to send the message.
    private func findEntry(of message: UnsentMessage) async throws(ChatClientFailure) -> EntryFrame?
    {
        let earliest = message.clientID.time.milliseconds - Self.clientIDLeadMilliseconds
        var position = PagePosition.newest
        while true {
            let page = try await entries(of: message.chat, position).entries
            let found = page.first { $0.clientID == message.clientID && $0.from == user }
            guard found == nil, let first = page.first, first.time.milliseconds >= earliest,
                first.seq.rawValue > 1
            else { return found }
            position = .before(first.seq)
        }
    }
}
