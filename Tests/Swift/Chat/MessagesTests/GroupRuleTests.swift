import Base
import ChatTypes
import MessageWire
import Messages
import Testing

extension TestGroup {
    /// Applies the chat's next change.
    @discardableResult
    fileprivate mutating func next(_ action: MembershipChange.Action) throws -> MessageReply {
        let version = try #require(try head(of: 1)).membersVersion
        return try change(version + 1, action)
    }

    fileprivate mutating func amend(
        _ action: Amendment.Action, of target: UInt64, by sender: UInt64
    ) throws -> MessageReply {
        var post = Post(
            chat: Self.chat, sender: UserID(sender), clientID: freshID(),
            body: MessageBody(text: ""))
        post.extras = MessageExtras(amendment: Amendment(action, of: SequenceNumber(target)))
        return try apply(.post(post))
    }

    fileprivate func signal(by user: UInt64) throws -> MessageAnswer {
        let time = WallTime(milliseconds: now)
        return try ask(.recipients(chat: Self.chat, user: UserID(user), among: [], at: time))
    }
}

/// Each test begins with owner 1 and members 2 and 3.
@Suite("The rules of a group")
struct GroupRuleTests {
    private static let reaction = Amendment.Action.react(emoji: "x", isOn: true)

    @Test("changes become entries, and rows show the result")
    func entries() throws {
        var group = try TestGroup(users: [1, 2, 3])
        let settings = GroupSettings(avatar: "a-1", about: "Birds", slowSeconds: 5)
        let end = WallTime(milliseconds: 9)
        let actions: [MembershipChange.Action] = [
            .title("Crows"), .settings(settings), .silence(UserID(2), until: end), .ban(UserID(3)),
        ]
        for action in actions { try group.next(action) }
        let entries = try #require(try group.page(of: 2, .after(SequenceNumber(1))))
        #expect(entries.map(\.kind) == [.title, .settings, .role, .leave])
        #expect(
            entries.map(\.details) == [
                [.title("Crows")], [.settings(settings)], [.silencedUntil(end)], [.banned],
            ])
        #expect(try group.page(of: 3) == nil)
        let list = MessageQuery.list(user: UserID(2), since: .zero, before: nil, limit: 9)
        guard case .list(_, let rows, _, _) = try group.ask(list),
            case .list(_, let one, _, _) = try group.ask(
                .row(chat: TestGroup.chat, user: UserID(2)))
        else {
            Issue.record("no rows")
            return
        }
        #expect(rows.map(\.title) == ["Crows"])
        #expect(rows.first?.details?.settings == GroupSettings(avatar: "a-1"))
        #expect(
            one.first?.details?.settings
                == GroupSettings(avatar: "a-1", about: "Birds", posting: .all, slowSeconds: 5))
    }

    @Test("if only admins may post, members can still react and signal")
    func adminsOnly() throws {
        var group = try TestGroup(users: [1, 2, 3])
        try group.next(.role(UserID(2), .admin))
        try group.next(.settings(GroupSettings(posting: .admins)))
        #expect(try group.post(by: 1).seq == 4)
        #expect(try group.post(by: 2).seq == 5)
        #expect(try group.post(by: 3) == .refused(.adminsOnly))
        #expect(try group.amend(Self.reaction, of: 4, by: 3).seq == 6)
        #expect(try group.signal(by: 3) == .recipients([]))
        try group.next(.settings(GroupSettings(posting: .all)))
        #expect(try group.post(by: 3).seq == 8)
    }

    @Test("a freeze stops every member, but no retry and no key", arguments: [false, true])
    func frozen(isFlushed: Bool) throws {
        var group = try TestGroup.counting()
        try group.next(.role(UserID(2), .admin))
        let id = group.freshID()
        #expect(try group.post(by: 3, id: id).seq == 3)
        try group.next(.settings(GroupSettings(isFrozen: true)))
        try group.restart(isFlushed: isFlushed)
        #expect(try group.listed(for: 3).details?.settings?.isFrozen == true)
        let actions: [Amendment.Action] = [.edit, .delete, Self.reaction, .pin(isOn: true)]
        for user: UInt64 in [1, 2, 3] {
            #expect(try group.post(by: user) == .refused(.frozen))
            #expect(try group.signal(by: user) == .refused(.frozen))
            for action in actions {
                #expect(try group.amend(action, of: 3, by: user) == .refused(.frozen))
            }
        }
        #expect(try group.post(by: 3, id: id).seq == 3)

        var extras = MessageExtras()
        extras.key = "shop"
        #expect(try group.send(MessageBody(text: "closed"), extras, by: 9).seq == 5)
        extras = MessageExtras(amendment: Amendment(.delete, of: SequenceNumber(3)))
        extras.key = "shop"
        #expect(try group.send(MessageBody(text: ""), extras, by: 9).seq == 6)
        try group.next(.settings(GroupSettings(isFrozen: false)))
        #expect(try group.post(by: 3).seq == 8)
    }

    @Test("a repair freezes and opens a group as its image says")
    func frozenByRepair() throws {
        var group = try TestGroup(users: [1])
        // A group without a timeline accepts no repair.
        group.rules.timelines.begin(
            Timeline(
                id: TimelineID(1), cause: .upgrade, era: .first, shared: .zero,
                time: WallTime(milliseconds: group.now)))
        group.machine.follow(group.rules)
        let owner = [ChatMember(user: UserID(1), role: .owner)]
        var image = ChatImage(kind: .group, history: .all, title: "", members: owner)
        image.settings.isFrozen = true
        _ = try group.change(5, .repair(image))
        #expect(try group.post(by: 1) == .refused(.frozen))
        image.settings.isFrozen = nil
        _ = try group.change(9, .repair(image))
        #expect(try group.post(by: 1).posted != nil)
    }

    @Test func `a notice says that its group has no title`() throws {
        var group = TestGroup()
        let members = [1, 2].map { ChatMember(user: UserID($0), role: .member) }
        _ = try group.change(1, .create(kind: .group, history: .all, title: "", members: members))
        _ = try group.post(by: 1)
        let wanted = WantedNotice(
            chat: TestGroup.chat, user: UserID(2), after: .zero, isMentionsOnly: false, blocked: [])
        let answer = try group.ask(.notices([wanted]))
        let flags: [Bool?] =
            if case .notices(let found) = answer { found.map { $0?.isUntitledGroup } } else { [] }
        #expect(flags == [true])
    }

    @Test(
        "from format 6 on, a join is no activity if only admins may post",
        arguments: [ClusterFormat.fifth, .sixth], [false, true])
    func joinsOfChannels(format: ClusterFormat, isChannel: Bool) throws {
        var group = try TestGroup.counting()
        group.rules.version = MachineRules.newestVersion(in: format)
        try group.next(.settings(GroupSettings(posting: isChannel ? .admins : .all)))
        try group.write(by: 1)
        let postedAt = group.now
        group.now += 1_000
        try group.next(.join([ChatMember(user: UserID(4), role: .member)]))
        let wanted = isChannel && format == .sixth ? postedAt : group.now
        for user: UInt64 in [2, 4] {
            #expect(try group.listed(for: user).details?.news?.active.milliseconds == wanted)
        }
    }

    @Test("slow mode makes each member wait, but no admin, no repeat and no reaction")
    func slowMode() throws {
        var group = try TestGroup(users: [1, 2, 3])
        try group.next(.settings(GroupSettings(slowSeconds: 30)))
        let id = group.freshID()
        #expect(try group.post(by: 2, id: id).seq == 3)
        group.now += 10_000
        #expect(try group.post(by: 2) == .refused(.tooSoon(afterMilliseconds: 20_000)))
        #expect(try group.post(by: 2, id: id).seq == 3)
        #expect(try group.amend(Self.reaction, of: 3, by: 2).seq == 4)
        for user: UInt64 in [1, 1, 3] { #expect(try group.post(by: user).posted != nil) }
        try group.next(.leave(UserID(2)))
        try group.next(.join([ChatMember(user: UserID(2), role: .member)]))
        group.now += 19_999
        #expect(try group.post(by: 2) == .refused(.tooSoon(afterMilliseconds: 1)))
        group.now += 1
        #expect(try group.post(by: 2).posted != nil)
        try group.next(.settings(GroupSettings(slowSeconds: 0)))
        #expect(try group.post(by: 2).posted != nil)
    }

    @Test("slow mode locks nobody out after log time was set back")
    func timeSetBack() throws {
        var group = try TestGroup(users: [1, 2])
        try group.next(.settings(GroupSettings(slowSeconds: 30)))
        group.now += 86_400_000
        _ = try group.post(by: 2)
        group.now = TestGroup.start
        #expect(try group.post(by: 2).seq == 4)
    }

    @Test("a silenced member can only delete, until the time has come")
    func silence() throws {
        var group = try TestGroup(users: [1, 2, 3])
        let id = group.freshID()
        _ = try group.post(by: 2, id: id)
        let end = WallTime(milliseconds: group.now + 1_000)
        try group.next(.silence(UserID(2), until: end))
        group.now += 999
        #expect(try group.post(by: 2) == .refused(.silenced(until: end)))
        #expect(try group.post(by: 2, id: id).seq == 2)
        #expect(try group.amend(.edit, of: 2, by: 2) == .refused(.silenced(until: end)))
        #expect(try group.amend(Self.reaction, of: 2, by: 2) == .refused(.silenced(until: end)))
        #expect(try group.amend(.delete, of: 2, by: 2).seq == 4)
        #expect(try group.signal(by: 2) == .refused(.silenced(until: end)))
        #expect(try group.post(by: 3).seq == 5)
        group.now += 1
        #expect(try group.signal(by: 2) == .recipients([]))
        #expect(try group.post(by: 2).seq == 6)
    }

    @Test(
        "a silence ends early with time 0, a higher role or a new join",
        arguments: [
            [MembershipChange.Action.silence(UserID(2), until: WallTime(milliseconds: 0))],
            [.role(UserID(2), .admin)],
            [.leave(UserID(2)), .join([ChatMember(user: UserID(2), role: .member)])],
        ])
    func endOfSilence(actions: [MembershipChange.Action]) throws {
        var group = try TestGroup(users: [1, 2])
        try group.next(.silence(UserID(2), until: WallTime(milliseconds: .max)))
        for action in actions { try group.next(action) }
        #expect(try group.post(by: 2).posted != nil)
    }

    @Test("do not depend on where flushes and restores are", arguments: Array<UInt64>(1...8))
    func flushesAndRestores(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var plain = try TestGroup(users: [1, 2, 3])
        var other = plain
        var refusalsCount = 0
        for step in 0..<300 {
            let user = 2 + random.below(UInt64(2))
            plain.now += Int64(random.below(1_500))
            other.now = plain.now
            if random.chance(0.3) {
                let action = Self.action(for: UserID(user), at: plain.now, &random)
                #expect(try plain.next(action) == other.next(action))
            } else {
                let id = plain.freshID()
                let reply = try plain.post(by: user, id: id)
                #expect(try other.post(by: user, id: id) == reply)
                if case .refused(.tooSoon) = reply { refusalsCount += 1 }
            }
            // Until the first flush, snapshots have all entries and no rules.
            if step > 100, random.chance(0.05) { other.flush() }
            if random.chance(0.05) {
                while other.writeRun() {}
                let digest = other.machine.digest
                other = try other.restored()
                #expect(other.machine.digest == digest)
            }
            let members = MessageQuery.members(chat: TestGroup.chat, user: UserID(1))
            #expect(try plain.ask(members) == other.ask(members))
            #expect(try plain.head(of: 1) == other.head(of: 1))
        }
        #expect(refusalsCount > 0)
    }

    private static func action(
        for user: UserID, at now: Int64, _ random: inout SeededRandom
    ) -> MembershipChange.Action {
        switch random.below(10) {
        case 0: .title("t\(now)")
        case 1, 2: .settings(GroupSettings(slowSeconds: UInt32(random.below(6))))
        case 3: .settings(GroupSettings(posting: random.chance(0.2) ? .admins : .all))
        case 4: .silence(user, until: WallTime(milliseconds: now + 3_000))
        case 5: .role(user, random.chance(0.3) ? .admin : .member)
        case 6: .ban(user)
        default: .join([ChatMember(user: user, role: .member)])
        }
    }
}
