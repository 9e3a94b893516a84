import ChatTypes
public import ChatWire
import Credentials
import MembershipWire
import Settings

// The errors of log-ins and of sensitive changes to an account. They share a few codes, and `field`
// tells them apart.
extension ErrorReport {
    /// For an assertion: a JSON Web Token with which a user logs in, signed by the app's server or
    /// by an identity provider.
    init(_ failure: AssertionFailure) {
        self = .invalidField("assertion", failure.description)
        switch failure {
        case .forged, .expired, .refused: code = .wrongCredentials
        case .invalid: break
        }
    }

    public static let noConfirmationCodes = ErrorReport(
        .notAllowed,
        "the cluster sends no mail, and no hook has the event \(HookSettings.emailConfirmation)")

    public static let wrongMailedCode = ErrorReport(
        .wrongCredentials, in: "code", "is wrong, used or expired: ask for a new one")

    static let assertionWithoutIssueTime = ErrorReport(
        .wrongCredentials, in: "assertion",
        "may be from before the account's log-ins were ended: sign the claim iat, the time of"
            + " issue in seconds since 1970")

    init(_ code: ErrorCode, in field: String, _ reason: String) {
        self = .invalidField(field, reason)
        self.code = code
    }

    init(_ refusal: AccessRefusal) {
        switch refusal {
        case .needsProof:
            self.init(.notAllowed, in: "password", "is needed for this call; or log in again")
        case .needsCode:
            self.init(.wrongCredentials, in: "otp", "is needed: the account has a second factor")
        case .wrongCode: self.init(.wrongCredentials, in: "otp", "is wrong or was used before")
        case .codesDelayed(let wait):
            let limit = ReachedLimit(
                of: .caller, Int(AccessBounds.freeWrongCodesCount), "wrong codes in a row")
            self.init(.rateLimited, in: "otp", "\(limit); wait, or give a recovery code")
            afterMilliseconds = Int(wait)
        case .needsRecoveryCode:
            self.init(
                .wrongCredentials, in: "otp",
                "must be a recovery code after \(AccessBounds.wrongCodesMaximum) wrong codes")
        case .codeEnded: self = .wrongMailedCode
        case .assertionUsed:
            self.init(.wrongCredentials, in: "assertion", "was used before: fetch a new one")
        case .assertionTooOld:
            self.init(
                .wrongCredentials, in: "assertion",
                "was issued before the account's log-ins were ended: fetch a new one,"
                    + " in 5 minutes if its issuer backdates it")
        case .tooManyAssertions(let wait):
            let limit = ReachedLimit(
                of: .caller, AccessBounds.assertionsMaximum, "used ID tokens that have not expired")
            self.init(.rateLimited, in: "assertion", "\(limit)")
            afterMilliseconds = Int(wait)
        case .obstacle(let obstacle): self.init(.notAllowed, obstacle.reason)
        }
    }
}
