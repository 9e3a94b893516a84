import Base
import ChatTypes
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire

/// Finds out which of the given chats have returned from a user's archive, and stores that in the
/// account. A chat that is archived until the next message returns when it has new activity.
///
/// The review reads the account, and then each chat's row in the user's chat list, which has the
/// time of its last activity. It skips the chats that no message can bring back.
struct ArchiveReview: Sendable {
    let user: UserID
    /// The chats that are not done yet. The last one is in progress.
    private var chats: [ChatID]
    private var account: UserChatList?
    /// The chats whose message groups have not answered. They are reviewed again later, so that
    /// they do not hold up the others.
    private(set) var skipped: [ChatID] = []

    init(of chats: [ChatID], for user: UserID) {
        self.user = user
        self.chats = chats
    }

    var firstRequest: ClusterRequest { .lookUp(.chatList(of: user)) }

    /// Takes the answer to the last request, and returns the next request; nil at the end.
    mutating func next(_ answer: ClusterResponse, at now: WallTime) -> ClusterRequest? {
        if case .found(.chatList(let found)) = answer {
            let archived = found.archived(at: now)
            account = found
            // Keep only the chats that are archived until their next message.
            chats.removeAll { archived.point(of: $0) == nil }
        } else if let row = answer.row, var own = account?.settings(of: row.chat),
            let command = own.recordReturn(in: row, of: user, at: now)
        {
            // The chat has returned. Store that; the answer to this command finishes the chat.
            return command
        } else {
            // The present chat is done. If the account could not be read, all chats are.
            let done = account == nil ? chats.count : 1
            if case .failed = answer { skipped += chats.suffix(done) }
            chats.removeLast(done)
        }
        return chats.last.map { .row(of: $0, for: user, blocking: account?.blocked ?? []) }
    }
}
