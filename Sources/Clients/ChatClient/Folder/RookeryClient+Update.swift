import ClientCore

// Keeps the offline store in `ClientOptions.folder` up to date. It fetches what pushed frames do
// not bring: the rows of the chat list, missed entries, and messages that were changed.
//
// `beginFetch` makes the cache remember what is pushed during a fetch, to apply it again after the
// fetch's answer. `ending` is set once the client has ended.
extension RookeryClient {
    /// The least time between two updates. Each fetch opens a connection, so a busy chat must not
    /// cause one for each entry.
    private static let updateInterval = Duration.seconds(5)

    /// Brings the list of chats and their stored messages up to date, and returns when they are
    /// saved. While the client is connected, it does that by itself within seconds.
    public func updateFolder() async throws(ChatClientFailure) {
        _ = try requireFolder()
        // A running update may have missed the latest changes, so this one begins after it.
        let task = Task { [earlier = update] in
            _ = await earlier?.value
            return await fetchAndSave()
        }
        update = task
        try await result { (promise: Promise<Void>) in
            Task { promise.yield(await task.value.map(Result.failure) ?? .success(())) }
        }
    }

    /// Checks that the folder belongs to this cluster. It may have the files of another cluster,
    /// where the same ids meant other people. Clients are told no cluster id, so this sends the
    /// stored cursor. A cluster answers another cluster's cursor with `reset`, which means that all
    /// stored data is void. Unsent messages then wait until the app calls `retry` or `discard`.
    func checkFolderAfterLogIn() async throws(ChatClientFailure) {
        folder?.eraseEndedLogInsOfOthers()
        guard let cursor = endedLogIn?.cursor ?? cache.list.cursor else {
            return try holdUnsentOfEndedLogIn()
        }
        let page = try await changedChats(since: cursor)
        if let ending { throw ending }
        guard page.isReset else { return forgetEndedLogIn() }
        try holdUnsent()
        cache.beginFetch()
        cache.receive(page)
        saveCache()
    }

    /// For a client that cannot ask whether the cluster has lost data since the log-in ended.
    func holdUnsentOfEndedLogIn() throws(ChatClientFailure) {
        if endedLogIn != nil { try holdUnsent() }
    }

    /// If a refusal cannot be saved, the next client would send that message. So the folder then
    /// keeps or gets the record of an ended log-in, and this client does not start.
    private func holdUnsent() throws(ChatClientFailure) {
        let reason = "the message is from an earlier log-in, and may be meant for another cluster"
        do {
            try refuseUnsent(with: ErrorReport(.versionConflict, reason))
        } catch {
            folder?.markLogInAsEnded()
            throw error
        }
        forgetEndedLogIn()
    }

    private func forgetEndedLogIn() {
        guard let ended = endedLogIn else { return }
        endedLogIn = nil
        folder?.reporting { try folder?.remove(ended.name, .ended) }
    }

    /// Fetches what `cache` lacks from the cluster, in the background, while the client is
    /// connected.
    func scheduleUpdate() {
        isUpdateDue = true
        guard updateLoop == nil, instance.isConnected else { return }
        updateLoop = Task {
            while isUpdateDue, instance.isConnected {
                isUpdateDue = false
                do throws(ChatClientFailure) {
                    try await updateFolder()
                } catch {
                    if error.isTemporary {
                        isUpdateDue = true
                    } else if error.code != nil {
                        folder?.report("cannot update the folder: \(error)")
                    }
                }
                await pause(for: Self.updateInterval)
            }
            updateLoop = nil
        }
    }

    private func fetchAndSave() async -> ChatClientFailure? {
        var failure: ChatClientFailure?
        do {
            try await fetchList()
            for chat in Set(cache.opened).union(cache.histories.keys) {
                try await fetchHistory(of: chat)
                // Fetch again if the entries that just came have changed older messages.
                try await fetchHistory(of: chat)
            }
        } catch {
            failure = error
        }
        cache.endFetch()
        if let ending { return ending }
        noticeSubscribers.publish(.folderUpdated)
        return saveCache() ?? failure
    }

    private func fetchList() async throws(ChatClientFailure) {
        cache.beginFetch()
        var page = try await changedChats(since: cache.list.cursor)
        for id in cache.outdatedRows(beside: page, at: clusterTime) {
            do {
                page.chats.append(try await chat(id))
            } catch {
                guard error.code == .notFound else { throw error }
                page.changes.append(.chat(ConversationChange(chat: id, change: .removed)))
            }
        }
        if let ending { throw ending }
        cache.receive(page)
    }

    private func fetchHistory(of chat: ChatID) async throws(ChatClientFailure) {
        guard var limit = cache.missingCount(of: chat) else { return }
        cache.beginFetch()
        do throws(ChatClientFailure) {
            var page = try await entries(of: chat, limit: limit)
            // If only the missing entries were fetched, and they do not join up with the stored
            // messages, fetch as many as a stored history can have.
            if limit < StoredHistory.entriesMaximum,
                cache.histories[chat]?.isContinued(by: page) != true
            {
                limit = StoredHistory.entriesMaximum
                page = try await entries(of: chat, limit: limit)
            }
            if let ending { throw ending }
            cache.receive(page, of: chat, limit: limit)
        } catch {
            guard error.code == .notFound else { throw error }
            cache.receive(ChatClientReport.left(chat))
        }
    }
}
