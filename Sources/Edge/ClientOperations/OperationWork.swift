public import Base

/// What an operation wants done on another thread.
public enum OperationWork: Sendable {
    case hash(password: Bytes)
    /// `hash` is nil for an unknown user, whose check must take the same time.
    case verify(password: Bytes, hash: Bytes?)
    indirect case check(IssuerTask)
}

public enum OperationWorkResult: Sendable {
    case hashed(Bytes)
    case verified(Bool)
    case checked(IssuerAnswer)
}
