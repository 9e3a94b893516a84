public import Base
internal import ChatTypes
internal import MembershipWire

// Commands and queries of apps' servers. An app can name a user or a chat by an id of its own, the
// external id. An assertion is a signed token with which such a user logs in.
//
// Each external id hashes to a partition. `decides` says whether that partition is in this
// membership group.
extension MembershipMachine {
    mutating func carryOut(
        _ command: AppCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        apps.isUsed = true
        switch command {
        case .logIn(let user, let device): return logIn(user, on: device, into: &effects)
        case .createUser(let user, let name, let hash): return create(user, name: name, hash: hash)
        case .createGroup, .createDirect, .createChat:
            guard let chat = command.newChat else { unreachable("\(command) creates no chat") }
            return create(chat, into: &effects)
        case .editData(let user, let change):
            guard living(user) != nil else { return .refused(.notFound) }
            return apps.merge(change, intoDataOf: user)
                ? .recorded : .refused(.invalidField("data"))
        case .editProfile(let user, let change, let avatar):
            return edit(user, change, avatar: avatar, into: &effects)
        case .createKey(let name, let hash, let rights):
            return createKey(of: name, hash: hash, rights: rights)
        case .revokeKeys(let name, let key): return revokeKeys(of: name, key, into: &effects)
        case .confirmKey(let name, let key): return confirmKey(of: name, key)
        case .report(let report):
            guard exists(report.from), exists(report.user) else {
                return .refused(.notFound)
            }
            return apps.reports.add(
                report, above: restores.reportsSkipped, at: applied.time,
                in: format)
        case .closeReport(let report): return apps.reports.close(report, at: applied.time)
        case .moveHook(let name, let report): return apps.reports.move(Bytes(name), through: report)
        case .audit(let batch):
            apps.audit.add(batch)
            return .recorded
        }
    }

    func answer(app query: AppQuery) -> MembershipAnswer {
        switch query {
        case .user(let external):
            let key = UniqueKey(.externalUser, external)
            return owner(of: key).map { answer(MembershipQuery.user(UserID($0))) }
                ?? answerElsewhere(key)
        case .key(let hash, let user): return key(with: hash, for: user)
        case .keys: return .app(.keys(validKeys.map(\.key)))
        case .accounts(let end, let limit):
            return .app(AccountListing(of: self, before: end, limit: limit).page)
        case .matchingAccounts(let text, let end, let limit):
            return .app(AccountListing(of: self, before: end, limit: limit).page(matching: text))
        case .reports(let end, let limit):
            return .app(.reports(apps.reports.page(before: end, limit: Int(limit))))
        case .backlog(let hook): return .app(.reports(apps.reports.backlog(of: Bytes(hook))))
        case .audit(let actor, let end, let limit):
            return .app(.audit(apps.audit.page(of: actor, before: end, limit: Int(limit))))
        case .owners(let users, let chats):
            return .app(
                .externalIDs(
                    users: owners(of: users, .externalUser), chats: owners(of: chats, .externalChat)
                ))
        case .externalIDs(let wanted, let chats):
            let ofUsers = wanted.compactMap { user in
                index(of: user).map {
                    ExternalID(apps.profile(of: user, users[$0]).external, of: user)
                }
            }
            let ofChats = chats.map { ExternalID(apps.externalID(of: $0), of: $0) }
            return .app(
                .externalIDs(
                    users: ofUsers.filter { !$0.text.isEmpty },
                    chats: ofChats.filter { !$0.text.isEmpty }))
        }
    }

    /// The id that an app has given to a chat of this group.
    public func externalID(of chat: ChatID) -> String? {
        let external = apps.externalID(of: chat)
        return external.isEmpty ? nil : external.text
    }

    /// Finds the users or chats with these external ids. It leaves out the ids whose partitions
    /// belong to other membership groups.
    private func owners<ID: Identifier & ByteCodable>(
        of ids: [Bytes], _ kind: UniqueKey.Kind
    ) -> [ExternalID<ID>] where ID.RawValue == UInt64 {
        ids.map { UniqueKey(kind, $0) }.filter(decides).compactMap { key in
            (owner(of: key) ?? ownerElsewhere(of: key)).map {
                ExternalID(key.bytes, of: ID(rawValue: $0))
            }
        }
    }

    /// The index in `users` of the account that has a name like `~17`. An account without a name of
    /// its own is called `~` and its id.
    func index(unnamed name: String) -> Int? {
        guard let index = AppState.user(named: name).flatMap(index(of:)),
            users[index].name.utf8.elementsEqual(name.utf8)
        else { return nil }
        return index
    }

    // MARK: Accounts

    /// Logs in the user that an assertion names. It creates the account if there is none, and takes
    /// the profile from the assertion.
    private mutating func logIn(
        _ asserted: AppUser, on device: DeviceID?, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let created = create(asserted, name: "", hash: Bytes())
        guard case .app(.user(let user, _)) = created, let index = index(of: user) else {
            return created
        }
        guard !users[index].isDisabled else { return .refused(.disabled) }
        guard let opened = openLogIn(of: index, on: device, nil, into: &effects) else {
            return .refused(.limitReached)
        }
        _ = edit(user, asserted.profile, avatar: asserted.avatar, into: &effects)
        return .app(
            .loggedIn(
                user, opened.id.device, generation: opened.id.generation,
                revokedAt: opened.revokedAt))
    }

    /// Creates an account with this external id, or returns the one that has it. `name` and the
    /// password's `hash` are both empty for an account without a password.
    mutating func create(_ new: AppUser, name: String, hash: Bytes) -> MembershipReply {
        guard Self.isValid(external: new.external) else {
            return .refused(.invalidField("external"))
        }
        guard new.avatar?.count ?? 0 <= AppBounds.avatarBytesMaximum else {
            return .refused(.invalidField("avatar"))
        }
        if let field = new.profile.refusedField { return .refused(.invalidField(field)) }
        guard new.data?.fits != false else { return .refused(.invalidField("data")) }
        if let known = owner(of: UniqueKey(.externalUser, new.external)) {
            return .app(.user(UserID(known), isNew: false))
        }
        apps.isUsed = true
        let user = user(at: users.count)
        let (displayName, email) = (new.profile.displayName ?? "", new.profile.email ?? "")
        if name.isEmpty, hash.isEmpty {
            add(
                UserState(
                    name: AppState.name(of: user), displayName: displayName, email: email,
                    hash: hash))
        } else {
            let reply = register(name: name, displayName: displayName, email: email, hash: hash)
            guard case .registered = reply else { return reply }
        }
        apps.externalUsers.set(new.external, for: user)
        if let avatar = new.avatar { apps.avatars.set(avatar, for: user) }
        if let data = new.data { _ = apps.merge(data, intoDataOf: user) }
        return .app(.user(user, isNew: true))
    }

    private mutating func edit(
        _ user: UserID, _ profile: ProfileChange, avatar: Bytes?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard avatar?.count ?? 0 <= AppBounds.avatarBytesMaximum else {
            return .refused(.invalidField("avatar"))
        }
        let reply = change(AccountCommand(user, .editProfile(profile)), into: &effects)
        if reply == .recorded, let avatar { apps.avatars.set(avatar, for: user) }
        return reply
    }

    private static func isValid(external: Bytes) -> Bool {
        (1...AppBounds.externalBytesMaximum).contains(external.count)
    }

    // MARK: Chats

    private mutating func create(
        _ new: AppChat, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard new.data?.fits != false else { return .refused(.invalidField("data")) }
        guard let external = new.external else { return createUnnamed(new, into: &effects) }
        guard Self.isValid(external: external) else { return .refused(.invalidField("external")) }
        guard let known = apps.externalChats.id(of: external), let index = index(of: known) else {
            return name(createUnnamed(new, into: &effects), external)
        }
        // A chat has this external id already. It is returned, unless it has no members and the
        // command asks to replace such a chat.
        guard chats[index].members.isEmpty, let group = new.replacement else {
            let isSame = chats[index].isSealed == (new.plain.creation?.isSealed ?? false)
            // The reply waits until the message group has applied version 1, the chat's creation.
            return isSame
                ? chats[index].reply(version: 1, isNew: false) : .refused(.invalidField("sealed"))
        }
        // The new group chat is created in the same membership group as the old one, before the
        // external id moves. So if the creation is refused, the old chat keeps the id.
        let reply = createGroup(group, for: new, into: &effects)
        guard case .pending(let chat, _, _) = reply else { return reply }
        apps.retireExternalID(of: known)
        // Tell the external id's partition, by a cross-partition command.
        enqueue(.move(UniqueKey(.externalChat, external), from: known, to: chat))
        return name(reply, external)
    }

    /// Creates or finds the chat, without giving it an external id.
    private mutating func createUnnamed(
        _ new: AppChat, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch new.members {
        case .group(let group): createGroup(group, for: new, into: &effects)
        case .direct(let actor, let other):
            createDirect(by: actor, with: other, for: new, into: &effects)
        }
    }

    /// Gives the chat in the reply its external id. That is refused for an existing chat that has
    /// another external id.
    private mutating func name(_ reply: MembershipReply, _ external: Bytes) -> MembershipReply {
        switch reply {
        case .pending(let chat, _, _), .settled(let chat, _, _, _):
            guard apps.externalChats[chat].isEmpty else {
                return .refused(.invalidField("external"))
            }
            apps.externalChats.set(external, for: chat)
            return reply
        default: return reply
        }
    }
}
