import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("An account's deletion goes through its chats in pages")
struct DeletionPageTests {
    private static let pageCount = MembershipBounds.deletionPageChatsMaximum

    private var cluster = SplitRegistry()
    private let user: UserID

    init() throws {
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .eighth)
        user = try cluster.register(0..<1)[0]
    }

    @Test(.needsOptimizer)
    mutating func `each command closes one page, also after a restart`() throws {
        try addChats(direct: 2 * Self.pageCount, groups: 5)
        var counts: [Int] = []
        var replies: [MembershipReply] = []
        for _ in 0..<4 {
            replies.append(try run(.delete))
            counts.append(cluster.machines[0].chatsInOutbox.count)
            try cluster.restart(0)
            cluster.machines[0].checkInvariants()
            try cluster.settle()
        }
        #expect(counts == [Self.pageCount, Self.pageCount, 5, 0])
        #expect(replies[0] == .unfinished && replies[1] == .unfinished)
        #expect(replies[2].revocation != nil && replies[3] == .refused(.notFound))
        #expect(closedCount == 2 * Self.pageCount)
    }

    @Test mutating func `the first page deletes the account, and only the last frees its name`()
        throws
    {
        try addChats(direct: 0, groups: MembershipBounds.groupsLeftMaximum + 6)
        let erasure = MembershipCommand.access(.change(user, .account(.erase), by: .trusted))
        let registration = MembershipCommand.register(
            name: "first0", displayName: "", email: "", hash: "x")
        #expect(try cluster.decide(erasure) == .unfinished)
        #expect(cluster.machines[0].chatsInOutbox.count == MembershipBounds.groupsLeftMaximum)
        #expect(try run(.setDisabled(true)) == .refused(.notFound))
        #expect(try cluster.decide(registration) == .refused(.nameTaken))
        let last = try cluster.decide(erasure)
        #expect(last.revocation != nil)
        #expect(try cluster.lookUp(.partition(.chats(of: user))) == .partition(.chats([])))
        #expect(try cluster.register(0..<1) != [user])
    }

    @Test(.needsOptimizer)
    mutating func `a successor goes on, and an erasure afterwards changes no chat`() throws {
        try addChats(direct: Self.pageCount + 50, groups: 20)
        #expect(try run(.delete) == .unfinished)
        try cluster.settle()
        for place in [0, 1, 0] { try cluster.split(place) }
        #expect(cluster.machines.flatMap(\.unfinishedDeletions.keys) == [user])
        let last = try cluster.decide(.access(.change(user, .account(.delete), by: .trusted)))
        #expect(last.revocation != nil)
        #expect(closedCount == Self.pageCount + 50)
        try cluster.settle()
        guard case .partition(.chats(let left)) = try cluster.lookUp(.partition(.chats(of: user)))
        else { throw SplitRegistry.Unexpected(outcome: .reply(last)) }
        #expect(left.count == Self.pageCount + 50)
        cluster.effects = []
        let erased = try run(.erase)
        let changesCount = cluster.effects.count { if case .outbox = $0 { true } else { false } }
        #expect(erased.revocation != nil && changesCount == 0)
        for machine in cluster.machines { machine.checkInvariants() }
    }

    /// The direct chats whose message group lets the partner write no more.
    private var closedCount: Int { (cluster.delivered ?? [:]).count { !$0.value.barred.isEmpty } }

    private mutating func run(_ change: AccountCommand.Change) throws -> MembershipReply {
        try cluster.decide(.account(AccountCommand(user, change)))
    }

    /// The direct chats are chat requests, of which a user can have only 2,000.
    private mutating func addChats(direct directCount: Int, groups groupsCount: Int) throws {
        for partner in try cluster.register(1..<1 + directCount) {
            let reply = try cluster.apply(.createDirect(actor: partner, other: user), at: 0)
            if case .refused = reply { throw SplitRegistry.Unexpected(outcome: .reply(reply)) }
        }
        for _ in 0..<groupsCount {
            try cluster.apply(.createGroup(CreateGroup(actor: user, title: "", members: [])), at: 0)
        }
        try cluster.settle()
    }
}
