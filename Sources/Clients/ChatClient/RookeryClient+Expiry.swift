import ClientCore

// Messages that expire.
extension RookeryClient {
    /// The present time by the cluster's clock. Compare a message's `expires` with this, because
    /// the device's clock may be wrong.
    public var clusterTime: WallTime { instance.serverTime(at: DeviceSystem.now()) }

    /// Lets later messages expire after this many seconds; 0 turns that off. The admins of a group
    /// chat may do it, and both members of a direct chat.
    public func setExpiry(of chat: ChatID, seconds: UInt32) async throws(ChatClientFailure) {
        try await changeGroup(chat, GroupEdit(settings: GroupSettings(expireSeconds: seconds)))
    }

    nonisolated func hasExpired(_ entry: EntryFrame) async -> Bool {
        guard let end = entry.expires else { return false }
        return await clusterTime >= end
    }

    /// The event, without its content if that has expired while the event waited for the app.
    nonisolated func withoutExpiredContent(_ event: ChatEvent) async -> ChatEvent {
        guard let entry = event.carriedEntry, await hasExpired(entry) else { return event }
        return .entry(entry.expired())
    }
}

extension EntryFrame {
    /// The entry as the cluster shows it after its deletion.
    func deleted() -> EntryFrame {
        var rest = EntryFrame(chat: chat, seq: seq, ord: ord, time: time, from: from, kind: kind)
        (rest.digest, rest.clientID) = (digest, clientID)
        (rest.target, rest.thread, rest.replies) = (target, thread, replies)
        (rest.written, rest.isDeleted) = (written, true)
        return rest
    }

    func expired() -> EntryFrame {
        var rest = deleted()
        (rest.written, rest.isExpired) = (nil, true)
        return rest
    }
}
