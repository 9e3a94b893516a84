public import Base

/// The body of `POST /admin/v1/exports/view`. An export of a user's data uses it to make a `GET`
/// call of the client API as that user.
public struct ViewQuery: AdminShape, AdminInput {
    public var user: UserID
    /// The path and the query, such as `/v1/blocks`.
    public var target: String
    /// If `target` is an attachment: the first byte to return.
    public var offsetBytes: Int

    public init(_ target: String, as user: UserID, offsetBytes: Int = 0) {
        (self.user, self.target, self.offsetBytes) = (user, target, offsetBytes)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("user", named: user)
        json.member("target", target)
        json.member("offset", Int64(offsetBytes))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "query")
        user = try fields.named("user")
        target = try fields.text("target")
        offsetBytes = try fields.size("offset")
    }
}

/// Where a page of the entries that a user has written begins. The pages go through the message
/// groups, and through the chats of each group.
public struct EntriesCursor: AdminShape {
    public var group: ReplicaGroupID
    /// The group's first partition. If the group is split meanwhile, this finds the successor in
    /// which to go on.
    public var partition: PartitionID?
    /// The chat in which to go on; nil at the start of the group.
    public var chat: ChatID?
    /// The `seq` of the last entry of `chat` that the previous page has examined.
    public var seq: SequenceNumber

    public init(
        group: ReplicaGroupID, partition: PartitionID? = nil, chat: ChatID? = nil,
        seq: SequenceNumber = .zero
    ) {
        (self.group, self.partition, self.chat, self.seq) = (group, partition, chat, seq)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        if let partition { json.member("partition", Int64(partition.rawValue)) }
        if let chat { json.member("chat", named: chat) }
        // A string, because `UInt64.max`, which stands for the end of a chat, is too large for a
        // JSON number.
        json.member("seq", String(seq.rawValue))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "cursor")
        group = try fields.numbered("group")
        partition = fields.value("partition") == nil ? nil : try fields.partition("partition")
        chat = try fields.namedIfAny("chat")
        guard let number = UInt64(try fields.text("seq")) else {
            throw .invalidField("seq", expected: "a string of decimal digits")
        }
        seq = SequenceNumber(number)
    }
}

/// The body of `POST /admin/v1/exports/entries`.
public struct EntriesQuery: AdminShape, AdminInput {
    public var user: UserID
    /// Nil, or the `next` of the page before.
    public var cursor: EntriesCursor?

    public init(of user: UserID, from cursor: EntriesCursor?) {
        (self.user, self.cursor) = (user, cursor)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("user", named: user)
        if let cursor { json.member("from", shape: cursor) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "query")
        user = try fields.named("user")
        cursor = try fields.value("from").map(EntriesCursor.init(from:))
    }
}

/// The response to an `EntriesQuery`.
public struct EntriesPage: AdminShape {
    /// The error code, with status 503, if no replica can read the entry right after the cursor.
    public static let unreadableCode = "internal"

    /// JSON objects of the client protocol. They are strings here, because the `data` of many
    /// entries together can exceed the parser's limit of values in one document.
    public var entries: [String]
    /// Nil on the last page. A page can be empty although more pages follow.
    public var next: EntriesCursor?

    public init(_ entries: [String], next: EntriesCursor?) {
        (self.entries, self.next) = (entries, next)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("entries", texts: entries)
        if let next { json.member("next", shape: next) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        entries = try fields.textsIfAny("entries")
        next = try fields.value("next").map(EntriesCursor.init(from:))
    }
}
