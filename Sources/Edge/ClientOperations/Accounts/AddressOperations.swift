import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire

/// The HTTP calls that confirm a user's e-mail address.
extension OperationTable {
    static let addressOperations: [any Operation.Type] = [
        RequestConfirmation.self, ConfirmEmail.self,
    ]
}

/// Sends another code that confirms the e-mail address. It needs no password, because any check of
/// the password was made when the user entered the address.
struct RequestConfirmation: Operation {
    static let endpoint = Endpoint(
        "POST /v1/users/me/email", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("requestConfirmation", answers: [204: .nothing])

    private let user: UserID
    /// Whether a server key makes the call. An app's server asks for all its users from one IP
    /// address, so it is exempt from the limit on the codes that one network may request.
    private let isFromApp: Bool

    init(_ request: OperationRequest) throws(ErrorReport) {
        (user, isFromApp) = (request.user, request.isKey(with: .users))
    }

    func start() -> Step {
        let lookUp = Step.ask(.lookUp(.user(user)))
        return isFromApp ? lookUp : .code(.countRequest, then: lookUp)
    }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .found(.account(let account)) = answer else { return nil }
        guard account.access.recovery.unconfirmed != nil else {
            return .end(.refused(ErrorReport(.notAllowed, "no address waits for its confirmation")))
        }
        return .code(.sendConfirmation(account), then: .end(.noContent))
    }
}

/// Confirms an e-mail address with the mailed code. The call also needs the user's token, so
/// neither a scanner that opens the links in mails nor the owner of a mistyped address can confirm
/// the address.
struct ConfirmEmail: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/users/me/email", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract(
        "confirmEmail", body: .object("ConfirmationRequest", ["code": .text]),
        answers: [204: .nothing], errors: [.wrongCredentials, .nameTaken])

    private let user: UserID
    private let caller: Caller
    private let code: AccountCode

    init(_ request: OperationRequest) throws(ErrorReport) {
        let text = try request.body(ConfirmationRequest.self).code.filter { !$0.isWhitespace }
        guard let code = AccountCode(text: text) else { throw .wrongMailedCode }
        (user, caller, self.code) = (request.user, request.caller, code)
    }

    func start() -> Step { .ask(.lookUp(.user(user))) }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .found(.account(let account)):
            let access = account.access
            // `codesEnded` is a counter of the account. Raising it invalidates all mailed codes.
            let change = AccessChange.confirmEmail(
                access.recovery.unconfirmed?.text ?? "", codesEnded: access.codesEnded)
            return .code(
                .check(code, as: .emailConfirmation, account),
                then: .ask(.decide(.access(.change(user, change, by: caller)))))
        case .membership(.refused(.nameTaken)):
            let reason = "another account has confirmed this address"
            return .end(.refused(ErrorReport(.nameTaken, in: "email", reason)))
        default: return answer.endIfApplied
        }
    }
}
