internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

/// Decides one `AccessCommand` for one account. A stolen token must not be enough to take the
/// account over, so sensitive changes need proof: the password, or a log-in that has just begun
/// (see `AccountAccess`).
///
/// The guard works on copies of the account's fields, which the state machine stores afterwards.
/// For anything else, such as removing devices, it returns directives.
struct AccountGuard: Sendable {
    enum Directive: Sendable {
        /// Tells the user's connected log-ins of the event.
        case tell(AccountEvent, except: LogInID?)
        // Each of the following directives revokes tokens, and its result becomes the command's
        // reply.
        case endLogIn(LogInID)
        case endLogIns(except: LogInID?)
        case change(AccountCommand.Change)
    }

    let user: UserID
    let devices: DeviceList
    let now: WallTime
    private let name: String
    private let isDisabled: Bool

    var access: AccountAccess
    /// The password's hash.
    var hash: Bytes
    var email: String
    var displayName: String
    /// `app.external` is the user's id at the app or identity provider that has created the
    /// account, if that id is still linked.
    var app: AppProfile

    var directives: [Directive] = []
    /// What hooks and the user's mailbox are to be told.
    private(set) var notice: AccountNotice?

    init(of user: UserID, _ state: UserState, _ app: AppProfile, at now: WallTime) {
        (self.user, devices, self.now) = (user, state.devices, now)
        (name, isDisabled) = (state.name, state.isDisabled)
        // An account that has had no `AccessCommand` uses its `email` as the recovery address, as
        // formats before 4 did. The address is `vouched`: it gets reset codes without a
        // confirmation.
        access = state.access ?? AccountAccess(recovery: RecoveryAddress(state.email, .vouched))
        (hash, email, displayName, self.app) = (state.hash, state.email, state.displayName, app)
    }

    // MARK: Log-ins

    /// Checks a log-in with a password, and returns `recorded` if it may begin. The node has
    /// verified the password, and `proof.mark` identifies the hash that it used, which must still
    /// be the account's. The operator needs no second factor.
    mutating func admit(_ proof: PasswordProof, isOperator: Bool) -> MembershipReply {
        guard !isDisabled else { return .refused(.disabled) }
        guard proof.mark == PasswordMark(hash) else { return .refused(.wrongPassword) }
        return (isOperator ? nil : refusal(of: proof.code)).map { .refused($0) } ?? .recorded
    }

    /// Checks a log-in with an assertion, a signed token that names the user. Returns `recorded` if
    /// the log-in may begin, and `opened` for a retry that gets the log-in of its first attempt.
    func admit(_ asserted: AssertedUser) -> MembershipReply {
        guard !isDisabled else { return .refused(.disabled) }
        guard !asserted.isTooOld(for: access.assertionsEnded, at: now) else {
            return .refused(.access(.assertionTooOld))
        }
        return replyToUsed(asserted) ?? .recorded
    }

    mutating func announce(_ logIn: OpenedLogIn) {
        announce(.logIn, except: logIn.id)
        notice?.ip = devices.logIn(logIn.id)?.ip ?? ""
    }

    /// Tells the user's other log-ins, and makes the notice for hooks and mail.
    mutating func announce(_ event: AccountEvent, except logIn: LogInID?) {
        access.version &+= 1
        directives.append(.tell(event, except: logIn))
        notice = AccountNotice(
            event, of: (user, name), version: access.version, to: access.recovery)
    }

    // MARK: Proof

    /// Checks the caller's proof and makes the change. Returns nil unless it is refused.
    mutating func change(_ change: AccessChange, by caller: Caller) -> MembershipRefusal? {
        if case .account(let plain) = change, !plain.isAccessChange(for: caller) {
            return .undecodable
        }
        // The log-in may have ended since a node checked its token.
        if let logIn = caller.logIn, !devices.accepts(logIn) { return .tokenRevoked }
        if let proof = caller.proof, proof.mark != PasswordMark(hash) { return .wrongPassword }
        // Revoking a bot's server keys must lock everybody out, so a bot gets no other way to log
        // in.
        if app.isBot, change.addsWayIn { return .access(.obstacle(.bot)) }
        if change.needsProof(from: caller), let refusal = refusalOfProof(from: caller) {
            return refusal
        }
        return apply(change, by: caller)
    }

    /// Nil if the caller needs no proof (a `trusted` one, such as the operator) or has it. This
    /// uses up the caller's one-time code, if it is needed.
    mutating func refusalOfProof(from caller: Caller) -> MembershipRefusal? {
        guard let id = caller.logIn, devices.logIn(id)?.isFresh(at: now) != true else { return nil }
        if isPlanted(.refreshedLogInIsProof), caller.proof == nil { return nil }
        guard let proof = caller.proof else { return .access(.needsProof) }
        return refusal(of: proof.code)
    }

    private mutating func refusal(of code: OneTimeCode?) -> MembershipRefusal? {
        guard var factor = access.factor, factor.isOn else { return nil }
        let countBefore = factor.wrongCount
        let refusal = factor.use(code, at: now)
        access.factor = factor
        let thresholds = [AccessBounds.freeWrongCodesCount, AccessBounds.wrongCodesMaximum]
        if factor.wrongCount > countBefore, thresholds.contains(factor.wrongCount) {
            announce(.wrongCodes, except: nil)
        }
        return refusal.map { .access($0) }
    }
}

extension AccountCommand.Change {
    /// Whether `AccessChange.account` may carry this change. Any other change would bypass the
    /// check of proof, or run in a membership group that does not decide it.
    fileprivate func isAccessChange(for caller: Caller) -> Bool {
        switch self {
        case .removeDevice, .delete: true
        case .removeDevices, .setPassword, .setDisabled, .erase: caller == .trusted
        case .logIn, .refresh, .describeDevice, .logOut, .setPush, .registerPush, .dropPush,
            .editProfile, .requestFriend, .acceptFriend, .declineFriend, .removeFriend, .block,
            .unblock, .setChat, .setData, .removeData:
            false
        }
    }
}

extension AccessChange {
    /// Fewer changes need proof in an old log entry without `isStrict`.
    fileprivate func needsProof(from caller: Caller) -> Bool {
        guard case .logIn(let own, _, let isStrict) = caller else { return false }
        switch self {
        case .account(.removeDevice(let device)): return isStrict && device != own.device
        case .endLogIn(let id): return isStrict && id != own
        case .account, .endOtherLogIns: return isStrict
        // An unchanged `email` needs no proof, so `AccountGuard.setEmail` decides.
        case .setEmail: return false
        // The address was entered with proof, and the code shows that it is the user's.
        case .confirmEmail: return false
        case .setPassword, .resetPassword, .removePassword, .beginFactor, .enableFactor,
            .removeFactor, .link, .unlink:
            return true
        }
    }

    /// Whether the change prepares a new means of logging in or of recovering the account.
    fileprivate var addsWayIn: Bool {
        switch self {
        case .confirmEmail, .beginFactor, .link: true
        case .account, .endLogIn, .endOtherLogIns, .setPassword, .resetPassword, .removePassword,
            .setEmail, .enableFactor, .removeFactor, .unlink:
            false
        }
    }
}
