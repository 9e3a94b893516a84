import Base
import Gateway
import Messages
import Settings

/// Reads one group for one hook: its entries, or its notifications. It works in rounds, and waits
/// for one thing at a time.
///
///     resting ──▶ finding ──spans──▶ reading ◀──▶ posting ──▶ moving ──▶ resting
///
/// A failure ends the round. The next one reads everything again, so it notices what users have
/// read meanwhile.
struct HookReader: Sendable {
    enum Subject: String, Sendable {
        case entries, notifications, reports

        init(ofEvents kind: String) {
            switch kind {
            case HookSettings.notify: self = .notifications
            case HookSettings.report: self = .reports
            default: self = .entries
            }
        }
    }

    enum Event: Sendable {
        case answered(ClusterResponse)
        case posted(HookAnswer)
        case deadlinePassed
    }

    /// What the reader waits for next.
    enum Step: Sendable {
        case ask(ClusterRequest, timeout: Duration? = nil)
        case propose(MessageCommand)
        case post(HookPost)
        /// Ask the users whether they are there, and wait.
        case probe([UserID], until: Instant)
        /// Without a time, until the group changes.
        case wait(until: Instant?)
    }

    private enum Phase: Sendable {
        case resting
        case finding(since: Instant)
        case reading
        case posting(eventsCount: Int)
        case moving
    }

    private static let batchBytesMaximum = 256 << 10
    /// Between rounds, so that each is worth its command.
    static let roundInterval: Duration = .milliseconds(20)
    /// After a group has failed to answer.
    private static let retryDelay: Duration = .milliseconds(500)

    let hook: HookSettings
    let group: ReplicaGroupID
    private let subject: Subject
    private var phase = Phase.resting
    private var retries = HookRetries()
    private var hasStarted = false
    /// Whether the group has changed since the reader last looked.
    var hasNews = false
    /// No round begins before.
    private(set) var restsUntil = Instant(nanoseconds: 0)
    /// The next round begins after this chat.
    private var lastChat = ChatID(0)
    /// Events that the hook has accepted in chats whose positions have not moved yet. Only used for
    /// look-ups.
    private var accepted: [ChatID: [String: SequenceNumber]] = [:]
    private var lastSkipped: HookObservation?
    /// The dispatcher takes them.
    var observations: [HookObservation] = []

    // The present round.
    /// What is done when all events are posted.
    private var spans: [ChatSpan] = []
    private var events: ArraySlice<HookEvent> = []
    var notifications: NotificationRound?
    /// In the membership group, this does all the work.
    private var reports: ReportReader?

    init(of subject: Subject, in group: ReplicaGroupID, for hook: HookSettings) {
        self.subject = subject
        self.group = group
        self.hook = hook
        if subject == .reports { reports = ReportReader(for: hook) }
    }

    var isResting: Bool { if case .resting = phase { true } else { false } }

    var problems: [HookObservation] {
        [(reports?.parkedBy ?? retries.parkedBy).map { .parked($0) }, lastSkipped].compactMap(
            \.self)
    }

    /// Its positions are stored under this.
    var name: Bytes { Bytes("\(hook.name)/\(subject.rawValue)") }

    mutating func next(_ event: Event, at now: Moment) -> Step {
        if let step = reports?.next(event, at: now.monotonic, &observations) { return step }
        switch (phase, event) {
        case (.resting, _):
            phase = .finding(since: now.monotonic)
            hasNews = false
            let held = retries.heldChats(at: now.monotonic)
            return .ask(
                .groupQuery(
                    .backlog(
                        reader: name, after: lastChat, except: held),
                    group))
        case (.finding(let since), .answered(.page(.backlog(let found)))):
            return begin(found, askedAt: since)
        // The first move adds the reader.
        case (.finding, .answered(.page(.refused(.notFound)))), (.moving, .deadlinePassed):
            return move()
        case (.reading, _) where subject == .notifications:
            return continueNotifications(event, at: now)
        case (.reading, .answered(.page(.entries(let found)))): return read(found, at: now)
        case (.posting(let count), .posted(let answer)): return posted(count, answer, at: now)
        case (.moving, .answered(.message(.marked))):
            for span in spans {
                // A notification may be of a later message, which the next round meets again.
                let later = accepted[span.chat]?.filter { $0.value > span.through }
                accepted[span.chat] = later?.isEmpty == false ? later : nil
                retries.release(span.chat)
            }
            return rest(until: restsUntil)
        case (.moving, _): return .wait(until: now.monotonic + Self.retryDelay)
        case (.finding, _), (.reading, _), (.posting, _):
            return rest(until: now.monotonic + Self.retryDelay)
        }
    }

    // MARK: Reading

    private mutating func begin(_ found: [ChatSpan], askedAt: Instant) -> Step {
        if !hasStarted { observations.append(.started) }
        hasStarted = true
        restsUntil = askedAt + Self.roundInterval
        guard let last = found.last else {
            phase = .resting
            return .wait(until: hasNews ? restsUntil : retries.nextRetry(after: askedAt))
        }
        (phase, spans, lastChat) = (.reading, found, last.chat)
        guard subject == .notifications else { return .ask(.groupQuery(.entries(found), group)) }
        notifications = NotificationRound(of: found, in: group)
        return .ask(.groupQuery(.unread(found), group))
    }

    private mutating func read(_ found: [FoundEntry], at now: Moment) -> Step {
        guard let last = found.last, let end = spans.firstIndex(where: { $0.chat == last.chat })
        else {
            return rest(until: now.monotonic + Self.retryDelay)
        }
        spans.removeSubrange((end + 1)...)
        spans[end].through = last.entry.seq
        lastChat = last.chat
        let wanted = found.filter { hook.events.contains($0.kindName) && !$0.entry.isImported }
        return post(wanted.map(HookEvent.init), at: now)
    }

    private mutating func continueNotifications(_ event: Event, at now: Moment) -> Step {
        phase = .reading
        switch notifications?.next(event, at: now) {
        case .step(let step): return step
        case .events(let events): return post(events, at: now)
        case .done, nil: return move()
        case .failed: return endRound(pausingUntil: now.monotonic + Self.retryDelay)
        }
    }

    // MARK: Posting

    private mutating func post(_ new: [HookEvent], at now: Moment) -> Step {
        events = new.filter { accepted[$0.chat]?[$0.id] == nil }[...]
        return postNext(at: now)
    }

    private mutating func postNext(at now: Moment) -> Step {
        guard !events.isEmpty else { return continueNotifications(.deadlinePassed, at: now) }
        // With the brackets and commas around the events.
        var bytes = 16
        let together = events.prefix { event in
            bytes += event.document.count + 1
            return bytes <= Self.batchBytesMaximum && !retries.goesAlone(event.chat)
        }
        let batch = events.prefix(max(1, together.count))
        phase = .posting(eventsCount: batch.count)
        return .post(HookPost(batch, to: hook))
    }

    private mutating func posted(_ count: Int, _ answer: HookAnswer, at now: Moment) -> Step {
        let first = events[events.startIndex]
        if case .status(200..<300) = answer {
            if retries.parkedBy != nil { observations.append(.recovered) }
            retries.noteSuccess(in: first.chat)
            return finish(count, at: now)
        }
        if isPlanted(.hookMovesBeforeAnswer) { return move() }
        let wasParked = retries.parkedBy != nil
        let verdict = retries.noteFailure(answer, of: count, in: first.chat, at: now.monotonic)
        observations.append(
            wasParked || retries.parkedBy == nil ? .failed(answer) : .parked(answer))
        switch verdict {
        case .pause(let time): return endRound(pausingUntil: time)
        case .holdChat:
            events.removeAll { $0.chat == first.chat }
            spans.removeAll { $0.chat == first.chat }
            notifications?.leaveOut(first.chat)
            return postNext(at: now)
        case .skipEvent:
            observations.append(.skipped(event: first.id, answer))
            lastSkipped = observations.last
            return finish(1, at: now)
        }
    }

    private mutating func finish(_ count: Int, at now: Moment) -> Step {
        for event in events.prefix(count) {
            accepted[event.chat, default: [:]][event.id] = event.seq
        }
        events.removeFirst(count)
        return postNext(at: now)
    }

    // MARK: Ending a round

    /// Keeps the progress of the chats that are done.
    private mutating func endRound(pausingUntil time: Instant) -> Step {
        let unfinished = Set(events.map(\.chat) + (notifications?.unfinishedChats ?? []))
        spans.removeAll { unfinished.contains($0.chat) }
        restsUntil = time
        return spans.isEmpty ? rest(until: time) : move()
    }

    private mutating func move() -> Step {
        phase = .moving
        return .propose(.moveHook(reader: name, past: spans))
    }

    private mutating func rest(until time: Instant) -> Step {
        (phase, restsUntil) = (.resting, time)
        (spans, events, notifications) = ([], [], nil)
        return .wait(until: time)
    }
}
