import Base
import ChatTypes
import ChatWire
import ClientOperations
import MessageWire

/// The pushes of a session: the entries, gaps and changes that the server sends without a request.
/// It numbers them, and queues those that the socket cannot take yet.
///
/// A slow client must not fill the node's memory. While the socket keeps up, pushes are sent at
/// once. Otherwise they wait here, as references to bytes that all receivers share. If they exceed
/// the limit, the entries of the chat with the most bytes **collapse**: one `gap` frame replaces
/// them, and the client fetches them later. A push gets its number only when it is sent, so the
/// numbers are consecutive.
struct ClientSession: Sendable {
    /// A numbered frame without its number.
    enum Push: Hashable, Sendable {
        /// `tail` is the encoded frame after its fields `op` and `push`, which all receivers share.
        case entry(chat: ChatID, seq: SequenceNumber, tail: Bytes)
        /// Like `entry`, for an edit or an entry that expires. `PushedEntry` says which message's
        /// text it carries and when that expires, so that a gap can replace an outdated push.
        /// Indirect, so that pushes stay small.
        indirect case described(chat: ChatID, seq: SequenceNumber, tail: Bytes, PushedEntry)
        /// Tells the client to fetch the chat's entries up to `head`.
        case gap(chat: ChatID, head: SequenceNumber)
        /// Indirect, since sessions keep many pushes and nearly all are entries.
        indirect case change(UserChange)

        static func added(to chat: ChatID) -> Push {
            .change(.chat(ConversationChange(chat: chat, change: .added)))
        }

        static func removed(from chat: ChatID) -> Push {
            .change(.chat(ConversationChange(chat: chat, change: .removed)))
        }

        /// - Parameters:
        ///   - threadRead: how far the user has now read all threads, if that has changed.
        ///   - left: what is still unread.
        static func read(
            _ chat: ChatID, through seq: SequenceNumber, threadRead: SequenceNumber? = nil,
            left: UnreadCounts? = nil
        ) -> Push {
            var change = ConversationChange(of: chat, read: seq, left: left)
            change.threadRead = threadRead
            return .change(.chat(change))
        }

        static func thread(
            _ update: ThreadUpdate, for member: ThreadUpdate.Member, left: UnreadCounts?
        ) -> Push {
            var change = ConversationChange(of: update.chat, read: member.read, left: left)
            (change.thread, change.threadRead) = (update.thread, member.state.read)
            if update.thread != nil { change.threadState = member.state }
            return .change(.chat(change))
        }
    }

    let id: ClientSessionID
    let identity: Identity
    /// A node announces to the other nodes which users are connected to it, and numbers these
    /// announcements. This is the number of the one for this session's user.
    let change: UInt64
    /// Whether the session gets pushes yet. Until the other nodes have acknowledged that
    /// announcement, they may leave some of the user's entries out of what they stream to this
    /// node.
    private(set) var isReceiving = false
    /// The pushes that were sent and are not acknowledged yet.
    private(set) var sent = SentPushes()
    private var queue: [Push] = []
    /// The index of the first push in `queue` that is not sent yet.
    private var front = 0
    private var queuedBytes = 0
    /// The bytes of entries in the queue, by chat.
    private var entryBytes: SortedMap<ChatID, Int> = SortedMap()
    /// For each chat with a gap in the queue, the last `seq` that the gap covers.
    private var gaps: SortedMap<ChatID, SequenceNumber> = SortedMap()

    /// The size that is counted for a gap or a change, and for the start of an entry's frame.
    private static let smallPushBytes = 96

    init(_ id: ClientSessionID, of identity: Identity, change: UInt64) {
        self.id = id
        self.identity = identity
        self.change = change
    }

    mutating func beginReceiving() { isReceiving = true }

    mutating func acknowledge(through push: UInt64) { sent.acknowledge(through: push) }

    var user: UserID { identity.user }
    var hasWaiting: Bool { front < queue.count }
    var waitingCount: Int { queue.count - front }
    /// The waiting bytes that cannot collapse.
    var fixedBytes: Int { queuedBytes - entryBytes.values.reduce(0, +) }

    /// Returns the number for a push that is sent at once; nil if others wait or the session
    /// receives nothing yet.
    mutating func takeNumber(for push: Push) -> UInt64? {
        guard isReceiving, !hasWaiting else { return nil }
        return sent.add(push)
    }

    /// Copies bytes for a push that no other session gets.
    mutating func copy(_ bytes: Bytes) -> Bytes { hasWaiting ? bytes.detached() : sent.copy(bytes) }

    // MARK: - Waiting

    /// Queues a push. Returns how many entries collapsed.
    ///
    /// - Parameter limit: the most bytes that may wait here.
    mutating func enqueue(_ new: Push, limit: Int) -> Int {
        switch new {
        case .entry(let chat, let seq, let tail), .described(let chat, let seq, let tail, _):
            if gaps.update(chat, { $0 = max($0, seq) }) != nil { return 1 }
            entryBytes[chat, default: 0] += tail.count + Self.smallPushBytes
            append(new)
            return collapse(toFit: limit)
        case .gap(let chat, let head): return enqueueGap(chat: chat, head: head)
        case .change:
            append(new)
            return collapse(toFit: limit)
        }
    }

    /// Replaces the pushes with these edited or deleted texts by gaps. Returns how many waiting
    /// entries collapsed.
    mutating func withdraw(_ texts: OutdatedTexts) -> Int {
        sent.withdraw(texts)
        guard entryBytes[texts.chat] != nil,
            queue[front...].contains(where: { $0.pushedEntry.map(texts.includes) == true })
        else { return 0 }
        return enqueueGap(chat: texts.chat, head: .zero)
    }

    private mutating func append(_ new: Push) {
        queue.append(new)
        queuedBytes += Self.size(of: new)
    }

    /// Replaces the chat's waiting entries by one gap, and returns how many they were. The gap
    /// reaches to `head` or to the last of them, whichever is later.
    private mutating func enqueueGap(chat: ChatID, head: SequenceNumber) -> Int {
        let collapsed = removeEntries(of: chat)
        if gaps.update(chat, { $0 = max($0, max(head, collapsed.head)) }) == nil {
            gaps[chat] = max(head, collapsed.head)
            append(.gap(chat: chat, head: head))
        }
        return collapsed.count
    }

    private mutating func collapse(toFit limit: Int) -> Int {
        var count = 0
        while queuedBytes > limit, let chat = largestChat() {
            count += enqueueGap(chat: chat, head: .zero)
        }
        return count
    }

    private func largestChat() -> ChatID? {
        var largest: (chat: ChatID, bytes: Int)?
        for (chat, bytes) in entryBytes where bytes > largest?.bytes ?? 0 {
            largest = (chat, bytes)
        }
        return largest?.chat
    }

    private mutating func removeEntries(of chat: ChatID) -> (count: Int, head: SequenceNumber) {
        guard let bytes = entryBytes.removeValue(forKey: chat) else { return (0, .zero) }
        var (count, head) = (0, SequenceNumber.zero)
        var kept: [Push] = []
        for waiting in queue[front...] {
            if let entry = waiting.pushedEntry, entry.chat == chat {
                count += 1
                head = max(head, entry.seq)
            } else {
                kept.append(waiting)
            }
        }
        queue = kept
        front = 0
        queuedBytes -= bytes
        return (count, head)
    }

    // MARK: - Sending

    /// Takes the next push and gives it its number; nil if none waits.
    mutating func dequeue() -> (push: UInt64, Push)? {
        guard hasWaiting else { return nil }
        var next = queue[front]
        front += 1
        queuedBytes -= Self.size(of: next)
        switch next {
        case .entry(let chat, _, let tail), .described(let chat, _, let tail, _):
            let left = entryBytes[chat, default: 0] - tail.count - Self.smallPushBytes
            entryBytes[chat] = left > 0 ? left : nil
        case .gap(let chat, let head):
            next = .gap(chat: chat, head: gaps.removeValue(forKey: chat) ?? head)
        case .change: break
        }
        dropTaken()
        return (sent.add(next), next)
    }

    /// Removes sent pushes from the array in large batches, so that the others are seldom moved.
    private mutating func dropTaken() {
        if front == queue.count {
            queue.removeAll(keepingCapacity: true)
            front = 0
        } else if front >= 64, front * 2 >= queue.count {
            queue.removeFirst(front)
            front = 0
        }
    }

    static func size(of push: Push) -> Int {
        switch push {
        case .entry(_, _, let tail), .described(_, _, let tail, _): tail.count + smallPushBytes
        case .gap, .change: smallPushBytes
        }
    }
}

extension ConversationChange {
    fileprivate init(of chat: ChatID, read: SequenceNumber, left: UnreadCounts?) {
        self.init(chat: chat, change: .read, read: read)
        guard let left else { return }
        (unread, mentions) = (UInt64(left.messages), UInt64(left.mentions))
        (repliesUnread, repliesMentions) = (UInt64(left.replies), UInt64(left.repliesMentions))
        hasMoreUnread = left.hasMore
    }
}
