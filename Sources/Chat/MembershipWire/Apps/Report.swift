public import Base
public import ChatTypes

/// What a user tells the operator about another user, or about one of their messages.
public struct Report: Hashable, Sendable {
    /// The state machine sets `id` and `time`.
    public var id = ReportID(0)
    public var time = WallTime(milliseconds: 0)
    public var from: UserID
    /// The reported user, or the author of the message.
    public var user: UserID
    public var reason: String
    public var text: String
    public var message: ReportedMessage?
    /// When an operator closed the report.
    public var closed: WallTime?

    public init(from: UserID, user: UserID, reason: String, text: String) {
        self.from = from
        self.user = user
        self.reason = reason
        self.text = text
    }

    /// Roughly the memory that the report takes.
    public var bytes: Int {
        128 + reason.utf8.count + text.utf8.count + (message?.entry.count ?? 0)
    }

    /// The name of a field whose length is not allowed; nil if all are valid.
    public var refusedField: String? {
        if !(1...AppBounds.reasonBytesMaximum).contains(reason.utf8.count) { return "reason" }
        if text.utf8.count > AppBounds.reportTextBytesMaximum { return "text" }
        // The client names the message by its `seq`, so the error names that field.
        if message?.entry.count ?? 0 > AppBounds.reportedEntryBytesMaximum { return "seq" }
        return nil
    }

    /// Whether this report is a duplicate of `other`. Texts are compared as bytes, because Swift's
    /// comparison of strings can differ between the replicas' toolchains.
    public func repeats(_ other: Report, in format: ClusterFormat) -> Bool {
        guard from == other.from, user == other.user, message?.chat == other.message?.chat,
            message?.seq == other.message?.seq, reason.utf8.elementsEqual(other.reason.utf8),
            text.utf8.elementsEqual(other.text.utf8)
        else { return false }
        // From format 3 on, a report of a message that was edited since is a new report.
        guard format.has(.reportsOfEdits), let message, let earlier = other.message else {
            return true
        }
        return !message.hasChanged(since: earlier)
    }
}

public struct ReportedMessage: Hashable, Sendable {
    public var chat: ChatID
    public var seq: SequenceNumber
    /// A JSON object: the entry as it was when it was reported.
    public var entry: Bytes

    public init(chat: ChatID, seq: SequenceNumber, entry: Bytes) {
        self.chat = chat
        self.seq = seq
        self.entry = entry
    }

    /// Whether this copy shows content that the earlier copy lacks. Reactions do not count, and a
    /// deleted message has no content. Long texts are shortened in a copy, so the field `edited` is
    /// compared too.
    fileprivate func hasChanged(since earlier: ReportedMessage) -> Bool {
        guard entry != earlier.entry else { return false }
        do throws(JSONFailure) {
            let (new, old) = (try JSONValue.parse(entry), try JSONValue.parse(earlier.entry))
            guard new["deleted"]?.bool != true else { return false }
            return new["text"] != old["text"] || new["edited"] != old["edited"]
                || new["earlier_texts"] != nil && new["earlier_texts"] != old["earlier_texts"]
        } catch {
            // The copies differ and cannot be parsed, so assume that the content has changed.
            return true
        }
    }
}

extension Report: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(id, time, from, user)
        writer.write(reason, text)
        // A later format has added `closed`. Such an *addition* takes no bytes if it is nil.
        writer.write(addition: closed)
        writer.write(optional: message)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (id, time, from, user) = try reader.readFields()
        (reason, text) = try reader.readFields()
        closed = try reader.readAddition()
        message = try reader.readOptional()
    }
}

extension ReportedMessage: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(chat, seq, entry) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            chat: try reader.read(), seq: try reader.read(),
            entry: try reader.readCounted().detached())
    }
}
