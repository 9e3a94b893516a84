public import Base
import ChatTypes
public import ClusterRequests
public import MembershipWire
public import MessageWire

/// A user can archive a chat until its next message. The chat then *returns* to the user's list.
/// The user's account stores the point at which the chat was archived, but a new message does not
/// change the account. Only the chat's row in the chat list shows that message, so the gateway
/// compares the two.
///
/// Chat lists and unread totals do that when they are read, so a send writes nothing more. The
/// stored time is that of the chat's newest entry and not that of a clock, because the clocks of
/// two groups may differ. Only if the chat's group is unavailable does the node use its own time.
/// Entries can share a time, so the entry's `seq` is stored too, and a later message of the same
/// time also brings the chat back.
extension ChatSettings {
    /// If activity in the chat has brought it back from the user's archive, returns the point of
    /// that activity: the row's time of last activity (`active`), and the `seq` of the message that
    /// the row shows as its preview. Otherwise returns nil.
    func returnPoint(in row: ChatHead, at now: WallTime) -> ActivityPoint? {
        guard let archived = returnsAfter(at: now), let news = row.details?.news else { return nil }
        let newest = row.encodedLast?.kind == .message ? row.head : row.details?.lastMessage?.seq
        let preview = news.showsNewest ? newest : news.preview?.seq
        let point = ActivityPoint(time: news.active, seq: preview ?? .zero)
        return point > archived ? point : nil
    }

    /// Unarchives the chat in these settings if new activity has brought it back. Returns the
    /// command that stores this change in the user's account; nil if nothing has changed.
    public mutating func recordReturn(in row: ChatHead, of user: UserID, at now: WallTime)
        -> ClusterRequest?
    {
        guard let point = returnPoint(in: row, at: now) else { return nil }
        var change = ChatSettingsChange()
        change.returnedAt = point
        apply(change)
        return .decide(.account(AccountCommand(user, .setChat(row.chat, change))))
    }
}

extension ClusterRequest {
    /// Asks for the chat's row in the user's chat list. Messages of the `blocked` users do not
    /// count for its `active` time.
    public static func row(of chat: ChatID, for user: UserID, blocking blocked: [UserID]) -> Self {
        .query(.shownRow(chat: chat, user: user, cleared: .zero, blocked: blocked), chat: chat)
    }
}

extension ClusterResponse {
    /// The answer to `ClusterRequest.row`.
    public var row: ChatHead? {
        if case .page(.listIn(_, _, let rows, _, _)) = self { rows.first } else { nil }
    }
}
