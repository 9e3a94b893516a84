public import Base

/// Slow work that an HTTP call wants done on a worker thread.
public enum OperationWork: Sendable {
    case hash(password: Bytes)
    /// `hash` is nil for an unknown user, whose check must take the same time.
    case verify(password: Bytes, hash: Bytes?)
    /// Verify the token of an identity provider, or fetch it from the provider.
    indirect case check(IssuerTask)
}

public enum OperationWorkResult: Sendable {
    case hashed(Bytes)
    case verified(Bool)
    case checked(IssuerAnswer)
}
