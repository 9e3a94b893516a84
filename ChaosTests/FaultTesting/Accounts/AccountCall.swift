public import Base

/// One attempt of a call that opens, uses or ends a log-in, or changes how an account is entered.
public struct AccountCall: Sendable, CustomStringConvertible {
    /// What only one account may have.
    public enum Key: Hashable, Sendable {
        /// The `sub` of an outside identity.
        case identity(String)
        case address(String)
    }

    public enum Action: Hashable, Sendable {
        case logIn
        /// Any call that needs nothing but a valid token.
        case use
        case refresh
        /// Presents a refresh token whose successor was already used. That ends the token's log-in.
        case reuseRefresh
        case listLogIns
        case end(logIn: String)
        case endOthers, changePassword, resetPassword, beginFactor, enableFactor, deleteAccount
        case setAddress(String)
        /// Links the identity, or confirms the address.
        case take(Key)
        case release(Key)
        /// Reads whether the account has the key.
        case find(Key)
        case registerPush(token: String)
        /// Another user sends a message to the account.
        case post(text: String)
    }

    /// What a caller presents besides a token.
    public enum Secret: Hashable, Sendable {
        /// The correct password, or one that was correct until a moment ago.
        case password(String)
        case mailedCode(String)
        /// The second factor's one-time code for this TOTP time step.
        case step(UInt64)
        case recoveryCode(String)
        case idToken(String, of: Key)
    }

    public let action: Action
    /// The account. Nil for a log-in by an ID token whose answer has not named an account.
    public var user: UserID?
    /// The caller's log-in, or the one that `logIn` has opened.
    public var logIn: String?
    public var secrets: [Secret] = []
    /// From the request until its answer, or until the caller gave up.
    public var times = WorldTime.start...WorldTime.start
    /// The HTTP status. Nil if the outcome is unknown: the call may take effect at any later time,
    /// or never.
    public var status: Int?
    /// The answer to `listLogIns`.
    public var listed: [String] = []
    /// The answer to `find`.
    public var isFound = false

    public init(_ action: Action, of user: UserID?, by logIn: String? = nil) {
        (self.action, self.user, self.logIn) = (action, user, logIn)
    }

    var invoked: WorldTime { times.lowerBound }
    public var isAccepted: Bool { status.map { $0 < 300 } ?? false }
    var mayBeAccepted: Bool { status == nil || isAccepted }

    var password: Secret? { secrets.first { if case .password = $0 { true } else { false } } }

    /// The key that the call links, confirms, or logs in with.
    var wantedKey: Key? {
        if case .take(let key) = action { return key }
        for case .idToken(_, let key) in secrets { return key }
        return nil
    }

    /// Whether this call was answered before the other call began.
    func precedes(_ other: AccountCall) -> Bool {
        status != nil && times.upperBound <= other.invoked
    }

    public var description: String {
        let who = [user?.description, logIn].compactMap { $0 }.joined(separator: " ")
        let end = status.map { "\($0) at \(times.upperBound)" } ?? "unknown"
        return "\(action) of \(who) with \(secrets) at \(invoked): \(end)"
    }
}

/// A mail, frame or push notification that a node has sent to a user or to a thief.
public struct AccountDelivery: Sendable {
    public enum Content: Hashable, Sendable {
        /// The address is empty for a reset code of an account whose address is not confirmed.
        case mail(code: String, to: String)
        case frame(text: String, logIn: String)
        case push(text: String, token: String)
    }

    public let content: Content
    public let user: UserID
    public let time: WorldTime

    public init(_ content: Content, for user: UserID, at time: WorldTime) {
        (self.content, self.user, self.time) = (content, user, time)
    }
}

/// The calls and deliveries that `AccountsStaySafe` checks.
public struct AccountHistory: Sendable {
    /// In the order in which they began.
    public var calls: [AccountCall] = []
    public var deliveries: [AccountDelivery] = []
    /// Nil while the faults last.
    public var faultsEnded: WorldTime?

    public init() {}

    func isCalm(during call: AccountCall) -> Bool { faultsEnded.map { $0 < call.invoked } ?? false }
}
