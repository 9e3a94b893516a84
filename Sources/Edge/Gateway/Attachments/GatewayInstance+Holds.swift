import Base
import ClientOperations
import ClusterRequests
import MessageWire

// An API call can put an attachment into a chat's message, or make it the picture of a user or a
// group chat. A *hold* keeps the attachment from being deleted while the outcome of that call is
// open. A *claim* is the permanent reference that replaces the hold.
//
// A withdrawn hold takes none of the file's 255 uses, and does not prolong its life.
extension GatewayInstance {
    /// Takes a hold for the claim that the operation wants to make. The random ticket tells the
    /// holds of different calls apart.
    mutating func hold(
        _ claim: AttachmentClaim, for operation: any RunningOperation, _ context: RequestContext
    ) {
        let hold = AttachmentHold(claim, ticket: HoldTicket(random.next()))
        ask(.hold(hold), .operation(operation.holding(hold), context))
    }

    /// Turns the holds into permanent claims, or withdraws them if the call was refused. The client
    /// does not wait for this. If the command is lost, the hold keeps the attachment until the
    /// periodic sweep has checked whether the chat or picture uses it.
    mutating func settle(_ holds: [AttachmentHold], after result: OperationResult) {
        var isRefused = false
        if case .refused(let report) = result { isRefused = !report.isOutcomeUnknown }
        for hold in holds { ask(isRefused ? .withdraw(hold) : .claim(hold.claim), .unanswered) }
    }

    private mutating func ask(_ command: AttachmentCommand, _ pending: PendingOperation) {
        ask(ClusterRequest(command), pending)
    }
}
