internal import Base
internal import ChatTypes
internal import MembershipWire

// Makes a change to an account's password, address, second factor or outside identities, after the
// caller's proof (such as the password) is accepted. It also ends the log-ins and mailed codes that
// must not outlast the change.
//
// An outside identity is a user's id at an app's server or at an identity provider. It logs in with
// a signed token, an assertion.
//
// A `mark` identifies the password's hash, and `codesEnded` is a counter whose rise invalidates all
// mailed codes. A change carries the values that the node has checked, which must still be current.
extension AccountGuard {
    /// Makes the change, and returns nil unless it is refused.
    ///
    /// - Precondition: the caller has the proof that the change needs.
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
            // If two requests use the same reset code, the first one changes the hash, so the
            // second fails here.
            let isValid = mark == PasswordMark(hash) && codesEnded == access.codesEnded
            return isValid ? resetPassword(new) : .access(.codeEnded)
        case .removePassword:
            guard !hash.isEmpty else { return nil }
            // Without the password, the user needs an outside identity to log in.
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

    /// Passes the change on to the state machine. If the operator or a server key locks a user out,
    /// for example by disabling the account, the user's mailed codes and earlier assertions become
    /// invalid too.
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

    // MARK: Ending log-ins and codes

    /// Ends all log-ins except `kept`. Earlier assertions become invalid too, so that their holders
    /// cannot log in again.
    mutating func lockOut(except kept: LogInID?) {
        access.assertionsEnded = now
        directives.append(.endLogIns(except: kept))
    }

    /// Invalidates the mailed codes, and cancels a change of address that is not confirmed yet.
    mutating func endCodes() {
        if !access.recovery.next.isEmpty { email = access.recovery.text }
        access.codesEnded &+= 1
        (access.recovery.next, access.addressAuthor) = ("", nil)
    }
}
