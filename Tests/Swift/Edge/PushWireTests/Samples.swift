import Base
import PushWire
import Settings
import Testing

enum Samples {
    static let now = WallTime(milliseconds: 1_800_000_000_500)
    static let point = Base64URL.encode(Bytes([4] + [UInt8](repeating: 0xFB, count: 64)))
    static let secret = Base64URL.encode(Bytes([UInt8](repeating: 0xFF, count: 16)))
    static let webPush = PushSettings.WebPush(contact: "mailto:ops@example.org")
    static let apns = PushSettings.APNs(keyID: "KEY", team: "TEAM", topic: "org.example.chat")
    static let accountFile: JSONObject = [
        "project_id": "chat-1", "client_email": "node@example.org", "private_key": "PEM",
        "private_key_id": "k1", "token_uri": "https://accounts.example.org/token",
    ]

    static func account() throws -> ServiceAccount {
        try ServiceAccount(file: JSONValue.object(accountFile).encoded())
    }

    static func token(
        _ endpoint: String = "https://push.example.org/a?b=%2b", key: String = point,
        secret: String = secret
    ) -> String {
        #"{"endpoint":"\#(endpoint)","keys":{"p256dh":"\#(key)","auth":"\#(secret)"}}"#
    }

    static func notice(_ content: PushNotice.Content, total: UInt64? = 3) -> PushNotice {
        PushNotice(content, for: UserID(2), provider: .apns, token: "ab12", unreadTotal: total)
    }

    static func message(
        _ text: String? = "Hello", name: String = "Anna", title: String = "", files: Int = 0,
        chat: UInt64 = 17, isFromBot: Bool = false
    ) -> PushNotice {
        var message = PushNotice.Message(
            chat: ChatID(chat), seq: SequenceNumber(3041), time: WallTime(milliseconds: 5),
            sender: UserID(1))
        message.senderName = name
        message.isFromBot = isFromBot
        message.chatTitle = title
        message.text = text
        message.attachmentsCount = files
        return notice(.message(message))
    }

    static let read = PushNotice.Content.read(ChatID(17), through: SequenceNumber(9))
}

extension PushPost {
    subscript(header name: String) -> String? { headers.first { $0.name == name }?.value }
}
