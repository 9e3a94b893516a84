import Base
import ChatWire
import ClusterRequests
import MembershipWire

/// Waits until the message groups have applied all changes that a user's command has caused.
///
/// The membership group passes changes of members to the message groups through its outbox. A reply
/// waits for only one change, but a command can cause several: deleting an account changes many
/// chats. So this type waits for the user's chats one by one, from the highest id down.
struct Settlement: Sendable {
    private let user: UserID
    /// The chats that remain are those with ids above `after`, up to and including `through`.
    private let after: ChatID
    private var through: ChatID

    /// - Parameter chat: nil for all chats.
    init(of user: UserID, in chat: ChatID? = nil) {
        self.user = user
        after = chat.map(Self.before) ?? ChatID(0)
        through = chat ?? ChatID(.max)
    }

    func start() -> Step { .ask(.decide(.awaitChanges(by: user, after: after, through: through))) }

    /// The next step; nil when all changes are applied.
    mutating func next(_ answer: ClusterResponse) -> Step? {
        if answer == .membership(.recorded) { return nil }
        // The command has taken effect, so report an error that means "outcome unknown".
        guard case .membership(.settled(let chat, _, _, _)) = answer else {
            let failure: GatewayFailure = answer == .failed(.undecodable) ? .undecodable : .timeout
            return .end(.refused(ErrorReport(failure)))
        }
        through = Self.before(chat)
        return through > after ? start() : nil
    }

    private static func before(_ chat: ChatID) -> ChatID { ChatID(max(chat.rawValue, 1) - 1) }
}
