import Base
import ChatTypes
import Membership
import MembershipWire
import TestSupport
import Testing

extension Registry {
    fileprivate mutating func app(_ command: AppCommand) throws -> MembershipReply {
        try apply(.app(command))
    }

    fileprivate func account(_ query: MembershipQuery) throws -> Account? {
        if case .account(let account) = try ask(query) { account } else { nil }
    }

    fileprivate mutating func key(_ name: String, _ secret: UInt8) throws -> MembershipReply {
        try app(
            .createKey(name: name, hash: SHA256.hash([secret]), rights: [.write, .read, .read]))
    }

    /// Nil if the key is not valid.
    fileprivate func subject(_ secret: UInt8, for user: UInt64? = nil) throws -> KeySubject? {
        let query = AppQuery.key(hash: SHA256.hash([secret]), for: user.map { UserID($0) })
        guard case .app(.key(_, let subject)) = try ask(.app(query)) else { return nil }
        return subject
    }

    fileprivate mutating func report(by user: UInt64, _ text: String, copy: Int = 2) throws
        -> MembershipReply
    {
        var report = Report(from: UserID(user), user: UserID(1), reason: "spam", text: text)
        let entry = Bytes([UInt8](repeating: 32, count: copy))
        report.message = ReportedMessage(chat: ChatID(1), seq: SequenceNumber(2), entry: entry)
        return try app(.report(report))
    }

    fileprivate func reports(_ query: AppQuery) throws -> [UInt64] {
        guard case .app(.reports(let list)) = try ask(.app(query)) else { return [] }
        return list.map(\.id.rawValue)
    }

    fileprivate mutating func audit(_ actor: AuditActor, count: Int, serial: UInt64) throws {
        let entry = AuditEntry(actor, action: "a", result: "done", at: WallTime(milliseconds: now))
        let batch = AuditBatch(
            node: NodeID(1), incarnation: Incarnation(1), serial: serial,
            entries: Array(repeating: entry, count: count))
        #expect(try app(.audit(batch)) == .recorded)
    }

    fileprivate func audited(_ actor: AuditActor? = nil, before end: UInt64 = .max) throws
        -> [UInt64]
    {
        guard case .app(.audit(let list)) = try ask(.app(.audit(of: actor, before: end, limit: 3)))
        else { return [] }
        return list.map(\.number)
    }
}

@Suite("Accounts and keys of apps, reports and the audit log")
struct AppTests {
    private static func user(_ external: Bytes, name: String? = nil, avatar: Bytes? = nil)
        -> AppUser
    {
        var user = AppUser(external: external)
        (user.profile.displayName, user.avatar) = (name, avatar)
        return user
    }

    private static func loggedIn(_ user: UInt64, on device: UInt64) -> MembershipReply {
        .app(.loggedIn(UserID(user), DeviceID(device), generation: 0, revokedAt: nil))
    }

    @Test("the first log-in creates the account, later ones update its profile")
    func logIn() throws {
        var registry = try Registry(users: 1)
        let first = Self.user("4711", name: "Anna", avatar: "https://a")
        #expect(try registry.app(.logIn(first, nil)) == Self.loggedIn(2, on: 1))
        registry = try registry.restored()
        let second = AppCommand.logIn(Self.user("4711", name: "Anna Berg"), DeviceID(1))
        #expect(try registry.app(second) == Self.loggedIn(2, on: 1))
        let account = try #require(try registry.account(.app(.user(external: "4711"))))
        #expect(account.name == "~2" && account.displayName == "Anna Berg")
        #expect(account.app.avatar == "https://a" && account.hash.isEmpty)
        #expect(try registry.account(.account(name: "~2")) == account)
        #expect(try registry.account(.account(name: "~1")) == nil)
        #expect(try registry.register("~3") == .refused(.invalidField("name")))
    }

    @Test("a disabled account refuses assertions, and a deleted one frees its id")
    func endedAccounts() throws {
        var registry = Registry()
        _ = try registry.app(.logIn(Self.user("a", name: "Anna", avatar: "https://a"), nil))
        _ = try registry.change(1, .setDisabled(true))
        #expect(try registry.app(.logIn(Self.user("a", name: "B"), nil)) == .refused(.disabled))
        #expect(try registry.account(.user(UserID(1)))?.displayName == "Anna")
        _ = try registry.change(1, .delete)
        #expect(try registry.account(.user(UserID(1)))?.app == AppProfile())
        #expect(try registry.app(.logIn(Self.user("a"), nil)) == Self.loggedIn(2, on: 2))
        #expect(try registry.restored().account(.app(.user(external: "a")))?.user == UserID(2))
    }

    @Test("an external id names one account and one chat")
    func externalIDs() throws {
        var registry = try Registry(users: 2)
        let taken = AppCommand.createUser(Self.user("a"), name: "user1", hash: "h")
        #expect(try registry.app(taken) == .refused(.nameTaken))
        for isNew in [true, false] {
            let reply = try registry.app(.createUser(Self.user("a"), name: "anna", hash: "h"))
            #expect(reply == .app(.user(UserID(3), isNew: isNew)))
            let group = CreateGroup(actor: UserID(1), title: "", members: [])
            #expect(
                try registry.app(.createGroup(group, external: "a")) == pending(1, 1, isNew: isNew))
            registry = try registry.restored()
        }
        let direct = { AppCommand.createDirect(actor: UserID(1), other: UserID(2), external: $0) }
        #expect(try registry.app(direct("b")) == pending(2, 1, isNew: true))
        for other: Bytes in ["c", "", Bytes(String(repeating: "x", count: 129))] {
            #expect(try registry.app(direct(other)) == .refused(.invalidField("external")))
        }
    }

    @Test("a key never gets the account of a person, nor acts for another bot")
    func bots() throws {
        var registry = try Registry(users: 2)
        #expect(try registry.key("USER1", 1) == .refused(.nameTaken))
        #expect(try registry.app(.revokeKeys(name: "user1", nil)) == .refused(.notFound))
        let key = ServerKey(
            id: DeviceID(1), bot: UserID(3), name: "shop", rights: [.read, .write],
            created: WallTime(milliseconds: registry.now))
        for _ in 0..<2 { #expect(try registry.key("shop", 1) == .app(.key(key))) }
        #expect(try registry.key("other", 1) == .refused(.invalidField("hash")))
        _ = try registry.key("other", 2)
        _ = try registry.change(2, .setDisabled(true))
        let subjects = try (1...5).map { try registry.restored().subject(1, for: $0) }
        #expect(subjects == [.active, .disabled, .active, .otherBot, .missing])
        #expect(try registry.account(.user(key.bot))?.app.isBot == true)
    }

    @Test("a revoked key stays so when the revocation of tokens is forgotten")
    func revocation() throws {
        var registry = Registry()
        for secret: UInt8 in 1...16 { _ = try registry.key("shop", secret) }
        #expect(try registry.key("shop", 17) == .refused(.limitReached))
        let reply = try registry.app(.revokeKeys(name: "shop", DeviceID(1)))
        #expect(reply.revocation == LogIndex(registry.index))
        #expect(registry.revocation?.accepts(DeviceID(1), generation: 0) == false)
        for _ in 0..<1_600 {
            registry.now += 60_000
            _ = try registry.apply(.seen([]))
        }
        registry = try registry.restored()
        let none = MembershipAnswer.revocations(through: LogIndex(registry.index), isDone: true, [])
        #expect(try registry.ask(.revocations(after: .zero)) == none)
        #expect(try registry.subject(1) == nil && registry.subject(2) == .active)
        _ = try registry.change(1, .setDisabled(true))
        #expect(try registry.subject(2) == nil && registry.ask(.app(.keys)) == .app(.keys([])))
    }

    @Test("a user has 20 reports a day, and a repeat is none")
    func reportsOfOneUser() throws {
        var registry = try Registry(users: 3)
        for number in 1...20 { _ = try registry.report(by: 2, "\(number)") }
        #expect(try registry.report(by: 2, "3") == .app(.reported(ReportID(3), isNew: false)))
        #expect(try registry.report(by: 2, "21") == .refused(.limitReached))
        #expect(try registry.report(by: 3, "3") == .app(.reported(ReportID(21), isNew: true)))
        registry.now += 24 * 3_600_000
        #expect(try registry.report(by: 2, "3") == .app(.reported(ReportID(22), isNew: true)))
        #expect(try registry.reports(.reports(before: ReportID(22), limit: 2)) == [21, 20])
        #expect(try registry.report(by: 2, "", copy: 70_000) == .refused(.invalidField("seq")))
    }

    @Test("the oldest reports make room, and hooks continue with those that are left")
    func reportsOfAll() throws {
        var registry = try Registry(users: 15)
        for number in 0..<300 {
            _ = try registry.report(by: UInt64(number / 20 + 1), "\(number)", copy: 64 << 10)
        }
        #expect(registry.machine.snapshot.encode().count < 17 << 20)
        #expect(try registry.reports(.backlog(hook: "app")) == [46, 47])
        for through: UInt64 in [299, 5] {
            _ = try registry.app(.moveHook(name: "app", through: ReportID(through)))
        }
        #expect(try registry.restored().reports(.backlog(hook: "app")) == [300])
    }

    @Test("moderators cannot displace what operators did, and a repeated batch adds nothing")
    func audit() throws {
        var registry = Registry()
        for _ in 0..<2 { try registry.audit(.operator, count: 2, serial: 1) }
        #expect(try registry.audited() == [2, 1])
        for serial: UInt64 in 2...42 { try registry.audit(.moderator, count: 250, serial: serial) }
        registry = try registry.restored()
        try registry.audit(.moderator, count: 250, serial: 42)
        #expect(try registry.audited() == [10_252, 10_251, 10_250])
        #expect(try registry.audited(before: 254) == [253, 2, 1])
        #expect(try registry.audited(.operator) == [2, 1])
    }

    @Test("the audit log shows its latest 10,000 entries of a kind, whenever it drops the others")
    func auditBound() throws {
        var registry = Registry()
        for serial: UInt64 in 1...62 {
            try registry.audit(.key, count: 250, serial: serial)
            let oldest = 250 * (max(serial, 40) - 40) + 1
            #expect(try registry.audited(before: oldest + 1) == [oldest])
        }
    }

    @Test("snapshots keep their version until a command of apps is applied")
    func versions() throws {
        var registry = try TotalityTests.extended()
        #expect(registry.machine.snapshot.encode()[0] < 0x80)
        try registry.audit(.key, count: 1, serial: 1)
        #expect(registry.machine.snapshot.encode()[0] > 0x80)
    }

    @Test(
        "any bytes lead to a reply, and to a state that is restored", .needsOptimizer,
        arguments: 1...UInt64(8))
    func totality(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        var registry = try TotalityTests.extended()
        for _ in 0..<200 {
            let command = MembershipCommand.app(values.appCommand())
            #expect(try MembershipCommand(decoding: command.encoded()) == command)
            let other = values.command().encoded()
            for bytes in [command.encoded(), values.damaged(command.encoded()), other] {
                let reply = registry.apply(bytes: bytes)
                #expect(try MembershipReply(decoding: reply).encoded() == reply)
            }
            let query = MembershipQuery.app(values.appQuery()).encoded()
            for bytes in [query, values.damaged(query)] {
                let answer = registry.machine.answer(bytes)
                #expect(try MembershipAnswer(decoding: answer).encoded() == answer)
            }
        }
        #expect(try registry.restored().machine.digest == registry.machine.digest)
        let snapshot = registry.machine.snapshot.encode()
        for _ in 0..<60 {
            let damaged = values.damaged(snapshot)
            guard let machine = TotalityTests.restore(damaged) else { continue }
            #expect(machine.snapshot.encode() == damaged)
            registry.machine = machine
            for _ in 0..<20 { _ = try registry.app(values.appCommand()) }
        }
    }
}

extension RandomValues {
    fileprivate mutating func appCommand() -> AppCommand {
        var asserted = AppUser(external: Bytes(text()))
        asserted.avatar = optional { Bytes($0.text()) }
        let entry = AuditEntry(.key, action: text(), result: text(), at: time())
        let group = CreateGroup(actor: user(), title: text(), members: list { $0.user() })
        let commands: [AppCommand] = [
            .logIn(asserted, optional { $0.device() }),
            .createUser(asserted, name: text(), hash: Bytes(text())),
            .createGroup(group, external: Bytes(text())),
            .createDirect(actor: user(), other: user(), external: Bytes(text())),
            .editProfile(user(), ProfileChange(about: text()), avatar: Bytes(text())),
            .createKey(name: text(), hash: SHA256.hash(Bytes(text())), rights: [.users]),
            .revokeKeys(name: text(), optional { $0.device() }),
            .report(Report(from: user(), user: user(), reason: text(), text: text())),
            .moveHook(name: text(), through: ReportID(number())),
            .audit(
                AuditBatch(
                    node: NodeID(1), incarnation: Incarnation(number()), serial: number(),
                    entries: [entry])),
        ]
        return commands[random.below(commands.count)]
    }

    fileprivate mutating func appQuery() -> AppQuery {
        let queries: [AppQuery] = [
            .user(external: Bytes(text())), .keys, .backlog(hook: text()),
            .key(hash: SHA256.hash(Bytes(text())), for: optional { $0.user() }),
            .reports(before: ReportID(number()), limit: 9),
            .audit(of: nil, before: number(), limit: .max),
        ]
        return queries[random.below(queries.count)]
    }
}
