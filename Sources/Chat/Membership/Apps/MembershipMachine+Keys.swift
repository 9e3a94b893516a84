internal import Base
internal import ChatTypes
internal import MembershipWire

// Server keys. Each is a device of its bot, so whatever revokes tokens revokes keys as well. An
// `index` is a user's position in `users`.
//
// With several membership groups, a command may be "referred": redirected to the partition that
// must go on with it. `pointers` records the names and server keys whose owners are in other
// groups.
extension MembershipMachine {
    var validKeys: [AppState.Key] { apps.keys.filter { isValid($0.key) } }

    private func isValid(_ key: ServerKey) -> Bool {
        index(of: key.bot).map { users[$0].devices.index(of: key.id) != nil } ?? false
    }

    mutating func createKey(of name: String, hash: Bytes, rights: [KeyRight]) -> MembershipReply {
        guard let accountName = AccountName(name) else { return .refused(.invalidField("name")) }
        guard hash.count == AppBounds.keyHashBytes else { return .refused(.invalidField("hash")) }
        apps.keys = validKeys
        let rights = KeyRight.allCases.filter(rights.contains)
        let known = index(named: accountName)
        let bot = user(at: known ?? users.count)
        if let first = apps.keys.first(where: { $0.hash == hash })?.key {
            let isRepeat = first.bot == bot && first.rights == rights
            return isRepeat ? .app(.key(first)) : .refused(.invalidField("hash"))
        }
        if let known, let refusal = refusalOfKey(for: known) { return .refused(refusal) }
        // One partition counts all server keys. If the command was referred here, that partition
        // has already checked the limit.
        let count = context.referral == nil ? apps.keys.count + pointers.serverKeysCount : 0
        guard count < AppBounds.keysMaximum else { return .refused(.limitReached) }
        if known == nil, let reply = replyElsewhere(toBot: accountName) { return reply }
        guard let id = newDevice() else { return .refused(.limitReached) }
        let index = known ?? addBot(name, accountName)
        let key = ServerKey(
            id: id, bot: bot, name: users[index].name, rights: rights, created: applied.time)
        users[index].devices.add(key.id, label: "")
        _ = describe(key.id, ClientDescription(name: "server key", version: ""), of: index)
        apps.keys.append(AppState.Key(hash: hash.detached(), key: key))
        return .app(.key(key))
    }

    /// Decides what to do with a bot's name that no account of this group has. Returns nil if this
    /// group may give the name to a new bot, and otherwise a referral or a refusal.
    private func replyElsewhere(toBot name: AccountName) -> MembershipReply? {
        let key = UniqueKey(name)
        if let id = ownerElsewhere(of: key) { return .partition(.referred(Referral(id: id))) }
        guard !decides(key) else { return nil }
        // Another group decides about the name. If it has just referred the command to an owner
        // here, it has not heard yet that this owner has given the name up. Referring the command
        // back would loop, so it is refused.
        return context.referral?.id == nil ? .referred(to: key.partition) : .refused(.nameTaken)
    }

    /// Tells the partition that counts all server keys which keys of this bot were revoked.
    mutating func releaseKeys(of user: UserID) {
        guard apps.isBot(user) else { return }
        for key in apps.keys where key.key.bot == user && !isValid(key.key) {
            enqueue(.release(UniqueKey(.serverKey, key.hash), by: user.rawValue))
        }
        apps.keys = validKeys
    }

    /// Why the existing account cannot get a further server key; nil if it can. Only bots get keys,
    /// so a key never takes over a person's account.
    private func refusalOfKey(for index: Int) -> MembershipRefusal? {
        guard apps.isBot(user(at: index)), !users[index].isDeleted else { return .nameTaken }
        guard !users[index].isDisabled else { return .disabled }
        return users[index].devices.all.count < AppBounds.botKeysMaximum ? nil : .limitReached
    }

    private mutating func addBot(_ name: String, _ accountName: AccountName) -> Int {
        let index = users.count
        let isNew = reserve(accountName)
        invariant(isNew, "a second account for the bot \(name)")
        add(UserState(name: name, displayName: "", email: "", hash: Bytes()))
        apps.bots.append(user(at: index))
        return index
    }

    /// Revokes one server key of a bot or, if `key` is nil, all of them. Revoking all succeeds also
    /// if no key is left, so a caller can retry it to wait until all nodes know of the revocation.
    mutating func revokeKeys(
        of name: String, _ key: DeviceID?, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let name = AccountName(name) else { return .refused(.notFound) }
        if let id = ownerElsewhere(of: UniqueKey(name)) {
            return .partition(.referred(Referral(id: id)))
        }
        guard let index = index(named: name), apps.isBot(user(at: index)) else {
            return .refused(.notFound)
        }
        if let key {
            guard removeDevice(key, of: index) else { return .refused(.notFound) }
        } else {
            removeDevices(of: index)
        }
        apps.keys = validKeys
        return revoke(index, into: &effects)
    }

    /// Ends the suspension of one server key. If the bot has several keys, `id` must name one,
    /// because another may be a leaked key whose revocation was lost.
    mutating func confirmKey(of name: String, _ id: DeviceID?) -> MembershipReply {
        guard let name = AccountName(name) else { return .refused(.notFound) }
        if let owner = ownerElsewhere(of: UniqueKey(name)) {
            return .partition(.referred(Referral(id: owner)))
        }
        guard let index = index(named: name) else { return .refused(.notFound) }
        let bot: UserID = user(at: index)
        let places: [Int] = apps.keys.indices.filter { place in
            let key: ServerKey = apps.keys[place].key
            return key.bot == bot && isValid(key) && (id == nil || id == key.id)
        }
        guard let place = places.first else { return .refused(.notFound) }
        guard places.count == 1 else { return .refused(.invalidField("key")) }
        apps.keys[place].key.isSuspended = false
        return .app(.key(apps.keys[place].key))
    }

    func key(with hash: Bytes, for user: UserID?) -> MembershipAnswer {
        guard let key = apps.keys.first(where: { $0.hash == hash })?.key, isValid(key) else {
            return answerElsewhere(UniqueKey(.serverKey, hash))
        }
        guard let user, user != key.bot else { return .app(.key(key, .active)) }
        // If another group stores the user, the caller must ask that group about the user.
        guard holds(user) else { return .partition(.instead(.partition(.subject(user, of: key)))) }
        return .app(.key(key, subject(user)))
    }

    /// The state of the user for whom a server key wants to act. The user is not the key's own bot.
    func subject(_ user: UserID) -> KeySubject {
        guard let index = living(user) else { return .missing }
        return apps.isBot(user) ? .otherBot : users[index].isDisabled ? .disabled : .active
    }
}
