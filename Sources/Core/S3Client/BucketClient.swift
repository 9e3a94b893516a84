public import Base
public import SystemIO

/// Runs many requests to one bucket on one thread, and repeats those that fail.
///
/// Requests make progress only during `wait`. The caller bounds their number.
public final class BucketClient {
    public struct Finished: Sendable {
        public let id: HTTPTransfer.ID
        /// The body of the answer, unless it went into a file; nil if there is no such object.
        public let result: Result<[UInt8]?, BucketFailure>
    }

    private struct Pending {
        let id: HTTPTransfer.ID
        let request: BucketRequest
        var failuresCount = 0
    }

    private static let attemptsMaximum = 5
    private static let firstPause = Duration.seconds(1)
    private static let pauseMaximum = Duration.seconds(30)
    /// For all transfers together. Without this bound, a server that trickles would keep a
    /// scheduled backup from ever ending.
    private static let bytesPerSecondMinimum = 16 << 10
    /// The transfer that fetches the key of a role.
    private static let renewalID = HTTPTransfer.ID(rawValue: 0)

    private let environment: BucketEnvironment
    private let silenceMaximum: Duration
    private let transfers: HTTPTransfers

    private var startedCount: UInt64 = 0
    /// Requests that wait for their next attempt, or for a key.
    private var waiting: [(pending: Pending, due: Instant)] = []
    private var running: [(pending: Pending, timeLeft: Duration)] = []
    private var finished: [Finished] = []
    private var roleKey: (signer: RequestSigner, renewAt: Instant)?
    /// Nil unless the key of a role is being fetched.
    private var renewalDeadline: Instant?

    /// - Parameter silenceMaximum: an attempt fails if no byte moves for so long.
    public init(
        for environment: BucketEnvironment, _ curl: Curl, proxy: HTTPProxy?,
        silenceMaximum: Duration
    ) throws(CurlFailure) {
        (self.environment, self.silenceMaximum) = (environment, silenceMaximum)
        transfers = try HTTPTransfers(curl, limit: .silence(silenceMaximum), proxy: proxy)
    }

    /// `wait` does the work, and returns the request exactly once.
    public func start(_ request: BucketRequest) -> HTTPTransfer.ID {
        startedCount += 1
        let id = HTTPTransfer.ID(rawValue: startedCount)
        waiting.append((Pending(id: id, request: request), SystemClock.instant()))
        return id
    }

    /// Works until an attempt has ended or `deadline` has come, and for a second at most.
    public func wait(until deadline: Instant) -> [Finished] {
        let now = SystemClock.instant()
        startDueAttempts(at: now)
        var end = finished.isEmpty ? min(deadline, now + .seconds(1)) : now
        for (_, due) in waiting where due > now { end = min(end, due) }
        let sharersCount = max(1, running.count)
        for transfer in transfers.wait(until: end, or: nil) {
            transferDidEnd(transfer.id, with: transfer.result)
        }
        // Transfers share the link, so each is charged its share of the time.
        endSlowTransfers(charging: (SystemClock.instant() - now) / sharersCount)
        defer { finished = [] }
        return finished
    }

    // MARK: Attempts

    /// Each attempt gets a new signature, because a signature is valid for only 15 minutes.
    private func startDueAttempts(at now: Instant) {
        guard waiting.contains(where: { $0.due <= now }), let signer = signer(at: now) else {
            return
        }
        for pending in takeDue(at: now) {
            let request = pending.request
            transfers.start(
                request.transfer(
                    id: pending.id, in: environment, signedBy: signer, at: SystemClock.now().wall))
            let limit = silenceMaximum * 5 + .seconds(request.bytes / Self.bytesPerSecondMinimum)
            running.append((pending, limit))
        }
    }

    private func takeDue(at now: Instant) -> [Pending] {
        defer { waiting.removeAll { $0.due <= now } }
        return waiting.filter { $0.due <= now }.map(\.pending)
    }

    private func endSlowTransfers(charging time: Duration) {
        for index in running.indices { running[index].timeLeft -= time }
        var slow = running.filter { $0.timeLeft < .zero }.map(\.pending.id)
        if let renewalDeadline, renewalDeadline < SystemClock.instant() {
            slow.append(Self.renewalID)
        }
        for id in slow {
            transfers.abort(id, with: .init(reason: "the transfer is too slow", isTimeout: true))
        }
    }

    private func transferDidEnd(
        _ id: HTTPTransfer.ID, with result: Result<HTTPTransfer.Answer, HTTPTransfer.Failure>
    ) {
        if id == Self.renewalID, case .role(let identity) = environment.credentials {
            return renewalDidEnd(with: identity.signer(from: result))
        }
        guard let index = running.firstIndex(where: { $0.pending.id == id }) else {
            unreachable("a transfer without a request has ended")
        }
        let pending = running.remove(at: index).pending
        switch result {
        case .success(let answer) where (200..<300).contains(answer.status):
            finished.append(Finished(id: id, result: .success(answer.body)))
        case .success(let answer): serverDidRefuse(pending, BucketRefusal(answer))
        case .failure(let failure): repeatOrFail(pending, after: FailedAttempt(failure))
        }
    }

    private func serverDidRefuse(_ pending: Pending, _ refusal: BucketRefusal) {
        if refusal.isMissingObject, pending.request.method != .put {
            return finished.append(Finished(id: pending.id, result: .success(nil)))
        }
        var failed = FailedAttempt(refusal)
        if refusal.isStaleKey, case .role = environment.credentials {
            roleKey = nil
            failed.cause = "the server refuses the key of AWS_ROLE_ARN (\(refusal.answer))"
            failed.isTransient = true
        }
        repeatOrFail(pending, after: failed)
    }

    private func repeatOrFail(_ pending: Pending, after failed: FailedAttempt) {
        var pending = pending
        pending.failuresCount += 1
        if failed.isTransient, pending.failuresCount < Self.attemptsMaximum {
            let wanted = failed.retryAfter ?? Self.firstPause * (1 << (pending.failuresCount - 1))
            let pause = min(wanted, Self.pauseMaximum, silenceMaximum)
            return waiting.append((pending, SystemClock.instant() + pause))
        }
        let (verb, key) = pending.request.action
        let attempts = failed.isTransient ? ", in \(Self.attemptsMaximum) attempts" : ""
        let failure = BucketFailure(
            "cannot \(verb) s3://\(environment.bucket)/\(key) at \(environment.server.url)"
                + "\(attempts): \(failed.cause)")
        finished.append(Finished(id: pending.id, result: .failure(failure)))
    }

    // MARK: Keys

    /// Nil while a role has no fresh key. Then this starts to fetch one.
    private func signer(at now: Instant) -> RequestSigner? {
        switch environment.credentials {
        case .key(let signer): return signer
        case .role(let identity):
            if let roleKey, now < roleKey.renewAt { return roleKey.signer }
            guard renewalDeadline == nil else { return nil }
            do throws(BucketFailure) {
                transfers.start(try identity.request(id: Self.renewalID))
                renewalDeadline = now + silenceMaximum * 5
            } catch {
                renewalDidEnd(with: .failure(FailedAttempt(cause: "\(error)", isTransient: false)))
            }
            return nil
        }
    }

    /// A failure counts as an attempt of each request that has waited for the key.
    private func renewalDidEnd(with result: Result<RequestSigner, FailedAttempt>) {
        let now = SystemClock.instant()
        renewalDeadline = nil
        switch result {
        case .success(let signer): roleKey = (signer, now + WebIdentity.renewalInterval)
        case .failure(let failed):
            for pending in takeDue(at: now) { repeatOrFail(pending, after: failed) }
        }
    }
}
