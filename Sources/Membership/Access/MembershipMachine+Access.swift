internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Checks who asks, and whether they have proof. `AccountAccess` has the rule.

extension MembershipMachine {
    mutating func carryOut(
        _ command: AccessCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch command {
        case .register(let name, let displayName, let email, let hash):
            let reply = register(name: name, displayName: displayName, email: email, hash: hash)
            if case .registered = reply {
                changeAccess(of: users.count - 1) { $0.recovery.standing = .entered }
            }
            return reply
        case .logIn(let user, let device, let proof, let terms):
            guard let index = living(user) else { return .refused(.notFound) }
            guard !users[index].isDisabled else { return .refused(.disabled) }
            return refusal(of: proof, for: index, into: &effects)
                ?? announceLogIn(of: index, on: device, terms, into: &effects)
        case .issueToken(let user, let mark):
            guard let index = living(user) else { return .refused(.notFound) }
            guard !users[index].isDisabled else { return .refused(.disabled) }
            guard PasswordMark(users[index].hash) == mark else { return .refused(.wrongPassword) }
            return announceLogIn(of: index, on: nil, LogInTerms(), into: &effects)
        case .assert(let asserted, let device, let terms):
            return logIn(asserted, on: device, terms, into: &effects)
        case .refresh(let user, let use, let terms):
            guard let index = living(user) else { return .refused(.notFound) }
            return refresh(index, use, terms, into: &effects)
        case .change(let user, let change, let caller):
            return self.change(change, of: user, by: caller, into: &effects)
        }
    }

    private mutating func announceLogIn(
        of index: Int, on device: DeviceID?, _ terms: LogInTerms,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let opened = openLogIn(of: index, on: device, terms, into: &effects) else {
            return .refused(.limitReached)
        }
        var notice = announce(.logIn, of: index, except: opened.id, into: &effects)
        notice.ip = users[index].devices.logIn(opened.id)?.ip ?? ""
        return .noticed(notice, .opened(opened))
    }

    private mutating func change(
        _ change: AccessChange, of user: UserID, by caller: Caller,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        if case .account(let plain) = change, !plain.isAccessChange(for: caller) {
            return .refused(.undecodable)
        }
        if let key = change.uniqueKey {
            if let owner = owner(of: key), owner != user.rawValue { return .refused(.nameTaken) }
            guard holds(user) else { return .partition(.referred(Referral(id: user.rawValue))) }
        }
        guard let index = change == .account(.erase) ? index(of: user) : living(user) else {
            return .refused(.notFound)
        }
        // The log-in may have ended since a node checked its token.
        if let logIn = caller.logIn, !users[index].devices.accepts(logIn) {
            return .refused(.tokenRevoked)
        }
        if let proof = caller.proof, proof.mark != PasswordMark(users[index].hash) {
            return .refused(.wrongPassword)
        }
        // Nothing of a bot may outlast its keys.
        if apps.isBot(user), change.addsWayIn { return .refused(.access(.obstacle(.bot))) }
        if case .setEmail(let text) = change {
            return setEmail(text, of: index, by: caller, into: &effects)
        }
        if change.needsProof(from: caller),
            let refusal = refusalOfProof(from: caller, for: index, into: &effects)
        {
            return refusal
        }
        return apply(change, to: index, by: caller, into: &effects)
    }

    // MARK: Proof

    /// Nil if the caller has proof. This uses up the caller's one-time code, if it is needed.
    mutating func refusalOfProof(
        from caller: Caller, for index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply? {
        guard case .logIn(let id, let proof, _) = caller,
            users[index].devices.logIn(id)?.isFresh(at: applied.time) != true
        else { return nil }
        if proof == nil, isPlanted(.refreshedLogInIsProof) { return nil }
        guard let proof else { return .refused(.access(.needsProof)) }
        return refusal(of: proof, for: index, into: &effects)
    }

    private mutating func refusal(
        of proof: PasswordProof, for index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply? {
        guard PasswordMark(users[index].hash) == proof.mark else { return .refused(.wrongPassword) }
        guard var factor = users[index].access?.factor, factor.isOn else { return nil }
        let countBefore = factor.wrongCount
        let refusal = factor.use(proof.code, at: applied.time)
        changeAccess(of: index) { $0.factor = factor }
        guard let refusal else { return nil }
        let thresholds = [AccessBounds.freeWrongCodesCount, AccessBounds.wrongCodesMaximum]
        guard factor.wrongCount > countBefore, thresholds.contains(factor.wrongCount) else {
            return .refused(.access(refusal))
        }
        let notice = announce(.wrongCodes, of: index, except: nil, into: &effects)
        return .noticed(notice, .refused(.access(refusal)))
    }

    // MARK: The state

    /// An account that has had no `AccessCommand` keeps the address of its earlier format.
    func access(of index: Int) -> AccountAccess {
        users[index].access
            ?? AccountAccess(recovery: RecoveryAddress(users[index].email, .vouched))
    }

    /// Every change of an `AccountAccess` goes through here. That keeps `accessOwners` right, and
    /// frees the keys that the account loses. The caller has claimed those that it gains.
    mutating func changeAccess(of index: Int, _ body: (inout AccountAccess) -> Void) {
        var access = access(of: index)
        let before = access.keys
        body(&access)
        users[index].access = access
        let after = access.keys
        for key in before where !after.contains(key) {
            accessOwners.remove(index, for: key)
            enqueue(.release(key, by: user(at: index).rawValue))
        }
        for key in after where !before.contains(key) { accessOwners.add(index, for: key) }
    }

    /// Enters the keys of a user who was read from a snapshot.
    mutating func restoreAccessOwner(_ index: Int) {
        for key in users[index].access?.keys ?? [] { accessOwners.add(index, for: key) }
    }

    /// Tells the user's other log-ins, and returns the notice for hooks and mail.
    mutating func announce(
        _ event: AccountEvent, of index: Int, except logIn: LogInID?,
        into effects: inout [MembershipEffect]
    ) -> AccountNotice {
        changeAccess(of: index) { $0.version &+= 1 }
        let (user, access) = (user(at: index), access(of: index))
        effects.append(.accountChanged(user, event, except: logIn))
        return AccountNotice(
            event, of: (user, users[index].name), version: access.version, to: access.recovery)
    }

    /// Nil for an account that has had no `AccessCommand`.
    func accessStatus(of index: Int) -> AccessStatus? {
        guard let access = users[index].access else { return nil }
        var status = AccessStatus(recovery: access.recovery)
        (status.version, status.codesEnded) = (access.version, access.codesEnded)
        if let factor = access.factor, factor.isOn {
            status.recoveryCodesCount = UInt8(clamping: factor.recoveryHashes.count)
        }
        status.identities = identities(of: index)
        return status
    }
}

extension AccountCommand.Change {
    /// Whether `AccessChange.account` may carry it. Any other change would skip the proof, or run
    /// in a group that does not decide it.
    fileprivate func isAccessChange(for caller: Caller) -> Bool {
        switch self {
        case .removeDevice, .delete: true
        case .removeDevices, .setPassword, .setDisabled, .erase: caller == .trusted
        case .logIn, .refresh, .describeDevice, .logOut, .setPush, .registerPush, .dropPush,
            .editProfile, .requestFriend, .acceptFriend, .declineFriend, .removeFriend, .block,
            .unblock, .setChat, .setData, .removeData:
            false
        }
    }
}

extension AccessChange {
    fileprivate func needsProof(from caller: Caller) -> Bool {
        guard case .logIn(let own, _, let isStrict) = caller else { return false }
        switch self {
        case .account(.removeDevice(let device)): return isStrict && device != own.device
        case .endLogIn(let id): return isStrict && id != own
        case .account, .endOtherLogIns, .setEmail: return isStrict
        // The address was entered with proof, and the code shows that it is the user's.
        case .confirmEmail: return false
        case .setPassword, .resetPassword, .removePassword, .beginFactor, .enableFactor,
            .removeFactor, .link, .unlink:
            return true
        }
    }

    fileprivate var addsWayIn: Bool {
        switch self {
        case .confirmEmail, .beginFactor, .link: true
        case .account, .endLogIn, .endOtherLogIns, .setPassword, .resetPassword, .removePassword,
            .setEmail, .enableFactor, .removeFactor, .unlink:
            false
        }
    }
}
