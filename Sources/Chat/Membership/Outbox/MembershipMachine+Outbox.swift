public import Base
public import ChatTypes
internal import MembershipWire
internal import Settings

// The outbox. The changes of a chat are numbered by its version, and the leader sends them to the
// chat's message group one at a time. An `index` is a chat's position in `chats`.
extension MembershipMachine {
    /// The chats that have changes in the outbox, ascending.
    public var chatsInOutbox: [ChatID] { pendingChats.chats(after: ChatID(0), limit: .max) }

    /// The change that the chat's message group must apply next; nil if the outbox has none.
    public func nextChange(of chat: ChatID) -> MembershipChange? {
        index(of: chat).flatMap { chats[$0].announced }
    }

    /// Adds a change to the chat's outbox, and returns its version. If no earlier change is
    /// waiting, it also announces the change, which tells the leader to send it.
    mutating func decide(
        _ action: MembershipChange.Action, by actor: UserID, in index: Int,
        into effects: inout [MembershipEffect]
    ) -> UInt64 {
        let chat: ChatID = chats.read(at: index) { $0.chat }
        let isFirst: Bool = chats.read(at: index) { $0.pending.isEmpty }
        let version = chats[index].decide(action, by: actor, importTime: importTime)
        outboxCount += 1
        // If there are several membership groups, the reply lists the unfinished work that the
        // command has caused (`consequences`), and the caller waits for it.
        if isDivided { consequences.append(.change(chat, version: version)) }
        if isFirst {
            pendingChats.insert(chat)
            announce(index, into: &effects)
        }
        return version
    }

    /// The message group has applied a change, so the chat's next change is announced.
    mutating func settle(
        _ chat: ChatID, version: UInt64, at seq: SequenceNumber,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let index = index(of: chat) else { return .refused(.notFound) }
        let last = UInt64(chats[index].delivered.count)
        if version > 0, version <= last { return .recorded }
        guard version == last + 1, !chats[index].pending.isEmpty else {
            return .refused(.invalidField("version"))
        }
        let settled = chats[index].pending[0].action
        chats[index].settle(at: seq)
        // Tell the devices of those who have left, unless they have been added again since.
        for user in settled.leavers where chats[index].memberIndex(of: user) == nil {
            send(.left(chat, by: user), into: &effects)
        }
        outboxCount -= 1
        if chats[index].pending.isEmpty {
            pendingChats.remove(chat)
            if isPlanted(.settledChatStaysPending) { pendingChats.insert(chat) }
        } else {
            announce(index, into: &effects)
        }
        return .recorded
    }

    /// The reply to the command `awaitChanges`, with which a caller learns which change to wait
    /// for. Among the chats in this range, it finds the last one with a pending change by this
    /// user, and names that chat's latest change.
    func lastPendingChange(by user: UserID, after first: ChatID, through last: ChatID)
        -> MembershipReply
    {
        let limit = Int(clamping: last.rawValue - min(first, last).rawValue)
        for chat in pendingChats.chats(after: first, limit: limit).reversed() where chat <= last {
            guard let index = index(of: chat),
                chats[index].pending.contains(where: { $0.actor == user })
            else { continue }
            return chats[index].reply(version: chats[index].version, isNew: false)
        }
        return .recorded
    }

    private func announce(_ index: Int, into effects: inout [MembershipEffect]) {
        let next: MembershipChange? = chats.read(at: index) { $0.announced }
        if let change = next { effects.append(.outbox(change)) }
    }
}
