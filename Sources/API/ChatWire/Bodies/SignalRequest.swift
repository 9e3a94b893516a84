public import Base

/// The body of `POST /v1/chats/{id}/signals`. A signal is app-defined data for the connected
/// devices of a chat's members. It is not stored.
public struct SignalRequest: Hashable, Sendable {
    public var name: String
    /// A JSON value.
    public var data: Bytes?
    /// The recipients. Nil sends the signal to all members.
    public var users: [UserID]?

    public init(name: String, data: Bytes? = nil, to users: [UserID]? = nil) {
        self.name = name
        self.data = data
        self.users = users
    }
}

extension SignalRequest: JSONBody {
    init(from fields: Fields) throws(ErrorReport) {
        let named: [UserID] = try fields.identifiers("to", maximum: Signal.recipientsMaximum)
        try self.init(contentOf: fields)
        if fields.optional("to") != nil { users = named }
    }

    /// Reads the fields that the call shares with the `signal` frames.
    init(contentOf fields: Fields) throws(ErrorReport) {
        self.init(name: try fields.text("name"), data: fields.optional("data")?.encoded())
        guard (1...Signal.nameBytesMaximum).contains(name.utf8.count) else {
            throw .invalidField("name", "must have 1 to \(Signal.nameBytesMaximum) bytes")
        }
        if let data, data.count > Signal.dataBytesMaximum {
            var report = ErrorReport(
                .tooLarge, "data: \(data.count) bytes, \(Signal.dataBytesMaximum) at most")
            report.field = "data"
            throw report
        }
    }

    func writeMembers(into json: inout JSONWriter) {
        json.members("to", ifAny: users)
        json.member("name", name)
        if let data {
            json.key("data")
            json.raw(data)
        }
    }
}
