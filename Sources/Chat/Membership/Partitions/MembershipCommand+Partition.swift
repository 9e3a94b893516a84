public import Base
public import MembershipWire

// Says which partition gets a command, and which `UserFacts` its sender must read first, such as
// whether a user has blocked the caller or has reached a limit. A state machine cannot ask another
// membership group, so the command carries these answers. `moderation` is partition 0.
extension MembershipCommand {
    /// The partition to which the command goes first, and which may pass work on to others. Nil for
    /// a command that goes to several groups, or to a group that its sender names.
    ///
    /// A command that goes to the wrong partition works until the first split. So this lists every
    /// case, and a new command does not compile until it is routed.
    public var partition: PartitionID? {
        switch self {
        case .register(let name, _, _, _), .access(.register(let name, _, _, _)):
            Self.partition(ofName: name)
        case .access(.logIn(let user, _, _, _)), .access(.issueToken(let user, _)),
            .access(.refresh(let user, _, _)), .access(.change(let user, _, _)):
            uniqueKey?.partition ?? .inAccounts(user)
        case .access(.assertion): uniqueKey?.partition
        case .openDevice(let user, _, _): .inAccounts(user)
        case .createDirect(let actor, let other): DirectPair(actor, other).partition
        // With `reuses`, the search for a chat with the same members begins in the partition of the
        // member with the smallest id. But an idempotency key must first be looked up in the
        // actor's account.
        case .createGroup(let group):
            .inAccounts(
                group.reuses && group.key.isEmpty
                    ? group.allMembers.first ?? group.actor : group.actor)
        case .setMember(_, let chat, _, _), .removeMember(_, let chat, _),
            .delivered(let chat, _, _):
            .inAccounts(chat)
        case .group(let command): .inAccounts(command.chat)
        case .account(let command):
            .inAccounts(min(command.user, command.change.friend ?? command.user))
        case .app(.editProfile(let user, _, _)), .app(.editData(let user, _)): .inAccounts(user)
        case .app(.revokeKeys(let name, _)), .app(.confirmKey(let name, _)):
            Self.partition(ofName: name)
        case .app(.logIn), .app(.createUser), .app(.createKey): uniqueKey?.partition
        case .app(.createGroup), .app(.createDirect), .app(.createChat):
            uniqueKey?.partition ?? plainCreation?.partition
        case .app(.report), .app(.closeReport), .app(.moveHook), .app(.audit): .moderation
        case .privacy(.setMember(_, let chat, _, _, _)): .inAccounts(chat)
        case .privacy(.findDirect(let actor, let other)),
            .privacy(.createDirect(let actor, let other)):
            DirectPair(actor, other).partition
        case .privacy(.accept(_, let user)), .privacy(.decline(_, let user)),
            .privacy(.declineAll(_, let user)), .privacy(.choose(_, let user)):
            .inAccounts(user)
        case .privacy(.createGroup(let group)): Self.createGroup(group).partition
        // The command is about the chats above `first`, up to `last`. If that is a single chat, it
        // goes to that chat's partition.
        case .awaitChanges(let user, let first, let last):
            first.rawValue &+ 1 == last.rawValue ? .inAccounts(last) : .inAccounts(user)
        case .partition(.awaitChange(let change)): .inAccounts(change.chat)
        case .keyPackages(.store(let user, _, _, _, _)): .inAccounts(user)
        case .seen, .answered, .timeline, .keyPackages(.claim), .partition(.receive),
            .partition(.remove), .partition(.resynchronise), .partition(.informed),
            .partition(.countErasure), .partition(.makeRoom), .partition(.freeChats):
            nil
        }
    }

    /// The command that creates an app's chat, without the app's fields.
    private var plainCreation: MembershipCommand? {
        if case .app(let command) = self { command.newChat?.plain } else { nil }
    }

    /// Text that is not a valid name goes to partition 0, since any group can refuse it.
    static func partition(ofName name: String) -> PartitionID {
        AccountName(name).map { UniqueKey($0).partition }
            ?? AppState.user(named: name).map(PartitionID.inAccounts) ?? .moderation
    }

    /// The questions for the `UserFacts` that the command may need, ascending by user.
    public var questions: [UserQuestion] {
        switch self {
        case .createDirect(let actor, let other): Self.questions(between: actor, other)
        case .createGroup(let group):
            group.allUsers.map { UserQuestion($0, about: group.actor) }
        case .setMember(let actor, _, let user, _), .removeMember(let actor, _, let user),
            .privacy(.setMember(let actor, _, let user, _, _)),
            .privacy(.declineAll(let user, let actor)):
            [UserQuestion(user, about: actor)]
        case .group(let command):
            switch command.change {
            case .silence(let user, _, _), .ban(let user), .setMember(let user, _),
                .removeMember(let user):
                [UserQuestion(user, about: command.actor)]
            case .join: [UserQuestion(command.actor, about: command.actor)]
            case .edit, .unban, .createInvite, .revokeInvite, .delete: []
            }
        case .account(let command):
            command.change.other.map { Self.questions(between: command.user, $0) } ?? []
        case .app(.report(let report)): Self.questions(between: report.from, report.user)
        case .app(let command): command.newChat?.plain.questions ?? []
        case .privacy(let command): command.withoutRequest?.questions ?? []
        case .register, .openDevice, .delivered, .seen, .timeline, .answered, .awaitChanges,
            .partition, .keyPackages, .access:
            []
        }
    }

    /// Whether the command usually succeeds without `UserFacts`, because the user whom it affects
    /// is a member of the chat, and so is known to exist.
    public var seldomNeedsFacts: Bool {
        if case .removeMember = self { return true }
        guard case .group(let command) = self else { return false }
        if case .setMember = command.change { return false }
        return if case .join = command.change { false } else { true }
    }

    private static func questions(between one: UserID, _ other: UserID) -> [UserQuestion] {
        let pair = DirectPair(one, other)
        return [
            UserQuestion(pair.smaller, about: pair.larger),
            UserQuestion(pair.larger, about: pair.smaller),
        ]
    }

    public var isErasure: Bool {
        switch self {
        case .account(let command): command.change == .erase
        case .access(.change(_, let change, _)): change == .account(.erase)
        default: false
        }
    }

    /// The subrequest for the group with these partitions, if the command has no `partition`. Nil
    /// if nothing in the command is relevant to that group.
    public func subrequest(for partitions: PartitionRange) -> MembershipCommand? {
        switch self {
        case .seen(let list):
            let own = list.filter { partitions.contains(.inAccounts($0.user)) }
            return own.isEmpty ? nil : .seen(own)
        case .answered(let list):
            let own = list.filter { partitions.contains(.inAccounts($0.chat)) }
            return own.isEmpty ? nil : .answered(own)
        case .timeline, .partition, .keyPackages: return self
        // These have a `partition`.
        case .register, .openDevice, .createDirect, .createGroup, .setMember, .removeMember, .group,
            .delivered, .account, .app, .privacy, .awaitChanges, .access:
            return self
        }
    }
}

extension AccountCommand.Change {
    /// The other user, if this is a change of a friendship. The partition of the smaller of the two
    /// ids decides such a change.
    var friend: UserID? {
        switch self {
        case .requestFriend(let other), .acceptFriend(let other), .declineFriend(let other),
            .removeFriend(let other):
            other
        case .logIn, .refresh, .describeDevice, .logOut, .removeDevice, .removeDevices, .setPush,
            .registerPush, .dropPush, .setPassword, .setDisabled, .editProfile, .delete, .erase,
            .block, .unblock, .setChat, .setData, .removeData:
            nil
        }
    }

    /// The other user, if this is a change of a block or a friendship.
    fileprivate var other: UserID? {
        switch self {
        case .block(let other), .unblock(let other): other
        default: friend
        }
    }
}
