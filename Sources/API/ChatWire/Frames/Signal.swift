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
        self.init(
            chat: try fields.identifier("chat"), name: try fields.text("name"),
            data: fields.optional("data")?.encoded())
        guard (1...Self.nameBytesMaximum).contains(name.utf8.count) else {
            throw .invalidField("name", "must have 1 to \(Self.nameBytesMaximum) bytes")
        }
        if let data, data.count > Self.dataBytesMaximum {
            var report = ErrorReport(
                .tooLarge, "data: \(data.count) bytes, \(Self.dataBytesMaximum) at most")
            report.field = "data"
            throw report
        }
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
