public import Base
public import ChatTypes

/// What needs the consent of a user, and how it is given or refused.
public enum PrivacyCommand: Hashable, Sendable {
    // The first three are a user's. Unlike the commands of keys and of earlier formats, they make
    // the chat a request to those who are not the actor's friends.
    case createDirect(actor: UserID, other: UserID)
    case createGroup(CreateGroup)
    /// Without `mayAdd`, it only changes roles.
    case setMember(actor: UserID, chat: ChatID, user: UserID, role: ChatRole?, mayAdd: Bool)
    /// Like `createDirect` for a chat that exists. It creates none.
    case findDirect(actor: UserID, other: UserID)
    case accept(ChatID, by: UserID)
    case decline(ChatID, by: UserID)
    /// All requests of one sender, for chats and for a friendship.
    case declineAll(of: UserID, by: UserID)
    case choose(PrivacyChange, by: UserID)

    /// The command that does the same without a request; nil if there is none.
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

/// A member has written in a chat, or has read a group. That accepts a request.
public struct AnsweredChat: Hashable, Sendable {
    /// In one command.
    public static let countMaximum = 4_096

    public var chat: ChatID
    public var user: UserID
    /// The chat's version then. A late repeat must not accept the request of a later addition.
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
