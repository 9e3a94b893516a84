import Base
import ClientOperations
import ClusterRequests
import MessageWire

// Keeps the attachments that a call names until its outcome is known.
extension GatewayInstance {
    mutating func hold(
        _ claim: AttachmentClaim, for operation: any RunningOperation, _ context: RequestContext
    ) {
        let hold = AttachmentHold(claim, ticket: HoldTicket(random.next()))
        ask(.hold(hold), .operation(operation.holding(hold), context))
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
