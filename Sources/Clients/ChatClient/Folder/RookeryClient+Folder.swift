import ClientCore

// The offline store in `ClientOptions.folder`. These functions read the list of chats and their
// newest messages from its copy in memory, `cache`, and write that copy to the files. `cache.sweep`
// removes the messages that have expired or that the user has cleared, and `scheduleUpdate` fetches
// from the cluster what `cache` lacks.
extension RookeryClient {
    /// Changes within this time share one write.
    private static let saveDelayMilliseconds: Int64 = 1_000
    /// The longest time until the next check for expired messages. It limits how late a message
    /// leaves its file after the clock has jumped.
    private static let sweepIntervalMilliseconds: Int64 = 60_000

    /// The list of chats in the folder, the most recent first. It needs no connection.
    public func storedChats() -> [ConversationHead] {
        cache.sweep(at: clusterTime)
        return cache.list.sortedRows
    }

    /// The newest messages of a chat that the folder has, the oldest first. It needs no connection.
    public func storedHistory(of chat: ChatID) -> [ChatMessage] {
        keepHistory(of: chat)
        cache.sweep(chat, at: clusterTime)
        return cache.histories[chat]?.messages.compactMap(ChatMessage.init) ?? []
    }

    func requireFolder() throws(ChatClientFailure) -> UserFolder {
        if let ending { throw ending }
        guard let folder else { throw .invalid("this call needs ClientOptions.folder") }
        return folder
    }

    /// Records that the app reads this chat, so that its newest messages are fetched and stored.
    func keepHistory(of chat: ChatID) {
        if folder != nil, cache.open(chat) { scheduleUpdate() }
    }

    /// Applies a pushed change to `cache`, and schedules saving it.
    func store(_ report: ChatClientReport) {
        guard let folder else { return }
        if case .welcomed = report {
            // Store the cluster's clock offset, so that messages also expire on time offline.
            let clock = StoredClock(offsetMilliseconds: instance.clockOffsetMilliseconds)
            folder.reporting { try folder.write(clock) }
        } else if !cache.receive(report) {
            return
        }
        scheduleSave(inMilliseconds: Self.saveDelayMilliseconds)
        scheduleUpdate()
    }

    /// Writes what has changed, and sets the timer for the next expiry.
    ///
    /// - Returns: the last failure. All failures also go to `ClientOptions.reportFolderProblem`.
    @discardableResult
    func saveCache() -> ChatClientFailure? {
        guard let folder else { return nil }
        let now = clusterTime
        cache.sweep(at: now)
        var failure: ChatClientFailure?
        func save<Value: FolderFile>(_ value: Value?, as name: String) -> Bool {
            do {
                if let value {
                    try folder.write(value)
                } else {
                    try folder.remove(name, Value.kind)
                }
                return true
            } catch {
                failure = error
                folder.report(error.description)
                // Remove the old file, which may contain deleted messages. That works on a full
                // disk too.
                if value != nil { folder.reporting { try folder.remove(name, Value.kind) } }
                return false
            }
        }
        // Save the cursor last. After a restore, the cluster answers the list's old cursor with
        // `reset`, which drops all histories. Once the new cursor is saved, that does not happen
        // again, so the files of outdated histories must be gone by then.
        for chat in cache.unsavedChats where save(cache.historyToSave(of: chat), as: chat.digits) {
            cache.unsavedChats.remove(chat)
        }
        for number in cache.unsavedParts where save(cache.list.part(number), as: "\(number)") {
            cache.unsavedParts.remove(number)
        }
        if cache.isCursorUnsaved, cache.unsavedParts.isEmpty {
            let cursor: StoredCursor? = cache.list.storedCursor
            cache.isCursorUnsaved = !save(cursor, as: StoredCursor.fileName)
        }
        // Like any old file, this one goes even if a write has failed.
        if cache.hasWholeListFile {
            let noList: StoredList? = nil
            cache.hasWholeListFile = !save(noList, as: cache.list.name)
        }
        if let expiry = cache.nextExpiry {
            scheduleSave(inMilliseconds: expiry.milliseconds - now.milliseconds)
        }
        if failure != nil { scheduleSave(inMilliseconds: Self.sweepIntervalMilliseconds) }
        return failure
    }

    /// Saves the files for the last time. If the log-in has ended, it erases all but the unsent
    /// messages, which exist nowhere else. Call it when the client has ended.
    func closeFolder() {
        saveTimer?.task.cancel()
        updateLoop?.cancel()
        update?.cancel()
        guard ending == .loggedOut else {
            saveCache()
            return
        }
        if outbox.count == 0 {
            folder?.erase()
        } else {
            let ended: EndedLogIn = endedLogIn ?? EndedLogIn(cursor: cache.list.cursor)
            namesAtEnd = folder?.eraseAllButUnsent(ended)
        }
        cache = ChatCache()
    }

    /// Ends the client at the user's own wish, and erases the unsent messages too. If the client
    /// has ended earlier, a newer log-in may have taken them over, and they then stay.
    func endAndErase() {
        end(.loggedOut)
        guard ending == .loggedOut else { return }
        if let names = namesAtEnd.take() { folder?.erase(ifItStillHas: names) }
        outbox = UnsentQueue([])
    }

    private func scheduleSave(inMilliseconds wanted: Int64) {
        let delay = Duration.milliseconds(
            min(max(wanted, Self.saveDelayMilliseconds), Self.sweepIntervalMilliseconds))
        let deadline = DeviceSystem.instant() + delay
        guard ending == nil, saveTimer.map({ deadline < $0.deadline }) ?? true else { return }
        saveTimer?.task.cancel()
        let task = Task {
            await pause(for: delay)
            guard !Task.isCancelled else { return }
            saveTimer = nil
            saveCache()
        }
        saveTimer = (deadline, task)
    }
}
