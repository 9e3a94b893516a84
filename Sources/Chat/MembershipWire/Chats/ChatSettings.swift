public import Base
public import ChatTypes

/// One user's personal settings for a chat.
public struct ChatSettings: Hashable, Sendable {
    /// No notifications until then.
    public var mutedUntil = WallTime(milliseconds: 0)
    /// Notifications of mentions only.
    public var notifiesMentionsOnly = false
    public var isPinned = false
    public var isArchived = false
    /// Set if the chat is archived only until its next message. It is the point that the chat's
    /// history had reached when the user archived it.
    public var archivedAt: ActivityPoint?
    /// The user has cleared the chat up to and including this entry, which hides these entries from
    /// this user only.
    public var hiddenThrough = SequenceNumber.zero
    /// Set if the chat is a chat request that the user has not accepted. It may have been declined.
    public var request: ChatRequest?

    public init() {}

    /// Whether unread totals include the chat, even if no further message arrives.
    public func isCounted(at now: WallTime) -> Bool { !isArchived && mutedUntil <= now }

    /// Whether unread totals include the chat, at least after its next message.
    public func mayBeCounted(at now: WallTime) -> Bool {
        isCounted(at: now) || returnsAfter(at: now) != nil
    }

    /// For a chat that is archived until its next message: the place in its history after which a
    /// message brings it back from the archive. Nil for any other chat, and also while the chat is
    /// muted or is a declined chat request, because no message brings it back then.
    public func returnsAfter(at now: WallTime) -> ActivityPoint? {
        mutedUntil <= now && request?.isDeclined != true ? archivedAt : nil
    }

    /// Archives or unarchives the chat. A chat that is archived in this way stays so when messages
    /// arrive.
    public mutating func setArchived(to isArchived: Bool) {
        (self.isArchived, archivedAt) = (isArchived, nil)
    }

    public mutating func apply(_ change: ChatSettingsChange) {
        // The chat leaves the archive only if `returnedAt` is given and is later than the
        // archiving.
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

/// New values for some of the settings. Nil keeps the present value.
public struct ChatSettingsChange: Hashable, Sendable {
    public var mutedUntil: WallTime?
    public var notifiesMentionsOnly: Bool?
    public var isPinned: Bool?
    public var isArchived: Bool?
    /// Used only together with `isArchived`; see `ChatSettings.archivedAt`.
    public var archivedAt: ActivityPoint?
    /// The point in the chat's history at which a message has brought it back from the archive. The
    /// change unarchives the chat only if it was archived before this point, so a late command
    /// cannot undo a newer archiving.
    public var returnedAt: ActivityPoint?
    public var hiddenThrough: SequenceNumber?

    public init() {}
}

extension ChatSettings {
    /// Whether the chat is certain to add the same count to the unread totals under both settings.
    public func counts(like other: ChatSettings, at now: WallTime) -> Bool {
        guard max(mutedUntil, other.mutedUntil) <= now else {
            return min(mutedUntil, other.mutedUntil) > now
        }
        // Neither mutes the chat now. Compare the settings without those that do not affect the
        // count.
        var rest = other
        (rest.mutedUntil, rest.isPinned) = (mutedUntil, isPinned)
        rest.notifiesMentionsOnly = notifiesMentionsOnly
        return rest == self
    }
}

extension ChatSettings: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(mutedUntil)
        // An addition is a field of a later format. It takes no bytes if it is nil.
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
