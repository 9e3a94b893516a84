import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import Testing

/// Each test creates its chats in one group. With `splitsCount` splits, the chats, their members
/// and their external ids then lie in different groups.
@Suite("Deleting a chat in the membership groups")
struct DeletedChatTests {
    private var cluster = SplitRegistry()
    private let users: [UserID]

    init() throws {
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .fourth)
        users = try cluster.register(0..<4)
    }

    private mutating func split(_ splitsCount: Int) throws {
        for _ in 0..<splitsCount {
            for place in cluster.groups.indices.reversed() { try cluster.split(place) }
        }
    }

    private mutating func create(_ command: MembershipCommand) throws -> ChatID {
        let reply = try cluster.decide(command)
        guard case .settled(let chat, _, _, _) = reply else {
            throw SplitRegistry.Unexpected(outcome: .reply(reply))
        }
        return chat
    }

    private var group: CreateGroup {
        CreateGroup(actor: users[0], title: "secret title", members: [users[1], users[2]])
    }

    /// - Parameter user: nil for a key.
    private func command(_ change: GroupCommand.Change, in chat: ChatID, by user: UserID? = nil)
        -> MembershipCommand
    {
        var command = GroupCommand(change, in: chat, by: user ?? users[3])
        command.isByKey = user == nil
        return .group(command)
    }

    /// Nil unless the reply says whether this call has deleted the chat.
    private mutating func delete(_ chat: ChatID, by user: UserID? = nil) throws -> Bool? {
        let reply = try cluster.decide(command(.delete, in: chat, by: user))
        return if case .settled(_, _, _, let isNew) = reply { isNew } else { nil }
    }

    private mutating func chats(of user: UserID) throws -> MembershipAnswer {
        try cluster.lookUp(.partition(.chats(of: user)))
    }

    /// Nil if a device with the oldest cursor would get a reset.
    private mutating func missedUpdates(of user: UserID) throws -> [UserUpdate]? {
        let answer: MembershipAnswer = try cluster.lookUp(.updates(of: user, since: LogIndex(1)))
        guard case .updates(let list) = answer, list.isComplete else { return nil }
        return list.updates
    }

    @Test("is for the owner, ends all memberships, and leaves no text", arguments: [0, 3])
    mutating func byOwner(splitsCount: Int) throws {
        let chat = try create(.createGroup(group))
        try cluster.decide(.setMember(actor: users[0], chat: chat, user: users[1], role: .admin))
        try split(splitsCount)
        #expect(
            try cluster.decide(command(.delete, in: chat, by: users[1])) == .refused(.notAllowed))
        #expect(try cluster.decide(command(.delete, in: chat, by: users[3])) == .refused(.notFound))
        cluster.effects = []
        #expect(try delete(chat, by: users[0]) == true)
        for user in users { #expect(try chats(of: user) == .partition(.chats([]))) }
        #expect(try delete(chat, by: users[0]) == false)
        try cluster.settle()
        for user in users[..<3] { #expect(cluster.effects.contains(.updated(user, .left(chat)))) }
        for place in cluster.groups.indices {
            try cluster.restart(place)
            cluster.machines[place].checkInvariants()
            let bytes = cluster.machines[place].snapshot.encode().array
            #expect(bytes.firstRange(of: Array("secret".utf8)) == nil)
        }
        let addition = command(.setMember(users[0], role: nil), in: chat)
        #expect(try cluster.decide(addition) == .refused(.notFound))
        #expect(try create(.createGroup(group)) != chat)
    }

    @Test("frees the external id, and only a key may do it then", arguments: [0, 3])
    mutating func externalID(splitsCount: Int) throws {
        let creation = MembershipCommand.app(.createGroup(group, external: "order-1", time: nil))
        let chat = try create(creation)
        try split(splitsCount)
        #expect(
            try cluster.decide(command(.delete, in: chat, by: users[0])) == .refused(.notAllowed))
        #expect(try delete(chat) == true)
        let next = try create(creation)
        #expect(try next != chat && create(creation) == next)
    }

    @Test("leaves only its id once its message group has freed it", arguments: [0, 2])
    mutating func freed(splitsCount: Int) throws {
        var ids: [ChatID] = []
        for number in 0..<70 {
            let external = Bytes("order-\(number)")
            ids.append(try create(.app(.createGroup(group, external: external, time: nil))))
        }
        let kept: ChatID = ids.remove(at: 5)
        try split(splitsCount)
        for chat in ids { #expect(try delete(chat) == true) }
        try cluster.settle()
        let freed: [FreedChat] = ids.map { FreedChat($0, formerMembers: users) }
        let missed: [UserUpdate]? = try missedUpdates(of: users[1])
        #expect(missed?.contains(.left(ids[0])) == true)
        #expect(try cluster.decide(.partition(.freeChats(freed))) == .recorded)
        try split(1)
        for place in cluster.groups.indices {
            try cluster.restart(place)
            cluster.machines[place].checkInvariants()
            let bytes = cluster.machines[place].snapshot.encode().array
            #expect(bytes.firstRange(of: Array("order-1".utf8)) == nil)
        }
        // A device that was away keeps its cursor, and learns the same as before.
        let missedLater: [UserUpdate]? = try missedUpdates(of: users[1])
        #expect(missedLater.map { Set($0) } == missed.map { Set($0) })
        let same = MembershipCommand.app(.createGroup(group, external: "order-5", time: nil))
        #expect(try create(same) == kept)
        #expect(try cluster.decide(command(.delete, in: ids[0])) == .refused(.notFound))
        let next: ChatID = try create(.createGroup(group))
        #expect(!ids.contains(next))
        // A message group that has lost the deletion must get it again.
        let machine = try #require(cluster.machines.first { $0.holds(ids[0]) })
        let image = ChatImage(kind: .group, history: .all, title: "", members: [])
        #expect(machine.compare(ChatDigest(chat: ids[0], version: 1, image: image)) == .undeleted)
        #expect(machine.compare(ChatDigest(freed: ids[0])) == .agrees)
    }

    @Test("frees the pair, and keeps its blocks", arguments: [0, 3])
    mutating func pair(splitsCount: Int) throws {
        let opening = MembershipCommand.createDirect(actor: users[1], other: users[2])
        let chat = try create(opening)
        try split(splitsCount)
        #expect(
            try cluster.decide(command(.delete, in: chat, by: users[1])) == .refused(.notAllowed))
        try cluster.decide(.account(AccountCommand(users[2], .block(users[1]))))
        cluster.effects = []
        #expect(try delete(chat) == true)
        #expect(cluster.effects.contains(.audienceChanged(of: users[2], [users[1]])))
        #expect(try cluster.decide(opening) == .refused(.notAllowed))
        try cluster.decide(.account(AccountCommand(users[2], .unblock(users[1]))))
        let next = try create(opening)
        for place in cluster.groups.indices { try cluster.restart(place) }
        #expect(try next != chat && create(opening) == next)
        #expect(try chats(of: users[2]) == .partition(.chats([next])))
    }

    @Test("makes the repeat of its creation fail")
    mutating func repeatedCreation() throws {
        var creation = group
        creation.key = "once"
        #expect(try delete(try create(.createGroup(creation))) == true)
        #expect(try cluster.decide(.createGroup(creation)) == .refused(.notFound))
    }

    @Test("holds after a loss if either group has it", arguments: [true, false])
    mutating func repair(isKnownHere: Bool) throws {
        let chat = try create(.createGroup(group))
        if isKnownHere { #expect(try delete(chat) == true) }
        try cluster.settle()
        let living = ChatImage(kind: .group, history: .all, title: "", members: [])
        let digest = ChatDigest(
            chat: chat, version: isKnownHere ? 1 : 5, image: isKnownHere ? living : .deleted)
        #expect(cluster.machines[0].compare(digest) == .differs)
        try cluster.apply(.timeline(.repair([digest])), at: 0)
        let change = try #require(cluster.machines[0].nextChange(of: chat))
        #expect(change.action == .repair(.deleted) && change.version > digest.version)
        #expect(try chats(of: users[1]) == .partition(.chats([])))
        try cluster.apply(.delivered(chat: chat, version: change.version, seq: .init(9)), at: 0)
        let repaired = ChatDigest(chat: chat, version: change.version, image: .deleted)
        #expect(cluster.machines[0].compare(repaired) == .agrees)
    }
}
