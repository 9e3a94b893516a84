import Base
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// Logs in the user whom a verified assertion names, and creates the account if it is new. An
/// assertion is a JSON Web Token from the app's server or from an identity provider (an issuer).
///
/// An account is found by its external id, the user's id outside Rookery. For an issuer's user,
/// that id is derived from the claim `sub`. If the operator later sets the issuer's `subjectClaim`,
/// the same user gets another id. So if no account has the new id, the operation looks for the
/// earlier one, and links the new id to that account.
///
/// The command that logs in creates a missing account. So if the user may not get one, the
/// operation first makes sure that the account exists.
struct AssertedLogIn: RunningOperation {
    /// What the log-in needs from its request. It makes the operation once the assertion is
    /// verified.
    struct Use: AssertionUse {
        fileprivate let body: AssertionRequest
        fileprivate var terms: LogInTerms
        fileprivate let time: WallTime
        fileprivate let isRegistrationOpen: Bool

        init(_ request: OperationRequest) throws(ErrorReport) {
            body = try request.body(AssertionRequest.self)
            (terms, time) = (request.logInTerms, request.time)
            isRegistrationOpen = request.isRegistrationOpen
        }

        func operation(for assertion: VerifiedAssertion) -> any RunningOperation {
            AssertedLogIn(assertion, self)
        }
    }

    /// `findingPresent` looks for an account with the new external id, and `findingEarlier` for one
    /// with the earlier id. The associated values are the earlier id, if there is one.
    private enum Stage: Sendable {
        case findingPresent(earlier: Bytes?)
        case findingEarlier(Bytes)
        case linking(earlier: Bytes)
        case loggingIn
    }

    private var use: Use
    private var asserted: AssertedUser
    private var stage: Stage
    private let mayRegister: Bool
    private let hasIssueTime: Bool

    private init(_ assertion: VerifiedAssertion, _ use: Use) {
        let claims = assertion.claims
        var user = AppUser(external: claims.subject)
        user.profile.displayName = claims.name
        user.avatar = claims.avatar.map { Bytes($0) }
        asserted = AssertedUser(user, until: claims.expires)
        asserted.issuer = assertion.issuer
        asserted.issued = assertion.issued
        asserted.fingerprint = assertion.fingerprint ?? Bytes()
        self.use = use
        self.use.terms.authenticated = claims.authenticated
        let mayRegister = assertion.createsAccounts || use.isRegistrationOpen
        let earlier: Bytes? = assertion.earlierSubject
        stage = mayRegister && earlier == nil ? .loggingIn : .findingPresent(earlier: earlier)
        self.mayRegister = mayRegister
        hasIssueTime = claims.hasIssueTime
    }

    mutating func start() -> Step {
        guard case .findingPresent = stage else { return logIn() }
        return .ask(.lookUp(.app(.user(external: asserted.user.external))))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch (stage, answer) {
        case (.findingPresent(let earlier), .found(.refused)):
            guard let earlier else { return register() }
            stage = .findingEarlier(earlier)
            return .ask(.lookUp(.app(.user(external: earlier))))
        case (.findingEarlier(let earlier), .found(.account(let account))):
            stage = .linking(earlier: earlier)
            let link = AccessChange.link(
                external: asserted.user.external, issuer: asserted.issuer, sameAs: earlier)
            return .ask(.decide(.access(.change(account.user, link, by: .trusted))))
        // The account has no room for another id, so go on using the earlier one.
        case (.linking(let earlier), .membership(.refused(.limitReached))):
            return logIn(as: earlier)
        case (.findingPresent, .found(.account)), (.linking, .membership(.recorded)),
            (.linking, .membership(.refused(.nameTaken))):
            return logIn()
        case (.findingPresent, .found), (.findingEarlier, .found), (.linking, .membership):
            return register()
        case (.loggingIn, .membership(.opened(let opened))): return end(opened)
        case (.loggingIn, .membership(.refused(.access(.assertionTooOld)))):
            return hasIssueTime ? nil : .end(.refused(.assertionWithoutIssueTime))
        default: return nil
        }
    }

    /// Logs in a user who has no account yet.
    private mutating func register() -> Step {
        guard mayRegister else { return .rejectNewUser(issuer: asserted.issuer) }
        return logIn()
    }

    private mutating func logIn(as external: Bytes? = nil) -> Step {
        if let external { asserted.user.external = external }
        stage = .loggingIn
        return .ask(.decide(.access(.assertion(asserted, use.body.device, use.terms))))
    }

    private func end(_ opened: OpenedLogIn) -> Step {
        let age = use.time.milliseconds - (use.terms.authenticated ?? use.time).milliseconds
        // If the user has authenticated recently, the log-in counts as proof: it may make sensitive
        // changes without a password.
        return .openSession(
            name: "", opened, asCookie: use.body.wantsCookie,
            isProof: age < AccessBounds.freshMilliseconds)
    }
}
