internal import Base
internal import ChatTypes
internal import MembershipWire

// Sets, resets and removes the password. `new` is the hash of the new password, and `kept` is the
// log-in that stays valid; all others end.
//
// A stolen copy of the caller's tokens belongs to the same log-in, so it ends only when its refresh
// token is found to be reused, or with a log-out or a reset.
extension AccountGuard {
    mutating func setPassword(_ new: Bytes, keeping kept: LogInID?) -> MembershipRefusal? {
        guard (1...MembershipBounds.passwordHashBytesMaximum).contains(new.count) else {
            return .invalidField("password")
        }
        replacePassword(with: new, keeping: kept)
        return nil
    }

    /// The user may be recovering the account from a thief, so outside identities (ids at apps and
    /// identity providers) that a log-in has linked recently are unlinked too.
    mutating func resetPassword(_ new: Bytes) -> MembershipRefusal? {
        if let refusal = setPassword(new, keeping: nil) { return refusal }
        access.linked.removeAll { [now] identity in
            guard identity.isLinkedByUser, let linked = identity.linked else { return false }
            return now.milliseconds(since: linked) < AccessBounds.unlinkedMilliseconds
        }
        return nil
    }

    mutating func replacePassword(with new: Bytes, keeping kept: LogInID?) {
        // The signature of a mailed reset code covers the password's hash, so the new hash
        // invalidates it. A code that confirms an email address stays valid only if the log-in
        // `kept` exists and no other log-in, which may be a thief's, has entered that address.
        hash = new.detached()
        let author = access.addressAuthor
        let isKept = kept.flatMap(devices.logIn) != nil
        if !isKept || author != nil && author != kept { endCodes() }
        // Drop a second factor whose setup was begun but not finished.
        if access.factor?.isOn == false { access.factor = nil }
        announce(.password, except: kept)
        lockOut(except: kept)
    }
}
