public import Base
public import SystemIO

/// Runs many requests to one S3 service on one thread, and repeats those that fail.
///
/// Requests make progress only during `wait`. The caller bounds their number.
public final class BucketClient {
    public struct Finished: Sendable {
        public let id: HTTPTransfer.ID
        /// The body of the answer, unless it went into a file. Nil if there is no such object, or
        /// if `create` has found one.
        public let result: Result<[UInt8]?, BucketFailure>
    }

    private struct Pending {
        let id: HTTPTransfer.ID
        let request: BucketRequest
        let bucket: String
        /// Nil unless the client has a total limit.
        let deadline: Instant?
        /// The URL of the last attempt's server.
        var server: String
        var failuresCount = 0

        func isOverdue(at time: Instant) -> Bool { deadline.map { $0 <= time } ?? false }
    }

    /// The connections of a client with a total limit. Further transfers wait for a free one.
    public static let connectionsMaximum = 64

    private static let pauseMaximum = Duration.seconds(30)
    /// For all transfers together. Without this bound, a server that trickles would keep a
    /// scheduled backup from ever ending.
    private static let bytesPerSecondMinimum = 16 << 10
    /// The transfer that fetches the key of a role.
    private static let renewalID = HTTPTransfer.ID(rawValue: 0)

    private var environment: BucketEnvironment
    private let silenceMaximum: Duration
    private let totalMaximum: Duration?
    private let attemptsMaximum: Int
    private let firstPause: Duration
    private let transfers: HTTPTransfers

    private var startedCount: UInt64 = 0
    /// Requests that wait for their next attempt, or for a key.
    private var waiting: [(pending: Pending, due: Instant)] = []
    private var running: [(pending: Pending, timeLeft: Duration)] = []
    private var finished: [Finished] = []
    private var roleKey: (signer: RequestSigner, renewAt: Instant)?
    /// Nil unless the key of a role is being fetched.
    private var renewal: (identity: WebIdentity, deadline: Instant)?

    /// A client for commands, which outlasts short outages and moves files of any size.
    ///
    /// - Parameter silenceMaximum: an attempt fails if no byte moves for so long.
    public init(
        for environment: BucketEnvironment, _ curl: Curl, proxy: HTTPProxy?,
        silenceMaximum: Duration
    ) throws(CurlFailure) {
        (self.environment, self.silenceMaximum) = (environment, silenceMaximum)
        (totalMaximum, attemptsMaximum, firstPause) = (nil, 5, .seconds(1))
        transfers = try HTTPTransfers(curl, limit: .silence(silenceMaximum), proxy: proxy)
    }

    /// A client for nodes. It gives up early, because users wait for some of its answers.
    ///
    /// - Parameter totalMaximum: for a request with all its attempts and its wait for a key.
    public init(
        for environment: BucketEnvironment, _ curl: Curl, proxy: HTTPProxy?, totalMaximum: Duration
    ) throws(CurlFailure) {
        (self.environment, silenceMaximum) = (environment, totalMaximum)
        (self.totalMaximum, attemptsMaximum, firstPause) = (totalMaximum, 3, .milliseconds(100))
        transfers = try HTTPTransfers(
            curl, limit: .total(totalMaximum), connectionsMaximum: Self.connectionsMaximum,
            proxy: proxy)
    }

    /// Changes the server and the credentials for all attempts that have not begun.
    public func replaceEnvironment(by next: BucketEnvironment) {
        (environment, roleKey) = (next, nil)
        transfers.abort(Self.renewalID, with: .init(reason: "the credentials were replaced"))
    }

    /// `wait` does the work, and returns the request exactly once.
    ///
    /// - Parameter bucket: nil for that of the environment.
    public func start(_ request: BucketRequest, in bucket: String? = nil) -> HTTPTransfer.ID {
        startedCount += 1
        let (id, now) = (HTTPTransfer.ID(rawValue: startedCount), SystemClock.instant())
        let pending = Pending(
            id: id, request: request, bucket: bucket ?? environment.bucket,
            deadline: totalMaximum.map { now + $0 }, server: environment.server.url)
        waiting.append((pending, now))
        return id
    }

    /// Works until an attempt has ended, `deadline` has come or `wakeUp` has rung, and for a second
    /// at most.
    public func wait(until deadline: Instant, or wakeUp: WakeUp? = nil) -> [Finished] {
        let now = SystemClock.instant()
        endOverdueRequests(at: now)
        startDueAttempts(at: now)
        var end = finished.isEmpty ? min(deadline, now + .seconds(1)) : now
        for (pending, due) in waiting { end = min(end, due > now ? due : pending.deadline ?? end) }
        for (pending, _) in running { end = min(end, pending.deadline ?? end) }
        let sharersCount = max(1, running.count)
        for transfer in transfers.wait(until: end, or: wakeUp) {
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
        for var pending in takeDue(at: now) {
            let request = pending.request
            do throws(BucketFailure) {
                let target = try environment.with(bucket: pending.bucket)
                pending.server = target.server.url
                transfers.start(
                    request.transfer(
                        id: pending.id, in: target, signedBy: signer, at: SystemClock.now().wall))
            } catch {
                finished.append(Finished(id: pending.id, result: .failure(error)))
                continue
            }
            let limit = silenceMaximum * 5 + .seconds(request.bytes / Self.bytesPerSecondMinimum)
            running.append((pending, limit))
        }
    }

    private func takeDue(at now: Instant) -> [Pending] {
        defer { waiting.removeAll { $0.due <= now } }
        return waiting.filter { $0.due <= now }.map(\.pending)
    }

    private func endOverdueRequests(at now: Instant) {
        for (pending, _) in running where pending.isOverdue(at: now) {
            transfers.abort(pending.id, with: .init(reason: "timed out", isTimeout: true))
        }
        let cause = renewal == nil ? "timed out" : "timed out before AWS_ROLE_ARN had a key"
        for (pending, _) in waiting where pending.isOverdue(at: now) {
            repeatOrFail(pending, after: FailedAttempt(cause: cause, isTransient: false))
        }
        waiting.removeAll { $0.pending.isOverdue(at: now) }
    }

    private func endSlowTransfers(charging time: Duration) {
        for index in running.indices { running[index].timeLeft -= time }
        var slow = running.filter { $0.timeLeft < .zero }.map(\.pending.id)
        if let renewal, renewal.deadline < SystemClock.instant() {
            slow.append(Self.renewalID)
        }
        for id in slow {
            transfers.abort(id, with: .init(reason: "the transfer is too slow", isTimeout: true))
        }
    }

    private func transferDidEnd(
        _ id: HTTPTransfer.ID, with result: Result<HTTPTransfer.Answer, HTTPTransfer.Failure>
    ) {
        if id == Self.renewalID, let identity = renewal?.identity {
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
        let isAnswer =
            if case .create = pending.request {
                refusal.isFailedCondition
            } else {
                refusal.isMissingObject && pending.request.method != .put
            }
        if isAnswer {
            return finished.append(Finished(id: pending.id, result: .success(nil)))
        }
        var failed = FailedAttempt(refusal)
        // Some services take one write a second for each key, and a claim writes its key twice.
        if case .create = pending.request { failed.retryAfter = failed.retryAfter ?? .seconds(1) }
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
        if failed.isTransient, pending.failuresCount < attemptsMaximum {
            let wanted = failed.retryAfter ?? firstPause * (1 << (pending.failuresCount - 1))
            let due = SystemClock.instant() + min(wanted, Self.pauseMaximum, silenceMaximum)
            if !pending.isOverdue(at: due) { return waiting.append((pending, due)) }
        }
        let (verb, key) = pending.request.action
        let count = pending.failuresCount
        let attempts = failed.isTransient && count > 1 ? ", in \(count) attempts" : ""
        let failure = BucketFailure(
            "cannot \(verb) s3://\(pending.bucket)/\(key) at \(pending.server)"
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
            guard renewal == nil else { return nil }
            do throws(BucketFailure) {
                transfers.start(try identity.request(id: Self.renewalID))
                renewal = (identity, now + silenceMaximum * 5)
            } catch {
                renewalDidEnd(with: .failure(FailedAttempt(cause: "\(error)", isTransient: false)))
            }
            return nil
        }
    }

    /// A failure counts as an attempt of each request that has waited for the key.
    private func renewalDidEnd(with result: Result<RequestSigner, FailedAttempt>) {
        let now = SystemClock.instant()
        renewal = nil
        switch result {
        case .success(let signer): roleKey = (signer, now + WebIdentity.renewalInterval)
        case .failure(let failed):
            for pending in takeDue(at: now) { repeatOrFail(pending, after: failed) }
        }
    }
}
