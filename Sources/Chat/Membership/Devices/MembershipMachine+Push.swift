internal import Base
internal import ChatTypes
internal import MembershipWire

// Push tokens. From format 3 on, each token belongs to one device, and is removed when the log-in
// that registered it ends.
//
// An `index` is a user's position in `users`, and a `place` is a position among that user's
// devices. A token's `identity` is equal for all its spellings. A device's `registrar` is set if
// another device of the user has registered its token. A log-in is known by its `generation`.
// `restores.isUpgraded` says that the state has been converted to the rules of format 3.
//
// With several membership groups (`isDivided`), each token hashes to a partition, which decides who
// owns it. If the owner is in another group, the partition keeps a `Pointer` with the owner's id.
// The pointer's `ticket` is the log index of the registration. `enqueue` queues a cross-partition
// command only if its receiver is in another membership group, and returns whether it has.
//
// No command marks the expiry of a log-in. So if a device has had no log-in or refresh for more
// than 30 whole days, queries leave its token out, and its next log-in removes the token. Because
// queries remove nothing, a clock that is ahead for a while does not destroy the tokens of unused
// devices.
//
// A token's `PushOptions` are not part of its identity. `dropPush` still compares them, because an
// app may have corrected its environment since the service refused the token.
extension MembershipMachine {
    /// - Parameter logIn: the caller's log-in; nil for a server key that acts on behalf of the
    ///   user.
    mutating func setPush(
        _ device: DeviceID, _ target: PushTarget?, by logIn: LogInID?, of index: Int
    ) -> MembershipReply {
        guard target?.isValid(in: format) ?? true else {
            return .refused(.invalidField("token"))
        }
        guard let place = users[index].devices.index(of: device) else {
            return .refused(.notFound)
        }
        // The log-in may have ended since a node checked its token.
        if let logIn, !users[index].devices.accepts(logIn) { return .refused(.tokenRevoked) }
        if let target { takeFromOwner(target.identity) }
        // The registrar is recorded only if one device registers a token for another.
        let registrar = logIn?.device == device ? nil : logIn?.device
        // A server key has no log-in, so the push token is tied to the device's most recently used
        // log-in.
        let owner =
            logIn.map(users[index].devices.logIn)
            ?? users[index].devices.all[place].logIns?.all.last
        changeDevices(of: index) { devices in
            devices.update(place) { device in
                device.setPush(target, by: registrar)
                if owner != nil || device.logIns != nil {
                    device.listedLogIns.pushGeneration = owner?.generation
                }
            }
        }
        return .recorded
    }

    /// Removes a token that the push service has rejected, unless the device has registered another
    /// token or other options since.
    mutating func dropPush(
        _ device: DeviceID, _ target: PushTarget, of index: Int
    ) -> MembershipReply {
        guard let place = users[index].devices.index(of: device),
            let push = users[index].devices.all[place].push,
            push.isSame(as: target), push.options == target.options
        else { return .recorded }
        removePush(at: place, of: index)
        return .recorded
    }

    /// Removes the push tokens that ended log-ins of this device have registered. The device stays.
    ///
    /// - Parameter lives: says whether the log-in with a `LogInList.pushGeneration` is still valid.
    ///   By default all log-ins have ended.
    mutating func endPush(
        with id: DeviceID, of index: Int, unless lives: (UInt32?) -> Bool = { _ in false }
    ) {
        guard format.has(.pushTokensEndWithLogIns) else { return }
        changeDevices(of: index) { devices in
            devices.removePush { device in
                guard (device.registrar ?? device.id) == id else {
                    // Another device has registered this push token. It is useless once its own
                    // device has no log-in.
                    return device.id == id && !device.generations.contains(where: lives)
                }
                return !lives(device.logIns?.pushGeneration)
            }
        }
    }

    /// Removes the push tokens after all log-ins have ended. Server keys, which are stored as
    /// devices of their bots, stay valid and keep their push tokens.
    mutating func endAllPush() {
        let keys = Set(apps.keys.map(\.key.id))
        for index in 0..<users.count where users[index].devices.hasPush {
            changeDevices(of: index) { $0.removePush { !keys.contains($0.id) } }
        }
    }

    /// The device's push token, unless its log-in has expired.
    func push(of device: Device, among devices: DeviceList, at now: WallTime) -> PushTarget? {
        // Before the upgrade to format 3, push tokens did not expire.
        guard restores.isUpgraded else { return device.push }
        return devices.hasPushExpired(of: device, at: now) ? nil : device.push
    }

    // MARK: The owners of tokens

    /// Every change that can remove a device or change a push token goes through here, which keeps
    /// `pushOwners` up to date.
    mutating func changeDevices<Result>(
        of index: Int, _ body: (inout DeviceList) -> Result
    ) -> Result {
        let before = users[index].devices
        let result = body(&users[index].devices)
        let left = users[index].devices
        users[index].devices.removePush { device in
            device.registrar.map { left.index(of: $0) == nil } ?? false
        }
        dropKeyPackagesOfRemovedDevices(of: index)
        guard restores.isUpgraded else { return result }
        let after = users[index].devices
        for target in before.targets(notIn: after) {
            pushOwners.remove(index, for: target.identity)
            if isDivided {
                enqueue(.release(UniqueKey(target.identity), by: user(at: index).rawValue))
            }
        }
        for target in after.targets(notIn: before) {
            pushOwners.add(index, for: target.identity)
            if isDivided { announce(target, of: index) }
        }
        // A removed device may have been a bot's server key, of which another partition keeps
        // count.
        if isDivided, after.all.count < before.all.count { releaseKeys(of: user(at: index)) }
        return result
    }

    /// Tells the token's partition of its new owner.
    private mutating func announce(_ target: PushTarget, of index: Int) {
        let (key, ticket) = (UniqueKey(target.identity), applied.index)
        for (place, device) in users[index].devices.all.enumerated()
        where device.push?.isSame(as: target) == true {
            users[index].devices.update(place) { $0.pushTicket = ticket }
        }
        let pointer = Pointer(to: user(at: index).rawValue, ticket: ticket)
        if !enqueue(.take(key, pointer)) { handOver(key, to: pointer) }
    }

    /// Records the new owner of a push token, in the token's partition. The previous owner loses
    /// the token, in whichever membership group that account is.
    mutating func handOver(_ key: UniqueKey, to pointer: Pointer) {
        guard let identity = key.pushIdentity else { return }
        awaitDrops(of: key)
        if let earlier = pointers[key], earlier.id != pointer.id {
            enqueue(.dropPush(key, earlier))
        }
        let isHere = holds(UserID(pointer.id))
        if !isHere { takeFromOwner(identity) }
        pointers[key] = isHere ? nil : pointer
    }

    /// Makes the caller wait for queued commands that take this push token from an earlier owner. A
    /// retried registration finds no other owner here, although that owner may not have lost the
    /// token yet.
    private mutating func awaitDrops(of key: UniqueKey) {
        guard crossPartitionQueue.count > 0 else { return }
        let (sender, start) = (key.partition, CrossPartitionCommand.startOfDrop(of: key))
        for (receiver, queue) in crossPartitionQueue.queues {
            for sent in queue where sent.sender == sender && sent.body.array.starts(with: start) {
                consequences.append(
                    .crossPartitionCommands(
                        from: sender, to: receiver, first: sent.number, last: sent.number))
            }
        }
    }

    /// Takes a push token from its previous owner. The token stays if that owner has registered it
    /// again since; the token's partition is about to hear of that.
    mutating func dropPush(_ key: UniqueKey, of pointer: Pointer) {
        guard let (index, place) = key.pushIdentity.flatMap({ owner(of: $0) }),
            user(at: index).rawValue == pointer.id,
            users[index].devices.all[place].pushTicket <= pointer.ticket
        else { return }
        removePush(at: place, of: index)
    }

    /// Adds the push tokens of a user who was read from a snapshot to `pushOwners`.
    mutating func restorePushOwner(_ index: Int) {
        guard restores.isUpgraded else { return }
        for device in users[index].devices.all {
            if let target = device.push { pushOwners.add(index, for: target.identity) }
        }
    }

    private mutating func takeFromOwner(_ identity: PushIdentity) {
        while let (index, place) = owner(of: identity) { removePush(at: place, of: index) }
    }

    mutating func removePush(at place: Int, of index: Int) {
        changeDevices(of: index) { $0.update(place) { $0.setPush(nil, by: nil) } }
    }

    /// The user and the device that have this token. `counts` gets an index and a place, and can
    /// rule devices out.
    func owner(
        of identity: PushIdentity, where counts: (Int, Int) -> Bool = { _, _ in true }
    ) -> (index: Int, place: Int)? {
        func place(_ index: Int) -> Int? {
            let devices = users[index].devices.all
            return devices.indices.first {
                counts(index, $0) && devices[$0].push?.identity == identity
            }
        }
        let index = pushOwners.place(of: identity, where: { place($0) != nil })
        return index.flatMap { index in place(index).map { (index, $0) } }
    }
}
