public import Base

/// A question to a message group about attachments. An attachment is kept alive by claims, one for
/// each place that uses it, such as a chat's messages or a user's picture.
public enum AttachmentQuery: Hashable, Sendable {
    /// Asks for the attachment's owner, name, size and places. The group checks no permission for
    /// this query or for `bytes`. The caller must do that.
    case describe(AttachmentID)
    /// Reads up to `count` bytes, but not beyond the end of one attachment part.
    case bytes(AttachmentID, offset: UInt32, count: UInt32)
    /// Whether the user can read a message of the chat that has the attachment.
    case isReadable(AttachmentID, in: ChatID, by: UserID)
    /// Asks which of these claims, all for chats of this group, are no longer needed.
    case unused([AttachmentClaim])
    /// Asks whether the user can see the attachment in one of these places. The query goes to the
    /// message group of the first place, which answers for all the places that it stores.
    case isShown(AttachmentID, in: [AttachmentPlace], to: UserID)
    /// Asks for a page of the user's attachments, the newest first. `before` is nil for the first
    /// page.
    case uploads(of: UserID, before: UploadPlace?)
    /// Like `isShown`, but for the attachment's owner, who need not be a member. A place counts
    /// unless the attachment has expired there.
    case isUnexpired(AttachmentID, in: [AttachmentPlace])
    /// A query about the S3 bucket to which old attachments move.
    indirect case bucket(BucketQuery)

    /// The chat id by which the query is routed to a message group; nil if the caller chooses the
    /// group.
    var chat: ChatID? {
        switch self {
        case .describe(let id), .bytes(let id, _, _): id.route
        case .isReadable(_, let chat, _): chat
        case .isShown(_, let places, _), .isUnexpired(_, let places): places.first?.chat
        case .uploads(let user, _): user.uploadsRoute
        case .unused, .bucket: nil
        }
    }
}

extension UserID {
    /// A chat id that serves only for routing: all attachments of the user lie in its partition.
    public var uploadsRoute: ChatID { ChatID(rawValue) }
}

public enum AttachmentAnswer: Hashable, Sendable {
    case description(Upload, isComplete: Bool, places: [AttachmentPlace])
    case bytes(Bytes)
    /// The answer "yes" to `isReadable`, `isShown` or `isUnexpired`.
    case readable
    case unused([AttachmentClaim])
    /// No place in this group shows the attachment. The caller can go on with `elsewhere`, the
    /// places in other groups.
    case notShown(elsewhere: [AttachmentPlace])
    case uploads(UploadList)
    indirect case bucket(BucketAnswer)
    /// Answers `bytes` if the attachment part is only in the bucket. The node that asked reads it
    /// from there.
    indirect case cold(ColdRange)
}

extension AttachmentQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .describe(let id): writer.write(tag: 0, id)
        case .bytes(let id, let offset, let count): writer.write(tag: 1, id, offset, count)
        case .isReadable(let id, let chat, let user): writer.write(tag: 2, id, chat, user)
        case .unused(let claims): writer.write(tag: 3, claims)
        case .isShown(let id, let places, let user): writer.write(tag: 96, id, places, user)
        case .uploads(let user, let place): writer.write(tag: 97, user, place)
        case .isUnexpired(let id, let places): writer.write(tag: 98, id, places)
        case .bucket(let query): writer.write(tag: 240, query)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .describe(try reader.read())
        case 1: self = try reader.readCase(Self.bytes)
        case 2: self = try reader.readCase(Self.isReadable)
        case 3: self = .unused(try reader.readList())
        case 96: self = try reader.readCase(Self.isShown)
        case 97: self = try reader.readCase(Self.uploads)
        case 98: self = try reader.readCase(Self.isUnexpired)
        case 240: self = .bucket(try reader.read())
        case let tag: throw reader.unknown("attachment query", tag: tag)
        }
    }
}

extension AttachmentAnswer: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .description(let upload, let isComplete, let places):
            writer.write(tag: 0, upload, isComplete, places)
        case .bytes(let bytes):
            writer.expect(bytes.count + 8)
            writer.write(tag: 1, bytes)
        case .readable: writer.write(tag: 2)
        case .unused(let claims): writer.write(tag: 3, claims)
        case .notShown(let places): writer.write(tag: 96, places)
        case .uploads(let list): writer.write(tag: 97, list)
        case .bucket(let answer): writer.write(tag: 240, answer)
        case .cold(let range): writer.write(tag: 241, range)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.description)
        case 1: self = .bytes(try reader.readCounted())
        case 2: self = .readable
        case 3: self = .unused(try reader.readList())
        case 96: self = .notShown(elsewhere: try reader.readList())
        case 97: self = .uploads(try reader.read())
        case 240: self = .bucket(try reader.read())
        case 241: self = .cold(try reader.read())
        case let tag: throw reader.unknown("attachment answer", tag: tag)
        }
    }
}
