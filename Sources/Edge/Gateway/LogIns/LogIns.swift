import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import HTTPWire
import MembershipWire
import Settings

/// Decides who a client is: by a password, a token or a server key.
///
/// The signature of each token covers a number, the *token epoch*. An operator can change it, which
/// invalidates all tokens at once.
struct LogIns: Sendable {
    /// The longest random time that is added to a client's wait.
    private static let spreadMilliseconds = 250
    private static let knownKeysMaximum = 1_024

    let tokens: TokenSigner
    private var delays: LogInDelays
    private var passwords: PasswordQueue
    /// Password jobs that were dropped from the full queue. Their requests are refused at the end
    /// of the event loop's iteration.
    private var droppedJobs: [RequestID] = []
    var revoked = RevokedTokens()
    var verified: VerifiedTokens
    /// Server keys that were valid at their last use, by their hashes.
    private var knownKeys: SortedMap<Bytes, Identity> = SortedMap()

    /// - Parameter seed: for the hashes under which wrong guesses are counted and tokens are
    ///   cached. It is secret, so that clients cannot provoke collisions.
    init(tokens: TokenSigner, seed: UInt64, workersCount: Int) {
        self.tokens = tokens
        delays = LogInDelays(seed: seed)
        verified = VerifiedTokens(seed: seed)
        passwords = PasswordQueue(workersCount: workersCount)
    }

    // MARK: - Wrong guesses

    /// Returns the error for a log-in that has to wait because of earlier wrong passwords; nil if
    /// it may go on.
    mutating func delay(
        logInTo name: String, from client: ClientAddress, at now: Instant,
        random: inout SeededRandom
    ) -> ErrorReport? {
        let attempt = delays.attempt(at: name, from: client)
        guard let wait = delays.begin(attempt, at: now) else { return nil }
        var report = ErrorReport(.rateLimited, "\(LogInDelays.limit)")
        // Clients that wait for the same moment should not return together.
        report.afterMilliseconds =
            Int(wait.nanoseconds / 1_000_000) + 1 + random.below(Self.spreadMilliseconds)
        return report
    }

    mutating func guessedWrong(
        for name: String, from client: ClientAddress, at now: Instant
    ) -> GatewayObservation {
        let account = AccountName(name)
        delays.guessedWrong(delays.attempt(at: name, from: client), at: now)
        return .logInRejected(account: account?.text, from: client.host)
    }

    mutating func loggedIn(to name: String, from client: ClientAddress, at now: Instant) {
        delays.loggedIn(delays.attempt(at: name, from: client), at: now)
    }

    // MARK: - Hashing

    /// Queues a job. If there are then more than `maximum`, it drops one and returns its request.
    /// If that is the new job, the caller refuses it at once. Any other dropped job is refused
    /// later, when `takeDroppedJob` returns it.
    mutating func queue(_ job: PasswordQueue.Job, maximum: Int) -> RequestID? {
        passwords.add(job)
        guard passwords.count > maximum, let last = passwords.dropLast() else { return nil }
        if last.request != job.request { droppedJobs.append(last.request) }
        return last.request
    }

    mutating func takeDroppedJob() -> RequestID? { droppedJobs.popLast() }

    /// Gives waiting jobs to free workers. Returns those it skipped because the client has gone.
    mutating func startJobs(
        of clients: ClientTable, into directives: inout [GatewayDirective]
    ) -> [RequestID] {
        var skipped: [RequestID] = []
        while let job = passwords.next() {
            if clients[job.connection] == nil {
                skipped.append(job.request)
                passwords.finished()
            } else {
                directives.append(.work(job.request, job.work))
            }
        }
        return skipped
    }

    mutating func jobFinished() { passwords.finished() }

    // MARK: - New tokens

    /// The answer to a log-in, with new tokens.
    ///
    /// - Parameter form: whether the refresh token goes into a cookie, and whether the log-in is
    ///   fresh enough to stand in for the password in sensitive calls.
    func openSession(
        _ logIn: OpenedLogIn, form: (asCookie: Bool, isProof: Bool), home: HomeNodeAnswer,
        _ settings: GatewaySettings, at now: WallTime, random: inout SeededRandom
    ) -> OperationResult {
        guard let epoch = revoked.epoch(of: logIn.user) else { return .refused(.listUnread) }
        let (access, refresh) = issueTokens(
            to: logIn, chain: random.next(), in: epoch, settings, at: now, random: &random)
        var answer = SessionAnswer(
            token: access.text, refresh: form.asCookie ? nil : refresh, user: logIn.user,
            device: logIn.id.device, expires: access.expires, gateway: home)
        answer.isProof = form.isProof
        return .signedIn(status: 201, answer.encoded(), cookie: form.asCookie ? refresh : nil)
    }

    /// The answer to a refresh token, with the next pair.
    func renewSession(
        _ used: RefreshToken, _ logIn: OpenedLogIn, asCookie: Bool, _ settings: GatewaySettings,
        at now: WallTime, random: inout SeededRandom
    ) -> OperationResult {
        // Keep the used token's epoch. If a new token epoch has begun since the used token was
        // verified, the new pair must be invalid too.
        let (access, refresh) = issueTokens(
            to: logIn, chain: used.logIn, in: used.epoch, settings, at: now, random: &random)
        let answer = RefreshAnswer(
            token: access.text, refresh: asCookie ? nil : refresh, expires: access.expires)
        return .signedIn(status: 200, answer.encoded(), cookie: asCookie ? refresh : nil)
    }

    /// - Parameter chain: a random number that all refresh tokens of one log-in share.
    private func issueTokens(
        to logIn: OpenedLogIn, chain: UInt64, in epoch: TokenEpoch, _ settings: GatewaySettings,
        at now: WallTime, random: inout SeededRandom
    ) -> (access: (text: Bytes, expires: WallTime), refresh: Bytes) {
        let (id, usualEnd) = (logIn.id, now.advanced(by: settings.tokenLifetime))
        let access = AccessToken(
            user: logIn.user, device: id.device, generation: id.generation, issued: now,
            expires: min(usualEnd, logIn.ends ?? usualEnd),
            nonce: TokenNonce(high: random.next(), low: random.next()), epoch: epoch)
        let refresh = RefreshToken(
            user: logIn.user, device: id.device, generation: id.generation, logIn: chain,
            serial: logIn.serial, issued: now, expires: now.advanced(by: settings.refreshLifetime),
            epoch: epoch)
        return ((Bytes(tokens.issue(access)), access.expires), Bytes(tokens.issue(refresh)))
    }

    /// 128 bits that nobody can guess. Clients see numbers of `random` in their tokens, and could
    /// calculate the next ones. So the numbers only make the secret unique, and an HMAC with the
    /// key that signs tokens makes it unguessable.
    func newInviteSecret(random: inout SeededRandom) -> InviteSecret {
        let secret = tokens.secret(from: TokenNonce(high: random.next(), low: random.next()))
        return InviteSecret(high: secret.high, low: secret.low)
    }

    // MARK: - Checking tokens

    /// Returns the decoded token of the request, or the error to send.
    func verify(_ request: HTTPRequest, at now: WallTime) -> Result<AccessToken, ErrorReport> {
        guard let token = request.bearerToken else { return .failure(.tokenRequired) }
        return verify(Bytes(token), at: now)
    }

    /// Returns the decoded token, or the error to send.
    func verify(_ token: Bytes, at now: WallTime) -> Result<AccessToken, ErrorReport> {
        guard token.count == TokenSigner.textBytes, let text = token.text else {
            return .failure(.tokenRequired)
        }
        guard let epoch = epoch(for: text) else { return .failure(.listUnread) }
        do throws(TokenFailure) {
            let token = try tokens.verify(text, in: epoch, at: now)
            return accepts(Identity(token)) ? .success(token) : .failure(.tokenRevoked)
        } catch {
            switch error {
            case .expired: return .failure(.tokenExpired)
            case .malformed, .forged: return .failure(.tokenRequired)
            }
        }
    }

    /// Returns the claims of a refresh token, or the error to send.
    func verifyRefresh(_ token: Bytes, at now: WallTime) -> Result<RefreshToken, ErrorReport> {
        guard token.count == TokenSigner.textBytes, let text = token.text else {
            return .failure(.tokenRequired)
        }
        guard let epoch = epoch(for: text) else { return .failure(.listUnread) }
        do throws(TokenFailure) {
            return .success(try tokens.verifyRefresh(text, in: epoch, at: now))
        } catch {
            return .failure(ErrorReport(.unauthenticated, "the refresh token is not valid: log in"))
        }
    }

    /// The token epoch in which to verify a token. Nil until this node has read the revocations of
    /// the user's membership group.
    private func epoch(for token: String) -> TokenEpoch? {
        if let epoch = revoked.commonEpoch { return epoch }
        // A token that names no user is malformed in every epoch.
        return TokenSigner.uncheckedUser(of: token).map(revoked.epoch(of:)) ?? .first
    }

    // MARK: - Revocations

    /// A cached check of a token or a key is valid only until this number changes.
    var revocationsCount: UInt64 { revoked.count }

    /// Returns false if a later revocation of the user is known.
    mutating func revoke(_ revocation: Revocation, at now: Moment) -> Bool {
        revoked.add(revocation, at: now)
    }

    func accepts(_ identity: Identity) -> Bool { revoked.accepts(identity) }

    // MARK: - Server keys

    /// Whether the key was valid at its last use. That is enough to let its request have a large
    /// body, and exceed the rate of its connection.
    func knows(_ key: ServerKeyToken) -> Bool {
        knownKeys[key.hash].map { revoked.hasList(of: $0.user) && accepts($0) } ?? false
    }

    /// Reads what the membership group says of the key with this hash. Throws unless the key is
    /// valid.
    mutating func validKey(
        in answer: ClusterResponse, hash: Bytes
    ) throws(ErrorReport) -> (ServerKey, KeySubject) {
        if case .found(.refused) = answer {
            knownKeys[hash] = nil
            throw .tokenRequired
        }
        guard case .found(.app(.key(let key, let subject))) = answer else {
            throw ErrorReport(answer)
        }
        guard !key.isSuspended else {
            knownKeys[hash] = nil
            throw .keySuspended
        }
        guard revoked.hasList(of: key.bot) else { throw .listUnread }
        // A revocation of the key may have arrived before this answer. That revocation has closed
        // the key's sessions already, and would not close one that begins now.
        guard accepts(Identity(key)) else { throw .tokenRevoked }
        if knownKeys.count >= Self.knownKeysMaximum { knownKeys = SortedMap() }
        knownKeys[hash] = Identity(key)
        return (key, subject)
    }
}

extension ErrorReport {
    static let tokenRequired = ErrorReport(.unauthenticated, "valid token required")
    static let tokenExpired = ErrorReport(.tokenExpired, "the token has expired")
    static let tokenRevoked = ErrorReport(.unauthenticated, "the token was revoked")
    static let keySuspended = ErrorReport(
        .unauthenticated, "the key is suspended until the operator confirms it")
    /// This node has not yet read the list of revocations of the user's membership group.
    static let listUnread = ErrorReport(
        .notReady, "the server has not read the list of revoked tokens yet", afterMilliseconds: 500)
}
