public import Base
public import SystemIO

/// Runs many requests to one S3 service on one thread, and retries those that fail.
///
/// Requests make progress only during `wait`. The caller bounds their number.
public final class BucketClient {
    public struct Finished: Sendable {
        public let id: HTTPTransfer.ID
        /// The body of the answer, unless it went into a file. Nil if there is no such object, or
        /// if `create` has found one.
        public let result: Result<[UInt8]?, BucketFailure>
        /// What the answer's headers say about the expiry and the versions of the object.
        public var lifecycle = LifecycleFields()
    }

    private struct Pending {
        let id: HTTPTransfer.ID
        var request: BucketRequest
        let bucket: String
        let start: Instant
        /// Nil unless the retry policy limits the time for all attempts together.
        let deadline: Instant?
        /// The URL of the last attempt's server.
        var server: String
        var failuresCount = 0
        var timeoutsCount = 0
        var firstFailure: Instant?
        var lastCause: String?

        func isOverdue(at time: Instant) -> Bool { deadline.map { $0 <= time } ?? false }
    }

    /// Further transfers wait for a free connection.
    public static let connectionsMaximum = 64

    private static let noticeInterval = Duration.seconds(30)
    /// The minimum speed of all transfers together. Without it, a server that trickles would keep a
    /// scheduled backup from ever ending.
    private static let bytesPerSecondMinimum = 16 << 10
    /// The id of the transfer that fetches a temporary access key, if the credentials are those of
    /// an IAM role.
    private static let renewalID = HTTPTransfer.ID(rawValue: 0)

    private var environment: BucketEnvironment
    private let policy: RetryPolicy
    private let transfers: HTTPTransfers

    private var startedCount: UInt64 = 0
    /// Until a request has succeeded, `clusterctl` retries only briefly: the address may be wrong.
    private var successesCount = 0
    private var random = SeededRandom(seed: SystemRandom.seed())
    private var notice: String?
    private var nextNotice = SystemClock.instant()
    /// Requests that wait for their next attempt, or for the temporary access key of an IAM role.
    private var waiting: [(pending: Pending, due: Instant)] = []
    /// The attempts in progress. An attempt is aborted as too slow when its `timeLeft` is used up.
    private var running: [(pending: Pending, timeLeft: Duration)] = []
    private var finished: [Finished] = []
    /// The cached lifecycle rules, by the bucket's name.
    private var rules: [String: ExpiryRules] = [:]
    /// For each bucket whose lifecycle rules are being read, the answers that wait for the rules,
    /// with the keys of their objects.
    private var ruleLookups: [String: (id: HTTPTransfer.ID, answers: [(Finished, String)])] = [:]
    private var roleKey: RoleKey?
    /// Nil unless a role's access key is being fetched.
    private var renewal: (identity: WebIdentity, deadline: Instant)?

    public init(
        for environment: BucketEnvironment, _ curl: Curl, proxy: HTTPProxy?,
        plainText: PlainTextRule, policy: RetryPolicy
    ) throws(CurlFailure) {
        (self.environment, self.policy) = (environment, policy)
        transfers = try HTTPTransfers(
            curl, limit: .silence(policy.timeout), connectionsMaximum: Self.connectionsMaximum,
            proxy: proxy)
        transfers.plainText = plainText
    }

    /// Whether a role's access key is being fetched. `wait` then has work even without a request.
    public var isRenewingKey: Bool { renewal != nil }

    /// A sentence for the operator about a request that keeps failing and is being retried. There
    /// are at most two in a minute.
    public func takeNotice() -> String? { notice.take() }

    /// Changes the server and the credentials for all attempts that have not begun.
    public func replaceEnvironment(by next: BucketEnvironment) {
        (environment, roleKey) = (next, nil)
        transfers.abort(Self.renewalID, with: .init(reason: "the credentials were replaced"))
    }

    /// Queues a request. `wait` does the work, and returns the request's result exactly once.
    ///
    /// - Parameter bucket: nil for that of the environment.
    public func start(_ request: BucketRequest, in bucket: String? = nil) -> HTTPTransfer.ID {
        enqueue(request, in: environment.presentName(of: bucket ?? environment.bucket))
    }

    private func enqueue(_ request: BucketRequest, in bucket: String) -> HTTPTransfer.ID {
        startedCount += 1
        let (id, now) = (HTTPTransfer.ID(rawValue: startedCount), SystemClock.instant())
        let pending = Pending(
            id: id, request: request, bucket: bucket, start: now,
            deadline: policy.totalMaximum.map { now + $0 }, server: environment.server.url)
        waiting.append((pending, now))
        return id
    }

    /// Works until an attempt has ended, `deadline` has come or `wakeUp` is signalled, and for a
    /// second at most.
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
        endRuleLookups()
        defer { finished = [] }
        return finished
    }

    // MARK: Lifecycle rules

    /// Finishes a request. If the answer announces an expiry in a versioned bucket, it first waits
    /// until the bucket's lifecycle rules have been read. Some servers announce an expiry even if
    /// only old versions expire, and only the rules show that (see `ExpiryRules`).
    private func finish(_ answer: Finished, for key: String, in bucket: String) {
        var answer = answer
        if answer.lifecycle.expiry != nil, answer.lifecycle.isVersioned,
            ruleLookups[bucket]?.id != answer.id
        {
            guard let known = rules[bucket], SystemClock.instant() < known.endsAt else {
                let id = ruleLookups[bucket]?.id ?? enqueue(.rules, in: bucket)
                return ruleLookups[bucket, default: (id, [])].answers.append((answer, key))
            }
            answer.lifecycle = known.correcting(answer.lifecycle, of: key)
        }
        finished.append(answer)
    }

    private func endRuleLookups() {
        for (bucket, lookup) in ruleLookups {
            guard let index = finished.firstIndex(where: { $0.id == lookup.id }) else { continue }
            let body: [UInt8]? =
                switch finished.remove(at: index).result {
                case .success(let body): body
                case .failure: nil
                }
            rules[bucket] = ExpiryRules(body, after: rules[bucket], at: SystemClock.instant())
            ruleLookups[bucket] = nil
            for (answer, key) in lookup.answers { finish(answer, for: key, in: bucket) }
        }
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
                var transfer = request.transfer(
                    id: pending.id, in: target, signedBy: signer, at: SystemClock.now().wall)
                transfer.limit = .silence(
                    policy.silenceMaximum(
                        afterTimeouts: pending.timeoutsCount, elapsed: now - pending.start))
                // The other open connections may lead to the same silent machine.
                transfer.needsNewConnection = pending.timeoutsCount > 0
                transfers.start(transfer)
            } catch {
                finished.append(Finished(id: pending.id, result: .failure(error)))
                continue
            }
            // The attempt gets the time that its bytes need at the minimum speed, and a fixed
            // allowance for connecting and for the server's answer.
            let limit = policy.timeout * 5 + .seconds(request.bytes / Self.bytesPerSecondMinimum)
            running.append((pending, limit))
        }
    }

    private func takeDue(at now: Instant) -> [Pending] {
        defer { waiting.removeAll { $0.due <= now } }
        return waiting.filter { $0.due <= now }.map(\.pending)
    }

    private func endOverdueRequests(at now: Instant) {
        for (pending, _) in running where pending.isOverdue(at: now) {
            // The last attempt may have had almost no time, so an earlier cause says more.
            let reason = pending.lastCause ?? "timed out"
            transfers.abort(pending.id, with: .init(reason: reason, isTimeout: true))
        }
        let cause = renewal == nil ? "timed out" : "timed out before AWS_ROLE_ARN had a key"
        for (pending, _) in waiting where pending.isOverdue(at: now) {
            retryOrFail(
                pending, after: FailedAttempt(cause: pending.lastCause ?? cause, isTransient: false)
            )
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
            successesCount += 1
            let lifecycle = LifecycleFields(answer.fields)
            let ended = Finished(id: id, result: .success(answer.body), lifecycle: lifecycle)
            finish(ended, for: pending.request.action.key, in: pending.bucket)
        case .success(let answer): serverDidRefuse(pending, BucketRefusal(answer))
        case .failure(let failure): retryOrFail(pending, after: FailedAttempt(failure))
        }
    }

    private func serverDidRefuse(_ pending: Pending, _ refusal: BucketRefusal) {
        // Two refusals are ordinary results: `create` has found an object, or there is no object to
        // read or delete.
        let isAnswer =
            if case .create = pending.request {
                refusal.isFailedCondition
            } else {
                refusal.isMissingObject && pending.request.method != .put
            }
        if isAnswer {
            return finished.append(Finished(id: pending.id, result: .success(nil)))
        }
        // `create` is a write with `If-None-Match`. A server that does not implement that header
        // gets a plain write.
        if refusal.isUnsupported, case .create(let key, let body) = pending.request {
            var plain = pending
            plain.request = .write(key: key, body)
            return waiting.append((plain, SystemClock.instant()))
        }
        var failed = FailedAttempt(refusal)
        if refusal.isDenied, case .read = pending.request {
            failed.cause +=
                ". The key needs s3:GetObject. Some servers also answer so for a missing object,"
                + " unless the key has s3:ListBucket on the whole bucket"
        }
        // Some services allow only one write a second to each object, so wait that long. A cluster
        // that takes ownership of a prefix creates one object twice, to test `If-None-Match`.
        if case .create = pending.request { failed.retryAfter = failed.retryAfter ?? .seconds(1) }
        if refusal.isStaleKey, case .role = environment.credentials {
            roleKey = nil
            failed.cause = "the server refuses the key of AWS_ROLE_ARN (\(refusal.answer))"
            failed.isTransient = true
        }
        retryOrFail(pending, after: failed)
    }

    private func retryOrFail(_ pending: Pending, after failed: FailedAttempt) {
        var pending = pending
        let now = SystemClock.instant()
        let since = pending.firstFailure ?? now
        (pending.firstFailure, pending.lastCause) = (since, failed.cause)
        pending.failuresCount += 1
        if failed.isTimeout { pending.timeoutsCount += 1 }
        let period = policy.period(for: pending.request, successesCount: successesCount)
        let pause = policy.pause(
            afterFailures: pending.failuresCount, wanted: failed.retryAfter, &random)
        let (verb, key) = pending.request.action
        let what = "cannot \(verb) s3://\(pending.bucket)/\(key) at \(pending.server)"
        guard failed.isTransient, now - since < period, !pending.isOverdue(at: now + pause) else {
            let repeats = failed.isTransient && since < now ? ", in several attempts" : ""
            let failure = BucketFailure("\(what)\(repeats): \(failed.cause)")
            return finished.append(Finished(id: pending.id, result: .failure(failure)))
        }
        waiting.append((pending, now + pause))
        guard pending.failuresCount > 2 || failed.isTimeout, nextNotice <= now else { return }
        let secondsLeft = (period - (now - since)).components.seconds + 1
        notice = "\(what): \(failed.cause). Trying again for up to \(secondsLeft) s"
        nextNotice = now + Self.noticeInterval
    }

    // MARK: Access keys

    /// Returns the signer for the next attempts, or nil while a role has no valid key. It also
    /// starts the renewal of that key when it is due.
    private func signer(at now: Instant) -> RequestSigner? {
        switch environment.credentials {
        case .key(let signer): return signer
        case .role(let identity):
            let signer = roleKey?.signer(at: now)
            guard renewal == nil, roleKey?.needsRenewal(at: now) ?? true else { return signer }
            do throws(BucketFailure) {
                transfers.start(try identity.request(id: Self.renewalID))
                renewal = (identity, now + policy.timeout * 5)
            } catch {
                renewalDidEnd(with: .failure(FailedAttempt(cause: "\(error)", isTransient: false)))
            }
            return signer
        }
    }

    /// A failure counts as an attempt of each request that has waited for the key.
    private func renewalDidEnd(with result: Result<RequestSigner, FailedAttempt>) {
        let now = SystemClock.instant()
        renewal = nil
        switch result {
        case .success(let signer): roleKey = RoleKey(signer, receivedAt: now)
        case .failure where roleKey?.signer(at: now) != nil: roleKey?.renewalDidFail(at: now)
        case .failure(let failed):
            for pending in takeDue(at: now) { retryOrFail(pending, after: failed) }
        }
    }
}
