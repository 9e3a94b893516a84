public import Base
public import ChatTypes

/// A command that the state machine has refused. It provides the text of the error.
///
/// A refusal carries no text, because nodes of every release must read it. The node that asked
/// derives the text from its own command and from the limits in force.
public struct RefusedCommand: Sendable {
    private typealias Bounds = MembershipBounds

    private let command: MembershipCommand
    private let limits: MachineLimits

    public init(_ command: MembershipCommand, under limits: MachineLimits) {
        // An app's command that creates a chat, or a command that may make a chat request, has the
        // limits and rules of its plain form. So that form provides the text.
        self.command =
            switch command {
            case .app(let app): app.newChat?.plain ?? command
            case .privacy(let asking): asking.withoutRequest ?? command
            case .register, .openDevice, .createDirect, .createGroup, .setMember,
                .removeMember, .group, .delivered, .account, .seen, .timeline, .answered,
                .awaitChanges, .partition, .keyPackages, .access:
                command
            }
        self.limits = limits
    }

    // MARK: Limits

    /// The limit on the size of every command. The node checks it before the command is proposed.
    /// It is also the limit that is reported for a command that can reach no other.
    public static let sizeLimit = ReachedLimit(of: .request, Limits.commandBytesMaximum, "bytes")
    /// The limit that causes the refusal `tooLarge`.
    public static let valueLimit = ReachedLimit(
        of: .request, MembershipBounds.valueBytesMaximum, "bytes of a value")

    /// After the refusal `limitReached`, the query that finds out which limit was reached. Nil if
    /// no query is needed or none can tell.
    public var limitQuery: MembershipQuery? { candidates.query }

    /// The limit that has caused `limitReached`, or all candidates if that cannot be told.
    ///
    /// - Parameter answer: the answer to `limitQuery`; nil if there is none.
    public func reachedLimits(knowing answer: MembershipAnswer?) -> [ReachedLimit] {
        if case .chatList(let list)? = answer, list.count >= Bounds.botChatsMaximum {
            let unit = "chats; a key with the right chats acts in a chat without being a member"
            return [ReachedLimit(of: .bot, Bounds.botChatsMaximum, unit)]
        }
        let candidates = candidates
        guard let isFull = answer.flatMap(Self.isFull), let first = candidates.limits.first else {
            return candidates.limits
        }
        return isFull ? [first] : Array(candidates.limits.dropFirst())
    }

    /// The limits that the command can reach. If there are several, the query tells whether the
    /// first one is reached.
    private typealias Candidates = (limits: [ReachedLimit], query: MembershipQuery?)

    private var candidates: Candidates {
        guard command.encoded().count <= Limits.commandBytesMaximum else {
            return ([Self.sizeLimit], nil)
        }
        switch command {
        case .createDirect(let actor, let other):
            return ([Self.chats(of: .caller), Self.chats(of: .user(other))], .chatList(of: actor))
        case .createGroup(let group): return candidates(of: group)
        case .setMember(_, _, let user, _): return candidates(adding: user)
        case .group(let command): return candidates(of: command)
        case .account(let command): return Self.candidates(of: command)
        case .app(.createKey):
            let all = ReachedLimit(of: .cluster, AppBounds.keysMaximum, "server keys")
            let own = ReachedLimit(of: .bot, AppBounds.botKeysMaximum, "server keys")
            return ([all, own], .app(.keys))
        case .app(.report):
            let count = AppBounds.userReportsMaximum
            return ([ReachedLimit(of: .caller, count, "reports in 24 hours")], nil)
        case .access(.change(_, .link, _)):
            let count = AccessBounds.identitiesMaximum
            return ([ReachedLimit(of: .caller, count, "outside identities")], nil)
        case .keyPackages(.store):
            let unit = "notices to chats about new and removed devices in an hour"
            return ([ReachedLimit(of: .caller, KeyPackageBounds.noticesMaximum, unit)], nil)
        case .privacy(.accept): return ([Self.chats(of: .caller)], nil)
        case .app, .register, .openDevice, .removeMember, .delivered, .seen, .timeline, .privacy,
            .answered, .awaitChanges, .partition, .keyPackages, .access:
            return ([Self.sizeLimit], nil)
        }
    }

    private func candidates(adding user: UserID) -> Candidates {
        ([Self.chats(of: .user(user)), members], .chatList(of: user))
    }

    private func candidates(of group: CreateGroup) -> Candidates {
        let all = group.allMembers
        guard all.count <= limits.chatMembersMaximum else { return ([members], nil) }
        let others = all.filter { $0 != group.actor }
        let isMember = others.count < all.count
        var found = isMember ? [Self.chats(of: .caller)] : []
        if let first = others.first {
            found.append(Self.chats(of: others.count == 1 ? .user(first) : .anotherUser))
        }
        if !group.key.isEmpty {
            found.append(group.isByKey ? Self.keysOfServer : Self.keys(of: .caller))
        }
        return (found, isMember && found.count > 1 ? .chatList(of: group.actor) : nil)
    }

    private func candidates(of command: GroupCommand) -> Candidates {
        switch command.change {
        case .join: return ([Self.chats(of: .caller), members], .chatList(of: command.actor))
        case .setMember(let user, _): return candidates(adding: user)
        case .silence:
            return ([ReachedLimit(of: .chat, GroupExtras.silencesMaximum, "silenced users")], nil)
        case .ban: return ([ReachedLimit(of: .chat, GroupExtras.bansMaximum, "banned users")], nil)
        case .createInvite(_, let key):
            let invites = ReachedLimit(of: .chat, GroupExtras.invitesMaximum, "invites")
            guard !key.isEmpty else { return ([invites], nil) }
            var query = InviteQuery(
                chat: command.chat, user: command.actor, secret: nil,
                time: WallTime(milliseconds: 0))
            query.isByKey = command.isByKey
            return ([invites, Self.keys(of: .chat)], .invites(query))
        case .edit, .revokeInvite, .unban, .removeMember, .delete: return ([Self.sizeLimit], nil)
        }
    }

    private static func candidates(of command: AccountCommand) -> Candidates {
        if case .requestFriend(let other) = command.change {
            let both = [.caller, .user(other)].map { (holder: ReachedLimit.Holder) in
                ReachedLimit(of: holder, Bounds.friendsMaximum, "friends and open requests")
            }
            return (both, .friends(of: command.user))
        }
        if case .acceptFriend = command.change {
            return ([ReachedLimit(of: .caller, Bounds.friendsMaximum, "friends")], nil)
        }
        if case .block = command.change {
            return ([ReachedLimit(of: .caller, Bounds.blockedMaximum, "blocked users")], nil)
        }
        if case .setChat = command.change {
            let unit = "chats with personal settings"
            return ([ReachedLimit(of: .bot, Bounds.chatSettingsMaximum, unit)], nil)
        }
        guard case .setData = command.change else { return ([sizeLimit], nil) }
        return ([ReachedLimit(of: .caller, Bounds.valuesMaximum, "values of own data")], nil)
    }

    /// Whether the answer to `limitQuery` shows that the first limit is reached; nil if it does not
    /// tell.
    private static func isFull(_ answer: MembershipAnswer) -> Bool? {
        if case .chatList(let list) = answer {
            // Chat requests do not count towards the limit, and neither do chats with deleted
            // accounts. The answer does not show the latter. So a list that is longer than the
            // limit must have some, and may or may not be full.
            let limit = Bounds.chatsMaximum + list.values.count { $0.request != nil }
            return list.count > limit ? nil : list.count == limit
        }
        if case .friends(let users, _, _) = answer { return users.count >= Bounds.friendsMaximum }
        if case .invites(let all) = answer { return all.count >= GroupExtras.invitesMaximum }
        if case .app(.keys(let keys)) = answer { return keys.count >= AppBounds.keysMaximum }
        return nil
    }

    private var members: ReachedLimit {
        ReachedLimit(
            of: .chat, limits.chatMembersMaximum, "members", setting: "chats.membersMaximum")
    }

    private static func chats(of holder: ReachedLimit.Holder) -> ReachedLimit {
        ReachedLimit(of: holder, Bounds.chatsMaximum, "chats")
    }

    private static func keys(of holder: ReachedLimit.Holder) -> ReachedLimit {
        ReachedLimit(of: holder, Bounds.idempotencyKeysMaximum, "idempotency keys in 24 hours")
    }

    private static let keysOfServer = ReachedLimit(
        of: .caller, MembershipBounds.idempotencyKeysMaximum,
        "idempotency keys in 24 hours; give the chat an external, which needs none")

    // MARK: Fields and roles

    private static let removalRule =
        "in a group, the owner may remove anybody, and admins may remove members"

    /// The rule that a field has broken, for the refusal `invalidField`.
    public func rule(of field: String) -> String {
        if case .group(let group) = command, case .edit(let edit) = group.change,
            let invalid = edit.invalidField
        {
            return invalid.reason
        }
        return FieldRules.rule(of: field)
    }

    /// The rule that causes the refusal `notAllowed`. Nil where the cause may be that another user
    /// has blocked the caller, who must not learn that.
    public var permission: String? {
        switch command {
        case .removeMember: return Self.removalRule
        case .group(let command):
            switch command.change {
            case .silence: return "admins may silence members, and the owner may change roles"
            case .ban: return "the owner may ban any other user, and admins may ban members"
            case .edit(let edit) where edit.isOnlyExpiry:
                return "in a group, only admins may set the expiry; "
                    + "in a direct chat, only members who may write there may set it"
            case .edit(let edit) where edit.settings.data != nil:
                return "in a group, only admins may set data; "
                    + "in a direct chat, a request that sets data must set no other field"
            case .edit, .createInvite, .revokeInvite, .unban:
                return "only admins of a group may do this"
            case .setMember where !command.isByKey: return nil
            case .removeMember where !command.isByKey: return Self.removalRule
            case .setMember, .removeMember: return "the members of a direct chat never change"
            case .delete: return "the owner may delete a group, unless it belongs to an app"
            case .join: return nil
            }
        case .account(let command):
            guard case .declineFriend = command.change else { return nil }
            return "only an open request of the other user can be declined"
        case .privacy(.decline): return "only a chat that is a request can be declined"
        case .privacy(.findDirect): return "only the app creates chats"
        case .privacy(.setMember): return "only the app adds members, and the owner changes roles"
        case .createDirect, .createGroup, .setMember, .app, .register, .openDevice, .delivered,
            .seen, .timeline, .privacy, .answered, .awaitChanges, .partition, .keyPackages, .access:
            return nil
        }
    }
}
