public import Base
public import ChatTypes

/// A question about the accounts and keys of apps, or about moderation.
public enum AppQuery: Hashable, Sendable {
    /// Asks for the account with this external id, which is the app's own id for a user. Answered
    /// with `MembershipAnswer.account`.
    case user(external: Bytes)
    /// Asks for the valid server key with this hash, and whether it may act for the user. Without a
    /// user, the key acts as its bot.
    case key(hash: Bytes, for: UserID?)
    /// Lists the valid server keys.
    case keys
    /// Lists accounts, the highest ids first.
    case accounts(before: UserID, limit: UInt16)
    /// Lists what users have reported to the operator, the newest first.
    case reports(before: ReportID, limit: UInt16)
    /// The oldest reports that still have to be delivered to the hook with this name.
    case backlog(hook: String)
    /// Audit entries, the newest first. Without an actor, it lists the entries of all actors.
    case audit(of: AuditActor?, before: UInt64, limit: UInt16)
    /// The users and chats that have these external ids.
    case owners(users: [Bytes], chats: [Bytes])
    /// The external ids of these users and chats. A chat whose external id was freed, as by its
    /// deletion, is still listed with that id.
    case externalIDs(users: [UserID], chats: [ChatID])
    /// Like `accounts`, but only those whose name or display name has words that begin with the
    /// words of the text. It reads a bounded number of accounts.
    case matchingAccounts(String, before: UserID, limit: UInt16)
}

/// The kinds of answer that only an `AppQuery` can get. The others are in `MembershipAnswer`.
public enum AppAnswer: Hashable, Sendable {
    case key(ServerKey, KeySubject)
    case keys([ServerKey])
    case accounts([ListedAccount])
    case reports([Report])
    case audit([AuditEntry])
    /// Answers `owners` and `externalIDs`. It leaves out what was not found, and has no order.
    case externalIDs(users: [ExternalID<UserID>], chats: [ExternalID<ChatID>])
    /// `next` is the `before` that continues the search; nil if all accounts were read.
    case matchingAccounts([ListedAccount], next: UserID?)
}

extension AppQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .user(let external): writer.write(tag: 0, external)
        case .key(let hash, let user): writer.write(tag: 1, hash, user)
        case .keys: writer.write(tag: 2)
        case .accounts(let end, let limit): writer.write(tag: 110, end, limit)
        case .reports(let end, let limit): writer.write(tag: 3, end, limit)
        case .backlog(let hook): writer.write(tag: 4, hook)
        case .audit(let actor, let end, let limit): writer.write(tag: 5, actor, end, limit)
        case .owners(let users, let chats): writer.write(tag: 170, users, chats)
        case .externalIDs(let users, let chats): writer.write(tag: 171, users, chats)
        case .matchingAccounts(let text, let end, let limit):
            writer.write(tag: 210, text, end, limit)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .user(external: try reader.readCounted())
        case 1: self = try reader.readCase(Self.key)
        case 2: self = .keys
        case 110: self = try reader.readCase(Self.accounts)
        case 3: self = try reader.readCase(Self.reports)
        case 4: self = .backlog(hook: try reader.readCountedText())
        case 5: self = try reader.readCase(Self.audit)
        case 170: self = try reader.readCase(Self.owners)
        case 171: self = try reader.readCase(Self.externalIDs)
        case 210: self = try reader.readCase(Self.matchingAccounts)
        case let tag: throw reader.unknown("query of apps", tag: tag)
        }
    }
}

extension AppAnswer: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .key(let key, let subject): writer.write(tag: 0, key, subject)
        case .keys(let keys): writer.write(tag: 1, keys)
        case .accounts(let accounts): writer.write(tag: 110, accounts)
        case .reports(let reports): writer.write(tag: 2, reports)
        case .audit(let entries): writer.write(tag: 3, entries)
        case .externalIDs(let users, let chats): writer.write(tag: 170, users, chats)
        case .matchingAccounts(let accounts, let next): writer.write(tag: 210, accounts, next)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.key)
        case 1: self = .keys(try reader.readList())
        case 110: self = .accounts(try reader.readList())
        case 2: self = .reports(try reader.readList())
        case 3: self = .audit(try reader.readList())
        case 170: self = try reader.readCase(Self.externalIDs)
        case 210: self = try reader.readCase(Self.matchingAccounts)
        case let tag: throw reader.unknown("answer to apps", tag: tag)
        }
    }
}
