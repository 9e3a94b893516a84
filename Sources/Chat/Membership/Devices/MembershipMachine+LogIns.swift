internal import Base
internal import MembershipWire
internal import Settings

// Opens, refreshes and ends log-ins. `Device` has the rules, and this file applies its outcomes.
//
// An `index` is a user's position in `users`, and a `place` is a position among that user's
// devices. Tokens name their log-in by a number, its generation. `terms` has the client's address
// and the age at which a log-in ends, and is nil in commands from before format 4.
extension MembershipMachine {
    /// A log-in with a password, as formats 2 and 3 send it. `mark` identifies the password hash
    /// that the serving node has checked, so the log-in is refused if the password has changed
    /// since. The command cannot carry a one-time code, so it is also refused if the second factor
    /// is on.
    mutating func logIn(
        _ index: Int, _ device: DeviceID?, _ mark: PasswordMark,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard !users[index].isDisabled else { return .refused(.disabled) }
        guard PasswordMark(users[index].hash) == mark, users[index].access?.factor?.isOn != true
        else { return .refused(.wrongPassword) }
        return openLogIn(of: index, on: device, nil, into: &effects).map {
            .loggedIn($0.id.device, generation: $0.id.generation, revokedAt: $0.revokedAt)
        } ?? .refused(.limitReached)
    }

    /// Opens a log-in for a user whom the caller has authenticated. Nil if no id is left for a
    /// device.
    mutating func openLogIn(
        of index: Int, on device: DeviceID?, _ terms: LogInTerms?,
        into effects: inout [MembershipEffect]
    ) -> OpenedLogIn? {
        let (now, known) = (applied.time, device.flatMap(users[index].devices.index(of:)))
        var hasMadeRoom = false
        if let known {
            // Remove the push token of an expired log-in, or the new log-in would make it active
            // again. The access and refresh tokens have expired too, so nodes need no revocation.
            let device = users[index].devices.all[known]
            if device.isExpired(at: now) { endPush(with: device.id, of: index) }
            let ended = device.generations(endedAt: now)
            if !ended.isEmpty { end(ended, at: known, of: index) }
        } else {
            guard let new = newDevice() else { return nil }
            hasMadeRoom = changeDevices(of: index) { $0.makeRoom() }
            users[index].devices.add(new, label: "")
        }
        let place = known ?? users[index].devices.all.count - 1
        let outcome = users[index].devices.update(place) {
            $0.logIn(isNew: known == nil, terms, at: now)
        }
        return use(place, of: index, for: outcome, isRevoking: hasMadeRoom, into: &effects)
    }

    mutating func refresh(
        _ index: Int, _ token: RefreshUse, _ terms: LogInTerms?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard !users[index].isDisabled else { return .refused(.disabled) }
        guard let place = users[index].devices.index(of: token.device) else {
            return .refused(.tokenRevoked)
        }
        let (now, format): (WallTime, ClusterFormat) = (applied.time, format)
        let outcome = users[index].devices.update(place) {
            $0.refresh(token, terms, at: now, in: format)
        }
        if case .ended(let generations) = outcome {
            end(generations, at: place, of: index)
            return revoke(index, into: &effects)
        }
        return use(place, of: index, for: outcome, isRevoking: false, into: &effects).map {
            terms == nil ? .refreshed(serial: $0.serial) : .opened($0)
        } ?? .refused(.tokenRevoked)
    }

    /// Completes a log-in or a refresh, and marks the device as the most recently used. Nil unless
    /// `outcome` is `opened`.
    ///
    /// - Parameter isRevoking: whether another device was evicted, whose tokens must be revoked.
    private mutating func use(
        _ place: Int, of index: Int, for outcome: Device.Outcome, isRevoking: Bool,
        into effects: inout [MembershipEffect]
    ) -> OpenedLogIn? {
        guard case .opened(let generation, let serial, let hasEvicted) = outcome else { return nil }
        let id = LogInID(device: users[index].devices.all[place].id, generation: generation)
        users[index].devices.use(at: place, applied.time)
        var opened = users[index].devices.opened(id, of: user(at: index))
        opened.serial = serial
        if isRevoking || hasEvicted { opened.revokedAt = revoke(index, into: &effects).revocation }
        return opened
    }

    /// Ends one log-in, and removes the device if it has no other.
    mutating func end(_ id: LogInID, of index: Int, into effects: inout [MembershipEffect])
        -> MembershipReply
    {
        if let place = users[index].devices.index(of: id.device),
            users[index].devices.all[place].generations != [id.generation]
        {
            end([id.generation], at: place, of: index)
        } else {
            removeDevice(id.device, of: index)
        }
        return revoke(index, into: &effects)
    }

    /// Ends all log-ins except `own`. If `own` is from before format 4, it ends too, because a
    /// thief's log-in may have the same generation.
    mutating func endLogIns(
        of index: Int, except own: LogInID?, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let kept = own.flatMap { users[index].devices.logIn($0) == nil ? nil : $0 }
        removeDevices(of: index, except: kept?.device)
        if let kept {
            // The kept device is the only one left, so its place is 0.
            let others = users[index].devices.generations(of: kept.device)
            end(others.filter { $0 != kept.generation }, at: 0, of: index)
        }
        return revoke(index, into: &effects)
    }

    /// Ends some log-ins of a device that stays. A thief may have registered a push token or stored
    /// key packages, so these are removed unless the log-in that added them is still valid. The
    /// caller revokes the tokens.
    private mutating func end(_ generations: [UInt32], at place: Int, of index: Int) {
        let now = applied.time
        users[index].devices.update(place) { $0.end(generations, at: now) }
        if isPlanted(.endedLogInKeepsPush) { return }
        let left = users[index].devices.all[place]
        endPush(with: left.id, of: index) {
            left.logIns != nil && left.accepts($0 ?? left.generation)
        }
        if left.logIns?.packagesGeneration.map(left.accepts) != true {
            dropKeyPackages(on: left.id, of: index)
        }
    }
}
