internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Outside identities: logging in with one, and linking more of them to an account.

extension MembershipMachine {
    /// The oldest first.
    func identities(of index: Int) -> [OutsideIdentity] {
        let access = users[index].access
        var first = OutsideIdentity(apps.externalUsers[user(at: index)])
        first.issuer = access?.firstIssuer ?? ""
        return (first.external.isEmpty ? [] : [first]) + (access?.linked ?? [])
    }

    /// The identities with which the user can be expected to log in. Nobody may ever assert the id
    /// that an import gave. Server keys and the operator know what their ids are good for.
    func waysIn(of index: Int, for caller: Caller) -> [OutsideIdentity] {
        let isFirstUsed = users[index].access?.firstIssuer != nil
        return identities(of: index).filter {
            caller == .trusted || isFirstUsed || $0.linked != nil || $0.isIssuers
        }
    }

    func appProfile(of index: Int) -> AppProfile {
        var profile = apps.profile(of: user(at: index))
        if profile.external.isEmpty, let linked = users[index].access?.linked.first {
            profile.external = linked.external
        }
        return profile
    }

    // MARK: Logging in

    mutating func logIn(
        _ asserted: AssertedUser, on device: DeviceID?, _ terms: LogInTerms,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard asserted.issuer.utf8.count <= AccessBounds.labelBytesMaximum,
            asserted.fingerprint.count <= SHA256.digestBytes
        else { return .refused(.undecodable) }
        let key = UniqueKey(.externalUser, asserted.user.external)
        if owner(of: key) == nil, isTooOld(asserted, for: apps.endedIdentities.end(of: key)) {
            return .refused(.access(.assertionTooOld))
        }
        let created = create(asserted.user, name: "", hash: Bytes())
        guard case .app(.user(let user, _)) = created, let index = index(of: user) else {
            return created
        }
        guard !users[index].isDisabled else { return .refused(.disabled) }
        guard !isTooOld(asserted, for: users[index].access?.assertionsEnded) else {
            return .refused(.access(.assertionTooOld))
        }
        if let reply = replyToUsed(asserted, of: index) { return reply }

        let isKnown = device.flatMap(users[index].devices.index(of:)) != nil
        guard let opened = openLogIn(of: index, on: device, terms, into: &effects) else {
            return .refused(.limitReached)
        }
        remember(asserted, as: opened.id, of: index)
        takeProfile(of: asserted, for: index)
        // Apps log in with an assertion at each start, which is no news.
        guard !isKnown else { return .opened(opened) }
        var notice = announce(.logIn, of: index, except: opened.id, into: &effects)
        notice.ip = users[index].devices.logIn(opened.id)?.ip ?? ""
        return .noticed(notice, .opened(opened))
    }

    /// `iat` counts whole seconds. An end from a clock that was far ahead refuses nothing, or it
    /// would lock the user out until that time.
    private func isTooOld(_ asserted: AssertedUser, for end: WallTime?) -> Bool {
        guard let issued = asserted.issued, let end,
            end.milliseconds(since: applied.time) < AccessBounds.freshMilliseconds
        else { return false }
        return issued.milliseconds / 1_000 < end.milliseconds / 1_000
    }

    /// Nil if the assertion may open a new log-in.
    private func replyToUsed(_ asserted: AssertedUser, of index: Int) -> MembershipReply? {
        guard !asserted.fingerprint.isEmpty else { return nil }
        if isPlanted(.idTokenWorksTwice) { return nil }
        let now = applied.time
        // Log time decides when a use is forgotten, so it must also decide when the token expires.
        guard now < asserted.expires else { return .refused(.access(.assertionUsed)) }
        let used = users[index].access?.usedAssertions.filter { now < $0.expires } ?? []
        guard let id = used.first(where: { $0.fingerprint == asserted.fingerprint })?.logIn else {
            guard used.count >= AccessBounds.assertionsMaximum, let end = used.map(\.expires).min()
            else { return nil }
            let wait = UInt32(clamping: end.milliseconds(since: now))
            return .refused(.access(.tooManyAssertions(milliseconds: wait)))
        }
        guard let logIn = users[index].devices.logIn(id), logIn.serial == 0,
            now.milliseconds(since: logIn.began) <= AccessBounds.repeatedAssertionMilliseconds
        else { return .refused(.access(.assertionUsed)) }
        return .opened(opened(id, of: index))
    }

    private mutating func remember(_ asserted: AssertedUser, as logIn: LogInID, of index: Int) {
        let now = applied.time
        let isFirst = apps.externalUsers[user(at: index)] == asserted.user.external
        changeAccess(of: index) { access in
            if isFirst { access.firstIssuer = asserted.issuer }
            access.usedAssertions.removeAll { $0.expires <= now }
            guard !asserted.fingerprint.isEmpty else { return }
            access.usedAssertions.append(
                AccountAccess.UsedAssertion(
                    fingerprint: asserted.fingerprint.detached(), expires: asserted.expires,
                    logIn: logIn))
        }
    }

    /// An app owns the profiles of its users. An issuer only suggests a name and a picture, which
    /// do not replace those that the user has chosen.
    private mutating func takeProfile(of asserted: AssertedUser, for index: Int) {
        let (user, present) = (user(at: index), users[index].displayName)
        var (name, avatar) = (asserted.user.profile.displayName, asserted.user.avatar)
        if !asserted.issuer.isEmpty {
            let last = users[index].access?.assertedName
            if let name { changeAccess(of: index) { $0.assertedName = XXH64.hash(Bytes(name)) } }
            // Earlier releases took a name that is an e-mail address, which everybody could read.
            let isFirst = apps.externalUsers[user] == asserted.user.external
            if last == nil, isFirst, EmailAddress(present) != nil {
                name = name ?? ""
            } else if !present.isEmpty, last != XXH64.hash(Bytes(present)) {
                name = nil
            }
            let picture = apps.avatars[user]
            if !picture.isEmpty, !picture.array.starts(with: "https://".utf8) { avatar = nil }
        }
        if let name { users[index].displayName = name }
        if let avatar { apps.avatars.set(avatar, for: user) }
    }

    // MARK: Linking

    /// No other account has the identity: this group decides its key, or has the claim.
    mutating func link(
        _ external: Bytes, of issuer: String, sameAs same: Bytes?, to index: Int, by own: LogInID?,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard Self.isValid(external: external), issuer.utf8.count <= AccessBounds.labelBytesMaximum
        else { return .refused(.invalidField("external")) }
        let present = identities(of: index)
        guard !present.contains(where: { $0.external == external }) else { return .recorded }
        guard present.count < AccessBounds.identitiesMaximum else { return .refused(.limitReached) }
        var identity = OutsideIdentity(external.detached())
        (identity.issuer, identity.linked) = (issuer, applied.time)
        identity.isLinkedByUser = own != nil
        if let same {
            // A reset must unlink both or neither.
            guard let model = present.first(where: { $0.external == same }) else {
                return .refused(.notFound)
            }
            (identity.linked, identity.isLinkedByUser) = (model.linked, model.isLinkedByUser)
        }
        apps.isUsed = true
        changeAccess(of: index) { $0.linked.append(identity) }
        guard same == nil else { return .recorded }
        return .noticed(announce(.identities, of: index, except: own, into: &effects), .recorded)
    }

    mutating func unlink(
        _ id: String, from index: Int, by caller: Caller, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let identity = identities(of: index).first(where: { $0.id == id }) else {
            return .refused(.notFound)
        }
        guard identity.isUsersOwn || caller == .trusted else {
            return .refused(.access(.obstacle(.appsIdentity)))
        }
        let (user, external, own) = (user(at: index), identity.external, caller.logIn)
        let hasOther = waysIn(of: index, for: caller).contains { $0 != identity }
        guard hasOther || !users[index].hash.isEmpty else {
            return .refused(.access(.obstacle(.lastWayToLogIn)))
        }
        changeAccess(of: index) { $0.linked.removeAll { $0.external == external } }
        if apps.externalUsers[user] == external {
            apps.externalUsers.set(Bytes(), for: user)
            enqueue(.release(UniqueKey(.externalUser, external), by: user.rawValue))
        }
        return .noticed(announce(.identities, of: index, except: own, into: &effects), .recorded)
    }

    /// The account is being deleted: frees its address and its linked identities.
    mutating func eraseAccess(of index: Int, into effects: inout [MembershipEffect]) {
        guard users[index].access != nil else { return }
        for identity in identities(of: index) {
            let key = UniqueKey(.externalUser, identity.external)
            send(.identityEnded(key, of: user(at: index)), into: &effects)
        }
        changeAccess(of: index) { $0 = AccountAccess(recovery: RecoveryAddress("", .vouched)) }
        users[index].access = nil
        trails.dropNotices(of: user(at: index))
    }
}
