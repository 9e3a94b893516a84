import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MessageWire

/// Sends a signal like the frame does, for callers without a socket.
///
/// A key that manages chats may signal where it may post without being a member: in groups that
/// are not sealed. This operation finds the recipients in that case. The gateway does all the rest.
struct PostSignal: Operation {
    static let endpoint = Endpoint("POST /v1/chats/{id}/signals", .user, onBehalf: .needs(.write))
    static let contract = Contract("postSignal", body: .signalRequest, answers: [204: .nothing])
    let signal: Signal
    /// The field `to`.
    let users: [UserID]?
    let sender: Identity
    let isKey: Bool
    private let reader: ChatReader

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(SignalRequest.self)
        signal = Signal(chat: try request.id(), name: body.name, data: body.data)
        users = body.users
        sender = request.identity
        isKey = request.isFromKey
        reader = ChatReader(user: request.user, isKey: request.managesChats(with: .write))
    }

    func start() -> Step {
        guard reader.isKey else { return .signal(self, recipients: nil) }
        return reader.ask(
            .shownRow(chat: signal.chat, user: sender.user, cleared: .zero), about: signal.chat)
    }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .page(.heads(_, let rows)), .page(.list(_, let rows, _, _)),
            .page(.listIn(_, _, let rows, _, _)):
            guard let row = rows.first, row.kind == .group, row.details?.settings?.isSealed != true
            else { return .signal(self, recipients: nil) }
            return reader.ask(.members(chat: signal.chat, user: sender.user), about: signal.chat)
        case .page(.members(_, let members)):
            return .signal(self, recipients: recipients(among: members))
        case .page(.silencedMembers(let found)):
            return .signal(self, recipients: recipients(among: found.members))
        default: return nil
        }
    }

    private func recipients(among members: [ChatMember]) -> [UserID] {
        let all = members.map(\.user)
        guard let users else { return all.count <= ReceiptLimits.audienceMaximum ? all : [] }
        let named = Set(users)
        return all.filter { named.contains($0) }
    }
}
