import Base

/// The parts of a push notification that the payloads for Web Push, FCM and APNs share. "Members"
/// are the fields of a JSON object here, and not the users in a chat.
extension PushNotice {
    static let testName = "Rookery"
    static let testText = "This is a test. Notifications reach this device."

    /// How long a service keeps the notification for a device that is off.
    func lifetimeSeconds(at now: WallTime) -> Int64 {
        let age: Int64 = max(0, now.milliseconds &- (causedAt ?? now).milliseconds) / 1_000
        let rest: Int64 = max(0, Self.lifetimeSecondsMaximum - age)
        guard let expires else { return rest }
        let left = (expires.milliseconds &- now.milliseconds) / 1_000
        return min(max(0, left), rest)
    }

    /// The JSON fields that apps read: the kind of notice, and what it is about. Ids are strings.
    var members: JSONObject {
        var members = JSONObject()
        switch content {
        case .message(let message):
            members = [
                "kind": "message", "user": .text(user.digits), "chat": .text(message.chat.digits),
                "seq": .count(message.seq.rawValue), "sender": .text(message.sender.digits),
            ]
            message.addOptionalFields(to: &members)
        case .invitation(let invitation): members = invitation.members(for: user)
        case .read(let chat, let seq):
            members = [
                "kind": "unread", "user": .text(user.digits), "chat": .text(chat.digits),
                "read": .count(seq.rawValue),
            ]
        case .test: members = ["kind": "test", "user": .text(user.digits)]
        }
        if let unreadTotal { members.set("unread_total", to: .count(unreadTotal)) }
        return members
    }

    /// `members` with the texts, for a service worker or an app that shows the notification itself.
    var membersWithTexts: JSONObject {
        var members = members
        switch content {
        case .message(let message): message.addTexts(to: &members)
        case .invitation(let invitation): invitation.addTexts(to: &members)
        case .read: break
        case .test:
            members.set("name", to: .text(Self.testName))
            members.set("text", to: .text(Self.testText))
        }
        return members
    }

    /// The title and the body that a phone shows by itself; nil for a notice that shows nothing.
    var alert: JSONValue? {
        switch content {
        case .message(let message): message.alert
        case .invitation(let invitation): invitation.alert
        case .read: nil
        case .test: ["title": .text(Self.testName), "body": .text(Self.testText)]
        }
    }

    /// On the device, a notification replaces an older one with the same tag.
    var tag: String? {
        if case .invitation(let invitation) = content { return invitation.tag }
        guard case .message(let message) = content else { return nil }
        return "chat-\(message.chat.digits)"
    }
}

extension PushNotice.Message {
    var shortName: String { PushText.cut(senderName, to: PushText.nameBytesMaximum) }
    var shortTitle: String { PushText.cut(chatTitle, to: PushText.nameBytesMaximum) }
    var shortText: String { PushText.cut(text ?? "", to: PushText.textBytesMaximum) }

    fileprivate func addOptionalFields(to members: inout JSONObject) {
        if let thread { members.set("thread", to: .count(thread.rawValue)) }
        if let expires { members.set("expires", to: .integer(expires.milliseconds)) }
        if isRequest { members.set("request", to: true) }
        if isSealed { members.set("type", to: "sealed") }
        if let ciphertext { members.set("sealed", to: .text(Base64.text(of: ciphertext))) }
    }

    fileprivate func addTexts(to members: inout JSONObject) {
        members.set("time", to: .integer(time.milliseconds))
        let texts = [("name", shortName), ("title", shortTitle), ("text", shortText)]
        for (key, text) in texts where !text.isEmpty { members.set(key, to: .text(text)) }
        if isUntitledGroup { members.set("untitled_group", to: true) }
        if attachmentsCount > 0 {
            members.set("attachments", to: .integer(Int64(attachmentsCount)))
        }
    }

    fileprivate var alert: JSONValue {
        let name: String = shortName
        // Bots write Markdown, which a lock screen does not render.
        let text: String = isFromBot ? MarkdownMarks.removed(from: shortText) : shortText
        let title: String = isUntitledGroup ? "Group" : shortTitle
        let body = text.isEmpty ? summary : text
        guard !name.isEmpty else {
            return title.isEmpty
                ? ["body": .text(body)] : ["title": .text(title), "body": .text(body)]
        }
        return title.isEmpty
            ? ["title": .text(name), "body": .text(body)]
            : ["title": .text(title), "body": .text("\(name): \(body)")]
    }

    /// The body of the notification if there is no text to show.
    private var summary: String {
        switch attachmentsCount {
        case ...0: isSealed ? "Encrypted message" : "New message"
        case 1: "Sent a file"
        default: "Sent \(attachmentsCount) files"
        }
    }
}

extension JSONValue {
    static func count(_ count: UInt64) -> JSONValue { .integer(Int64(clamping: count)) }
}
