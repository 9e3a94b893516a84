import Base
import ChatWire
import ClusterRequests
import Credentials
import MembershipWire
import MessageWire

/// Runs the rest of an operation that holds attachments, and has the holds settled when it ends.
struct HoldingOperation: RunningOperation {
    private var operation: any RunningOperation
    private var holds: [AttachmentHold]

    /// - Parameter operation: it may have other holds already.
    init(_ operation: any RunningOperation, adding hold: AttachmentHold) {
        let earlier = operation as? HoldingOperation
        self.operation = earlier?.operation ?? operation
        holds = (earlier?.holds ?? []) + [hold]
    }

    mutating func start() -> Step { noting(operation.start()) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        noting(operation.next(answer) ?? .end(.refused(ErrorReport(answer))))
    }

    mutating func next(_ result: GatewayWorkResult) -> Step? { operation.next(result).map(noting) }
    mutating func next(_ secret: InviteSecret) -> Step? { operation.next(secret).map(noting) }
    mutating func next(_ token: RefreshToken) -> Step? { operation.next(token).map(noting) }

    private func noting(_ step: Step) -> Step {
        if case .postHeld(let post, _) = step { return .postHeld(post, holds) }
        if case .end(let result) = step { return .settle(holds, after: result, then: step) }
        if case .audit(_, let result) = step { return .settle(holds, after: result, then: step) }
        return step
    }
}

extension GatewayInstance {
    /// Before format 3 there are no holds, so the claim is made at once.
    mutating func hold(
        _ claim: AttachmentClaim, for operation: any RunningOperation, _ context: RequestContext
    ) {
        guard format >= .third else { return ask(.claim(claim), .operation(operation, context)) }
        let hold = AttachmentHold(claim, ticket: HoldTicket(random.next()))
        ask(.hold(hold), .operation(HoldingOperation(operation, adding: hold), context))
    }

    /// Makes claims of the holds, unless the call was refused. The client need not wait for that:
    /// if the command is lost, the hold keeps the attachment until a sweep has asked its place.
    mutating func settle(_ holds: [AttachmentHold], after result: OperationResult) {
        var isRefused = false
        if case .refused(let report) = result { isRefused = !report.isOutcomeUnknown }
        for hold in holds { ask(isRefused ? .withdraw(hold) : .claim(hold.claim), .unanswered) }
    }

    private mutating func ask(_ command: AttachmentCommand, _ pending: PendingOperation) {
        ask(ClusterRequest(command), pending)
    }
}

extension ClusterRequest {
    /// - Precondition: the command names one attachment.
    init(_ command: AttachmentCommand) {
        let wrapped = MessageCommand.attachment(command)
        guard let route = wrapped.chat else { unreachable("\(command) names no attachment") }
        self = .command(wrapped, chat: route)
    }
}
