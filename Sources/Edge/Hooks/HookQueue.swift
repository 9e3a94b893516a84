import Base

/// The events that wait for one route: a hook, FCM, one host of Web Push or one app at APNs.
///
/// The events of each chat stand in a line, and the lines take turns. Nothing stays here after a
/// failure or for long. It goes back to its reader, so what is sent has always just been read.
package struct HookQueue: Sendable {
    package struct Item: Sendable {
        let reader: HookReaderID
        let group: ReplicaGroupID
        package internal(set) var event: HookEvent
        let added: Instant

        package init(reader: HookReaderID, group: ReplicaGroupID, event: HookEvent, added: Instant)
        {
            self.reader = reader
            self.group = group
            self.event = event
            self.added = added
        }

        fileprivate var line: LineID { LineID(reader: reader, chat: event.chat) }
        fileprivate var bytes: Int { (event.document?.count ?? 0) + 1 }
    }

    /// An event that its reader gets back.
    package struct Settled: Sendable {
        package let item: Item
        package let fate: HookEvent.Fate
    }

    fileprivate struct LineID: Hashable, Sendable {
        let reader: HookReaderID
        let chat: ChatID
    }

    private struct Line: Sendable {
        var items: ArraySlice<Item> = []
        /// Whether it waits for an answer. Only entries and reports do, to stay in order.
        var isBusy = false
    }

    /// With the brackets around the events.
    private static let requestBytesMaximum = (256 << 10) - 16
    /// Readers stop at these. The queue takes what they have begun, up to four times as much.
    private static let itemsMaximum = 2_048
    private static let bytesMaximum = 2 << 20
    private static let ageMaximum: Duration = .seconds(14)
    private static let lookInterval: Duration = .seconds(1)

    private(set) var retries: HookRetries
    /// Only used for look-ups.
    private var lines: [LineID: Line] = [:]
    /// The lines that have events. The first one's turn is next.
    private var turns: ArraySlice<LineID> = []
    private var itemsCount = 0
    private var bytes = 0
    private var requestsCount = 0
    private var looksAt = Instant(nanoseconds: 0)
    /// No waiting event expires earlier.
    private var firstExpiry: WallTime?
    /// Whether the next request has no events. Its answer tells whether a hook's 410 was about a
    /// token or about the hook, also if nothing else happens in the cluster.
    package var wantsEmptyRequest = false
    /// The dispatcher takes them.
    package var settled: [Settled] = []

    package init(_ retries: HookRetries) { self.retries = retries }

    package func hasRoom(at now: Instant) -> Bool {
        isOpen(at: now) && itemsCount < Self.itemsMaximum && bytes < Self.bytesMaximum
    }

    private func isOpen(at now: Instant) -> Bool {
        retries.pausedUntil <= now && (retries.pausesCount == 0 || requestsCount == 0)
    }

    func nextDeadline(after now: Instant) -> Instant? {
        retries.pausedUntil > now ? retries.pausedUntil : itemsCount > 0 ? looksAt : nil
    }

    /// - Parameter items: those of one chat follow each other.
    package mutating func add(_ items: some Sequence<Item>, at now: Instant) {
        var refusedLine: LineID?
        for item in items {
            let time = retries.retryTime(of: item.event.lane)
            let isFull = itemsCount >= 4 * Self.itemsMaximum || !isOpen(at: now)
            guard time <= now, !isFull, item.line != refusedLine else {
                if item.event.receiver == nil { refusedLine = item.line }
                let next = time > now ? time : now + Self.lookInterval
                settled.append(Settled(item: item, fate: .again(next)))
                continue
            }
            if lines[item.line]?.items.isEmpty != false { turns.append(item.line) }
            lines[item.line, default: Line()].items.append(item)
            (itemsCount, bytes) = (itemsCount + 1, bytes + item.bytes)
            if let time = item.event.expires { firstExpiry = min(time, firstExpiry ?? time) }
        }
    }

    /// Call it before `nextRequest`. The readers get back each line with an expired text.
    package mutating func giveBackExpired(at now: Moment) {
        guard let first = firstExpiry, first <= now.wall else { return }
        var expired: Set<LineID> = []
        firstExpiry = nil
        for id in turns {
            guard let time = lines[id]?.items.compactMap(\.event.expires).min() else { continue }
            if time <= now.wall {
                expired.insert(id)
            } else {
                firstExpiry = min(time, firstExpiry ?? time)
            }
        }
        // The group's time may be a little behind, so a read at once could bring the same text.
        giveBack(at: now.monotonic + Self.lookInterval) { id, _ in expired.contains(id) }
    }

    /// The events of the next request; nil if none may be sent now.
    package mutating func nextRequest(at now: Instant) -> [Item]? {
        if looksAt <= now {
            looksAt = now + Self.lookInterval
            giveBack(at: now) { _, first in now - first.added > Self.ageMaximum }
        }
        guard retries.pausedUntil <= now, requestsCount < retries.requestsMaximum else {
            return nil
        }
        guard !wantsEmptyRequest else {
            (wantsEmptyRequest, requestsCount) = (false, requestsCount + 1)
            return []
        }
        var request = Request()
        for _ in 0..<turns.count {
            guard let id = turns.popFirst(), var line = lines.removeValue(forKey: id) else { break }
            let isServed = line.isBusy || fill(&request, from: &line)
            if line.isBusy || !line.items.isEmpty { lines[id] = line }
            if !line.items.isEmpty {
                turns.insert(id, at: isServed ? turns.endIndex : turns.startIndex)
            }
            if !isServed || request.items.count >= request.eventsMaximum { break }
        }
        guard !request.items.isEmpty else { return nil }
        (itemsCount, bytes) = (itemsCount - request.items.count, bytes - request.bytes)
        requestsCount += 1
        return request.items
    }

    private struct Request {
        var items: [Item] = []
        var bytes = 0
        var eventsMaximum = Int.max
    }

    /// Takes the line's share. Returns false if not even its first event fits.
    private func fill(_ request: inout Request, from line: inout Line) -> Bool {
        let earlier = request.items.count
        while let item = line.items.first {
            let limit = min(request.eventsMaximum, retries.eventsMaximum(with: item.event.lane))
            let share = max(1, (limit - earlier) / (turns.count + 1))
            let fits =
                request.items.count < min(limit, earlier + share)
                && request.bytes + item.bytes <= Self.requestBytesMaximum
            guard fits || request.items.isEmpty else { break }
            request.items.append(line.items.removeFirst())
            (request.bytes, request.eventsMaximum) = (request.bytes + item.bytes, limit)
            line.isBusy = item.event.receiver == nil
        }
        return request.items.count > earlier
    }

    /// Ends a request that the route has taken, or whose event would never be taken.
    package mutating func succeeded(_ items: [Item], sent: Instant, at now: Instant) {
        retries.recordSuccess(of: items.map(\.event.lane), sent: sent, at: now)
        end(items) { _ in .done }
    }

    /// Returns whether the request's one event is left out for good.
    package mutating func failed(
        _ items: [Item], by failure: HookRetries.Failure, sent: Instant, at now: Instant
    ) -> Bool {
        let isSkipped = retries.record(failure, of: items.map(\.event.lane), sent: sent, at: now)
        let retries = retries
        end(items) { isSkipped ? .done : .again(max(now, retries.retryTime(of: $0.event.lane))) }
        // Later entries of a chat must not overtake.
        let ordered = Set(items.filter { $0.event.receiver == nil && !isSkipped }.map(\.line))
        if retries.pausedUntil > now || !ordered.isEmpty {
            giveBack(at: now) { id, _ in retries.pausedUntil > now || ordered.contains(id) }
        }
        return isSkipped
    }

    /// Drops the events of readers that have ended.
    mutating func keep(_ readers: [HookReaderID], at now: Instant) {
        giveBack(at: now) { id, _ in !readers.contains(id.reader) }
        retries.unpark()
    }

    private mutating func end(_ items: [Item], as fate: (Item) -> HookEvent.Fate) {
        requestsCount -= 1
        for item in items {
            settled.append(Settled(item: item, fate: fate(item)))
            lines[item.line]?.isBusy = false
            if lines[item.line]?.items.isEmpty == true { lines[item.line] = nil }
        }
    }

    private mutating func giveBack(at now: Instant, where isMeant: (LineID, _ first: Item) -> Bool)
    {
        var rest: ArraySlice<LineID> = []
        for id in turns {
            guard let line = lines[id], let first = line.items.first, isMeant(id, first) else {
                rest.append(id)
                continue
            }
            for item in line.items {
                let time = max(now, retries.retryTime(of: item.event.lane))
                settled.append(Settled(item: item, fate: .again(time)))
                (itemsCount, bytes) = (itemsCount - 1, bytes - item.bytes)
            }
            lines[id] = line.isBusy ? Line(isBusy: true) : nil
        }
        turns = rest
    }
}

/// Names a reader for as long as its node leads the group.
package struct HookReaderID: Hashable, Comparable, Sendable {
    let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}
