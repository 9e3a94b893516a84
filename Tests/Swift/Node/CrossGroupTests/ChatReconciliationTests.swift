import Base
import ChatTypes
import ClusterRequests
import CrossGroup
import Membership
import MembershipWire
import MessageWire
import Messages
import Placement
import Testing

/// The membership group and one message group, with an outbox that gives up on a refusal.
private struct Groups {
    static let now = WallTime(milliseconds: 1_800_000_000_000)
    static let anna = UserID(1)
    static let chat = ChatID(1)

    var accounts = MembershipMachine(group: GroupNumbers.membership)
    var messages = MessageMachine(group: ReplicaGroupID(100))
    private var index: UInt64 = 0

    init(usersCount: Int = 5) throws {
        accounts.follow(Self.rules(1, .creation))
        messages.follow(Self.rules(1, .creation))
        for user in 1...usersCount {
            try decide(.register(name: "user\(user)", displayName: "", email: "", hash: "$y$h"))
        }
        try decide(.createGroup(CreateGroup(actor: Self.anna, title: "a", members: [UserID(2)])))
    }

    static func rules(_ id: UInt32, _ cause: Timeline.Cause) -> MachineRules {
        var rules = MachineRules(version: MachineRules.newestVersion(in: .third), shardsCount: 1)
        rules.timelines.begin(
            Timeline(id: TimelineID(id), cause: cause, era: .first, shared: .zero, time: now))
        return rules
    }

    private mutating func position() -> AppliedPosition {
        index += 1
        var rules = MachineRules()
        rules.limits.chatMembersMaximum = 300
        return AppliedPosition(index: LogIndex(index), time: Self.now, rules: rules)
    }

    mutating func decide(_ command: MembershipCommand) throws {
        var effects: [MembershipEffect] = []
        let reply = accounts.apply(command.encoded(), at: position(), into: &effects)
        if case .refused(let why) = try MembershipReply(decoding: reply) { Issue.record("\(why)") }
        for case .outbox(let change) in effects {
            // The second attempt finishes a large repair.
            _ = try apply(.change(change))
            guard case .changed(let seq, _) = try apply(.change(change)) else { continue }
            try decide(.delivered(chat: change.chat, version: change.version, seq: seq))
        }
    }

    mutating func apply(_ command: MessageCommand) throws -> MessageReply {
        var effects: [AppliedChange] = []
        let outcome = messages.apply(command.encoded(), at: position(), into: &effects)
        return try MessageReply(decoding: outcome.encoded())
    }

    mutating func flush() {
        var effects: [AppliedChange] = []
        _ = messages.apply(messages.flushCommand(stamp: 7), at: position(), into: &effects)
    }

    mutating func add(_ user: UInt64, as role: ChatRole? = nil) throws {
        try decide(.setMember(actor: Self.anna, chat: Self.chat, user: UserID(user), role: role))
    }

    /// Returns the number of requests.
    @discardableResult
    mutating func reconcile() throws -> Int {
        var (reconciliation, count) = (ChatReconciliation(of: messages.group), 0)
        while count < 100, let request = reconciliation.request(accounts, .balanced(shardsCount: 1))
        {
            count += 1
            let response = try response(to: request)
            _ = reconciliation.take(response, accounts)
        }
        return count
    }

    private mutating func response(to request: ClusterRequest) throws -> ClusterResponse {
        if case .groupQuery(let query, _) = request { return .page(try ask(query)) }
        if case .command(let command, _) = request { return .message(try apply(command)) }
        guard case .recordIn(let command, accounts.group) = request else {
            return .failed(.timeout)
        }
        try decide(command)
        return .membership(.recorded)
    }

    func ask(_ query: MessageQuery) throws -> MessageAnswer {
        try MessageAnswer(decoding: messages.answer(query.encoded()))
    }

    /// Also after both states have gone through snapshots.
    func expectAgreement(chatsCount: Int) throws {
        var copy = self
        copy.accounts = try .init(group: accounts.group, restoring: accounts.snapshot.encode())
        copy.messages = try .init(group: messages.group, restoring: messages.snapshot.encode())
        var all: [ChatDigest] = []
        while case .surveyed(let page) = try copy.ask(.survey(.all(after: all.last?.chat))),
            !page.chats.isEmpty
        {
            all += page.chats
        }
        #expect(all.count == chatsCount)
        #expect(all.allSatisfy { copy.accounts.compare($0) == .agrees })
    }

    func members() throws -> [UInt64] {
        guard case .description(let chat) = try ask(.describe(chat: Self.chat)) else { return [] }
        return chat.members.map(\.user.rawValue)
    }
}

@Suite("The reconciliation of chats after a loss")
struct ChatReconciliationTests {
    /// One change of each kind, and a chat with a block.
    private func changeEverything(_ groups: inout Groups) throws {
        let (anna, chat) = (Groups.anna, Groups.chat)
        try groups.add(3)
        try groups.add(4)
        try groups.decide(.removeMember(actor: anna, chat: chat, user: UserID(2)))
        var edit = GroupEdit()
        (edit.title, edit.settings) = ("b", GroupSettings(about: "c", slowSeconds: 5))
        edit.settings.data = AppData(["order": 7])
        try groups.decide(.group(GroupCommand(.edit(edit), in: chat, by: anna)))
        let end = WallTime(milliseconds: Groups.now.milliseconds + 9_000)
        try groups.decide(
            .group(GroupCommand(.silence(UserID(4), until: end, role: nil), in: chat, by: anna)))
        try groups.add(3, as: .owner)
        try groups.decide(.createDirect(actor: anna, other: UserID(2)))
        try groups.decide(.account(AccountCommand(anna, .block(UserID(2)))))
    }

    @Test("without a loss, the first answer ends it")
    func healthy() throws {
        var groups = try Groups()
        try changeEverything(&groups)
        #expect(try groups.reconcile() == 1)
        try groups.expectAgreement(chatsCount: 2)
    }

    @Test(
        "a message group gets back what it has lost, and a stuck change", arguments: [false, true])
    func messagesLost(isFlushed: Bool) throws {
        var groups = try Groups()
        if isFlushed { groups.flush() }
        let earlier = groups.messages
        try changeEverything(&groups)
        groups.messages = earlier
        groups.messages.follow(Groups.rules(2, .recovery))
        try groups.add(5)
        #expect(try groups.members() == [1, 2])
        try groups.reconcile()
        #expect(try groups.members() == [1, 3, 4, 5])
        try groups.expectAgreement(chatsCount: 2)
        #expect(try groups.reconcile() == 1)
        try groups.add(2)
        #expect(try groups.members() == [1, 2, 3, 4, 5])
    }

    @Test("a message group gives up what the membership group has lost", arguments: [false, true])
    func accountsLost(isFlushed: Bool) throws {
        var groups = try Groups()
        let earlier = groups.accounts
        try changeEverything(&groups)
        if isFlushed { groups.flush() }
        groups.accounts = earlier
        groups.accounts.follow(Groups.rules(2, .recovery))
        try groups.add(5)
        #expect(try groups.members() == [1, 3, 4])
        try groups.reconcile()
        #expect(try groups.members() == [1, 2, 5])
        try groups.expectAgreement(chatsCount: 2)
        #expect(try groups.ask(.members(chat: ChatID(2), user: Groups.anna)) == .refused(.notFound))
        try groups.add(3)
        #expect(try groups.members() == [1, 2, 3, 5])
    }

    @Test("a chat that has the same version with other members is found")
    func sameVersion() throws {
        var groups = try Groups()
        let earlier = groups.accounts
        try groups.add(3)
        groups.accounts = earlier
        groups.accounts.follow(Groups.rules(2, .recovery))
        try groups.add(4)
        try groups.reconcile()
        #expect(try groups.members() == [1, 2, 4])
    }

    @Test("many chats take several pages, and many members several commands")
    func large() throws {
        var groups = try Groups(usersCount: 300)
        for user in UInt64(3)...300 { try groups.add(user) }
        let earlier = groups.messages
        for user in (UInt64(2)...300).map({ UserID($0) }) {
            try groups.decide(.removeMember(actor: Groups.anna, chat: Groups.chat, user: user))
            try groups.decide(.createDirect(actor: Groups.anna, other: user))
        }
        groups.messages = earlier
        groups.messages.follow(Groups.rules(2, .recovery))
        try groups.reconcile()
        #expect(try groups.members() == [1])
        try groups.expectAgreement(chatsCount: 300)
    }
}
