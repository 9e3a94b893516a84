public import Base
public import ChatTypes

/// One thing that an operator, a server key or a moderator did.
public struct AuditEntry: Hashable, Sendable {
    /// The state machine numbers the entries from 1.
    public var number: UInt64 = 0
    public var time: WallTime
    public var actor: AuditActor
    /// The name of the server key; empty for other actors.
    public var key = ""
    /// The moderator, or the user on whose behalf the server key has acted.
    public var user: UserID?
    /// Never holds a secret or a user's text.
    public let action: String
    public let result: String

    /// Long texts are cut.
    public init(_ actor: AuditActor, action: String, result: String, at time: WallTime) {
        self.actor = actor
        self.action = Self.cut(action)
        self.result = Self.cut(result)
        self.time = time
    }

    private static func cut(_ text: String) -> String {
        guard text.utf8.count > AppBounds.auditTextBytesMaximum else { return text }
        return Bytes(text).prefix(unicodeScalars: AppBounds.auditTextBytesMaximum / 4).text ?? ""
    }
}

/// Audit entries that one node proposes together. The node proposes its next batch only when this
/// one is committed.
public struct AuditBatch: Hashable, Sendable {
    public static let entriesMaximum = 256

    public var node: NodeID
    public var incarnation: Incarnation
    /// Rises with each batch of the incarnation. A retry has the same number, so it adds nothing.
    public var serial: UInt64
    public var entries: [AuditEntry]

    public init(node: NodeID, incarnation: Incarnation, serial: UInt64, entries: [AuditEntry]) {
        self.node = node
        self.incarnation = incarnation
        self.serial = serial
        self.entries = entries
    }
}

extension AuditEntry: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(number, time, actor, key)
        writer.write(user, action, result)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (number, time, actor, key) = try reader.readFields()
        (user, action, result) = try reader.readFields()
        try reader.expect(
            max(key.utf8.count, action.utf8.count, result.utf8.count)
                <= AppBounds.auditTextBytesMaximum, "text of an audit entry")
    }
}

extension AuditBatch: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(node.rawValue, incarnation.rawValue, serial, entries)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            node: NodeID(try reader.read(UInt16.self)),
            incarnation: Incarnation(try reader.read(UInt64.self)), serial: try reader.read(),
            entries: try reader.readList())
        try reader.expect(entries.count <= Self.entriesMaximum, "entries of an audit batch")
    }
}
