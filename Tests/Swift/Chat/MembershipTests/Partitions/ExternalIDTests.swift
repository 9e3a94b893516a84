import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import Testing

@Suite("The app's ids in one group and in several")
struct ExternalIDTests {
    private struct Shop {
        var cluster = SplitRegistry()
        var users: [UserID] = []

        init(splitsCount: Int) throws {
            cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .fourth)
            for place in 0..<splitsCount { try cluster.split(place) }
            users = try cluster.register(0..<4)
        }

        mutating func open(
            _ external: Bytes, by actor: UserID, with members: [UserID] = [], replacing: Bool = true
        ) throws -> MembershipReply {
            let group = CreateGroup(
                actor: actor, title: "", members: members, reuses: true, key: external)
            var chat = AppChat(.group(group), external: external)
            chat.replacesEmptyGroup = replacing
            return try cluster.decide(.app(chat.command))
        }

        mutating func found(_ query: AppQuery) throws -> [ExternalID<ChatID>] {
            guard case .app(.externalIDs(_, let chats)) = try cluster.lookUp(.app(query)) else {
                return []
            }
            return chats.sorted { $0.owner < $1.owner }
        }

        mutating func owner(of external: Bytes) throws -> ChatID {
            let chats = try found(.owners(users: [external], chats: [external, "unknown"]))
            try #require(chats.count == 1)
            return chats[0].owner
        }
    }

    /// A group forwards calls from its first partition, which also sends the blocks of its users.
    @Test("a user in a group's first partition gets direct chats with the app's ids")
    func directChatsOfFirstPartition() throws {
        let user = try #require(
            (UInt64(20)...).lazy.map { UserID($0) }.first {
                PartitionID.inAccounts($0).rawValue % (Limits.partitionsCount / 2) == 0
            })
        func openChats(in format: ClusterFormat) throws {
            var cluster = SplitRegistry()
            cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: format)
            let others = try cluster.register(0..<Int(user.rawValue)).prefix(16)
            try cluster.split(0)
            for other in others {
                let external = Bytes("order/\(other.rawValue)")
                let reply = try cluster.decide(
                    .app(.createDirect(actor: other, other: user, external: external)))
                #expect(reply.isNew == true)
            }
        }
        try openChats(in: .eighth)
        // Nodes of the previous release apply the same log, so its rule must stay.
        #expect(throws: SplitRegistry.Endless.self) { try openChats(in: .seventh) }
    }

    @Test("the id of a group without members moves to a new one", arguments: [0, 1, 3])
    func moving(splitsCount: Int) throws {
        var shop = try Shop(splitsCount: splitsCount)
        for (number, user) in (shop.users + shop.users).enumerated() {
            let id = Bytes("order/\(number)")
            #expect(try shop.open(id, by: user).isNew == true)
            let old = try shop.owner(of: id)
            #expect(try shop.open(id, by: user).isNew == false)
            try shop.cluster.decide(.removeMember(actor: user, chat: old, user: user))

            #expect(try shop.open(id, by: user, replacing: false).isNew == false)
            let refusal = try shop.open(id, by: user, with: [UserID(KnownIDs.nobody)])
            #expect(refusal == .refused(.notFound))
            #expect(try shop.owner(of: id) == old)

            #expect(try shop.open(id, by: user).isNew == true)
            let new = try shop.owner(of: id)
            #expect(new != old && shop.cluster.queuedCommandsCount == 0)
            #expect(try shop.open(id, by: user).isNew == false)
            if number == 5 { try shop.cluster.split(0) }
            for place in shop.cluster.groups.indices { try shop.cluster.restart(place) }
            #expect(try shop.owner(of: id) == new)
            let texts = try shop.found(.externalIDs(users: [], chats: [old, new])).map(\.text)
            #expect(texts == [id, id])
            // Otherwise `reuses` would find this group for the user's next order.
            try shop.cluster.decide(.removeMember(actor: user, chat: new, user: user))
        }
        for machine in shop.cluster.machines { machine.checkInvariants() }
    }

    @Test("the id is never free while a second move overtakes the first")
    func overtaking() throws {
        var shop = try Shop(splitsCount: 0)
        let user = shop.users[0]
        let isLow = { (partition: PartitionID) in partition.rawValue < 512 }
        let ids = (0..<20).map { Bytes("order/\($0)") }
        let id = try #require(ids.first { isLow(.inAccounts(key: $0)) != isLow(.inAccounts(user)) })
        // The key makes the user's group create the chat, while the other group decides the id.
        try shop.cluster.split(0)
        _ = try shop.open(id, by: user)
        var chats = [try shop.owner(of: id)]
        let home = shop.cluster.place(of: .inAccounts(user))
        var next = AppChat(.group(CreateGroup(actor: user, title: "", members: [])), external: id)
        next.replacesEmptyGroup = true
        for step in 0..<2 {
            try shop.cluster.apply(
                .removeMember(actor: user, chat: chats[step], user: user), at: home)
            let reply = try shop.cluster.apply(.app(next.command), at: home)
            guard case .pending(let chat, _, true) = reply.decision else {
                throw SplitRegistry.Unexpected(outcome: .reply(reply))
            }
            chats.append(chat)
        }
        func place(of number: Int) -> Int { shop.cluster.place(of: .inAccounts(chats[number])) }
        for _ in 0..<10 where place(of: 0) == place(of: 1) { try shop.cluster.split(place(of: 0)) }
        let receiver = shop.cluster.place(of: .inAccounts(key: id))
        for sender in [place(of: 1), place(of: 0)] {
            try shop.cluster.deliver(try #require(shop.cluster.parcel(from: sender, to: receiver)))
            #expect(try shop.owner(of: id) == chats[2])
        }
        try shop.cluster.settle()
        #expect(try shop.owner(of: id) == chats[2])
    }

    @Test("one look-up finds the users of all groups, in both directions", arguments: [0, 3])
    func users(splitsCount: Int) throws {
        var shop = try Shop(splitsCount: splitsCount)
        var ids: [ExternalID<UserID>] = []
        for number in 0..<12 {
            let new = AppUser(external: Bytes("customer\(number)"))
            let command = AppCommand.createUser(new, name: "name\(number)", hash: "x")
            if case .app(.user(let user, _)) = try shop.cluster.decide(.app(command)) {
                ids.append(ExternalID(new.external, of: user))
            }
        }
        try #require(ids.count == 12)
        try shop.cluster.decide(.account(AccountCommand(ids[0].owner, .delete)))
        let queries: [AppQuery] = [
            .owners(users: ids.map(\.text) + ["unknown"], chats: ids.map(\.text)),
            .externalIDs(users: ids.map(\.owner) + shop.users, chats: []),
        ]
        for query in queries {
            let answer = try shop.cluster.lookUp(.app(query))
            guard case .app(.externalIDs(let users, let chats)) = answer else {
                throw SplitRegistry.Unexpected(outcome: .answer(answer))
            }
            #expect(users.count == 11 && Set(users) == Set(ids.dropFirst()) && chats.isEmpty)
        }
        #expect(try shop.found(.externalIDs(users: [], chats: [])).isEmpty)
    }
}

extension MembershipReply {
    fileprivate var isNew: Bool? {
        if case .settled(_, _, _, let isNew) = self { isNew } else { nil }
    }
}
