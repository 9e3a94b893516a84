import Base
import ChatTypes
import MembershipWire

/// Ids that exist, so that most random calls do something.
struct KnownIDs {
    /// No group gives this id, or a higher one.
    static let nobody: UInt64 = 1 << 62

    var users: [UserID] = []
    /// The chats of each user, in the order of `users`.
    var chats: [[ChatID]] = []
    var devices: [[DeviceID]] = []
    var access: [AccessStatus?] = []
}

/// Every command and query that a node may start, with few keys, so that they collide.
extension RandomValues {
    static let names = (0..<12).map { "name\($0)" }
    static let externals = (0..<8).map { Bytes("external\($0)") }
    static let bots = ["bot0", "bot1", "name0"]
    static let keyHashes = (0..<6).map { Bytes([UInt8](repeating: $0, count: 32)) }

    mutating func name() -> String { Self.names[random.below(Self.names.count)] }
    mutating func external() -> Bytes { Self.externals[random.below(Self.externals.count)] }
    private mutating func bot() -> String { Self.bots[random.below(Self.bots.count)] }
    private mutating func keyHash() -> Bytes { Self.keyHashes[random.below(Self.keyHashes.count)] }
    private mutating func users() -> [UserID] { list { $0.user() } + list { $0.user() } }

    mutating func call() -> MembershipCommand {
        switch random.below(20) {
        case 0..<4:
            let command = command()
            // Only the outbox reports deliveries.
            if case .delivered = command { return call() }
            return command
        case 4..<8: return consentCall()
        case 8..<11: return .account(AccountCommand(user(), pairChange()))
        case 11..<13: return .account(AccountCommand(user(), deviceChange()))
        case 13..<15: return .app(appCall())
        case 15..<18: return groupCall()
        default: return rareCall()
        }
    }

    private mutating func consentCall() -> MembershipCommand {
        let actor = user()
        switch random.below(10) {
        case 0, 1: return .privacy(.createDirect(actor: actor, other: user()))
        case 2: return .privacy(.createGroup(newGroup(by: actor)))
        case 3:
            return .privacy(
                .setMember(
                    actor: actor, chat: chat(), user: user(), role: nil, mayAdd: random.chance(0.8)
                ))
        case 4: return .privacy(.accept(chat(), by: actor))
        case 5, 6: return .privacy(.decline(chat(), by: actor))
        case 7: return .privacy(.declineAll(of: user(), by: actor))
        case 8: return .privacy(.findDirect(actor: actor, other: user()))
        default:
            let first = AnsweredChat(chat: chat(), user: actor, membersVersion: number())
            let other = user()
            return .answered([first, AnsweredChat(chat: chat(), user: other, membersVersion: 99)])
        }
    }

    private mutating func newGroup(by actor: UserID) -> CreateGroup {
        CreateGroup(
            actor: actor, title: "Rooks", members: list { $0.user() }, reuses: random.chance(0.4),
            key: random.chance(0.3) ? Bytes("key\(random.below(4))") : Bytes())
    }

    private mutating func pairChange() -> AccountCommand.Change {
        switch random.below(12) {
        case 0..<4: .requestFriend(user())
        case 4, 5: .acceptFriend(user())
        case 6: .declineFriend(user())
        case 7: .removeFriend(user())
        case 8: .block(user())
        default: .unblock(user())
        }
    }

    private mutating func deviceChange() -> AccountCommand.Change {
        let target = PushTarget(provider: "apns", token: ["a1", "A1", "b2", "c3"][random.below(4)])
        return switch random.below(8) {
        case 0, 1: .logIn(nil, PasswordMark("x"))
        case 2, 3, 4: .setPush(device(), target)
        case 5: .registerPush(device(), target, by: .init(device: device(), generation: 0))
        case 6: .dropPush(device(), target)
        default: .setChat(chat(), settingsChange())
        }
    }

    private mutating func groupCall() -> MembershipCommand {
        let actor = user()
        let chat = chat()
        let change: GroupCommand.Change
        switch random.below(10) {
        case 0: return .createGroup(newGroup(by: actor))
        case 1, 2:
            return .setMember(actor: actor, chat: chat, user: user(), role: optional { $0.role() })
        case 3: return .removeMember(actor: actor, chat: chat, user: flag() ? actor : user())
        case 4: change = .createInvite(Invite(secret: secret(), terms: InviteTerms()), key: Bytes())
        case 5, 6: return .group(GroupCommand(.join(secret()), in: chat, by: user()))
        case 7: change = .unban(user())
        default: change = groupCommand().change
        }
        return .group(GroupCommand(change, in: chat, by: actor))
    }

    private mutating func appCall() -> AppCommand {
        switch random.below(12) {
        case 0, 1: .logIn(AppUser(external: external()), nil)
        case 2: .createUser(AppUser(external: external()), name: "", hash: Bytes())
        case 3, 4: .createUser(AppUser(external: external()), name: name(), hash: "x")
        case 5: .createGroup(newGroup(by: user()), external: external())
        case 6: .createDirect(actor: user(), other: user(), external: external())
        case 7: .editProfile(user(), ProfileChange(displayName: text()), avatar: Bytes(text()))
        case 8, 9: .createKey(name: bot(), hash: keyHash(), rights: [.read])
        case 10: .revokeKeys(name: bot(), nil)
        default: .report(Report(from: user(), user: user(), reason: "spam", text: text()))
        }
    }

    private mutating func rareCall() -> MembershipCommand {
        let time = WallTime(milliseconds: 1_700_000_000_000 + Int64(random.below(9_000_000)))
        switch random.below(24) {
        case 0: return .account(AccountCommand(user(), flag() ? .erase : .delete))
        case 1: return .timeline(.voidTokens)
        case 2, 3: return .app(.moveHook(name: "app", through: ReportID(random.below(3))))
        case 4, 5:
            let entry = AuditEntry(.operator, action: text(), result: "done", at: time)
            return .app(
                .audit(
                    AuditBatch(
                        node: NodeID(1), incarnation: Incarnation(1), serial: number(),
                        entries: [entry])))
        case 6, 7: return .awaitChanges(by: user(), after: ChatID(0), through: ChatID(.max))
        case 8..<12: return .seen(users().map { LastSeen($0, at: time) })
        case 12..<17: return .register(name: name(), displayName: text(), email: "", hash: "x")
        default:
            let change = PrivacyChange(
                reach: random.chance(0.2) ? .friends : .everybody,
                presence: [.contacts, .friends, .nobody][random.below(3)],
                isInDirectory: random.chance(0.8))
            return .privacy(.choose(change, by: user()))
        }
    }

    /// One query of each kind, except those that are about a single membership group, and the one
    /// from format 1.
    mutating func questions(at now: WallTime) -> [MembershipQuery] {
        let (user, chat) = (user(), chat())
        let pairs = users().map { UserBlock(by: $0, user: self.user()) }
        let viewer = Viewer(user, needsSharedChat: flag())
        let kinds: [[SignOfLife.Kind]] = [[.receipt, .delivery], [.signal, .absence]]
        let signs = kinds.flatMap { pair in
            let (user, chat, audience) = (self.user(), self.chat(), users())
            return pair.map { SignOfLife($0, of: user, in: chat, to: audience) }
        }
        let profiles: [ProfileQuery] = [
            .account(name: name()), .user(self.user()), .profiles(users()), .people(users()),
        ]
        let privacy: [PrivacyQuery] = [
            .choices(of: user), .withheld(signs), .absencesHidden(among: pairs),
            .blockers(of: self.user(), in: chat), .bans(of: chat, for: user),
            .directoryByWords(
                ["name1", "name3", "an", "bot"][random.below(4)], position: 0, for: viewer),
            .directoryByWords(flag() ? "name1" : "FIRST fi", position: 0, for: viewer),
            .directoryMatches("first", among: users(), for: viewer), .contacts(of: user),
        ]
        let apps: [AppQuery] = [
            .user(external: external()), .key(hash: keyHash(), for: optional { $0.user() }), .keys,
            .reports(before: ReportID(.max), limit: 3), .backlog(hook: "app"),
            .audit(of: nil, before: .max, limit: 3),
        ]
        let invites = InviteQuery(
            chat: chat, user: flag() ? user : self.user(), secret: optional { $0.secret() },
            time: now)
        let others: [MembershipQuery] = [
            .account(name: name()), .user(user), .partition(.chats(of: user)), .chat(chat),
            .invites(invites),
            .chatList(user: user, since: .zero), .devices(of: user), .friends(of: user),
            .blocked(by: user), .profiles(users()), .data(of: user, key: nil),
            .updates(of: user, since: .zero), .settings(of: user, chat),
            .visible(users(), to: user), .privateReaders(among: users()), .people(users()),
            .blocks(among: pairs), .pushRecipients(among: users(), at: now),
            .filteringRecipients(among: users(), at: now),
        ]
        return others + apps.map(MembershipQuery.app)
            + (privacy + profiles.map { .profiles($0, for: viewer) }).map(MembershipQuery.privacy)
    }
}
