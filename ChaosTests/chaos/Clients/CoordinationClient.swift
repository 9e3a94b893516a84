import Base
import FaultTesting
import SystemIO
import ZooKeeperWire

/// One ZooKeeper client. It reads and writes three znodes (the registers), and now and then it
/// takes the lock:
///
///     join ──▶ acquire ──▶ readCounter ──▶ increment ──▶ release
///
/// Before the increment it may fall silent for longer than its session lasts. It then writes as if
/// it still held the lock, in a new session if need be.
final class CoordinationClient: SocketOwner {
    private typealias Result = (outcome: Call.Outcome, output: JSONValue)

    private static let silenceProbability = 0.01
    private static let moveProbability = 0.02
    /// Sessions expire at the next tick, which has 2 s by default.
    private static let silenceMargin = 3 * Nanoseconds.second
    /// Errors after which a request has certainly had no effect.
    private static let refusals: [ZooKeeperError] = [
        .noNode, .nodeExists, .badVersion, .sessionExpired,
    ]

    /// Steps that come before all others. Each is retried until it has an answer.
    var agenda: [ZnodeStep] = []
    private unowned let run: PlanRun
    private let session: ZooKeeperSession
    private var random: SeededRandom
    private var pending: (step: ZnodeStep, call: Int?)?
    /// The client's next step in the lock recipe, and the session with which it has joined the
    /// lock's queue.
    private var lock: (step: ZnodeStep, session: CoordinationSessionID)?
    private var versions: [ZnodePath: Int32] = [:]
    private var lastValue: Int64
    private var nextOperation = WorldTime.start
    private var silentUntil = WorldTime.start
    /// Whether the client must still provoke a fenced write: an increment that fails because its
    /// session has expired. The first client falls silent often until that has happened once, so
    /// that even short runs test it. A new leader prolongs sessions, so one silence may not be
    /// enough.
    private var owesSilence: Bool

    init(_ index: Int, _ run: PlanRun) {
        self.run = run
        random = run.chance.stream(.coordination, member: index + 1)
        session = ZooKeeperSession("zkclient\(index + 1)", random: random.stream(1), run)
        lastValue = Int64(index)
        owesSilence = index == 0
    }

    /// What the client still has to do, or nil.
    var unfinished: String? {
        (pending?.step ?? agenda.first ?? lock?.step).map { "\(session.name) waits for \($0)" }
    }

    /// - Parameter isLoading: whether the client may begin new operations.
    func advance(isLoading: Bool) {
        guard run.now >= silentUntil || !isLoading else { return }
        if session.isIdle, let step = nextStep(isLoading: isLoading) {
            pending = (step, step.call(in: session, at: run.now).map { run.history.begin($0) })
            session.send(step.request(in: session.id))
        }
        take(session.advance(for: self))
    }

    func handle(_ key: UInt64, _ event: SocketLoop.Event) { take(session.handle(event)) }

    func disconnect() { take(session.disconnect()) }

    // MARK: Choosing

    private func nextStep(isLoading: Bool) -> ZnodeStep? {
        if let step = agenda.first { return step }
        if case .increment = lock?.step { return lock?.step }
        if lock?.session != session.id { lock = nil }
        // The holder of the lock does not pause. A client that waits for the lock goes on with the
        // registers.
        if case .readCounter = lock?.step { return lock?.step }
        if case .release = lock?.step { return lock?.step }
        guard run.now >= nextOperation else { return nil }
        let mean = run.plan.operationIntervalMilliseconds * Nanoseconds.millisecond
        nextOperation = run.now.advanced(by: random.delay(around: mean))
        guard isLoading else { return lock?.step }
        if random.chance(0.4) { return lock?.step ?? .join }
        let path = random.choice(of: ZnodeStep.registers)
        if random.chance(0.4) { return .read(path) }
        // Each client's values have their own remainder modulo the number of clients, so no two
        // writes have the same value.
        lastValue += Int64(run.plan.coordinationClients)
        return .write(path, lastValue, ifVersion: random.chance(0.6) ? versions[path] ?? 0 : nil)
    }

    // MARK: Answers

    private func take(_ answer: ZooKeeperSession.Answer?) {
        guard let answer, let (step, call) = pending else { return }
        pending = nil
        // `join` and `increment` are never retried, whatever their outcome.
        if case .join = step { lock = (.acquire(nil), session.id) }
        if case .increment(let ticket, _) = step { lock?.step = .release(ticket) }
        let ending: Result =
            switch answer {
            case .body(let body): result(of: step, body)
            case .refused(let error): Self.result(of: error)
            case .lost: (.info, .null)
            }
        let now = run.now
        if let call { run.history.calls[call].complete(ending.outcome, ending.output, at: now) }
        // After an unknown outcome, reconnect. The request then cannot take effect later, because
        // the service refuses the requests of a session's older connections.
        guard ending.outcome != .info, ending.output != "sessionExpired" else {
            return disconnect()
        }
        if !agenda.isEmpty { agenda.removeFirst() }
        if ending.output == "noNode", step.concernsLock { lock = nil }
        if case .increment = step, ending.outcome == .fail { owesSilence = false }
        if random.chance(Self.moveProbability) { disconnect() }
    }

    private static func result(of error: ZooKeeperError) -> Result {
        (refusals.contains(error) ? .fail : .info, .text("\(error)"))
    }

    private func result(of step: ZnodeStep, _ body: ReplyBody) -> Result {
        switch (step, body) {
        case (.create, _): return (.ok, .null)
        case (.read(let path), .data(let data, let stat)):
            versions[path] = stat.version
            return (.ok, Self.output(data, stat))
        case (.write(let path, _, _), .stat(let stat)):
            versions[path] = stat.version
            return (.ok, .integer(Int64(stat.version)))
        case (.join, .path(let path)):
            guard let ticket = ZnodeStep.Ticket(named: path.name) else { break }
            lock?.step = .acquire(ticket)
            return (.ok, .integer(ticket.sequence))
        case (.acquire, .children(let names)): return acquire(among: names)
        case (.readCounter(let ticket), .data(let data, let stat)):
            if let ticket { prepareIncrement(of: data, by: ticket) }
            return (.ok, Self.output(data, stat))
        case (.increment, .results(let results)):
            if case .dataSet(let stat) = results.last {
                return (.ok, .integer(Int64(stat.version)))
            }
            if case .failed(let error) = results.first { return Self.result(of: error) }
        case (.release, _):
            lock = nil
            return (.ok, .null)
        case (.read, _), (.write, _), (.join, _), (.acquire, _), (.readCounter, _), (.increment, _):
            break
        }
        run.report(Violation("AnswersAreWellFormed", "\(session.name): \(step) got \(body)"))
        return (.info, .null)
    }

    private static func output(_ data: Bytes?, _ stat: ZnodeStat) -> JSONValue {
        let text = data?.text ?? ""
        return [Int64(text).map(JSONValue.integer) ?? .text(text), .integer(Int64(stat.version))]
    }

    private func acquire(among names: [Bytes]) -> Result {
        let queue = names.compactMap(ZnodeStep.Ticket.init).sorted { $0.sequence < $1.sequence }
        guard let own = queue.first(where: { $0.belongs(to: session.id) }) else {
            return (.fail, "noNode")
        }
        let isFirst = own.sequence == queue[0].sequence
        lock?.step = isFirst ? .readCounter(own) : .acquire(own)
        return isFirst ? (.ok, .integer(own.sequence)) : (.fail, "taken")
    }

    private func prepareIncrement(of data: Bytes?, by ticket: ZnodeStep.Ticket) {
        let count = data?.text.flatMap { Int32($0) }
        lock?.step = count.map { .increment(ticket, to: Int64($0) + 1) } ?? .release(ticket)
        let probability = owesSilence ? 0.5 : Self.silenceProbability
        guard run.log.faultsBegan != nil, random.chance(probability) else { return }
        silentUntil = run.now.advanced(by: session.timeout + Self.silenceMargin)
    }
}
