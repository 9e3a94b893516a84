import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire

/// The HTTP calls that accept and decline chat requests.
extension OperationTable {
    static let consentOperations: [any Operation.Type] = [
        AcceptChat.self, DeclineChat.self, DeclineSender.self,
    ]
}

struct AcceptChat: Operation {
    static let endpoint = Endpoint(
        "POST /v1/chats/{id}/accept", .user, onBehalf: .needs(.members), audit: .forKeys)
    static let contract = Contract("acceptChat", answers: [204: .nothing])
    private let command: PrivacyCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = .accept(try request.id(), by: request.user)
    }

    func start() -> Step { .ask(.decide(.privacy(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

struct DeclineChat: Operation {
    static let endpoint = Endpoint(
        "POST /v1/chats/{id}/decline", .user, onBehalf: .needs(.members), audit: .forKeys)
    static let contract = Contract("declineChat", answers: [204: .nothing])
    private let command: PrivacyCommand

    init(_ request: OperationRequest) throws(ErrorReport) {
        command = .decline(try request.id(), by: request.user)
    }

    func start() -> Step { .ask(.decide(.privacy(command))) }
    func next(_ answer: ClusterResponse) -> Step? { answer.endIfApplied }
}

/// Declines all chat requests from one sender.
struct DeclineSender: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/requests/{id}", .user, onBehalf: .needs(.users), audit: .forKeys)
    static let contract = Contract("declineSender", answers: [204: .nothing])
    private let user: UserID
    private let sender: UserID
    /// Delays the answer until the message groups have applied the changes to all these chats.
    private var settlement: Settlement?

    init(_ request: OperationRequest) throws(ErrorReport) {
        (user, sender) = (request.user, try request.id())
    }

    func start() -> Step { .ask(.decide(.privacy(.declineAll(of: sender, by: user)))) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard settlement == nil else { return settlement?.next(answer) ?? .end(.noContent) }
        guard answer.endIfApplied != nil else { return nil }
        settlement = Settlement(of: user)
        return settlement?.start()
    }
}
