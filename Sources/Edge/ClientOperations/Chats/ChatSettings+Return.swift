public import Base
import ChatTypes
public import ClusterRequests
public import MembershipWire
public import MessageWire

extension ChatSettings {
    /// The row's `active` and its preview, if they have brought the chat back from the archive.
    func returnPoint(in row: ChatHead, at now: WallTime) -> ActivityPoint? {
        guard let archived = returnsAfter(at: now), let news = row.details?.news else { return nil }
        let newest = row.encodedLast?.kind == .message ? row.head : row.details?.lastMessage?.seq
        let preview = news.showsNewest ? newest : news.preview?.seq
        let point = ActivityPoint(time: news.active, seq: preview ?? .zero)
        return point > archived ? point : nil
    }

    /// Ends the archiving if the chat has returned. The result is the command that stores this.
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
    /// Asks for a row whose `active` leaves out the messages of these users.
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
