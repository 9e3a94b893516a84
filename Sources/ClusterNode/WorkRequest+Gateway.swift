import Gateway

extension WorkRequest {
    init(_ work: GatewayWork) {
        switch work {
        case .hash(let password): self = .hash(password: password)
        case .verify(let password, let hash): self = .verify(password: password, hash: hash)
        }
    }
}

extension GatewayWorkResult {
    init(_ result: WorkResult) {
        switch result {
        case .hashed(let bytes): self = .hashed(bytes)
        case .verified(let isRight): self = .verified(isRight)
        case .encoded, .restored, .released, .history, .posted, .pushed, .failed: self = .failed
        }
    }
}
