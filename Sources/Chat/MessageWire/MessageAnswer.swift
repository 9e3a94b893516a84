public import Base
public import ChatTypes

/// The answer to a `MessageQuery`.
public enum MessageAnswer: Hashable, Sendable {
    /// `head` is the `seq` of the chat's newest entry.
    case page(entries: [EncodedEntry], head: SequenceNumber)
    /// Answers the query `heads` with the chat list's rows for the requested chats, as of log index
    /// `index`.
    case heads(index: LogIndex, [ChatHead])
    /// `version` counts the changes of the chat's members and settings.
    case members(version: UInt64, [ChatMember])
    /// Takes the place of `members` if a moderator has silenced some members, so that they may not
    /// write.
    case silencedMembers(SilencedMembers)
    case positions([MemberPositions])
    case description(ChatDescription)
    /// The group's totals. `remembered` counts the messages since the last flush, whose client ids
    /// are in memory.
    case counts(chats: UInt64, entries: UInt64, remembered: UInt64)
    case refused(MessageRefusal)
    /// Rows of a chat list as of log index `index`, the newest first. If `isDone` is false, there
    /// are older rows.
    case list(index: LogIndex, [ChatHead], isDone: Bool, totals: UnreadTotals = UnreadTotals())
    /// In order of their chats. If `isDone` is false, chats with higher ids have updates too.
    case updates([ChatUpdate], isDone: Bool)
    /// The members who get a transient notice, such as typing. Ascending.
    case recipients([UserID])
    /// The first entry that the user may read, and the digest of the entry before it. Only gateways
    /// of format 7 ask for it.
    case start(SequenceNumber, digestBefore: UInt64)
    /// Answers `search`.
    case found(SearchPage)
    /// The unread totals of each user, in the order of the query.
    case totals([UnreadTotals])
    /// The entries that a hook has not processed yet.
    case backlog([ChatSpan])
    /// The entries in the requested ranges (`ChatSpan`), in the order of the query. The answer may
    /// stop before the end of the query.
    case entries([FoundEntry])
    /// The members who may need a notification, each with an unread message.
    case unread([UnreadMessage])
    case attachment(AttachmentAnswer)
    /// Answers `survey` with hashes of the chats' members and settings.
    case surveyed(SurveyedChats)
    /// Like `list`, with the timeline to which `index` belongs. It is used if the query asks for
    /// rows with all their `RowDetails`, or if clients' cursors must name the timeline.
    case listIn(TimelineID, index: LogIndex, [ChatHead], isDone: Bool, totals: UnreadTotals)
    /// Takes the place of `listIn` as the answer to `shownList` and `keptList`. Needs
    /// `Feature.encodedRows`.
    case rows(TimelineID, index: LogIndex, [EncodedRow], isDone: Bool, totals: UnreadTotals)
    /// The message that each notification shows, in the order of the query, with nil where no
    /// notification is due. The answer may stop before the end of the query.
    case notices([NoticeMessage?])
    /// The copy of a message for an abuse report.
    case reported(ReportedEntry)
    /// A page of one user's entries, for an export.
    case authored(AuthoredPage)
    /// The MLS welcomes or GroupInfos with which a device joins an encrypted chat, the newest
    /// first.
    case welcomes([ReceivedWelcome])
    case threads(FoundThreads)
    /// The messages and reactions of one user that a moderator can remove.
    case removals(FoundRemovals)
    /// Nil if the chat would add the post. Otherwise a refusal or, for a retry, the reply to the
    /// first attempt.
    indirect case dryRun(MessageReply?)
}

/// A chat as one user's chat list shows it.
public struct ChatHead: Hashable, Sendable {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String
    /// The `seq` of the chat's newest entry.
    public var head: SequenceNumber
    /// The number of messages in the chat.
    public var ord: UInt64
    /// The user's read position.
    public var read: SequenceNumber
    /// The number of unread messages after `read`.
    public var unread: UInt64
    /// The chat's newest entry.
    public var encodedLast: EncodedEntry?
    /// The number of changes of the chat's members and settings.
    public var membersVersion: UInt64
    /// The answer `heads` has no details.
    public var details: RowDetails?

    public var last: ChatEntry? {
        get { encodedLast?.decoded }
        set { encodedLast = newValue.map { EncodedEntry($0) } }
    }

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
        self.membersVersion = membersVersion
        self.last = last
    }
}

/// A chat as operators see it.
public struct ChatDescription: Hashable, Sendable {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String
    public var head: SequenceNumber
    public var ord: UInt64
    /// The running hash of the chat's log up to `head`.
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
            writer.expect(16 + entries.bytesCount)
            writer.write(tag: 0)
            entries.encodeList(into: &writer)
            head.encode(into: &writer)
        case .heads(let index, let heads): writer.write(tag: 1, index, heads)
        case .members(let version, let members): writer.write(tag: 2, version, members)
        case .silencedMembers(let members): writer.write(tag: 64, members)
        case .description(let description): writer.write(tag: 3, description)
        case .counts(let chats, let entries, let remembered):
            writer.write(tag: 4, chats, entries, remembered)
        case .refused(let refusal): writer.write(tag: 5, refusal)
        case .positions(let positions): writer.write(tag: 6, positions)
        case .list(let index, let heads, let isDone, let totals):
            writer.write(tag: 7, index)
            writer.writeRows(heads)
            writer.write(isDone, totals)
        case .listIn(let timeline, let index, let heads, let isDone, let totals):
            writer.write(tag: 97, timeline, index)
            writer.writeRows(heads, areWhole: true)
            writer.write(isDone, totals)
        case .rows(let timeline, let index, let rows, let isDone, let totals):
            writer.expect(rows.count * 384)
            writer.write(tag: 236, timeline, index, rows)
            writer.write(isDone, totals)
        case .notices(let messages) where messages.contains { $0?.hasFlags == true }:
            writer.write(tag: 141)
            writer.writeList(messages) { writer, message in
                writer.write(optional: message)
                message?.encodeFlags(into: &writer)
            }
        case .notices(let messages):
            writer.write(tag: 98)
            writer.writeList(messages) { $0.write(optional: $1) }
        case .reported(let entry): writer.write(tag: 140, entry)
        case .authored(let page): writer.write(tag: 115, page)
        case .welcomes(let welcomes) where welcomes.contains { !$0.attachments.isEmpty }:
            writer.write(tag: 150)
            writer.writeList(welcomes) { $0.write($1, $1.attachments) }
        case .welcomes(let welcomes): writer.write(tag: 99, welcomes)
        case .threads(let threads): writer.write(tag: 128, threads)
        case .removals(let found): writer.write(tag: 161, found)
        case .dryRun(let reply): writer.write(tag: 190, reply)
        case .surveyed(let chats): writer.write(tag: 96, chats)
        case .updates(let updates, let isDone): writer.write(tag: 8, updates, isDone)
        case .recipients(let users): writer.write(tag: 9, users)
        case .start(let seq, let digest): writer.write(tag: 10, seq, digest)
        case .found(let page): writer.write(tag: 11, page)
        case .totals(let totals): writer.write(tag: 12, totals)
        case .backlog(let spans): writer.write(tag: 13, spans)
        case .entries(let entries): writer.write(tag: 14, entries)
        case .unread(let messages): writer.write(tag: 15, messages)
        case .attachment(let answer): writer.write(tag: 16, answer)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.page)
        case 1: self = try reader.readCase(Self.heads)
        case 2: self = try reader.readCase(Self.members)
        case 3: self = .description(try reader.read())
        case 4: self = try reader.readCase(Self.counts)
        case 5: self = .refused(try reader.read())
        case 6: self = .positions(try reader.readList())
        case 7:
            self = .list(
                index: try reader.read(), try reader.readRows(), isDone: try reader.readBool(),
                totals: try reader.read())
        case 97:
            self = .listIn(
                try reader.read(), index: try reader.read(), try reader.readRows(areWhole: true),
                isDone: try reader.readBool(), totals: try reader.read())
        case 236:
            self = .rows(
                try reader.read(), index: try reader.read(),
                try reader.readList(of: EncodedRow.self), isDone: try reader.readBool(),
                totals: try reader.read())
        case 98:
            self = .notices(
                try reader.readList { (reader) throws(DecodeFailure) in
                    try reader.readOptional(NoticeMessage.self)
                })
        case 99: self = .welcomes(try reader.readList())
        case 150:
            self = .welcomes(
                try reader.readList { (reader) throws(DecodeFailure) in
                    var welcome: ReceivedWelcome = try reader.read()
                    welcome.attachments = try reader.readList()
                    return welcome
                })
        case 128: self = .threads(try reader.read())
        case 161: self = .removals(try reader.read())
        case 190: self = .dryRun(try reader.readOptional())
        case 115: self = .authored(try reader.read())
        case 140: self = .reported(try reader.read())
        case 141:
            self = .notices(
                try reader.readList { (reader) throws(DecodeFailure) in
                    var message = try reader.readOptional(NoticeMessage.self)
                    try message?.readFlags(from: &reader)
                    return message
                })
        case 96: self = .surveyed(try reader.read())
        case 8: self = try reader.readCase(Self.updates)
        case 9: self = .recipients(try reader.readList())
        case 10: self = try reader.readCase(Self.start)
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

extension ByteWriter {
    fileprivate mutating func writeRows(_ heads: [ChatHead], areWhole: Bool = false) {
        expect(heads.count * 384)
        writeList(heads) { writer, head in writer.writeRow(head, isWhole: areWhole) }
    }

    /// Writes a row of a chat list.
    ///
    /// - Parameter isWhole: whether to include the two details that nodes of format 2 cannot read.
    mutating func writeRow(_ head: ChatHead, isWhole: Bool) {
        write(head, head.details)
        if isWhole { head.details?.encodeRest(into: &self) }
    }
}

extension ByteReader {
    fileprivate mutating func readRows(areWhole: Bool = false) throws(DecodeFailure) -> [ChatHead] {
        try readList { (reader) throws(DecodeFailure) in try reader.readRow(isWhole: areWhole) }
    }

    mutating func readRow(isWhole: Bool) throws(DecodeFailure) -> ChatHead {
        var head: ChatHead = try read()
        head.details = try readOptional()
        if isWhole { try head.details?.readRest(from: &self) }
        return head
    }
}

extension ChatHead: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, kind, title, head, ord)
        writer.write(read, unread, encodedLast, membersVersion)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, kind, title, head, ord) = try reader.readFields()
        (read, unread, encodedLast, membersVersion) = try reader.readFields()
    }
}

extension ChatDescription: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, kind, title, head)
        writer.write(ord, digest, membersVersion, members)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, kind, title, head) = try reader.readFields()
        (ord, digest, membersVersion, members) = try reader.readFields()
    }
}
