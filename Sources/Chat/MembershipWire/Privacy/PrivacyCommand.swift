public import Base
public import ChatTypes

/// Commands about chat requests, which need the recipient's consent, and about privacy settings.
public enum PrivacyCommand: Hashable, Sendable {
    // The first three commands come from users. They make the chat a chat request for each
    // recipient who is not the actor's friend. Server keys and earlier formats use the plain
    // `MembershipCommand`s of the same names, which never do that.
    case createDirect(actor: UserID, other: UserID)
    case createGroup(CreateGroup)
    /// If `mayAdd` is false, it only changes the role of an existing member.
    case setMember(actor: UserID, chat: ChatID, user: UserID, role: ChatRole?, mayAdd: Bool)
    /// Returns the existing direct chat of the two users, and never creates one.
    case findDirect(actor: UserID, other: UserID)
    case accept(ChatID, by: UserID)
    case decline(ChatID, by: UserID)
    /// Declines all chat requests and the friend request of one sender.
    case declineAll(of: UserID, by: UserID)
    /// Changes the user's privacy settings.
    case choose(PrivacyChange, by: UserID)

    /// The plain command that does the same but makes no chat request; nil if there is none.
    public var withoutRequest: MembershipCommand? {
        switch self {
        case .createDirect(let actor, let other): .createDirect(actor: actor, other: other)
        case .createGroup(let group): .createGroup(group)
        case .setMember(let actor, let chat, let user, let role, let mayAdd):
            mayAdd ? .setMember(actor: actor, chat: chat, user: user, role: role) : nil
        case .findDirect, .accept, .decline, .declineAll, .choose: nil
        }
    }
}

/// A member has written in a chat, or has read a group chat. If the chat was a chat request to that
/// member, this accepts it.
public struct AnsweredChat: Hashable, Sendable {
    /// The most of these in one `MembershipCommand.answered`.
    public static let countMaximum = 4_096

    public var chat: ChatID
    public var user: UserID
    /// The chat's version, which counts its changes of members and settings, when the member wrote
    /// or read. If the member has since left and was added again, a late retry must not accept the
    /// new chat request.
    public var membersVersion: UInt64

    public init(chat: ChatID, user: UserID, membersVersion: UInt64) {
        self.chat = chat
        self.user = user
        self.membersVersion = membersVersion
    }
}

extension PrivacyCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .createDirect(let actor, let other): writer.write(tag: 0, actor, other)
        case .createGroup(let group): writer.write(tag: 1, group)
        case .setMember(let actor, let chat, let user, let role, let mayAdd):
            writer.write(tag: 2, actor, chat, user, role, mayAdd)
        case .accept(let chat, let user): writer.write(tag: 3, chat, user)
        case .decline(let chat, let user): writer.write(tag: 4, chat, user)
        case .declineAll(let sender, let user): writer.write(tag: 5, sender, user)
        case .choose(let change, let user): writer.write(tag: 6, change, user)
        case .findDirect(let actor, let other): writer.write(tag: 7, actor, other)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.createDirect)
        case 1: self = .createGroup(try reader.read())
        case 2: self = try reader.readCase(Self.setMember)
        case 3: self = try reader.readCase(Self.accept)
        case 4: self = try reader.readCase(Self.decline)
        case 5: self = try reader.readCase(Self.declineAll)
        case 6: self = try reader.readCase(Self.choose)
        case 7: self = try reader.readCase(Self.findDirect)
        case let tag: throw reader.unknown("privacy command", tag: tag)
        }
    }
}

extension AnsweredChat: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(chat, user, membersVersion) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, user, membersVersion) = try reader.readFields()
    }
}
