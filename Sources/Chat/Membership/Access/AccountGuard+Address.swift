internal import Base
internal import ChatTypes
internal import MembershipWire

// Changes the profile's `email`, and the recovery address that follows it.

extension AccountGuard {
    /// Without proof only the profile's `email` changes, or with `accounts.strict` nothing.
    mutating func setEmail(_ text: String, by caller: Caller) -> MembershipRefusal? {
        guard text.utf8.count <= MembershipBounds.emailBytesMaximum else {
            return .invalidField("email")
        }
        // Clients send back whole profiles. That must not promote an address which a thief has
        // entered, so only the password does.
        let isNew = !text.utf8.elementsEqual(email.utf8)
        guard isNew || caller.proof != nil else { return nil }
        let refusal = refusalOfProof(from: caller)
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

    mutating func confirm(_ text: String, _ codesEnded: UInt64, by own: LogInID?)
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
