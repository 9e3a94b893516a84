import Base
import ChatTypes
import Membership
import MembershipWire

/// Every case that the membership group reads or writes in format 2. Never change a sample; add new
/// ones at the end of their lists.
extension FormatValues {
    static let members = [
        ChatMember(user: anna, role: .owner), ChatMember(user: ben, role: .admin),
    ]
    static let groupSettings = GroupSettings(
        avatar: "picture", about: "about", posting: .admins, slowSeconds: 10)

    static let actions: [MembershipChange.Action] = [
        .create(kind: .group, history: .all, title: "Rooks", members: members),
        .create(kind: .direct, history: .joined, title: "", members: members, time: time),
        .join(members), .leave(ben), .role(ben, .admin), .mayWrite(ben, true), .title("Ravens"),
        .settings(groupSettings), .settings(GroupSettings()), .silence(ben, until: time), .ban(ben),
    ]

    static let status = UserStatus(emoji: "x", text: "away", until: laterTime)
    static let client = ClientDescription(name: "Harbor", version: "2")
    static let push = PushTarget(provider: "apns", token: "token")
    static let secret = InviteSecret(high: 11, low: 12)
    static let invite = Invite(secret: secret, terms: InviteTerms(uses: 13, expires: laterTime))
    static let newGroup = CreateGroup(
        actor: anna, title: "Rooks", members: [ben, cleo], history: .joined, reuses: true,
        key: "key")
    static let profileChange = with(
        ProfileChange(displayName: "Ben", email: "ben@example.org", about: "me", status: status)
    ) { $0.sharesReads = false }
    static let settingsChange = with(ChatSettingsChange()) {
        ($0.mutedUntil, $0.hiddenThrough) = (laterTime, seq)
        ($0.notifiesMentionsOnly, $0.isPinned) = (true, false)
    }
    static let appUser = with(AppUser(external: "4711")) {
        ($0.profile, $0.avatar) = (profileChange, "https://example.org/a")
    }
    static let report = with(Report(from: anna, user: ben, reason: "spam", text: "look")) {
        ($0.id, $0.time) = (ReportID(14), time)
        $0.message = ReportedMessage(chat: chat, seq: seq, entry: "{}")
    }
    static let auditBatch = AuditBatch(
        node: NodeID(15), incarnation: Incarnation(16), serial: 17, entries: [auditEntry])

    private static let auditEntry = with(AuditEntry(.key, action: "ban", result: "done", at: time))
    {
        ($0.number, $0.key, $0.user) = (18, "bot", ben)
    }
    private static let key = ServerKey(
        id: device, bot: cleo, name: "bot", rights: [.read, .users], created: time)
    private static let revocation = Revocation(
        user: anna, index: index, newestDevice: device,
        valid: [LogInID(device: DeviceID(19), generation: 20)], isDisabled: true,
        lastIssued: time)
    private static let appProfile = with(AppProfile()) {
        ($0.external, $0.avatar, $0.isBot) = ("4711", "avatar", true)
    }
    static let profile = with(Profile(user: ben, name: "ben")) {
        ($0.displayName, $0.about, $0.status, $0.app) = ("Ben", "me", status, appProfile)
    }
    private static let account = with(
        Account(
            user: ben, name: "ben", displayName: "Ben", email: "ben@example.org", hash: "$y$2",
            devices: [device])
    ) { ($0.about, $0.status, $0.app) = ("me", status, appProfile) }
    private static let pinned = with(ChatSettings()) {
        ($0.mutedUntil, $0.isPinned, $0.hiddenThrough) = (time, true, seq)
    }
    private static let updateList = UserUpdateList(through: index, [.left(chat)])

    // MARK: Commands

    static let membershipCommands: [MembershipCommand] = [
        .register(name: "anna", displayName: "Anna", email: "anna@example.org", hash: "$y$1"),
        .openDevice(user: anna, device: device, label: "phone"),
        .createDirect(actor: anna, other: ben), .createGroup(newGroup),
        .setMember(actor: anna, chat: chat, user: ben, role: .admin),
        .removeMember(actor: anna, chat: chat, user: ben),
        .delivered(chat: chat, version: 21, seq: seq), .account(AccountCommand(anna, .delete)),
        .seen([LastSeen(anna, at: time)]), .group(GroupCommand(.ban(ben), in: chat, by: anna)),
        .app(.revokeKeys(name: "bot", nil)),
    ]

    static let accountChanges: [AccountCommand.Change] = [
        .logIn(device, PasswordMark("$y$1")),
        .refresh(RefreshUse(device: device, generation: 21, logIn: 22, serial: 23, issued: time)),
        .describeDevice(device, client), .logOut(device), .removeDevice(device), .removeDevices,
        .setPush(device, push), .setPush(device, nil),
        .setPassword(hash: "$y$2", replacing: PasswordMark("$y$1"), keeping: device),
        .setDisabled(true), .editProfile(profileChange), .editProfile(ProfileChange()), .delete,
        .erase, .requestFriend(ben), .acceptFriend(ben), .declineFriend(ben), .removeFriend(ben),
        .block(ben), .unblock(ben), .setChat(chat, settingsChange),
        .setData(key: "key", value: "1", version: 21),
        .setData(key: "key", value: "1", version: nil), .removeData(key: "key"),
    ]

    static let groupChanges: [GroupCommand.Change] = [
        .edit(GroupEdit(title: "Ravens", settings: groupSettings)), .edit(GroupEdit()),
        .silence(ben, until: time, role: .member), .ban(ben), .createInvite(invite, key: "key"),
        .createInvite(Invite(secret: secret, terms: InviteTerms()), key: ""),
        .revokeInvite(secret), .join(secret),
    ]

    static let appCommands: [AppCommand] = [
        .logIn(appUser, device), .createUser(AppUser(external: "4711"), name: "ben", hash: "$y$2"),
        .createGroup(newGroup, external: "room", time: time),
        .createDirect(actor: anna, other: ben, external: "pair", time: time),
        .editProfile(ben, profileChange, avatar: "avatar"),
        .createKey(name: "bot", hash: "hash", rights: [.read, .write]),
        .revokeKeys(name: "bot", device), .report(report),
        .moveHook(name: "hook", through: ReportID(21)), .audit(auditBatch),
    ]

    // MARK: Replies and events

    static let membershipReplies: [MembershipReply] = [
        .registered(anna), .deviceOpened(device), .pending(chat: chat, version: 21, isNew: true),
        .settled(chat: chat, version: 21, seq: seq, isNew: true), .invited(secret), .recorded,
        .refused(.notFound), .loggedIn(device, generation: 21, revokedAt: index),
        .refreshed(serial: 21), .revoked(at: index), .stored(version: 21), .unfinished,
        .app(.user(anna, isNew: false)),
    ]

    static let membershipRefusals: [MembershipRefusal] = [
        .nameTaken, .invalidField("name"), .notFound, .notAllowed, .alreadyMember, .notMember,
        .banned, .silenced, .limitReached, .undecodable, .disabled, .wrongPassword, .tokenRevoked,
        .alreadyFriends, .versionConflict(21), .tooLarge, .keyConflict,
    ]

    static let appReplies: [AppReply] = [
        .loggedIn(anna, device, generation: 21, revokedAt: index), .user(anna, isNew: true),
        .key(key), .reported(ReportID(21), isNew: true),
    ]

    static let membershipEvents: [MembershipEvent] = [
        .updated(anna, .left(chat)), .revoked(revocation),
    ]

    static let userUpdates: [UserUpdate] = [
        .left(chat), .friend(ben, .removed), .muted(chat, until: time), .settings(chat, pinned),
        .settings(chat, with(ChatSettings()) { $0.isArchived = true }),
        .data(key: "key", version: 21),
    ]

    // MARK: Queries and answers

    static let membershipQueries: [MembershipQuery] = [
        .account(name: "anna"), .user(anna), .chats(user: anna), .chat(chat),
        .invites(InviteQuery(chat: chat, user: anna, secret: secret, time: time)),
        .outbox(after: chat, limit: 21), .counts, .chatList(user: anna, since: index),
        .revocations(after: index), .devices(of: anna), .friends(of: anna), .blocked(by: anna),
        .profiles([anna, ben]), .data(of: anna, key: "key"), .data(of: anna, key: nil),
        .updates(of: anna, since: index), .settings(of: anna, chat),
        .visible([ben, cleo], to: anna), .privateReaders(among: [anna]), .people([anna]),
        .blocks(among: [UserBlock(by: anna, user: ben)]), .pushRecipients(among: [anna], at: time),
        .app(.keys),
    ]

    static let appQueries: [AppQuery] = [
        .user(external: "4711"), .key(hash: "hash", for: anna), .keys,
        .reports(before: ReportID(21), limit: 22), .backlog(hook: "hook"),
        .audit(of: .moderator, before: 21, limit: 22),
    ]

    static let membershipAnswers: [MembershipAnswer] = [
        .account(account),
        .account(with(account) { ($0.isDisabled, $0.sharesReads) = (true, false) }),
        .chats(position: 21, [ListedChat(chat: chat, kind: .direct, title: "T", peer: ben)]),
        .chat(kind: .group, title: "Rooks", version: 21, pending: true, members),
        .invites([invite]),
        .preview(GroupPreview(title: "Rooks", avatar: "picture", membersCount: 21)),
        .outbox(actions.map { MembershipChange(chat: chat, version: 21, actor: anna, action: $0) }),
        .counts(users: 21, chats: 22, outbox: 23), .refused(.notFound),
        .chatList(
            UserChatList(
                position: 21, count: 22, partitions: [PartitionID(23)], settings: [chat],
                values: [pinned], updates: updateList)),
        .revocations(through: LogIndex(21), isDone: true, [revocation]),
        .devices([DeviceDescription(device: device, client: client, lastSeen: time, hasPush: true)]
        ),
        .friends([ben], [.incoming], [profile]), .blocked([ben]), .profiles([profile]),
        .data([
            OwnValue(key: "a", version: 21, value: "1"),
            OwnValue(key: "b", version: 22, value: nil),
        ]),
        .updates(updateList), .settings(pinned), .visible([LastSeen(anna, at: time)]),
        .privateReaders([anna]), .blocks([UserBlock(by: anna, user: ben)]),
        .pushRecipients([
            PushRecipient(
                user: anna, devices: [PushDevice(device: device, target: push)], muted: [chat],
                mentionsOnly: [otherChat], uncounted: [ChatID(21)])
        ]),
        .app(.keys([])),
    ]

    static let appAnswers: [AppAnswer] = [
        .key(key, .otherBot), .keys([key]), .reports([report]), .audit([auditEntry]),
    ]

    // MARK: Stored rows

    /// Leaves something in every kind of row of a snapshot.
    static var membershipHistory: [MembershipCommand] {
        let group = ChatID(2)
        let own: [AccountCommand.Change] = [
            .logIn(nil, PasswordMark("$y$1")), .describeDevice(DeviceID(1), client),
            .refresh(
                RefreshUse(device: DeviceID(1), generation: 0, logIn: 21, serial: 0, issued: time)),
            .setPush(DeviceID(1), push), .editProfile(profileChange), .requestFriend(anna),
            .block(cleo), .setChat(group, settingsChange),
            .setData(key: "key", value: "1", version: nil), .logIn(nil, PasswordMark("$y$1")),
            .removeDevice(DeviceID(2)),
        ]
        let changes: [GroupCommand.Change] = [
            .edit(GroupEdit(title: "Ravens", settings: GroupSettings(about: "about"))),
            .createInvite(invite, key: "key"), .silence(ben, until: laterTime, role: nil),
            .ban(cleo),
        ]
        let apps: [AppCommand] = [
            .logIn(appUser, nil), .createDirect(actor: anna, other: cleo, external: "pair"),
            .createKey(name: "bot", hash: SHA256.hash([1]), rights: [.read, .write]),
            .report(report), .moveHook(name: "hook", through: ReportID(1)), .audit(auditBatch),
        ]
        var commands: [MembershipCommand] = ["anna", "ben", "cleo"].map {
            .register(name: $0, displayName: "Somebody", email: "a@example.org", hash: "$y$1")
        }
        commands += [
            .createDirect(actor: anna, other: ben), .createGroup(newGroup),
            .delivered(chat: group, version: 1, seq: SequenceNumber(1)),
            .seen([LastSeen(ben, at: time)]), .account(AccountCommand(cleo, .setDisabled(true))),
            .account(AccountCommand(cleo, .setDisabled(false))),
        ]
        commands += own.map { .account(AccountCommand(ben, $0)) }
        commands += changes.map { .group(GroupCommand($0, in: group, by: anna)) }
        return commands + apps.map { .app($0) }
    }
}
