import Gateway
import Hooks

extension WorkRequest {
    /// Translates a job of the gateway into the node's type for the jobs of worker threads.
    init(_ work: GatewayWork) {
        switch work {
        case .hash(let password): self = .hash(password: password)
        case .verify(let password, let hash): self = .verify(password: password, hash: hash)
        case .check(let check): self = .check(check)
        case .post(let event, let hook): self = .post(HookPost(documents: [event], to: hook))
        case .mail(let mail): self = .mail(mail)
        case .checkMessage(let event, let hook):
            self = .checkMessage(HookPost(documents: [event], to: hook))
        }
    }
}

extension GatewayWorkResult {
    /// Translates a worker's result back for the gateway. A mail has the same result as a post to a
    /// hook. The results of jobs that the gateway never starts count as failures.
    init(_ result: WorkResult) {
        switch result {
        case .hashed(let bytes): self = .hashed(bytes)
        case .verified(let isRight): self = .verified(isRight)
        case .checked(let verdict): self = .checked(verdict)
        case .posted(.status(200..<300, _)): self = .posted(failure: nil)
        case .posted(let answer):
            var failure = DeliveryFailure(reason: "\(answer)")
            failure.retryAfter = answer.requestedPause
            self = .posted(failure: failure)
        case .mailed(let failure): self = .posted(failure: failure)
        case .messageChecked(let response): self = .messageChecked(response)
        case .encoded, .restored, .released, .history, .pushed, .bucket, .failed: self = .failed
        }
    }
}
