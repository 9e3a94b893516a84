import Base
import ChatTypes
import MembershipWire
import TestSupport

/// Random values of all shapes. Most ids are small, so that they refer to each other; a few are
/// huge.
struct RandomValues: RandomBytes {
    var random: SeededRandom
    /// If it is set, most ids come from here.
    var known: KnownIDs?
    /// The place in `known` of the last user that was drawn.
    private var lastUser = 0

    init(seed: UInt64) { random = SeededRandom(seed: seed) }

    mutating func number() -> UInt64 {
        random.chance(0.05) ? [0, .max, .max - 1, 1 << 63][random.below(4)] : random.below(7)
    }

    mutating func user() -> UserID {
        guard let known else { return UserID(number()) }
        guard !random.chance(0.02) else { return UserID(KnownIDs.nobody + random.below(9)) }
        lastUser = random.below(known.users.count)
        return known.users[lastUser]
    }

    /// Mostly one of the last user's.
    mutating func chat() -> ChatID {
        guard let known else { return ChatID(number()) }
        let owner = random.chance(0.9) ? lastUser : random.below(known.users.count)
        return element(of: known.chats[owner]) ?? ChatID(KnownIDs.nobody + random.below(9))
    }

    mutating func device() -> DeviceID {
        guard let known else { return DeviceID(number()) }
        return element(of: known.devices[lastUser]) ?? DeviceID(KnownIDs.nobody)
    }

    mutating func element<Value>(of values: [Value]) -> Value? {
        values.isEmpty ? nil : values[random.below(values.count)]
    }

    mutating func role() -> ChatRole { [.member, .admin, .owner][random.below(3)] }
    mutating func member() -> ChatMember { ChatMember(user: user(), role: role()) }
    mutating func text() -> String { ["", "a", "Anna", "世界", "b.c"][random.below(5)] }

    mutating func optional<Value>(_ draw: (inout RandomValues) -> Value) -> Value? {
        random.chance(0.5) ? draw(&self) : nil
    }

    mutating func list<Value>(_ draw: (inout RandomValues) -> Value) -> [Value] {
        var values: [Value] = []
        for _ in 0..<random.below(4) { values.append(draw(&self)) }
        return values
    }

    mutating func command() -> MembershipCommand {
        random.chance(0.25) ? .group(groupCommand()) : otherCommand()
    }

    private mutating func otherCommand() -> MembershipCommand {
        switch random.below(16) {
        case 10...15: .account(AccountCommand(user(), accountChange()))
        case 0:
            .register(
                name: "user\(random.below(9))", displayName: text(), email: text(),
                hash: Bytes(text()))
        case 1:
            .openDevice(user: user(), device: optional { $0.device() }, label: text())
        case 2: .createDirect(actor: user(), other: user())
        case 3:
            .createGroup(
                CreateGroup(
                    actor: user(), title: text(), members: list { $0.user() },
                    history: random.chance(0.5) ? .all : .joined, reuses: random.chance(0.5),
                    key: Bytes(text())))
        case 4, 5:
            .setMember(actor: user(), chat: chat(), user: user(), role: optional { $0.role() })
        case 6, 7: .removeMember(actor: user(), chat: chat(), user: user())
        default:
            .delivered(chat: chat(), version: number(), seq: SequenceNumber(number()))
        }
    }

    mutating func flag() -> Bool { random.chance(0.5) }
    mutating func index() -> LogIndex { LogIndex(number()) }
    mutating func time() -> WallTime { WallTime(milliseconds: Int64(bitPattern: number())) }
    mutating func short() -> UInt32 { UInt32(truncatingIfNeeded: number()) }

    mutating func accountChange() -> AccountCommand.Change {
        switch random.below(22) {
        case 18: .removeDevices
        case 20: .dropPush(device(), PushTarget(provider: text(), token: text()))
        case 21:
            .registerPush(
                device(), PushTarget(provider: text(), token: text()),
                by: LogInID(device: device(), generation: short()))
        case 0: .logIn(optional { $0.device() }, PasswordMark(random.chance(0.8) ? "x" : "y"))
        case 1:
            .refresh(
                RefreshUse(
                    device: device(), generation: short(), logIn: number(), serial: short(),
                    issued: time()))
        case 2: .describeDevice(device(), ClientDescription(name: text(), version: text()))
        case 3: .logOut(device())
        case 4: .removeDevice(device())
        case 5: .setPush(device(), optional { PushTarget(provider: $0.text(), token: $0.text()) })
        case 6:
            .setPassword(
                hash: "x", replacing: optional { _ in PasswordMark("x") },
                keeping: optional { $0.device() })
        case 7: .setDisabled(random.chance(0.2))
        case 8:
            .editProfile(
                ProfileChange(
                    displayName: optional { $0.text() }, email: optional { $0.text() },
                    about: optional { $0.text() }, status: optional { $0.status() }))
        case 9: random.chance(0.1) ? .delete : .requestFriend(user())
        case 10: .requestFriend(user())
        case 11: .acceptFriend(user())
        case 12: .declineFriend(user())
        case 13: .removeFriend(user())
        case 14: .block(user())
        case 15: .unblock(user())
        case 16: .setChat(chat(), settingsChange())
        case 17:
            .setData(
                key: random.chance(0.8) ? "k\(random.below(3))" : text(), value: Bytes(text()),
                version: optional { $0.number() })
        default: .removeData(key: "k\(random.below(3))")
        }
    }

    mutating func status() -> UserStatus {
        UserStatus(emoji: text(), text: text(), until: optional { $0.time() })
    }

    mutating func settingsChange() -> ChatSettingsChange {
        var change = ChatSettingsChange()
        change.mutedUntil = optional { $0.time() }
        change.notifiesMentionsOnly = optional { $0.flag() }
        change.isPinned = optional { $0.flag() }
        change.isArchived = optional { $0.flag() }
        change.hiddenThrough = optional { SequenceNumber($0.number()) }
        return change
    }

    mutating func settings() -> ChatSettings {
        var settings = ChatSettings()
        settings.mutedUntil = time()
        settings.isPinned = flag()
        settings.hiddenThrough = SequenceNumber(number())
        return settings
    }

    mutating func update() -> UserUpdate {
        switch random.below(6) {
        case 5: .uncleared(chat())
        case 4: .muted(chat(), until: time())
        case 0: .left(chat())
        case 1:
            .friend(
                user(),
                [.requested, .sent, .accepted, .declined, .removed, .blocked][random.below(6)])
        case 2: .settings(chat(), settings())
        default: .data(key: text(), version: number())
        }
    }

    mutating func updates() -> UserUpdateList {
        UserUpdateList(through: index(), list { $0.update() }, isComplete: flag())
    }

    mutating func profile() -> Profile {
        var profile = Profile(user: user(), name: text())
        profile.displayName = text()
        profile.about = text()
        profile.status = optional { $0.status() }
        profile.isDeleted = flag()
        return profile
    }

    mutating func revocation() -> Revocation {
        Revocation(
            user: user(), index: index(), newestDevice: device(),
            valid: list { LogInID(device: $0.device(), generation: $0.short()) },
            isDisabled: flag(), lastIssued: WallTime(milliseconds: Int64(short())))
    }

    mutating func refusal() -> MembershipRefusal {
        [
            .nameTaken, .invalidField(text()), .notFound, .notAllowed, .alreadyMember, .notMember,
            .limitReached, .undecodable, .disabled, .wrongPassword, .tokenRevoked,
            .alreadyFriends, .versionConflict(number()), .tooLarge, .keyConflict,
        ][random.below(14)]
    }

    mutating func reply() -> MembershipReply {
        [
            .registered(user()), .deviceOpened(DeviceID(number())),
            .pending(chat: chat(), version: number(), isNew: random.chance(0.5)),
            .settled(
                chat: chat(), version: number(), seq: SequenceNumber(number()),
                isNew: random.chance(0.5)),
            .recorded, .refused(refusal()),
            .loggedIn(device(), generation: short(), revokedAt: optional { $0.index() }),
            .refreshed(serial: short()), .revoked(at: index()), .stored(version: number()),
            .unfinished,
        ][random.below(11)]
    }

    mutating func query() -> MembershipQuery {
        random.chance(0.1) ? .invites(inviteQuery()) : otherQuery()
    }

    private mutating func otherQuery() -> MembershipQuery {
        [
            .account(name: text()), .user(user()), .chats(user: user()), .chat(chat()),
            .outbox(after: chat(), limit: UInt16(truncatingIfNeeded: random.next())), .counts,
            .chatList(user: user(), since: index()), .revocations(after: index()),
            .devices(of: user()), .friends(of: user()), .blocked(by: user()),
            .profiles(list { $0.user() }), .data(of: user(), key: optional { $0.text() }),
            .updates(of: user(), since: index()), .settings(of: user(), chat()),
            .awaitRevocations(flag() ? RevocationScope(user()) : .allPartitions),
        ][random.below(16)]
    }

    mutating func change() -> MembershipChange {
        let action: MembershipChange.Action =
            switch random.below(9) {
            case 4: .mayWrite(user(), flag())
            case 5: .title(text())
            case 6: .settings(groupSettings())
            case 7: .silence(user(), until: time())
            case 8: .ban(user())
            case 0:
                .create(
                    kind: random.chance(0.5) ? .direct : .group,
                    history: random.chance(0.5) ? .all : .joined,
                    title: text(), members: list { $0.member() })
            case 1: .join(list { $0.member() })
            case 2: .leave(user())
            default: .role(user(), role())
            }
        return MembershipChange(chat: chat(), version: number(), actor: user(), action: action)
    }

    mutating func answer() -> MembershipAnswer {
        switch random.below(16) {
        case 13: .settings(settings())
        case 14: .revokedAt(index())
        case 0: .account(account())
        case 1:
            .chats(
                position: number(),
                list { values in
                    ListedChat(
                        chat: values.chat(), kind: values.random.chance(0.5) ? .direct : .group,
                        title: values.text(), peer: values.optional { $0.user() })
                })
        case 2:
            .chat(
                kind: random.chance(0.5) ? .direct : .group, title: text(), version: number(),
                pending: random.chance(0.5), list { $0.member() })
        case 3: .outbox(list { $0.change() })
        case 4: .counts(users: number(), chats: number(), outbox: number())
        case 5:
            .chatList(
                UserChatList(
                    position: number(), count: number(),
                    partitions: list {
                        PartitionID(UInt16(truncatingIfNeeded: $0.random.next()))
                    },
                    settings: list { $0.chat() }, values: list { $0.settings() },
                    updates: updates()))
        case 6: .revocations(through: index(), isDone: flag(), list { $0.revocation() })
        case 7:
            .devices(
                list { values in
                    DeviceDescription(
                        device: values.device(),
                        client: values.optional {
                            ClientDescription(name: $0.text(), version: $0.text())
                        }, lastSeen: values.optional { $0.time() }, hasPush: values.flag())
                })
        case 8:
            .friends(
                list { $0.user() },
                list { [.friend, .incoming, .outgoing][$0.random.below(3)] },
                list { $0.profile() })
        case 9: .blocked(list { $0.user() })
        case 10: .profiles(list { $0.profile() })
        case 11:
            .data(
                list { values in
                    OwnValue(
                        key: values.text(), version: values.number(),
                        value: values.optional { Bytes($0.text()) })
                })
        case 12: .updates(updates())
        default: .refused(refusal())
        }
    }

    private mutating func account() -> Account {
        var account = Account(
            user: user(), name: text(), displayName: text(), email: text(), hash: Bytes(text()),
            devices: list { DeviceID($0.number()) })
        account.about = text()
        account.status = optional { $0.status() }
        account.isDisabled = flag()
        account.isDeleted = flag()
        return account
    }
}
