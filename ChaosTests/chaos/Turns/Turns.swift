import Base
import SystemIO

/// The owner of the timers of an event loop (`Turns`).
protocol TurnTaker: AnyObject {
    var nextDeadline: Instant { get }
    /// Called in each iteration of the event loop, after the sockets' events. It must not wait.
    func advance() throws(ChaosFailure)
}

/// The event loop of a run. One iteration is called a turn.
///
/// Clients, relays and faults all share one thread, so a function that slept would stop them. A
/// function that has to wait runs the loop instead, until its condition holds. For example,
/// `wait(for: "all nodes are ready")` keeps the clients chatting while it waits.
///
/// A class, because all components of a run refer to it.
final class Turns {
    let sockets: Sockets
    private let signals: ProcessSignals
    weak var taker: (any TurnTaker)?
    /// Resumed after each iteration. If it calls `turn`, it sleeps until the main thread has run
    /// the next iteration.
    var coroutine: Coroutine?
    private var isInTurn = false

    init() throws(ChaosFailure) {
        do throws(SystemCallFailure) {
            signals = try ProcessSignals()
            sockets = Sockets(try SocketLoop())
            try sockets.loop.watch(signals)
        } catch {
            throw ChaosFailure(error)
        }
    }

    /// Runs one iteration: waits for the next events, at most until `until`, and handles them.
    func turn(until: Instant) throws(ChaosFailure) {
        if let coroutine, coroutine.isRunning { return try coroutine.suspend(until: until) }
        invariant(!isInTurn, "a part of the run waits within a turn")
        isInTurn = true
        defer { isInTurn = false }
        let end = min(until, taker?.nextDeadline ?? until, coroutine?.deadline ?? until)
        try sockets.wait(timeout: end - SystemClock.instant())
        guard !sockets.loop.isInterrupted else { throw .interrupted }
        try taker?.advance()
        coroutine?.resume()
    }

    /// Runs the event loop until `condition` holds. Returns false if `timeout` passes first.
    func holds(within timeout: Duration, _ condition: () throws(ChaosFailure) -> Bool)
        throws(ChaosFailure) -> Bool
    {
        let end = SystemClock.instant() + timeout
        while try !condition() {
            guard SystemClock.instant() < end else { return false }
            try pause(.milliseconds(20))
        }
        return true
    }

    /// Runs the event loop until `condition` holds.
    func wait(
        for what: String, within timeout: Duration = .seconds(60), until condition: () -> Bool
    ) throws(ChaosFailure) {
        guard try holds(within: timeout, condition) else {
            throw .timedOut("\(what) within \(timeout)")
        }
    }

    /// Runs the event loop for `duration`.
    func pause(_ duration: Duration) throws(ChaosFailure) {
        let end = SystemClock.instant() + duration
        while SystemClock.instant() < end { try turn(until: end) }
    }
}
