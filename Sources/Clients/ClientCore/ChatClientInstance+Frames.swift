import Base
import ChatWire

// Handles the frames from the server: answers to sends, pushed entries, and the pages that fill
// gaps.
extension ChatClientInstance {
    /// The server numbers the frames that it pushes, and keeps only the last 512 unacknowledged
    /// ones for a client that resumes its session. So after this many, the client acknowledges them
    /// with a ping.
    private static let pushesUnacknowledgedMaximum: UInt64 = 128

    mutating func receive(
        _ frame: ServerFrame, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        if let push = frame.push { recordPush(push) }
        switch frame {
        case .welcome(let welcome): self.welcome(welcome, at: now, into: &directives)
        case .ok(.number(let number)?, let answer):
            backoff.reset()
            // Sends have positive frame ids, and other requests negative ones.
            if number > 0 {
                didAcknowledge(number, answer, at: now, into: &directives)
            } else {
                didAnswer(number, answer, at: now, into: &directives)
            }
        case .error(nil, _) where isConnected: notice(frame, into: &directives)
        case .error(let id, let report): didFail(id, report, at: now, into: &directives)
        case .entry(_, let entry): didPush(entry, at: now, into: &directives)
        case .gap(_, let chat, let head): didLearn(head, of: chat, at: now, into: &directives)
        case .change(_, .chat(let change)):
            if change.change == .removed { follower.forget(change.chat) }
            directives.append(.report(.changed(change)))
        case .receipt(let receipt): directives.append(.report(.receipt(receipt)))
        case .presence(let users): directives.append(.report(.presence(users)))
        case .goaway(let goaway):
            let at = now.monotonic + .requested(milliseconds: goaway.afterMilliseconds)
            self.goaway = (at, address?.sibling(at: goaway.url), goaway.reason)
        case .pong(let time):
            backoff.reset()
            correctClock(by: time, at: now)
        case .change, .typing, .signal, .account: notice(frame, into: &directives)
        case .ok, .unknown: break
        }
    }

    private func notice(_ frame: ServerFrame, into directives: inout [ChatClientDirective]) {
        if settings.reportsNotices { directives.append(.report(.notice(frame))) }
    }

    private mutating func recordPush(_ push: UInt64) {
        lastPush = max(lastPush, push)
        guard lastPush - acknowledgedPush >= Self.pushesUnacknowledgedMaximum else { return }
        acknowledgedPush = lastPush
        write(.ping(push: lastPush))
    }

    // MARK: - Sends

    private mutating func didAcknowledge(
        _ number: Int64, _ answer: ServerFrame.Answer, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        guard case .sent(let receipt) = answer, let sent = sends.remove(number) else { return }
        directives.append(
            .report(.acknowledged(sent.draft.clientID, chat: sent.chat, receipt)))
        pump(at: now.monotonic)
    }

    private mutating func didFail(
        _ id: FrameID?, _ report: ErrorReport, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        if case .greeting = link { return didRefuse(report, at: now, into: &directives) }
        guard case .number(let number)? = id else { return }
        guard number > 0 else {
            return didFailRequest(number, report, at: now, into: &directives)
        }
        if let time = report.time { correctClock(by: time, at: now) }
        // `out_of_order` says that the message which this one must follow is not stored. The send
        // is retried, unless the app wants to hear of it.
        let isReported = report.code == .outOfOrder && settings.reportsOutOfOrder
        switch isReported ? .no : report.code.retry {
        case .no:
            guard let sent = sends.remove(number) else { return }
            directives.append(
                .report(.refused(sent.draft.clientID, chat: sent.chat, report)))
            pump(at: now.monotonic)
        case .same: pause(number, report, at: now.monotonic)
        case .reconnect, .elsewhere: didRefuse(report, at: now, into: &directives)
        }
    }

    /// Delays a send that was refused for now: by the time that the server asks for, or by an
    /// exponential backoff with jitter if that is longer.
    private mutating func pause(_ number: Int64, _ report: ErrorReport, at now: Instant) {
        guard let failuresCount = sends.failuresCount(of: number) else { return }
        let requested = Duration.requested(milliseconds: report.afterMilliseconds)
        let bound = min(
            settings.backoffMaximum, settings.backoffMinimum * (1 << min(failuresCount, 20)))
        let drawn = bound * Int(random.below(UInt64(1_001))) / 1_000
        sends.pause(number, until: now + max(requested, drawn))
        // `sendsDeadline` must not be after the end of this pause. Setting it to now makes
        // `sweepSends` run, which calculates it exactly.
        sendsDeadline = now
    }

    // MARK: - Reporting each chat's entries in order

    private mutating func didPush(
        _ entry: EntryFrame, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        // With `pushes`, the client reports entries as they arrive, and does not look for gaps.
        guard settings.following != .pushes else {
            directives.append(.report(.entry(entry)))
            return
        }
        guard !entry.hasMore else {
            // The entry is large, so the push has only a preview. Fetch the whole entry.
            return didLearn(entry.seq, of: entry.chat, at: now, into: &directives)
        }
        let position = start(before: entry.seq)
        Self.report(follower.receive(entry, start: position), of: entry.chat, &directives)
        catchUp(at: now.monotonic, into: &directives)
    }

    /// Handles the news that the chat has entries up to `head`, and fetches the missing ones.
    private mutating func didLearn(
        _ head: SequenceNumber, of chat: ChatID, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        guard settings.following != .pushes else { return }
        let position = start(before: head)
        follower.learn(head: head, of: chat, start: position)
        catchUp(at: now.monotonic, into: &directives)
    }

    /// The position after which to report the entries of an unknown chat whose entry `seq` has
    /// arrived. Before the list of chats was read, the chat may be old, so `fromNow` leaves out its
    /// history. A chat that appears later is new to the user, and is reported from its start.
    private func start(before seq: SequenceNumber) -> SequenceNumber {
        guard settings.following == .fromNow, !hasSynced, seq > .zero else { return .zero }
        return SequenceNumber(seq.rawValue - 1)
    }

    /// Static, because a method's `self` is copied before its arguments are evaluated. An argument
    /// that changes `follower` would then copy the positions of all chats.
    private static func report(
        _ outcome: ChatFollower.Outcome, of chat: ChatID,
        _ directives: inout [ChatClientDirective]
    ) {
        if let after = outcome.skippedAfter, let first = outcome.entries.first {
            let upTo = SequenceNumber(first.seq.rawValue - 1)
            directives.append(.report(.skipped(chat, after: after, upTo: upTo)))
        }
        for entry in outcome.entries { directives.append(.report(.entry(entry))) }
    }

    /// Requests missing entries, up to the limit of concurrent requests.
    mutating func catchUp(at now: Instant, into directives: inout [ChatClientDirective]) {
        guard isConnected, settings.following != .pushes else { return }
        if case .due(let at) = listState, at <= now {
            listState = .requested
            let cursor = pageCursor ?? cursor
            request(.conversations, at: now) { id in
                .sync(SyncFrame(id: id, cursor: cursor, limit: Page.limitMaximum))
            }
        }
        if fetchesPausedUntil.map({ $0 <= now }) ?? true {
            fetchesPausedUntil = nil
            while let (chat, position, limit) = follower.takeFetch() {
                request(.page(chat), at: now) { id in
                    .get(GetFrame(id: id, chat: chat, position: position, limit: limit))
                }
            }
        }
        if !isCaughtUp {
            isBehind = true
        } else if isBehind {
            isBehind = false
            directives.append(.report(.caughtUp))
        }
    }

    private mutating func request(
        _ request: Request, at now: Instant, _ frame: (FrameID) -> ClientFrame
    ) {
        lastRequest -= 1
        requests[lastRequest] = PendingRequest(
            request: request, deadline: now + settings.answerTimeout)
        write(frame(.number(lastRequest)))
    }

    private mutating func didAnswer(
        _ number: Int64, _ answer: ServerFrame.Answer, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        switch (requests.removeValue(forKey: number)?.request, answer) {
        case (.page(let chat)?, .page(let page)):
            Self.report(follower.receive(page, of: chat), of: chat, &directives)
        case (.conversations?, .conversations(let page)): handle(page, at: now)
        case (nil, _): return
        case (_?, _): return leave(.malformed, at: now, into: &directives)
        }
        catchUp(at: now.monotonic, into: &directives)
    }

    /// Handles a page of the list of chats.
    private mutating func handle(_ page: ConversationPage, at now: Moment) {
        if pageCursor == nil {
            // A restore from a backup may have lost entries that the client has reported. The
            // server then answers an old cursor with `reset`. Without a cursor it cannot say that.
            // In both cases, check that each chat still has its last reported entry.
            if page.isReset || cursor == nil {
                follower.checkPositions(against: page.chats)
            } else {
                follower.confirmPositions()
            }
        }
        let time = serverTime(at: now)
        for head in page.chats {
            if settings.following == .fromNow, !hasSynced {
                follower.skipHistory(of: head, at: time)
            }
            follower.learn(head: head.head, of: head.chat, start: .zero)
        }
        if page.isDone {
            hasSynced = true
            cursor = page.cursor
            pageCursor = nil
            listState = .current
        } else {
            pageCursor = page.cursor
            listState = .due(at: now.monotonic)
        }
    }

    private mutating func didFailRequest(
        _ number: Int64, _ report: ErrorReport, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        guard let pending = requests.removeValue(forKey: number) else { return }
        if report.code.retry == .elsewhere || report.code.retry == .reconnect {
            return didRefuse(report, at: now, into: &directives)
        }
        let pause = max(
            .milliseconds(50), Duration.requested(milliseconds: report.afterMilliseconds))
        let again = now.monotonic + max(pause, backoff.fail(&random))
        switch pending.request {
        case .page(let chat):
            // A final refusal means that the user is no longer in the chat.
            let isLost = report.code.retry == .no
            follower.fail(chat, isLost: isLost)
            if isLost {
                directives.append(.report(.left(chat)))
            } else {
                fetchesPausedUntil = again
            }
        case .conversations:
            // The server rejects the cursor. Without one, it returns the whole list.
            if report.code.retry == .no { (cursor, pageCursor) = (nil, nil) }
            listState = .due(at: again)
        }
        catchUp(at: now.monotonic, into: &directives)
    }
}
