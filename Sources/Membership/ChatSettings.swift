public import Base

/// How one user sees a chat.
public struct ChatSettings: Hashable, Sendable {
    /// No notifications until then.
    public var mutedUntil = WallTime(milliseconds: 0)
    /// Notifications of mentions only.
    public var notifiesMentionsOnly = false
    public var isPinned = false
    public var isArchived = false
    /// Entries up to this one are hidden from the user.
    public var hiddenThrough = SequenceNumber.zero

    public init() {}

    /// Whether unread totals include the chat.
    public func isCounted(at now: WallTime) -> Bool { !isArchived && mutedUntil <= now }

    mutating func apply(_ change: ChatSettingsChange) {
        mutedUntil = change.mutedUntil ?? mutedUntil
        notifiesMentionsOnly = change.notifiesMentionsOnly ?? notifiesMentionsOnly
        isPinned = change.isPinned ?? isPinned
        isArchived = change.isArchived ?? isArchived
        hiddenThrough = change.hiddenThrough ?? hiddenThrough
    }
}

/// New values for some of the settings. Nil keeps the present one.
public struct ChatSettingsChange: Hashable, Sendable {
    public var mutedUntil: WallTime?
    public var notifiesMentionsOnly: Bool?
    public var isPinned: Bool?
    public var isArchived: Bool?
    public var hiddenThrough: SequenceNumber?

    public init() {}
}

extension ChatSettings: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(mutedUntil)
        writer.write(notifiesMentionsOnly)
        writer.write(isPinned)
        writer.write(isArchived)
        writer.write(hiddenThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        mutedUntil = try reader.read()
        notifiesMentionsOnly = try reader.readBool()
        isPinned = try reader.readBool()
        isArchived = try reader.readBool()
        hiddenThrough = try reader.read()
    }
}

extension ChatSettingsChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(optional: mutedUntil)
        for flag in [notifiesMentionsOnly, isPinned, isArchived] {
            writer.writeOptional(flag) { $0.write($1) }
        }
        writer.write(optional: hiddenThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        mutedUntil = try reader.readOptional()
        notifiesMentionsOnly = try Self.flag(from: &reader)
        isPinned = try Self.flag(from: &reader)
        isArchived = try Self.flag(from: &reader)
        hiddenThrough = try reader.readOptional()
    }

    private static func flag(from reader: inout ByteReader) throws(DecodeFailure) -> Bool? {
        try reader.readOptional { (reader) throws(DecodeFailure) in try reader.readBool() }
    }
}
