internal import Base
internal import ChatTypes
internal import MembershipWire

// Makes a change whose proof is accepted, and ends the log-ins and codes that must not outlast it.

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
    mutating func lockOut(except kept: LogInID?) {
        access.assertionsEnded = now
        directives.append(.endLogIns(except: kept))
    }

    /// Ends the mailed codes, and takes back an address that has not replaced the confirmed one.
    mutating func endCodes() {
        if !access.recovery.next.isEmpty { email = access.recovery.text }
        access.codesEnded &+= 1
        (access.recovery.next, access.addressAuthor) = ("", nil)
    }
}
