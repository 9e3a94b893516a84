import Base
import ChatTypes
import ChatWire
import FaultTesting

/// The model of one chat of the `Readers`: its whole log, and the positions of its members. It
/// takes the order and the times of entries from the log, and all else from the requests.
///
/// A real chat counts exactly only within its recent messages (the "recent list"), and keeps a
/// member's position in only a few threads. Beyond these limits the model knows only bounds, so
/// many of its facts are a `Certainty`.
///
/// Readers are named by their indexes in `Readers.people`.
///
/// The *older* messages are those before the recent ones. Where a count has only bounds, it may:
///
/// - include a message that expires within 50 ms of the request, or not;
/// - include older messages that have expired or are of a blocked user, unless all are;
/// - include every older message after a mark or clearing that lies among them, and in a thread
///   every later entry;
/// - take all older messages of the main conversation or a thread as one, if the row has
///   `unread_more` and the member has blocked somebody;
/// - leave out a thread if the member has two newer unread ones;
/// - obey a late copy of a call to follow that had no answer.
struct CountedChat {
    enum Kind { case group, direct, sealed }

    /// What a request asks to add.
    struct Draft {
        let author: Int
        var thread: SequenceNumber?
        var named: [Int] = []
        var mentionsAll = false
        var isCommit = false
        var isImport = false
        /// The message that it deletes.
        var target: SequenceNumber?
        var seen: (seq: SequenceNumber, readScopes: ThreadFilter)?
        /// Whether each reader had blocked the author, as far as the node knew.
        var blockers: [Certainty] = []
    }

    struct Message {
        let seq: SequenceNumber
        let draft: Draft
        let time: WallTime
        let end: WallTime?
        var isDeleted = false
        /// Whether the message was relevant to each reader when it came, ignoring blocks of its
        /// author.
        var concerns = [Certainty](repeating: .no, count: Readers.count)
        /// The same, for a reader who has blocked the author of the thread's first message. A
        /// mention in that first message then does not count.
        var concernsWithoutFirstMention = [Certainty](repeating: .yes, count: Readers.count)
        var mentions = [Certainty](repeating: .no, count: Readers.count)

        /// The thread whose position marks the message as read; nil for the main conversation.
        var readScope: SequenceNumber? { draft.thread }
        var canBeUnread: Bool { !draft.isCommit && !draft.isImport }
    }

    struct Position {
        var read = SequenceNumber.zero
        /// Whether the position was set among messages that may already have left the recent list.
        /// The count after such a position is not exact.
        var isRough = false
    }

    struct Thread {
        var position = Position()
        /// Whether the member follows because of a call or a mention. Nil if only the member's own
        /// messages decide.
        var following: Certainty?
        /// Whether the thread's first message mentions the member, who then follows unless its
        /// author is blocked.
        var firstMention = Certainty.no
        /// Whether the real chat certainly stores the member's position in this thread now.
        var isOpen = false
        /// Whether the real chat may have dropped that position, to make room for another thread.
        var mayBeDropped = false
        var wasUnfollowed = false
        /// The chat's head at the member's last call for the thread, or at its last relevant reply.
        var lastUse = SequenceNumber.zero
    }

    struct Member {
        let joined: SequenceNumber
        var main: Position
        var allThreads: Position
        var threads = SortedMap<SequenceNumber, Thread>()
        var cleared = SequenceNumber.zero
    }

    let id: ChatID
    let kind: Kind
    let users: [UserID]
    /// How far a leader with a wrong clock may move the group's time ahead.
    var leadMilliseconds: Int64 = 0
    /// The drafts that are not in the log yet, by their client ids.
    var drafts: [String: Draft] = [:]
    var members = [Member?](repeating: nil, count: Readers.count)
    /// For each reader, the threads that a late copy of an unanswered call may still make the
    /// reader follow or unfollow.
    var unsettled = [[SequenceNumber]](repeating: [], count: Readers.count)
    /// The messages, by ascending `seq`.
    var messages: [Message] = []
    private(set) var head = SequenceNumber.zero
    private(set) var lastTime = WallTime(milliseconds: 0)
    /// The time of the newest join or message outside threads, for each of the last two authors.
    /// The newer one comes first. The chat's creation has no author.
    private(set) var latest: [(author: Int?, time: WallTime)] = []
    private var expireSeconds: Int64 = 0

    init(_ id: ChatID, _ kind: Kind, users: [UserID]) {
        (self.id, self.kind, self.users) = (id, kind, users)
    }

    var path: String { "/v1/chats/\(id.rawValue)" }
    var readers: [Int] { members.indices.filter { members[$0] != nil } }

    func index(of seq: SequenceNumber) -> Int {
        messages.indices.lowerBound { messages[$0].seq < seq }
    }

    // MARK: The log

    /// Takes the next entry of the log.
    mutating func append(_ entry: EntryFrame) throws(Violation) {
        guard entry.seq == head.next, let author = users.firstIndex(of: entry.from) else {
            throw Violation("SequenceIsGapless", "\(id):\(entry.seq) follows \(head)")
        }
        (head, lastTime) = (entry.seq, entry.time)
        if let seconds = entry.settings?.expireSeconds { expireSeconds = Int64(seconds) }
        let named = entry.users.compactMap(users.firstIndex)
        switch entry.kind {
        case .join:
            let start = Position(read: head)
            for reader in named {
                members[reader] = Member(joined: head, main: start, allThreads: start)
            }
            recordActivity(of: head.rawValue == 1 ? nil : author)
        case .leave: for reader in named { members[reader] = nil }
        case .message, .delete:
            let own = entry.clientID.flatMap { drafts.removeValue(forKey: "\($0)") }
            guard let draft = own ?? drafts.removeValue(forKey: Self.importID) else {
                throw Violation("NoDuplicate", "no request is left for \(id):\(head)")
            }
            append(draft)
        case .edit, .react, .role, .title, .pin, .settings: return
        }
    }

    /// The key in `drafts` of an imported entry, which has no client id.
    static let importID = "import"

    private mutating func append(_ draft: Draft) {
        if let (seq, readScopes) = draft.seen { mark(seq, in: readScopes, by: draft.author) }
        if let target = draft.target { return messages[index(of: target)].isDeleted = true }
        let expires = expireSeconds > 0 && !draft.isCommit
        var message = Message(
            seq: head, draft: draft, time: lastTime,
            end: expires ? lastTime.adding(milliseconds: expireSeconds * 1_000) : nil)
        for reader in readers where message.canBeUnread { address(&message, to: reader) }
        messages.append(message)
        if draft.thread == nil, !draft.isCommit { recordActivity(of: draft.author) }
        guard let first = message.readScope, message.canBeUnread else { return }
        for reader in readers where reader == draft.author || message.concerns[reader] != .no {
            let isCertain = reader == draft.author || message.concerns[reader] == .yes
            makeRoom(for: first, of: reader, after: draft.author)
            if isCertain { members[reader]?.threads[first]?.isOpen = true }
        }
    }

    private mutating func address(_ message: inout Message, to reader: Int) {
        let draft = message.draft
        let isHeard = draft.blockers[reader].opposite
        let isNamed = min(Certainty(draft.named.contains(reader)), isHeard)
        if let first = draft.thread {
            let begins: Certainty = reader == draft.author ? .yes : isNamed
            if begins != .no {
                let following = max(begins, follows(first, reader))
                members[reader]?.threads[first, default: Thread()].following = following
            }
        }
        guard reader != draft.author else { return }
        message.mentions[reader] = draft.mentionsAll ? isHeard : isNamed
        guard let first = message.readScope else { return message.concerns[reader] = .yes }
        recordFirstMention(of: reader, in: first)
        let otherwise = max(follows(first, reader), message.mentions[reader])
        message.concernsWithoutFirstMention[reader] = otherwise
        message.concerns[reader] = max(otherwise, followsByFirstMention(first, reader))
    }

    /// Records that the thread's first message mentions the reader. Call it before a reply is
    /// added. It acts only at the first reply, before which no reader follows or unfollows the
    /// thread.
    private mutating func recordFirstMention(of reader: Int, in first: SequenceNumber) {
        let later = messages[index(of: first)...]
        guard later.first?.draft.named.contains(reader) == true, follows(first, reader) != .yes,
            !later.contains(where: { $0.draft.thread == first })
        else { return }
        members[reader]?.threads[first, default: Thread()].firstMention = .yes
    }

    private mutating func recordActivity(of author: Int?) {
        latest = [(author, lastTime)] + latest.filter { $0.author != author }.prefix(1)
    }

    // MARK: Positions

    mutating func mark(_ seq: SequenceNumber, in readScopes: ThreadFilter, by reader: Int) {
        guard var member = members[reader] else { return }
        let moved = Position(read: seq, isRough: seq < newestOlder)
        func raise(_ position: inout Position) { if seq > position.read { position = moved } }
        switch readScopes {
        case .everything:
            raise(&member.main)
            raise(&member.allThreads)
        case .withoutReplies: raise(&member.main)
        case .replies(let first):
            if seq > first { raise(&member.threads[first, default: Thread()].position) }
        }
        members[reader] = member
        guard case .replies(let first) = readScopes else { return }
        // If there is no room, the real chat may keep its other positions and not store this mark.
        if makeRoom(for: first, of: reader) { members[reader]?.threads[first]?.mayBeDropped = true }
    }

    /// The member's read position in a thread, or with nil in the main conversation.
    func position(of member: Member, in readScope: SequenceNumber?) -> Position {
        guard let readScope else { return member.main }
        let own = member.threads[readScope]?.position ?? Position()
        return own.read > member.allThreads.read ? own : member.allThreads
    }

    /// The newest message that may have left the recent list.
    var newestOlder: SequenceNumber {
        var recentCount = 0
        for message in messages.reversed() {
            if recentCount == Readers.recentMessagesCount { return message.seq }
            if message.canBeUnread { recentCount += 1 }
        }
        return .zero
    }

    // MARK: Following

    func follows(_ first: SequenceNumber, _ reader: Int) -> Certainty {
        guard !unsettled[reader].contains(first) else { return .maybe }
        return members[reader]?.threads[first]?.following ?? followsByDefault(first, reader)
    }

    func followsByFirstMention(_ first: SequenceNumber, _ reader: Int) -> Certainty {
        guard let thread = members[reader]?.threads[first], !thread.wasUnfollowed else {
            return .no
        }
        let isCertain = !thread.mayBeDropped && unsettled[reader].isEmpty
        return min(thread.firstMention, isCertain ? .yes : .maybe)
    }

    private func followsByDefault(_ first: SequenceNumber, _ reader: Int) -> Certainty {
        Certainty(
            kind == .direct
                || messages[index(of: first)...].contains {
                    $0.draft.author == reader && ($0.seq == first || $0.draft.thread == first)
                })
    }

    mutating func setFollowing(_ isFollowing: Bool, of first: SequenceNumber, by reader: Int) {
        members[reader]?.threads[first, default: Thread()].following = Certainty(isFollowing)
        makeRoom(for: first, of: reader)
        members[reader]?.threads[first]?.isOpen = true
        guard !isFollowing else { return }
        members[reader]?.threads[first]?.wasUnfollowed = true
        mark(head, in: .replies(to: first), by: reader)
    }

    /// Records that the reader needs a position in the thread `first`, and marks the threads that
    /// the real chat may drop for it.
    ///
    /// A chat stores only a few thread positions for a member. Any thread that is read may lose its
    /// position, and with it the member's choice to follow. An unread thread loses its position
    /// only to newer unread ones, or to another reply by one of its authors. Its replies then no
    /// longer count.
    ///
    /// - Parameter author: the author of the reply that needs the room.
    /// - Returns: whether there may have been no room.
    @discardableResult
    private mutating func makeRoom(
        for first: SequenceNumber, of reader: Int, after author: Int? = nil
    ) -> Bool {
        members[reader]?.threads[first, default: Thread()].lastUse = head
        guard let member = members[reader], member.threads[first]?.isOpen == false,
            member.threads.count > Readers.threadPositionsMaximum
        else { return false }
        let waiting = member.threads.map { thread, state in
            let read = position(of: member, in: thread).read
            let replies = messages.indices[index(of: read.next)...].filter {
                messages[$0].readScope == thread && messages[$0].concerns[reader] != .no
            }
            return (thread: thread, lastUse: state.lastUse, replies: replies)
        }
        for (thread, _, replies) in waiting where thread != first {
            let unread = replies.lazy.map { [messages] in messages[$0] }
                .last { $0.concerns[reader] == .yes && !$0.isDeleted }
            if let unread {
                let isOfAuthor = replies.contains { messages[$0].draft.author == author }
                let newer = waiting.count { other in
                    let isNewer =
                        !other.replies.isEmpty && (isOfAuthor || other.lastUse >= unread.seq)
                    return other.thread != thread && (other.thread == first || isNewer)
                }
                guard newer >= Readers.threadPositionsMaximum else { continue }
            }
            let following = follows(thread, reader).blurred(with: followsByDefault(thread, reader))
            members[reader]?.threads[thread]?.following = following
            members[reader]?.threads[thread]?.mayBeDropped = true
            members[reader]?.threads[thread]?.isOpen = false
            for reply in replies { messages[reply].concerns[reader] = .maybe }
        }
        return true
    }
}
