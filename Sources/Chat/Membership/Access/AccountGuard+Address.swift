internal import Base
internal import ChatTypes
internal import MembershipWire

// Changes the profile's `email` and, if the caller has proof such as the password, the recovery
// address, to which codes for resetting the password are mailed.
extension AccountGuard {
    /// A new address needs proof. In an old log entry without `isStrict`, a caller without proof
    /// changes only the profile's `email`, and not the recovery address.
    mutating func setEmail(_ text: String, by caller: Caller) -> MembershipRefusal? {
        guard text.utf8.count <= MembershipBounds.emailBytesMaximum else {
            return .invalidField("email")
        }
        // Clients send back whole profiles, with `email` unchanged. Somebody with a stolen token
        // may have entered that address, so it becomes the recovery address only if the call has
        // the password.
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

    /// Confirms the address `text`, after the user has entered the code that was mailed there.
    ///
    /// - Parameters:
    ///   - codesEnded: the value of `access.codesEnded` when the node checked the code. Raising
    ///     that counter invalidates all mailed codes, so the code is refused if it has risen since.
    ///   - own: the caller's log-in.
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

    /// Any change of the address invalidates the mailed codes. So going back to an earlier address
    /// does not make its old codes valid again.
    private mutating func store(_ recovery: RecoveryAddress, by author: LogInID?) {
        guard recovery.encoded() != access.recovery.encoded() else { return }
        access.codesEnded &+= 1
        access.recovery = recovery
        access.addressAuthor = recovery.unconfirmed == nil ? nil : author
    }
}

extension RecoveryAddress {
    /// Adopts an address that was entered with proof. A confirmed address stays in use while the
    /// new one waits in `next` for its confirmation, so that a typing error does not lock the user
    /// out. An address from a server key or the operator (`isVouched`) replaces the old one at
    /// once, because they may act for a user who has lost the mailbox.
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
