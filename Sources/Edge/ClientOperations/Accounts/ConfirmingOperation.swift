import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// Wraps a call by which a server key creates or changes an account with `email_confirmed: true`.
/// After the call it confirms the e-mail address, as a mailed code would.
///
/// The call has succeeded by then. So if the confirmation fails, for example because another
/// account has the address, the answer is still a success and lists `email_confirmed` as ignored.
struct ConfirmingOperation: RunningOperation {
    static let field = "email_confirmed"

    private var operation: any RunningOperation
    private let caller: UserID
    private let email: String?
    /// The result of `operation`, once it has succeeded.
    private var result: OperationResult?

    /// Returns nil unless the call creates or edits an account and asks for the confirmation.
    init?(
        _ operation: any RunningOperation, of type: any Operation.Type, _ request: OperationRequest
    ) {
        guard type == CreateUser.self || type == EditProfile.self, request.confirmsAddress else {
            return nil
        }
        (self.operation, caller, email) = (operation, request.user, request.body["email"]?.string)
    }

    mutating func start() -> Step { operation.start() }
    mutating func next(_ result: OperationWorkResult) -> Step? { operation.next(result) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard let result else { return operation.next(answer).map { following($0) } }
        let unconfirmed = Step.end(result.ignoring([Self.field]))
        guard case .found(.account(let account)) = answer else {
            return answer == .membership(.recorded) ? .end(result) : unconfirmed
        }
        let (recovery, address) = (account.access.recovery, email ?? account.email)
        if recovery.isConfirmed(address) { return .end(result) }
        // Status 200 instead of 201 means that the account to create existed already, so nothing
        // may change. If the call names no address, confirm only one that a server key or the
        // operator has set (`vouched`): the user may just have entered one that the caller has
        // never seen.
        guard result.document.status != 200, email != nil || recovery.standing == .vouched,
            recovery.unconfirmed?.text == address
        else { return unconfirmed }
        let change = AccessChange.confirmEmail(address, codesEnded: account.access.codesEnded)
        return .ask(.decide(.access(.change(account.user, change, by: .trusted))))
    }

    /// Passes on a step of `operation`. If that step is a successful end, it looks up the account
    /// instead: the one that was created, or else the caller's.
    private mutating func following(_ step: Step) -> Step {
        guard case .end(let ended) = step, ended.document.status < 300 else { return step }
        result = ended
        guard
            case .success(let created) = RequestBody.document(ended.document.body).decode(
                UserAnswer.self)
        else { return .ask(.lookUp(.user(caller))) }
        return .ask(.lookUp(.user(created.user)))
    }
}

extension OperationRequest {
    /// Whether a server key asks to confirm the e-mail address. From a user, `email_confirmed` is
    /// ignored and not refused, because apps send whole profiles back.
    var confirmsAddress: Bool {
        isKey(with: .users) && body[ConfirmingOperation.field]?.bool == true
    }
}
