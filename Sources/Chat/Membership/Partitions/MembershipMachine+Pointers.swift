internal import Base
internal import MembershipWire
internal import Settings

// Keeps names, external ids, addresses, push tokens and server keys unique across membership
// groups. Each such key hashes to one partition, which decides who has it. If that user or chat is
// in another group, the key's partition stores a `Pointer` to it.
//
// `enqueue` queues a cross-partition command only if its receiver is in another membership group.
// The reply `referred` redirects a call to another partition, `again` restarts it, and `claimed`
// says that the command was forwarded, so the caller must poll for its result. A group `isDivided`
// if other membership groups have some of the partitions.
extension MembershipMachine {
    /// Whether this group decides who has the key.
    func decides(_ key: UniqueKey) -> Bool { !isDivided || partitions.contains(key.partition) }

    /// The user or chat of this group that has the key.
    func owner(of key: UniqueKey) -> UInt64? {
        switch key.kind {
        case .name:
            key.bytes.text.flatMap(AccountName.init).flatMap(index(named:)).map {
                user(at: $0).rawValue
            }
        case .externalUser: apps.externalUsers.id(of: key.bytes)?.rawValue ?? accessOwner(of: key)
        case .address: accessOwner(of: key)
        case .externalChat: apps.externalChats.id(of: key.bytes)?.rawValue
        case .pushToken:
            key.pushIdentity.flatMap { owner(of: $0) }.map { user(at: $0.index).rawValue }
        case .serverKey: validKeys.first { $0.hash == key.bytes }?.key.bot.rawValue
        }
    }

    private func accessOwner(of key: UniqueKey) -> UInt64? {
        accessOwners.place(of: key, where: { users[$0].access?.keys.contains(key) == true })
            .map { user(at: $0).rawValue }
    }

    /// The user or chat of another group that has the key.
    func ownerElsewhere(of key: @autoclosure () -> UniqueKey) -> UInt64? {
        isDivided ? pointers[key()].flatMap { $0 == .claim ? nil : $0.id } : nil
    }

    /// The answer to a query for a key that no user of this group has.
    func answerElsewhere(_ key: @autoclosure () -> UniqueKey) -> MembershipAnswer {
        ownerElsewhere(of: key()).map { .partition(.referred(.inAccounts(id: $0))) }
            ?? .refused(.notFound)
    }

    /// Records who has the key. The key can have another owner on record only after a group has
    /// lost log entries. That owner's group is then asked, and the owner keeps the key if it still
    /// has it.
    mutating func point(_ key: UniqueKey, to pointer: Pointer) {
        if let present = ownerElsewhere(of: key) {
            if present != pointer.id { enqueue(.checkKey(key, of: present, rival: pointer)) }
        } else if let present = owner(of: key) {
            pointers[key] = nil
            if present != pointer.id { check(key, of: present, against: pointer) }
        } else {
            pointers[key] = holds(UserID(pointer.id)) ? nil : pointer
        }
    }

    /// Runs in the group of the user or chat to which the key points. If that user or chat no
    /// longer has the key, the pointer is released, and `rival`, the pointer to a new owner, takes
    /// its place. Otherwise the owner keeps the key, and a rival's push token is removed.
    mutating func check(_ key: UniqueKey, of id: UInt64, against rival: Pointer?) {
        guard owner(of: key) == id else {
            enqueue(.release(key, by: id))
            if let rival { enqueue(.point(key, rival)) }
            return
        }
        if let rival, key.kind == .pushToken { enqueue(.dropPush(key, rival)) }
    }

    mutating func release(_ key: UniqueKey, by id: UInt64) {
        if pointers[key]?.id == id { pointers[key] = nil }
    }

    /// Moves an external id from the chat `old` to the chat that replaces it.
    ///
    /// After a split, a later move can overtake an earlier one. Each move leads to a higher chat
    /// id, so the key may still point to a chat below `old`.
    mutating func move(_ key: UniqueKey, from old: ChatID, to new: ChatID) {
        if let present = ownerElsewhere(of: key), present <= old.rawValue { pointers[key] = nil }
        point(key, to: Pointer(to: new.rawValue))
    }

    /// The keys of a user, with the pointers that other groups have for them.
    func forEachKey(of index: Int, _ body: (UniqueKey, Pointer) -> Void) {
        let user = user(at: index)
        let pointer = Pointer(to: user.rawValue)
        if let name = AccountName(users[index].name) { body(UniqueKey(name), pointer) }
        let external = apps.externalUsers[user]
        if !external.isEmpty { body(UniqueKey(.externalUser, external), pointer) }
        for key in users[index].access?.keys ?? [] { body(key, pointer) }
        for device in users[index].devices.all {
            guard let identity = device.push?.identity else { continue }
            body(UniqueKey(identity), Pointer(to: user.rawValue, ticket: device.pushTicket))
        }
        guard apps.isBot(user) else { return }
        for key in validKeys where key.key.bot == user {
            body(UniqueKey(.serverKey, key.hash), pointer)
        }
    }

    // MARK: Claims

    /// Runs a command with a unique key, which goes to the key's partition first. If another
    /// partition must execute the command, this one claims the key, which reserves it against other
    /// calls, and forwards the command there.
    mutating func carryOut(
        _ command: MembershipCommand, under key: UniqueKey, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard owner(of: key) == nil else { return carryOut(keyed: command, into: &effects) }
        guard decides(key) else {
            // A pointer has sent the command here, but the key has no owner here. Either its
            // release is still on its way, or a recovery has lost the owner.
            if let id = context.referral?.id { enqueue(.release(key, by: id)) }
            return .partition(.again)
        }
        if let pointer = pointers[key] {
            return .partition(pointer == .claim ? .again : .referred(Referral(id: pointer.id)))
        }
        let reply = carryOut(keyed: command, into: &effects)
        guard case .partition(.referred(let referral)) = reply else { return reply }
        pointers[key] = .claim
        if isPlanted(.keyTakenWithoutClaim) { pointers[key] = nil }
        return forward(command, by: referral)
    }

    /// Executes a forwarded command whose key is claimed. The key's partition is then told the
    /// key's new owner, or to drop the claim.
    mutating func carryOut(
        claimed command: MembershipCommand, in context: CallContext,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let key = command.uniqueKey else { return .refused(.undecodable) }
        self.context = context
        defer { self.context = CallContext() }
        // As an argument of `checkingFacts`, this call would change a copied machine, and so copy
        // each table that it touches.
        let unchecked: MembershipReply = carryOut(keyed: command, into: &effects)
        // A refusal becomes `again` if the command lacked data about users of other groups.
        let reply = checkingFacts(of: command, unchecked)
        if case .partition(.referred(let referral)) = reply {
            return forward(command, by: referral)
        }
        send(owner(of: key).map { .point(key, Pointer(to: $0)) } ?? .dropClaim(key), into: &effects)
        return reply
    }

    private mutating func forward(_ command: MembershipCommand, by referral: Referral)
        -> MembershipReply
    {
        var next = context
        next.referral = referral
        enqueue(.claimed(command, next))
        return .partition(.claimed)
    }
}
