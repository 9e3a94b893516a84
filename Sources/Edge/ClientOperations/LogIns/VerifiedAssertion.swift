import Base
import Credentials

/// An assertion whose signature and claims were checked.
struct VerifiedAssertion: Sendable {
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

    /// Microsoft Entra ID dates `iat` five minutes back, but a token that the node fetched is new.
    var issued: WallTime? { claims.issued.map { max($0, fetched ?? $0) } }
}

/// What a call does with an assertion once it is verified.
protocol AssertionUse: Sendable {
    func operation(for assertion: VerifiedAssertion) -> any RunningOperation
}
