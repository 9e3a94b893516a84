public import Base
public import ClientOperations
public import Settings

/// Work for another thread. A password takes about 30 ms of processor time.
public enum GatewayWork: Hashable, Sendable {
    case hash(password: Bytes)
    /// Whether `password` matches the crypt(3) string `hash`. Nil means an unknown user, which must
    /// take the same time.
    case verify(password: Bytes, hash: Bytes?)
    indirect case check(IssuerTask)
    /// - Parameter event: a JSON object.
    indirect case post(event: Bytes, to: HookSettings)
    indirect case mail(Mail)
    /// Like `post`, but the answer's body counts, and the hook's own timeout applies.
    indirect case checkMessage(event: Bytes, by: HookSettings)
}

public enum GatewayWorkResult: Hashable, Sendable {
    case hashed(Bytes)
    case verified(Bool)
    case checked(IssuerAnswer)
    /// Nil if the hook has accepted the event, or the mail server the mail.
    case posted(failure: DeliveryFailure?)
    case messageChecked(CheckResponse)
    /// The worker failed.
    case failed
}

extension OperationWorkResult {
    /// Nil if the worker has failed, or has done work that no operation asks for.
    init?(_ result: GatewayWorkResult) {
        switch result {
        case .hashed(let hash): self = .hashed(hash)
        case .verified(let isRight): self = .verified(isRight)
        case .checked(let answer): self = .checked(answer)
        case .posted, .messageChecked, .failed: return nil
        }
    }
}
