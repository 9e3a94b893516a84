internal import Base
internal import MembershipWire

// Records which app runs on a device, removes devices, sets passwords, and revokes tokens. An
// `index` of type `Int` is a user's position in `users`.
extension MembershipMachine {
    mutating func describe(
        _ device: DeviceID, _ client: ClientDescription, of index: Int
    ) -> MembershipReply {
        guard client.isValid else { return .refused(.invalidField("client")) }
        guard let place = users[index].devices.index(of: device) else {
            return .refused(.notFound)
        }
        users[index].devices.update(place) { $0.client = client }
        return .recorded
    }

    /// Stores the new password's hash, and removes all devices except `kept`. `replacing`
    /// identifies the hash against which the caller has checked the old password. If it is given,
    /// the command is refused if the password has changed since.
    mutating func setPassword(
        _ index: Int, _ hash: Bytes, _ replacing: PasswordMark?, _ kept: DeviceID?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard !hash.isEmpty, hash.count <= MembershipBounds.passwordHashBytesMaximum else {
            return .refused(.invalidField("password"))
        }
        guard replacing == nil || replacing == PasswordMark(users[index].hash) else {
            return .refused(.wrongPassword)
        }
        users[index].hash = hash.detached()
        removeDevices(of: index, except: kept)
        return revoke(index, into: &effects)
    }

    /// Returns false if the user has no such device.
    @discardableResult
    mutating func removeDevice(_ device: DeviceID, of index: Int) -> Bool {
        guard let place = users[index].devices.index(of: device) else { return false }
        changeDevices(of: index) { $0.remove(at: place) }
        return true
    }

    mutating func removeDevices(of index: Int, except kept: DeviceID? = nil) {
        changeDevices(of: index) { $0.removeAll(except: kept) }
    }

    // MARK: Revocation

    /// Tells all nodes that only tokens of the user's remaining log-ins, and of later ones, are
    /// valid.
    mutating func revoke(
        _ index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        users[index].revoked = UserState.Revoked(
            index: applied.index, at: accountsAge, lastIssued: latestTime)
        revocations.append(user(at: index), at: applied.index)
        forgetRevocations()
        if let revocation = revocation(of: index) { effects.append(.revoked(revocation)) }
        return .revoked(at: applied.index)
    }

    /// Drops revocations of tokens that have expired. Log time may have jumped ahead with a wrong
    /// clock, so `accountsAge`, which is log time without large jumps, must say so too.
    mutating func forgetRevocations() {
        let (age, now, users, ids) = (accountsAge, applied.time, users, restores.users)
        revocations.removeFirst { logIndex, user in
            guard let place = ids.place(of: user.rawValue, among: users.count),
                let revoked = users[place].revoked, revoked.index == logIndex
            else { return true }
            return age - revoked.at > MembershipBounds.revocationMilliseconds
                && Revocation.isOver(revoked.lastIssued, at: now)
        }
    }

    private func revocation(of index: Int) -> Revocation? {
        users[index].revocation(of: user(at: index), newestDevice: DeviceID(devicesCreated))
    }

    /// The revocations after a log index, as far as they fit one answer.
    func revocations(after index: LogIndex) -> MembershipAnswer {
        var found: [Revocation] = []
        for entry in revocations.after(index) {
            // A later revocation of the user replaces this one.
            guard let revocation = self.index(of: entry.user).flatMap(self.revocation(of:)),
                revocation.index == entry.index
            else { continue }
            found.append(revocation)
            if found.count == MembershipBounds.listedRevocationsMaximum {
                return .revocations(through: entry.index, isDone: false, found)
            }
        }
        // The last page also carries the token epoch, unless that is `first`. The epoch is a number
        // that is signed with each token, so a new one invalidates all tokens.
        return restores.tokenEpoch == .first
            ? .revocations(through: applied.index, isDone: true, found)
            : .lastRevocations(through: applied.index, restores.tokenEpoch, found)
    }
}
