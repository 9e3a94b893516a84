public import Base
internal import ChatTypes
public import MembershipWire

// Which groups answer a query, and how their answers become one.
extension MembershipQuery {
    public enum Reach: Sendable {
        /// The group of this partition.
        case one(PartitionID)
        /// The groups of these users.
        case users([UserID])
        /// The groups of these partitions. Each gets the whole query, and answers its part.
        case partitions([PartitionID])
        case all
    }

    /// A query that goes to the wrong partition works until the first split. So this lists every
    /// case, and a new query does not compile until it is routed.
    public var reach: Reach {
        switch self {
        case .account(let name):
            .one(
                EmailAddress(name).map { UniqueKey($0).partition }
                    ?? MembershipCommand.partition(ofName: name))
        case .user(let user), .chats(let user), .chatList(let user, _, _, _), .devices(let user),
            .friends(let user), .blocked(let user), .data(let user, _), .updates(let user, _),
            .settings(let user, _), .privacy(.choices(let user)), .partition(.chats(let user)),
            .partition(.subject(let user, _)), .logIns(let user), .ownAccount(let user):
            .one(.inAccounts(user))
        case .chat(let chat), .privacy(.blockers(_, let chat)), .privacy(.bans(let chat, _)),
            .privacy(.bansForKey(let chat)), .image(let chat):
            .one(.inAccounts(chat))
        case .invites(let query): .one(.inAccounts(query.chat))
        case .app(.user(let external)): .one(UniqueKey(.externalUser, external).partition)
        case .app(.owners(let users, let chats)):
            .partitions((users + chats).map { PartitionID.inAccounts(key: $0) })
        case .app(.externalIDs(let users, let chats)):
            .partitions(users.map(PartitionID.inAccounts) + chats.map(PartitionID.inAccounts))
        case .partition(.openChats(let chats, _)): .partitions(chats.map(PartitionID.inAccounts))
        case .privacy(.hitContext(let senders, let user)):
            .partitions((senders + [user]).map { PartitionID.inAccounts($0) })
        case .app(.keys), .app(.accounts), .app(.matchingAccounts): .all
        case .awaitRevocations(.partition(let partition)): .one(partition)
        case .awaitRevocations(.allPartitions): .all
        case .profiles(let users): .users(Array(users.prefix(MembershipBounds.profilesMaximum)))
        case .people(let users): .users(Array(users.prefix(MembershipBounds.peopleMaximum)))
        case .visible(let users, _): .users(Array(users.prefix(LastSeen.usersMaximum)))
        case .pushRecipients(let users, _):
            .users(Array(users.prefix(PushRecipient.unfilteredUsersMaximum)))
        case .filteringRecipients(let users, _):
            .users(Array(users.prefix(PushRecipient.usersMaximum)))
        case .privateReaders(let users), .partition(.blockers(_, let users)): .users(users)
        case .blocks(let pairs), .privacy(.absencesHidden(let pairs)): .users(pairs.map(\.by))
        case .privacy(.withheld(let signs)): .users(signs.flatMap(\.decidingUsers))
        case .privacy(.profiles(let query, _)): query.plain.reach
        case .privacy(.contacts(let user)), .privacy(.friendRequest(_, let user)):
            .one(.inAccounts(user))
        case .privacy(.directoryMatches(_, let users, _)):
            .users(Array(users.prefix(MembershipBounds.peopleMaximum)))
        case .privacy(.directoryByWords(let text, let position, _)):
            .one(
                DirectoryPosition(position)?.partition ?? MembershipCommand.partition(ofName: text))
        // `moderation` is partition 0, which has the keys' hashes, the reports and the audit log.
        case .app(.key), .app(.reports), .app(.backlog), .app(.audit): .one(.moderation)
        // These ask about one group's own state, so their senders name the group.
        case .outbox, .counts, .revocations, .partition(.timeline), .partition(.facts),
            .partition(.progress), .partition(.group), .partition(.fullList), .partition(.deleted):
            .one(.moderation)
        // Every group refuses this query.
        case .privacy(.directory): .one(.moderation)
        }
    }

    /// The query for those of the users who are in one group. A group would ignore the users of
    /// other groups anyway, so this only saves bytes and keeps each query within its limit of
    /// users.
    public func subrequest(for users: [UserID]) -> MembershipQuery {
        switch self {
        case .profiles: .profiles(users)
        case .people: .people(users)
        case .visible(_, let watcher): .visible(users, to: watcher)
        case .privateReaders: .privateReaders(among: users)
        case .pushRecipients(_, let time): .pushRecipients(among: users, at: time)
        case .filteringRecipients(_, let time): .filteringRecipients(among: users, at: time)
        case .partition(.blockers(let user, _)): .partition(.blockers(of: user, among: users))
        case .privacy(.profiles(.profiles, let viewer)):
            .privacy(.profiles(.profiles(users), for: viewer))
        case .privacy(.profiles(.people, let viewer)):
            .privacy(.profiles(.people(users), for: viewer))
        case .privacy(.profiles(.named(let actors, _), let viewer)):
            .privacy(.profiles(Self.named(users, withActors: Set(actors)), for: viewer))
        case .privacy(.directoryMatches(let text, _, let viewer)):
            .privacy(.directoryMatches(text, among: users, for: viewer))
        default: self
        }
    }

    private static func named(_ users: [UserID], withActors actors: Set<UserID>) -> ProfileQuery {
        .named(
            actors: users.filter { actors.contains($0) },
            others: users.filter { !actors.contains($0) })
    }

    /// The user who looks other users up; nil unless the answer depends on who that is.
    public var viewer: Viewer? {
        switch self {
        case .privacy(.profiles(_, let viewer)), .privacy(.directoryMatches(_, _, let viewer)),
            .privacy(.directoryByWords(_, _, let viewer)):
            viewer
        default: nil
        }
    }

    /// If the answer depends on who shares a chat with the viewer, the groups of the wanted users
    /// must be told of the viewer's chats. This is the next query that the caller must ask for
    /// that, or nil. `with(_:)` takes its answer.
    public var queryAboutViewer: MembershipQuery? {
        guard let viewer: Viewer = viewer, viewer.needsSharedChat || viewer.scope != nil else {
            return nil
        }
        guard let chats: [ChatID] = viewer.chats else { return .partition(.chats(of: viewer.user)) }
        return viewer.scope == .confined
            ? .partition(.openChats(among: chats, to: viewer.user)) : nil
    }

    /// This query, with the answer to `queryAboutViewer`. Nil if that is another kind of answer.
    public func with(_ answer: MembershipAnswer) -> MembershipQuery? {
        guard var known: Viewer = viewer else { return nil }
        switch answer {
        case .partition(.chats(let chats)): known.chats = chats
        case .partition(.openChats(let open, let admins)):
            known = known.narrowed(to: open, admins: admins)
        default: return nil
        }
        switch self {
        case .privacy(.profiles(let query, _)): return .privacy(.profiles(query, for: known))
        case .privacy(.directoryMatches(let text, let users, _)):
            return .privacy(.directoryMatches(text, among: users, for: known))
        case .privacy(.directoryByWords(let text, let position, _)):
            return .privacy(.directoryByWords(text, position: position, for: known))
        default: return nil
        }
    }

    /// Joins the partial answers into the answer that one group with all users would give.
    /// - Precondition: there is at least one partial answer.
    public func merge(_ parts: [MembershipAnswer]) -> MembershipAnswer {
        var whole = parts[0]
        guard parts.count > 1 else { return whole }
        for part in parts.dropFirst() {
            guard let joined = whole.joined(with: part) else {
                return if case .refused = part { part } else { whole }
            }
            whole = joined
        }
        if case (.app(.accounts(let all)), .app(.accounts(_, let limit))) = (whole, self) {
            let count = min(Int(limit), ListedAccount.countMaximum)
            return .app(.accounts(Array(all.sorted { $0.user > $1.user }.prefix(count))))
        }
        if case .app(.matchingAccounts(let all, let next)) = whole,
            case .app(.matchingAccounts(_, _, let limit)) = self
        {
            return .app(AccountListing.merge(all, next: next, limit: limit))
        }
        guard case .users(let wanted) = reach else { return whole }
        func ordered<Item>(_ items: [Item], by user: (Item) -> UserID) -> [Item] {
            let found = Dictionary(items.map { (user($0), $0) }) { first, _ in first }
            return wanted.compactMap { found[$0] }
        }
        switch (whole, self) {
        case (.profiles(let all), _): return .profiles(ordered(all, by: \.user))
        case (.visible(let all), _): return .visible(ordered(all, by: \.user))
        case (.privateReaders(let all), _): return .privateReaders(ordered(all, by: \.self))
        case (.users(let all), _): return .users(ordered(all, by: \.self))
        case (.pushRecipients(let all), _): return .pushRecipients(ordered(all, by: \.user))
        case (.filteringRecipients(let all), _):
            return .filteringRecipients(ordered(all, by: \.recipient.user))
        case (.blocks(let all), .blocks(let pairs)),
            (.blocks(let all), .privacy(.absencesHidden(let pairs))):
            return .blocks(pairs.filter(Set(all).contains))
        case (.withheld(let lists, let readers), .privacy(.withheld(let signs))):
            let excluded = zip(signs, lists).map { $0.audience.filter(Set($1).contains) }
            return .withheld(excluded, privateReaders: readers.sorted())
        default: return whole
        }
    }
}

extension SignOfLife {
    /// The users whose accounts decide who gets the sign.
    fileprivate var decidingUsers: [UserID] {
        switch kind {
        case .receipt, .signal: audience + [user]
        case .delivery, .absence: [user]
        }
    }
}

extension MembershipAnswer {
    /// Nil unless both are lists of the same kind. The first group's answer then stands for all, so
    /// each new kind of answer must be listed here.
    fileprivate func joined(with other: MembershipAnswer) -> MembershipAnswer? {
        switch self {
        case .profiles(let one):
            if case .profiles(let more) = other { return .profiles(one + more) }
        case .visible(let one):
            if case .visible(let more) = other { return .visible(one + more) }
        case .privateReaders(let one):
            if case .privateReaders(let more) = other { return .privateReaders(one + more) }
        case .users(let one):
            if case .users(let more) = other { return .users(one + more) }
        case .pushRecipients(let one):
            if case .pushRecipients(let more) = other { return .pushRecipients(one + more) }
        case .filteringRecipients(let one):
            if case .filteringRecipients(let more) = other {
                return .filteringRecipients(one + more)
            }
        case .blocks(let one):
            if case .blocks(let more) = other { return .blocks(one + more) }
        case .withheld(let one, let readers):
            guard case .withheld(let two, let more) = other else { return nil }
            return .withheld(zip(one, two).map(+), privateReaders: readers + more)
        case .app(.accounts(let one)):
            if case .app(.accounts(let more)) = other { return .app(.accounts(one + more)) }
        case .app(.externalIDs(let users, let chats)):
            guard case .app(.externalIDs(let more, let others)) = other else { return nil }
            return .app(.externalIDs(users: users + more, chats: chats + others))
        case .app(.matchingAccounts(let one, let end)):
            guard case .app(.matchingAccounts(let two, let cut)) = other else { return nil }
            return .app(.matchingAccounts(one + two, next: [end, cut].compactMap { $0 }.max()))
        case .app(.keys(let one)):
            guard case .app(.keys(let more)) = other else { return nil }
            return .app(.keys((one + more).sorted { ($0.created, $0.id) < ($1.created, $1.id) }))
        case .partition(.openChats(let chats, let admins)):
            guard case .partition(.openChats(let more, let others)) = other else { return nil }
            return .partition(.openChats(chats + more, admins: admins + others))
        case .hitContext(let one, let cleared):
            guard case .hitContext(let two, let more) = other else { return nil }
            let senders: [Profile] = (one + two).sorted { $0.user < $1.user }
            return .hitContext(senders: senders, cleared: cleared + more)
        // Only one group gives these answers, or the first group's is enough.
        case .app(.key), .app(.reports), .app(.audit), .account, .chats, .chat, .image, .invites,
            .preview, .outbox, .counts, .refused, .chatList, .revocations, .lastRevocations,
            .devices, .friends, .blocked, .data, .updates, .settings, .choices, .directory, .bans,
            .partition, .timeline, .logIns, .ownAccount, .revokedAt:
            break
        }
        return nil
    }
}
