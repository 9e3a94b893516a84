public import Base
import ChatWire

// The client's deadlines: reconnecting, heartbeats, overdue answers and retries.
extension ChatClientInstance {
    /// The earliest moment at which `timeDidAdvance` has something to do; nil if there is none.
    public var nextDeadline: Instant? {
        switch link {
        case .idle, .stopped: return nil
        case .waiting(let until, _): return until
        case .connecting(_, let until), .upgrading(_, let until), .greeting(_, let until):
            return until
        case .open:
            var earliest: Instant? = Instant.earliest(goaway?.at, move?.until)
            for deadline in [pingAt, deadAt, sendsDeadline, requestsDeadline, catchUpDeadline] {
                if let deadline { earliest = min(earliest ?? deadline, deadline) }
            }
            return earliest
        }
    }

    private var requestsDeadline: Instant? {
        var earliest: Instant?
        for pending in requests.values {
            earliest = min(earliest ?? pending.deadline, pending.deadline)
        }
        return earliest
    }

    /// When to ask again for the list of chats or for missing entries, after a failure.
    private var catchUpDeadline: Instant? {
        // With `pushes`, the client only reports what is pushed to it, and fetches nothing.
        guard settings.following != .pushes else { return nil }
        var earliest = fetchesPausedUntil
        if case .due(let at) = listState { earliest = min(earliest ?? at, at) }
        return earliest
    }

    mutating func checkDeadlines(
        at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        let instant = now.monotonic
        switch link {
        case .idle, .stopped: return
        case .waiting(let until, let address):
            if until <= instant { dial(address, at: now, into: &directives) }
        case .connecting(_, let until), .upgrading(_, let until), .greeting(_, let until):
            if until <= instant { leave(.timedOut, at: now, into: &directives) }
        case .open:
            if let goaway, goaway.at <= instant {
                guard goaway.reason == .ring, settings.allowsSecondConnection else {
                    return followGoaway(to: goaway.to, goaway.reason, at: now, into: &directives)
                }
                beginMove(to: goaway.to, at: instant, into: &directives)
            }
            if let until = move?.until, until <= instant { cancelMove(into: &directives) }
            guard isAlive(at: instant) else {
                return leave(.timedOut, at: now, into: &directives)
            }
            ping(at: instant)
            sweepSends(at: instant)
            catchUp(at: instant, into: &directives)
        }
    }

    /// Whether no answer is overdue.
    private func isAlive(at now: Instant) -> Bool {
        if let deadAt, deadAt <= now { return false }
        if let requestsDeadline, requestsDeadline <= now { return false }
        guard let sendsDeadline, sendsDeadline <= now else { return true }
        return sends.deadlines().answer.map { $0 > now } ?? true
    }

    private mutating func ping(at now: Instant) {
        guard let due = pingAt, due <= now else { return }
        acknowledgedPush = lastPush
        write(.ping(push: lastPush > 0 ? lastPush : nil, front: isInFront))
        // `front` says that the app is in the foreground. Nodes believe that for 60 seconds, so it
        // must be repeated sooner.
        pingAt = now + (isInFront == true ? min(heartbeat, .seconds(30)) : heartbeat)
        deadAt = deadAt ?? now + settings.pongTimeout
    }

    /// Sends the next heartbeat now, if the app has said whether it is in the foreground.
    mutating func tellFront(at now: Instant) {
        guard isInFront != nil else { return }
        pingAt = now
        ping(at: now)
    }

    /// A message that the server has refused for now pauses before its retry. This sends those
    /// whose pause has ended, and calculates the next `sendsDeadline`.
    private mutating func sweepSends(at now: Instant) {
        guard let due = sendsDeadline, due <= now else { return }
        sends.resume(at: now)
        let (answer, pause) = sends.deadlines()
        sendsDeadline = [answer, pause].compactMap(\.self).min()
        pump(at: now)
    }
}
