import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// The HTTP calls that begin, refresh, list and end log-ins. The routes call a log-in a session.
extension OperationTable {
    /// The route of `EndLogIn` matches any word after `sessions/`, so it must come after
    /// `DELETE /v1/sessions/current` and `DELETE /v1/sessions/others`.
    static let sessionOperations: [any Operation.Type] = [
        OpenSession.self, RefreshSession.self, ListLogIns.self, LogOut.self, EndOtherLogIns.self,
        EndLogIn.self, ShowLogIns.self,
    ]
}

/// Finds the account, checks the password, begins a log-in on a device, and returns its tokens.
struct OpenSession: Operation {
    // No server key may call this on behalf of a user: it would get that user's tokens.
    static let endpoint = Endpoint("POST /v1/sessions", .anyone, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "logIn", body: .logIn, answers: [201: .sessionAnswer], errors: [.wrongCredentials])
    private let request: SessionRequest
    /// What this node adds to the command, such as the client's IP address.
    private let terms: LogInTerms
    /// The forms of the password that remain to be checked against the hash: first normalized, then
    /// as typed.
    private var candidates: [Bytes]
    private var account: Account?

    init(_ request: OperationRequest) throws(ErrorReport) {
        self.request = try request.body(SessionRequest.self)
        // Keyboards of phones add a space after a word. Say so, and do not count a wrong guess.
        guard !self.request.name.hasSuffix(" "), !self.request.name.hasPrefix(" ") else {
            throw .invalidField("name", "must not begin or end with a space")
        }
        candidates = PasswordRules.candidates(for: self.request.password)
        terms = request.logInTerms
    }

    func start() -> Step { .findAccount(name: request.name) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let found)): account = found
        // Check a password for an unknown name too, so that the response time does not reveal which
        // accounts exist.
        case .found(.refused): break
        case .membership(.refused(.notFound)):
            return .end(.refused(.invalidField("device", "does not belong to this user")))
        case .membership(.opened(let opened)) where account != nil:
            return .openSession(name: request.name, opened, asCookie: request.wantsCookie)
        default: return nil
        }
        return verifyNext()
    }

    mutating func next(_ result: OperationWorkResult) -> Step? {
        guard case .verified(let isRight) = result else { return nil }
        guard isRight, let account else { return verifyNext() }
        // `PasswordMark` lets the membership group notice if the password has changed since.
        let proof = PasswordProof(
            PasswordMark(account.hash), code: request.otp.flatMap(OneTimeCode.init(typed:)))
        return .ask(.decide(.access(.logIn(account.user, request.device, proof, terms))))
    }

    /// Checks the next form of the password. The number of forms depends on the typed password
    /// alone, so the time that they take does not reveal whether the account exists.
    private mutating func verifyNext() -> Step {
        guard !candidates.isEmpty else { return .rejectLogIn(name: request.name) }
        return .work(.verify(password: candidates.removeFirst(), hash: account?.passwordHash))
    }
}

/// Exchanges a refresh token for a new pair of tokens.
struct RefreshSession: Operation {
    static let endpoint = Endpoint(
        "POST /v1/sessions/refresh", .anyone, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "refreshSession", body: .object("RefreshRequest", ["refresh?": .text]),
        answers: [200: .refreshAnswer])
    private let text: Bytes
    private let isCookie: Bool
    private let terms: LogInTerms
    private var token: RefreshToken?

    init(_ request: OperationRequest) throws(ErrorReport) {
        let given = try request.body(RefreshRequest.self).refresh
        guard let text = given ?? request.refreshCookie else {
            throw .invalidField("refresh", "is missing")
        }
        self.text = text
        isCookie = given == nil
        terms = request.logInTerms
    }

    func start() -> Step { .readRefreshToken(text) }

    mutating func next(_ token: RefreshToken) -> Step? {
        self.token = token
        let use = RefreshUse(
            device: token.device, generation: token.generation, logIn: token.logIn,
            serial: token.serial, issued: token.issued)
        return .ask(.decide(.access(.refresh(token.user, use, terms))))
    }

    func next(_ answer: ClusterResponse) -> Step? {
        guard let token else { return nil }
        switch answer {
        case .membership(.opened(let opened)):
            return .renewSession(token, opened, asCookie: isCookie)
        // The log-in has ended, for example because the token was used before and so may be stolen.
        case .membership(.revoked), .membership(.refused(.notFound)):
            return .end(.refused(ErrorReport(MembershipRefusal.tokenRevoked)))
        default: return nil
        }
    }
}

struct ListLogIns: Operation {
    static let endpoint = Endpoint(
        "GET /v1/sessions", .user, onBehalf: .needs(.users), audit: .never)
    static let contract = Contract("listLogIns", answers: [200: .sessionsAnswer])

    private let identity: Identity
    private let now: WallTime

    init(_ request: OperationRequest) throws(ErrorReport) {
        (identity, now) = (request.identity, request.time)
    }

    func start() -> Step { .ask(.lookUp(.logIns(of: identity.user))) }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.logIns(let all)) = answer else { return nil }
        let rows = all.filter { !$0.hasEnded(at: now) }.map { logIn in
            var row = SessionsAnswer.LogIn(id: logIn.id.text, device: logIn.id.device)
            row.client = logIn.client.map { ClientApp(name: $0.name, version: $0.version) }
            (row.began, row.refreshed) = (logIn.began, logIn.refreshed)
            row.ip = logIn.ip.isEmpty ? nil : logIn.ip
            row.isCurrent = logIn.id == identity.logIn
            return row
        }
        return .end(.body(status: 200, SessionsAnswer(logIns: rows).encoded()))
    }
}

struct LogOut: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/sessions/current", .user, onBehalf: .never, audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract("logOut", answers: [204: .nothing])
    private let command: AccountCommand

    init(_ request: OperationRequest) {
        command = AccountCommand(request.user, .logOut(request.identity.device))
    }

    func start() -> Step { .ask(.decide(.account(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

struct EndOtherLogIns: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/sessions/others", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract(
        "endOtherLogIns", body: .proof, isBodyOptional: true, answers: [204: .nothing],
        errors: [.wrongCredentials])

    /// Verifies the password that a sensitive call may carry. `begin` runs after that, and `resume`
    /// gets the later answers.
    var check: ProofCheck

    init(_ request: OperationRequest) throws(ErrorReport) {
        check = try ProofCheck(request)
    }

    func begin() -> Step { check.decide(.endOtherLogIns) }
}

struct EndLogIn: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/sessions/{key}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract(
        "endLogIn", body: .proof, isBodyOptional: true, answers: [204: .nothing],
        errors: [.wrongCredentials])

    private static let unknown = ErrorReport(.notFound, "log-in not found")

    var check: ProofCheck
    private let id: LogInID

    init(_ request: OperationRequest) throws(ErrorReport) {
        guard let id = LogInID(text: try request.key()) else { throw Self.unknown }
        (self.id, check) = (id, try ProofCheck(request))
    }

    func begin() -> Step { check.decide(.endLogIn(id)) }

    func resume(_ answer: ClusterResponse) -> Step? {
        answer == .membership(.refused(.notFound))
            ? .end(.refused(Self.unknown)) : answer.endIfApplied
    }
}
