import Base
import ClusterRequests
import Settings

/// The sending end of one group's stream. It sends each effect, such as a new message, to the nodes
/// on which the users who need it are connected.
///
/// Every replica keeps the recent effects. The leader sends them in log order to each subscribed
/// node, from that node's cursor, which is the last log index that the node has. None of this is
/// replicated. The subscriber keeps its cursor, so a new leader continues where the old one
/// stopped.
///
/// Even in a large cluster each node subscribes to each group, because tens of thousands of users
/// have chats in all groups anyway.
struct DeliveryPublisher<Machine: StreamedMachine>: Sendable {
    private struct Subscriber: Sendable {
        /// The node has all entries up to here that it needs.
        var cursor: LogIndex
        /// Where the last batch ended; nil if the next one does not continue a stream.
        var sentThrough: LogIndex?
        /// The number that the node gave this subscription, to ignore batches of earlier ones.
        let stream: UInt32
        /// When the node gets a batch even if that is empty, as a report of progress.
        var nextProgress: Instant
        /// Whether the subscriber's request is unanswered. If so, it gets a batch, even an empty
        /// one, as soon as this leader has applied the log up to its cursor.
        var awaitsAnswer = true
    }

    /// A batch ends with the entry that reaches this size. A frame between nodes may hold far more.
    private static var batchBytesMaximum: Int { 1 << 20 }

    private let settings: DeliverySettings
    /// Effects in log order. All that have a log index above `start` are here.
    private var recent = ChunkedArray<AppliedEffect<Machine.Effect>>()
    /// The index in `recent` of the first effect that is still kept.
    private var recentHead = 0
    /// The sum of the weights of the effects that are still kept.
    private var recentWeight = 0
    private var start: LogIndex
    /// The weight of the effects since the last `reportToAll`.
    private var unreportedCount = 0
    private var subscribers: SortedMap<NodeID, Subscriber> = SortedMap()
    /// Set while all subscribers have the same cursor, so that `stream` need not visit each of
    /// them. Their own `cursor` is out of date until `unshareCursor`. Only a large cluster, of more
    /// than `smallClusterNodesMaximum` nodes, uses this.
    private var shared: (cursor: LogIndex, nextProgress: Instant)?

    /// - Parameter applied: the replica's applied index. Effects up to it cannot be streamed.
    init(settings: DeliverySettings, applied: LogIndex) {
        self.settings = settings
        start = applied
    }

    var nextDeadline: Instant? {
        if let shared { return shared.nextProgress }
        var earliest: Instant?
        for (_, subscriber) in subscribers {
            earliest = earliest.map { min($0, subscriber.nextProgress) } ?? subscriber.nextProgress
        }
        return earliest
    }

    var hasSubscribers: Bool { !subscribers.isEmpty }

    // MARK: On every replica

    mutating func record(_ effects: inout Drain<AppliedEffect<Machine.Effect>>) {
        while !effects.isEmpty {
            let applied = effects.removeFirst()
            // A snapshot may have replaced the entry before its effect was recorded.
            guard applied.index > start, Machine.isStreamed(applied.effect) else { continue }
            let weight = Machine.weight(of: applied.effect)
            recent.append(applied)
            recentWeight += weight
            unreportedCount += weight
        }
        guard recentWeight > settings.recentEffectsMaximum else { return }
        while recentWeight > settings.recentEffectsMaximum {
            recentWeight -= Machine.weight(of: recent[recentHead].effect)
            recentHead += 1
        }
        start = max(start, recent[recentHead - 1].index)
        recentHead -= recent.removeChunks(before: recentHead)
    }

    /// A snapshot replaced entries that this node never applied.
    mutating func restart(at applied: LogIndex) {
        recent = ChunkedArray()
        (recentHead, recentWeight) = (0, 0)
        start = applied
        unsubscribeAll()
    }

    // MARK: On the leader

    /// Ends the stream at `index`, where the group was split. Raft may still append to the log, but
    /// those entries are not streamed. Each subscriber gets a batch that reaches `index`, even an
    /// empty one.
    mutating func end(at index: LogIndex) {
        unshareCursor()
        start = min(start, index)
        for node in subscribers.keys {
            subscribers.update(node) { subscriber in
                subscriber.cursor = min(subscriber.cursor, index)
                if subscriber.sentThrough != index {
                    subscriber.nextProgress = Instant(nanoseconds: 0)
                }
            }
        }
    }

    /// - Parameter present: where a subscriber without a cursor begins.
    mutating func subscribe(
        _ node: NodeID, _ request: DeliverySubscribe, present: LogIndex, at now: Instant
    ) {
        unshareCursor()
        // A retry for the same stream does not restart it: the batches that were already sent will
        // arrive, as long as the connection lasts.
        guard subscribers[node]?.stream != request.stream else {
            return subscribers.update(node) { ($0.nextProgress, $0.awaitsAnswer) = (now, true) }
                ?? ()
        }
        subscribers[node] = Subscriber(
            cursor: request.cursor ?? present, sentThrough: request.cursor,
            stream: request.stream, nextProgress: now)
    }

    mutating func unsubscribe(_ node: NodeID) {
        unshareCursor()
        subscribers.removeValue(forKey: node)
    }

    mutating func unsubscribeAll() { (subscribers, shared) = (SortedMap(), nil) }

    /// The batches to send now, one for each subscriber at most. `turn` has the inputs of this
    /// iteration of the event loop.
    ///
    /// A subscriber whose cursor is ahead of `applied` waits: those entries are committed, and this
    /// leader applies them before its own first entry. A node whose connection has a backlog
    /// (`StreamTurn.backlogged`) waits as well, without delaying the others. If the effects that it
    /// lacks are dropped from memory meanwhile, its stream starts again with a gap.
    mutating func stream(
        _ turn: StreamTurn, applied: LogIndex, from machine: borrowing Machine
    ) -> [(node: NodeID, batch: StreamedBatch<Machine.Event>)] {
        var batches: [(node: NodeID, batch: StreamedBatch<Machine.Event>)] = []
        // The entries up to `forgottenThrough` have left memory, and cannot be streamed any more.
        if machine.forgottenThrough > start || unreportedCount > settings.recentEffectsMaximum / 4 {
            reportToAll(at: turn.now)
        }
        start = max(start, machine.forgottenThrough)
        let nodes =
            turn.connected.isLarge ? skipUnconcerned(turn, applied, machine) : subscribers.keys
        for node in nodes {
            guard var subscriber = subscribers[node] else { continue }
            if turn.backlogged.contains(node) {
                subscriber.nextProgress = turn.nextProgress
            } else if let cut = nextCut(for: &subscriber, applied: applied, in: turn) {
                let batch = batch(cut, for: node, &subscriber, turn, applied, machine)
                if let batch {
                    batches.reserveCapacity(nodes.count)
                    batches.append((node, batch))
                }
            }
            subscribers.update(node) { $0 = subscriber }
        }
        if turn.connected.isLarge { shareCursor(applied, visited: nodes) }
        return batches
    }

    /// Makes a progress report, which is a batch that may be empty, due for every subscriber.
    ///
    /// A node without readers in this group advances its cursor only with such reports. If the
    /// replicas drop the effects after that cursor, the next leader cannot continue the stream, and
    /// has to report a gap. So a report is due whenever a quarter of `recentEffectsMaximum` new
    /// effects has been recorded, and whenever flushed entries leave memory.
    private mutating func reportToAll(at now: Instant) {
        unreportedCount = 0
        unshareCursor()
        subscribers.updateEach { $1.nextProgress = min($1.nextProgress, now) }
    }

    /// Sets `shared` if all subscribers have reached `cursor`, and clears it otherwise.
    private mutating func shareCursor(_ cursor: LogIndex, visited: [NodeID]) {
        if shared != nil {
            let isBehind = visited.contains { subscribers[$0]?.cursor ?? cursor < cursor }
            if isBehind { unshareCursor(except: visited) }
        } else if subscribers.values.allSatisfy({ $0.cursor == cursor && $0.sentThrough != nil }) {
            shared = nextDeadline.map { (cursor, $0) }
        }
    }

    private mutating func unshareCursor(except visited: [NodeID] = []) {
        guard let cursor = shared?.cursor else { return }
        shared = nil
        subscribers.updateEach { if !visited.contains($0) { $1.cursor = cursor } }
    }

    /// Moves the cursors of the subscribers for which the new effects have no event, and returns
    /// the other subscribers. So a message costs work for the nodes of its readers, not for all.
    private mutating func skipUnconcerned(
        _ turn: StreamTurn, _ applied: LogIndex, _ machine: borrowing Machine
    ) -> [NodeID] {
        if let (cursor, due) = shared, turn.now < due, start <= cursor, cursor <= applied,
            let nodes = concernedNodes(after: cursor, turn, applied, machine)?.sortedKeys()
        {
            for node in nodes { subscribers.update(node) { $0.cursor = cursor } }
            shared = (applied, due)
            return nodes
        }
        unshareCursor()
        let cursor = subscribers.values.reduce(start) { max($0, min($1.cursor, applied)) }
        guard let concerned = concernedNodes(after: cursor, turn, applied, machine) else {
            return subscribers.keys
        }
        var others: [NodeID] = []
        subscribers.updateEach { node, subscriber in
            let isFirst = subscriber.sentThrough == nil || subscriber.awaitsAnswer
            let isDue = isFirst || subscriber.nextProgress <= turn.now
            if isDue || subscriber.cursor != cursor || concerned[node] != nil {
                others.append(node)
            } else {
                subscriber.cursor = max(cursor, applied)
            }
        }
        return others
    }

    /// The nodes for which the effects after `cursor` may have an event; nil for all nodes.
    private func concernedNodes(
        after cursor: LogIndex, _ turn: StreamTurn, _ applied: LogIndex,
        _ machine: borrowing Machine
    ) -> HashTable<NodeID, Bool>? {
        var concerned = HashTable<NodeID, Bool>()
        var eventsForAll: [Machine.Event] = []
        var readers = ConnectedReaders()
        // Records the nodes of each user that an effect asks about, and denies that the user is
        // present. An event that results anyway is meant for all nodes.
        func record(_ user: UserID) -> Bool {
            for node in turn.connected.nodes(of: user) { concerned[node] = true }
            return false
        }
        for position in firstPosition(after: cursor)..<recent.count {
            guard recent[position].index <= applied else { break }
            // `record` denies every user, so the narrowed effect is empty and has no event.
            if Machine.narrowed(recent[position].effect, by: &readers, where: record) != nil {
                continue
            }
            machine.addEvents(of: recent[position].effect, where: record, to: &eventsForAll)
            guard eventsForAll.isEmpty else { return nil }
        }
        return concerned
    }

    /// Where a subscriber's next batch starts, and whether to send it even if it is empty.
    private struct Cut {
        var cursor: LogIndex
        var isDue: Bool
    }

    private func nextCut(
        for subscriber: inout Subscriber, applied: LogIndex, in turn: StreamTurn
    ) -> Cut? {
        var isDue = subscriber.nextProgress <= turn.now
        if isDue { subscriber.nextProgress = turn.nextProgress }
        if subscriber.cursor < start {
            // This node no longer has the entries that the subscriber lacks. Its clients fetch
            // them.
            subscriber.cursor = applied
            subscriber.sentThrough = nil
        }
        // The first batch tells the subscriber where its stream begins.
        if subscriber.sentThrough == nil || subscriber.awaitsAnswer { isDue = true }
        guard subscriber.cursor <= applied, subscriber.cursor < applied || isDue else { return nil }
        return Cut(cursor: subscriber.cursor, isDue: isDue)
    }

    private mutating func batch(
        _ cut: Cut, for node: NodeID, _ subscriber: inout Subscriber, _ turn: StreamTurn,
        _ applied: LogIndex, _ machine: borrowing Machine
    ) -> StreamedBatch<Machine.Event>? {
        let positions = firstPosition(after: cut.cursor)..<recent.count
        let (stream, users) = (subscriber.stream, turn.connected.users(on: node))
        let batch: StreamedBatch<Machine.Event>
        let isEmpty: Bool
        let expected = users.isEmpty ? 0 : min(positions.count, 64)
        if node == turn.own {
            // Events for this node need no encoding.
            var events = DeliveredEvents<Machine>(
                stream: stream, from: subscriber.sentThrough, expecting: expected)
            gather(positions, for: users, applied, machine, into: &events)
            isEmpty = events.count == 0
            subscriber.cursor = events.batch.through
            batch = .here(events.batch)
        } else {
            var events = EncodedEvents<Machine>(
                stream: stream, from: subscriber.sentThrough, expecting: expected)
            gather(positions, for: users, applied, machine, into: &events)
            isEmpty = events.count == 0
            subscriber.cursor = events.through
            // In a large cluster, reports of progress would be most of a node's frames. So they may
            // wait to share a frame with other traffic, unless they begin a stream.
            let mayWait = !cut.isDue || turn.connected.isLarge && subscriber.sentThrough != nil
            batch = .elsewhere(events.take(), isDeferrable: events.isDeferrable && mayWait)
        }
        // The next loop iteration continues a batch that has ended early, even an empty one.
        let hasEndedEarly: Bool = subscriber.cursor < applied
        if hasEndedEarly { subscriber.nextProgress = turn.now }
        guard !isEmpty || cut.isDue else { return nil }
        (subscriber.sentThrough, subscriber.awaitsAnswer) = (subscriber.cursor, false)
        if !hasEndedEarly { subscriber.nextProgress = turn.nextProgress }
        return batch
    }

    /// Collects the events for these users, up to the size of a batch. A batch never ends
    /// between two events of one log index.
    ///
    /// After a reply, the leader counts the unread messages of each connected follower, which costs
    /// as much as an event. So each counts towards `batchEffectsMaximum`, and replies to many large
    /// threads are spread over several iterations of the event loop. Lookups of users have a limit
    /// too, because they take time even if nobody is connected.
    private mutating func gather(
        _ positions: Range<Int>, for users: ConnectedUsers.OnNode, _ applied: LogIndex,
        _ machine: borrowing Machine, into events: inout some EventCollecting<Machine>
    ) {
        var calculatedCount: Int = 0
        var lookupsCount: Int = 0
        var readers = ConnectedReaders()
        func isHere(_ user: UserID) -> Bool {
            lookupsCount += 1
            return users[user] != nil
        }
        for position in positions {
            let index = recent[position].index
            guard index <= applied else { break }
            let step: Int = Machine.isCalculatedPerUser(recent[position].effect) ? 1 : 0
            if let narrowed = Machine.narrowed(recent[position].effect, by: &readers, where: isHere)
            {
                var effect = AppliedEffect<Machine.Effect>(index: index, effect: narrowed)
                events.collect(&effect, from: machine) { _ in
                    calculatedCount += step
                    return true
                }
            } else {
                events.collect(&recent[position], from: machine) { user in
                    guard isHere(user) else { return false }
                    calculatedCount += step
                    return true
                }
            }
            let isFull =
                events.count + calculatedCount >= settings.batchEffectsMaximum
                || lookupsCount / DeliverySettings.lookupsPerEffect >= settings.batchEffectsMaximum
                || events.bytes >= Self.batchBytesMaximum
            if isFull, position + 1 == recent.count || recent[position + 1].index > index {
                return events.end(through: index)
            }
        }
        events.end(through: applied)
    }

    private func firstPosition(after cursor: LogIndex) -> Int {
        // Most subscribers lack only the last few effects, so search exponentially from the end.
        var (end, step) = (recent.count, 1)
        while end - step >= recentHead, recent[end - step].index > cursor {
            end -= step
            step *= 2
        }
        let first = max(recentHead, end - step + 1)
        return (first..<end).lowerBound { recent[$0].index <= cursor }
    }
}
