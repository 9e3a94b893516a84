internal import Base
internal import ChatTypes
internal import MembershipWire

// Logs in with an outside identity, and links further identities to an account.
//
// An outside identity is the user's id at an app's server or at an issuer, such as an OpenID
// Connect provider. These vouch for the user with an assertion, which is a signed token.
// `announce` tells the user's other log-ins, hooks and the user's e-mail address of a change.
extension AccountGuard {
    /// The identity that has created the account, if any, and then those that were linked later.
    private var identities: [OutsideIdentity] { access.identities(after: app.external) }

    /// The identities with which the user can be expected to log in. An id that an import gave
    /// counts only after a log-in with it, because there may be no server that asserts it. For
    /// server keys and the operator all identities count, since they know which of their ids work.
    func waysIn(for caller: Caller) -> [OutsideIdentity] {
        identities.filter {
            // `firstIssuer` is set by a log-in with the identity that has created the account. An
            // identity that was linked later, or that belongs to an issuer, is not from an import.
            caller == .trusted || access.firstIssuer != nil || $0.linked != nil || $0.isIssuers
        }
    }

    // MARK: Logging in

    /// Checks an assertion that may be used only once. Returns nil if it may open a new log-in.
    /// Otherwise it returns a refusal or, for a retry, the log-in of the first attempt.
    func replyToUsed(_ asserted: AssertedUser) -> MembershipReply? {
        guard !asserted.fingerprint.isEmpty else { return nil }
        // Used tokens are forgotten by log time. So expiry must go by log time too, or a forgotten
        // token could be used again.
        guard now < asserted.expires else { return .refused(.access(.assertionUsed)) }
        let used = access.usedAssertions.filter { now < $0.expires }
        guard let id = used.first(where: { $0.fingerprint == asserted.fingerprint })?.logIn else {
            guard used.count >= AccessBounds.assertionsMaximum, let end = used.map(\.expires).min()
            else { return nil }
            let wait = UInt32(clamping: end.milliseconds(since: now))
            return .refused(.access(.tooManyAssertions(milliseconds: wait)))
        }
        // A retry is accepted only for a short time, and before the log-in's first refresh.
        guard let logIn = devices.logIn(id), logIn.serial == 0,
            now.milliseconds(since: logIn.began) <= AccessBounds.repeatedAssertionMilliseconds
        else { return .refused(.access(.assertionUsed)) }
        return .opened(devices.opened(id, of: user))
    }

    /// Records that the assertion has opened this log-in, and takes over the profile that it
    /// carries.
    mutating func use(_ asserted: AssertedUser, for logIn: LogInID) {
        let isFirst = app.external == asserted.user.external
        if isFirst { access.firstIssuer = asserted.issuer }
        access.usedAssertions.removeAll { [now] in $0.expires <= now }
        if !asserted.fingerprint.isEmpty {
            access.usedAssertions.append(
                AccountAccess.UsedAssertion(
                    fingerprint: asserted.fingerprint.detached(), expires: asserted.expires,
                    logIn: logIn))
        }
        takeProfile(of: asserted, isFirst: isFirst)
    }

    /// An app owns the profiles of its users. An issuer, such as an OpenID Connect provider, only
    /// suggests a name and a picture, which do not replace those that the user has chosen.
    ///
    /// - Parameter isFirst: whether the assertion is for the identity that has created the account.
    private mutating func takeProfile(of asserted: AssertedUser, isFirst: Bool) {
        var (name, avatar) = (asserted.user.profile.displayName, asserted.user.avatar)
        if !asserted.issuer.isEmpty {
            let lastAssertedHash = access.assertedName
            if let name { access.assertedName = XXH64.hash(Bytes(name)) }
            // Earlier releases accepted an e-mail address as the display name, where everybody
            // could read it. Such a name is replaced or removed.
            if lastAssertedHash == nil, isFirst, EmailAddress(displayName) != nil {
                name = name ?? ""
            } else if !displayName.isEmpty, lastAssertedHash != XXH64.hash(Bytes(displayName)) {
                // The name is not the one that an issuer gave last, so the user has chosen it.
                name = nil
            }
            // A picture that is no web address is an upload, which the user has chosen.
            if !app.avatar.isEmpty, !app.avatar.array.starts(with: "https://".utf8) { avatar = nil }
        }
        if let name { displayName = name }
        if let avatar { app.avatar = avatar }
    }

    // MARK: Linking

    /// Links an identity to the account. The caller has made sure that no other account has it.
    ///
    /// - Parameters:
    ///   - same: an identity of the account that stands for the same person, if there is one.
    ///   - own: the caller's log-in; nil for a server key or the operator.
    mutating func link(_ external: Bytes, of issuer: String, sameAs same: Bytes?, by own: LogInID?)
        -> MembershipRefusal?
    {
        guard (1...AppBounds.externalBytesMaximum).contains(external.count),
            issuer.utf8.count <= AccessBounds.labelBytesMaximum
        else { return .invalidField("external") }
        guard !identities.contains(where: { $0.external == external }) else { return nil }
        guard identities.count < AccessBounds.identitiesMaximum else { return .limitReached }
        var identity = OutsideIdentity(external.detached())
        (identity.issuer, identity.linked, identity.isLinkedByUser) = (issuer, now, own != nil)
        if let same {
            // Both identities are the same person, so a password reset must unlink both or neither.
            guard let model = identities.first(where: { $0.external == same }) else {
                return .notFound
            }
            (identity.linked, identity.isLinkedByUser) = (model.linked, model.isLinkedByUser)
        } else {
            announce(.identities, except: own)
        }
        access.linked.append(identity)
        return nil
    }

    mutating func unlink(_ id: String, by caller: Caller) -> MembershipRefusal? {
        guard let identity = identities.first(where: { $0.id == id }) else { return .notFound }
        guard identity.isUsersOwn || caller == .trusted else {
            return .access(.obstacle(.appsIdentity))
        }
        // An account without a password must keep another identity to log in with.
        guard !hash.isEmpty || waysIn(for: caller).contains(where: { $0 != identity }) else {
            return .access(.obstacle(.lastWayToLogIn))
        }
        access.linked.removeAll { $0 == identity }
        if app.external == identity.external { app.external = Bytes() }
        announce(.identities, except: caller.logIn)
        return nil
    }
}

extension AssertedUser {
    var isWithinBounds: Bool {
        issuer.utf8.count <= AccessBounds.labelBytesMaximum
            && fingerprint.count <= SHA256.digestBytes
    }

    /// Whether the assertion was issued before `end`, when the user's log-ins were ended. It
    /// compares whole seconds, because the token's time of issue (`iat`) has no fractions. An `end`
    /// far in the future comes from a wrong clock and is ignored, or it would lock the user out
    /// until that time.
    func isTooOld(for end: WallTime?, at now: WallTime) -> Bool {
        guard let issued, let end, end.milliseconds(since: now) < AccessBounds.freshMilliseconds
        else { return false }
        return issued.milliseconds / 1_000 < end.milliseconds / 1_000
    }
}
