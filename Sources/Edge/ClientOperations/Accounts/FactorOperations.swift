public import Base
import ChatSchema
import ChatTypes
public import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// The HTTP calls that set up and remove the second factor of a log-in: time-based one-time
/// passwords (TOTP).
extension OperationTable {
    static let factorOperations: [any Operation.Type] = [
        BeginFactor.self, EnableFactor.self, RemoveFactor.self,
    ]
}

/// Makes a TOTP secret for the user's authenticator app. Log-ins need it only after the user has
/// sent a code from that app to `EnableFactor`.
struct BeginFactor: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "POST /v1/users/me/totp", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "beginSecondFactor", body: .proof, isBodyOptional: true,
        answers: [201: .object("FactorSecret", ["secret": .text, "uri": .text])],
        errors: [.wrongCredentials])

    /// Verifies the password that a sensitive call may carry. `begin` runs after that, and `resume`
    /// gets the later answers.
    var check: ProofCheck
    private let user: UserID
    /// What the authenticator app will call this cluster.
    private let service: String
    private var name = ""
    private var secret = Bytes()

    init(_ request: OperationRequest) throws(ErrorReport) {
        (user, service, check) = (request.user, request.serviceName, try ProofCheck(request))
    }

    func begin() -> Step { .ask(.lookUp(.user(user))) }

    mutating func resume(_ answer: ClusterResponse) -> Step? {
        if case .found(.account(let account)) = answer {
            name = account.name
            return .makeSecret
        }
        guard answer == .membership(.recorded) else { return nil }
        let shown = FactorSecret(secret, account: name, service: service)
        return .end(.body(status: 201, shown.encoded()))
    }

    /// Takes the 128 random bits that `.makeSecret` has asked for. Their type is named after
    /// invites, which use them too.
    mutating func next(_ random: InviteSecret) -> Step? {
        // The hash stretches the 128 bits to the 160 bits of a TOTP secret.
        secret = SHA256.hash(random.encoded()).slice(0..<TOTP.secretBytes)
        return check.decide(.beginFactor(secret: secret))
    }
}

/// Turns the second factor on, ends the other log-ins, and shows the recovery codes once.
struct EnableFactor: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "PUT /v1/users/me/totp", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let revokesTokens = true
    static let contract = Contract(
        "enableSecondFactor",
        body: .object("FactorRequest", ["otp": .oneTimeCode, "password?": .text]),
        answers: [200: .object("RecoveryCodes", ["recovery_codes": .list(.text)])],
        errors: [.wrongCredentials])

    var check: ProofCheck
    private let code: OneTimeCode
    private var recoveryCodes: [String] = []

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(Proof.self)
        guard let code = body.otp.flatMap(OneTimeCode.init(typed:)) else {
            throw .invalidField("otp", "is missing")
        }
        (self.code, check) = (code, ProofCheck(Proof(password: body.password), of: request))
    }

    func begin() -> Step { .makeSecret }

    mutating func next(_ random: InviteSecret) -> Step? {
        recoveryCodes = RecoveryCodes.make(from: random.encoded())
        return check.decide(
            .enableFactor(code, recoveryHashes: recoveryCodes.map(RecoveryCodes.hash)))
    }

    func resume(_ answer: ClusterResponse) -> Step? {
        guard case .membership(.revoked) = answer else { return nil }
        return .end(.body(status: 200, RecoveryCodesAnswer(codes: recoveryCodes).encoded()))
    }
}

struct RemoveFactor: Operation, ProvenOperation {
    static let endpoint = Endpoint(
        "DELETE /v1/users/me/totp", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "removeSecondFactor", body: .proof, isBodyOptional: true, answers: [204: .nothing],
        errors: [.wrongCredentials])

    var check: ProofCheck

    init(_ request: OperationRequest) throws(ErrorReport) {
        check = try ProofCheck(request)
    }

    func begin() -> Step { check.decide(.removeFactor) }
}

extension FactorSecret {
    /// The authenticator app shows `service` and `account` beside its codes.
    public init(_ secret: Bytes, account: String, service: String) {
        let (account, service) = (Query.escaped(Bytes(account)), Query.escaped(Bytes(service)))
        let text = Base32.encode(secret)
        self.init(
            secret: text,
            uri: "otpauth://totp/\(service):\(account)?secret=\(text)&issuer=\(service)")
    }
}
