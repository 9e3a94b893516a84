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
    /// Since format 3.
    public var request: ChatRequest?

    public init() {}

    /// Whether unread totals include the chat.
    public func isCounted(at now: WallTime) -> Bool { !isArchived && mutedUntil <= now }

    public mutating func apply(_ change: ChatSettingsChange) {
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
        writer.write(addition: request)
        writer.write(notifiesMentionsOnly, isPinned, isArchived, hiddenThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        mutedUntil = try reader.read()
        request = try reader.readAddition()
        (notifiesMentionsOnly, isPinned, isArchived, hiddenThrough) = try reader.readFields()
    }
}

extension ChatSettingsChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(mutedUntil, notifiesMentionsOnly, isPinned, isArchived, hiddenThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (mutedUntil, notifiesMentionsOnly, isPinned) = try reader.readFields()
        (isArchived, hiddenThrough) = try reader.readFields()
    }
}
