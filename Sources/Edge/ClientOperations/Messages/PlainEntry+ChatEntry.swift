public import Base
public import ChatWire
import ClusterRequests
public import MessageWire

extension PlainEntry {
    /// Nil unless the entry is a message with only a text.
    @inlinable public init?(_ entry: ChatEntry, chat: ChatID) {
        guard entry.kind == .message, let id = entry.clientID, let body = entry.body,
            body.isPlain, entry.details.isEmpty, entry.users.isEmpty, entry.role == nil
        else { return nil }
        self.init(
            chat: chat, seq: entry.seq, ord: entry.ord, time: entry.time, from: entry.from,
            message: (id, body.text, entry.digest))
    }
}

extension EncodedEntry {
    /// Nil unless the entry is a message with only a text.
    @inline(__always) func plain(in chat: ChatID) -> PlainEntry? {
        guard let (id, text) = plainMessage else { return nil }
        return PlainEntry(
            chat: chat, seq: seq, ord: ord, time: time, from: from, message: (id, text, digest))
    }

    /// Writes the entry as JSON for a page of messages. A message or a reply with only a text is
    /// written straight from its encoded bytes, which saves decoding it.
    func write(in chat: ChatID, into json: inout JSONWriter) {
        if let plain = plain(in: chat) { return json.value(plain) }
        if let reply = plainReply {
            let plain = PlainEntry(
                chat: chat, seq: seq, ord: ord, time: time, from: from,
                message: (reply.id, reply.text, digest))
            // This writes nothing and returns false if the text is long or needs escaping.
            if plain.write(inThread: reply.thread, into: &json) { return }
        }
        json.value(EntryFrame(decoded, chat: chat))
    }

    /// Like `write`, but always with the stored client id. A repeated import recognises a deleted
    /// message by that id, which users no longer get.
    func writeForKey(in chat: ChatID, into json: inout JSONWriter) {
        if let plain = plain(in: chat) { return json.value(plain) }
        let entry: ChatEntry = decoded
        var frame = EntryFrame(entry, chat: chat)
        frame.clientID = entry.clientID
        json.value(frame)
    }
}
