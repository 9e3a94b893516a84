import Base
import ChatTypes
import CrossGroup
import MembershipWire
import Testing

@Suite("Sealed groups")
struct SealedGroupTests {
    /// Creations of a plain and of a sealed group with the same members.
    private func prepare(groupsCount: Int) throws -> (SplitRegistry, [CreateGroup]) {
        var cluster = SplitRegistry()
        let users = try cluster.register(0..<5)
        for place in [0, 1, 0].prefix(groupsCount - 1) { try cluster.split(place) }
        // A chat begins in its creator's group, and `reuse` searches from the smallest member's.
        let home = cluster.place(of: .inAccounts(users[0]))
        let actor = users.first { cluster.place(of: .inAccounts($0)) != home } ?? users[1]
        var both = Array(repeating: CreateGroup(actor: actor, title: "", members: users), count: 2)
        both[1].isSealed = true
        return (cluster, both)
    }

    private func chat(in reply: MembershipReply) throws -> ChatID {
        guard case .settled(let chat, _, _, _) = reply else {
            throw SplitRegistry.Unexpected(outcome: .reply(reply))
        }
        return chat
    }

    @Test("the message group learns that a group is sealed, also from a snapshot's outbox")
    func creation() throws {
        var registry = try Registry.upgraded(users: 1)
        var group = CreateGroup(actor: UserID(1), title: "", members: [])
        _ = try registry.apply(.createGroup(group))
        group.isSealed = true
        _ = try registry.apply(.createGroup(group))
        let flags: [Bool?] = try registry.restored().outbox().map { change in
            if case .create(_, _, _, _, _, let isSealed, _) = change.action {
                isSealed
            } else {
                nil
            }
        }
        #expect(flags == [false, true])
        let edit = GroupEdit(settings: GroupSettings(isSealed: true))
        let sealing = GroupCommand(.edit(edit), in: ChatID(1), by: UserID(1))
        #expect(try registry.apply(.group(sealing)) == .refused(.invalidField("sealed")))
    }

    @Test("`reuse` finds only a group of the same kind", arguments: [1, 4], [0, 1])
    func reuse(groupsCount: Int, first: Int) throws {
        var (cluster, both) = try prepare(groupsCount: groupsCount)
        let older = try chat(in: cluster.decide(.createGroup(both[first])))
        let edit = GroupEdit(settings: GroupSettings(expireSeconds: 60))
        try cluster.decide(.group(GroupCommand(.edit(edit), in: older, by: both[0].actor)))
        for place in both.indices { both[place].reuses = true }
        let newer = try chat(in: cluster.decide(.createGroup(both[1 - first])))
        #expect(newer != older)
        for place in cluster.groups.indices { try cluster.restart(place) }
        #expect(try chat(in: cluster.decide(.createGroup(both[first]))) == older)
        #expect(try chat(in: cluster.decide(.createGroup(both[1 - first]))) == newer)
    }

    @Test("an idempotency key answers only for the same kind", arguments: [1, 4], [0, 1])
    func idempotencyKey(groupsCount: Int, first: Int) throws {
        var (cluster, both) = try prepare(groupsCount: groupsCount)
        for place in both.indices { both[place].key = "key" }
        let created = try chat(in: cluster.decide(.createGroup(both[first])))
        #expect(try cluster.decide(.createGroup(both[1 - first])) == .refused(.keyConflict))
        #expect(try chat(in: cluster.decide(.createGroup(both[first]))) == created)
    }

    @Test("an external id answers only for the same kind", arguments: [1, 4], [0, 1])
    func externalID(groupsCount: Int, first: Int) throws {
        var (cluster, both) = try prepare(groupsCount: groupsCount)
        for external: Bytes in ["a", "b", "c", "d"] {
            let commands = both.map { MembershipCommand.app(.createGroup($0, external: external)) }
            let created = try chat(in: cluster.decide(commands[first]))
            #expect(try cluster.decide(commands[1 - first]) == .refused(.invalidField("sealed")))
            #expect(try chat(in: cluster.decide(commands[first])) == created)
        }
    }
}
