import Base
import Coordination
import FaultTesting
public import ZooKeeperWire

/// Each answer matches a state of the tree between request and answer.
///
/// An answer contains the zxid of its state. It must equal the model's answer for that zxid, and
/// the zxid must not be lower than any reported to a client before the request was sent.
public enum OperationsAreLinearizable {
    /// Checks one answer.
    ///
    /// - Parameter model: must have applied the log up to the answer's zxid.
    public static func check(
        _ received: AnsweredCoordinationRequest, from client: Int, _ model: CoordinationModel,
        into violations: inout [Violation]
    ) {
        let zxid = received.zxid
        let request = received.sent.request
        if zxid < received.sent.floor {
            violations.append(
                Violation(
                    "OperationsAreLinearizable",
                    "\(request.operation) of zkclient\(client + 1) is answered at \(zxid),"
                        + " but \(received.sent.floor) was reported before the request"))
        }
        if zxid > model.zxid {
            violations.append(
                Violation(
                    "OperationsAreLinearizable",
                    "\(request.operation) is answered at \(zxid), but \(model.zxid) is the last"))
        }
        guard let expected = expected(received, model) else {
            violations.append(
                Violation(
                    "OperationsAreLinearizable",
                    "\(request.operation) of zkclient\(client + 1) is answered at \(zxid),"
                        + " which is a different change"))
            return
        }
        if expected != received.answer {
            violations.append(
                Violation(
                    "OperationsAreLinearizable",
                    "\(request) of zkclient\(client + 1) at \(zxid): answered"
                        + " \(received.answer), expected \(expected)"))
        }
    }

    private static func expected(
        _ received: AnsweredCoordinationRequest, _ model: CoordinationModel
    ) -> CoordinationModel.Answer? {
        let request = received.sent.request
        guard request.operation.isWrite else {
            return model.answer(to: request, asOf: received.zxid)
        }
        guard let decision = model.decisions[received.zxid], decision.session == received.session,
            decision.operation == CoordinationOperation(request)
        else { return nil }
        return decision.answer
    }
}

/// A request without a response yet.
public struct PendingCoordinationRequest: Sendable {
    let xid: Xid
    let request: ZooKeeperRequest
    /// The highest zxid reported to any client when the request was sent.
    let floor: Zxid

    public init(xid: Xid, request: ZooKeeperRequest, floor: Zxid) {
        self.xid = xid
        self.request = request
        self.floor = floor
    }
}

/// A response with its request.
public struct AnsweredCoordinationRequest: Sendable {
    let sent: PendingCoordinationRequest
    let session: CoordinationSessionID
    let zxid: Zxid
    let answer: CoordinationModel.Answer

    /// - Parameter zxid: the one in the response's header.
    public init(
        sent: PendingCoordinationRequest, session: CoordinationSessionID, zxid: Zxid,
        answer: CoordinationModel.Answer
    ) {
        self.sent = sent
        self.session = session
        self.zxid = zxid
        self.answer = answer
    }
}
