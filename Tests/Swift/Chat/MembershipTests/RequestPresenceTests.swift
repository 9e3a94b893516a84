import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

/// Ben has added Anna, Cleo and Dan to a group, which is a chat request to each of them. Cleo is
/// Anna's friend.
@Suite("Presence in chat requests")
struct RequestPresenceTests {
    private let anna = UserID(1)
    private let others = [UserID(2), UserID(3), UserID(4)]
    private let strangers = [UserID(2), UserID(4)]
    private let chat = ChatID(1)
    private var registry: Registry

    init() throws {
        registry = try Registry.upgraded(users: 4)
        try registry.askGroup(by: 2, [1, 3, 4])
        try registry.makeFriends(1, 3)
        registry.rules.version = MachineRules.newestVersion(in: .newest)
        registry.machine.follow(registry.rules)
    }

    private func excluded(_ kind: SignOfLife.Kind) throws -> [UserID] {
        let sign = SignOfLife(kind, of: anna, in: chat, to: others)
        guard case .withheld(let lists, _) = try registry.ask(.privacy(.withheld([sign]))) else {
            throw MissingAnswer()
        }
        return lists[0]
    }

    /// Checks each way in which a node asks who must not learn that Anna is online.
    private func expectHidden(from users: [UserID], at place: SourceLocation = #_sourceLocation)
        throws
    {
        #expect(try excluded(.delivery) == users, sourceLocation: place)
        #expect(try excluded(.absence) == users, sourceLocation: place)
        let untold = others.filter { sender in
            var recipients = [anna]
            registry.machine.removeBlockers(of: sender, in: chat, from: &recipients)
            return recipients.isEmpty
        }
        #expect(untold == users, sourceLocation: place)
    }

    @Test mutating func `a request hides the user from strangers until she accepts it`() throws {
        try expectHidden(from: strangers)
        #expect(try excluded(.receipt).isEmpty && excluded(.signal).isEmpty)
        try registry.privacy(.accept(chat, by: anna))
        try expectHidden(from: [])
    }

    @Test mutating func `a contact sees her in a request too`() throws {
        _ = try registry.direct(1, 4)
        try expectHidden(from: [UserID(2)])
    }

    @Test mutating func `a chat that has left her list still hides her`() throws {
        try registry.privacy(.decline(chat, by: anna))
        try expectHidden(from: strangers)
    }

    @Test mutating func `in an accepted chat, her choice hides only her absence`() throws {
        try registry.privacy(.accept(chat, by: anna))
        try registry.choose(PrivacyChange(presence: .nobody), by: 1)
        #expect(try excluded(.absence) == others)
        #expect(try excluded(.delivery).isEmpty)
    }
}
