import Base
import ChatTypes
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire

/// Finds out which of the given chats have returned from a user's archive, and stores that in the
/// account. A chat that is archived until the next message returns when it has new activity.
///
/// The review reads a chat's settings, and then its row in the user's chat list, which has the time
/// of its last activity. It skips the chats that no message can bring back.
struct ArchiveReview: Sendable {
    let user: UserID
    /// The chats that are not done yet. The last one is in progress.
    private(set) var chats: [ChatID]
    /// Whether it reads all the user's settings at once, for a watch that lacks them. Otherwise it
    /// reads only those of `chats`, because a user can have thousands.
    private let readsAccount: Bool
    private var account: UserChatList?
    /// The settings that were last read for a single chat.
    private var settings: ChatSettings?
    /// The chats whose replica groups have not answered. They are reviewed again later, so that
    /// they do not hold up the others.
    private(set) var skipped: [ChatID] = []

    init(of chats: [ChatID], for user: UserID, readsAccount: Bool) {
        self.user = user
        self.chats = chats
        self.readsAccount = readsAccount
    }

    var firstRequest: ClusterRequest {
        guard !readsAccount, let chat = chats.last else { return .lookUp(.chatList(of: user)) }
        return .lookUp(.settings(of: user, chat))
    }

    /// Takes the answer to the last request, and returns the next request; nil at the end.
    mutating func next(_ answer: ClusterResponse, at now: WallTime) -> ClusterRequest? {
        if case .found(.chatList(let found)) = answer {
            let archived = found.archived(at: now)
            account = found
            // Keep only the chats that are archived until their next message.
            chats.removeAll { archived.point(of: $0) == nil }
        } else if case .found(.settings(let found)) = answer, found.returnsAfter(at: now) != nil {
            settings = found
            return .lookUp(.blocked(by: user))
        } else if case .found(.blocked(let blocked)) = answer, let chat = chats.last {
            return .row(of: chat, for: user, blocking: blocked)
        } else if let row = answer.row, var own = account?.settings(of: row.chat) ?? settings,
            let command = own.recordReturn(in: row, of: user, at: now)
        {
            // The chat has returned. Store that; the answer to this command finishes the chat.
            return command
        } else {
            // The present chat is done. If the account could not be read, all chats are.
            let done: Int = readsAccount && account == nil ? chats.count : min(1, chats.count)
            if case .failed = answer { skipped += chats.suffix(done) }
            chats.removeLast(done)
        }
        guard let chat = chats.last else { return nil }
        guard let account else { return .lookUp(.settings(of: user, chat)) }
        return .row(of: chat, for: user, blocking: account.blocked)
    }
}
