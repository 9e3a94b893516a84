internal import Base
internal import MembershipWire

// Runs the commands that log in to an account, or change who can log in. The account's
// `AccountGuard` checks each command, and the code here carries out what it decides.
//
// An identity is a user's id at an app or an identity provider, and an assertion is a signed token
// with which that identity logs in. An `index` is a user's position in `users`. `living` returns
// that position, or nil after a deletion.
extension MembershipMachine {
    mutating func carryOut(
        _ command: AccessCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch command {
        case .register(let name, let displayName, let email, let hash):
            let reply = register(name: name, displayName: displayName, email: email, hash: hash)
            guard case .registered = reply else { return reply }
            store(AccountAccess(recovery: RecoveryAddress(email, .entered)), of: users.count - 1)
            return reply
        case .logIn(let user, let device, let proof, let terms):
            return logIn(user, on: device, terms, into: &effects) {
                $0.admit(proof, isOperator: false)
            }
        case .issueToken(let user, let mark):
            return logIn(user, on: nil, LogInTerms(), into: &effects) {
                $0.admit(PasswordProof(mark), isOperator: true)
            }
        case .assertion(let asserted, let device, let terms):
            guard asserted.isWithinBounds else { return .refused(.undecodable) }
            // An assertion from before an account's deletion must not create a new account.
            let key = UniqueKey(.externalUser, asserted.user.external)
            guard
                owner(of: key) != nil
                    || !asserted.isTooOld(for: apps.endedIdentities.end(of: key), at: applied.time)
            else { return .refused(.access(.assertionTooOld)) }
            let created = create(asserted.user, name: "", hash: Bytes())
            guard case .app(.user(let user, _)) = created else { return created }
            return logIn(user, on: device, terms, using: asserted, into: &effects) {
                $0.admit(asserted)
            }
        case .refresh(let user, let use, let terms):
            return living(user).map { refresh($0, use, terms, into: &effects) }
                ?? .refused(.notFound)
        case .change(let user, let change, let caller):
            // The identity or address that the account gains must not belong to another user.
            if let key = change.uniqueKey {
                guard owner(of: key) ?? user.rawValue == user.rawValue else {
                    return .refused(.nameTaken)
                }
                guard holds(user) else { return .partition(.referred(Referral(id: user.rawValue))) }
            }
            var found: Int? = living(user)
            if case .account(let plain) = change { found = self.index(of: user, for: plain) }
            guard let index = found else { return .refused(.notFound) }
            return decide(for: index, into: &effects) {
                $0.change(change, by: caller).map { .refused($0) } ?? .recorded
            }
        }
    }

    /// Opens a log-in if `admit` returns `recorded`, the reply for plain success. Any other reply
    /// of `admit` is returned as it is.
    private mutating func logIn(
        _ user: UserID, on device: DeviceID?, _ terms: LogInTerms,
        using asserted: AssertedUser? = nil, into effects: inout [MembershipEffect],
        admit: (inout AccountGuard) -> MembershipReply
    ) -> MembershipReply {
        guard let index = living(user) else { return .refused(.notFound) }
        let admission = decide(for: index, into: &effects, admit)
        guard admission == .recorded else { return admission }
        let isKnown = device.flatMap(users[index].devices.index(of:)) != nil
        guard let opened = openLogIn(of: index, on: device, terms, into: &effects) else {
            return .refused(.limitReached)
        }
        return decide(for: index, into: &effects) { account in
            if let asserted { account.use(asserted, for: opened.id) }
            // Tell the user of the new log-in. Apps log in with an assertion at each start, so such
            // a log-in is announced only on a new device.
            if asserted == nil || !isKnown { account.announce(opened) }
            return .opened(opened)
        }
    }

    /// Runs `body` with a guard for the account, stores what it has changed, and carries out its
    /// directives.
    private mutating func decide(
        for index: Int, into effects: inout [MembershipEffect],
        _ body: (inout AccountGuard) -> MembershipReply
    ) -> MembershipReply {
        let (user, app) = (user(at: index), apps.profile(of: user(at: index)))
        var account = AccountGuard(of: user, users[index], app, at: applied.time)
        var reply = body(&account)
        store(account.access, of: index)
        (users[index].hash, users[index].email) = (account.hash, account.email)
        setDisplayName(account.displayName, of: index)
        if account.app.avatar != app.avatar { apps.set(avatar: account.app.avatar, for: user) }
        if account.app.external != app.external {
            apps.externalUsers.set(Bytes(), for: user)
            enqueue(.release(UniqueKey(.externalUser, app.external), by: user.rawValue))
        }
        for directive in account.directives {
            switch directive {
            case .tell(let event, let own):
                effects.append(.accountChanged(user, event, except: own))
            case .endLogIn(let id): reply = end(id, of: index, into: &effects)
            case .endLogIns(let kept): reply = endLogIns(of: index, except: kept, into: &effects)
            case .change(let plain): reply = change(AccountCommand(user, plain), into: &effects)
            }
        }
        return account.notice.map { .noticed($0, reply) } ?? reply
    }

    /// Every change of an `AccountAccess` goes through here, which keeps `accessOwners` up to date.
    /// An identity or a confirmed address can belong to only one account. So those that the account
    /// loses are released for others, and those that it gains were reserved before the command ran.
    private mutating func store(_ access: AccountAccess?, of index: Int) {
        let (before, after) = (users[index].access?.keys ?? [], access?.keys ?? [])
        users[index].access = access
        for key in before where !after.contains(key) {
            accessOwners.remove(index, for: key)
            enqueue(.release(key, by: user(at: index).rawValue))
        }
        for key in after where !before.contains(key) { accessOwners.add(index, for: key) }
    }

    /// Adds the identities and the address of a user who was read from a snapshot to
    /// `accessOwners`.
    mutating func restoreAccessOwner(_ index: Int) {
        for key in users[index].access?.keys ?? [] { accessOwners.add(index, for: key) }
    }

    /// The account is being deleted: frees its address and its linked identities.
    mutating func eraseAccess(of index: Int, into effects: inout [MembershipEffect]) {
        guard let access = users[index].access else { return }
        let user = user(at: index)
        for identity in access.identities(after: apps.externalUsers[user]) {
            send(
                .identityEnded(UniqueKey(.externalUser, identity.external), of: user),
                into: &effects)
        }
        store(nil, of: index)
        // Stored replies may contain security notices with the user's name and addresses.
        trails.dropNotices(of: user)
    }
}
