public import Base
public import ChatTypes

/// The answer to a `MessageQuery`.
public enum MessageAnswer: Hashable, Sendable {
    case page(entries: [ChatEntry], head: SequenceNumber)
    /// As of log index `index`.
    case heads(index: LogIndex, [ChatHead])
    case members(version: UInt64, [ChatMember])
    /// Instead of `members`.
    case silencedMembers(SilencedMembers)
    case positions([MemberPositions])
    case description(ChatDescription)
    case counts(chats: UInt64, entries: UInt64, remembered: UInt64)
    case refused(MessageRefusal)
    /// As of log index `index`, the newest first. If it is not done, there are more below.
    case list(index: LogIndex, [ChatHead], isDone: Bool, totals: UnreadTotals = UnreadTotals())
    /// In order of their chats. If it is not done, there are more above.
    case updates([ChatUpdate], isDone: Bool)
    /// Ascending.
    case recipients([UserID])
    case start(SequenceNumber, digestBefore: UInt64)
    case found(SearchPage)
    /// In the order of the query.
    case totals([UnreadTotals])
    case backlog([ChatSpan])
    /// In the order of the query. The last ones may be missing.
    case entries([FoundEntry])
    case unread([UnreadMessage])
    case attachment(AttachmentAnswer)
}

/// A chat as one user's chat list shows it.
public struct ChatHead: Hashable, Sendable {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String
    public var head: SequenceNumber
    public var ord: UInt64
    public var read: SequenceNumber
    public var unread: UInt64
    @Indirect public var last: ChatEntry?
    public var membersVersion: UInt64
    /// Only in the answer `list`.
    public var details: RowDetails?

    /// Tells whether there is a `last` without copying it.
    var hasLast: Bool { if case .present = _last { true } else { false } }

    public init(
        chat: ChatID, kind: ChatKind, title: String, head: SequenceNumber, ord: UInt64,
        read: SequenceNumber, unread: UInt64, last: ChatEntry?, membersVersion: UInt64
    ) {
        self.chat = chat
        self.kind = kind
        self.title = title
        self.head = head
        self.ord = ord
        self.read = read
        self.unread = unread
        self.last = last
        self.membersVersion = membersVersion
    }
}

/// A chat as operators see it.
public struct ChatDescription: Hashable, Sendable {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String
    public var head: SequenceNumber
    public var ord: UInt64
    /// Of the entry at `head`.
    public var digest: UInt64
    public var membersVersion: UInt64
    public var members: [ChatMember]

    public init(
        chat: ChatID, kind: ChatKind, title: String, head: SequenceNumber, ord: UInt64,
        digest: UInt64, membersVersion: UInt64, members: [ChatMember]
    ) {
        self.chat = chat
        self.kind = kind
        self.title = title
        self.head = head
        self.ord = ord
        self.digest = digest
        self.membersVersion = membersVersion
        self.members = members
    }
}

extension MessageAnswer: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .page(let entries, let head):
            writer.write(UInt8(0))
            writer.write(list: entries)
            writer.write(head)
        case .heads(let index, let heads):
            writer.write(UInt8(1))
            writer.write(index)
            writer.write(list: heads)
        case .members(let version, let members):
            writer.write(UInt8(2))
            writer.write(version)
            writer.write(list: members)
        case .silencedMembers(let members): writer.write(tag: 64, then: members)
        case .description(let description):
            writer.write(UInt8(3))
            writer.write(description)
        case .counts(let chats, let entries, let remembered):
            writer.write(UInt8(4))
            writer.write(chats)
            writer.write(entries)
            writer.write(remembered)
        case .refused(let refusal):
            writer.write(UInt8(5))
            writer.write(refusal)
        case .positions(let positions):
            writer.write(UInt8(6))
            writer.write(list: positions)
        case .list(let index, let heads, let isDone, let totals):
            writer.expect(heads.count * 256)
            writer.write(UInt8(7))
            writer.write(index)
            writer.writeList(heads) { writer, head in
                writer.write(head)
                writer.write(optional: head.details)
            }
            writer.write(isDone)
            writer.write(totals)
        case .updates(let updates, let isDone):
            writer.write(UInt8(8))
            writer.write(list: updates)
            writer.write(isDone)
        case .recipients(let users):
            writer.write(UInt8(9))
            writer.write(list: users)
        case .start(let seq, let digest):
            writer.write(UInt8(10))
            writer.write(seq)
            writer.write(digest)
        case .found(let page): writer.write(tag: 11, then: page)
        case .totals(let totals):
            writer.write(UInt8(12))
            writer.write(list: totals)
        case .backlog(let spans):
            writer.write(UInt8(13))
            writer.write(list: spans)
        case .entries(let entries):
            writer.write(UInt8(14))
            writer.write(list: entries)
        case .unread(let messages):
            writer.write(UInt8(15))
            writer.write(list: messages)
        case .attachment(let answer): writer.write(tag: 16, then: answer)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .page(entries: try reader.readList(), head: try reader.read())
        case 1: self = .heads(index: try reader.read(), try reader.readList())
        case 2: self = .members(version: try reader.read(), try reader.readList())
        case 3: self = .description(try reader.read())
        case 4:
            self = .counts(
                chats: try reader.read(), entries: try reader.read(),
                remembered: try reader.read())
        case 5: self = .refused(try reader.read())
        case 6: self = .positions(try reader.readList())
        case 7:
            self = .list(
                index: try reader.read(),
                try reader.readList { (reader) throws(DecodeFailure) in
                    var head: ChatHead = try reader.read()
                    head.details = try reader.readOptional()
                    return head
                }, isDone: try reader.readBool(), totals: try reader.read())
        case 8: self = .updates(try reader.readList(), isDone: try reader.readBool())
        case 9: self = .recipients(try reader.readList())
        case 10: self = .start(try reader.read(), digestBefore: try reader.read())
        case 11: self = .found(try reader.read())
        case 12: self = .totals(try reader.readList())
        case 13: self = .backlog(try reader.readList())
        case 14: self = .entries(try reader.readList())
        case 15: self = .unread(try reader.readList())
        case 16: self = .attachment(try reader.read())
        case 64: self = .silencedMembers(try reader.read())
        case let tag: throw reader.unknown("message answer", tag: tag)
        }
    }
}

extension ChatHead: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat)
        writer.write(kind)
        writer.writeCounted(title)
        writer.write(head)
        writer.write(ord)
        writer.write(read)
        writer.write(unread)
        writer.write(optional: last)
        writer.write(membersVersion)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            chat: try reader.read(), kind: try reader.read(),
            title: try reader.readCountedText(), head: try reader.read(), ord: try reader.read(),
            read: try reader.read(), unread: try reader.read(), last: try reader.readOptional(),
            membersVersion: try reader.read())
    }
}

extension ChatDescription: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat)
        writer.write(kind)
        writer.writeCounted(title)
        writer.write(head)
        writer.write(ord)
        writer.write(digest)
        writer.write(membersVersion)
        writer.write(list: members)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            chat: try reader.read(), kind: try reader.read(),
            title: try reader.readCountedText(), head: try reader.read(), ord: try reader.read(),
            digest: try reader.read(), membersVersion: try reader.read(),
            members: try reader.readList())
    }
}
