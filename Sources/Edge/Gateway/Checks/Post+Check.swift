import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MessageWire
import Settings

extension Post {
    /// Whether the app checks this post: only messages and edits. MLS commits and proposals are
    /// exempt, because devices could not decrypt later messages without them.
    var needsCheck: Bool {
        guard let action = extras?.amendment?.action else { return !isHandshake }
        return action == .edit
    }

    /// The chat and the sender. The check's event can include the app's own (external) ids for
    /// them.
    var subjects: EventSubjects { EventSubjects(chat: chat, from: sender) }

    /// The JSON object that the app's check gets.
    var checkEvent: Bytes {
        var json = JSONWriter(reserving: 256 + body.text.count)
        json.beginObject()
        json.member("event", "\(HookSettings.check)-\(chat.digits)-\(sender.digits)-\(clientID)")
        json.member("kind", HookSettings.check)
        if extras?.ciphertext != nil { json.member("sealed", true) }
        json.key("entry")
        // The post has no time or `seq` yet, and `writeUnpublished` leaves these fields out.
        EntryFrame(entry(at: WallTime(milliseconds: 0)), chat: chat).writeUnpublished(into: &json)
        json.endObject()
        return json.take()
    }
}
