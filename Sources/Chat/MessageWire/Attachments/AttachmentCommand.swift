public import Base

/// Where an attachment may be in use.
public enum AttachmentPlace: Hashable, Sendable {
    /// A fresh upload. This place keeps the attachment for a day by default, which gives its owner
    /// time to use it in a message or as a picture.
    case upload
    case messages(of: ChatID)
    case groupPicture(ChatID)
    case userPicture(UserID)

    /// Everybody may see an attachment while it is the picture of a user or a group chat.
    public var isPicture: Bool {
        switch self {
        case .groupPicture, .userPicture: true
        case .upload, .messages: false
        }
    }

    /// The chat whose message group knows whether the place still uses the attachment.
    public var chat: ChatID? {
        switch self {
        case .messages(let chat), .groupPicture(let chat): chat
        case .upload, .userPicture: nil
        }
    }
}

/// A reference that keeps an attachment alive for one place, such as a chat's messages. It grants
/// no access: the place decides who may see the attachment.
public struct AttachmentClaim: Hashable, Sendable {
    /// The most claims on one attachment.
    public static let countMaximum = 256

    public let attachment: AttachmentID
    public let place: AttachmentPlace

    public init(_ attachment: AttachmentID, for place: AttachmentPlace) {
        self.attachment = attachment
        self.place = place
    }
}

/// Tells the holds of different calls apart. The gateway chooses it at random.
public struct HoldTicket: Identifier, ByteCodable {
    public static let symbol = "h"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A temporary reference that keeps an attachment alive while one call tries to use it, as in a
/// message. If the call is accepted, the hold becomes a claim. If the call is refused, the hold is
/// withdrawn.
public struct AttachmentHold: Hashable, Sendable {
    /// The most holds on one attachment at a time.
    public static let countMaximum = 512

    public let claim: AttachmentClaim
    public let ticket: HoldTicket

    public init(_ claim: AttachmentClaim, ticket: HoldTicket) {
        self.claim = claim
        self.ticket = ticket
    }
}

/// What the owner declared about an attachment when the upload began.
public struct Upload: Hashable, Sendable {
    public let owner: UserID
    public let name: Bytes
    /// The media type, such as `image/png`.
    public let type: Bytes
    public let bytesCount: UInt32

    public init(owner: UserID, name: Bytes, type: Bytes, bytesCount: UInt32) {
        self.owner = owner
        self.name = name
        self.type = type
        self.bytesCount = bytesCount
    }
}

/// Changes the attachments of a message group. Each command is idempotent.
public enum AttachmentCommand: Hashable, Sendable {
    /// Begins an upload, unless the owner's attachments would then exceed `quotaBytes`.
    case create(AttachmentID, Upload, quotaBytes: UInt64)
    /// Adds bytes to an upload. It is ignored unless exactly `offset` bytes are stored. One chunk
    /// from the client can take several commands. `chunkEnd` is the offset at which that chunk
    /// ends, so that a chunk that would exceed the declared size is refused as a whole.
    case append(AttachmentID, by: UserID, offset: UInt64, Bytes, chunkEnd: UInt64)
    case claim(AttachmentClaim)
    /// Removes these claims, except those that were made again, or got a hold, at or after
    /// `madeBefore`. An attachment is deleted with its last claim.
    case release([AttachmentClaim], madeBefore: WallTime)
    case hold(AttachmentHold)
    case withdraw(AttachmentHold)
    /// Deletes the user's attachment, even if messages or pictures use it.
    case delete(AttachmentID, by: UserID)
    /// A command about the S3 bucket to which old attachments move.
    case bucket(BucketCommand)

    public var attachment: AttachmentID? {
        switch self {
        case .create(let id, _, _), .append(let id, _, _, _, _), .delete(let id, _): id
        case .claim(let claim): claim.attachment
        case .hold(let hold), .withdraw(let hold): hold.claim.attachment
        case .release, .bucket: nil
        }
    }
}

extension AttachmentPlace: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .upload: writer.write(tag: 0)
        case .messages(let chat): writer.write(tag: 1, chat)
        case .groupPicture(let chat): writer.write(tag: 2, chat)
        case .userPicture(let user): writer.write(tag: 3, user)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .upload
        case 1: self = .messages(of: try reader.read())
        case 2: self = .groupPicture(try reader.read())
        case 3: self = .userPicture(try reader.read())
        case let tag: throw reader.unknown("place of an attachment", tag: tag)
        }
    }
}

extension AttachmentClaim: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(attachment, place) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(try reader.read(), for: try reader.read())
    }
}

extension AttachmentHold: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(claim, ticket) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (claim, ticket) = try reader.readFields()
    }
}

extension Upload: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(owner, name, type, bytesCount)
    }

    /// Copies the texts out of the reader's buffer, so that they do not keep a whole command or
    /// snapshot in memory.
    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            owner: try reader.read(), name: try reader.readCounted().detached(),
            type: try reader.readCounted().detached(), bytesCount: try reader.read())
    }
}

extension AttachmentCommand: ByteCodable {
    static let appendTag: UInt8 = 1

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .create(let id, let upload, let quotaBytes):
            writer.write(tag: 0, id, upload, quotaBytes)
        case .append(let id, let user, let offset, let bytes, let chunkEnd):
            writer.expect(bytes.count + 64)
            writer.write(tag: Self.appendTag, id, user, offset, bytes, chunkEnd)
        case .claim(let claim): writer.write(tag: 2, claim)
        case .release(let claims, let time): writer.write(tag: 3, time, claims)
        case .hold(let hold): writer.write(tag: 96, hold)
        case .withdraw(let hold): writer.write(tag: 97, hold)
        case .delete(let id, let user): writer.write(tag: 98, id, user)
        case .bucket(let command): writer.write(tag: 240, command)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.create)
        case Self.appendTag: self = try reader.readCase(Self.append)
        case 2: self = .claim(try reader.read())
        case 3:
            let time: WallTime = try reader.read()
            self = .release(try reader.readList(), madeBefore: time)
        case 96: self = .hold(try reader.read())
        case 97: self = .withdraw(try reader.read())
        case 98: self = try reader.readCase(Self.delete)
        case 240: self = .bucket(try reader.read())
        case let tag: throw reader.unknown("attachment command", tag: tag)
        }
    }
}
