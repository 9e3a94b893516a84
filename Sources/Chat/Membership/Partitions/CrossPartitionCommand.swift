internal import Base
internal import ChatTypes
internal import MembershipWire

/// What one partition tells another about a decision (see `AccountCall`).
///
/// If both partitions are in one membership group, this command is applied at once, in the same log
/// entry as the decision. Otherwise it waits in the sender's `CrossPartitionQueue`. The receiver
/// cannot refuse it, because the decision is committed. If it no longer fits the receiver's state,
/// the receiver sends back a command that undoes the decision: for example, a deleted account
/// leaves the group chat that has just added it.
///
/// A "pair" is two users. The partition of the user with the smaller id decides their friendship
/// and whether they have a direct chat. A "key" is a `UniqueKey`, such as a name, and a `Pointer`
/// says which user or chat has it.
enum CrossPartitionCommand: Hashable, Sendable {
    // From a chat to a member.

    /// Adds the chat to the user's chat list. `peer` is the other member of a direct chat. If
    /// `sender` is set, the chat may be a chat request.
    case list(ChatID, for: UserID, peer: UserID?, sender: UserID?)
    /// Removes the chat from the user's chat list.
    case unlist(ChatID, for: UserID)
    /// The message group has applied the member's removal.
    case left(ChatID, by: UserID)
    /// The member has written or read in the chat. If it is a chat request, that accepts it.
    case answered(ChatID, by: UserID)
    /// The sender opens a direct chat that the user has declined, which is a new chat request.
    case askAgain(ChatID, of: UserID, sender: UserID)

    // From a user to a chat.

    /// The user leaves a group chat, for example after declining it or because the account is
    /// deleted.
    case leave(ChatID, by: UserID)
    /// Reports that the chat is in the user's chat list. The chat's group stores the `MemberMarks`
    /// (whether the user is a bot or disabled), or answers with `unlist` if the user is no member.
    case listed(ChatID, by: UserID, MemberMarks)
    /// The user's devices have changed. Chats that are not end-to-end encrypted ignore it.
    case devices(ChatID, of: UserID, DeviceChange)

    // From a user to a pair.

    /// Says whether the other user may write in the pair's direct chat.
    case right(WritingRight)
    /// Ends a friendship or a friend request. With `declined`, it ends only a friend request that
    /// the second user has sent to the first.
    case endRelation(of: UserID, with: UserID, FriendChange)
    /// Asks the pair's partition to send the first user a `relation` command again, to repair
    /// differences after a group has lost entries.
    case checkRelation(of: UserID, with: UserID)

    // From a pair to its direct chat, or to one of its users.

    /// Forwards `right` to the direct chat.
    case mayWrite(ChatID, WritingRight)
    /// Tells the user `of` the state of the friendship; nil if there is none.
    case relation(of: UserID, with: UserID, FriendRelation?, FriendChange)
    /// The user has declined a friend request of the sender.
    case declined(by: UserID, sender: UserID)

    // From the user or chat that has a key to the key's partition.

    /// Makes the key point to a user or chat, unless it has another owner.
    case point(UniqueKey, Pointer)
    /// Takes a push token from its previous owner.
    case take(UniqueKey, Pointer)
    /// The user or chat with this id gives up the key.
    case release(UniqueKey, by: UInt64)
    /// Moves an external id to a new chat in one step, so that no other creation finds it free in
    /// between. The old chat's partition sends it, so it arrives before any later `release` by that
    /// chat.
    case move(UniqueKey, from: ChatID, to: ChatID)
    /// Frees a key that was reserved for a command, because that command has created nothing.
    case dropClaim(UniqueKey)
    /// The account that had this external id was deleted, see `EndedIdentities`.
    case identityEnded(UniqueKey, of: UserID)

    // From the partition of a key.

    /// Forwards a command for which the key is reserved. `context.referral` names the partition
    /// that must execute it.
    indirect case claimed(MembershipCommand, CallContext)
    /// Another user has registered the push token.
    case dropPush(UniqueKey, Pointer)
    /// Asks whether this user or chat still has the key. If not, the pointer is released, and
    /// `rival` gets the key.
    case checkKey(UniqueKey, of: UInt64, rival: Pointer?)

    /// Tells the partition of a group chat's creator which chat to return for retries with this
    /// `Idempotency-Key`.
    case created(by: UserID, key: Bytes, FoundChat)
    /// Tells the partition that stores abuse reports to remove their copies of this user's
    /// messages.
    case erased(UserID)
    /// Tells a user that the other member of a direct chat is deleted.
    case peerDeleted(UserID, of: UserID)

    /// The two partitions of the command. Commands from one partition to another keep their order.
    /// The sender is nil if the order does not matter. The group then queues the command as if its
    /// first partition had sent it, so it has a number like any other, and is applied only once.
    var ends: (sender: PartitionID?, receiver: PartitionID) {
        switch self {
        case .list(let chat, let user, _, _), .unlist(let chat, let user),
            .left(let chat, let user), .answered(let chat, let user),
            .askAgain(let chat, let user, _):
            (.inAccounts(chat), .inAccounts(user))
        case .leave(let chat, let user), .listed(let chat, let user, _),
            .devices(let chat, let user, _):
            (.inAccounts(user), .inAccounts(chat))
        case .right(let right): (.inAccounts(right.giver), right.pair.partition)
        case .endRelation(let user, let other, _), .checkRelation(let user, let other):
            (.inAccounts(user), DirectPair(user, other).partition)
        case .mayWrite(let chat, let right): (right.pair.partition, .inAccounts(chat))
        case .relation(let user, let other, _, _), .declined(let user, let other):
            (DirectPair(user, other).partition, .inAccounts(user))
        case .point(let key, let pointer), .take(let key, let pointer):
            (.inAccounts(id: pointer.id), key.partition)
        case .release(let key, let id): (.inAccounts(id: id), key.partition)
        case .move(let key, let chat, _): (.inAccounts(chat), key.partition)
        case .identityEnded(let key, let user): (.inAccounts(user), key.partition)
        case .dropClaim(let key): (nil, key.partition)
        // `referral` is always set in this command, so the fallback does not matter.
        case .claimed(_, let context): (nil, context.referral?.partition ?? .moderation)
        case .dropPush(let key, let pointer): (key.partition, .inAccounts(id: pointer.id))
        case .checkKey(let key, let id, _): (key.partition, .inAccounts(id: id))
        case .created(let user, _, _): (nil, .inAccounts(user))
        case .erased(let user): (.inAccounts(user), .moderation)
        case .peerDeleted(let peer, let user): (.inAccounts(peer), .inAccounts(user))
        }
    }
}

/// Whether `giver` lets `writer` write in their direct chat. A block, a declined chat request or
/// the deletion of the giver's account withdraws the right.
struct WritingRight: Hashable, Sendable {
    let giver: UserID
    let writer: UserID
    let mayWrite: Bool
    /// False if the chat should know this right already, as after a retry.
    let isNew: Bool

    var pair: DirectPair { DirectPair(giver, writer) }
}

/// The flags that a chat must know of a member whose account is in another group. They have nothing
/// to do with read marks.
struct MemberMarks: OptionSet, Hashable, Sendable {
    static let disabled = MemberMarks(rawValue: 1)
    static let bot = MemberMarks(rawValue: 2)
    /// The other member of the direct chat does not accept this member's messages.
    static let unheard = MemberMarks(rawValue: 4)

    let rawValue: UInt8
}

extension WritingRight: ByteCodable {
    func encode(into writer: inout ByteWriter) {
        writer.write(giver, self.writer, mayWrite, isNew)
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        (giver, writer, mayWrite, isNew) = try reader.readFields()
    }
}

extension MemberMarks: ByteCodable {}

extension CrossPartitionCommand: ByteCodable {
    /// The bytes with which each encoded `dropPush` of this key begins, whatever its pointer. With
    /// them the caller finds such commands in a queue without decoding any.
    static func startOfDrop(of key: UniqueKey) -> [UInt8] {
        let pointer = Pointer.claim
        return dropPush(key, pointer).encoded().array.dropLast(pointer.encoded().count)
    }

    func encode(into writer: inout ByteWriter) {
        switch self {
        case .list(let chat, let user, let peer, let sender):
            writer.write(tag: 0, chat, user, peer, sender)
        case .unlist(let chat, let user): writer.write(tag: 1, chat, user)
        case .left(let chat, let user): writer.write(tag: 2, chat, user)
        case .answered(let chat, let user): writer.write(tag: 3, chat, user)
        case .askAgain(let chat, let user, let sender): writer.write(tag: 4, chat, user, sender)
        case .leave(let chat, let user): writer.write(tag: 5, chat, user)
        case .listed(let chat, let user, let marks): writer.write(tag: 6, chat, user, marks)
        case .devices(let chat, let user, let change): writer.write(tag: 32, chat, user, change)
        case .right(let right): writer.write(tag: 7, right)
        case .endRelation(let user, let other, let change):
            writer.write(tag: 8, user, other, change)
        case .checkRelation(let user, let other): writer.write(tag: 9, user, other)
        case .mayWrite(let chat, let right): writer.write(tag: 10, chat, right)
        case .relation(let user, let other, let relation, let change):
            writer.write(tag: 11, user, other, relation, change)
        case .declined(let user, let sender): writer.write(tag: 12, user, sender)
        case .point(let key, let pointer): writer.write(tag: 13, key, pointer)
        case .take(let key, let pointer): writer.write(tag: 14, key, pointer)
        case .release(let key, let id): writer.write(tag: 15, key, id)
        case .move(let key, let old, let new): writer.write(tag: 170, key, old, new)
        case .dropClaim(let key): writer.write(tag: 16, key)
        case .claimed(.app(let command), let context): writer.write(tag: 17, command, context)
        case .claimed(let command, let context): writer.write(tag: 22, command, context)
        case .identityEnded(let key, let user): writer.write(tag: 23, key, user)
        case .dropPush(let key, let pointer): writer.write(tag: 18, key, pointer)
        case .checkKey(let key, let id, let rival): writer.write(tag: 19, key, id, rival)
        case .created(let user, let key, let chat): writer.write(tag: 20, user, key, chat)
        case .erased(let user): writer.write(tag: 21, user)
        case .peerDeleted(let peer, let user): writer.write(tag: 24, peer, user)
        }
    }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.list)
        case 1: self = try reader.readCase(Self.unlist)
        case 2: self = try reader.readCase(Self.left)
        case 3: self = try reader.readCase(Self.answered)
        case 4: self = try reader.readCase(Self.askAgain)
        case 5: self = try reader.readCase(Self.leave)
        case 6: self = try reader.readCase(Self.listed)
        case 7: self = .right(try reader.read())
        case 8: self = try reader.readCase(Self.endRelation)
        case 9: self = try reader.readCase(Self.checkRelation)
        case 10: self = try reader.readCase(Self.mayWrite)
        case 11: self = try reader.readCase(Self.relation)
        case 12: self = try reader.readCase(Self.declined)
        case 13: self = try reader.readCase(Self.point)
        case 14: self = try reader.readCase(Self.take)
        case 15: self = try reader.readCase(Self.release)
        case 16: self = .dropClaim(try reader.read())
        case 17: self = .claimed(.app(try reader.read()), try reader.read())
        case 18: self = try reader.readCase(Self.dropPush)
        case 19: self = try reader.readCase(Self.checkKey)
        case 20: self = try reader.readCase(Self.created)
        case 21: self = .erased(try reader.read())
        case 22: self = try reader.readCase(Self.claimed)
        case 23: self = try reader.readCase(Self.identityEnded)
        case 24: self = try reader.readCase(Self.peerDeleted)
        case 32: self = try reader.readCase(Self.devices)
        case 170: self = try reader.readCase(Self.move)
        case let tag: throw reader.unknown("cross-partition command", tag: tag)
        }
    }
}
