public import Base

/// Data for the connected devices of a chat's members. It is not stored, and may be lost.
public struct Signal: Hashable, Sendable {
    public var chat: ChatID
    public var name: String
    /// A JSON value.
    public var data: Bytes?

    public static let nameBytesMaximum = 64
    public static let dataBytesMaximum = 8 << 10
    public static let recipientsMaximum = 1_024

    public init(chat: ChatID, name: String, data: Bytes? = nil) {
        self.chat = chat
        self.name = name
        self.data = data
    }
}

extension Signal {
    init(_ fields: Fields) throws(ErrorReport) {
        let chat: ChatID = try fields.identifier("chat")
        let content = try SignalRequest(contentOf: fields)
        self.init(chat: chat, name: content.name, data: content.data)
    }

    /// - Parameter people: writes the sender or the recipients.
    func write(into json: inout JSONWriter, people: (inout JSONWriter) -> Void) {
        json.member("op", "signal")
        json.member("chat", chat)
        people(&json)
        json.member("name", name)
        if let data {
            json.key("data")
            json.raw(data)
        }
    }
}
