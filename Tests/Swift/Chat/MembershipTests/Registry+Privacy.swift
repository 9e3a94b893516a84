import Base
import ChatTypes
import Membership
import MembershipWire

extension Registry {
    static let dayMilliseconds: Int64 = 24 * 3_600_000

    /// A registry in format 3.
    static func upgraded(users: Int) throws -> Registry {
        var registry = try Registry(users: users)
        registry.upgrade()
        return registry
    }

    mutating func upgrade() {
        rules.version = MachineRules.newestVersion(in: .third)
        rules.timelines.begin(
            Timeline(
                id: TimelineID(1), cause: .upgrade, era: .first, shared: .zero,
                time: WallTime(milliseconds: now)))
        machine.follow(rules)
    }

    @discardableResult
    mutating func privacy(_ command: PrivacyCommand) throws -> MembershipReply {
        try apply(.privacy(command))
    }

    @discardableResult
    mutating func askDirect(_ actor: UInt64, _ other: UInt64) throws -> MembershipReply {
        try privacy(.createDirect(actor: UserID(actor), other: UserID(other)))
    }

    @discardableResult
    mutating func askGroup(by actor: UInt64, _ members: [UInt64]) throws -> MembershipReply {
        try privacy(
            .createGroup(
                CreateGroup(actor: UserID(actor), title: "", members: members.map { UserID($0) })))
    }

    @discardableResult
    mutating func askToJoin(_ user: UInt64, by actor: UInt64, mayAdd: Bool = true) throws
        -> MembershipReply
    {
        try privacy(
            .setMember(
                actor: UserID(actor), chat: ChatID(1), user: UserID(user), role: nil, mayAdd: mayAdd
            ))
    }

    mutating func makeFriends(_ one: UInt64, _ other: UInt64) throws {
        _ = try change(one, .requestFriend(UserID(other)))
        _ = try change(other, .acceptFriend(UserID(one)))
    }

    mutating func choose(_ change: PrivacyChange, by user: UInt64) throws {
        try privacy(.choose(change, by: UserID(user)))
    }

    func request(to user: UInt64, in chat: UInt64 = 1) throws -> ChatRequest? {
        guard case .settings(let found) = try ask(.settings(of: UserID(user), ChatID(chat))) else {
            return nil
        }
        return found.request
    }

    func presence(of user: UInt64, isShownTo watcher: UInt64) throws -> Bool {
        try ask(.visible([UserID(user)], to: UserID(watcher))) != .visible([])
    }

    /// Delivers all changes, and returns what they said about the right to write.
    mutating func deliverRights() throws -> [MembershipChange.Action] {
        var rights: [MembershipChange.Action] = []
        while !announced.isEmpty {
            let record = announced.removeFirst()
            if case .mayWrite = record.action { rights.append(record.action) }
            _ = try deliver(record.chat.rawValue, version: record.version, seq: record.version)
        }
        return rights
    }
}
