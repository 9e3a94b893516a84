import Base
import MessageWire

/// What is unread in one group chat, worked out from all its messages. It forgets nothing.
struct UnreadModel {
    struct Message {
        let seq: UInt64
        let author: UInt64
        let thread: UInt64?
        let end: Int64
        /// The mentioned users; nil if the message mentions all.
        var named: [UInt64]?
        var isDeleted = false

        func mentions(_ user: UInt64) -> Bool { named?.contains(user) ?? true }
    }

    struct Member {
        let joined: UInt64
        var read: UInt64
        var allThreadsRead: UInt64
        /// The next five fields identify each thread by its first message.
        var threadsRead: [UInt64: UInt64] = [:]
        var followsFrom: [UInt64: UInt64] = [:]
        /// The author of a first message that mentions the member by name, and the first reply.
        var firstMentions: [UInt64: (author: UInt64, from: UInt64)] = [:]
        var unfollowed: Set<UInt64> = []
        /// The threads for which the chat may have needed a position.
        var touched: Set<UInt64> = []

        init(joined: UInt64) { (self.joined, read, allThreadsRead) = (joined, joined, joined) }

        func position(in thread: UInt64?) -> UInt64 {
            thread.map { max(threadsRead[$0] ?? 0, allThreadsRead) } ?? read
        }

        mutating func follow(_ thread: UInt64, from seq: UInt64) {
            followsFrom[thread] = followsFrom[thread] ?? seq
            unfollowed.remove(thread)
            touched.insert(thread)
        }
    }

    var isFifthFormat = false
    var head: UInt64 = 1
    var messages: [Message] = []
    var members: [UInt64: Member] = [1, 2, 3].reduce(into: [:]) { $0[$1] = Member(joined: 1) }

    mutating func add(_ message: Message) {
        head = message.seq
        messages.append(message)
        recordMentions(in: message)
        guard let thread = message.thread else { return }
        for writer in messages.filter({ $0.seq == thread || $0.thread == thread }).map(\.author)
        where writer == message.author || members[writer]?.unfollowed.contains(thread) == false {
            members[writer]?.follow(thread, from: head)
        }
        guard isFifthFormat, messages.count(where: { $0.thread == thread }) == 1,
            let first = messages.first(where: { $0.seq == thread })
        else { return }
        for user in first.named ?? [] where members[user]?.unfollowed.contains(thread) == false {
            members[user]?.firstMentions[thread] = (first.author, head)
            members[user]?.touched.insert(thread)
        }
    }

    /// Call it when the newest entry is the message, or an edit of it.
    mutating func recordMentions(in message: Message) {
        guard let thread = message.thread else { return }
        for (user, member) in members
        where message.mentions(user) && user != message.author && message.seq > member.joined {
            members[user]?.touched.insert(thread)
            let staysAway =
                member.unfollowed.contains(thread) && message.seq <= member.position(in: thread)
            if message.named != nil, !staysAway { members[user]?.follow(thread, from: head) }
        }
    }

    mutating func record(_ mark: Mark) {
        guard var member = members[mark.user.rawValue] else { return }
        member.read = max(member.read, min(mark.read?.rawValue ?? 0, head))
        let through = min(mark.threadRead?.rawValue ?? 0, head)
        if let thread = mark.thread?.rawValue {
            member.threadsRead[thread] = max(member.threadsRead[thread] ?? 0, through)
            member.touched.insert(thread)
        } else {
            member.allThreadsRead = max(member.allThreadsRead, through)
        }
        members[mark.user.rawValue] = member
    }

    mutating func record(_ following: Following) {
        let (user, thread) = (following.user.rawValue, following.thread.rawValue)
        members[user]?.follow(thread, from: head + 1)
        guard !following.isOn else { return }
        members[user]?.followsFrom[thread] = nil
        members[user]?.firstMentions[thread] = nil
        members[user]?.unfollowed.insert(thread)
        members[user]?.threadsRead[thread] = head
    }

    func unread(for user: UInt64, without hidden: HiddenMessages, at now: Int64) -> [Message] {
        guard let member = members[user] else { return [] }
        return messages.filter { message in
            let isFollowed = message.thread.map { message.seq >= member.followsFrom[$0] ?? .max }
            let isNamedInFirst = message.thread.flatMap { member.firstMentions[$0] }.map {
                message.seq >= $0.from && !hidden.blocked.contains(UserID($0.author))
            }
            return message.seq > max(member.position(in: message.thread), hidden.cleared.rawValue)
                && message.author != user && !hidden.blocked.contains(UserID(message.author))
                && !message.isDeleted && now < message.end
                && (isFollowed != false || isNamedInFirst == true || message.mentions(user))
        }
    }

    /// Whether the member has read all but the newest `count` messages, in the main conversation
    /// and in each thread of `touched`.
    func isCaughtUp(_ member: Member, but count: Int) -> Bool {
        messages.dropLast(count).allSatisfy {
            $0.seq <= member.position(in: $0.thread)
                || $0.thread.map(member.touched.contains) == false
        }
    }
}
