import Base
import Credentials
import MembershipWire

/// A JSON Web Token that names a user, after its signature and claims were checked. It comes from
/// the app's server, or from an identity provider (an issuer).
struct VerifiedAssertion: Sendable {
    enum IDSource {
        /// The id is used as the signer has written it. That holds for the app's server, and for an
        /// issuer with the setting `sharesUsers`.
        case signer
        /// The node has derived the id from the issuer and its user.
        case hash
    }

    /// Its `subject` is the external id by which the user's account is found.
    let claims: Assertion
    /// The issuer's name in the configuration. Empty for an app with a shared secret.
    var issuer = ""
    /// The external id that was derived from `sub`, if the issuer now names its users by another
    /// claim. Accounts that were created before `subjectClaim` was set have this id.
    var earlierSubject: Bytes?
    /// Identifies an issuer's token, so that it opens only one log-in: the SHA-256 of its header
    /// and claims. It leaves out the signature, because one text can have several valid signatures.
    var fingerprint: Bytes?
    /// When the node fetched the token from the provider. Nil if a client has sent it.
    var fetched: WallTime?
    /// Whether the signer's users get accounts although the registration is closed.
    var createsAccounts = true

    /// Refuses a `subject` that its signer has chosen in the form of the ids that the node derives
    /// for issuers. Otherwise an app or another issuer could log in to the account of an issuer's
    /// user.
    init(_ claims: Assertion, idFrom source: IDSource) throws(AssertionFailure) {
        guard source == .hash || !OutsideIdentity(claims.subject).isIssuers else {
            throw .invalid("the user's id must not begin with \(OutsideIdentity.issuersPrefix)")
        }
        self.claims = claims
    }

    /// When the token counts as issued. Microsoft Entra ID sets `iat` five minutes back, so a token
    /// that the node has fetched counts from the time of that fetch.
    ///
    /// Nil for an issuer's token without `iat`. It opens only one log-in, and its earliest time of
    /// issue would lock the user out for a day after each new password.
    var issued: WallTime? {
        guard claims.hasIssueTime || fingerprint == nil else { return nil }
        return max(claims.issued, fetched ?? claims.issued)
    }
}

/// What a call does with an assertion once it is verified.
protocol AssertionUse: Sendable {
    func operation(for assertion: VerifiedAssertion) -> any RunningOperation
}
