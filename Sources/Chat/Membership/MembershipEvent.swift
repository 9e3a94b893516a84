public import Base
public import ChatTypes
public import MembershipWire

/// What the leader of the membership group streams to other nodes.
public enum MembershipEvent: Hashable, Sendable {
    /// Something has changed for one user, such as a chat's muting. For the nodes on which the user
    /// has a socket. A change of a friendship or a block also goes to the other user's nodes. That
    /// user is not told, but may lose the right to see the first user's presence.
    case updated(UserID, UserUpdate)
    /// For every node.
    case revoked(Revocation)
    /// All tokens are invalid. For every node, which then reads the revocations again, and with
    /// them the new token epoch, a number that each token's signature covers.
    case tokensVoided
    /// For the nodes on which one of the listed users has a socket. These nodes check again whether
    /// the listed users may see the presence of the user `of`.
    case audienceChanged(of: UserID, [UserID])
    /// An event that matters for the account's security, such as a new password. For the nodes on
    /// which the user has a socket. The log-in `except` has caused the event, and is not told.
    case accountChanged(UserID, AccountEvent, except: LogInID?)

    /// Roughly the number of bytes that `encode(into:)` writes.
    public var encodedBytesEstimate: Int {
        switch self {
        case .updated, .tokensVoided, .accountChanged: 128
        case .revoked(let revocation):
            64 + (revocation.valid.count + revocation.living.count) * 12
        case .audienceChanged(_, let watchers): 32 + watchers.count * 8
        }
    }
}

extension MembershipMachine {
    /// The event that one node gets for an effect; nil if it gets none. `isHere` says which users
    /// have a socket on that node.
    public func effect(
        of effect: MembershipEffect, where isHere: (UserID) -> Bool
    ) -> MembershipEvent? {
        switch effect {
        case .updated(let user, .friend(let other, let change)) where isHere(other):
            .updated(user, .friend(other, change))
        case .updated(let user, let update): isHere(user) ? .updated(user, update) : nil
        case .revoked(let revocation): .revoked(revocation)
        case .tokensVoided: .tokensVoided
        case .audienceChanged(let user, let watchers):
            watchers.contains(where: isHere)
                ? .audienceChanged(of: user, watchers.filter(isHere)) : nil
        case .accountChanged(let user, let event, let logIn):
            isHere(user) ? .accountChanged(user, event, except: logIn) : nil
        case .outbox, .listChanged, .commandQueued, .friendRequested, .countingChanged: nil
        }
    }

    /// Writes the bytes of `effect(of:where:)`. Returns false if there is no event.
    public func encodeEffect(
        of effect: MembershipEffect, where isHere: (UserID) -> Bool, into writer: inout ByteWriter
    ) -> Bool {
        guard let event = self.effect(of: effect, where: isHere) else { return false }
        writer.write(event)
        return true
    }
}

extension MembershipEvent: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .updated(let user, let update): writer.write(tag: 0, user, update)
        case .revoked(let revocation): writer.write(tag: 1, revocation)
        case .tokensVoided: writer.write(tag: 96)
        case .audienceChanged(let user, let watchers): writer.write(tag: 97, user, watchers)
        case .accountChanged(let user, let event, let logIn):
            writer.write(tag: 98, user, event, logIn)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.updated)
        case 1: self = .revoked(try reader.read())
        case 96: self = .tokensVoided
        case 97: self = try reader.readCase(Self.audienceChanged)
        case 98: self = try reader.readCase(Self.accountChanged)
        case let tag: throw reader.unknown("membership event", tag: tag)
        }
    }
}
