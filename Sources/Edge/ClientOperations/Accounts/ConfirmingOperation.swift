import Base
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// Runs a server key's creation or change of an account, and then confirms the account's address as
/// a mailed code would. The call has succeeded by then, so a confirmation that fails, such as for
/// the address of another account, only names `email_confirmed` as ignored.
struct ConfirmingOperation: RunningOperation {
    static let field = "email_confirmed"

    private var operation: any RunningOperation
    private let caller: UserID
    private let email: String?
    /// The result of `operation`, once it has succeeded.
    private var result: OperationResult?

    /// Nil for every other call.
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
        // Status 200 is a repeated creation, which changes nothing. An address that the user has
        // entered is confirmed only if the key names it, since the user may just have changed it.
        guard result.document.status != 200, email != nil || recovery.standing == .vouched,
            recovery.unconfirmed?.text == address
        else { return unconfirmed }
        let change = AccessChange.confirmEmail(address, codesEnded: account.access.codesEnded)
        return .ask(.decide(.access(.change(account.user, change, by: .trusted))))
    }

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
    /// Users' apps send whole profiles back, so from them `email_confirmed` is no error.
    var confirmsAddress: Bool {
        isKey(with: .users) && body[ConfirmingOperation.field]?.bool == true
    }
}
