public import Base
public import ChatTypes

/// How one user sees a chat.
public struct ChatSettings: Hashable, Sendable {
    /// No notifications until then.
    public var mutedUntil = WallTime(milliseconds: 0)
    /// Notifications of mentions only.
    public var notifiesMentionsOnly = false
    public var isPinned = false
    public var isArchived = false
    /// If the chat is archived only until its next message: the point of its newest entry when the
    /// user archived it.
    public var archivedAt: ActivityPoint?
    /// Entries up to this one are hidden from the user.
    public var hiddenThrough = SequenceNumber.zero
    public var request: ChatRequest?

    public init() {}

    /// Whether unread totals include the chat, whatever its `active` is.
    public func isCounted(at now: WallTime) -> Bool { !isArchived && mutedUntil <= now }

    /// Whether unread totals include the chat, at least after its next message.
    public func mayBeCounted(at now: WallTime) -> Bool {
        isCounted(at: now) || returnsAfter(at: now) != nil
    }

    /// The chat returns from the archive when its activity passes this point. Nil if it is not
    /// archived, or no message brings it back now.
    public func returnsAfter(at now: WallTime) -> ActivityPoint? {
        mutedUntil <= now && request?.isDeclined != true ? archivedAt : nil
    }

    /// Sets or ends an archiving that no message ends.
    public mutating func setArchived(to isArchived: Bool) {
        (self.isArchived, archivedAt) = (isArchived, nil)
    }

    public mutating func apply(_ change: ChatSettingsChange) {
        if let archivedAt, archivedAt < change.returnedAt ?? archivedAt { setArchived(to: false) }
        mutedUntil = change.mutedUntil ?? mutedUntil
        notifiesMentionsOnly = change.notifiesMentionsOnly ?? notifiesMentionsOnly
        isPinned = change.isPinned ?? isPinned
        if let isOn = change.isArchived {
            (isArchived, archivedAt) = (isOn, isOn ? change.archivedAt : nil)
        }
        hiddenThrough = change.hiddenThrough ?? hiddenThrough
    }
}

/// New values for some of the settings. Nil keeps the present one.
public struct ChatSettingsChange: Hashable, Sendable {
    public var mutedUntil: WallTime?
    public var notifiesMentionsOnly: Bool?
    public var isPinned: Bool?
    public var isArchived: Bool?
    /// With `isArchived`, see `ChatSettings.archivedAt`.
    public var archivedAt: ActivityPoint?
    /// The activity of a chat that has returned from the archive. It ends only an archiving from
    /// before this point, so a late command cannot undo a newer one.
    public var returnedAt: ActivityPoint?
    public var hiddenThrough: SequenceNumber?

    public init() {}
}

extension ChatSettings {
    /// Whether the chat certainly adds the same to the unread totals under both settings.
    public func counts(like other: ChatSettings, at now: WallTime) -> Bool {
        guard max(mutedUntil, other.mutedUntil) <= now else {
            return min(mutedUntil, other.mutedUntil) > now
        }
        var rest = other
        (rest.mutedUntil, rest.isPinned) = (mutedUntil, isPinned)
        rest.notifiesMentionsOnly = notifiesMentionsOnly
        return rest == self
    }
}

extension ChatSettings: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(mutedUntil)
        writer.write(addition: request)
        writer.write(notifiesMentionsOnly, isPinned)
        writer.write(addition: archivedAt)
        writer.write(isArchived, hiddenThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        mutedUntil = try reader.read()
        request = try reader.readAddition()
        (notifiesMentionsOnly, isPinned) = try reader.readFields()
        archivedAt = try reader.readAddition()
        (isArchived, hiddenThrough) = try reader.readFields()
    }
}

extension ChatSettingsChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(addition: returnedAt)
        writer.write(mutedUntil, notifiesMentionsOnly, isPinned)
        writer.write(addition: archivedAt)
        writer.write(isArchived, hiddenThrough)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        returnedAt = try reader.readAddition()
        (mutedUntil, notifiesMentionsOnly, isPinned) = try reader.readFields()
        archivedAt = try reader.readAddition()
        (isArchived, hiddenThrough) = try reader.readFields()
    }
}
