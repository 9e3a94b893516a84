import AdminWire
import Base
import ChatTypes
import ClusterRequests
import MembershipWire
import MessageWire
import PushWire
import Settings

/// An event for a hook (a webhook at the operator's server) or for a push service: an entry of a
/// chat, a user's abuse report, or a notification for one device.
package struct HookEvent: Sendable {
    package enum Payload: Sendable {
        /// A JSON object for a hook.
        case document(Bytes)
        /// A notification for a push service. `route` is the `index` of its `PushRoute`, and
        /// selects the queue.
        case notice(PushNotice, route: Int)
    }

    /// What a notification is about. A device needs only the newest one of each topic.
    package enum Topic: Hashable, Sendable {
        case chat(ChatID)
        /// A silent event, which shows nothing. It corrects the unread count on the app's icon
        /// after the user has read in this chat.
        case reading(ChatID)
        /// A friend request from this user.
        case friendship(UserID)
    }

    /// The events that wait for a retry together if one of them is refused. A chat's entries share
    /// a lane because they must stay in order, and so do all reports. Each notification has its
    /// own.
    package enum Lane: Hashable, Sendable {
        case chat(ChatID)
        case notification(DeviceID, Topic, SequenceNumber)
        case reports
    }

    /// What has become of an event.
    package enum Fate: Hashable, Sendable {
        case done
        /// Not delivered. At this time the `HookReader` that has made the event reads its source
        /// anew, and so notices if the message was read or deleted meanwhile.
        case again(Instant)
    }

    /// The user and the device that a notification is for.
    package struct Receiver: Sendable {
        let user: UserID
        package let device: PushDevice
        /// Whether the event shows nothing, and only brings a new unread total.
        var isSilent = false
        /// Whether the chat is a chat request that the user has not accepted.
        var isRequest = false
        /// Makes the id of a silent event unique; nil for other events. The read position alone
        /// would not: it stays when a user reads a thread, and returns after a restore.
        var madeAt: WallTime?
        var friendRequest: FriendRequest?

        package init(user: UserID, device: PushDevice) {
            self.user = user
            self.device = device
        }
    }

    /// Reports belong to no chat. They have the chat 0, and their number as `seq`. Friend
    /// requests have 0 for both.
    let chat: ChatID
    let seq: SequenceNumber
    /// The user and device of a notification; nil for other events.
    let receiver: Receiver?
    /// What the id ends with: see `ChatEntry.eventDigest`.
    private var digest: UInt64?
    private(set) var payload: Payload
    /// When the content in the payload expires.
    var expires: WallTime?
    /// When a chat's entry was stored; nil for other events.
    private(set) var storedAt: WallTime?
    /// The chat and the users that the event is about. A hook can ask for their external ids, by
    /// which the app's server knows them.
    private(set) var subjects = EventSubjects()

    package init(
        chat: ChatID, seq: SequenceNumber, receiver: Receiver?, payload: Payload,
        expires: WallTime? = nil
    ) {
        self.chat = chat
        self.seq = seq
        self.receiver = receiver
        self.payload = payload
        self.expires = expires
    }

    var lane: Lane {
        guard let receiver else { return chat == ChatID(0) ? .reports : .chat(chat) }
        let topic: Topic =
            receiver.friendRequest.map { .friendship($0.sender) }
            ?? (receiver.isSilent ? .reading(chat) : .chat(chat))
        return .notification(receiver.device.device, topic, seq)
    }

    /// The event's id. It is the same in each retry, so that receivers can detect duplicates.
    package var id: String { Self.id(chat, seq, receiver, digest: digest) }

    var document: Bytes? { if case .document(let bytes) = payload { bytes } else { nil } }

    /// Adds the external ids of `subjects` to the JSON.
    mutating func add(_ ids: ExternalIDs) {
        if let document { payload = .document(subjects.adding(ids, to: document)) }
    }

    private static func id(
        _ chat: ChatID, _ seq: SequenceNumber, _ receiver: Receiver?, digest: UInt64?
    ) -> String {
        let entry = "\(chat == ChatID(0) ? HookSettings.report : chat.digits)-\(seq.rawValue)"
        let end: String = digest.map { "-" + HexDigits.encode($0) } ?? ""
        guard let receiver else { return entry + end }
        let device = receiver.device.device.digits
        if let request = receiver.friendRequest {
            return "friend-\(request.sender.digits)-\(request.time.milliseconds)-\(device)"
        }
        let time: String = receiver.madeAt.map { "-\($0.milliseconds)" } ?? ""
        return "\(entry)-\(device)\(time)\(receiver.isSilent ? "-unread" : end)"
    }
}

// The events as JSON for hooks, as the manual's `hooks.md` describes them.
extension HookEvent {
    init(_ found: FoundEntry) {
        self.init(
            found.kindName, at: found.entry.seq, in: found.chat, for: nil,
            digest: found.entry.eventDigest
        ) { json in
            json.key("entry")
            json.raw(found.document)
        }
        expires = found.entry.storedLifetime?.end
        storedAt = found.entry.time
        let users = found.entry.users
        subjects = EventSubjects(
            chat: found.chat, from: found.entry.from, user: users.count == 1 ? users[0] : nil)
    }

    init(_ report: Report) {
        let number = SequenceNumber(report.id.rawValue)
        self.init(HookSettings.report, at: number, in: ChatID(0), for: nil) { json in
            ReportStatus(report).writeReport(into: &json)
        }
        subjects = EventSubjects(chat: report.message?.chat, from: report.from, user: report.user)
    }

    init(
        _ message: NoticeMessage, in chat: ChatID, from name: String, for receiver: Receiver,
        total: UInt64?
    ) {
        self.init(
            HookSettings.notify, at: message.entry.seq, in: chat, for: receiver,
            digest: message.entry.eventDigest
        ) { json in
            json.member("unread_total", ifAny: total)
            if receiver.isRequest { json.member("request", true) }
            json.member("name", name)
            if !message.chatTitle.isEmpty { json.member("title", message.chatTitle) }
            if message.isUntitledGroup { json.member("untitled_group", true) }
            json.key("entry")
            json.raw(FoundEntry(chat: chat, entry: message.entry).notifyingDocument)
        }
        expires = message.entry.storedLifetime?.end
        subjects = EventSubjects(chat: chat, from: message.entry.from, user: receiver.user)
    }

    /// - Parameter digest: the `eventDigest` of the join; nil for a friend request.
    init(
        _ invitation: PushNotice.Invitation, for receiver: Receiver, total: UInt64?, digest: UInt64?
    ) {
        let group = invitation.group
        let kind = group == nil ? HookSettings.friendRequest : HookSettings.added
        self.init(
            kind, at: group?.seq ?? .zero, in: group?.chat ?? ChatID(0), for: receiver,
            digest: digest
        ) { json in
            json.member("unread_total", ifAny: total)
            json.member("sender", invitation.sender.digits)
            json.member("name", invitation.senderName)
            json.member("time", invitation.time.milliseconds)
            guard let group else { return }
            json.member("chat", group.chat.digits)
            json.member("seq", group.seq.rawValue)
            if !group.title.isEmpty { json.member("title", group.title) }
            if group.isRequest { json.member("request", true) }
        }
        subjects = EventSubjects(chat: group?.chat, from: invitation.sender, user: receiver.user)
    }

    init(read seq: SequenceNumber, in chat: ChatID, for receiver: Receiver, total: UInt64?) {
        self.init(HookSettings.unread, at: seq, in: chat, for: receiver) { json in
            json.member("chat", chat.digits)
            json.member("read", seq.rawValue)
            json.member("unread_total", ifAny: total)
        }
        subjects = EventSubjects(chat: chat, user: receiver.user)
    }

    private init(
        _ kind: String, at seq: SequenceNumber, in chat: ChatID, for receiver: Receiver?,
        digest: UInt64? = nil, rest: (inout JSONWriter) -> Void
    ) {
        var json = JSONWriter(reserving: 512)
        json.beginObject()
        json.member("event", Self.id(chat, seq, receiver, digest: digest))
        json.member("kind", kind)
        if let receiver {
            json.member("user", receiver.user.digits)
            json.member("device", receiver.device.device.digits)
            json.member("provider", receiver.device.target.provider)
            json.member("token", receiver.device.target.token)
            receiver.device.target.options.writeMembers(into: &json)
        }
        rest(&json)
        json.endObject()
        self.init(chat: chat, seq: seq, receiver: receiver, payload: .document(json.take()))
        self.digest = digest
    }
}

extension ChatEntry {
    /// What the ids of this entry's events end with. After a restore, a new entry gets the `seq` of
    /// a lost one, but another digest. So a receiver does not drop it as a duplicate.
    ///
    /// Nil for an entry from before `Feature.headerDigests`, whose digest is the chain. A node of
    /// an earlier release may have sent that entry already, and a retry must have the same id.
    var eventDigest: UInt64? { EntryDigest.headerDigest(of: self) == digest ? digest : nil }
}
