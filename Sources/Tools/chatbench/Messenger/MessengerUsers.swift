import Base
import ChatWire
import Glibc
import SystemIO

/// Connected users who type, write, read and ping by a timetable, however fast the servers answer.
struct MessengerUsers: ~Copyable {
    private enum Step: Hashable {
        /// `message` makes the steps of one user's messages distinct in the timetable.
        case type(user: Int, message: Int)
        case send(user: Int, message: Int)
        case read(user: Int)
        case retryMark(user: Int, Position)
        case ping(user: Int)
    }

    /// The position that a mark advances. The raw value is the id of the mark's call, so that a
    /// refusal shows which mark to retry.
    private enum Position: Int64 {
        case delivered = -1
        case read = -2
    }

    private struct User {
        /// The highest `seq` that the user has.
        var head: UInt64 = 0
        /// The number of the user's message for which no delivery or read receipt has come yet.
        var awaitedMessage: UInt64?
    }

    private static let typingTime: Duration = .seconds(1)
    /// The pause before a refused mark is retried, unless the refusal names a time. The JavaScript
    /// library uses the same pause.
    private static let retryPauseMilliseconds = 250
    private static let pingInterval: Duration = .seconds(30)
    /// The poll waits in whole milliseconds, so this much of a delay is caused by this program, and
    /// is not counted against the servers.
    private static let pollResolution: Duration = .milliseconds(1)
    /// Steps are planned this far ahead. An iteration of the event loop waits at most half as long.
    private static let planningLead: Duration = .milliseconds(50)
    private static let settlingTimeout: Duration = .seconds(60)

    var settings: MessengerSettings
    /// The users' connections, and the record (`ledger`) of their messages.
    var load: LoadRun
    private var users: [User]
    private var timetable = DeadlineQueue<Step>()
    var tally: DeliveryTally
    /// The `typing` frames with `on: true` that users have received.
    private(set) var typingCount = 0
    private var plannedCount = 0
    private var lastFrameAt = SystemClock.instant()

    /// - Parameter load: with all its clients connected.
    init(_ settings: MessengerSettings, _ load: consuming LoadRun) {
        self.settings = settings
        self.load = load
        users = [User](repeating: User(), count: settings.connections)
        tally = DeliveryTally(numbers: 0..<0, members: settings.members)
        self.load.pingAt = nil
        for user in users.indices {
            plan(.ping(user: user), at: lastFrameAt + Self.pingInterval * fraction())
        }
    }

    /// Lets each of `senders` write one message, at the times of a Poisson process. Returns when
    /// their deliveries, marks and receipts are over.
    mutating func talk(_ senders: [Int]) throws(BenchFailure) -> DeliveryTally {
        let first = load.ledger.count + 1
        tally = DeliveryTally(numbers: first..<first + senders.count, members: settings.members)
        var time = SystemClock.instant()
        for user in senders {
            try pass(until: time)
            planMessage(of: user, at: time)
            time = time + .seconds(-log(1 - fraction()) / settings.rate)
        }
        let end = SystemClock.instant() + Self.settlingTimeout
        while !isQuiet, SystemClock.instant() < end { try takeTurn() }
        return tally
    }

    /// Lets random users begin messages at even intervals, and does not wait for the results.
    mutating func offer(_ rate: Double, for duration: Duration) throws(BenchFailure) {
        var time = SystemClock.instant()
        let (end, interval) = (time + duration, Duration.seconds(1 / rate))
        while time < end {
            try pass(until: time)
            let user = load.random.below(settings.connections)
            planMessage(of: user, at: time)
            time = time + interval
        }
    }

    private mutating func planMessage(of user: Int, at time: Instant) {
        plannedCount += 1
        let start = time + Self.planningLead
        if settings.hasTyping { plan(.type(user: user, message: plannedCount), at: start) }
        let due = settings.hasTyping ? start + Self.typingTime : start
        plan(.send(user: user, message: plannedCount), at: due)
    }

    /// Lets the users go on until `end`.
    mutating func pass(until end: Instant) throws(BenchFailure) {
        while SystemClock.instant() < end { try takeTurn() }
    }

    /// Whether all messages are acknowledged and delivered, and no further frame is expected.
    private var isQuiet: Bool {
        // Nodes hold receipts and `chat` frames back for up to a second.
        let silence = Duration.milliseconds(settings.receipts == .off ? 300 : 1_200)
        // Each user always has exactly one ping in the timetable.
        let hasOnlyPings = timetable.count == users.count
        return hasOnlyPings && tally.missingCount == 0 && load.outstandingCount == 0
            && SystemClock.instant() - lastFrameAt > silence
    }

    /// Runs one iteration of the event loop: performs the steps that are due, and handles the
    /// frames that have arrived.
    private mutating func takeTurn() throws(BenchFailure) {
        let now = SystemClock.instant()
        var next = now + Self.planningLead / 2
        while let due = timetable.earliestNanoseconds.map(Instant.init(nanoseconds:)) {
            guard let step = timetable.popDue(atNanoseconds: now.nanoseconds) else {
                next = min(next, due)
                break
            }
            perform(step, due: min(now, due + Self.pollResolution))
        }
        try load.turn(timeout: next - SystemClock.instant())
        let arrivals = load.arrivals ?? []
        load.arrivals = []
        for arrival in arrivals { try handle(arrival) }
    }

    // MARK: What users do

    private mutating func perform(_ step: Step, due: Instant) {
        switch step {
        case .type(let user, _): write(.typing(chat: chat(of: user), isOn: true), by: user)
        case .send(let user, _):
            load.sendNext(on: load.connections[user], at: due)
            load.flush(load.connections[user])
            // Another member of the chat may still have to read an earlier message. That member
            // then sends no delivery mark for this message, but only the planned `read`, so the
            // receipt would be late and is not timed.
            let neighbor = user.isMultiple(of: settings.members) ? user + 1 : user - 1
            guard !timetable.contains(.read(user: neighbor)) else { return }
            users[user].awaitedMessage = UInt64(load.ledger.count)
        case .read(let user): mark(.read, by: user)
        case .retryMark(let user, let position): mark(position, by: user)
        case .ping(let user):
            if load.connections[user].isOpen { load.ping(load.connections[user]) }
            plan(step, at: due + Self.pingInterval)
        }
    }

    private mutating func mark(_ position: Position, by user: Int) {
        let (chat, head) = (chat(of: user), users[user].head)
        switch position {
        case .delivered where settings.marks != .calls:
            write(.mark(MarkFrame(chat: chat, delivered: SequenceNumber(head))), by: user)
        case .read where settings.marks == .frames:
            write(.mark(MarkFrame(chat: chat, read: SequenceNumber(head))), by: user)
        case .delivered, .read:
            let call = CallFrame(
                id: .number(position.rawValue), method: "PUT",
                target: Bytes("/v1/chats/\(chat.digits)/marks"),
                body: [position == .read ? "read" : "delivered": .integer(Int64(head))])
            write(.call(call), by: user)
        }
    }

    private mutating func write(_ frame: ClientFrame, by user: Int) {
        let connection = load.connections[user]
        guard connection.isOpen else { return }
        load.write(frame, on: connection)
        load.flush(connection)
    }

    private mutating func fetch(after seq: UInt64, by user: Int) {
        let frame = GetFrame(
            id: .number(1), chat: chat(of: user), position: .after(SequenceNumber(seq)),
            limit: Page.limitMaximum)
        write(.get(frame), by: user)
    }

    // MARK: What users receive

    private mutating func handle(_ arrival: LoadRun.Arrival) throws(BenchFailure) {
        let user = arrival.connection
        switch arrival.found {
        case .pushed(let id, let seq): try receive(id, seq: seq, in: arrival)
        case .acknowledgement: break
        case .frame(.pong): return
        case .frame(.typing(_, _, isOn: true)): typingCount += 1
        case .frame(.error(.number(let id), let report)):
            guard let position = Position(rawValue: id) else { break }
            let pause = report.afterMilliseconds ?? Self.retryPauseMilliseconds
            plan(.retryMark(user: user, position), at: arrival.time + .milliseconds(pause))
        case .frame(.receipt(let receipt)): receive(receipt, in: arrival)
        case .frame(.ok(_, .called)): tally.callsCount += 1
        case .frame(.gap): fetch(after: users[user].head, by: user)
        case .frame(.entry(_, let entry)):
            try receive(entry.clientID, seq: entry.seq.rawValue, in: arrival)
        case .frame(.ok(_, .page(let page))):
            for entry in page.entries {
                try receive(entry.clientID, seq: entry.seq.rawValue, in: arrival)
            }
            if let last = page.entries.last?.seq, last < page.head {
                fetch(after: last.rawValue, by: user)
            }
        case .frame: break
        }
        tally.framesCount += 1
        lastFrameAt = arrival.time
    }

    private mutating func receive(
        _ id: ClientMessageID?, seq: UInt64, in arrival: LoadRun.Arrival
    ) throws(BenchFailure) {
        let user = arrival.connection
        users[user].head = max(users[user].head, seq)
        guard let id, let number = load.ledger.number(of: id),
            let record = load.ledger.record(number), record.connection != user
        else { return }
        guard record.conversation == user / settings.members else {
            throw .answer("a user got a message of another chat")
        }
        let isFetched = if case .frame(.ok) = arrival.found { true } else { false }
        tally.record(
            Int(number), at: user % settings.members, after: arrival.time - record.sentAt,
            isFetched: isFetched)
        guard settings.receipts != .off, !timetable.contains(.read(user: user)) else { return }
        mark(.delivered, by: user)
        plan(.read(user: user), at: arrival.time + .seconds(0.5 + fraction()))
    }

    private mutating func receive(_ receipt: Receipt, in arrival: LoadRun.Arrival) {
        guard let number = users[arrival.connection].awaitedMessage,
            let record = load.ledger.record(number), record.seq > 0,
            let position = receipt.delivered ?? receipt.read, position.rawValue >= record.seq
        else { return }
        users[arrival.connection].awaitedMessage = nil
        tally.receipts.record(microseconds: LoadRun.microseconds(arrival.time - record.sentAt))
    }

    /// Each chat has `settings.members` users with consecutive numbers.
    private func chat(of user: Int) -> ChatID {
        load.population.conversations[user / settings.members].chat
    }

    private mutating func plan(_ step: Step, at time: Instant) {
        timetable.set(step, atNanoseconds: time.nanoseconds)
    }

    /// A random number from 0 up to 1.
    private mutating func fraction() -> Double { Double.random(in: 0..<1, using: &load.random) }
}
