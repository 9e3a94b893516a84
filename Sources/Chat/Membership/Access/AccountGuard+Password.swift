internal import Base
internal import ChatTypes
internal import MembershipWire

// Sets, resets and removes the password.

extension AccountGuard {
    mutating func setPassword(_ new: Bytes, keeping kept: LogInID?) -> MembershipRefusal? {
        guard (1...MembershipBounds.passwordHashBytesMaximum).contains(new.count) else {
            return .invalidField("password")
        }
        replacePassword(with: new, keeping: kept)
        return nil
    }

    /// The user may be recovering the account from a thief, so identities that a log-in has linked
    /// recently are unlinked too.
    mutating func resetPassword(_ new: Bytes) -> MembershipRefusal? {
        if let refusal = setPassword(new, keeping: nil) { return refusal }
        access.linked.removeAll { [now] identity in
            guard identity.isLinkedByUser, let linked = identity.linked else { return false }
            return now.milliseconds(since: linked) < AccessBounds.unlinkedMilliseconds
        }
        return nil
    }

    mutating func replacePassword(with new: Bytes, keeping kept: LogInID?) {
        // Reset codes cover the hash, so they become invalid with it. A code that confirms an
        // address stays valid only if no other log-in, which may be a thief's, has entered that
        // address.
        hash = new.detached()
        let author = access.addressAuthor
        let isKept = kept.flatMap(devices.logIn) != nil
        if !isKept || author != nil && author != kept { endCodes() }
        if access.factor?.isOn == false { access.factor = nil }
        announce(.password, except: kept)
        lockOut(except: kept)
    }
}
