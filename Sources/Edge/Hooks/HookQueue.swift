import Base

/// The events that wait for one route: a hook (a webhook at the operator's server), FCM, one host
/// of Web Push or one app at APNs.
///
/// Each chat has its own queue, a `Line`, and the lines are served round-robin. An event that has
/// failed or has waited too long is not kept here. It goes back to the `HookReader` that has made
/// it, which reads it anew from its replica group. So a retry never sends a text that was deleted
/// in the meantime.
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
        /// The size in a hook's request, with the comma between two events.
        fileprivate var bytes: Int { (event.document?.count ?? 0) + 1 }
    }

    /// An event that has left the queue. Its `fate` tells its reader whether it is done, or must be
    /// retried.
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
        /// Whether the line waits for the answer to a request. Only a chat's entries and abuse
        /// reports wait, because they must arrive in order. Notifications do not.
        var isBusy = false
    }

    /// The most bytes of events in a request: 256 KiB, less the JSON around them.
    private static let requestBytesMaximum = (256 << 10) - 16
    /// At this count, or at `bytesMaximum`, readers begin nothing new. The queue still takes the
    /// events that they are already making, up to four times this count.
    private static let itemsMaximum = 2_048
    private static let bytesMaximum = 2 << 20
    /// An event that has waited longer goes back to its reader.
    private static let ageMaximum: Duration = .seconds(14)
    /// The same for a notification, which must not follow long after a read or a deletion.
    private static let notificationAgeMaximum: Duration = .seconds(2)
    /// The time between two checks of `ageMaximum`, and before the retry of an event that the queue
    /// could not take.
    private static let checkInterval: Duration = .seconds(1)

    /// Decides how much is sent, and when. It tracks failures by *lane*: a chat's entries, all
    /// abuse reports, or a single notification.
    private(set) var retries: HookRetries
    /// Never iterated, because a dictionary's order is random. `turns` has the order.
    private var lines: [LineID: Line] = [:]
    /// The lines that have events, in the order in which they are served.
    private var turns: ArraySlice<LineID> = []
    private var itemsCount = 0
    private var bytes = 0
    /// The requests in flight.
    private var requestsCount = 0
    private var checksAt = Instant(nanoseconds: 0)
    /// No waiting event expires earlier.
    private var firstExpiry: WallTime?
    /// Whether to send a request without events next. A hook's status 410 (Gone) can mean that a
    /// push token is gone, or that the hook itself is. The answer to an empty request shows which,
    /// even if there is no other traffic.
    package var wantsEmptyRequest = false
    /// The events whose fate is known. The dispatcher takes them and tells their readers.
    package var settled: [Settled] = []

    package init(_ retries: HookRetries) { self.retries = retries }

    package func hasRoom(at now: Instant) -> Bool {
        isOpen(at: now) && itemsCount < Self.itemsMaximum && bytes < Self.bytesMaximum
    }

    /// Whether the route is neither paused, nor being tested with a single request after a pause.
    private func isOpen(at now: Instant) -> Bool {
        retries.pausedUntil <= now && (retries.pausesCount == 0 || requestsCount == 0)
    }

    func nextDeadline(after now: Instant) -> Instant? {
        retries.pausedUntil > now ? retries.pausedUntil : itemsCount > 0 ? checksAt : nil
    }

    /// - Parameter items: the items of each chat must be consecutive.
    package mutating func add(_ items: some Sequence<Item>, at now: Instant) {
        var refusedLine: LineID?
        for item in items {
            let time = retries.retryTime(of: item.event.lane)
            let isFull = itemsCount >= 4 * Self.itemsMaximum || !isOpen(at: now)
            guard time <= now, !isFull, item.line != refusedLine else {
                // Only notifications have a receiver. Other events must stay in order, so the rest
                // of their line is refused too.
                if item.event.receiver == nil { refusedLine = item.line }
                let next = time > now ? time : now + Self.checkInterval
                settled.append(Settled(item: item, fate: .again(next)))
                continue
            }
            if lines[item.line]?.items.isEmpty != false { turns.append(item.line) }
            lines[item.line, default: Line()].items.append(item)
            (itemsCount, bytes) = (itemsCount + 1, bytes + item.bytes)
            if let time = item.event.expires { firstExpiry = min(time, firstExpiry ?? time) }
        }
    }

    /// Returns to its reader each line in which a message has expired. Call it before
    /// `nextRequest`.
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
        // Let the reader wait a moment. The group's log time may be behind, so a read now could
        // bring the expired text again.
        giveBack(at: now.monotonic + Self.checkInterval) { id, _ in expired.contains(id) }
    }

    /// The events of the next request; nil if none may be sent now.
    package mutating func nextRequest(at now: Instant) -> [Item]? {
        if checksAt <= now {
            checksAt = now + Self.checkInterval
            giveBack(at: now) { (_: LineID, first: Item) -> Bool in
                let isEntry = first.event.receiver == nil
                return now - first.added > (isEntry ? Self.ageMaximum : Self.notificationAgeMaximum)
            }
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

    /// Adds a fair share of the line's events to the request. Returns false if not even one fits.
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

    /// Ends a request that needs no retry: it was accepted, or its event will never be accepted.
    package mutating func succeeded(_ items: [Item], sent: Instant, at now: Instant) {
        retries.recordSuccess(of: items.map(\.event.lane), sent: sent, at: now)
        end(items) { _ in .done }
    }

    /// Ends a request that has failed. Returns whether it had a notification that is now given up.
    package mutating func failed(
        _ items: [Item], by failure: HookRetries.Failure, sent: Instant, at now: Instant
    ) -> Bool {
        let isSkipped = retries.record(failure, of: items.map(\.event.lane), sent: sent, at: now)
        let retries = retries
        end(items) { isSkipped ? .done : .again(max(now, retries.retryTime(of: $0.event.lane))) }
        // Give back the later entries of these chats too, so that they cannot overtake.
        let ordered = Set(items.filter { $0.event.receiver == nil }.map(\.line))
        if retries.pausedUntil > now || !ordered.isEmpty {
            giveBack(at: now) { id, _ in retries.pausedUntil > now || ordered.contains(id) }
        }
        return isSkipped
    }

    mutating func postpone(until time: Instant) { retries.postpone(until: time) }

    /// Keeps only the events of these readers. The other readers have ended.
    mutating func keep(_ readers: [HookReaderID], at now: Instant) {
        giveBack(at: now) { id, _ in !readers.contains(id.reader) }
        // Forget the route's failures, because the events of the ended readers may be their cause.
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

    /// Returns all events of the matching lines to their readers, for a retry at `now` or later.
    private mutating func giveBack(at now: Instant, where matches: (LineID, _ first: Item) -> Bool)
    {
        var rest: ArraySlice<LineID> = []
        for id in turns {
            guard let line = lines[id], let first = line.items.first, matches(id, first) else {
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

/// Identifies a `HookReader` on this node. A new reader never gets the id of an earlier one.
package struct HookReaderID: Hashable, Comparable, Sendable {
    let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }

    package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
}
