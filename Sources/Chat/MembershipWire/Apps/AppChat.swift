public import Base
public import ChatTypes

/// A chat as an app's server creates it.
public struct AppChat: Hashable, Sendable {
    public enum Members: Hashable, Sendable {
        case direct(actor: UserID, other: UserID)
        case group(CreateGroup)
    }

    public var members: Members
    /// The app's own id for the chat. If a chat has this id already, that chat is returned
    /// unchanged.
    public var external: Bytes?
    /// When an imported chat began.
    public var time: WallTime?
    /// The app's own JSON fields for the chat. Ignored if the chat exists already.
    public var data: AppData?
    /// Whether a new group chat takes over `external` from an old group chat that has no members.
    public var replacesEmptyGroup = false

    public init(_ members: Members, external: Bytes?, time: WallTime? = nil) {
        self.members = members
        self.external = external
        self.time = time
    }

    /// The command that creates the same chat without `external`, `time` and `data`. The same rules
    /// apply to both commands.
    public var plain: MembershipCommand {
        switch members {
        case .direct(let actor, let other): .createDirect(actor: actor, other: other)
        case .group(let group): .createGroup(group)
        }
    }

    /// The group chat to create in place of an empty one that has `external`; nil if no replacement
    /// is wanted. `reuses`, which asks for a chat with the same members, and the `Idempotency-Key`
    /// are dropped, because they could find an existing chat, with its history.
    public var replacement: CreateGroup? {
        guard replacesEmptyGroup, case .group(var group) = members else { return nil }
        (group.reuses, group.key) = (false, Bytes())
        return group
    }

    /// What a new chat stores: `data` without the fields that are `null`, or nil if none is left.
    public var storedData: AppData? {
        data.flatMap(AppData.empty.merging).flatMap { $0.isEmpty ? nil : $0 }
    }

    /// The command that creates this chat. It is one of the older cases `createDirect` and
    /// `createGroup` if they can express it, so that an older cluster format suffices.
    public var command: AppCommand {
        guard let external, data == nil, !replacesEmptyGroup else { return .createChat(self) }
        return switch members {
        case .direct(let actor, let other):
            .createDirect(actor: actor, other: other, external: external, time: time)
        case .group(let group): .createGroup(group, external: external, time: time)
        }
    }
}

extension AppCommand {
    /// Nil for a command that creates no chat.
    public var newChat: AppChat? {
        switch self {
        case .createChat(let chat): chat
        case .createGroup(let group, let external, let time):
            AppChat(.group(group), external: external, time: time)
        case .createDirect(let actor, let other, let external, let time):
            AppChat(.direct(actor: actor, other: other), external: external, time: time)
        default: nil
        }
    }
}

extension AppChat: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch members {
        case .direct(let actor, let other): writer.write(tag: 0, actor, other)
        case .group(let group): writer.write(tag: 1, group)
        }
        writer.write(external, time, data, replacesEmptyGroup)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: members = try reader.readCase(Members.direct)
        case 1: members = .group(try reader.read())
        case let tag: throw reader.unknown("kind of an app's chat", tag: tag)
        }
        (external, time, data, replacesEmptyGroup) = try reader.readFields()
    }
}
