import Base
import FaultTesting

/// The model of one chat of the `Phones`. By the rules of the manual, it says which messages are
/// unread, which count for the badge, and which must ring (cause a notification). Users are named
/// by their indexes in `Phones.users`.
struct PhoneChat {
    /// Whether a message is relevant to a member, and so can be unread and can ring.
    enum Concern: Equatable {
        case never, always
        /// Relevant unless the member has blocked this user, who mentioned the member in the
        /// thread's first message.
        case unlessBlocking(Int)
    }

    /// When a message must have rung for a member.
    enum Duty { case never, atOnce, afterPresence }

    struct Message {
        let seq: SequenceNumber
        let author: Int
        let thread: SequenceNumber?
        let named: Int?
        /// From the first attempt to the answer.
        let times: ClosedRange<WorldTime>
        var isDeleted = false
        /// Whether the mention of `named` counts, because that user had not blocked the author.
        var isMention = false
        var concerns = [Concern](repeating: .never, count: Phones.count)
        var duties = [Duty](repeating: .never, count: Phones.count)
    }

    struct Thread {
        var read = SequenceNumber.zero
        /// Nil if only the member's own messages decide whether the member follows.
        var isFollowing: Bool?
        var isNamedFirst = false
    }

    enum Archiving: Equatable {
        case off, lasting
        case untilMessage(after: SequenceNumber)
    }

    struct Member {
        let joined: SequenceNumber
        /// The positions of the member's own marks; zero before the first.
        var read = SequenceNumber.zero
        var threadsRead = SequenceNumber.zero
        var threads = SortedMap<SequenceNumber, Thread>()
        var cleared = SequenceNumber.zero
        var isMuted = false
        var isMentionsOnly = false
        var archiving = Archiving.off

        func position(in thread: SequenceNumber?) -> SequenceNumber {
            thread.map { max(threadsRead, threads[$0]?.read ?? .zero) } ?? read
        }
    }

    let id: ChatID
    let isDirect: Bool
    var members = [Member?](repeating: nil, count: Phones.count)
    var messages: [Message] = []
    var head = SequenceNumber(1)
    /// When the last call returned that may have taken the chat out of a member's archive.
    var activeAt = WorldTime.start
    /// Whether a late copy of an unanswered call may still arrive. Nobody acts in the chat
    /// meanwhile, so that the copy changes nothing.
    var isFrozen = false

    var path: String { "/v1/chats/\(id.rawValue)" }
    var users: [Int] { members.indices.filter { members[$0] != nil } }

    /// The messages that the user can read, and that are not deleted.
    func messages(for user: Int) -> [Message] {
        messages.filter { !$0.isDeleted && $0.seq > members[user]?.joined ?? head }
    }

    func hasReplies(_ first: SequenceNumber) -> Bool { messages.contains { $0.thread == first } }

    mutating func append(_ message: Message) {
        var message = message
        for user in users {
            let concern = follow(message, as: user)
            if user != message.author { message.concerns[user] = concern }
        }
        messages.append(message)
        (head, activeAt) = (message.seq, message.times.upperBound)
    }

    private mutating func follow(_ reply: Message, as user: Int) -> Concern {
        guard let first = messages.first(where: { $0.seq == reply.thread }) else { return .always }
        var thread = members[user]?.threads[first.seq] ?? Thread()
        defer { members[user]?.threads[first.seq] = thread }
        if user == reply.author || user == reply.named && reply.isMention {
            thread.isFollowing = true
        }
        let hasWritten = messages.contains { $0.author == user && $0.thread ?? $0.seq == first.seq }
        if thread.isFollowing ?? (isDirect || hasWritten) { return .always }
        if first.named == user, !hasReplies(first.seq) { thread.isNamedFirst = true }
        return thread.isNamedFirst && thread.isFollowing == nil
            ? .unlessBlocking(first.author) : .never
    }

    /// Whether the message counts as unread for the user.
    ///
    /// - Parameter blocks: whether the user has blocked each user.
    func isUnread(_ message: Message, for user: Int, blocks: [Bool]) -> Bool {
        guard let member = members[user], !message.isDeleted, !blocks[message.author],
            message.seq > max(member.joined, member.cleared, member.position(in: message.thread))
        else { return false }
        return switch message.concerns[user] {
        case .never: false
        case .always: true
        case .unlessBlocking(let author): !blocks[author]
        }
    }

    func shouldRing(_ message: Message, for user: Int, blocks: [Bool]) -> Bool {
        guard let member = members[user], !member.isMuted else { return false }
        return isUnread(message, for: user, blocks: blocks)
            && (!member.isMentionsOnly || message.named == user && message.isMention)
    }
}
