public import Base

/// Why a token is rejected.
public enum TokenFailure: Error, Hashable, Sendable {
    /// It is no token, or one of another kind.
    case malformed
    /// The signature is wrong, or its key or its token epoch is no longer valid.
    case forged
    /// The signature is right, but the token has expired.
    case expired(at: WallTime)
}
