public import Base

/// Why a token is rejected.
public enum TokenFailure: Error, Hashable, Sendable {
    /// It is no token, or one of another kind.
    case malformed
    /// The signature is wrong, or was made with a key that is no longer valid or in an earlier
    /// token epoch. That epoch is a number that goes into each signature, so that changing it
    /// invalidates all tokens.
    case forged
    /// The signature is right, but the token has expired.
    case expired(at: WallTime)
}
