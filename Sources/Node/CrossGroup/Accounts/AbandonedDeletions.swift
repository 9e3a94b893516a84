public import Base
import Membership
public import MembershipWire
public import NodeReplicas

/// Finishes the deletions of accounts whose callers have given up, in the membership groups that
/// this node leads.
///
/// A deletion goes through the account's chats in pages. Its caller sends a command for each page,
/// and waits for the work that the page has caused. The caller would not learn of the work of a
/// page that the leader sends, and could answer too early. So the leader takes over only when a
/// deletion has stood still for longer than a caller waits. A new leader begins that wait anew.
public struct AbandonedDeletions: Sendable {
    private struct Progress: Sendable {
        /// Where the next page began at `since`.
        let next: ChatID
        let since: Instant
        var isAbandoned: Bool = false
    }

    private var watched: SortedMap<UserID, Progress> = SortedMap()

    public init() {}

    /// The command for one page, if one is due. Call it about once a second. A command that is lost
    /// needs no retry, because the next call returns it again.
    public mutating func nextCommand(
        in replicas: ReplicaSet, requestTimeout: Duration, at now: Instant
    ) -> MembershipCommand? {
        var unfinished: SortedMap<UserID, ChatID> = SortedMap()
        for group in replicas.membershipGroups
        where replicas.isCaughtUpLeader(of: group) && replicas.end(of: group) == nil {
            let own: SortedMap<UserID, ChatID>? = replicas.withMembership(of: group) {
                $0.unfinishedDeletions
            }
            for (user, next) in own ?? SortedMap() { unfinished[user] = next }
        }
        guard let user = due(among: unfinished, requestTimeout: requestTimeout, at: now) else {
            return nil
        }
        return .account(AccountCommand(user, .delete))
    }

    /// - Parameter unfinished: for each deletion, the chat at which its next page begins.
    package mutating func due(
        among unfinished: SortedMap<UserID, ChatID>, requestTimeout: Duration, at now: Instant
    ) -> UserID? {
        let before: SortedMap<UserID, Progress> = watched
        watched = SortedMap()
        var first: UserID?
        for (user, next) in unfinished {
            var progress: Progress = Progress(next: next, since: now)
            if let known = before[user], known.isAbandoned || known.next == next {
                progress = known
            }
            // A caller waits for one page, and then for the commit of the next.
            progress.isAbandoned = progress.since + requestTimeout * 2 <= now
            watched[user] = progress
            if progress.isAbandoned, first == nil { first = user }
        }
        return first
    }
}
