public import Base
public import ClientOperations
public import Settings

/// The gateway's slow work, which runs on a worker thread. A password takes about 30 ms of
/// processor time.
public enum GatewayWork: Hashable, Sendable {
    case hash(password: Bytes)
    /// Whether `password` matches the crypt(3) string `hash`. Nil means an unknown user, which must
    /// take the same time.
    case verify(password: Bytes, hash: Bytes?)
    /// For a log-in at an identity provider: verify the signature of its ID token, or exchange an
    /// authorization code for such a token.
    indirect case check(IssuerTask)
    /// Send this JSON object to a hook, which is a webhook at the operator's server.
    indirect case post(event: Bytes, to: HookSettings)
    indirect case mail(Mail)
    /// The app's check of a message. Like `post`, but the answer's body is returned, and the hook's
    /// own timeout applies.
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
