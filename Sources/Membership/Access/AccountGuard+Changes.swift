internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Changes of the password, the address and the second factor, and what each of them ends.

extension AccountGuard {
    /// The caller has the proof that the change needs. Nil if it is made.
    mutating func apply(_ change: AccessChange, by caller: Caller) -> MembershipRefusal? {
        let own = caller.logIn
        switch change {
        case .account(.setPassword(let new, _, _)): return resetPassword(new)
        case .account(let change): return pass(change, from: caller)
        case .endLogIn(let id):
            guard !app.isBot, devices.generations(of: id.device).contains(id.generation) else {
                return .notFound
            }
            directives.append(.endLogIn(id))
        case .endOtherLogIns:
            guard !app.isBot else { return .access(.obstacle(.bot)) }
            lockOut(except: own)
        case .setPassword(let new, let mark):
            return mark == PasswordMark(hash) ? setPassword(new, keeping: own) : .wrongPassword
        case .resetPassword(let new, let mark, let codesEnded):
            // Of two requests with one code, the second finds another state.
            let isValid = mark == PasswordMark(hash) && codesEnded == access.codesEnded
            return isValid ? resetPassword(new) : .access(.codeEnded)
        case .removePassword:
            guard !hash.isEmpty else { return nil }
            guard !waysIn(for: caller).isEmpty else { return .access(.obstacle(.lastWayToLogIn)) }
            replacePassword(with: Bytes(), keeping: own)
        case .setEmail(let text): return setEmail(text, by: caller)
        case .confirmEmail(let text, let codesEnded): return confirm(text, codesEnded, by: own)
        case .beginFactor(let secret): return beginFactor(secret)
        case .enableFactor(let code, let hashes): return enableFactor(code, hashes, keeping: own)
        case .removeFactor:
            if access.factor?.isOn == true { announce(.secondFactor, except: own) }
            access.factor = nil
        case .link(let external, let issuer, let same):
            return link(external, of: issuer, sameAs: same, by: own)
        case .unlink(let id): return unlink(id, by: caller)
        }
        return nil
    }

    /// When the operator or a key locks somebody out, their codes and assertions end too.
    private mutating func pass(_ change: AccountCommand.Change, from caller: Caller)
        -> MembershipRefusal?
    {
        if case .removeDevice(let device) = change, devices.index(of: device) == nil {
            return .notFound
        }
        directives.append(.change(change))
        guard caller == .trusted, ![.delete, .erase, .setDisabled(false)].contains(change) else {
            return nil
        }
        endCodes()
        access.assertionsEnded = now
        return nil
    }

    // MARK: What ends

    /// Ends the other log-ins, and the assertions with which their holders could come back.
    private mutating func lockOut(except kept: LogInID?) {
        access.assertionsEnded = now
        directives.append(.endLogIns(except: kept))
    }

    /// Ends the mailed codes, and takes back an address that has not replaced the confirmed one.
    private mutating func endCodes() {
        if !access.recovery.next.isEmpty { email = access.recovery.text }
        access.codesEnded &+= 1
        (access.recovery.next, access.addressAuthor) = ("", nil)
    }

    // MARK: The password

    private mutating func setPassword(_ new: Bytes, keeping kept: LogInID?) -> MembershipRefusal? {
        guard (1...MembershipBounds.passwordHashBytesMaximum).contains(new.count) else {
            return .invalidField("password")
        }
        replacePassword(with: new, keeping: kept)
        return nil
    }

    /// The user may be winning the account back, so identities that a thief may have linked go too.
    private mutating func resetPassword(_ new: Bytes) -> MembershipRefusal? {
        if let refusal = setPassword(new, keeping: nil) { return refusal }
        access.linked.removeAll { [now] identity in
            guard identity.isLinkedByUser, let linked = identity.linked else { return false }
            return now.milliseconds(since: linked) < AccessBounds.unlinkedMilliseconds
        }
        return nil
    }

    private mutating func replacePassword(with new: Bytes, keeping kept: LogInID?) {
        // Reset codes end with the hash. A confirmation goes on unless a thief may have begun it.
        hash = new.detached()
        let author = access.addressAuthor
        let isKept = kept.flatMap(devices.logIn) != nil
        if !isKept || author != nil && author != kept { endCodes() }
        if access.factor?.isOn == false { access.factor = nil }
        announce(.password, except: kept)
        lockOut(except: kept)
    }

    // MARK: The address

    /// Without proof only the profile's `email` changes, or with `accounts.strict` nothing.
    private mutating func setEmail(_ text: String, by caller: Caller) -> MembershipRefusal? {
        guard text.utf8.count <= MembershipBounds.emailBytesMaximum else {
            return .invalidField("email")
        }
        // Clients send back whole profiles. That must not promote an address which a thief has
        // entered, so only the password does.
        let isNew = !text.utf8.elementsEqual(email.utf8)
        guard isNew || caller.proof != nil else { return nil }
        let refusal = refusalOfProof(from: caller)
        if isPlanted(.addressFollowsWithoutProof) {
            store(RecoveryAddress(text, .entered), by: nil)
        }
        if let refusal, case .logIn(_, let proof, let isStrict) = caller, isStrict || proof != nil {
            return refusal
        }
        var recovery = access.recovery
        if refusal == nil { recovery.follow(text, isVouched: caller == .trusted) }
        guard isNew || recovery != access.recovery else { return nil }
        announce(.email, except: caller.logIn)
        email = text
        store(recovery, by: caller.logIn)
        return nil
    }

    private mutating func confirm(_ text: String, _ codesEnded: UInt64, by own: LogInID?)
        -> MembershipRefusal?
    {
        guard codesEnded == access.codesEnded,
            access.recovery.unconfirmed?.text.utf8.elementsEqual(text.utf8) == true
        else { return .access(.codeEnded) }
        if access.recovery.standing == .confirmed { announce(.email, except: own) }
        store(RecoveryAddress(text, .confirmed), by: own)
        return nil
    }

    /// Any change ends the mailed codes, so none of them returns with an earlier address.
    private mutating func store(_ recovery: RecoveryAddress, by author: LogInID?) {
        guard recovery.encoded() != access.recovery.encoded() else { return }
        access.codesEnded &+= 1
        access.recovery = recovery
        access.addressAuthor = recovery.unconfirmed == nil ? nil : author
    }

    // MARK: The second factor

    private mutating func beginFactor(_ secret: Bytes) -> MembershipRefusal? {
        guard !hash.isEmpty else { return .access(.obstacle(.noPassword)) }
        guard access.factor?.isOn != true else { return .access(.obstacle(.factorIsOn)) }
        guard let factor = SecondFactor(secret: secret) else { return .undecodable }
        access.factor = factor
        return nil
    }

    private mutating func enableFactor(
        _ code: OneTimeCode, _ hashes: [Bytes], keeping kept: LogInID?
    )
        -> MembershipRefusal?
    {
        guard hashes.allSatisfy({ $0.count == SHA256.digestBytes }) else { return .undecodable }
        guard var factor = access.factor else { return .access(.obstacle(.factorNotBegun)) }
        guard !factor.isOn else { return .access(.obstacle(.factorIsOn)) }
        guard factor.turnOn(with: code, recoveryHashes: hashes, at: now) else {
            return .access(.wrongCode)
        }
        access.factor = factor
        announce(.secondFactor, except: kept)
        lockOut(except: kept)
        return nil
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
