public import Base
internal import ChatTypes
public import MembershipWire

// Answers queries; `MembershipQuery` describes each of them.
extension MembershipMachine {
    /// Like `answer`, but a search for users by name also builds more of `NameIndex`, a local index
    /// of the words in names. The index changes no result, but lets later searches finish in fewer
    /// queries.
    public mutating func serve(_ query: Bytes) -> MachineResponse {
        let decoded = Self.decode(query)
        if case .success(.privacy(.directoryByWords)) = decoded { extendNameIndex() }
        return .now(answer(to: decoded))
    }

    public func answer(_ query: Bytes) -> Bytes { answer(to: Self.decode(query)) }

    private static func decode(_ query: Bytes) -> Result<MembershipQuery, DecodeFailure> {
        Result { () throws(DecodeFailure) in try MembershipQuery(decoding: query) }
    }

    private func answer(to query: Result<MembershipQuery, DecodeFailure>) -> Bytes {
        guard case .success(let decoded) = query else {
            return MembershipAnswer.refused(.undecodable).encoded()
        }
        return answer(decoded).encoded()
    }

    public func answer(_ query: MembershipQuery) -> MembershipAnswer {
        switch query {
        case .app(let query): return answer(app: query)
        case .privacy(let query): return answer(privacy: query)
        case .partition(let query): return answer(partition: query)
        case .account(let name): return account(named: name)
        case .user(let user): return account(of: user)
        case .ownAccount(let user):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return .ownAccount(Account(user, users[index], apps), users[index].privacy.choices)
        case .chats(let user):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return .chats(
                position: users[index].position,
                users[index].chats.suffix(MembershipBounds.listedChatsMaximum).compactMap {
                    listed($0, for: user)
                })
        case .chat(let chat): return description(of: chat)
        case .image(let chat):
            return living(chat).map { .image(image(of: chats[$0])) } ?? .refused(.notFound)
        case .invites(let query): return invites(query)
        case .outbox(let last, let limit): return outbox(after: last, limit: Int(limit))
        case .counts:
            return .counts(
                users: UInt64(users.count), chats: UInt64(chats.keptCount),
                outbox: UInt64(outboxCount))
        case .chatList(let user, let since, let seen, let known):
            return chatList(of: user, since: since, seen: seen, known: known)
        case .revocations(let index): return revocations(after: index)
        case .awaitRevocations: return .revokedAt(revocations.lastIndex)
        case .devices(let user):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return .devices(descriptions(of: users[index].devices))
        case .logIns(let user):
            guard let index = index(of: user) else { return .refused(.notFound) }
            // A bot's devices are its server keys.
            return .logIns(
                apps.isBot(user) ? [] : users[index].devices.listedLogIns(at: applied.time))
        case .friends(let user):
            guard let index = index(of: user) else { return .refused(.notFound) }
            let relations = users[index].friends.relations
            let named = FriendList.named(relations.keys, relations.values)
            return .friends(relations.keys, relations.values, people(named))
        case .blocked(let user):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return .blocked(users[index].friends.blocked)
        case .profiles(let wanted):
            let some = wanted.prefix(MembershipBounds.profilesMaximum)
            return .profiles(some.compactMap(profile(of:)))
        case .data(let user, let key):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return users[index].data.answer(for: key)
        case .updates(let user, let since):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return .updates(updates(of: index, since: since))
        case .settings(let user, let chat):
            guard let index = index(of: user) else { return .refused(.notFound) }
            return .settings(users[index].settings[chat] ?? ChatSettings())
        case .visible(let wanted, let watcher): return .visible(visible(wanted, to: watcher))
        case .privateReaders(let wanted): return .privateReaders(privateReaders(among: wanted))
        case .people(let wanted): return .profiles(people(wanted))
        case .blocks(let wanted): return .blocks(wanted.filter(has))
        case .filteringRecipients(let wanted, let now):
            return .filteringRecipients(filteringRecipients(among: wanted, at: now))
        case .pushRecipients(let wanted, let now):
            let some = wanted.prefix(PushRecipient.unfilteredUsersMaximum)
            return .pushRecipients(some.compactMap { pushRecipient($0, at: now) })
        }
    }

    private func description(of chat: ChatID) -> MembershipAnswer {
        guard let index = living(chat) else { return .refused(.notFound) }
        let record = chats[index]
        return .chat(
            kind: record.kind, title: record.title, version: record.version,
            pending: !record.pending.isEmpty, record.chatMembers)
    }

    private func outbox(after last: ChatID, limit: Int) -> MembershipAnswer {
        .outbox(pendingChats.chats(after: last, limit: limit).compactMap(nextChange(of:)))
    }

    /// Profiles without `about` and `data`, because a thousand long texts would not fit one frame
    /// between nodes.
    private func people(_ wanted: [UserID]) -> [Profile] {
        wanted.prefix(MembershipBounds.peopleMaximum).compactMap { user in
            var profile = profile(of: user)
            profile?.about = ""
            profile?.app.data = nil
            return profile
        }
    }

    private func chatList(
        of user: UserID, since: LogIndex, seen: TimelinePosition?, known: KnownSettings?
    ) -> MembershipAnswer {
        guard let index = index(of: user) else { return .refused(.notFound) }
        var list = users[index].chatList(with: updates(of: index, since: since), at: applied.time)
        list.timeline = timelines.cursorID(after: seen, at: applied.index)
        list.lastRecovery = restores.lastRecovery
        guard known != KnownSettings.unwanted else {
            (list.settings, list.values) = ([], [])
            return .chatList(list)
        }
        list.blocked = users[index].friends.blocked
        if let known, isUnchanged(index, since: known.position),
            users[index].requestsCount == Int(known.requestsCount)
        {
            (list.settings, list.values, list.hasSameSettings) = ([], [], true)
        }
        return .chatList(list)
    }

    /// Whether the account has had no update since. A deletion drops all updates.
    private func isUnchanged(_ index: Int, since known: TimelinePosition) -> Bool {
        let missed: UserUpdateList = updates(of: index, since: known.index)
        return missed.isComplete && missed.updates.isEmpty && !users[index].isDeleted
            && timelines.cursorID(after: known, at: applied.index) != TimelineID.lost
    }

    private func updates(of index: Int, since: LogIndex) -> UserUpdateList {
        // A log index from before a restore may belong to a lost entry, so the list is incomplete.
        let updates = since < restores.index ? nil : users[index].missedUpdates(after: since)
        return UserUpdateList(
            through: applied.index, updates ?? [], isComplete: updates != nil)
    }

    func profile(of user: UserID) -> Profile? {
        index(of: user).map { Profile(user, users[$0], apps) }
    }

    private func account(named text: String) -> MembershipAnswer {
        if let address = EmailAddress(text) { return account(at: UniqueKey(address)) }
        let name = AccountName(text)
        guard let index = name.flatMap(index(named:)) ?? index(unnamed: text) else {
            return name.map { answerElsewhere(UniqueKey($0)) } ?? .refused(.notFound)
        }
        return users[index].isDeleted ? .refused(.notFound) : account(of: user(at: index))
    }

    /// Looks an account up by its confirmed e-mail address. The response time must not reveal
    /// whether an address has an account. The query for a known address is usually redirected to
    /// the account's group, so the query for an unknown address is redirected to some group too.
    private func account(at address: UniqueKey) -> MembershipAnswer {
        if let owner = owner(of: address) { return account(of: UserID(owner)) }
        let decoy = PartitionID.inAccounts(id: XXH64.hash(address.bytes))
        guard ownerElsewhere(of: address) == nil, decides(address), !partitions.contains(decoy)
        else { return answerElsewhere(address) }
        return .partition(.referred(decoy))
    }

    private func account(of user: UserID) -> MembershipAnswer {
        guard let index = index(of: user) else { return .refused(.notFound) }
        return .account(Account(user, users[index], apps))
    }

    private func descriptions(of devices: DeviceList) -> [DeviceDescription] {
        devices.all.map {
            DeviceDescription($0, hasPush: push(of: $0, among: devices, at: applied.time) != nil)
        }
    }

    private func listed(_ chat: ChatID, for user: UserID) -> ListedChat? {
        guard let index = index(of: chat) else { return nil }
        let record = chats[index]
        return ListedChat(
            chat: chat, kind: record.kind, title: record.title, peer: record.peer(of: user))
    }
}
