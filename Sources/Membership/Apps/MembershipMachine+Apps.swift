internal import Base
internal import MembershipWire

// Commands and queries of apps; accounts and chats under the app's own ids.
extension MembershipMachine {
    mutating func carryOut(
        _ command: AppCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        apps.isUsed = true
        switch command {
        case .logIn(let user, let device): return logIn(user, on: device, into: &effects)
        case .createUser(let user, let name, let hash): return create(user, name: name, hash: hash)
        case .createGroup(let group, let external, let time):
            return reply(toKnownChat: external, isSealed: group.isSealed)
                ?? name(createGroup(group, at: time, into: &effects), external)
        case .createDirect(let actor, let other, let external, let time):
            return reply(toKnownChat: external)
                ?? name(createDirect(by: actor, with: other, at: time, into: &effects), external)
        case .editProfile(let user, let change, let avatar):
            return edit(user, change, avatar: avatar, into: &effects)
        case .createKey(let name, let hash, let rights):
            return createKey(of: name, hash: hash, rights: rights)
        case .revokeKeys(let name, let key): return revokeKeys(of: name, key, into: &effects)
        case .report(let report):
            guard exists(report.from), exists(report.user) else {
                return .refused(.notFound)
            }
            return apps.reports.add(
                report, above: restores.reportsSkipped, at: applied.time,
                in: isThirdFormat ? .third : .rules)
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
            return .app(.accounts(accounts(before: end, limit: Int(limit))))
        case .reports(let end, let limit):
            return .app(.reports(apps.reports.page(before: end, limit: Int(limit))))
        case .backlog(let hook): return .app(.reports(apps.reports.backlog(of: Bytes(hook))))
        case .audit(let actor, let end, let limit):
            return .app(.audit(apps.audit.page(of: actor, before: end, limit: Int(limit))))
        }
    }

    /// The place of the account that has a name like `~17`.
    func index(unnamed name: String) -> Int? {
        guard let index = AppState.user(named: name).flatMap(index(of:)),
            users[index].name.utf8.elementsEqual(name.utf8)
        else { return nil }
        return index
    }

    // MARK: Accounts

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

    mutating func create(_ new: AppUser, name: String, hash: Bytes) -> MembershipReply {
        guard Self.isValid(external: new.external) else {
            return .refused(.invalidField("external"))
        }
        guard new.avatar?.count ?? 0 <= AppBounds.avatarBytesMaximum else {
            return .refused(.invalidField("avatar"))
        }
        if let field = new.profile.refusedField { return .refused(.invalidField(field)) }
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

    /// Nil if a chat may be created under this id.
    private func reply(toKnownChat external: Bytes, isSealed: Bool = false) -> MembershipReply? {
        guard Self.isValid(external: external) else { return .refused(.invalidField("external")) }
        guard let chat = apps.externalChats.id(of: external), let index = index(of: chat) else {
            return nil
        }
        guard chats[index].isSealed == isSealed else { return .refused(.invalidField("sealed")) }
        return chats[index].reply(version: 1, isNew: false)
    }

    /// Gives the chat in the reply its external id. An existing chat may have another one.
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
