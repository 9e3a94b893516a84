public import Base
import ChatTypes

extension ClientFrame {
    /// Reads one text message of a client.
    public static func decode(_ bytes: Bytes) throws(FrameFailure) -> ClientFrame {
        // Try the fast reader first, which handles the most frequent frames in their simple forms.
        if let frame = PlainFrameReader.readFrame(bytes) { return frame }
        let fields = try Fields(decoding: bytes)
        let id = fields.optional("id").flatMap(FrameID.init)
        do throws(ErrorReport) {
            guard let operation = fields.optional("op")?.bytes else {
                throw ErrorReport(.malformed, "op: must be a string")
            }
            if id == nil, fields.optional("id") != nil {
                throw ErrorReport.invalidField(
                    "id", "must be an integer below 2^53 or a string of up to 64 bytes")
            }
            return try decode(operation, id: id, fields)
        } catch {
            throw .invalid(error, id: id)
        }
    }

    private static func decode(
        _ operation: Bytes, id: FrameID?, _ fields: Fields
    ) throws(ErrorReport) -> ClientFrame {
        if operation.equals("send") { return .send(try SendFrame(id: id, fields)) }
        if operation.equals("ping") {
            return .ping(
                push: try fields.optionalNumber("push"), front: try fields.optionalFlag("front"))
        }
        if operation.equals("mark") { return .mark(try MarkFrame(fields)) }
        if operation.equals("get") { return .get(try GetFrame(id: id, fields)) }
        if operation.equals("sync") { return .sync(try SyncFrame(id: id, fields)) }
        if operation.equals("hello") {
            return .hello(try Hello(id: id, token: try fields.bytes("token"), fields))
        }
        if operation.equals("call") { return .call(try CallFrame(id: id, fields)) }
        if operation.equals("watch") { return .watch(try WatchFrame(id: id, fields)) }
        if operation.equals("typing") {
            return .typing(chat: try fields.identifier("chat"), isOn: try fields.flag("on"))
        }
        if operation.equals("signal") {
            let users: [UserID] = try fields.identifiers("to", maximum: Signal.recipientsMaximum)
            return .signal(try Signal(fields), to: fields.optional("to") == nil ? nil : users)
        }
        // An edit, a deletion, a reaction or a pin.
        if Amendment.isNamed(by: operation) { return .send(try SendFrame(id: id, fields)) }
        let name = operation.prefix(unicodeScalars: 32).text ?? ""
        return .unknown(operation: name, id: id)
    }

    /// Appends the frame as a text message.
    public func encode(into writer: inout ByteWriter) {
        writer.writeJSON { json in
            json.beginObject()
            write(into: &json)
            json.endObject()
        }
    }

    private func write(into json: inout JSONWriter) {
        switch self {
        case .hello(let hello): hello.write(into: &json)
        case .send(let send): send.write(into: &json)
        case .get(let get): get.write(into: &json)
        case .sync(let sync): sync.write(into: &json)
        case .mark(let mark): mark.write(into: &json)
        case .call(let call): call.write(into: &json)
        case .watch(let watch): watch.write(into: &json)
        case .typing(let chat, let isOn):
            json.member("op", "typing")
            json.member("chat", chat)
            json.member("on", isOn)
        case .signal(let signal, let users):
            signal.write(into: &json) { $0.members("to", ifAny: users) }
        case .ping(let push, let isInFront):
            json.member("op", "ping")
            json.member("push", ifAny: push)
            if let isInFront { json.member("front", isInFront) }
        case .unknown(let operation, let id):
            json.member("op", operation)
            json.member("id", ifAny: id)
        }
    }
}

extension Hello {
    init(id: FrameID?, token: Bytes, _ fields: Fields) throws(ErrorReport) {
        self.init(id: id, token: token)
        device = try fields.optionalIdentifier("device")
        cursor = try fields.optionalBytes("cursor")
        resume = Self.resume(fields.optional("resume"))
        client = try fields.optionalFields("client").map(ClientApp.init)
        receipts = try fields.optionalChoice("receipts") ?? .each
    }

    private static func resume(_ value: JSONValue?) -> Resume {
        guard let value else { return .none }
        guard let object = value.object else { return .malformed }
        let fields = Fields(object)
        do throws(ErrorReport) {
            return .from(
                session: try fields.identifier("session"), push: try fields.number("push"))
        } catch {
            return .malformed
        }
    }

    func write(into json: inout JSONWriter) {
        json.member("op", "hello")
        json.member("id", ifAny: id)
        json.member("token", token)
        if let device { json.member("device", device) }
        switch resume {
        case .none: break
        case .from(let session, let push):
            json.key("resume")
            json.beginObject()
            json.member("session", session)
            json.member("push", push)
            json.endObject()
        case .malformed: json.member("resume", false)
        }
        json.member("cursor", ifAny: cursor)
        json.member("client", ifAny: client)
        if receipts == .summary { json.member("receipts", "summary") }
    }
}

extension SendFrame {
    init(id: FrameID?, _ fields: Fields) throws(ErrorReport) {
        self.init(
            id: try fields.require("id", id), chat: try fields.identifier("chat"),
            draft: try MessageDraft(from: fields))
    }

    func write(into json: inout JSONWriter) {
        // For an edit, a deletion, a reaction or a pin, the draft writes its own `op`.
        if draft.extras?.amendment == nil { json.member("op", "send") }
        json.member("id", ifAny: id)
        json.member("chat", chat)
        draft.writeMembers(into: &json)
    }
}

extension GetFrame {
    init(id: FrameID?, _ fields: Fields) throws(ErrorReport) {
        let position = try Page.position(
            after: try fields.optionalSequence("after"),
            before: try fields.optionalSequence("before"),
            around: try fields.optionalSequence("at"))
        self.init(
            id: try fields.require("id", id), chat: try fields.identifier("chat"),
            position: position, limit: try Page.clamped(try fields.optionalNumber("limit")))
        isOnlyMessages = try Page.isOnlyMessages(try fields.optionalBytes("only"))
        wantsPeople = try fields.optionalFlag("people") ?? false
        threads = try ThreadFilter(fields)
    }

    func write(into json: inout JSONWriter) {
        json.member("op", "get")
        json.member("id", ifAny: id)
        json.member("chat", chat)
        switch position {
        case .newest: break
        case .after(let sequence): json.member("after", sequence)
        case .before(let sequence): json.member("before", sequence)
        case .around(let sequence): json.member("at", sequence)
        }
        if isOnlyMessages { json.member("only", "messages") }
        if wantsPeople { json.member("people", true) }
        threads.writeMembers(into: &json)
        json.member("limit", Int64(limit))
    }
}

extension SyncFrame {
    init(id: FrameID?, _ fields: Fields) throws(ErrorReport) {
        self.init(
            id: try fields.require("id", id), cursor: try fields.optionalBytes("cursor"),
            limit: try Page.clamped(try fields.optionalNumber("limit")))
    }

    func write(into json: inout JSONWriter) {
        json.member("op", "sync")
        json.member("id", ifAny: id)
        json.member("cursor", ifAny: cursor)
        json.member("limit", Int64(limit))
    }
}

extension MarkFrame {
    init(_ fields: Fields) throws(ErrorReport) {
        self.init(
            chat: try fields.identifier("chat"),
            delivered: try fields.optionalSequence("delivered"),
            read: try fields.optionalSequence("read"))
        threads = try ThreadFilter(fields)
    }

    func write(into json: inout JSONWriter) {
        json.member("op", "mark")
        json.member("chat", chat)
        json.member("delivered", ifAny: delivered)
        json.member("read", ifAny: read)
        threads.writeMembers(into: &json)
    }
}

extension CallFrame {
    init(id: FrameID?, _ fields: Fields) throws(ErrorReport) {
        self.init(
            id: try fields.require("id", id), method: try fields.bytes("method"),
            target: try fields.bytes("path"), body: fields.optional("body"))
        key = try fields.optionalBytes("key")
        guard (1...64).contains(key?.count ?? 1) else {
            throw .invalidField("key", "must have 1 to 64 bytes")
        }
    }

    func write(into json: inout JSONWriter) {
        json.member("op", "call")
        json.member("id", ifAny: id)
        json.member("method", method)
        json.member("path", target)
        json.member("key", ifAny: key)
        if let body {
            json.key("body")
            json.value(body)
        }
    }
}
