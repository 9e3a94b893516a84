public import Base
import ChatTypes

/// The body of `POST /v1/chats/{id}/import`, which adds old entries from another system to a chat.
public struct ImportRequest: Hashable, Sendable {
    public struct Entry: Hashable, Sendable {
        public var time: WallTime
        public var from: UserID
        public var text = Bytes()
        public var replyTo: SequenceNumber?
        public var mentions: [UserID] = []
        public var attachments: [String] = []
        public var extras = MessageExtras()
    }

    public struct Item: Hashable, Sendable {
        /// The entry's id in the system that it comes from. Empty if the id is not valid.
        public var source: Bytes
        /// The entry, or why it is not valid.
        public var entry: Result<Entry, ErrorReport>
    }

    public static let entriesMaximum = 1_000
    public static let sourceBytesMaximum = 128
    /// The most attachments of all entries of a call, because the gateway checks them one by one.
    public static let attachmentsMaximum = 64
    public static let formerMembersMaximum = 100

    public var isDryRun: Bool
    /// Authors of entries who are not members of the group chat.
    public var formerMembers: [UserID]
    public var items: [Item]
    /// The entries as they were received, so that encoding the request gives the same JSON.
    private var objects: JSONValue
}

extension ImportRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("dry_run", ifTrue: isDryRun)
        json.members("former_members", formerMembers)
        json.key("entries")
        json.value(objects)
    }

    init(from fields: Fields) throws(ErrorReport) {
        isDryRun = try fields.optionalFlag("dry_run") ?? false
        formerMembers = try fields.identifiers("former_members", maximum: Self.formerMembersMaximum)
        objects = fields.optional("entries") ?? .null
        guard objects.array?.count ?? 0 <= Self.entriesMaximum else {
            throw .invalidField("entries", "must have \(Self.entriesMaximum) elements at most")
        }
        items = try fields.list("entries") { Item($0) }
    }
}

extension ImportRequest.Item {
    fileprivate init(_ fields: Fields) {
        var source = Bytes()
        do throws(ErrorReport) {
            let (given, maximum) = (try fields.bytes("source"), ImportRequest.sourceBytesMaximum)
            guard (1...maximum).contains(given.count) else {
                throw .invalidField("source", "must have 1 to \(maximum) bytes")
            }
            source = given
            self.init(source: source, entry: .success(try ImportRequest.Entry(fields)))
        } catch {
            self.init(source: source, entry: .failure(error))
        }
    }
}

extension ImportRequest.Entry {
    private enum Kind: String, CaseIterable { case message, react, pin }

    fileprivate init(_ fields: Fields) throws(ErrorReport) {
        self.init(time: try fields.time("time"), from: try fields.identifier("from"))
        let action: Amendment.Action
        switch try fields.choice("kind", Kind.self) {
        case .message:
            text = try fields.bytes("text")
            replyTo = try fields.optionalSequence("reply_to")
            mentions = try fields.identifiers("mentions", maximum: MessageDraft.mentionsMaximum)
            attachments = try fields.texts(
                "attachments", maximum: MessageDraft.attachmentsMaximum,
                bytes: MessageDraft.attachmentBytesMaximum)
            extras.thread = try fields.optionalSequence("thread")
            extras.type = try MessageDraft.type(in: fields)
            extras.data = try MessageDraft.data(in: fields)
            return
        case .react:
            action = .react(
                emoji: try Amendment.emoji(in: fields), isOn: try fields.optionalFlag("on") ?? true)
        case .pin: action = .pin(isOn: try fields.optionalFlag("on") ?? true)
        }
        extras.amendment = Amendment(action, of: try fields.sequence("target"))
    }
}

/// The answer to `POST /v1/chats/{id}/import`.
public struct ImportAnswer: Hashable, Sendable {
    public struct Item: Hashable, Sendable {
        /// The entry's id in the system that it comes from.
        public var source: Bytes
        /// The `seq` of the imported entry, or why it was refused.
        public var seq: Result<SequenceNumber, ErrorReport>

        public init(source: Bytes, seq: Result<SequenceNumber, ErrorReport>) {
            self.source = source
            self.seq = seq
        }
    }

    public var items: [Item]
    /// The `seq` of the chat's newest entry.
    public var head: SequenceNumber

    public init(items: [Item], head: SequenceNumber) {
        self.items = items
        self.head = head
    }
}

extension ImportAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("entries", items)
        json.member("head", head)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            items: try fields.list("entries") { item throws(ErrorReport) in try Item(from: item) },
            head: try fields.sequence("head"))
    }
}

extension ImportAnswer.Item: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("source", source)
        switch seq {
        case .success(let seq): json.member("seq", seq)
        case .failure(let report): json.member("error", document: report.encoded())
        }
    }

    init(from fields: Fields) throws(ErrorReport) {
        source = try fields.bytes("source")
        if let error = try fields.optionalFields("error") {
            seq = .failure(try ErrorReport(from: error))
        } else {
            seq = .success(try fields.sequence("seq"))
        }
    }
}
