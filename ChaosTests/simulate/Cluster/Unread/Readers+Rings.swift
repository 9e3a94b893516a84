import Base
import ChatTypes
import FaultTesting

/// Which messages may notify the readers, and which must.
struct RingLedger {
    struct Notice: Hashable {
        let chat: ChatID
        let seq: SequenceNumber
        let user: UserID
    }

    /// The messages that may have been unread at some time, and so may notify.
    var allowed: Set<Notice> = []
    /// The messages that may have been read or not have counted at some time, and so need not
    /// notify.
    var optional: Set<Notice> = []
    /// How many of the hook's events were judged.
    var checkedCount = 0
}

/// Checks the readers' notifications; a message "rings" if it causes one. The readers have no
/// sockets, so they count as away, and the hook gets all their notifications.
extension Readers {
    /// Checks that only unread messages have rung. Call it after each change of the model.
    mutating func checkRings() throws(Violation) {
        for chat in chats {
            for reader in chat.readers { recordUnread(in: chat, for: reader) }
        }
        for event in cluster.hook.record.accepted[rings.checkedCount...] {
            rings.checkedCount += 1
            guard let reader = people.firstIndex(where: { $0.user == event.user }),
                let chat = chats.firstIndex(where: { $0.id == event.chat })
            else { continue }
            let notice = RingLedger.Notice(
                chat: event.chat, seq: event.seq, user: people[reader].user)
            guard rings.allowed.contains(notice) else {
                throw wrong("\(event.seq) rings, but was never unread", in: chat, for: reader)
            }
            cluster.count(.rings)
        }
    }

    private mutating func recordUnread(in chat: CountedChat, for reader: Int) {
        guard let member = chat.members[reader] else { return }
        for message in chat.messages[chat.index(of: member.allThreads.read.next)...] {
            // The view begins at the message's time, because the message may have rung before it
            // expired, however long the call has taken.
            let view = view(of: reader, during: min(message.time, world.wall)...world.wall)
            let notice = RingLedger.Notice(
                chat: chat.id, seq: message.seq, user: people[reader].user)
            let isUnread = chat.isUnread(message, in: view)
            if isUnread != .no { rings.allowed.insert(notice) }
            if isUnread != .yes || message.end != nil || cluster.hook.record.since == nil {
                rings.optional.insert(notice)
            }
        }
    }

    /// A reply must ring even if the reader's position in the main conversation passes it before
    /// the notification is made. This sets up that case.
    mutating func ringInReadChat() throws(Violation) {
        let pairs = chats[0].readers.dropFirst().filter { blocks[$0][Self.owner] == .no }
        guard let reader = pairs.first else { return }
        try setTimer(of: 0, to: 0)
        try post(CountedChat.Draft(author: reader), to: 0)
        try checkRings()
        // Waits for earlier notifications, so that none of them can stand in for that of the reply.
        try awaitRings()
        let first = chats[0].messages.last?.seq
        try post(CountedChat.Draft(author: Self.owner, thread: first), to: 0)
        try checkRings()
        try mark(chats[0].head, in: .withoutReplies, of: 0, by: reader)
    }

    /// Checks that each message that has been unread ever since it came has rung, or that a later
    /// one of its chat has.
    mutating func awaitRings() throws(Violation) {
        for _ in 0..<240 where missingRing() != nil {
            pass(nanoseconds: 250 * Nanoseconds.millisecond)
        }
        try checkRings()
        if let missing = missingRing() { throw missing }
    }

    private func missingRing() -> Violation? {
        let now = world.wall
        for (index, chat) in chats.enumerated() {
            for reader in chat.readers {
                let (user, view) = (people[reader].user, view(of: reader, during: now...now))
                let due = chat.messages.last {
                    chat.isUnread($0, in: view) == .yes
                        && !rings.optional.contains(
                            RingLedger.Notice(chat: chat.id, seq: $0.seq, user: user))
                }
                guard let due,
                    !cluster.hook.record.accepted.contains(where: {
                        $0.user == user && $0.chat == chat.id && $0.seq >= due.seq
                    })
                else { continue }
                return wrong("\(due.seq) is unread, but has not rung", in: index, for: reader)
            }
        }
        return nil
    }
}
