import Base
import ChatTypes
import ChatWire
import FaultTesting

/// The model of one chat of the `Readers`: its whole log, and the positions of its members. It
/// takes the order and the times of entries from the log, and all else from the requests.
///
/// Readers are named by their places in `Readers.people`.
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
        /// Whether each reader had blocked the author, as far as the node has learnt it.
        var blockers: [Certainty] = []
    }

    struct Message {
        let seq: SequenceNumber
        let draft: Draft
        let time: WallTime
        let end: WallTime?
        var isDeleted = false
        /// For each reader: whether it concerned her when it came, blocks of its author aside.
        var concerns = [Certainty](repeating: .no, count: Readers.count)
        /// The same if she has blocked the author of its thread's first message.
        var concernsWithoutFirstMention = [Certainty](repeating: .yes, count: Readers.count)
        var mentions = [Certainty](repeating: .no, count: Readers.count)

        /// The thread whose position reads it; nil for the main position.
        var readScope: SequenceNumber? { draft.thread }
        var canBeUnread: Bool { !draft.isCommit && !draft.isImport }
    }

    struct Position {
        var read = SequenceNumber.zero
        /// Whether it was set before a message that may have left the recent list.
        var isRough = false
    }

    struct Thread {
        var position = Position()
        /// Whether she follows by a call or a mention. Nil if only her own messages decide.
        var following: Certainty?
        /// Whether she follows because the first message names her, unless she blocks its author.
        var firstMention = Certainty.no
        /// Whether the chat certainly has her position now.
        var isOpen = false
        /// Whether it may have dropped one, to make room for another.
        var mayBeDropped = false
        var wasUnfollowed = false
        /// The head at her last call for the thread, or at its last reply to her.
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
    /// The drafts that are not in the log yet, by their ids. Only for lookups.
    var drafts: [String: Draft] = [:]
    var members = [Member?](repeating: nil, count: Readers.count)
    /// The threads in which a late copy of a reader's call may change her following at any time.
    var unsettled = [[SequenceNumber]](repeating: [], count: Readers.count)
    /// Ascending.
    var messages: [Message] = []
    private(set) var head = SequenceNumber.zero
    private(set) var lastTime = WallTime(milliseconds: 0)
    /// The newest join or main message of each of the last two authors, the newer one first. The
    /// creation has no author.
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

    /// The key in `drafts` of an imported entry, which has no id of a client.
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

    /// Call it before a reply is added. Readers make no choice about a thread without replies.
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
        // The mark is not stored if all her positions are worth more.
        if makeRoom(for: first, of: reader) { members[reader]?.threads[first]?.mayBeDropped = true }
    }

    /// Her position in a thread, or with nil in the main column.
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

    /// A member has few positions in a chat. Any read thread may lose its own, and with it her
    /// choice. An unread one loses it only to newer unread ones, or to another reply of one of its
    /// authors, and then no longer counts.
    ///
    /// - Parameter author: of the reply that needs the room.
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
