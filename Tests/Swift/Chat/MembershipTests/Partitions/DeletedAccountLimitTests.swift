import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import TestSupport
import Testing

/// Each test fills a list in format 5, in one group. After `split`, the resident and most visitors
/// are in different groups.
@Suite("Deleted accounts and the limits of living ones")
struct DeletedAccountLimitTests {
    private static let full = MembershipReply.refused(.limitReached)

    private var cluster = SplitRegistry()
    private let resident: UserID
    private let newcomers: [UserID]

    init() throws {
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .fifth)
        resident = try cluster.register(0..<1)[0]
        newcomers = try cluster.register(1..<10)
    }

    @Test(.needsOptimizer)
    mutating func `each direct chat with an account that was deleted earlier gives room`() throws {
        let visitors = try fillChats(withVisitors: 8)
        try split()
        try delete(visitors)
        #expect(try run(.createDirect(actor: newcomers[0], other: resident)) == Self.full)
        finishUpgrade()
        for user in newcomers[..<8] { _ = try create(.createDirect(actor: user, other: resident)) }
        try restartAll()
        #expect(try run(.createDirect(actor: newcomers[8], other: resident)) == Self.full)
    }

    @Test(.needsOptimizer)
    mutating func `a deletion gives room at once, as for a request that is answered`() throws {
        let visitors = try fillChats(withVisitors: 8)
        try split()
        finishUpgrade()
        for (visitor, user) in zip(visitors, newcomers) {
            let chat = try create(.privacy(.createDirect(actor: user, other: resident)))
            try delete([visitor])
            _ = try run(.answered([AnsweredChat(chat: chat, user: resident, membersVersion: 1)]))
            try cluster.settle()
            #expect(try cluster.lookUp(.settings(of: resident, chat)) == .settings(ChatSettings()))
        }
    }

    @Test(.needsOptimizer)
    mutating func `requests of deleted accounts stay, and give room`() throws {
        let visitors = try register(RequestBound.chats.maximum)
        let chats = try visitors.map {
            try create(.privacy(.createDirect(actor: $0, other: resident)))
        }
        try delete([visitors[0]])
        try split()
        finishUpgrade()
        _ = try create(.privacy(.createDirect(actor: newcomers[0], other: resident)))
        try restartAll()
        let refusal = try run(.privacy(.createDirect(actor: newcomers[1], other: resident)))
        #expect(refusal == .refused(.tooManyRequests(to: resident, .chats)))
        #expect(try cluster.lookUp(.settings(of: resident, chats[0])) != .settings(ChatSettings()))
    }

    @Test mutating func `a full list of blocks loses only some of the deleted accounts`() throws {
        let visitors = try register(MembershipBounds.blockedMaximum)
        for visitor in visitors { _ = try run(.account(AccountCommand(resident, .block(visitor)))) }
        try delete(Array(visitors[100..<200]))
        try split()
        let block = MembershipCommand.account(AccountCommand(resident, .block(newcomers[0])))
        #expect(try run(block) == Self.full)
        finishUpgrade()
        #expect(try run(block) == .recorded)
        let left = [newcomers[0]] + Array(visitors[..<100]) + Array(visitors[164...])
        #expect(try cluster.lookUp(.blocked(by: resident)) == .blocked(left))
    }

    @Test(.needsOptimizer, arguments: ["ban", "silence"])
    mutating func `bans and silences of deleted accounts give room`(kind: String) throws {
        let (owner, end) = (resident, WallTime(milliseconds: cluster.now + 1_000_000))
        let chat = try create(
            .createGroup(CreateGroup(actor: owner, title: "", members: newcomers)))
        func restriction(of user: UserID) -> MembershipCommand {
            let change: GroupCommand.Change =
                kind == "ban" ? .ban(user) : .silence(user, until: end, role: nil)
            return .group(GroupCommand(change, in: chat, by: owner))
        }
        let visitors = try register(10_000)
        for visitor in visitors {
            var commands = [restriction(of: visitor)]
            if kind == "silence" {
                commands.insert(
                    .setMember(actor: owner, chat: chat, user: visitor, role: nil), at: 0)
                commands.append(.removeMember(actor: visitor, chat: chat, user: visitor))
            }
            for command in commands { try cluster.apply(command, at: 0) }
            while try cluster.deliverChange(of: chat) {}
        }
        try delete([visitors[7]])
        try split()
        finishUpgrade()
        _ = try create(restriction(of: newcomers[0]))
        #expect(try run(restriction(of: newcomers[1])) == Self.full)
    }

    @Test(.needsOptimizer)
    mutating func `answers stay bounded, however many visitors have come and gone`() throws {
        finishUpgrade()
        var archiving = ChatSettingsChange()
        archiving.isArchived = true
        var chats: [ChatID] = []
        for visitor in try register(MembershipBounds.chatSettingsMaximum + 2) {
            let chat = try create(.createDirect(actor: visitor, other: resident))
            try cluster.apply(.account(AccountCommand(resident, .setChat(chat, archiving))), at: 0)
            try cluster.apply(.account(AccountCommand(visitor, .delete)), at: 0)
            chats.append(chat)
        }
        let answer = try cluster.lookUp(.chatList(user: resident, since: .zero))
        guard case .chatList(let list) = answer else {
            throw SplitRegistry.Unexpected(outcome: .answer(answer))
        }
        #expect(list.count == chats.count && list.settings == Array(chats[2...]))
        #expect(try cluster.lookUp(.partition(.chats(of: resident))) == .partition(.chats([])))
    }

    private mutating func register(_ count: Int) throws -> [UserID] {
        try cluster.register(10..<10 + count)
    }

    /// With one group, the command's changes stay in the outbox, which saves time.
    private mutating func run(_ command: MembershipCommand) throws -> MembershipReply {
        try cluster.groups.count > 1 ? cluster.decide(command) : cluster.apply(command, at: 0)
    }

    private mutating func create(_ command: MembershipCommand) throws -> ChatID {
        let reply = try run(command)
        guard case .settled(let chat, _, _, _) = reply.settled else {
            throw SplitRegistry.Unexpected(outcome: .reply(reply))
        }
        return chat
    }

    private mutating func fillChats(withVisitors count: Int) throws -> [UserID] {
        let visitors = try register(count)
        for visitor in visitors { _ = try create(.createDirect(actor: visitor, other: resident)) }
        for _ in count..<MembershipBounds.chatsMaximum {
            _ = try create(.createGroup(CreateGroup(actor: resident, title: "", members: [])))
        }
        return visitors
    }

    private mutating func delete(_ users: [UserID]) throws {
        for user in users { _ = try run(.account(AccountCommand(user, .delete))) }
    }

    private mutating func split() throws {
        try cluster.settle()
        for place in [0, 1, 0] { try cluster.split(place) }
    }

    private mutating func finishUpgrade() {
        for place in cluster.groups.indices {
            cluster.groups[place].registry.rules.version = MachineRules.newestVersion(in: .sixth)
            cluster.groups[place].twin?.rules.version = MachineRules.newestVersion(in: .sixth)
        }
    }

    private mutating func restartAll() throws {
        for place in cluster.groups.indices {
            try cluster.restart(place)
            cluster.machines[place].checkInvariants()
        }
    }
}
