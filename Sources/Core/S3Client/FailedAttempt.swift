import SystemIO

/// Why one attempt at a request has failed.
struct FailedAttempt: Error {
    var cause: String
    /// Whether the same request may succeed a moment later.
    var isTransient: Bool
    /// The pause that the server asks for.
    var retryAfter: Duration?
    var isTimeout = false
}

extension FailedAttempt {
    init(_ refusal: BucketRefusal) {
        self.init(
            cause: "\(refusal)", isTransient: refusal.isTransient, retryAfter: refusal.retryAfter)
    }

    init(_ failure: HTTPTransfer.Failure) {
        // A reason has this prefix only if the server's certificate was refused.
        let isUntrusted = failure.reason.hasPrefix("TLS: ")
        let advice = ". If the server has a private authority, set SSL_CERT_FILE to its file"
        let isTooLong = failure.reason.hasPrefix("the answer has over")
        // The outgoing proxy has refused the log-in or the connection.
        let isForbidden = [401, 403, 407].map(HTTPProxy.refusal).contains(failure.reason)
        self.init(
            cause: failure.reason + (isUntrusted ? advice : ""),
            isTransient: !(isUntrusted || isForbidden || isTooLong || failure.isLocal),
            isTimeout: failure.isTimeout)
    }
}
