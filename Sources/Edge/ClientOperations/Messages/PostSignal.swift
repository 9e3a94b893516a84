public import Base
import ChatSchema
import ChatTypes
public import ChatWire
import ClusterRequests
import MessageWire

/// Sends a signal, such as a typing indicator, to the connected members of a chat. A signal is not
/// stored. This call does the same as the frame `signal`, for callers without a socket.
///
/// A server key with the right to manage all chats need not be a member to signal in a group chat
/// that is not end-to-end encrypted. For such a key, this operation reads the chat's kind and then
/// its members, who are the recipients. In all other cases it passes `recipients: nil`, and the
/// gateway finds them.
///
/// The sender's node asks the chat's group for the recipients and the membership group for blocks,
/// and sends the frame to the nodes on which they have a socket. That takes two ordinary queries,
/// and no node keeps lists of members or blocks for it.
struct PostSignal: Operation {
    static let endpoint = Endpoint(
        "POST /v1/chats/{id}/signals", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract("postSignal", body: .signalRequest, answers: [204: .nothing])
    private let call: SignalCall
    private let reader: ChatReader
    private var chat: ChatID { call.signal.chat }

    init(_ request: OperationRequest) throws(ErrorReport) {
        let body = try request.body(SignalRequest.self)
        call = SignalCall(
            signal: Signal(chat: try request.id(), name: body.name, data: body.data),
            users: body.users, sender: request.identity, isKey: request.isFromKey)
        reader = ChatReader(user: request.user, isKey: request.managesChats(with: .write))
    }

    func start() -> Step {
        guard reader.isKey else { return .signal(call, recipients: nil) }
        return reader.ask(
            .shownRow(chat: chat, user: reader.user, cleared: .zero), about: chat)
    }

    func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .page(.heads(_, let rows)), .page(.list(_, let rows, _, _)),
            .page(.listIn(_, _, let rows, _, _)):
            guard let row = rows.first, row.kind == .group, row.details?.settings?.isSealed != true
            else { return .signal(call, recipients: nil) }
            return reader.ask(.members(chat: chat, user: reader.user), about: chat)
        case .page(.members(_, let members)):
            return .signal(call, recipients: recipients(among: members))
        case .page(.silencedMembers(let found)):
            return .signal(call, recipients: recipients(among: found.members))
        default: return nil
        }
    }

    private func recipients(among members: [ChatMember]) -> [UserID] {
        let all = members.map(\.user)
        guard let users = call.users else {
            // In a very large chat, a signal without named recipients goes to nobody.
            return all.count <= ReceiptLimits.audienceMaximum ? all : []
        }
        let named = Set(users)
        return all.filter { named.contains($0) }
    }
}

/// A signal that has come as a call and not as a frame.
public struct SignalCall: Sendable {
    public let signal: Signal
    /// The recipients that the field `to` names; nil for all members.
    public let users: [UserID]?
    public let sender: Identity
    public let isKey: Bool
}
