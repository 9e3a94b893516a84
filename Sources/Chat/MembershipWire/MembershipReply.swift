public import Base

/// The reply of `apply` to a `MembershipCommand`.
public enum MembershipReply: Hashable, Sendable {
    /// A reply that only an `AppCommand` can get.
    case app(AppReply)
    case registered(UserID)
    /// The device that `openDevice` has created or relabelled.
    case deviceOpened(DeviceID)
    /// The chat exists, and its message group must apply the change `version` before the caller is
    /// answered. `isNew` is false if an existing chat or member was found. Since
    /// `Feature.reportedChanges` it is also true for a new role, silence, ban, title or setting.
    case pending(chat: ChatID, version: UInt64, isNew: Bool)
    /// The chat exists, and its message group has applied the change `version` at `seq`.
    case settled(chat: ChatID, version: UInt64, seq: SequenceNumber, isNew: Bool)
    /// An invite was created, now or by an earlier call with the same idempotency key.
    case invited(InviteSecret)
    /// The command has succeeded, and has no result.
    case recorded
    case refused(MembershipRefusal)
    /// `generation` is the number by which tokens name the log-in. `revokedAt` is the log index of
    /// the revocation, if the new device has evicted another.
    case loggedIn(DeviceID, generation: UInt32, revokedAt: LogIndex?)
    /// The next refresh token has this serial number.
    case refreshed(serial: UInt32)
    /// Tokens were revoked at this log index. The caller is answered when all nodes know it.
    case revoked(at: LogIndex)
    /// A value of the user's own data is stored in this version.
    case stored(version: UInt64)
    /// The command has done only a part of its work, and the caller must send it again.
    case unfinished
    /// An intermediate reply for `AccountCall`, which runs a call across membership groups. It
    /// never reaches the caller.
    indirect case partition(PartitionReply)
    /// After a recovery, membership groups send each other again what they have decided, such as
    /// members and blocks. They do so in steps. `next` is the position of the next step; nil when
    /// all is sent.
    case resynchronised(next: UInt64?)
    /// How many MLS key packages the device has after it has stored some.
    case keyPackagesLeft(KeyPackageCount)
    /// The MLS key packages that a claim has got, ascending by user and device.
    case keyPackages([GivenKeyPackage])
    /// A log-in was begun or refreshed, and new tokens may be issued for it.
    indirect case opened(OpenedLogIn)
    /// A reply with a security notice attached, such as one of a new password. The caller's node
    /// sends the notice to hooks and mail, and gives the caller the inner reply.
    indirect case noticed(AccountNotice, MembershipReply)

    /// The revocation of which all nodes must know before the caller is answered.
    public var revocation: LogIndex? {
        switch self {
        case .app(let reply): reply.revocation
        case .revoked(let index): index
        case .loggedIn(_, _, let index): index
        case .opened(let logIn): logIn.revokedAt
        case .partition(.after(_, let reply)), .noticed(_, let reply): reply.revocation
        case .invited, .partition, .resynchronised, .keyPackagesLeft, .keyPackages: nil
        case .registered, .deviceOpened, .pending, .settled, .recorded, .refused, .refreshed,
            .stored, .unfinished:
            nil
        }
    }
}

public enum MembershipRefusal: Hashable, Sendable {
    case nameTaken
    case invalidField(String)
    /// The user or chat does not exist, or the actor is not in the chat. The client cannot tell
    /// these apart.
    case notFound
    case notAllowed
    case alreadyMember
    case notMember
    /// The user cannot join through an invite.
    case banned
    /// The user has left while forbidden to write, and cannot join through an invite until that
    /// silence ends.
    case silenced
    /// The group chat is frozen, so only a server key changes its members or settings.
    case frozen
    case limitReached
    case undecodable
    /// An operator has disabled the account.
    case disabled
    /// The password has changed since it was checked.
    case wrongPassword
    /// The token is not valid any more.
    case tokenRevoked
    case alreadyFriends
    /// The stored value has this version, and not the one that the command expects.
    case versionConflict(UInt64)
    /// A value of the user's own data is too long.
    case tooLarge
    /// The idempotency key was used for another request.
    case keyConflict
    /// Too many chat requests or friend requests already wait for this user.
    case tooManyRequests(to: UserID, RequestBound)
    /// A refusal that only an `AccessCommand` can get, for example one about a second factor.
    case access(AccessRefusal)
}

extension MembershipReply: ByteCodable {
    static let partitionTag: UInt8 = 96
    private static let noticedTag: UInt8 = 101

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .app(let reply): writer.write(tag: 80, reply)
        case .registered(let user): writer.write(tag: 0, user)
        case .deviceOpened(let device): writer.write(tag: 1, device)
        case .pending(let chat, let version, let isNew): writer.write(tag: 2, chat, version, isNew)
        case .settled(let chat, let version, let seq, let isNew):
            writer.write(tag: 3, chat, version, seq, isNew)
        case .invited(let secret): writer.write(tag: 64, secret)
        case .recorded: writer.write(tag: 4)
        case .refused(let refusal): writer.write(tag: 5, refusal)
        case .loggedIn(let device, let generation, let revocation):
            writer.write(tag: 6, device, generation, revocation)
        case .refreshed(let serial): writer.write(tag: 7, serial)
        case .revoked(let index): writer.write(tag: 8, index)
        case .stored(let version): writer.write(tag: 9, version)
        case .unfinished: writer.write(tag: 10)
        case .partition(let reply): writer.write(tag: Self.partitionTag, reply)
        case .resynchronised(let next): writer.write(tag: 97, next)
        case .keyPackagesLeft(let count): writer.write(tag: 98, count)
        case .keyPackages(let given): writer.write(tag: 99, given)
        case .opened(let logIn): writer.write(tag: 100, logIn)
        case .noticed(let notice, let reply): writer.write(tag: Self.noticedTag, notice, reply)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 80: self = .app(try reader.read())
        case 0: self = .registered(try reader.read())
        case 1: self = .deviceOpened(try reader.read())
        case 2: self = try reader.readCase(Self.pending)
        case 3: self = try reader.readCase(Self.settled)
        case 64: self = .invited(try reader.read())
        case 4: self = .recorded
        case 5: self = .refused(try reader.read())
        case 6: self = try reader.readCase(Self.loggedIn)
        case 7: self = .refreshed(serial: try reader.read())
        case 8: self = .revoked(at: try reader.read())
        case 9: self = .stored(version: try reader.read())
        case 10: self = .unfinished
        case Self.partitionTag: self = .partition(try reader.read())
        case 97: self = .resynchronised(next: try UInt64?(from: &reader))
        case 98: self = .keyPackagesLeft(try reader.read())
        case 99: self = .keyPackages(try reader.readList())
        case 100: self = .opened(try reader.read())
        case Self.noticedTag:
            let notice: AccountNotice = try reader.read()
            for tag in [Self.noticedTag, Self.partitionTag] { try reader.refuseNesting(of: tag) }
            self = .noticed(notice, try reader.read())
        case let tag: throw reader.unknown("membership reply", tag: tag)
        }
    }
}

extension MembershipRefusal: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .nameTaken: writer.write(tag: 0)
        case .invalidField(let name): writer.write(tag: 1, name)
        case .notFound: writer.write(tag: 2)
        case .notAllowed: writer.write(tag: 3)
        case .alreadyMember: writer.write(tag: 4)
        case .notMember: writer.write(tag: 5)
        case .banned: writer.write(tag: 64)
        case .silenced: writer.write(tag: 65)
        case .limitReached: writer.write(tag: 6)
        case .undecodable: writer.write(tag: 7)
        case .disabled: writer.write(tag: 8)
        case .wrongPassword: writer.write(tag: 9)
        case .tokenRevoked: writer.write(tag: 10)
        case .alreadyFriends: writer.write(tag: 11)
        case .versionConflict(let version): writer.write(tag: 12, version)
        case .tooLarge: writer.write(tag: 13)
        case .keyConflict: writer.write(tag: 14)
        case .tooManyRequests(let user, let bound): writer.write(tag: 96, user, bound)
        case .access(let refusal): writer.write(tag: 97, refusal)
        case .frozen: writer.write(tag: 252)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .nameTaken
        case 1: self = .invalidField(try reader.readCountedText())
        case 2: self = .notFound
        case 3: self = .notAllowed
        case 4: self = .alreadyMember
        case 5: self = .notMember
        case 64: self = .banned
        case 65: self = .silenced
        case 6: self = .limitReached
        case 7: self = .undecodable
        case 8: self = .disabled
        case 9: self = .wrongPassword
        case 10: self = .tokenRevoked
        case 11: self = .alreadyFriends
        case 12: self = .versionConflict(try reader.read())
        case 13: self = .tooLarge
        case 14: self = .keyConflict
        case 96: self = try reader.readCase(Self.tooManyRequests)
        case 97: self = .access(try reader.read())
        case 252: self = .frozen
        case let tag: throw reader.unknown("membership refusal", tag: tag)
        }
    }
}
