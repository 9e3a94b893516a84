public import Base

/// The reply to a `MessageCommand`: what a caller receives of the state machine's `MessageOutcome`.
public enum MessageReply: Hashable, Sendable {
    case posted(Posted)
    /// The change is in the chat's log at `seq`. A retry gets the same reply.
    case changed(seq: SequenceNumber, membersVersion: UInt64)
    /// The command has succeeded, and has no result. Marks get this reply, and so do most other
    /// commands without a result.
    case marked
    case refused(MessageRefusal)
    /// A result for each imported entry, in order. Except in a dry run, the import stops at the
    /// first entry that is refused, so later entries have no result.
    case imported([ImportResult], head: SequenceNumber)
    /// This many bytes of the attachment are stored.
    case stored(bytesCount: UInt64)
}

/// The acknowledgement of a message, an edit, a deletion, a reaction or a pin.
public struct Posted: Hashable, Sendable {
    public var seq: SequenceNumber
    /// The number of messages in the chat up to and including this entry.
    public var ord: UInt64
    public var time: WallTime
    /// True if the client id was used before; the other fields are then those of the first answer.
    /// It is also true for an edit, deletion, reaction or pin that would change nothing; the fields
    /// then describe the chat's newest entry.
    public var isDuplicate: Bool
    /// Whether the app's check has changed the entry. `MessageReply` encodes it in its tag.
    public var isChanged = false
    /// The other members at `seq`, in order; empty for duplicates and in chats with over 100
    /// members.
    public var recipients: [UserID]
    /// Whether the chat has named recipients, of whom the sender's node has then removed those who
    /// hide their presence. None may be left. This field is not encoded.
    public var isFiltered = false

    public init(
        seq: SequenceNumber, ord: UInt64, time: WallTime, isDuplicate: Bool, recipients: [UserID]
    ) {
        self.seq = seq
        self.ord = ord
        self.time = time
        self.isDuplicate = isDuplicate
        self.recipients = recipients
    }
}

/// Why a command or a query was refused.
public enum MessageRefusal: Hashable, Error {
    /// The chat does not exist, or the user is not a member. Users cannot tell these apart.
    case notFound
    case notAllowed
    /// The time in the client id is too far in the future. For `clientIDExpired`, it is too far in
    /// the past. `time` is the group's log time.
    case clientIDEarly(time: WallTime)
    case clientIDExpired(time: WallTime)
    /// The sender has used the client id before, with other content.
    case clientIDConflict
    case tooLong
    case invalidField(String)
    /// An earlier change of the members has not arrived yet. `expected` is the version that the
    /// chat needs next. The membership group's leader sends the change again.
    case outOfOrder(expected: UInt64)
    /// The bytes are not a command or query that this version knows.
    case undecodable
    /// The chat belongs to a partition of another group. This refusal does not say whether the chat
    /// exists.
    case notHere
    /// The message that the post names in `follows` is not in the chat yet.
    case previousMissing
    /// No replica that answers has an intact history file with the entries.
    case unreadable
    /// The message to edit, delete, react to or pin does not exist for this user, or is deleted.
    case targetMissing
    case tooManyReactions
    case tooManyPins
    /// A moderator has forbidden the sender to write until this time.
    case silenced(until: WallTime)
    /// Only admins and the owner may add messages.
    case adminsOnly
    /// The group chat is frozen, so no member adds an entry or sends a signal.
    case frozen
    /// The group chat is in slow mode, which limits how often a member may send. The unrelated
    /// `ExpiryCommand.releaseFiles`, which frees attachments, also gets this refusal while it has
    /// work left and must be sent again.
    case tooSoon(afterMilliseconds: UInt32)
    /// The attachment does not exist, or this user may not see it.
    case attachmentMissing
    case quotaExceeded
    /// The attachment is used in too many places, or by too many calls at once.
    case tooManyClaims
    /// The uploaded chunk goes beyond the attachment's declared size.
    case chunkTooLong
    /// The upload has many parts already, and this chunk is small although it is not the last.
    case chunkTooShort
    /// The thread is full.
    case tooManyReplies
    /// An MLS commit names the wrong epoch. The chat's epoch is its number of commits.
    case wrongEpoch(commitsCount: UInt64)
    /// A new message names an attachment that its sender may not see
    /// (`MessageExtras.unseenAttachment`).
    case attachmentUnseen(AttachmentID)
    /// Like `wrongEpoch`, for a message whose `Ciphertext.inEpoch` is not the chat's epoch.
    case notInEpoch(commitsCount: UInt64)
}

extension MessageReply: ByteCodable {
    static let postedTag: UInt8 = 0
    private static let changedPostTag: UInt8 = 190

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .posted(let posted):
            writer.write(tag: posted.isChanged ? Self.changedPostTag : Self.postedTag, posted)
        case .changed(let seq, let membersVersion): writer.write(tag: 1, seq, membersVersion)
        case .marked: writer.write(tag: 2)
        case .refused(let refusal): writer.write(tag: 3, refusal)
        case .imported(let results, let head): writer.write(tag: 4, results, head)
        case .stored(let count): writer.write(tag: 5, count)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case Self.postedTag: self = .posted(try reader.read())
        case Self.changedPostTag:
            var posted: Posted = try reader.read()
            posted.isChanged = true
            self = .posted(posted)
        case 1: self = try reader.readCase(Self.changed)
        case 2: self = .marked
        case 3: self = .refused(try reader.read())
        case 4: self = try reader.readCase(Self.imported)
        case 5: self = .stored(bytesCount: try reader.read())
        case let tag: throw reader.unknown("message reply", tag: tag)
        }
    }
}

extension Posted: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(seq, ord, time, isDuplicate, recipients)
    }

    /// Writes the `MessageReply`, and leaves the sender out of the recipients.
    public func encodeReply(without sender: UserID, into writer: inout ByteWriter) {
        // The tag, the fixed fields and the number of recipients take 30 bytes.
        writer.write(atMost: 30 + recipients.count * 8) { pen in
            pen.write(MessageReply.postedTag)
            pen.writeLittleEndian(seq.rawValue)
            pen.writeLittleEndian(ord)
            pen.writeLittleEndian(time.milliseconds)
            pen.write(UInt8(isDuplicate ? 1 : 0))
            pen.writeLittleEndian(UInt32(recipients.count { $0 != sender }))
            for user in recipients where user != sender { pen.writeLittleEndian(user.rawValue) }
        }
    }

    /// Decodes a `MessageReply.posted` without `isChanged`; nil for all other bytes.
    ///
    /// - Parameter spare: an array whose memory the recipients take over.
    public init?(reply: Bytes, reusing spare: inout [UserID]) {
        var reader = ByteReader(reply)
        spare.removeAll(keepingCapacity: true)
        do throws(DecodeFailure) {
            guard try reader.read(UInt8.self) == MessageReply.postedTag else { return nil }
            (seq, ord, time, isDuplicate) = try reader.readFields()
            for _ in 0..<(try reader.read(UInt32.self)) { spare.append(try reader.read()) }
            try reader.expectEnd()
        } catch {
            return nil
        }
        (recipients, spare) = (spare, [])
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (seq, ord, time, isDuplicate, recipients) = try reader.readFields()
    }
}

extension MessageRefusal: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .notFound: writer.write(tag: 0)
        case .notAllowed: writer.write(tag: 1)
        case .clientIDEarly(let time): writer.write(tag: 2, time)
        case .clientIDExpired(let time): writer.write(tag: 3, time)
        case .clientIDConflict: writer.write(tag: 4)
        case .tooLong: writer.write(tag: 5)
        case .invalidField(let name): writer.write(tag: 6, name)
        case .outOfOrder(let expected): writer.write(tag: 7, expected)
        case .undecodable: writer.write(tag: 8)
        case .notHere: writer.write(tag: 9)
        case .previousMissing: writer.write(tag: 10)
        case .unreadable: writer.write(tag: 11)
        case .targetMissing: writer.write(tag: 12)
        case .tooManyReactions: writer.write(tag: 13)
        case .tooManyPins: writer.write(tag: 14)
        case .attachmentMissing: writer.write(tag: 15)
        case .quotaExceeded: writer.write(tag: 16)
        case .tooManyClaims: writer.write(tag: 17)
        case .chunkTooLong: writer.write(tag: 18)
        case .chunkTooShort: writer.write(tag: 19)
        case .silenced(let time): writer.write(tag: 64, time)
        case .adminsOnly: writer.write(tag: 65)
        case .tooSoon(let milliseconds): writer.write(tag: 66, milliseconds)
        case .tooManyReplies: writer.write(tag: 96)
        case .wrongEpoch(let count): writer.write(tag: 97, count)
        case .attachmentUnseen(let id): writer.write(tag: 98, id)
        case .notInEpoch(let count): writer.write(tag: 150, count)
        case .frozen: writer.write(tag: 252)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .notFound
        case 1: self = .notAllowed
        case 2: self = .clientIDEarly(time: try reader.read())
        case 3: self = .clientIDExpired(time: try reader.read())
        case 4: self = .clientIDConflict
        case 5: self = .tooLong
        case 6: self = .invalidField(try reader.readCountedText())
        case 7: self = .outOfOrder(expected: try reader.read())
        case 8: self = .undecodable
        case 9: self = .notHere
        case 10: self = .previousMissing
        case 11: self = .unreadable
        case 12: self = .targetMissing
        case 13: self = .tooManyReactions
        case 14: self = .tooManyPins
        case 15: self = .attachmentMissing
        case 16: self = .quotaExceeded
        case 17: self = .tooManyClaims
        case 18: self = .chunkTooLong
        case 19: self = .chunkTooShort
        case 64: self = .silenced(until: try reader.read())
        case 65: self = .adminsOnly
        case 66: self = .tooSoon(afterMilliseconds: try reader.read())
        case 96: self = .tooManyReplies
        case 97: self = .wrongEpoch(commitsCount: try reader.read())
        case 98: self = .attachmentUnseen(try reader.read())
        case 150: self = .notInEpoch(commitsCount: try reader.read())
        case 252: self = .frozen
        case let tag: throw reader.unknown("message refusal", tag: tag)
        }
    }
}
