import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

extension OperationTable {
    static let passwordOperations: [any Operation.Type] = [
        ShowLogIns.self, RequestResetCode.self, ResetPassword.self,
    ]
}

/// What a log-in screen can offer.
struct ShowLogIns: Operation {
    static let endpoint = Endpoint("GET /v1/logins", .anyone, onBehalf: .never)
    static let contract = Contract(
        "showLogIns",
        answers: [
            200: .object(
                "LogInsAnswer",
                [
                    "registration": .flag, "password_reset": .flag, "email_confirmation?": .flag,
                    "strict?": .flag, "providers": .list(.provider),
                ])
        ])

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.requireThirdFormat(for: Self.endpoint)
    }

    func start() -> Step { .showLogIns }
}

/// Gives the hooks a code for a forgotten password. The answer does not wait for them, and is the
/// same for every name.
struct RequestResetCode: Operation {
    static let endpoint = Endpoint("POST /v1/passwords", .anyone, onBehalf: .never)
    static let contract = Contract(
        "requestResetCode", body: .object("ResetCodeRequest", ["name": .text(bytes: 1...64)]),
        answers: [200: .emptyAnswer])
    private let name: String
    /// An app's server asks for all its users from one address.
    private let isFromApp: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.requireThirdFormat(for: Self.endpoint)
        name = try request.body(ResetCodeRequest.self).name
        isFromApp = request.isKey(with: .users)
    }

    func start() -> Step {
        let lookUp = Step.ask(.lookUp(.account(name: name)))
        return isFromApp ? lookUp : .reset(.countRequest, then: lookUp)
    }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        // An account without a password logs in through its app, which must stay in control.
        case .found(.account(let account)) where !account.hash.isEmpty:
            .reset(.send(account), then: .emptyAnswer)
        case .found(.account), .found(.refused): .emptyAnswer
        default: nil
        }
    }
}

/// Checks the code, hashes the new password, and removes all devices.
struct ResetPassword: Operation {
    static let endpoint = Endpoint("PUT /v1/passwords", .anyone, onBehalf: .never)
    static let contract = Contract(
        "resetPassword",
        body: .object(
            "PasswordResetRequest",
            ["name": .text(bytes: 1...64), "code": .text, "password": .newPassword]),
        answers: [200: .emptyAnswer], errors: [.wrongCredentials])
    private let name: String
    private let code: ResetCode
    private let password: Bytes
    private var account: Account?

    init(_ request: OperationRequest) throws(ErrorReport) {
        try request.requireThirdFormat(for: Self.endpoint)
        let body = try request.body(PasswordResetRequest.self)
        guard let code = ResetCode(text: body.code) else { throw .wrongResetCode }
        (name, self.code) = (body.name, code)
        do throws(PasswordRefusal) {
            password = try PasswordRules.accept(body.password)
        } catch {
            throw .invalidField("password", error.description)
        }
    }

    func start() -> Step { .ask(.lookUp(.account(name: name))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let found)):
            account = found
            return .reset(.check(code, found), then: .work(.hash(password: password)))
        case .found(.refused), .membership(.refused(.wrongPassword)):
            return .end(.refused(.wrongResetCode))
        case .membership(.revoked): return .emptyAnswer
        default: return nil
        }
    }

    func next(_ result: GatewayWorkResult) -> Step? {
        guard let account, case .hashed(let hash) = result else { return nil }
        // Of two requests with one code, the second finds another hash.
        let change = AccountCommand.Change.setPassword(
            hash: hash, replacing: PasswordMark(account.hash), keeping: nil)
        return .ask(.decide(.account(AccountCommand(account.user, change))))
    }
}

extension Step {
    fileprivate static let emptyAnswer = Step.end(.body(status: 200, "{}"))
}

extension ErrorReport {
    static var wrongResetCode: ErrorReport {
        var report = invalidField("code", "is wrong, used or expired: ask for a new one")
        report.code = .wrongCredentials
        return report
    }
}
