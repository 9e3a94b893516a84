import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

extension ConversationHead {
    /// Converts a message group's row for a chat in a user's chat list (`ChatHead`) into the row
    /// that clients get (`ConversationHead`).
    ///
    /// - Parameter last: the chat's last entry; nil if the caller encodes that itself.
    init(_ head: ChatHead, last: ChatEntry?) {
        self.init(
            chat: head.chat, kind: head.kind, title: head.title.isEmpty ? nil : head.title,
            head: head.head, ord: head.ord, read: head.read)
        unread = head.unread
        membersVersion = head.membersVersion
        if let last { self.last = EntryFrame(last, chat: head.chat) }
        guard let details = head.details else { return }
        mentions = UInt64(details.mentions)
        users = details.others
        pins = details.pins
        if let message: ChatEntry = details.lastMessage {
            lastMessage = EntryFrame(message, chat: head.chat)
        }
        if let shared: GroupSettings = details.settings { groupSettings = shared }
        if let news = details.news { show(news) }
        guard head.kind == .group else { return }
        role = details.role
        membersCount = UInt64(details.membersCount)
    }

    /// Adds the time of the last activity, the counts of unread replies, and the preview.
    private mutating func show(_ news: RowNews) {
        (active, recount, hasMoreUnread) = (news.active, news.recount, news.hasMore)
        (repliesUnread, repliesMentions) = (UInt64(news.replies), UInt64(news.repliesMentions))
        guard !news.showsNewest else { return }
        preview = news.preview.map { .message(EntryFrame($0, chat: chat)) } ?? .nothing
    }

    /// Adds the user's own settings. It takes out the messages that the user has hidden from their
    /// own view by clearing the chat.
    mutating func apply(_ own: ChatSettings, to row: ChatHead) {
        settings = ConversationSettings(own)
        if row.hasLostAcceptance(own) { settings.requestedBy = nil }
        pins.removeAll { $0 <= own.hiddenThrough }
        if let seq = lastMessage?.seq, seq <= own.hiddenThrough { lastMessage = nil }
        // If the last entry edits a cleared message, remove its text too.
        guard last?.kind == .edit, let edit = row.last, edit.body != nil,
            edit.message <= own.hiddenThrough
        else { return }
        last = EntryFrame(edit.withheld, chat: chat)
    }
}

extension ChatHead {
    /// Whether the user has accepted a chat request, but the membership group still has it as open.
    /// A user accepts by writing in the chat or, in a group chat, by reading. A leader's crash can
    /// keep the membership group from being told.
    func hasLostAcceptance(_ settings: ChatSettings) -> Bool {
        settings.request?.isDeclined == false && details?.hasAnswered == true
    }
}

extension PageAnchor {
    init(_ position: PagePosition) {
        switch position {
        case .newest: self = .newest
        case .after(let seq): self = .after(seq)
        case .before(let seq): self = .before(seq)
        case .around(let seq): self = .at(seq)
        }
    }
}
