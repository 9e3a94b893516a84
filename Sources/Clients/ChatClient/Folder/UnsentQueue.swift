/// Decides which unsent messages are sent next, so that each chat gets them in order.
///
/// A chat's messages are sent in batches, one batch at a time. Within a batch, each message names
/// the one before it in `follows`, and the cluster refuses it until that one is stored. The first
/// message of a batch names none. So if a message is refused for good, the later ones fail only in
/// this batch, and succeed in the next.
struct UnsentQueue {
    private struct Chat {
        /// The oldest first. A slice, so that removing the oldest moves no other.
        var messages: ArraySlice<UnsentMessage> = []
        /// The client ids that the messages have or had. An id that is not here needs no search.
        var ids: Set<ClientMessageID> = []
        /// The client ids of the batch that have no answer yet.
        var outstanding: Set<ClientMessageID> = []
    }

    static let messagesMaximum = 10_000
    private static let batchMessagesMaximum = 10
    /// Messages whose client id is older than this are sent one at a time. The cluster forgets old
    /// ids, and cannot keep the order if `follows` names an id that it has forgotten.
    private static let oldIDMilliseconds: Int64 = 86_400_000

    private var chats: [ChatID: Chat] = [:]
    /// The chats in which a batch may have become possible.
    private var due: Set<ChatID> = []
    private(set) var nextNumber: UInt64 = 0
    private(set) var count = 0

    init(_ stored: [UnsentMessage]) {
        for message in stored.sorted(by: { $0.number < $1.number }) { append(message) }
    }

    /// The number of messages that were not refused.
    var waitingCount: Int {
        chats.values.reduce(0) { sum, chat in sum + chat.messages.count { $0.refusal == nil } }
    }

    func messages(in chat: ChatID?) -> [UnsentMessage] {
        if let chat { return Array(chats[chat]?.messages ?? []) }
        return chats.values.flatMap(\.messages).sorted { $0.number < $1.number }
    }

    /// Finds a message by its first client id or its present one. A message gets a new id if the
    /// cluster finds the time in the id too old or too far ahead.
    func message(_ id: ClientMessageID, in chat: ChatID) -> UnsentMessage? {
        guard chats[chat]?.ids.contains(id) == true else { return nil }
        return chats[chat]?.messages.first { $0.id == id || $0.clientID == id }
    }

    mutating func append(_ message: UnsentMessage) {
        chats[message.chat, default: Chat()].messages.append(message)
        chats[message.chat]?.ids.formUnion([message.id, message.clientID])
        count += 1
        nextNumber = message.number &+ 1
        due.insert(message.chat)
    }

    /// Takes the message out of its batch, and stores this version of it. It keeps its place among
    /// the chat's messages, and can go into a later batch.
    mutating func putBack(_ message: UnsentMessage) {
        guard let index = release(message) else { return }
        chats[message.chat]?.messages[index] = message
        chats[message.chat]?.ids.insert(message.clientID)
    }

    mutating func remove(_ message: UnsentMessage) {
        guard let index = release(message) else { return }
        if index == chats[message.chat]?.messages.startIndex {
            chats[message.chat]?.messages.removeFirst()
        } else {
            chats[message.chat]?.messages.remove(at: index)
        }
        chats[message.chat]?.ids.subtract([message.id, message.clientID])
        count -= 1
        if chats[message.chat]?.messages.isEmpty == true { chats[message.chat] = nil }
    }

    /// The messages to send now, with their `follows`.
    mutating func takeBatches(at now: WallTime) -> [UnsentMessage] {
        var taken: [UnsentMessage] = []
        for id in due.sorted() {
            guard let chat = chats[id], chat.outstanding.isEmpty else { continue }
            let waiting = chat.messages.lazy.filter { $0.refusal == nil }
            var batch = Array(waiting.prefix(Self.batchMessagesMaximum))
            let old = WallTime(milliseconds: now.milliseconds - Self.oldIDMilliseconds)
            if batch.contains(where: { $0.clientID.time < old }) { batch = [batch[0]] }
            for index in batch.indices.dropFirst() {
                batch[index].draft.follows = batch[index - 1].clientID
            }
            chats[id]?.outstanding = Set(batch.map(\.clientID))
            taken += batch
        }
        due = []
        return taken
    }

    /// Ends all batches because the connection is lost, and returns their messages.
    mutating func cancelBatches() -> [UnsentMessage] {
        let cancelled = chats.values.flatMap { (chat: Chat) -> [UnsentMessage] in
            chat.messages.filter { chat.outstanding.contains($0.clientID) }
        }
        for message in cancelled { putBack(message) }
        return cancelled
    }

    /// Takes the message out of its batch. Returns its index among the chat's messages.
    private mutating func release(_ message: UnsentMessage) -> Int? {
        guard let messages = chats[message.chat]?.messages,
            let index = messages.firstIndex(where: { $0.id == message.id })
        else { return nil }
        chats[message.chat]?.outstanding.remove(messages[index].clientID)
        due.insert(message.chat)
        return index
    }
}
