import Base
import ChatWire
public import ClusterRequests
import Credentials
import MembershipWire
public import MessageWire

/// Wraps an operation that has taken holds on attachments. A hold keeps a file from being deleted
/// while the call is undecided. When the operation ends, this wrapper tells the gateway to settle
/// the holds: to turn them into permanent references (claims), or to withdraw them if the call was
/// refused.
///
/// Taking the holds needs time, so later requests of the same socket wait for a message with
/// attachments, and cannot overtake it.
struct HoldingOperation: RunningOperation {
    private var operation: any RunningOperation
    private var holds: [AttachmentHold]

    /// If `operation` is already a `HoldingOperation`, the new wrapper takes over its holds.
    init(_ operation: any RunningOperation, adding hold: AttachmentHold) {
        let earlier = operation as? HoldingOperation
        self.operation = earlier?.operation ?? operation
        holds = (earlier?.holds ?? []) + [hold]
    }

    mutating func start() -> Step { recording(operation.start()) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        recording(operation.next(answer) ?? .end(.refused(ErrorReport(answer))))
    }

    mutating func next(_ result: OperationWorkResult) -> Step? {
        operation.next(result).map(recording)
    }
    mutating func next(_ secret: InviteSecret) -> Step? { operation.next(secret).map(recording) }
    mutating func next(_ token: RefreshToken) -> Step? { operation.next(token).map(recording) }

    /// Adds the holds to a step that ends the operation: one that posts a message, answers the
    /// call, or audits and answers it. Other steps stay as they are.
    private func recording(_ step: Step) -> Step {
        if case .postHeld(let post, _) = step { return .postHeld(post, holds) }
        if case .end(let result) = step { return .settle(holds, after: result, then: step) }
        if case .audit(_, let result) = step { return .settle(holds, after: result, then: step) }
        return step
    }
}

extension RunningOperation {
    /// Wraps this operation, so that `hold` is settled when it ends.
    public func holding(_ hold: AttachmentHold) -> any RunningOperation {
        HoldingOperation(self, adding: hold)
    }
}

extension ClusterRequest {
    /// Requests are routed by chat id, so the attachment supplies an id that serves only to find
    /// its message group.
    ///
    /// - Precondition: the command names one attachment.
    public init(_ command: AttachmentCommand) {
        let wrapped = MessageCommand.attachment(command)
        guard let route = wrapped.chat else { unreachable("\(command) names no attachment") }
        self = .command(wrapped, chat: route)
    }
}
