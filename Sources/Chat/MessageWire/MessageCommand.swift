public import Base
public import ChatTypes

/// A command for a message group. The tags 5, 6 and 97 are reserved for what the leader itself adds
/// to the log: flushes, and `Findings`. Those say what the leader has read in history files about a
/// command, such as whether it is a retry.
public enum MessageCommand: Hashable, Sendable {
    /// A member sends a message, an edit, a deletion, a reaction or a pin.
    case post(Post)
    /// A change from the outbox of `Membership`. A retry changes nothing.
    case change(MembershipChange)
    /// Moves the delivered and read positions of several users forward.
    case mark([Mark])
    /// Records that a reader is done with the entries `past`. A reader is a named consumer of the
    /// entries of all chats, such as a hook or the sender of push notifications. The first such
    /// command registers the reader. `postponed` names the members whose notifications it has put
    /// off.
    case moveHook(reader: Bytes, past: [ChatSpan], postponed: [Postponement] = [])
    case importEntries(EntryImport)
    indirect case attachment(AttachmentCommand)
    /// Hides all texts of the user from now on, and deletes the user's attachments.
    case erase(UserID)
    /// Removes deleted and erased texts from the history files.
    case purge
    indirect case expiry(ExpiryCommand)
    /// A member follows or unfollows a thread.
    case follow(Following)
}

extension MessageCommand {
    /// The chat by which the command is routed. For `mark` it is that of the first mark, because
    /// all marks of a command go to one group.
    public var chat: ChatID? {
        switch self {
        case .post(let post): post.chat
        case .change(let change): change.chat
        case .mark(let marks): marks.first?.chat
        case .follow(let following): following.chat
        case .importEntries(let batch): batch.chat
        case .attachment(let command): command.attachment?.route
        case .moveHook, .erase, .purge, .expiry: nil
        }
    }
}

extension MessageCommand: ByteCodable {
    public static let postTag: UInt8 = 0
    /// The tag of a post that names its sender's previous message in `Post.follows`.
    public static let followingPostTag: UInt8 = 3
    private static let attachmentTag: UInt8 = 9
    /// A post's `seen`, the last entry that its sender has displayed, moves the sender's read
    /// position. This tag stands before the post's own tag if the position moves only in the post's
    /// thread, or only in the main conversation.
    private static let seenInReadScopeTag: UInt8 = 128
    /// This tag stands before all other tags of a post whose client id a gateway has derived from
    /// an `Idempotency-Key`.
    private static let derivedIDTag: UInt8 = 251

    /// Whether an encoded command adds bytes to an attachment.
    public static func isUploadChunk(_ command: Bytes) -> Bool {
        command.count > 1 && command[0] == attachmentTag
            && command[1] == AttachmentCommand.appendTag
    }

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .post(let post):
            if post.hasDerivedID { writer.write(Self.derivedIDTag) }
            if let extras = post.extras {
                if extras.limitsSeenToColumn { writer.write(Self.seenInReadScopeTag) }
                writer.write(tag: extras.hasExtendedFields ? 96 : 7, post, post.follows, extras)
                guard extras.hasExtendedFields else { return }
                return writer.write(
                    extras.editedFields, extras.reactor, extras.key, extras.blockers,
                    extras.ciphertext)
            }
            writer.write(post.follows == nil ? Self.postTag : Self.followingPostTag)
            writer.write(post)
            if let follows = post.follows { writer.write(follows) }
        case .change(let change): writer.write(tag: 1, change)
        case .mark(let marks): writer.write(tag: 2, marks)
        case .moveHook(let name, let spans, let postponed):
            guard !postponed.isEmpty else { return writer.write(tag: 4, name, spans) }
            writer.write(tag: 237, name, spans, postponed)
        case .importEntries(let batch):
            guard !batch.formerMembers.isEmpty else { return writer.write(tag: 8, batch) }
            writer.write(tag: 98, batch, batch.formerMembers)
        case .attachment(let command): writer.write(tag: Self.attachmentTag, command)
        case .erase(let user): writer.write(tag: 10, user)
        case .purge: writer.write(tag: 11)
        case .expiry(let command): writer.write(tag: 99, command)
        case .follow(let following): writer.write(tag: 129, following)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case Self.postTag: self = .post(try reader.read())
        case 1: self = .change(try reader.read())
        case 2: self = .mark(try reader.readList())
        case Self.followingPostTag:
            var post: Post = try reader.read()
            post.follows = try ClientMessageID(from: &reader)
            self = .post(post)
        case 4: self = .moveHook(reader: try reader.readCounted(), past: try reader.readList())
        case 237: self = try reader.readCase(Self.moveHook)
        case let tag where tag == 7 || tag == 96:
            self = .post(try Self.readPost(withExtras: tag, from: &reader))
        case Self.seenInReadScopeTag:
            var post = try Self.readPost(withExtras: try reader.read(), from: &reader)
            post.extras?.limitsSeenToColumn = true
            self = .post(post)
        case Self.derivedIDTag: self = .post(try Self.readPostWithDerivedID(from: &reader))
        case 129: self = .follow(try reader.read())
        case 8: self = .importEntries(try reader.read())
        case Self.attachmentTag: self = .attachment(try reader.read())
        case 10: self = .erase(try reader.read())
        case 11: self = .purge
        case 99: self = .expiry(try reader.read())
        case 98:
            var batch: EntryImport = try reader.read()
            batch.formerMembers = try reader.readList()
            try reader.expect(!batch.formerMembers.isEmpty, "an import without former members")
            self = .importEntries(batch)
        case let tag: throw reader.unknown("message command", tag: tag)
        }
    }

    private static func readPostWithDerivedID(
        from reader: inout ByteReader
    ) throws(DecodeFailure) -> Post {
        var ahead = reader
        let tag = try ahead.read(UInt8.self)
        guard tag != derivedIDTag, case .post(var post) = try MessageCommand(from: &reader) else {
            throw reader.unknown("post", tag: tag)
        }
        post.hasDerivedID = true
        return post
    }

    /// Reads a post with `MessageExtras`. The tag is 96 if it has the fields that format 3 has
    /// added, and 7 otherwise.
    private static func readPost(
        withExtras tag: UInt8, from reader: inout ByteReader
    ) throws(DecodeFailure) -> Post {
        guard tag == 7 || tag == 96 else { throw reader.unknown("post", tag: tag) }
        var post: Post = try reader.read()
        post.follows = try reader.readOptional()
        var extras = try MessageExtras(from: &reader)
        if tag == 96 {
            (extras.editedFields, extras.reactor, extras.key, extras.blockers) =
                try reader.readFields()
            extras.ciphertext = try reader.readOptional()
            try reader.expect(extras.hasExtendedFields, "a post without fields of format 3")
        }
        post.extras = extras
        return post
    }
}
