internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// MLS key packages: who may store and claim them, when they are dropped, and which end-to-end
// encrypted chats are told that a device has come or gone.
//
// A user claims a package of a device to add that device to such a chat. An `index` is a position
// in `users` or in `chats`.
//
// A claim is a command, so the log gives a one-time package once, and the rate limits hold over all
// nodes. A lost answer only wastes a package.
//
// One call can cause 10,000 notices of devices. So they are counted for each user and hour, and
// beyond the limit a device cannot fill an empty stock, which would cause more. A removal is never
// refused. The call does not wait for its notices, or a log-out would need the groups of all the
// user's chats.
extension MembershipMachine {
    mutating func carryOut(_ command: KeyPackageCommand) -> MembershipReply {
        // Snapshots of format 1 cannot hold key packages, so write the newer version from now on.
        version = MembershipSnapshot.accountsVersion
        switch command {
        case .store(let user, let logIn, let oneTime, let lastResort, let label):
            // The log-in may have ended since a node checked its token.
            guard let index = living(user), users[index].devices.accepts(logIn) else {
                return .refused(.tokenRevoked)
            }
            return store(oneTime, lastResort: lastResort, label, by: logIn, of: index)
        case .claim(let claim):
            guard claim.users.count <= KeyPackageBounds.usersMaximum else {
                return .refused(.invalidField("users"))
            }
            let owners = Set(claim.users).sorted().compactMap(living)
            return .keyPackages(owners.flatMap { giveKeyPackages(of: $0, for: claim) })
        }
    }

    private mutating func store(
        _ oneTime: [Bytes], lastResort: Bytes?, _ label: KeyPackageLabel, by logIn: LogInID,
        of index: Int
    ) -> MembershipReply {
        let (device, now) = (logIn.device, applied.time)
        let couldGive = users[index].canGiveKeyPackage(of: device, in: label.suite, at: now)
        let reply = users[index].storeKeyPackages(
            oneTime, lastResort: lastResort, label, by: logIn, at: now)
        // Until now, claims got no package for this device. Tell the members of the user's
        // encrypted chats, so that they try again.
        if format.has(.deviceNotices), !couldGive,
            users[index].canGiveKeyPackage(of: device, in: label.suite, at: now)
        {
            deviceChanges.append((index, DeviceChange(added: [device])))
        }
        return reply
    }

    // MARK: Claims

    /// A claimant who may not have the packages gets none, and no error. So the claimant cannot
    /// tell whether the user has blocked them or has no packages left.
    private mutating func giveKeyPackages(of index: Int, for claim: KeyPackageClaim)
        -> [GivenKeyPackage]
    {
        guard users[index].keyPackages != nil, let standing = standing(of: claim, with: index)
        else { return [] }
        let (owner, now) = (user(at: index), applied.time)
        return users[index].giveKeyPackages(of: owner, for: claim, as: standing, at: now)
    }

    /// Whether the claimant is a contact (a friend, or a member of a chat that the user has
    /// accepted) or a stranger to the user; nil if the claimant may not have the user's packages.
    private func standing(of claim: KeyPackageClaim, with index: Int) -> ClaimantStanding? {
        let claimant = claim.claimant.user
        guard claimant != user(at: index) else { return .contact }
        // If another membership group has the claimant's account, the claim carries their chats.
        let chats = self.index(of: claimant).map { users[$0].chats } ?? claim.claimant.chats ?? []
        let asks = claim.needsConsent && needsConsent(index, from: claimant)
        return users[index].standing(of: claim, in: chats, needsConsent: asks, at: applied.time)
    }

    // MARK: Dropping packages

    mutating func dropKeyPackagesOfRemovedDevices(of index: Int) {
        guard var all = users[index].keyPackages else { return }
        let gone = all.removeDevices { users[index].devices.index(of: $0) == nil }
        users[index].keyPackages = all.isUnused ? nil : all
        if isPlanted(.removedDeviceUntold) { return }
        guard !gone.isEmpty, format.has(.deviceNotices) else { return }
        deviceChanges.append((index, DeviceChange(removed: gone)))
    }

    /// Drops a device's packages when a log-in ends, because a thief of its token may have stored
    /// them.
    mutating func dropKeyPackages(on device: DeviceID, of index: Int) {
        if users[index].keyPackages != nil { users[index].keyPackages?.dropAll(of: device) }
    }

    /// Drops all one-time packages after a restore or a recovery, because the lost log entries may
    /// have given them out.
    mutating func dropOneTimeKeyPackages() {
        for index in 0..<users.count where users[index].keyPackages != nil {
            users[index].keyPackages?.dropOneTime()
        }
    }

    // MARK: Notices to sealed chats

    /// Tells the users' sealed (end-to-end encrypted) chats of the devices that the command has
    /// added or removed. Only a chat's own membership group knows whether the chat is sealed. So
    /// every group chat in another membership group gets a cross-partition command.
    mutating func announceDeviceChanges(into effects: inout [MembershipEffect]) {
        // A deleted account leaves its chats, so they need no notice about its devices.
        for (index, change) in deviceChanges where !users[index].isDeleted {
            let direct = Set(users[index].directsElsewhere.all.map(\.chat))
            let told = users[index].chats.filter { chat in
                self.index(of: chat).map { chats[$0].isSealed } ?? !direct.contains(chat)
            }
            for chat in told { send(.devices(chat, of: user(at: index), change), into: &effects) }
            var all = users[index].keyPackages ?? UserKeyPackages()
            // The notices are counted, because each user has an hourly limit for them.
            all.addNotices(told.count, at: applied.time)
            users[index].keyPackages = all.isUnused ? nil : all
        }
        deviceChanges = []
    }

    mutating func announce(
        _ change: DeviceChange, of user: UserID, in chat: ChatID,
        into effects: inout [MembershipEffect]
    ) {
        guard let index = index(of: chat), chats[index].isSealed, chats[index].role(of: user) != nil
        else { return }
        _ = decide(.devices(change), by: user, in: index, into: &effects)
    }
}
