import Base
import ChatWire
import ClusterRequests
import MembershipWire

/// Waits until the message groups have applied what a user's command has left in the outbox, also
/// where that is more than the one change which its reply names.
struct Settlement: Sendable {
    private let user: UserID
    private let after: ChatID
    private var through: ChatID

    /// - Parameter chat: nil for all chats.
    init(of user: UserID, in chat: ChatID? = nil) {
        self.user = user
        after = chat.map(Self.before) ?? ChatID(0)
        through = chat ?? ChatID(.max)
    }

    func start() -> Step { .ask(.decide(.awaitChanges(by: user, after: after, through: through))) }

    /// Nil when nothing is left.
    mutating func next(_ answer: ClusterResponse) -> Step? {
        if answer == .membership(.recorded) { return nil }
        // The command itself was carried out, so no error may say that nothing has changed.
        guard case .membership(.settled(let chat, _, _, _)) = answer else {
            let failure: GatewayFailure = answer == .failed(.undecodable) ? .undecodable : .timeout
            return .end(.refused(ErrorReport(failure)))
        }
        through = Self.before(chat)
        return through > after ? start() : nil
    }

    private static func before(_ chat: ChatID) -> ChatID { ChatID(max(chat.rawValue, 1) - 1) }
}
