import Base
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// Checks the password that a user sends with a sensitive call, such as deleting the account.
///
/// A stolen token must not be enough to take over an account, so such calls can need **proof**: the
/// password, a log-in that has just begun, or a server key. This type only verifies the password.
/// The membership group decides whether the call needs proof, and checks the one-time code of the
/// second factor: see `AccountAccess`.
struct ProofCheck: Sendable {
    private let user: UserID
    private let code: OneTimeCode?
    /// The forms of the password that remain to be checked against the hash: first normalized, then
    /// as typed.
    private var candidates: [Bytes]
    /// Whether the check has passed. It is true from the start if the call has no password.
    private(set) var isDone: Bool
    /// The user's account. It is looked up only if the call has a password.
    private(set) var account: Account?
    /// The caller as the membership group will see it. A right password adds the proof to it.
    private(set) var caller: Caller

    init(_ proof: Proof, of request: OperationRequest) {
        (user, caller) = (request.user, request.caller)
        code = proof.otp.flatMap(OneTimeCode.init(typed:))
        candidates = proof.password.map(PasswordRules.candidates) ?? []
        isDone = proof.password == nil
    }

    /// For a call whose body is optional.
    init(_ request: OperationRequest) throws(ErrorReport) {
        self.init(request.body.isEmpty ? Proof() : try request.body(Proof.self), of: request)
    }

    func start() -> Step? { isDone ? nil : .ask(.lookUp(.user(user))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.account(let found)) = answer else { return nil }
        let isFirst = account == nil
        account = found
        // Somebody with a stolen token could guess passwords here, so `findAccount` makes the
        // client wait after wrong guesses, as for a log-in.
        return isFirst ? .findAccount(name: found.name) : verifyNext()
    }

    /// Takes a worker thread's verdict on one form of the password. Returns nil if the password is
    /// right, or the result is not a verdict.
    mutating func next(_ result: OperationWorkResult) -> Step? {
        guard case .verified(let isRight) = result, let account else { return nil }
        guard isRight else { return verifyNext() }
        isDone = true
        if let id = caller.logIn {
            // `PasswordMark` lets the membership group notice if the password has changed since.
            let proof = PasswordProof(PasswordMark(account.hash), code: code)
            caller = .user(id, proof: proof)
        }
        return nil
    }

    private mutating func verifyNext() -> Step {
        guard !candidates.isEmpty else { return .rejectLogIn(name: account?.name ?? "") }
        return .work(.verify(password: candidates.removeFirst(), hash: account?.passwordHash))
    }

    /// The step that sends this change to the membership group, with the caller's proof.
    func decide(_ change: AccessChange) -> Step {
        .ask(.decide(.access(.change(user, change, by: caller))))
    }
}

/// An operation that begins with a `ProofCheck`.
protocol ProvenOperation: RunningOperation {
    var check: ProofCheck { get set }

    /// The first step after the check.
    mutating func begin() -> Step
    /// Like `next`, for the steps after the check.
    mutating func resume(_ answer: ClusterResponse) -> Step?
    mutating func resume(_ result: OperationWorkResult) -> Step?
}

extension ProvenOperation {
    mutating func resume(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
    mutating func resume(_ result: OperationWorkResult) -> Step? { nil }

    mutating func start() -> Step { check.start() ?? begin() }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        check.isDone ? resume(answer) : check.next(answer)
    }

    mutating func next(_ result: OperationWorkResult) -> Step? {
        guard !check.isDone else { return resume(result) }
        if let step = check.next(result) { return step }
        return check.isDone ? begin() : nil
    }
}

extension OneTimeCode {
    /// Reads a code as a user has typed it. Spaces are dropped, because authenticator apps show the
    /// digits in two groups. Any text but six digits is taken for a recovery code. Returns nil for
    /// an empty field.
    init?(typed: String) {
        let text = typed.filter { !$0.isWhitespace }
        guard !text.isEmpty else { return nil }
        if text.utf8.count == TOTP.digitsCount, text.allSatisfy(\.isNumber),
            let digits = UInt32(text)
        {
            self = .timed(digits)
        } else {
            self = .recovery(hash: RecoveryCodes.hash(of: text))
        }
    }
}

extension Account {
    /// Nil for an account without a password. Every password check then fails.
    var passwordHash: Bytes? { hash.isEmpty ? nil : hash }
}
