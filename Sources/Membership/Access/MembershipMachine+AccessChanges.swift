internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Changes of the password, the address and the second factor, and what each of them ends.

extension MembershipMachine {
    /// The caller has the proof that the change needs.
    mutating func apply(
        _ change: AccessChange, to index: Int, by caller: Caller,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let own = caller.logIn
        switch change {
        case .account(let change): return apply(change, to: index, by: caller, into: &effects)
        case .endLogIn(let id):
            guard !apps.isBot(user(at: index)), end(id, of: index) else {
                return .refused(.notFound)
            }
            return revoke(index, into: &effects)
        case .endOtherLogIns:
            guard !apps.isBot(user(at: index)) else { return .refused(.access(.obstacle(.bot))) }
            return lockOut(index, except: own, into: &effects)
        case .setPassword(let hash, let mark):
            guard mark == PasswordMark(users[index].hash) else { return .refused(.wrongPassword) }
            return setPassword(hash, of: index, keeping: own, into: &effects)
        case .resetPassword(let hash, let mark, let codesEnded):
            // Of two requests with one code, the second finds another state.
            guard mark == PasswordMark(users[index].hash),
                codesEnded == access(of: index).codesEnded
            else { return .refused(.access(.codeEnded)) }
            return resetPassword(hash, of: index, into: &effects)
        case .removePassword:
            guard !users[index].hash.isEmpty else { return .recorded }
            guard !waysIn(of: index, for: caller).isEmpty else {
                return .refused(.access(.obstacle(.lastWayToLogIn)))
            }
            return replacePassword(with: Bytes(), of: index, keeping: own, into: &effects)
        case .setEmail(let text): return setEmail(text, of: index, by: caller, into: &effects)
        case .confirmEmail(let text, let codesEnded):
            return confirm(text, codesEnded, of: index, by: own, into: &effects)
        case .beginFactor(let secret): return beginFactor(secret, of: index)
        case .enableFactor(let code, let hashes):
            return enableFactor(code, hashes, of: index, keeping: own, into: &effects)
        case .removeFactor:
            let wasOn = users[index].access?.factor?.isOn == true
            changeAccess(of: index) { $0.factor = nil }
            guard wasOn else { return .recorded }
            return .noticed(
                announce(.secondFactor, of: index, except: own, into: &effects), .recorded)
        case .link(let external, let issuer, let same):
            return link(external, of: issuer, sameAs: same, to: index, by: own, into: &effects)
        case .unlink(let id): return unlink(id, from: index, by: caller, into: &effects)
        }
    }

    private mutating func apply(
        _ change: AccountCommand.Change, to index: Int, by caller: Caller,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        if case .setPassword(let hash, _, _) = change {
            return resetPassword(hash, of: index, into: &effects)
        }
        let isDeletion = change == .delete || change == .erase
        // Only an account with this state leaves its identities in `EndedIdentities`.
        if isDeletion { changeAccess(of: index) { _ in } }
        let reply = self.change(AccountCommand(user(at: index), change), into: &effects)
        if case .revoked = reply, caller == .trusted, !isDeletion, change != .setDisabled(false) {
            endCodes(of: index)
            endAssertions(of: index)
        }
        return reply
    }

    // MARK: What ends

    /// Ends the other log-ins, and the assertions with which their holders could come back.
    private mutating func lockOut(
        _ index: Int, except kept: LogInID?, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        endLogIns(of: index, except: kept)
        endAssertions(of: index)
        return revoke(index, into: &effects)
    }

    private mutating func endAssertions(of index: Int) {
        let now = applied.time
        changeAccess(of: index) { $0.assertionsEnded = now }
    }

    /// Ends the mailed codes, and takes back an address that has not replaced the confirmed one.
    private mutating func endCodes(of index: Int) {
        let recovery = access(of: index).recovery
        if !recovery.next.isEmpty { users[index].email = recovery.text }
        changeAccess(of: index) { access in
            access.codesEnded &+= 1
            (access.recovery.next, access.addressAuthor) = ("", nil)
        }
    }

    // MARK: The password

    private mutating func setPassword(
        _ hash: Bytes, of index: Int, keeping kept: LogInID?, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard (1...MembershipBounds.passwordHashBytesMaximum).contains(hash.count) else {
            return .refused(.invalidField("password"))
        }
        return replacePassword(with: hash, of: index, keeping: kept, into: &effects)
    }

    /// The user may be winning the account back, so identities that a thief may have linked go too.
    private mutating func resetPassword(
        _ hash: Bytes, of index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let reply = setPassword(hash, of: index, keeping: nil, into: &effects)
        guard case .noticed = reply else { return reply }
        let now = applied.time
        changeAccess(of: index) { access in
            access.linked.removeAll { identity in
                guard identity.isLinkedByUser, let linked = identity.linked else { return false }
                return now.milliseconds(since: linked) < AccessBounds.unlinkedMilliseconds
            }
        }
        return reply
    }

    private mutating func replacePassword(
        with hash: Bytes, of index: Int, keeping kept: LogInID?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        // Reset codes end with the hash. A confirmation goes on unless a thief may have begun it.
        users[index].hash = hash.detached()
        let author = users[index].access?.addressAuthor
        if kept == nil || author != nil && author != kept { endCodes(of: index) }
        changeAccess(of: index) { if $0.factor?.isOn == false { $0.factor = nil } }
        let notice = announce(.password, of: index, except: kept, into: &effects)
        return .noticed(notice, lockOut(index, except: kept, into: &effects))
    }

    // MARK: The address

    /// Without proof only the profile's `email` changes, or with `accounts.strict` nothing.
    mutating func setEmail(
        _ text: String, of index: Int, by caller: Caller, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard text.utf8.count <= MembershipBounds.emailBytesMaximum else {
            return .refused(.invalidField("email"))
        }
        // Clients send back whole profiles. That must not promote an address which a thief has
        // entered, so only the password does.
        let isNew = !text.utf8.elementsEqual(users[index].email.utf8)
        guard isNew || caller.proof != nil else { return .recorded }
        let refusal = refusalOfProof(from: caller, for: index, into: &effects)
        if isPlanted(.addressFollowsWithoutProof) { store(.init(text, .entered), of: index) }
        if let refusal, case .logIn(_, let proof, let isStrict) = caller, isStrict || proof != nil {
            return refusal
        }
        let before = access(of: index).recovery
        var after = before
        if refusal == nil { after.follow(text, isVouched: caller == .trusted) }
        guard isNew || after != before else { return .recorded }
        let notice = announce(.email, of: index, except: caller.logIn, into: &effects)
        users[index].email = text
        store(after, of: index)
        if after != before, after.unconfirmed != nil {
            changeAccess(of: index) { $0.addressAuthor = caller.logIn }
        }
        return .noticed(notice, .recorded)
    }

    private mutating func confirm(
        _ text: String, _ codesEnded: UInt64, of index: Int, by own: LogInID?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let access = access(of: index)
        guard codesEnded == access.codesEnded,
            access.recovery.unconfirmed?.text.utf8.elementsEqual(text.utf8) == true
        else { return .refused(.access(.codeEnded)) }
        let confirmed = RecoveryAddress(text, .confirmed)
        guard access.recovery.standing == .confirmed else {
            store(confirmed, of: index)
            return .recorded
        }
        let notice = announce(.email, of: index, except: own, into: &effects)
        store(confirmed, of: index)
        return .noticed(notice, .recorded)
    }

    /// Any change ends the mailed codes, so none of them returns with an earlier address.
    private mutating func store(_ recovery: RecoveryAddress, of index: Int) {
        changeAccess(of: index) { access in
            if access.recovery.encoded() != recovery.encoded() { access.codesEnded &+= 1 }
            access.recovery = recovery
            if recovery.unconfirmed == nil { access.addressAuthor = nil }
        }
    }

    // MARK: The second factor

    private mutating func beginFactor(_ secret: Bytes, of index: Int) -> MembershipReply {
        guard !users[index].hash.isEmpty else { return .refused(.access(.obstacle(.noPassword))) }
        guard users[index].access?.factor?.isOn != true else {
            return .refused(.access(.obstacle(.factorIsOn)))
        }
        guard let factor = SecondFactor(secret: secret) else { return .refused(.undecodable) }
        changeAccess(of: index) { $0.factor = factor }
        return .recorded
    }

    private mutating func enableFactor(
        _ code: OneTimeCode, _ hashes: [Bytes], of index: Int, keeping kept: LogInID?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard hashes.allSatisfy({ $0.count == SHA256.digestBytes }) else {
            return .refused(.undecodable)
        }
        guard var factor = users[index].access?.factor else {
            return .refused(.access(.obstacle(.factorNotBegun)))
        }
        guard !factor.isOn else { return .refused(.access(.obstacle(.factorIsOn))) }
        guard factor.turnOn(with: code, recoveryHashes: hashes, at: applied.time) else {
            return .refused(.access(.wrongCode))
        }
        changeAccess(of: index) { $0.factor = factor }
        let notice = announce(.secondFactor, of: index, except: kept, into: &effects)
        return .noticed(notice, lockOut(index, except: kept, into: &effects))
    }
}

extension RecoveryAddress {
    /// Takes a text that was entered with proof. A typing error must not cost a user a confirmed
    /// address, so that stays until the next one is confirmed. A server key replaces it at once,
    /// because it may act for a user who has lost the mailbox.
    fileprivate mutating func follow(_ entered: String, isVouched: Bool) {
        if isConfirmed(entered) || entered.utf8.elementsEqual(text.utf8) && !isVouched {
            next = ""
        } else if standing == .confirmed, !isVouched, !entered.isEmpty {
            next = entered
        } else {
            self = RecoveryAddress(entered, isVouched ? .vouched : .entered)
        }
    }
}
