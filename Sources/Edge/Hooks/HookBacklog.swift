import Base
import ClusterRequests
import MessageWire

/// A *reader* (`HookReader`) turns the entries of a message group into events for a webhook or a
/// push service. Its *position* says how far it has handled each chat. The group stores the
/// position, so that a new leader continues there. This type finds the chats with entries beyond
/// the position. When entries are done, it sends the group a command that advances the position,
/// called a *move*.
///
/// While the reader works on a chat, queries skip that chat. It can be found again once the
/// position has moved past its finished entries, or the reader has given it up with `release`.
struct HookBacklog: Sendable {
    /// The most bytes of `postponed` in one move, so that they fit into a command together with the
    /// finished entries.
    private static let postponedBytesMaximum = Limits.commandBytesMaximum / 2

    /// The name under which the group stores the position.
    let name: Bytes
    let group: ReplicaGroupID
    /// The least time between two queries, and between two moves, so that one request handles many
    /// chats.
    private let interval: Duration
    /// Whether a query has succeeded yet. The first success is logged.
    private var hasStarted = false
    /// Whether the next query may find something.
    private var hasNews = true
    /// When the next query may be sent; nil while one is under way.
    private var asksAt: Instant? = Instant(nanoseconds: 0)
    /// When the next move may be sent; nil while one is under way.
    private var movesAt: Instant? = Instant(nanoseconds: 0)
    /// The next query begins after this chat and wraps around, so that every chat gets its turn.
    private var lastChat = ChatID(0)
    /// The chats that the reader is working on. Sorted, because each query lists them to skip them.
    private var taken = SortedMap<ChatID, Bool>()
    /// The entries that are done, and wait for the next move.
    private var finished: [ChatSpan] = []
    /// The entries of the move that is under way.
    private var moving: [ChatSpan] = []
    /// Records of the members whose push notification is postponed. The next move stores them in
    /// the group, for a new leader. Losing a record causes at most a duplicate notification, so
    /// they are sent only once, and only as many as fit.
    private var postponed: [Postponement] = []
    private var postponedBytes = 0
    /// Whether the group has no position for this reader yet. The first move creates it.
    private var lacksPosition = false

    init(name: String, in group: ReplicaGroupID, interval: Duration) {
        self.name = Bytes(name)
        self.group = group
        self.interval = interval
    }

    var takenCount: Int { taken.count }
    private var needsMove: Bool { lacksPosition || !finished.isEmpty || !postponed.isEmpty }

    /// Records that the group has applied something. Returns when the next query is due; nil if a
    /// query was already planned or is under way.
    mutating func recordChange() -> Instant? {
        defer { hasNews = true }
        return hasNews ? nil : asksAt
    }

    /// Records that these entries are done. Their chat is released once the position has moved.
    mutating func finish(_ span: ChatSpan) { finished.append(span) }

    mutating func store(_ postponement: Postponement) {
        let bytes = postponedBytes + postponement.encoded().count
        guard bytes <= Self.postponedBytesMaximum else { return }
        postponed.append(postponement)
        postponedBytes = bytes
    }

    /// Lets the chat be found again, at its old position.
    mutating func release(_ chat: ChatID) {
        taken[chat] = nil
        hasNews = true
    }

    mutating func continueSearch(after chat: ChatID) { lastChat = chat }

    /// Sends the move and the query if they are due. Returns when to call this again.
    ///
    /// - Parameter wantsMore: whether the reader can take further chats.
    mutating func advance(to now: Instant, wantsMore: Bool, into output: inout HookOutput)
        -> Instant?
    {
        if needsMove, let time = movesAt, time <= now {
            moving = Array(finished.prefix(ChatSpan.countMaximum))
            finished.removeFirst(moving.count)
            movesAt = nil
            let move = MessageCommand.moveHook(reader: name, past: moving, postponed: postponed)
            (postponed, postponedBytes) = ([], 0)
            output.ask(.groupCommand(move, group), for: .move)
        }
        let mayAsk = wantsMore && hasNews && !lacksPosition
        if mayAsk, let time = asksAt, time <= now {
            (asksAt, hasNews) = (nil, false)
            let query = MessageQuery.backlog(reader: name, after: lastChat, except: taken.keys)
            output.ask(.groupQuery(query, group), for: .backlog)
        }
        return .earliest(needsMove ? movesAt : nil, mayAsk ? asksAt : nil)
    }

    /// Takes the answer to `HookQuestion.backlog`, and returns the spans that it has found.
    mutating func found(
        _ answer: ClusterResponse, at now: Instant, into output: inout HookOutput
    ) -> [ChatSpan] {
        guard case .page(.backlog(let spans)) = answer else {
            lacksPosition = answer == .page(.refused(.notFound))
            (asksAt, hasNews) = (lacksPosition ? now : now + HookOutput.retryDelay, true)
            return []
        }
        if !hasStarted { output.observations.append(.started) }
        (hasStarted, asksAt) = (true, now + interval)
        guard let last = spans.last else { return [] }
        // An answer has a limited size, so there may be more chats.
        (lastChat, hasNews) = (last.chat, true)
        for span in spans { taken[span.chat] = true }
        return spans
    }

    /// Takes the answer to `HookQuestion.move`.
    mutating func moved(_ answer: ClusterResponse, at now: Instant) {
        if answer == .message(.marked) {
            for span in moving { release(span.chat) }
            (lacksPosition, movesAt) = (false, now + interval)
        } else {
            finished += moving
            movesAt = now + HookOutput.retryDelay
        }
        moving = []
    }
}
