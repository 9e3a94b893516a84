import Base
import Credentials
import MembershipWire

/// An assertion whose signature and claims were checked.
struct VerifiedAssertion: Sendable {
    enum IDSource {
        /// An app or an issuer with `sharesUsers` has chosen the id.
        case signer
        /// The node has derived the id from the issuer and its user.
        case hash
    }

    /// Its `subject` is the account's external id.
    let claims: Assertion
    /// The name in the configuration. Empty for an app with a shared secret.
    var issuer = ""
    /// The external id that `sub` gives, if the issuer names its users by another claim. Accounts
    /// from before that setting have this one.
    var earlierSubject: Bytes?
    /// The SHA-256 of an issuer's header and claims. It leaves out the signature, because one text
    /// can have several valid ones.
    var fingerprint: Bytes?
    /// When the node asked the provider for it. Nil if a client has brought it.
    var fetched: WallTime?

    /// An app's secret must not open the account of an issuer's user, and neither must another
    /// issuer. So a signer cannot choose a `subject` with the prefix of issuers.
    init(_ claims: Assertion, idFrom source: IDSource) throws(AssertionFailure) {
        guard source == .hash || !OutsideIdentity(claims.subject).isIssuers else {
            throw .invalid("the user's id must not begin with \(OutsideIdentity.issuersPrefix)")
        }
        self.claims = claims
    }

    /// Microsoft Entra ID dates `iat` five minutes back, but a token that the node fetched is new.
    var issued: WallTime? { claims.issued.map { max($0, fetched ?? $0) } }
}

/// What a call does with an assertion once it is verified.
protocol AssertionUse: Sendable {
    func operation(for assertion: VerifiedAssertion) -> any RunningOperation
}
