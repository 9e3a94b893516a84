import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// The HTTP calls that reset, change and remove a password.
extension OperationTable {
    static let passwordOperations: [any Operation.Type] = [
        RequestResetCode.self, ResetPassword.self, ChangePassword.self, RemovePassword.self,
    ]
}

/// Sends a code for a forgotten password. The answer does not wait until the code is mailed or
/// given to a webhook, and is the same for every name.
struct RequestResetCode: Operation {
    static let endpoint = Endpoint("POST /v1/passwords", .anyone, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "requestResetCode", body: .object("ResetCodeRequest", ["name": .accountName]),
        answers: [200: .emptyAnswer])
    private let name: String
    /// Whether a server key makes the call. An app's server asks for all its users from one IP
    /// address, so it is exempt from the limit on the codes that one network may request.
    private let isFromApp: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        name = try request.body(ResetCodeRequest.self).name
        isFromApp = request.isKey(with: .users)
    }

    func start() -> Step {
        // For an e-mail address, answer before the look-up. Otherwise the response time would
        // reveal whether an account has that address. Account names are public anyway.
        let lookUp: Step =
            EmailAddress(name) == nil
            ? .ask(.lookUp(.account(name: name)))
            : .code(.offerReset(to: name), then: .emptyAnswer)
        return isFromApp ? lookUp : .code(.countRequest, then: lookUp)
    }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let account)): .code(.sendReset(account), then: .emptyAnswer)
        case .found(.refused): .emptyAnswer
        default: nil
        }
    }
}

/// Sets a new password with a mailed code. It checks the code, hashes the password, and removes all
/// of the user's devices.
struct ResetPassword: Operation {
    static let endpoint = Endpoint("PUT /v1/passwords", .anyone, onBehalf: .never, audit: .never)
    static let revokesTokens = true
    static let contract = Contract(
        "resetPassword",
        body: .object(
            "PasswordResetRequest",
            ["name": .accountName, "code": .text, "password": .newPassword]),
        answers: [200: .emptyAnswer], errors: [.wrongCredentials])
    private let name: String
    private let code: AccountCode
    private let password: NewPassword
    private var account: Account?

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(PasswordResetRequest.self)
        guard let code = AccountCode(text: body.code) else { throw .wrongMailedCode }
        (name, self.code) = (body.name, code)
        password = try NewPassword(body.password, in: "password")
    }

    /// Checking the code needs the list of revocations of the account's membership group. If the
    /// call were refused after the look-up because this node lacks that list, the refusal would
    /// reveal that the account exists. So it first requires the lists of all membership groups.
    func start() -> Step { .code(.requireAllLists, then: .ask(.lookUp(.account(name: name)))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let found)):
            account = found
            // The user has probably tried wrong passwords, and will log in next. Clear the log-in
            // delays for the account's name and for its e-mail address.
            var next = Step.code(.forgiveGuesses(at: found.name), then: password.hash(for: found))
            if let address = found.access.recovery.confirmed {
                next = .code(.forgiveGuesses(at: address.text), then: next)
            }
            return .code(.check(code, as: .passwordReset, found), then: next)
        case .found(.refused), .membership(.refused(.wrongPassword)):
            return .end(.refused(.wrongMailedCode))
        case .membership(.revoked): return .emptyAnswer
        default: return nil
        }
    }

    func next(_ result: OperationWorkResult) -> Step? {
        guard let account, case .hashed(let hash) = result else { return nil }
        // The command is refused if, since the code was checked, the password has changed or the
        // account's mailed codes were invalidated, which raises `codesEnded`.
        let change = AccessChange.resetPassword(
            hash: hash, replacing: PasswordMark(account.hash), codesEnded: account.access.codesEnded
        )
        return .ask(.decide(.access(.change(account.user, change, by: .trusted))))
    }
}

/// Checks the old password, then hashes the new one.
struct ChangePassword: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "PUT /v1/users/me/password", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract(
        "changePassword",
        body: .object(
            "PasswordRequest", ["old": .text, "new": .newPassword, "otp?": .oneTimeCode]),
        answers: [204: .nothing], errors: [.wrongCredentials])

    /// Verifies the present password. `begin` runs after that, and `resume` gets the later answers.
    var check: ProofCheck
    private let new: NewPassword

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(PasswordRequest.self)
        check = ProofCheck(Proof(password: body.old, otp: body.otp), of: request)
        new = try NewPassword(body.new, in: "new")
    }

    func begin() -> Step { check.account.map(new.hash(for:)) ?? .end(.refused(.unexpectedAnswer)) }

    func resume(_ result: OperationWorkResult) -> Step? {
        guard case .hashed(let hash) = result, let account = check.account else { return nil }
        return check.decide(.setPassword(hash: hash, replacing: PasswordMark(account.hash)))
    }
}

/// Removes the password of a user who will log in at an identity provider from now on.
struct RemovePassword: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/users/me/password", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract(
        "removePassword", body: .proof, isBodyOptional: true, answers: [204: .nothing],
        errors: [.wrongCredentials])

    var check: ProofCheck
    private let user: UserID

    init(_ request: OperationRequest) throws(ErrorReport) {
        (user, check) = (request.user, try ProofCheck(request))
    }

    func begin() -> Step { check.decide(.removePassword) }

    func resume(_ answer: ClusterResponse) -> Step? {
        switch answer {
        // There was no password, so this may be a retry. Before answering, wait until all nodes
        // know of the tokens that the first attempt revoked.
        case .membership(.recorded): .ask(.lookUp(.awaitRevocations(RevocationScope(user))))
        case .found: .end(.noContent)
        default: answer.endIfApplied
        }
    }
}

extension Step {
    fileprivate static let emptyAnswer = Step.end(.body(status: 200, "{}"))
}
