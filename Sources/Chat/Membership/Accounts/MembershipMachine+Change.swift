internal import Base
internal import ChatTypes
internal import MembershipWire

// Changes of one account: its devices, the profile, personal settings of chats, its deletion, and
// "own data", a key-value store that only the user's devices can read.
//
// An `index` is a user's position in `users`. `enqueue` queues a cross-partition command if its
// receiver is in another membership group. `send` does so too, and otherwise applies the command at
// once. `revoke` tells all nodes that the tokens of the user's ended log-ins are invalid.
extension MembershipMachine {
    mutating func change(
        _ command: AccountCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        if let other = command.change.friend {
            return change(command.change, of: command.user, with: other, into: &effects)
        }
        guard let index = index(of: command.user, for: command.change) else {
            return .refused(.notFound)
        }
        switch command.change {
        case .logIn(let device, let checkedPassword):
            return logIn(index, device, checkedPassword, into: &effects)
        case .refresh(let use): return refresh(index, use, nil, into: &effects)
        case .describeDevice(let device, let client): return describe(device, client, of: index)
        case .logOut(let device):
            removeDevice(device, of: index)
            return revoke(index, into: &effects)
        case .removeDevice(let device):
            guard removeDevice(device, of: index) else { return .refused(.notFound) }
            return revoke(index, into: &effects)
        case .removeDevices:
            removeDevices(of: index)
            return revoke(index, into: &effects)
        case .setPush(let device, let target): return setPush(device, target, by: nil, of: index)
        case .registerPush(let device, let target, let logIn):
            return setPush(device, target, by: logIn, of: index)
        case .dropPush(let device, let target): return dropPush(device, target, of: index)
        case .setPassword(let hash, let replacing, let keeping):
            return setPassword(index, hash, replacing, keeping, into: &effects)
        case .setDisabled(let isDisabled):
            let hasChanged = users[index].isDisabled != isDisabled
            users[index].isDisabled = isDisabled
            // The user's chats in other membership groups keep a copy of this flag.
            if hasChanged { tellChatsElsewhere(of: index) }
            if isDisabled { removeDevices(of: index) }
            return revoke(index, into: &effects)
        case .editProfile(let change): return edit(index, change)
        case .delete: return delete(index, into: &effects)
        case .erase: return erase(index, into: &effects)
        case .requestFriend, .acceptFriend, .declineFriend, .removeFriend:
            unreachable("\(command.change) concerns two users, and was handled above")
        case .block(let other): return block(index, other, into: &effects)
        case .unblock(let other): return unblock(index, other, into: &effects)
        case .setChat(let chat, let change): return set(chat, change, of: index, into: &effects)
        case .setData(let key, let value, let version):
            return set(key, value, replacing: version, of: index, into: &effects)
        case .removeData(let key): return remove(key, of: index, into: &effects)
        }
    }

    func user(at index: Int) -> UserID { UserID(restores.users.id(at: index)) }

    /// Pushes an update to the user's connected devices, and keeps it for those that are offline.
    mutating func tell(
        _ index: Int, _ update: UserUpdate, into effects: inout [MembershipEffect]
    ) {
        users[index].updates.add(update, at: applied.index)
        effects.append(.updated(user(at: index), update))
    }

    private mutating func edit(_ index: Int, _ change: ProfileChange) -> MembershipReply {
        if let field = change.refusedField { return .refused(.invalidField(field)) }
        if let displayName = change.displayName { setDisplayName(displayName, of: index) }
        if let email = change.email { users[index].email = email }
        if let about = change.about { users[index].about = about }
        if let status = change.status { users[index].status = status.isEmpty ? nil : status }
        if let sharesReads = change.sharesReads { users[index].sharesReads = sharesReads }
        return .recorded
    }

    // MARK: Personal settings and own data

    private mutating func set(
        _ chat: ChatID, _ change: ChatSettingsChange, of index: Int,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        // The chat must be in the user's list of chats.
        guard users[index].isListed(chat) else { return .refused(.notFound) }
        let before = users[index].settings[chat] ?? ChatSettings()
        var settings = before
        settings.apply(change)
        guard settings != before else { return .recorded }
        if hasBotLimits(index), users[index].settings[chat] == nil,
            users[index].settings.count >= MembershipBounds.chatSettingsMaximum
        {
            return .refused(.limitReached)
        }
        users[index].setSettings(settings, of: chat)
        if settings.mutedUntil != before.mutedUntil {
            tell(index, .muted(chat, until: settings.mutedUntil), into: &effects)
        }
        // A change of the muting has its own update, above. Any other change sends all settings.
        var muted = before
        muted.mutedUntil = settings.mutedUntil
        if settings != muted { tell(index, .settings(chat, settings), into: &effects) }
        // The user no longer hides the chat's old messages. Devices learn that from their next
        // sync, not from a push.
        if before.hiddenThrough > .zero, settings.hiddenThrough == .zero {
            keepForSync(.uncleared(chat), of: index)
        }
        // The chat may now count differently towards the badge of unread messages.
        if !settings.counts(like: before, at: applied.time) {
            recount(.chat(chat), for: index, into: &effects)
        }
        dropExcessSettings(of: index, after: chat, into: &effects)
        return .recorded
    }

    private mutating func set(
        _ key: String, _ value: Bytes, replacing version: UInt64?, of index: Int,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard OwnData.isValid(key: key) else { return .refused(.invalidField("key")) }
        guard value.count <= MembershipBounds.valueBytesMaximum else { return .refused(.tooLarge) }
        let present = users[index].data.values[key]
        if let version, version != present?.version ?? 0 {
            return .refused(.versionConflict(present?.version ?? 0))
        }
        guard present != nil || users[index].data.values.count < MembershipBounds.valuesMaximum,
            users[index].data.version < .max
        else { return .refused(.limitReached) }
        let stored = users[index].data.set(key, value)
        tell(index, .data(key: key, version: stored), into: &effects)
        return .stored(version: stored)
    }

    private mutating func remove(
        _ key: String, of index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard users[index].data.values[key] != nil else { return .recorded }
        users[index].data.remove(key)
        tell(index, .data(key: key, version: 0), into: &effects)
        return .recorded
    }

    // MARK: Deletion

    /// Deletes an account. The first command empties it. Each command leaves or closes a page of
    /// the user's chats, and returns `unfinished` while more remain. The name stays taken, so that
    /// nobody else can be mistaken for this user.
    ///
    /// Without `Feature.manyChatsForBots` all chats are one page, and the account lives until it
    /// has left the group chats that are stored here.
    private mutating func delete(
        _ index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let user = user(at: index)
        let isPaged: Bool = format.has(.manyChatsForBots)
        let page: Range<ChatID> = isPaged ? nextDeletionPage(of: index) : Self.everyChat
        var leftCount = 0
        for chat in users[index].listedChats(in: page) {
            guard let place = self.index(of: chat), chats.read(at: place, { $0.kind == .group }),
                let member = chats[place].memberIndex(of: user)
            else { continue }
            guard leftCount < MembershipBounds.groupsLeftMaximum else { return .unfinished }
            _ = remove(at: member, from: place, as: .leave(user), by: user, into: &effects)
            leftCount += 1
        }
        let directChats = Set(users[index].directsElsewhere.within(page).map(\.chat))
        // Leave the group chats that other membership groups store.
        for chat in users[index].listedChats(in: page)
        where !holds(chat) && !directChats.contains(chat) {
            enqueue(.leave(chat, by: user))
        }
        for other in users[index].friends.relations.keys {
            // Each ended relation adds an update, which searches the earlier ones. `erase` drops
            // them all anyway.
            users[index].updates = UserUpdates()
            send(.endRelation(of: user, with: other, .removed), into: &effects)
        }
        let wasDeleted = users[index].isDeleted
        removeDevices(of: index)
        eraseAccess(of: index, into: &effects)
        users[index].erase()
        nameIndex.update(index, in: users)
        if format.has(.closedChatsOfDeletedAccounts), isPaged || !wasDeleted {
            closeDirectChats(of: index, in: page, into: &effects)
        }
        let external = apps.externalUsers[user]
        if !external.isEmpty {
            enqueue(.release(UniqueKey(.externalUser, external), by: user.rawValue))
        }
        apps.forget(user)
        let isLast: Bool = page.upperBound == Self.everyChat.upperBound
        unfinishedDeletions[user] = isLast ? nil : page.upperBound
        let reply: MembershipReply = revoke(index, into: &effects)
        return isLast ? reply : .unfinished
    }

    /// Deletes the account, frees its name, and removes the copies of its messages from reports.
    private mutating func erase(
        _ index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let reply = delete(index, into: &effects)
        guard reply != .unfinished else { return reply }
        let user = user(at: index)
        if let name = AccountName(users[index].name) {
            enqueue(.release(UniqueKey(name), by: user.rawValue))
        }
        // The table of names stores no texts, but compares with each account's present name. So
        // overwriting the name frees it.
        users[index].name = AppState.name(of: user)
        nameIndex.update(index, in: users)
        erasuresCount += 1
        // `enqueue` returns false if the reports are in this group.
        if !enqueue(.erased(user)) { apps.reports.removeMessages(of: user) }
        return reply
    }
}
